/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the effects of both ends of each connection (nodes/ports.h). */
#include "sim/engine/exchange_log.h"

#include <string.h>

#include "sim/requests/conversation.h"

#define CONTENT_SIZE 400u
/* Work may go on for this long after its request has been answered. */
#define SEQUEL SIM_S

typedef struct Connection {
    LinkId link; /* the key in Host.connections */
    NodeId caller;
    ExchangeLog *log;
    Conversation *conversation;
    PortsOpening opening;
    bool up;
    GQueue waiting; /* of Exchange, the oldest first */
    const Exchange *write;
    const Exchange *answered; /* the latest one, or NULL */
} Connection;

typedef struct Host {
    GHashTable *connections; /* those that it has opened */
    GQueue serving; /* of Exchange; some may have ended, but not the last */
    size_t used;    /* of EXCHANGE_LOG_ROOM */
} Host;

struct ExchangeLog {
    ExchangeEach function;
    void *data;
    GPtrArray *all;
    GStringChunk *texts;
    GHashTable *long_texts; /* a set of those among the texts */
    size_t used;
    SimTime now;
    const Exchange *trigger; /* its answer is the input of this step; or NULL */
    unsigned host_count;
    Host hosts[];
};

static const char *
keep(ExchangeLog *log, const char *text)
{
    char cut[CONTENT_SIZE];

    g_strlcpy(cut, text, sizeof cut);
    return g_string_chunk_insert_const(log->texts, cut);
}

/* Returns a lasting copy of @bytes with a NUL, or none if there is no room. */
static Slice
keep_bytes(Connection *connection, const char *bytes, size_t size)
{
    ExchangeLog *log = connection->log;
    size_t *own = &log->hosts[connection->caller].used;

    if (MAX(log->used + size, 2 * (*own + size)) > EXCHANGE_LOG_ROOM) {
        return (Slice){0};
    }
    log->used += size;
    *own += size;
    return slice_of(g_string_chunk_insert_len(log->texts, bytes, (gssize)size),
                    size);
}

/* Keeps @whole, or @text if that is NULL. Clears *@fits if it cuts them. */
static const char *
keep_long(Connection *connection, const GString *whole, const char *text,
          bool *fits)
{
    ExchangeLog *log = connection->log;
    char *kept = NULL;

    text = whole != NULL ? whole->str : text;
    if (strlen(text) >= CONTENT_SIZE &&
        (kept = g_hash_table_lookup(log->long_texts, text)) == NULL) {
        kept = (char *)keep_bytes(connection, text, strlen(text)).data;
        *fits &= kept != NULL && g_hash_table_add(log->long_texts, kept);
    }
    return kept ?: keep(log, text);
}

/* A request that leaves in the step in which an answer arrives goes on with the
 * same work. Otherwise the latest open request is the best guess. */
static const Exchange *
parent_of(ExchangeLog *log, NodeId caller)
{
    const Exchange *parent =
        log->trigger != NULL && log->trigger->caller == caller
            ? log->trigger->parent
            : NULL;

    return parent != NULL && log->now - MIN(parent->ended, log->now) < SEQUEL
               ? parent
               : g_queue_peek_tail(&log->hosts[caller].serving);
}

static Exchange *
add(Connection *connection, const ReaderMessage *message, ExchangeEnd end)
{
    ExchangeLog *log = connection->log;
    Exchange *exchange = g_new(Exchange, 1);

    *exchange =
        (Exchange){.number = log->all->len,
                   .caller = connection->caller,
                   .service = link_peer(connection->link),
                   .link = connection->link,
                   .opening = connection->opening,
                   .parent = parent_of(log, connection->caller),
                   .began = log->now,
                   .ended = end == EXCHANGE_WAITS ? SIM_NEVER : log->now,
                   .end = end,
                   .protocol = conversation_protocol(connection->conversation),
                   .name = keep(log, message->name),
                   .name_was = keep(log, message->name_was),
                   .target = keep(log, message->target),
                   .content = keep_long(connection, message->whole,
                                        message->content, &(bool){true}),
                   .location = "",
                   .answer_headers = "",
                   .encrypted = message->encrypted,
                   .replaces = message->idempotent,
                   .answer = "",
                   .answer_content = "",
                   .role = message->role,
                   .id = message->id,
                   .hash = message->hash,
                   .once = message->once,
                   .publishes = message->publishes};
    if (message->bytes != NULL) {
        exchange->request =
            keep_bytes(connection, message->bytes->str, message->bytes->len);
    }
    g_ptr_array_add(log->all, exchange);
    return exchange;
}

