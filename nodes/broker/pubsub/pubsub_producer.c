/* SPDX-License-Identifier: Apache-2.0 */
/* Makes batches, and keeps them until they have their outcome. */
#include "nodes/broker/pubsub/pubsub_producer.h"

#include <config.h>

#include "nodes/broker/pubsub/pubsub_role.h"
#include "nodes/tlv/tlv.h"

/* Holds the head of a PUBLISH, apart from the bytes of its topic. */
#define HEAD_ROOM   96u
#define SPARES_MAX  16u
#define WINDOW_OPEN ((uint64_t)INT64_MAX)

typedef struct Batch {
    struct Batch *next;
    /* The messages without an outcome. Their buffer has room for the head
     * before them, so the first PUBLISH needs no copy. */
    Slice frames;
    uint64_t count;
    PubsubEnvelope envelope; /* `sequence` is that of the first of them */
    uint64_t sent_count;     /* the part that is on its way */
    size_t sent_size;
    bool sealed; /* a part was sent, so the buffer must not change */
    uint64_t due;
    char topic[];
} Batch;

typedef struct Producer {
    Pubsub client;
    PubsubProducerSettings settings;
    bool named;
    Batch *first, *last;
    Batch *unsent;        /* the first with messages to send */
    size_t expected_size; /* of the next batch */
    uint64_t sequence, highest_sent, round, idle_at;
    uint64_t in_flight, window; /* messages */
    /* Buffers for full batches. free() would give their pages back to the
     * system, and the page faults cost more than all other work. */
    Bytes *spares[SPARES_MAX];
    unsigned spare_count;
} Producer;

static size_t
spare_size(const Producer *producer)
{
    return HEAD_ROOM + TOPIC_NAME_SIZE + producer->settings.batch_bytes;
}

static Bytes *
take_buffer(Producer *producer, size_t size)
{
    if (size <= spare_size(producer) / 2 || size > spare_size(producer)) {
        return bytes_new(size);
    }
    return producer->spare_count > 0 ? producer->spares[--producer->spare_count]
                                     : bytes_new(spare_size(producer));
}

/* A sanitizer has to see each release. */
static void
release_buffer(Producer *producer, Bytes *bytes)
{
    if (!SEEDBED_SANITIZE && bytes->size == spare_size(producer) &&
        producer->spare_count < SPARES_MAX &&
        __atomic_load_n(&bytes->ref_count, __ATOMIC_ACQUIRE) == 1) {
        bytes->hashed = 0;
        producer->spares[producer->spare_count++] = bytes;
    } else {
        bytes_unref(bytes);
    }
}

static void
drop_first(Producer *producer)
{
    Batch *batch = producer->first;

    producer->first = batch->next;
    if (producer->first == NULL) {
        producer->last = NULL;
    }
    release_buffer(producer, batch->frames.owner);
    g_free(batch);
}

/* Marks all messages as not sent. */
static void
start_over(Producer *producer)
{
    for (Batch *batch = producer->first; batch != NULL && batch->sent_count > 0;
         batch = batch->next) {
        batch->sent_count = batch->sent_size = 0;
    }
    producer->unsent = producer->first;
    producer->in_flight = 0;
}

/* Reports @outcome for the oldest messages, which are all in the first batch,
 * and forgets them. */
static void
conclude(Producer *producer, PubsubOutcome *outcome)
{
    PubsubMetrics *metrics = &producer->client.metrics;
    Batch *batch = producer->first;
    size_t size = batch->frames.size;

    outcome->sequence = batch->envelope.sequence;
    outcome->topic = batch->topic;
    if (producer->settings.outcome != NULL) {
        producer->settings.outcome(producer->settings.context, outcome);
    }
    if (outcome->count == batch->count) {
        drop_first(producer);
    } else {
        size = topic_frames_take(&batch->frames, outcome->count).size;
        batch->count -= outcome->count;
        batch->envelope.sequence += outcome->count;
        batch->sent_count -= outcome->count;
        batch->sent_size -= size;
    }
    metrics->unconfirmed -= outcome->count;
    metrics->unconfirmed_bytes -= size;
}

