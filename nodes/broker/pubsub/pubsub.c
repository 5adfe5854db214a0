/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the leader, keeps the connection alive, and makes it again. */
#include "nodes/broker/pubsub/pubsub_role.h"

#define TIMEOUT_MIN (3 * PUBSUB_MS)
/* A host that misses a time-out by this much was stopped or busy. It gets this
 * time once more, to read its stream. */
#define GRACE (100 * PUBSUB_MS)

static uint64_t
after(uint64_t now, uint64_t span)
{
    return now + MIN(span, PUBSUB_NEVER - now);
}

static bool
is_connected(const Pubsub *client)
{
    return client->state >= PUBSUB_GREETING && client->state < PUBSUB_ENDED;
}

static bool
is_welcome(const Pubsub *client)
{
    return client->state == PUBSUB_JOINING || client->state == PUBSUB_READY;
}

void
pubsub_init(Pubsub *client, const PubsubRole *role,
            const PubsubSettings *settings)
{
    PubsubSettings *own = &client->settings;

    g_assert(settings->server_count > 0);
    *client = (Pubsub){.role = role,
                       .settings = *settings,
                       .dice = {.key = settings->seed},
                       .control = g_byte_array_new(),
                       .down_since = PUBSUB_NEVER};
    g_strlcpy(client->label, own->label ?: "", sizeof client->label);
    own->label = client->label;
    own->connect_timeout = own->connect_timeout ?: 2000 * PUBSUB_MS;
    own->backoff_min = own->backoff_min ?: 10 * PUBSUB_MS;
    own->backoff_max = own->backoff_max ?: 1000 * PUBSUB_MS;
    own->circuit_after = own->circuit_after ?: 5000 * PUBSUB_MS;
    client->search = (LeaderSearch){.count = own->server_count,
                                    .server = 1,
                                    .pause_min = own->backoff_min,
                                    .round_max = own->backoff_max,
                                    .jitters = true};
    client->instance = stream_u64(&client->dice) ?: 1;
    frame_init(&client->frame, BROKER_PACKET_MAX);
}

void
pubsub_free(Pubsub *client)
{
    if (client->role->clear != NULL) {
        client->role->clear(client);
    }
    frame_clear(&client->frame);
    g_byte_array_unref(client->control);
    g_free(client);
}

char *
pubsub_text(Slice text, char out[PUBSUB_TEXT_SIZE])
{
    size_t size = MIN(text.size, PUBSUB_TEXT_SIZE - 1);

    for (size_t i = 0; i < size; i++) {
        out[i] = (char)(g_ascii_isprint(text.data[i]) ? text.data[i] : '?');
    }
    out[size] = '\0';
    return out;
}

static void
disconnect(Pubsub *client, PubsubState state)
{
    client->state = state;
    client->obstacle[0] = '\0';
    client->due = PUBSUB_NEVER;
    g_byte_array_set_size(client->control, 0);
    if (client->role->lost != NULL) {
        client->role->lost(client);
    }
}

void
pubsub_end(Pubsub *client, const BrokerPacket *packet)
{
    client->status = (BrokerStatus)packet->status;
    pubsub_text(packet->body, client->reason);
    disconnect(client, PUBSUB_ENDED);
}

static void
note_reason(Pubsub *client, const char *reason, bool explained)
{
    if (explained || !client->explained ||
        client->reason_server == client->target.server) {
        g_strlcpy(client->reason, reason, sizeof client->reason);
        client->reason_attempt = client->metrics.attempts;
        client->reason_server = client->target.server;
        client->explained = explained;
    }
}