static void
finish(ExchangeLog *log, Exchange *exchange, ExchangeEnd end)
{
    GQueue *serving = &log->hosts[exchange->service].serving;

    g_assert(exchange->end == EXCHANGE_WAITS);
    exchange->end = end;
    exchange->ended = log->now;
    while (serving->length > 0 &&
           ((Exchange *)serving->tail->data)->end != EXCHANGE_WAITS) {
        g_queue_pop_tail(serving);
    }
}

static void
on_request(Connection *connection, const ReaderMessage *message)
{
    ExchangeLog *log = connection->log;
    Exchange *exchange = add(connection, message,
                             message->one_way ? EXCHANGE_SENT : EXCHANGE_WAITS);

    if (message->commits && message->role == READER_COMMITS) {
        exchange->write = g_steal_pointer(&connection->write);
    } else if (message->role == READER_WRITES) {
        connection->write = exchange;
    }
    if (!message->one_way) {
        g_queue_push_tail(&connection->waiting, exchange);
        g_queue_push_tail(&log->hosts[exchange->service].serving, exchange);
    }
    log->function(log->data, EXCHANGE_ASKS, exchange);
}

static void
on_answer(Connection *connection, const ReaderMessage *message)
{
    ExchangeLog *log = connection->log;
    GList *at = connection->waiting.head;
    g_autofree char *location = reader_header(message, "location");
    Exchange *exchange;

    while (at != NULL && message->status != READER_UNKNOWN &&
           ((Exchange *)at->data)->id != message->id) {
        at = at->next;
    }
    if (message->one_way) {
        exchange = add(connection, message, EXCHANGE_PUSHED);
    } else if (at != NULL) {
        exchange = at->data;
        g_queue_delete_link(&connection->waiting, at);
        if (message->cancels) {
            finish(log, exchange, EXCHANGE_BROKEN);
            return;
        }
        finish(log, exchange, EXCHANGE_ANSWERED);
    } else {
        return;
    }
    connection->answered = exchange;
    exchange->answer = keep(log, message->title);
    exchange->readable = message->status != READER_UNKNOWN && !message->cut;
    exchange->answer_content = keep_long(connection, message->whole,
                                         message->content, &exchange->readable);
    exchange->answer_headers =
        keep_long(connection, message->headers, "", &exchange->readable);
    exchange->location =
        keep_long(connection, NULL, location, &exchange->readable);
    exchange->answer_hash = message->hash;
    exchange->answer_shape = message->shape;
    exchange->status = message->status;
    exchange->idle = message->idle;
    log->function(log->data, EXCHANGE_ANSWERS, exchange);
}

static void
on_message(void *data, bool from_server, const ReaderMessage *message)
{
    (from_server || message->cancels ? on_answer : on_request)(data, message);
}

static void
hang_up(Connection *connection)
{
    while (connection->waiting.length > 0) {
        finish(connection->log, g_queue_pop_head(&connection->waiting),
               connection->up ? EXCHANGE_BROKEN : EXCHANGE_REFUSED);
    }
}

static void
free_connection(void *data)
{
    Connection *connection = data;

    hang_up(connection);
    conversation_free(connection->conversation);
    g_free(connection);
}

/* Returns the connection that host @id knows as @link, or NULL. */
static Connection *
find(ExchangeLog *log, NodeId id, LinkId link)
{
    NodeId caller = (link & LINK_ACCEPTED) != 0 ? link_peer(link) : id;
    LinkId key = (link & LINK_ACCEPTED) != 0 ? link_far_end(link, id) : link;

    return link_is_stream(link) && caller <= log->host_count
               ? g_hash_table_lookup(log->hosts[caller].connections, &key)
               : NULL;
}

static void
on_open(ExchangeLog *log, NodeId id, LinkId link, PortsOpening addresses)
{
    Exchange opening = {.caller = id, .service = link_peer(link), .link = link};
    Connection *connection;

    if ((link & LINK_ACCEPTED) != 0 || !ports_is_tcp(link) ||
        opening.service - 1 >= log->host_count || opening.service == id) {
        return;
    }
    connection = g_new(Connection, 1);
    *connection =
        (Connection){link, id, log, .opening = addresses,
                     .conversation = conversation_new(on_message, connection)};
    g_hash_table_replace(log->hosts[id].connections, &connection->link,
                         connection);
    log->function(log->data, EXCHANGE_CONNECTS, &opening);
}

