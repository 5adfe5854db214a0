/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the inputs and effects of a kernel; nodes/ports.h has their rules. */
#include "sim/protocols/commands/request_log.h"

#include <string.h>

#include "nodes/hash.h"
#include "nodes/ports.h"
#include "sim/linux/mailbox.h"
#include "sim/requests/conversation.h"

/* A connection that is first used later than this was opened for a pool. A
 * client that closes sooner than this has not waited for an answer. */
#define MOMENT (10 * SIM_MS)
/* A program learns no sooner than this that a look-up has failed. */
#define LOOKUP_TIME (500 * SIM_US)

#define WORD_LETTERS G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "-_"
#define WORDS_MAX    (1u << 20)

/* A key of RequestLog.unrepaired that is no port. */
#define ANY_READ GSIZE_TO_POINTER(1u << 16)
/* The key for the look-ups of a host. */
#define LOOKUP_OF(host) GSIZE_TO_POINTER((size_t)(host) << 17)

/* Steps wait unread until they take so many bytes, or until a piece is so large
 * that keeping it costs more than reading it. */
#define BACKLOG_MAX (16u << 20)
#define PIECE_MAX   (8u << 10)

typedef enum NoteKind {
    NOTE_STEP,
    NOTE_BYTES,
    NOTE_LINK,
    NOTE_LOOKUP,
    NOTE_OPEN,
    NOTE_CLOSE,
} NoteKind;

/* A part of a step. In RequestLog.backlog, its bytes follow it. */
typedef struct Note {
    uint64_t value; /* a link, or the time of a step */
    uint32_t size;
    uint16_t kind;
    uint16_t
        detail; /* 1 for the server's bytes; a LinkState; a MailboxLookup */
} Note;

/* A request without an answer. */
typedef struct Waiting {
    LoggedRequest *request;
    uint64_t id;
    char *content; /* owned; NULL until the request is complete */
} Waiting;

typedef struct Connection {
    LinkId link; /* the key in RequestLog.connections */
    RequestLog *log;
    Conversation *conversation;
    SimTime opened;
    SimTime heard; /* the server's last bytes */
    bool up;
    bool closed;           /* by the server */
    GQueue waiting;        /* of Waiting, the oldest first */
    GList *one_way;        /* the one of them that any bytes answer, or NULL */
    LoggedRequest *latest; /* the last one that has ended, or NULL */
    const LoggedRequest *write; /* the last one since a commit, or NULL */
} Connection;

struct RequestLog {
    GPtrArray *all;
    GHashTable *connections;
    GHashTable *unrepaired; /* retry_key() -> GPtrArray of failed requests */
    GHashTable *words;      /* hashes of the words of all successes */
    GHashTable *stored;     /* a target in `texts` -> LoggedRequest.stored */
    GStringChunk *texts;
    GByteArray *backlog;
    SimTime now;
    bool full; /* it had REQUEST_LOG_MAX requests before this step */
};

static LoggedRequest *
add(RequestLog *log, LinkId link, RequestEnd end)
{
    LoggedRequest *request = g_new(LoggedRequest, 1);

    *request =
        (LoggedRequest){.peer = link_peer(link),
                        .port = ports_target(link),
                        .opened = log->now,
                        .began = log->now,
                        .ended = end == REQUEST_SILENCE ? SIM_NEVER : log->now,
                        .repaired = SIM_NEVER,
                        .end = end,
                        .title = "",
                        .target = "",
                        .answer = ""};
    g_ptr_array_add(log->all, request);
    return request;
}

/* One entry stands for all such traffic until the next request. */
static void
add_unknown(RequestLog *log)
{
    LoggedRequest *last =
        log->all->len > 0 ? log->all->pdata[log->all->len - 1] : NULL;

    if (last == NULL || last->peer != 0) {
        last = add(log, 0, REQUEST_ANSWERED);
        last->status = READER_UNKNOWN;
    }
    last->ended = log->now;
}

