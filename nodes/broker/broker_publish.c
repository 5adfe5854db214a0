/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the topic of messages, drops duplicates, validates and proposes. */
#include "nodes/broker/broker_publish.h"

#include "nodes/broker/broker_client.h"
#include "nodes/broker/broker_cluster.h"
#include "nodes/broker/broker_reply.h"
#include "nodes/broker/broker_room.h"
#include "nodes/broker/broker_topic.h"
#include "nodes/tlv/tlv.h"

/* The first messages of a PUBLISH, as far as they have the same topic. */
typedef struct Offer {
    BrokerClient *client;
    BrokerPacket *packet;
    Turn *turn;
    SimTime received;
    uint64_t count;
    BrokerTopic *topic;
    uint64_t level;
    BrokerStatus status; /* of a refusal */
    const char *refusal;
} Offer;

const char *
broker_publish_mistake(const BrokerPacket *packet)
{
    if (packet->count == 0 || packet->body.size > BROKER_BODY_MAX ||
        !topic_frames_check(packet->body, packet->count)) {
        return "the body is not `count` frames of at most 1 MiB together";
    }
    if (packet->sequence == 0 ||
        packet->sequence > UINT64_MAX - packet->count) {
        return "the sequence number is 0 or too large";
    }
    if (packet->level > BROKER_MAJORITY ||
        packet->priority > TOPIC_PRIORITY_MAX) {
        return "the level or the priority is unknown";
    }
    return NULL;
}

static bool
note_refusal(Offer *offer, BrokerStatus status, const char *refusal)
{
    offer->status = status;
    offer->refusal = refusal;
    return false;
}

static bool
is_audited(const Offer *offer)
{
    return offer->topic != NULL &&
           offer->topic->settings.validation.chosen == TLV_SECURITY;
}

static void
audit(const Offer *offer, uint64_t count, const char *outcome)
{
    const BrokerClient *client = offer->client;

    TURN_LOG(offer->turn, AUDIT,
             "topic %s: producer %" PRIu64 " (%s), sequence %" PRIu64
             " to %" PRIu64 ": %s",
             offer->topic->stored->name, client->producer, client->name,
             offer->packet->sequence, offer->packet->sequence + count - 1,
             outcome);
}

/* The client sends the rest again: see PUBLISH in proto/broker.proto. */
static void
refuse(Offer *offer)
{
    g_assert(offer->status > BROKER_DUPLICATE);
    g_assert(offer->count > 0 && offer->count <= offer->packet->count);
    if (is_audited(offer)) {
        audit(offer, offer->count,
              turn_text(offer->turn, "refused: %s", offer->refusal));
    }
    if (offer->topic != NULL) {
        offer->topic->counts.refused += offer->count;
    }
    offer->client->counts.refused += offer->count;
    offer->client->refusals++;
    SOMETIMES(offer->turn->fx, BROKER_REFUSED);
    broker_reply(offer->client,
                 &(BrokerPacket){.kind = BROKER_CONFIRM,
                                 .status = offer->status,
                                 .sequence = offer->packet->sequence,
                                 .count = offer->count,
                                 .body = slice_text(offer->refusal)});
}

/* Returns the topic that the type of the first message selects, or NULL. */
static const char *
select_by_type(Offer *offer)
{
    Slice frames = offer->packet->body, message;
    const char *first = NULL;

    for (offer->count = 0; topic_frames_next(&frames, &message);
         offer->count++) {
        const char *name = tlv_topic(message.data, message.size);

        if (offer->count > 0 && name != first) {
            break;
        }
        first = name;
    }
    return first;
}

static bool
find_topic(Offer *offer)
{
    Slice given = offer->packet->topic;
    char copy[TOPIC_NAME_SIZE];
    const char *name =
        given.size > 0 ? topic_name_copy(given, copy) : select_by_type(offer);
    const char *wrong =
        given.size > 0 ? topic_name_check(given, TOPIC_NAME_TOPIC) : NULL;

    if (name == NULL) {
        return note_refusal(
            offer, BROKER_INVALID,
            "the message has no TLV type with a topic; name a topic");
    }
    if (wrong != NULL) {
        return note_refusal(
            offer, BROKER_INVALID,
            turn_text(offer->turn, "bad name of a topic: %s", wrong));
    }
    if (topic_name_is_dead(name)) {
        return note_refusal(
            offer, BROKER_INVALID,
            "topics that begin with \"dead.\" are only for dead letters");
    }
    if (!broker_client_may(offer->client, PERMIT_WRITE, "publish", name,
                           NULL)) {
        return note_refusal(offer, BROKER_INVALID,
                            permit_refusal(offer->client->broker->permits));
    }
    offer->topic = broker_topic_use(offer->client->broker, name, true, &wrong);
    if (offer->topic == NULL) {
        return note_refusal(offer, BROKER_NOT_FOUND, wrong);
    }
    return offer->client->broker->permits == NULL ||
           broker_client_claim(offer->client, name);
}