/* Ends the producer. The broker ignores the messages behind @refusal. */
static void
stop(Producer *producer, const BrokerPacket *refusal)
{
    char text[PUBSUB_TEXT_SIZE];

    g_snprintf(text, sizeof text,
               "the producer stopped at the refused sequence number "
               "%" G_GUINT64_FORMAT,
               refusal->sequence);
    while (producer->first != NULL) {
        producer->client.metrics.refused += producer->first->count;
        conclude(producer,
                 &(PubsubOutcome){.count = producer->first->count,
                                  .status = (BrokerStatus)refusal->status,
                                  .text = text});
    }
    pubsub_end(&producer->client, refusal);
}

static bool
on_packet(Pubsub *client, uint64_t now G_GNUC_UNUSED,
          const BrokerPacket *packet)
{
    Producer *producer = (Producer *)client;
    bool refused = packet->status > BROKER_DUPLICATE;
    char text[PUBSUB_TEXT_SIZE];
    PubsubOutcome outcome = {.status = (BrokerStatus)packet->status,
                             .level = (BrokerLevel)packet->level,
                             .text = pubsub_text(packet->body, text)};

    if (packet->kind != BROKER_CONFIRM || packet->count == 0 ||
        packet->count > producer->in_flight || packet->status > BROKER_LIMIT ||
        packet->level > BROKER_MAJORITY) {
        return false;
    }
    for (uint64_t done = 0; done < packet->count; done += outcome.count) {
        if (producer->first == NULL ||
            producer->first->envelope.sequence != packet->sequence + done) {
            return false;
        }
        outcome.count = MIN(packet->count - done, producer->first->count);
        outcome.offset =
            outcome.status == BROKER_OK ? packet->offset + done : 0;
        client->metrics.refused += refused ? outcome.count : 0;
        client->metrics.confirmed += refused ? 0 : outcome.count;
        if (outcome.status == BROKER_DUPLICATE) {
            client->metrics.duplicates += outcome.count;
        }
        conclude(producer, &outcome);
    }
    producer->in_flight -= packet->count;
    producer->window += packet->count;
    if (refused && producer->named && !producer->settings.keep_going) {
        stop(producer, packet);
    } else if (refused) {
        /* The next refusal wastes all that is in flight. This window keeps the
         * waste in proportion to the outcomes. */
        producer->window = 2 * packet->count;
        producer->round++;
        start_over(producer);
    }
    return true;
}

static void
on_welcome(Pubsub *client, uint64_t now,
           const BrokerPacket *packet G_GNUC_UNUSED)
{
    Producer *producer = (Producer *)client;

    producer->round = 0;
    producer->window = WINDOW_OPEN;
    pubsub_ready(client, now);
}

static void
on_lost(Pubsub *client)
{
    Producer *producer = (Producer *)client;

    while (client->state == PUBSUB_ENDED && producer->first != NULL) {
        client->metrics.abandoned += producer->first->count;
        conclude(producer, &(PubsubOutcome){.count = producer->first->count,
                                            .abandoned = true,
                                            .status = BROKER_UNAVAILABLE,
                                            .text = client->reason});
    }
    start_over(producer);
}

static uint64_t
output_due(const Pubsub *client)
{
    const Producer *producer = (const Producer *)client;
    const Batch *batch = producer->unsent;

    if (batch == NULL || producer->in_flight >= producer->window) {
        return PUBSUB_NEVER;
    }
    return producer->in_flight == 0 || batch->sealed || batch->next != NULL
               ? 0
               : MIN(batch->due, producer->idle_at);
}

/* Returns a copy of @frames in a buffer with room for the head of @batch and
 * @capacity bytes of frames. */
static Slice
copy_frames(Producer *producer, const Batch *batch, Slice frames,
            size_t capacity)
{
    size_t room = HEAD_ROOM + strlen(batch->topic);
    Bytes *bytes = take_buffer(producer, room + capacity);

    if (frames.size > 0) {
        memcpy(bytes->data + room, frames.data, frames.size);
    }
    return (Slice){bytes->data + room, frames.size, bytes};
}