/* Returns true if all words of @text were known. With @learn, they are now. */
static bool
look_up_words(RequestLog *log, const char *text, bool learn)
{
    bool known = true;

    while (*(text += strcspn(text, WORD_LETTERS)) != '\0') {
        size_t size = strspn(text, WORD_LETTERS);
        void *key = GSIZE_TO_POINTER(hash_bytes(text, size, 0));

        known &= g_hash_table_contains(log->words, key);
        if (learn && g_hash_table_size(log->words) < WORDS_MAX) {
            g_hash_table_add(log->words, key);
        }
        text += size;
    }
    return known;
}

/* A retry may go to another host. If a request was not sent or cannot be read,
 * any request to the same port counts as its retry. */
static void *
retry_key(const LoggedRequest *request, bool any)
{
    return GSIZE_TO_POINTER(any || request->hash == 0 ? request->port
                                                      : request->hash);
}

/* Lets the next success with @key repair @request. */
static void
await_retry(RequestLog *log, void *key, LoggedRequest *request)
{
    GPtrArray *failed = g_hash_table_lookup(log->unrepaired, key);

    if (failed == NULL) {
        failed = g_ptr_array_new();
        g_hash_table_insert(log->unrepaired, key, failed);
    }
    g_ptr_array_add(failed, request);
}

/* If a repeated write is rejected, the first one may be the reason. That is a
 * repair only once the client goes on to read. */
static void
repair(RequestLog *log, const LoggedRequest *retry, void *key)
{
    GPtrArray *failed = g_hash_table_lookup(log->unrepaired, key);
    bool rejected =
        key != ANY_READ && retry->writes &&
        (retry->status == READER_REJECTED || retry->status == READER_MISSING);

    for (unsigned i = 0; failed != NULL && i < failed->len; i++) {
        if (rejected) {
            await_retry(log, ANY_READ, failed->pdata[i]);
        } else {
            ((LoggedRequest *)failed->pdata[i])->repaired = log->now;
        }
    }
    g_hash_table_remove(log->unrepaired, key);
}

static void
free_waiting(void *data)
{
    g_free(((Waiting *)data)->content);
    g_free(data);
}

/* Ends the request @at a link of Connection.waiting. */
static void
finish(Connection *connection, GList *at, RequestEnd end)
{
    RequestLog *log = connection->log;
    LoggedRequest *request = ((Waiting *)at->data)->request;

    g_assert(request->ended == SIM_NEVER);
    connection->one_way =
        connection->one_way != at ? connection->one_way : NULL;
    free_waiting(at->data);
    g_queue_delete_link(&connection->waiting, at);
    request->end = end;
    request->ended = log->now;
    connection->latest = request;
    if (request_log_failed(request)) {
        await_retry(log, retry_key(request, request->status == READER_UNKNOWN),
                    request);
    } else if (end == REQUEST_ANSWERED) {
        repair(log, request, retry_key(request, false));
        repair(log, request, retry_key(request, true));
        if (!request->writes && request->target[0] != '\0') {
            repair(log, request, ANY_READ);
        }
    }
}

static bool
has_just_connected(const Connection *connection)
{
    const LoggedRequest *latest = connection->latest;

    return latest != NULL && latest->end == REQUEST_CONNECTED &&
           connection->log->now - latest->ended < MOMENT;
}

/* Returns the request that is being sent, which may be a new one. */
static Waiting *
current(Connection *connection)
{
    LoggedRequest *request = connection->latest;
    Waiting *waiting = g_queue_peek_tail(&connection->waiting);

    if (waiting != NULL && waiting->content == NULL) {
        return waiting;
    }
    if (has_just_connected(connection)) {
        request->end = REQUEST_SILENCE;
        request->ended = SIM_NEVER;
    } else {
        request = add(connection->log, connection->link, REQUEST_SILENCE);
        request->opened = connection->opened;
    }
    waiting = g_new0(Waiting, 1);
    waiting->request = request;
    g_queue_push_tail(&connection->waiting, waiting);
    return waiting;
}