/* Gives up the connection, and plans the next attempt. @bye may be NULL. */
static void
retry(Pubsub *client, uint64_t now, const char *reason, const BrokerPacket *bye)
{
    PubsubTarget *target = &client->target;
    bool hint = bye != NULL && bye->status == BROKER_NOT_LEADER &&
                (client->settings.by_node ? bye->node : bye->name.size) != 0;
    LeaderSearch *search = &client->search;

    if (client->state == PUBSUB_LEAVING) {
        disconnect(client, PUBSUB_ENDED);
        return;
    }
    /* The pauses also grow if each connection ends at once. */
    if (client->state == PUBSUB_READY &&
        now - client->ready_since >= client->settings.backoff_max) {
        search->failures = search->hints = 0;
    }
    search->found = is_welcome(client);
    note_reason(client, reason, bye != NULL && !hint);
    disconnect(client, PUBSUB_WAITING);
    client->down_since = MIN(client->down_since, now);
    if (now - client->down_since >= client->settings.circuit_after) {
        client->metrics.circuit_opens +=
            client->circuit == PUBSUB_CIRCUIT_CLOSED;
        client->circuit = PUBSUB_CIRCUIT_OPEN;
    }
    client->due = after(
        now, leader_search_next(search, hint ? LEADER_SEARCH_ELSEWHERE : 0,
                                &client->dice));
    target->server = search->server - 1;
    target->hinted = search->elsewhere;
    if (hint && target->hinted) {
        target->node = bye->node;
        pubsub_text(bye->name, target->addresses);
        client->metrics.redirects++;
    }
}

void
pubsub_ready(Pubsub *client, uint64_t now)
{
    client->state = PUBSUB_READY;
    client->circuit = PUBSUB_CIRCUIT_CLOSED;
    client->ready_since = now;
    client->down_since = PUBSUB_NEVER;
    client->metrics.connections++;
}

static bool
needs_stream(const Pubsub *client)
{
    return client->state != PUBSUB_WAITING && client->state != PUBSUB_ENDED;
}

PubsubStep
pubsub_step(Pubsub *client, uint64_t now)
{
    if (needs_stream(client) && now >= client->due) {
        if (now - client->due >= GRACE && !client->extended) {
            client->extended = true;
            client->due = after(now, GRACE);
        } else {
            retry(client, now, "the broker did not answer in time", NULL);
        }
    }
    if (client->has_stream && !needs_stream(client)) {
        client->has_stream = false;
        return PUBSUB_CLOSE;
    }
    if (client->state != PUBSUB_WAITING || client->paused ||
        now < client->due) {
        return PUBSUB_IDLE;
    }
    if (client->circuit == PUBSUB_CIRCUIT_OPEN) {
        client->circuit = PUBSUB_CIRCUIT_HALF_OPEN;
    }
    frame_clear(&client->frame);
    client->state = PUBSUB_OPENING;
    client->has_stream = true;
    client->extended = false;
    client->opened_at = now;
    client->due = after(now, client->settings.connect_timeout);
    client->down_since = MIN(client->down_since, now);
    client->metrics.attempts++;
    return PUBSUB_OPEN;
}

void
pubsub_opened(Pubsub *client, uint64_t now)
{
    if (client->state == PUBSUB_OPENING) {
        /* WELCOME needs another round trip, however long that is. */
        uint64_t took =
            MIN(now - client->opened_at, client->settings.connect_timeout);

        client->due = MAX(client->due, after(now, 2 * took));
        client->state = PUBSUB_GREETING;
        pubsub_put(client, &(BrokerPacket){.kind = BROKER_HELLO,
                                           .instance = client->instance,
                                           .round = client->metrics.attempts,
                                           .producer = client->producer,
                                           .name = slice_text(client->label)});
    }
}

void
pubsub_closed(Pubsub *client, uint64_t now, const char *reason)
{
    client->has_stream = false;
    if (needs_stream(client)) {
        retry(client, now, reason, NULL);
    }
}

void
pubsub_leave(Pubsub *client, uint64_t now)
{
    BrokerPacket bye = {.kind = BROKER_BYE};

    if (client->state >= PUBSUB_LEAVING) {
        return;
    }
    g_strlcpy(client->reason, "the client was closed", sizeof client->reason);
    if (!is_welcome(client)) {
        disconnect(client, PUBSUB_ENDED);
        return;
    }
    if (client->role->leave != NULL) {
        client->role->leave(client, &bye);
    }
    pubsub_put(client, &bye);
    /* Closing with unread bytes resets a stream, which can lose the BYE. */
    client->state = PUBSUB_LEAVING;
    client->due = after(now, client->settings.connect_timeout);
}