/* Returns @packet, whose body is a part of @batch, as one slice. */
static Slice
pack(Producer *producer, Batch *batch, const BrokerPacket *packet)
{
    uint8_t head[HEAD_ROOM + TOPIC_NAME_SIZE];
    size_t size = broker_packet_head(packet, head);
    Slice body = batch->sealed ? copy_frames(producer, batch, packet->body,
                                             packet->body.size)
                               : slice_keep(packet->body);

    g_assert(size <= (size_t)(body.data - body.owner->data));
    batch->sealed = true;
    memcpy((uint8_t *)body.data - size, head, size);
    return (Slice){body.data - size, size + body.size, body.owner};
}

static Slice
output(Pubsub *client)
{
    Producer *producer = (Producer *)client;
    Batch *batch = producer->unsent;
    const PubsubEnvelope *envelope = &batch->envelope;
    Slice rest = slice_sub(batch->frames, batch->sent_size, SIZE_MAX);
    BrokerPacket packet = {.kind = BROKER_PUBLISH,
                           .count = batch->count - batch->sent_count,
                           .sequence = envelope->sequence + batch->sent_count,
                           .round = producer->round,
                           .level = envelope->level,
                           .priority = envelope->priority,
                           .delay = envelope->delay,
                           .time = envelope->time,
                           .topic = slice_text(envelope->topic ?: ""),
                           .body = rest};

    if (packet.count > producer->window - producer->in_flight) {
        packet.count = producer->window - producer->in_flight;
        packet.body = topic_frames_take(&rest, packet.count);
    } else {
        producer->unsent = batch->next;
    }
    batch->sent_count += packet.count;
    batch->sent_size += packet.body.size;
    producer->in_flight += packet.count;
    if (packet.sequence <= producer->highest_sent) {
        client->metrics.resent +=
            MIN(packet.count, producer->highest_sent - packet.sequence + 1);
    }
    producer->highest_sent =
        MAX(producer->highest_sent, packet.sequence + packet.count - 1);
    client->metrics.batches++;
    return pack(producer, batch, &packet);
}

/* Returns true if a frame of @size bytes can join the last batch. */
static bool
joins(const Producer *producer, const PubsubEnvelope *envelope,
      const char *topic, size_t size)
{
    const Batch *batch = producer->last;

    return batch != NULL && !batch->sealed &&
           batch->frames.size + size <= producer->settings.batch_bytes &&
           batch->envelope.level == envelope->level &&
           batch->envelope.priority == envelope->priority &&
           batch->envelope.delay == envelope->delay &&
           batch->envelope.time == envelope->time &&
           (batch->envelope.topic == NULL) == (envelope->topic == NULL) &&
           strcmp(batch->topic, topic) == 0;
}

static Batch *
add_batch(Producer *producer, const PubsubEnvelope *envelope, const char *topic,
          size_t size)
{
    size_t topic_size = strlen(topic) + 1;
    Batch *batch = g_malloc(sizeof *batch + topic_size);

    *batch = (Batch){.envelope = *envelope};
    memcpy(batch->topic, topic, topic_size);
    batch->envelope.topic = envelope->topic != NULL ? batch->topic : NULL;
    batch->frames = copy_frames(producer, batch, batch->frames,
                                MAX(size, producer->expected_size));
    *(producer->last != NULL ? &producer->last->next : &producer->first) =
        batch;
    producer->last = batch;
    producer->unsent = producer->unsent ?: batch;
    return batch;
}

static void
append(Producer *producer, Slice message)
{
    Batch *batch = producer->last;
    Slice old = batch->frames;
    size_t size = old.size + TOPIC_FRAME_HEADER + message.size;
    uint8_t *at;

    if ((size_t)(old.data - old.owner->data) + size > old.owner->size) {
        batch->frames =
            copy_frames(producer, batch, old,
                        MIN(4 * size, producer->settings.batch_bytes));
        bytes_unref(old.owner);
    }
    at = (uint8_t *)batch->frames.data + old.size;
    topic_frames_header(at, message.size);
    if (message.size > 0) {
        memcpy(at + TOPIC_FRAME_HEADER, message.data, message.size);
    }
    producer->expected_size = batch->frames.size = size;
    batch->count++;
}