/* Returns the link of the request that @message ends, or NULL. */
static GList *
find_waiting(const Connection *connection, const ReaderMessage *message)
{
    GList *at = message->one_way ? NULL : connection->waiting.head;

    while (at != NULL && message->status != READER_UNKNOWN &&
           ((Waiting *)at->data)->id != message->id) {
        at = at->next;
    }
    return at;
}

static void
on_answer(Connection *connection, const ReaderMessage *message)
{
    RequestLog *log = connection->log;
    GList *at = find_waiting(connection, message);
    LoggedRequest *request;
    Waiting *waiting;

    if (message->cancels &&
        (at == NULL || message->status == READER_UNAVAILABLE)) {
        if (at != NULL) {
            finish(connection, at, REQUEST_SILENCE);
        }
        return;
    }
    if (at == NULL && message->status != READER_UNAVAILABLE) {
        g_assert(connection->latest != NULL);
        connection->latest->answer_hash =
            hash_pair(connection->latest->answer_hash, message->hash);
        if (message->status == READER_UNKNOWN) {
            add_unknown(log);
        }
        return;
    }
    waiting = at != NULL ? at->data : current(connection);
    request = waiting->request;
    request->status = message->status;
    request->answer = g_string_chunk_insert_const(log->texts, message->title);
    request->answer_hash = message->hash;
    request->known = look_up_words(log, request->target, false);
    if (message->status == READER_OK || message->status == READER_LATER) {
        (void)look_up_words(log, waiting->content ?: "", true);
        (void)look_up_words(log, message->content, true);
    }
    finish(connection, at ?: connection->waiting.tail, REQUEST_ANSWERED);
}

static void
on_message(void *data, bool from_server, const ReaderMessage *message)
{
    Connection *connection = data;
    GHashTable *stored = connection->log->stored;
    GStringChunk *texts = connection->log->texts;
    LoggedRequest *request;
    Waiting *waiting;

    if (from_server || message->cancels) {
        on_answer(connection, message);
        return;
    }
    if (message->one_way && connection->one_way != NULL) {
        return;
    }
    waiting = current(connection);
    waiting->id = message->id;
    waiting->content = g_strdup(message->content);
    request = waiting->request;
    request->title = g_string_chunk_insert_const(texts, message->title);
    request->target = g_string_chunk_insert_const(texts, message->target);
    request->hash = message->hash;
    request->writes = message->writes;
    request->stored = g_hash_table_lookup(stored, request->target);
    if (message->writes) {
        g_hash_table_insert(stored, (char *)request->target,
                            message->replaces ? request : NULL);
    }
    /* A commit stands for the write that it makes visible. */
    if (message->commits && connection->write != NULL) {
        request->target = connection->write->target;
        request->hash = hash_pair(request->hash, connection->write->hash);
        request->writes = true;
    }
    connection->write = message->commits  ? NULL
                        : message->writes ? request
                                          : connection->write;
    request->status = message->status;
    /* Nothing tells whether such a request has had its effect. */
    if (message->one_way) {
        request->status = READER_UNKNOWN;
        connection->one_way = connection->waiting.tail;
    }
}

static void
free_connection(void *data)
{
    Connection *connection = data;

    conversation_free(connection->conversation);
    g_queue_clear_full(&connection->waiting, free_waiting);
    g_free(connection);
}

/* Ends all requests of @connection with @end. Bytes that cannot be read
 * may be a farewell, as in TLS, which needs no answer. */
static void
hang_up(Connection *connection, RequestEnd end)
{
    RequestLog *log = connection->log;

    while (connection->waiting.length > 0) {
        GList *at = connection->waiting.head;
        const LoggedRequest *request = ((Waiting *)at->data)->request;
        bool farewell =
            (end == REQUEST_SILENCE && log->now - request->began < MOMENT) ||
            (connection->closed && request->status == READER_UNKNOWN &&
             log->now - connection->heard < MOMENT);

        finish(connection, at, farewell ? REQUEST_CONNECTED : end);
    }
}

