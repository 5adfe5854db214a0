/* SPDX-License-Identifier: Apache-2.0 */
/* The calls of a consumer, and its filter. */
#include "nodes/broker/library/seedbed_private.h"
#include "nodes/broker/pubsub/pubsub_consumer.h"

#define MAX_UNACKED 4096u

G_STATIC_ASSERT((int)SEEDBED_START_TIME == (int)BROKER_START_TIME);

static SeedbedStatus
check(const char *patterns, const SeedbedConsumerOptions *own)
{
    g_auto(GStrv) words = g_strsplit(patterns ?: "", " ", -1);
    unsigned count = g_strv_length(words);

    if (count == 0 || count > BROKER_PATTERNS_MAX) {
        return seedbed_fail(SEEDBED_INVALID,
                            "found %u patterns, expected 1 to %u", count,
                            BROKER_PATTERNS_MAX);
    }
    for (unsigned i = 0; i < count; i++) {
        if (!seedbed_check_name(words[i], TOPIC_NAME_PATTERN)) {
            return SEEDBED_INVALID;
        }
    }
    if (own->group != NULL &&
        !seedbed_check_name(own->group, TOPIC_NAME_GROUP)) {
        return SEEDBED_INVALID;
    }
    if (own->watch && own->group != NULL) {
        return seedbed_fail(SEEDBED_INVALID, "set only one of watch and group");
    }
    if (own->start > SEEDBED_START_TIME ||
        (own->start_offset != 0 && own->start != SEEDBED_START_OFFSET) ||
        (own->start_time_ns != 0 && own->start != SEEDBED_START_TIME)) {
        return seedbed_fail(
            SEEDBED_INVALID,
            "start is unknown, or does not fit start_offset and start_time_ns");
    }
    if ((own->types == NULL && own->type_count > 0) ||
        (own->instruments == NULL && own->instrument_count > 0)) {
        return seedbed_fail(SEEDBED_INVALID,
                            "a list of the filter is NULL, but has a count");
    }
    return SEEDBED_OK;
}

SeedbedStatus
seedbed_consumer_open(SeedbedClient **client, const SeedbedOptions *options,
                      const char *patterns, const SeedbedConsumerOptions *own)
{
    SeedbedConsumerOptions copy;
    PubsubConsumerSettings consumer;
    PubsubSettings settings;
    bool event_loop;

    *client = NULL;
    if (seedbed_copy_options(&copy, sizeof copy, own) &&
        check(patterns, &copy) == SEEDBED_OK) {
        *client = seedbed_prepare(options, &settings, &event_loop);
    }
    if (*client == NULL) {
        return SEEDBED_INVALID;
    }
    copy.types = g_memdup2(copy.types, copy.type_count);
    copy.instruments = g_memdup2(
        copy.instruments, copy.instrument_count * sizeof *copy.instruments);
    (*client)->consumer = copy;
    consumer = (PubsubConsumerSettings){
        .patterns = patterns,
        .group = copy.group,
        .watch = copy.watch,
        .start = (BrokerStart)copy.start,
        .offset = copy.start_offset,
        .time = copy.start_time_ns,
        .max_unacked = copy.no_ack ? 0 : (copy.max_unacked ?: MAX_UNACKED)};
    return seedbed_start(client, pubsub_consumer_new(&settings, &consumer),
                         event_loop);
}

static bool
item_passes(const SeedbedConsumerOptions *filter, const TlvItem *item)
{
    TlvInstrument instrument;

    if (filter->type_count > 0 &&
        memchr(filter->types, item->type, filter->type_count) == NULL) {
        return false;
    }
    if (filter->instrument_count > 0 && tlv_instrument_of(item, &instrument)) {
        for (size_t i = 0; i < filter->instrument_count; i++) {
            if (tlv_instrument_equal(instrument, filter->instruments[i])) {
                return true;
            }
        }
    }
    return filter->instrument_count == 0;
}

static bool
passes(const SeedbedConsumerOptions *filter, Slice data)
{
    TlvMessage message;
    TlvItem item = {0};

    if (filter->type_count == 0 && filter->instrument_count == 0) {
        return true;
    }
    tlv_parse_trusted(data.data, data.size, &message);
    while (tlv_next(&message, &item)) {
        if (item_passes(filter, &item)) {
            return true;
        }
    }
    return false;
}

/* Sets the client's `message`, or `would_discard`. Returns false if no message
 * is there. */