static void
on_effect(ExchangeLog *log, NodeId id, const Effect *effect)
{
    Connection *connection;
    PortsOpening opening;

    if (effect->kind == EFFECT_OPEN) {
        on_open(log, id, effect->stream.link, (PortsOpening){0});
    } else if (effect->kind == EFFECT_LOCAL &&
               effect->local.to == CHANNEL_TCP &&
               effects_parts_size(effect) == sizeof opening) {
        effects_parts_gather(effect, (uint8_t *)&opening);
        on_open(log, id, opening.link, opening);
    } else if (effect->kind == EFFECT_SEND &&
               (connection = find(log, id, effect->send.link)) != NULL) {
        for (unsigned i = 0; i < effect->part_count; i++) {
            conversation_feed(connection->conversation,
                              id != connection->caller, effect->parts[i]);
        }
        if (id != connection->caller && effects_parts_size(effect) == 0) {
            conversation_end(connection->conversation);
        }
    } else if (effect->kind == EFFECT_CLOSE &&
               (connection = find(log, id, effect->stream.link)) != NULL) {
        if (id == connection->caller) {
            g_hash_table_remove(log->hosts[id].connections, &connection->link);
        } else {
            conversation_end(connection->conversation);
            hang_up(connection);
        }
    }
}

static void
on_link(Connection *connection, LinkState state)
{
    static const ReaderMessage refused = {.name = "a connection",
                                          .name_was = "a connection",
                                          .role = READER_PREPARES};

    if (state != LINK_UP && connection->waiting.length > 0) {
        hang_up(connection);
    } else if (state != LINK_UP && !connection->up) {
        (void)add(connection, &refused, EXCHANGE_REFUSED);
    }
    connection->up = true;
}

void
exchange_log_observe(ExchangeLog *log, const Record *record)
{
    NodeId id = event_cell(record->event);
    const Input *input = record->input;
    Connection *connection;

    if (input == NULL || log->all->len >= EXCHANGE_LOG_MAX) {
        return;
    }
    g_assert(id >= 1 && id <= log->host_count);
    log->now = event_at(record->event);
    connection = input->kind == INPUT_MESSAGE
                     ? find(log, id, input->message.link)
                     : NULL;
    log->trigger = connection != NULL && id == connection->caller
                       ? connection->answered
                       : NULL;
    if (input->kind == INPUT_START) {
        g_hash_table_remove_all(log->hosts[id].connections);
    } else if (input->kind == INPUT_LINK &&
               (connection = find(log, id, input->link.link)) != NULL &&
               id == connection->caller) {
        on_link(connection, input->link.state);
    }
    for (unsigned i = 0; i < record->fx->count; i++) {
        on_effect(log, id, &record->fx->items[i]);
    }
}

const GPtrArray *
exchange_log_all(const ExchangeLog *log)
{
    return log->all;
}

Answer
exchange_log_answer(const Exchange *exchange)
{
    bool trouble = exchange->end == EXCHANGE_ANSWERED
                       ? exchange->status == READER_UNAVAILABLE ||
                             strcmp(exchange->answer, "429") == 0
                       : exchange->end != EXCHANGE_SENT &&
                             exchange->end != EXCHANGE_PUSHED;

    return (Answer){exchange->answer,
                    exchange->location,
                    exchange->answer_content,
                    exchange->answer_shape,
                    trouble,
                    exchange->readable};
}

const char *
exchange_log_host(const Scenario *scenario, NodeId id)
{
    const NodeGroup *group =
        node_group_of(scenario->hosts, scenario->host_group_count, id);
    char name[16];

    g_snprintf(name, sizeof name, "%c%u",
               id <= scenario->node_count ? 'n' : 'c', id);
    return g_intern_string(group != NULL && group->name[0] != '\0' ? group->name
                                                                   : name);
}

ExchangeLog *
exchange_log_new(unsigned host_count, ExchangeEach function, void *data)
{
    ExchangeLog *log = g_malloc0(sizeof *log + (host_count + 1) * sizeof(Host));

    *log = (ExchangeLog){function,
                         data,
                         g_ptr_array_new_with_free_func(g_free),
                         g_string_chunk_new(4096),
                         g_hash_table_new(g_str_hash, g_str_equal),
                         .host_count = host_count};
    for (NodeId id = 0; id <= host_count; id++) {
        log->hosts[id].connections = g_hash_table_new_full(
            g_int64_hash, g_int64_equal, NULL, free_connection);
    }
    return log;
}

void
exchange_log_free(ExchangeLog *log)
{
    for (NodeId id = 0; id <= log->host_count; id++) {
        g_hash_table_unref(log->hosts[id].connections);
    }
    g_hash_table_unref(log->long_texts);
    g_string_chunk_free(log->texts);
    g_ptr_array_unref(log->all);
    g_free(log);
}