static void
on_link(Connection *connection, LinkState state)
{
    RequestLog *log = connection->log;

    if (state == LINK_UP) {
        if (!connection->up && connection->waiting.length > 0) {
            finish(connection, connection->waiting.head, REQUEST_CONNECTED);
        }
        connection->up = true;
        return;
    }
    if (state == LINK_DOWN) {
        conversation_end(connection->conversation);
    }
    if (connection->waiting.length == 0 && !connection->closed &&
        (state != LINK_DOWN || log->now - connection->heard >= MOMENT)) {
        add(log, connection->link, REQUEST_DROPPED)->opened =
            connection->opened;
    }
    hang_up(connection, state == PORTS_TIMED_OUT ? REQUEST_SILENCE
                        : connection->up         ? REQUEST_RESET
                                                 : REQUEST_REFUSED);
    connection->closed = true;
}

/* A client may close as soon as it has read the status of an answer. */
static void
on_close(Connection *connection)
{
    const ReaderMessage *answer =
        conversation_partial(connection->conversation, true);

    if (answer != NULL && !connection->closed &&
        connection->log->now - connection->heard < MOMENT) {
        on_answer(connection, answer);
    } else if (has_just_connected(connection)) {
        (void)current(connection); /* the handshake may have come too late */
    }
    hang_up(connection, REQUEST_SILENCE);
    g_hash_table_remove(connection->log->connections, &connection->link);
}

static void
on_open(RequestLog *log, LinkId link)
{
    Connection *connection = g_new(Connection, 1);

    *connection =
        (Connection){.link = link,
                     .log = log,
                     .conversation = conversation_new(on_message, connection),
                     .opened = log->now};
    g_hash_table_replace(log->connections, &connection->link, connection);
    (void)current(connection);
}

static Connection *
find(const RequestLog *log, LinkId link)
{
    return g_hash_table_lookup(log->connections, &link);
}

static void
on_bytes(RequestLog *log, LinkId link, bool from_server, Slice bytes)
{
    Connection *connection = find(log, link);

    if (connection != NULL) {
        connection->heard = from_server ? log->now : connection->heard;
        if (from_server && connection->one_way != NULL) {
            finish(connection, connection->one_way, REQUEST_ANSWERED);
        }
        conversation_feed(connection->conversation, from_server, bytes);
        if (!from_server &&
            conversation_partial(connection->conversation, false) != NULL) {
            (void)current(connection);
        }
        if (connection->closed) {
            hang_up(connection, REQUEST_RESET);
        }
    } else if (!link_is_stream(link) || (link & LINK_ACCEPTED) != 0) {
        add_unknown(log);
    }
}

static void
on_lookup(RequestLog *log, LinkId link, MailboxLookup result)
{
    bool stale = result == MAILBOX_LOOKUP_STALE;
    LoggedRequest *request;

    if (result == MAILBOX_LOOKUP_FOUND) {
        repair(log, &(LoggedRequest){0}, LOOKUP_OF(link_peer(link)));
        return;
    }
    request = add(log, link, stale ? REQUEST_STALE : REQUEST_UNRESOLVED);
    request->ended += LOOKUP_TIME;
    await_retry(log,
                stale ? retry_key(request, true) : LOOKUP_OF(request->peer),
                request);
}

static void
read_note(RequestLog *log, Note note, const uint8_t *bytes)
{
    if (note.kind == NOTE_STEP) {
        g_assert(note.value >= log->now);
        log->now = note.value;
        log->full = log->all->len >= REQUEST_LOG_MAX;
    }
    if (log->full) {
        add_unknown(log);
    } else if (note.kind == NOTE_BYTES) {
        on_bytes(log, note.value, note.detail, slice_of(bytes, note.size));
    } else if (note.kind == NOTE_LOOKUP) {
        on_lookup(log, note.value, note.detail);
    } else if (note.kind == NOTE_OPEN) {
        on_open(log, note.value);
    } else if (note.kind == NOTE_LINK && find(log, note.value) != NULL) {
        on_link(find(log, note.value), note.detail);
    } else if (note.kind == NOTE_CLOSE && find(log, note.value) != NULL) {
        on_close(find(log, note.value));
    }
}