static void
on_bye(Pubsub *client, uint64_t now, const BrokerPacket *bye)
{
    char text[PUBSUB_TEXT_SIZE];

    if (bye->status > BROKER_DUPLICATE && bye->status < BROKER_NOT_LEADER) {
        pubsub_end(client, bye);
    } else {
        retry(client, now, pubsub_text(bye->body, text), bye);
    }
}

/* Returns false if @packet breaks the protocol. */
static bool
on_packet(Pubsub *client, uint64_t now, const BrokerPacket *packet)
{
    client->obstacle[0] = '\0';
    if (packet->kind == BROKER_PING) {
        pubsub_text(packet->body, client->obstacle);
        return true;
    }
    if (packet->kind == BROKER_BYE) {
        on_bye(client, now, packet);
        return true;
    }
    if (client->state != PUBSUB_GREETING) {
        return client->role->packet(client, now, packet);
    }
    if (packet->kind != BROKER_WELCOME) {
        return false;
    }
    if (packet->epoch < client->term &&
        client->circuit == PUBSUB_CIRCUIT_CLOSED) {
        retry(client, now, "a later leader has replaced this one", NULL);
        return true;
    }
    client->term = packet->epoch;
    client->state = PUBSUB_JOINING;
    client->timeout = MAX(packet->timeout, TIMEOUT_MIN);
    client->silence = MAX(packet->silence ?: packet->timeout, TIMEOUT_MIN);
    client->explained = false;
    client->ping_due = after(now, client->timeout / 3);
    client->role->welcome(client, now, packet);
    return true;
}

void
pubsub_feed(Pubsub *client, uint64_t now, Slice bytes)
{
    FrameStatus status;
    BrokerPacket packet;

    if (!is_connected(client)) {
        return;
    }
    client->metrics.bytes_received += bytes.size;
    frame_feed(&client->frame, bytes);
    while (is_connected(client) &&
           (status = frame_next(&client->frame, &bytes)) != FRAME_MORE) {
        if (status == FRAME_BAD || !broker_packet_read(bytes, &packet) ||
            !on_packet(client, now, &packet)) {
            retry(client, now,
                  "the server does not follow the broker's protocol", NULL);
        }
    }
    if (is_welcome(client)) {
        client->due = after(now, client->silence);
        client->extended = false;
    }
}

void
pubsub_put(Pubsub *client, const BrokerPacket *packet)
{
    GByteArray *out = client->control;
    guint size = out->len;

    g_byte_array_set_size(out, size + (guint)broker_packet_head_max(packet));
    size += (guint)broker_packet_head(packet, out->data + size);
    g_byte_array_set_size(out, size);
    g_byte_array_append(out, packet->body.data, (guint)packet->body.size);
}

Slice
pubsub_take_control(Pubsub *client)
{
    Bytes *bytes = bytes_copy(client->control->data, client->control->len);

    g_byte_array_set_size(client->control, 0);
    return slice_bytes(bytes);
}

static uint64_t
role_due(const Pubsub *client)
{
    return client->state == PUBSUB_READY && client->role->due != NULL
               ? client->role->due(client)
               : PUBSUB_NEVER;
}

bool
pubsub_output(Pubsub *client, uint64_t now, Slice *bytes)
{
    if (client->control->len > 0) {
        *bytes = pubsub_take_control(client);
    } else if (now >= role_due(client)) {
        *bytes = client->role->output(client);
    } else if (is_welcome(client) && now >= client->ping_due) {
        pubsub_put(client, &(BrokerPacket){.kind = BROKER_PING});
        *bytes = pubsub_take_control(client);
    } else {
        return false;
    }
    client->ping_due = after(now, client->timeout / 3);
    client->metrics.bytes_sent += bytes->size;
    return true;
}

uint64_t
pubsub_deadline(const Pubsub *client, bool has_room)
{
    uint64_t due;

    if (!needs_stream(client)) {
        due = client->paused ? PUBSUB_NEVER : client->due;
        return client->has_stream ? 0 : due;
    }
    if (has_room && client->control->len > 0) {
        return 0;
    }
    if (!has_room || !is_welcome(client)) {
        return client->due;
    }
    due = role_due(client);
    due = MIN(due, client->ping_due);
    return MIN(due, client->due);
}