static bool
take(void *context)
{
    SeedbedClient *client = context;
    Pubsub *core = client->pump.core;
    PubsubMessage next;

    while (!client->would_discard &&
           pubsub_consumer_take(core, client->standby.now, &next)) {
        client->missed += next.missed;
        if (passes(&client->consumer, next.data)) {
            client->message = (SeedbedMessage){.data = next.data.data,
                                               .size = next.data.size,
                                               .topic = next.topic,
                                               .id = next.id,
                                               .offset = next.offset,
                                               .epoch = next.epoch,
                                               .producer = next.producer,
                                               .sequence = next.sequence,
                                               .time_ns = next.time,
                                               .priority = next.priority,
                                               .deliveries = next.deliveries,
                                               .missed = client->missed};
            client->missed = 0;
            return true;
        }
        client->would_discard = core->metrics.default_groups > 0;
        client->filtered += !client->would_discard;
        if (!client->consumer.no_ack && !client->would_discard) {
            pubsub_consumer_settle(core, client->standby.now, next.id,
                                   BROKER_ACK, 0);
        }
    }
    return client->would_discard;
}

/* Messages may have expired since the last call. */
static void
enter_and_read(SeedbedClient *client)
{
    standby_enter(&client->standby);
    if (!client->consumer.no_ack) {
        pump_catch_up(&client->pump, client->standby.now);
    }
}

static void
send_and_leave(SeedbedClient *client)
{
    if (pump_deadline(&client->pump) <= client->standby.now) {
        pump_run(&client->pump, client->standby.now, false);
    }
    standby_leave(&client->standby);
}

SeedbedStatus
seedbed_consumer_receive(SeedbedClient *client, const SeedbedMessage **message,
                         int timeout_ms)
{
    SeedbedStatus status = SEEDBED_OK;

    *message = NULL;
    if (client->is_producer) {
        return seedbed_fail(SEEDBED_INVALID, "a producer cannot receive");
    }
    enter_and_read(client);
    if (!standby_wait(&client->standby, take, client, timeout_ms)) {
        status = seedbed_explain(client, SEEDBED_TIMEOUT, "no message came");
    } else if (client->would_discard) {
        status = seedbed_fail(SEEDBED_INVALID,
                              "the filter would discard messages of a queue; "
                              "choose watch, or name a group, such as default");
    } else {
        *message = &client->message;
    }
    send_and_leave(client);
    return status;
}

static SeedbedStatus
settle(SeedbedClient *client, uint64_t id, BrokerAction action, uint64_t delay,
       bool cumulative)
{
    Pubsub *core = client->pump.core;
    bool planned, expired;

    if (id == 0 || id > client->message.id) {
        return seedbed_fail(
            SEEDBED_INVALID,
            "this client has received no message with the id %" PRIu64, id);
    }
    if (client->consumer.no_ack) {
        return seedbed_fail(SEEDBED_INVALID,
                            "the consumer was opened with no_ack");
    }
    enter_and_read(client);
    planned = cumulative
                  ? pubsub_consumer_ack_through(core, client->standby.now, id)
                  : pubsub_consumer_settle(core, client->standby.now, id,
                                           action, delay);
    expired = !planned && pubsub_consumer_has_expired(core, id);
    send_and_leave(client);
    if (expired) {
        return seedbed_fail(
            SEEDBED_STALE,
            "the broker took the message back after ack_timeout; touch it "
            "during long work, or raise ack_timeout");
    }
    return planned ? SEEDBED_OK
                   : seedbed_fail(SEEDBED_STALE,
                                  "the message's connection has ended, so it "
                                  "may be delivered again");
}

SeedbedStatus
seedbed_consumer_ack(SeedbedClient *client, uint64_t id)
{
    return settle(client, id, BROKER_ACK, 0, false);
}

SeedbedStatus
seedbed_consumer_ack_through(SeedbedClient *client, uint64_t id)
{
    return settle(client, id, BROKER_ACK, 0, true);
}

SeedbedStatus
seedbed_consumer_nack(SeedbedClient *client, uint64_t id, uint64_t delay_ns)
{
    return settle(client, id, BROKER_NACK, delay_ns, false);
}

SeedbedStatus
seedbed_consumer_reject(SeedbedClient *client, uint64_t id)
{
    return settle(client, id, BROKER_REJECT, 0, false);
}

SeedbedStatus
seedbed_consumer_touch(SeedbedClient *client, uint64_t id)
{
    return settle(client, id, BROKER_TOUCH, 0, false);
}