PubsubVerdict
pubsub_producer_publish(Pubsub *client, uint64_t now,
                        const PubsubEnvelope *envelope, Slice message)
{
    Producer *producer = (Producer *)client;
    PubsubMetrics *metrics = &client->metrics;
    size_t size = TOPIC_FRAME_HEADER + message.size;
    uint64_t sequence = envelope->sequence ?: producer->sequence + 1;
    const char *topic;
    bool joined;

    if (message.size > (size_t)TOPIC_MESSAGE_MAX) {
        return PUBSUB_TOO_LARGE;
    }
    if (sequence <= producer->sequence || sequence > INT64_MAX ||
        (producer->named && envelope->sequence == 0)) {
        return PUBSUB_BAD_SEQUENCE;
    }
    if (envelope->level > BROKER_MAJORITY ||
        envelope->priority > TOPIC_PRIORITY_MAX) {
        return PUBSUB_BAD_OPTION;
    }
    topic = envelope->topic ?: tlv_topic(message.data, message.size) ?: "";
    joined = sequence == producer->sequence + 1 &&
             joins(producer, envelope, topic, size);
    if (!joined &&
        topic_name_check(slice_text(topic), TOPIC_NAME_TOPIC) != NULL) {
        return PUBSUB_BAD_TOPIC;
    }
    if (client->circuit != PUBSUB_CIRCUIT_CLOSED ||
        client->state >= PUBSUB_LEAVING) {
        return PUBSUB_OUTAGE;
    }
    if (metrics->unconfirmed >= producer->settings.max_messages ||
        (metrics->unconfirmed > 0 &&
         metrics->unconfirmed_bytes + size > producer->settings.max_bytes)) {
        pubsub_producer_flush(client);
        return PUBSUB_NO_ROOM;
    }
    if (!joined) {
        Batch *batch = add_batch(producer, envelope, topic, size);

        batch->envelope.sequence = sequence;
        batch->due = now + PUBSUB_LINGER;
    }
    append(producer, message);
    producer->sequence = sequence;
    metrics->published++;
    metrics->unconfirmed++;
    metrics->unconfirmed_bytes += size;
    return PUBSUB_ACCEPTED;
}

uint64_t
pubsub_producer_sequence(const Pubsub *client)
{
    return ((const Producer *)client)->sequence;
}

void
pubsub_producer_flush(Pubsub *client)
{
    Producer *producer = (Producer *)client;

    if (producer->last != NULL) {
        producer->last->due = 0;
    }
}

void
pubsub_producer_idle_at(Pubsub *client, uint64_t at)
{
    ((Producer *)client)->idle_at = at;
}

static void
clear(Pubsub *client)
{
    Producer *producer = (Producer *)client;

    while (producer->first != NULL) {
        drop_first(producer);
    }
    while (producer->spare_count > 0) {
        bytes_unref(producer->spares[--producer->spare_count]);
    }
}

/* FNV-1a. Brokers store the result, so it must never change. */
static uint64_t
id_of(const char *name)
{
    uint64_t id = UINT64_C(0xcbf29ce484222325);

    for (; *name != '\0'; name++) {
        id = (id ^ (uint8_t)*name) * UINT64_C(0x100000001b3);
    }
    return id;
}

Pubsub *
pubsub_producer_new(const PubsubSettings *settings,
                    const PubsubProducerSettings *own)
{
    static const PubsubRole role = {.welcome = on_welcome,
                                    .packet = on_packet,
                                    .due = output_due,
                                    .output = output,
                                    .lost = on_lost,
                                    .clear = clear};
    Producer *producer = g_new0(Producer, 1);
    Pubsub *client = &producer->client;

    pubsub_init(client, &role, settings);
    producer->idle_at = PUBSUB_NEVER;
    producer->named = own->name != NULL;
    producer->settings = (PubsubProducerSettings){
        .max_messages = own->max_messages ?: 65536,
        .max_bytes = own->max_bytes ?: 8u << 20,
        .batch_bytes = MIN(own->batch_bytes ?: 256u << 10, BROKER_BODY_MAX),
        .keep_going = own->keep_going,
        .outcome = own->outcome,
        .context = own->context};
    client->producer =
        (producer->named ? id_of(own->name) : stream_u64(&client->dice)) ?: 1;
    return client;
}