static bool
find_level(Offer *offer)
{
    const BrokerTopic *topic = offer->topic;
    bool clustered = topic->broker->cluster != NULL;
    uint64_t asked = offer->packet->level;
    uint64_t strongest = !topic->durable ? BROKER_RECEIVED
                         : clustered     ? BROKER_MAJORITY
                                         : BROKER_SYNCED;

    if (asked > strongest) {
        return note_refusal(
            offer, BROKER_UNSUPPORTED,
            turn_text(offer->turn, "the topic %s cannot give the level %s: %s",
                      topic->stored->name, broker_packet_levels[asked],
                      topic->durable ? "that needs a cluster"
                                     : "it is not durable"));
    }
    if (asked == BROKER_STRONGEST && topic->settings.durable &&
        !topic->durable && topic->settings.routing.chosen == BROKER_QUEUE) {
        return note_refusal(
            offer, BROKER_UNSUPPORTED,
            turn_text(offer->turn,
                      "topic.%s.durable takes effect only after a restart, "
                      "which would lose this message",
                      topic->stored->name));
    }
    offer->level =
        asked == BROKER_STRONGEST || (clustered && asked > BROKER_RECEIVED)
            ? strongest
            : asked;
    return true;
}

static bool
is_valid(Offer *offer, Slice message)
{
    const BrokerTopicSettings *settings = &offer->topic->settings;
    const char *name = offer->topic->stored->name;
    BrokerClient *client = offer->client;
    TlvError error;

    if (message.size > settings->max_message_size) {
        return note_refusal(
            offer, BROKER_TOO_LARGE,
            turn_text(offer->turn,
                      "the message has %zu bytes; max_message_size of "
                      "the topic %s is %" PRIu64,
                      message.size, name, settings->max_message_size));
    }
    if (settings->validation.chosen == 0) {
        if (client->guard != NULL) {
            tlv_policy_note(client->guard, message.data, message.size);
        }
        return true;
    }
    if (client->guard == NULL) {
        client->guard = g_new0(TlvGuard, 1);
    }
    client->guard->production = settings->production_limits;
    error =
        tlv_policy_check(client->guard, (TlvPolicy)settings->validation.chosen,
                         message.data, message.size, offer->turn->wall);
    return error == TLV_OK ||
           note_refusal(offer, BROKER_INVALID,
                        turn_text(offer->turn,
                                  "the topic %s takes only valid TLV messages: "
                                  "%s (see the setting validation)",
                                  name, tlv_error_text(error)));
}

/* Returns how many of the first @count messages come before an invalid one. */
static uint64_t
count_valid(Offer *offer, uint64_t count)
{
    Slice frames = offer->packet->body, message;
    uint64_t valid = 0;

    while (valid < count && topic_frames_next(&frames, &message) &&
           is_valid(offer, message)) {
        valid++;
    }
    return valid;
}

/* Returns for how many messages it asks for room. Invalid ones must not push
 * old messages out, so that takes a trial which leaves no trace. */
static uint64_t
count_promising(const Offer *offer)
{
    const BrokerTopicSettings *settings = &offer->topic->settings;
    TlvGuard *guard = offer->client->guard;
    Offer trial = *offer;
    uint64_t count;

    if (settings->when_full.chosen != BROKER_DROP_OLDEST) {
        return offer->count;
    }
    offer->client->guard = g_memdup2(guard, sizeof *guard);
    count = count_valid(&trial, MIN(offer->count, settings->buffer_size));
    g_free(offer->client->guard);
    offer->client->guard = guard;
    return count;
}