static void
catch_up(RequestLog *log)
{
    Note note;

    for (size_t at = 0; at < log->backlog->len; at += sizeof note + note.size) {
        memcpy(&note, log->backlog->data + at, sizeof note);
        read_note(log, note, log->backlog->data + at + sizeof note);
    }
    g_byte_array_set_size(log->backlog, 0);
}

static void
add_note(RequestLog *log, NoteKind kind, uint64_t value, uint64_t detail,
         Slice bytes)
{
    Note note = {value, (uint32_t)bytes.size, (uint16_t)kind, (uint16_t)detail};

    if (bytes.size > PIECE_MAX || log->backlog->len > BACKLOG_MAX) {
        catch_up(log);
        read_note(log, note, bytes.data);
    } else {
        g_byte_array_append(log->backlog, (const uint8_t *)&note, sizeof note);
        g_byte_array_append(log->backlog, bytes.data, note.size);
    }
}

static void
on_effect(RequestLog *log, const Effect *effect)
{
    Slice payload = record_payload(effect);
    PortsOpening opening;

    if (effect->kind == EFFECT_SEND) {
        add_note(log, NOTE_BYTES, effect->send.link, false, payload);
    } else if (effect->kind == EFFECT_PROBE &&
               effect->probe.id == MAILBOX_PROBE_LOOKUP) {
        const MailboxFields *fields = mailbox_fields(effect);

        add_note(log, NOTE_LOOKUP,
                 ports_stream((NodeId)fields->lookup.host,
                              (uint16_t)fields->lookup.port, 0),
                 fields->lookup.result, (Slice){0});
    } else if (effect->kind == EFFECT_OPEN &&
               (effect->stream.link & LINK_ACCEPTED) == 0) {
        add_note(log, NOTE_OPEN, effect->stream.link, 0, (Slice){0});
    } else if (effect->kind == EFFECT_LOCAL &&
               effect->local.to == CHANNEL_TCP &&
               payload.size == sizeof opening) {
        memcpy(&opening, payload.data, sizeof opening);
        add_note(log, NOTE_OPEN, opening.link, 0, (Slice){0});
    } else if (effect->kind == EFFECT_CLOSE) {
        add_note(log, NOTE_CLOSE, effect->stream.link, 0, (Slice){0});
    }
}

void
request_log_observe(RequestLog *log, const Record *record)
{
    const Input *input = record->input;

    g_assert(input != NULL);
    add_note(log, NOTE_STEP, event_at(record->event), 0, (Slice){0});
    if (input->kind == INPUT_MESSAGE) {
        add_note(log, NOTE_BYTES, input->message.link, true,
                 input->message.bytes);
    } else if (input->kind == INPUT_LINK) {
        add_note(log, NOTE_LINK, input->link.link, input->link.state,
                 (Slice){0});
    }
    for (unsigned i = 0; i < record->fx->count; i++) {
        on_effect(log, &record->fx->items[i]);
    }
}

const GPtrArray *
request_log_all(RequestLog *log)
{
    catch_up(log);
    return log->all;
}

RequestLog *
request_log_new(void)
{
    RequestLog *log = g_new(RequestLog, 1);

    *log =
        (RequestLog){.all = g_ptr_array_new_with_free_func(g_free),
                     .connections = g_hash_table_new_full(
                         g_int64_hash, g_int64_equal, NULL, free_connection),
                     .unrepaired = g_hash_table_new_full(
                         NULL, NULL, NULL, (GDestroyNotify)g_ptr_array_unref),
                     .words = g_hash_table_new(NULL, NULL),
                     .stored = g_hash_table_new(NULL, NULL),
                     .backlog = g_byte_array_new(),
                     .texts = g_string_chunk_new(4096)};
    return log;
}

void
request_log_free(RequestLog *log)
{
    g_hash_table_unref(log->connections);
    g_hash_table_unref(log->unrepaired);
    g_hash_table_unref(log->words);
    g_hash_table_unref(log->stored);
    g_string_chunk_free(log->texts);
    g_byte_array_unref(log->backlog);
    g_ptr_array_unref(log->all);
    g_free(log);
}