/* Takes @count messages off the packet. They are stored if @status is OK. */
static void
confirm(Offer *offer, uint64_t count, BrokerStatus status)
{
    BrokerClient *client = offer->client;
    BrokerPacket *packet = offer->packet;
    SimTime due = broker_due(client->broker, packet->delay);
    TopicRecord record = {.kind = TOPIC_BATCH,
                          .count = count,
                          .due = MAX(due, packet->time),
                          .producer = client->producer,
                          .sequence = packet->sequence,
                          .priority = packet->priority,
                          .frames =
                              count == packet->count
                                  ? packet->body
                                  : topic_frames_take(&packet->body, count)};

    g_assert(count > 0 && count <= offer->count && count <= packet->count);
    g_assert(offer->level >= MAX(packet->level, BROKER_RECEIVED));
    if (status == BROKER_DUPLICATE) {
        SOMETIMES(offer->turn->fx, BROKER_DUPLICATE);
        BROKER_COUNT(offer->topic, client, duplicates, count);
    } else {
        broker_topic_propose(offer->topic, &record);
        g_assert(record.offset + count == offer->topic->end);
        BROKER_COUNT(offer->topic, client, published, count);
        BROKER_COUNT(offer->topic, client, published_bytes,
                     record.frames.size - count * TOPIC_FRAME_HEADER);
    }
    if (is_audited(offer)) {
        audit(offer, count,
              status == BROKER_DUPLICATE
                  ? "duplicate"
                  : turn_text(offer->turn, "accepted at offset %" PRIu64,
                              record.offset));
    }
    broker_reply_confirm(client, offer->topic,
                         &(BrokerPacket){.kind = BROKER_CONFIRM,
                                         .status = status,
                                         .level = offer->level,
                                         .sequence = packet->sequence,
                                         .count = count,
                                         .offset = record.offset},
                         offer->received);
    packet->sequence += count;
    packet->count -= count;
}

/* Confirms some messages, or finds a refusal, or both. Returns false if they
 * have to wait. */
static bool
consider(Offer *offer)
{
    const BrokerPacket *packet = offer->packet;
    uint64_t last =
        broker_topic_sequence(offer->topic, offer->client->producer);
    BrokerRoom room;
    uint64_t valid;

    /* So producers cannot make more work than the groups get done. */
    offer->client->broker->request_work += offer->topic->groups->len;
    if (last >= packet->sequence && !BUG(BROKER_RETRY_REORDERED)) {
        confirm(offer, MIN(offer->count, last - packet->sequence + 1),
                BROKER_DUPLICATE);
        return true;
    }
    valid = count_promising(offer);
    room =
        valid > 0 ? broker_room(offer->topic, valid) : (BrokerRoom){.count = 1};
    if (room.count == 0) {
        note_refusal(offer, room.status, room.refusal);
        return room.refusal != NULL;
    }
    valid = count_valid(offer, room.count);
    if (valid > 0) {
        g_assert(offer->topic->settings.when_full.chosen == BROKER_SPILL ||
                 broker_room_backlog(offer->topic) + valid <=
                     offer->topic->settings.buffer_size);
        confirm(offer, valid, BROKER_OK);
    }
    offer->count = 1; /* an invalid message is refused alone */
    return true;
}

/* Returns how many messages of @packet may share an entry of the cluster. */
static uint64_t
count_for_entry(const Broker *broker, const BrokerPacket *packet)
{
    size_t most = broker_cluster_batch_max(broker->cluster);

    return packet->body.size <= most
               ? packet->count
               : MAX(packet->count * most / packet->body.size, 1);
}

BrokerTopic *
broker_publish(BrokerClient *client, BrokerPacket *packet, SimTime received)
{
    g_assert(client->welcomed && client->producer != 0);
    while (packet->count > 0 && packet->round >= client->refusals &&
           !client->closed && !client->broker->stopping &&
           !broker_postpones(client)) {
        Offer offer = {.client = client,
                       .packet = packet,
                       .turn = &client->broker->turn,
                       .received = received,
                       .count = count_for_entry(client->broker, packet)};

        client->broker->request_work++;
        if (find_topic(&offer) && find_level(&offer) && !consider(&offer)) {
            return offer.topic;
        }
        if (offer.refusal != NULL) {
            refuse(&offer);
            break;
        }
    }
    return NULL;
}
