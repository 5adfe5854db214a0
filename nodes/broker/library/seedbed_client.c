/* SPDX-License-Identifier: Apache-2.0 */
/* The calls that are not specific to producers or consumers. */
#include "nodes/broker/library/seedbed_private.h"
#include "nodes/broker/pubsub/pubsub_consumer.h"
#include "nodes/broker/pubsub/pubsub_request.h"
#include "nodes/broker/pubsub/pubsub_producer.h"
#include "nodes/permit.h"

G_STATIC_ASSERT(SEEDBED_FENCED - SEEDBED_FULL == BROKER_FENCED - BROKER_FULL);

static _Thread_local char error_text[1024];

const char *
seedbed_client_error(void)
{
    return error_text;
}

SeedbedStatus
seedbed_fail(SeedbedStatus status, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(error_text, sizeof error_text, format, arguments);
    va_end(arguments);
    for (char *at = error_text; *at != '\0'; at++) {
        if (g_ascii_iscntrl(*at)) {
            *at = '?';
        }
    }
    return status;
}

SeedbedStatus
seedbed_status_of(BrokerStatus status, const char *text)
{
    if (status == BROKER_INVALID && g_str_has_prefix(text, PERMIT_DENIED)) {
        return SEEDBED_DENIED;
    }
    if (status <= BROKER_DUPLICATE) {
        return SEEDBED_OK;
    }
    return status <= BROKER_FENCED
               ? (SeedbedStatus)(status - BROKER_FULL + SEEDBED_FULL)
               : SEEDBED_UNAVAILABLE;
}

SeedbedStatus
seedbed_explain(SeedbedClient *client, SeedbedStatus status, const char *what)
{
    const Pump *pump = &client->pump;
    const Pubsub *core = pump->core;

    if (client->stopped) {
        return seedbed_fail(client->refusal,
                            "the broker refused sequence number %" PRIu64
                            ", so the producer stopped there: %s",
                            client->refusal_sequence, client->refusal_text);
    }
    if (core->status != BROKER_OK) {
        return seedbed_fail(seedbed_status_of(core->status, core->reason),
                            "refused by the broker: %s", core->reason);
    }
    if (core->obstacle[0] != '\0') {
        return seedbed_fail(status, "%s: %s", what, core->obstacle);
    }
    if (core->state == PUBSUB_READY) {
        return seedbed_fail(status, "%s", what);
    }
    if (core->state == PUBSUB_JOINING) {
        return seedbed_fail(status,
                            "%s: %s has not confirmed the subscription yet",
                            what, pump->dial.address.text);
    }
    if (core->reason[0] == '\0') {
        return seedbed_fail(status, "%s: %s has not answered yet", what,
                            pump->servers->list[core->target.server].text);
    }
    return seedbed_fail(status, "%s: %s: %s", what, pump->failed.text,
                        core->reason);
}

static bool
is_ready(void *core)
{
    return ((Pubsub *)core)->state == PUBSUB_READY;
}

static bool
has_ended(void *core)
{
    return ((Pubsub *)core)->state == PUBSUB_ENDED;
}

static bool
is_flushed(void *core)
{
    const PubsubMetrics *metrics = &((Pubsub *)core)->metrics;

    return metrics->unconfirmed == 0 && metrics->unsettled == 0;
}

SeedbedStatus
seedbed_client_wait_ready(SeedbedClient *client, int timeout_ms)
{
    SeedbedStatus status = SEEDBED_OK;

    standby_enter(&client->standby);
    if (!standby_wait(&client->standby, is_ready, client->pump.core,
                      timeout_ms)) {
        status = seedbed_explain(client, SEEDBED_TIMEOUT,
                                 client->pump.core->state == PUBSUB_JOINING
                                     ? "cannot subscribe"
                                     : "cannot connect");
    }
    standby_leave(&client->standby);
    return status;
}

static SeedbedStatus
flush_messages(SeedbedClient *client, int timeout_ms)
{
    Pubsub *core = client->pump.core;
    uint64_t count;
    char what[64];

    pubsub_producer_flush(core);
    standby_wait(&client->standby, is_flushed, core, timeout_ms);
    count = core->metrics.unconfirmed + core->metrics.abandoned;
    if (count > 0) {
        g_snprintf(what, sizeof what, "%" PRIu64 " %s unconfirmed", count,
                   count == 1 ? "message is" : "messages are");
        return has_ended(core) ? seedbed_fail(SEEDBED_UNCONFIRMED, "%s: %s",
                                              what, core->reason)
                               : seedbed_explain(client, SEEDBED_TIMEOUT, what);
    }
    if (client->stopped) {
        return seedbed_explain(client, client->refusal, "stopped");
    }
    count = client->refusal_count;
    client->refusal_count = 0;
    if (count == 0) {
        return SEEDBED_OK;
    }
    g_snprintf(what, sizeof what, " and %" PRIu64 " more", count - 1);
    return seedbed_fail(
        client->refusal, "the broker refused message %" PRIu64 "%s: %s",
        client->refusal_sequence, count > 1 ? what : "", client->refusal_text);
}

static SeedbedStatus
flush_acks(SeedbedClient *client, int timeout_ms)
{
    Pubsub *core = client->pump.core;
    uint64_t lost;

    pubsub_consumer_flush(core);
    if (!standby_wait(&client->standby, is_flushed, core, timeout_ms)) {
        return seedbed_explain(client, SEEDBED_TIMEOUT,
                               "some acknowledgements are unconfirmed");
    }
    lost = core->metrics.settles_lost - client->losses_returned;
    client->losses_returned += lost;
    if (lost == 0) {
        return SEEDBED_OK;
    }
    return seedbed_fail(
        SEEDBED_UNCONFIRMED,
        "%" PRIu64 " %s lost or too late, so messages may be delivered again",
        lost, lost == 1 ? "acknowledgement was" : "acknowledgements were");
}

SeedbedStatus
seedbed_client_flush(SeedbedClient *client, int timeout_ms)
{
    SeedbedStatus status;

    standby_enter(&client->standby);
    status = client->is_producer ? flush_messages(client, timeout_ms)
                                 : flush_acks(client, timeout_ms);
    standby_leave(&client->standby);
    return status;
}

SeedbedStatus
seedbed_client_close(SeedbedClient *client, int timeout_ms)
{
    uint64_t began = pump_now();
    SeedbedStatus status;
    Standby *standby;

    if (client == NULL) {
        return SEEDBED_OK;
    }
    status = seedbed_client_flush(client, timeout_ms);
    standby = &client->standby;
    standby_enter(standby);
    if (timeout_ms > 0) {
        timeout_ms -=
            (int)MIN((standby->now - began) / PUBSUB_MS, (uint64_t)timeout_ms);
    }
    pubsub_leave(client->pump.core, standby->now);
    /* Only a consumer's BYE says something that the broker needs. */
    standby_wait(standby, has_ended, client->pump.core,
                 client->is_producer ? 0 : timeout_ms);
    pubsub_closed(client->pump.core, standby->now, "");
    standby_leave(standby);
    seedbed_free(client);
    return status == SEEDBED_TIMEOUT ? SEEDBED_UNCONFIRMED : status;
}

static SeedbedStatus
ask(const SeedbedOptions *options, PubsubRequest request, int timeout_ms)
{
    SeedbedStatus status = SEEDBED_OK;
    PubsubSettings settings;
    SeedbedClient *client;
    Pubsub *core;
    bool event_loop;

    client = seedbed_prepare(options, &settings, &event_loop);
    if (client == NULL) {
        return SEEDBED_INVALID;
    }
    client->pump.core = core = pubsub_request_new(&settings, request);
    standby_enter(&client->standby);
    if (!standby_wait(&client->standby, has_ended, core, timeout_ms) ||
        core->status != BROKER_OK) {
        const char *doubt = request.visit != NULL ? "the list is incomplete"
                            : request.kind == BROKER_PURGE
                                ? "the purge is unconfirmed"
                                : "the deletion is unconfirmed";

        status = core->status == BROKER_UNAVAILABLE
                     ? seedbed_fail(SEEDBED_UNCONFIRMED, "%s: %s", doubt,
                                    core->reason)
                 : core->metrics.connections > 0
                     ? seedbed_explain(client, SEEDBED_UNCONFIRMED, doubt)
                     : seedbed_explain(client, SEEDBED_UNAVAILABLE,
                                       "cannot connect");
    }
    /* This is the answer of the releases without LIST, PURGE and DROP. */
    if (status == SEEDBED_INVALID &&
        strcmp(core->reason, "the kind of a packet is unknown") == 0) {
        status = seedbed_fail(
            SEEDBED_UNSUPPORTED, "refused: the %s",
            core->term != 0 ? "leader is too old for this; upgrade all members"
                            : "broker is too old for this; upgrade it");
    }
    standby_leave(&client->standby);
    seedbed_free(client);
    return status;
}

SeedbedStatus
seedbed_group_delete(const SeedbedOptions *options, const char *topic,
                     const char *group, int timeout_ms)
{
    return seedbed_check_name(topic, TOPIC_NAME_PATTERN) &&
                   seedbed_check_name(group, TOPIC_NAME_GROUP)
               ? ask(options,
                     (PubsubRequest){BROKER_DELETE, topic, .group = group},
                     timeout_ms)
               : SEEDBED_INVALID;
}

SeedbedStatus
seedbed_topic_purge(const SeedbedOptions *options, const char *topic,
                    int timeout_ms)
{
    return seedbed_check_name(topic, TOPIC_NAME_TOPIC)
               ? ask(options, (PubsubRequest){BROKER_PURGE, .topic = topic},
                     timeout_ms)
               : SEEDBED_INVALID;
}

SeedbedStatus
seedbed_topic_delete(const SeedbedOptions *options, const char *topic,
                     int timeout_ms)
{
    return seedbed_check_name(topic, TOPIC_NAME_TOPIC)
               ? ask(options, (PubsubRequest){BROKER_DROP, .topic = topic},
                     timeout_ms)
               : SEEDBED_INVALID;
}

typedef struct Lister {
    void (*visit)(void *user, const SeedbedListing *row);
    void *user;
} Lister;

static void
visit_row(void *user, const BrokerPacket *row)
{
    const Lister *lister = user;
    char topic[TOPIC_NAME_SIZE], group[TOPIC_NAME_SIZE];

    lister->visit(
        lister->user,
        &(SeedbedListing){.topic = topic_name_copy(row->topic, topic),
                          .group = row->name.size > 0
                                       ? topic_name_copy(row->name, group)
                                       : NULL,
                          .backlog = row->sequence,
                          .consumers = row->deliveries,
                          .first = row->floor,
                          .next = row->offset,
                          .messages = row->count,
                          .bytes = row->size,
                          .queue = row->start == BROKER_START_OLDEST,
                          .durable = row->level == BROKER_SYNCED});
}

SeedbedStatus
seedbed_topic_list(const SeedbedOptions *options, const char *pattern,
                   void (*visit)(void *user, const SeedbedListing *row),
                   void *user, int timeout_ms)
{
    PubsubRequest request = {BROKER_LIST, pattern ?: "", NULL, visit_row,
                             &(Lister){visit, user}};

    if (visit == NULL) {
        return seedbed_fail(SEEDBED_INVALID, "found no function for the rows");
    }
    return pattern == NULL || seedbed_check_name(pattern, TOPIC_NAME_PATTERN)
               ? ask(options, request, timeout_ms)
               : SEEDBED_INVALID;
}

int
seedbed_client_fd(SeedbedClient *client)
{
    return client->pump.epoll;
}

int
seedbed_client_timeout(SeedbedClient *client)
{
    uint64_t due, span;

    standby_enter(&client->standby);
    due = pump_deadline(&client->pump);
    /* Any call may have read messages, which the descriptor no longer shows. */
    if (!client->is_producer &&
        (pubsub_consumer_has_message(client->pump.core) ||
         pubsub_consumer_is_suspended(client->pump.core))) {
        due = 0;
    }
    span = due - MIN(due, client->standby.now);
    standby_leave(&client->standby);
    if (due == PUBSUB_NEVER) {
        return SEEDBED_FOREVER;
    }
    return (int)MIN((span + PUBSUB_MS - 1) / PUBSUB_MS, INT_MAX);
}

SeedbedStatus
seedbed_client_process(SeedbedClient *client)
{
    SeedbedStatus status = SEEDBED_OK;

    standby_enter(&client->standby);
    pump_run(&client->pump, client->standby.now, true);
    if (has_ended(client->pump.core)) {
        status = seedbed_explain(client, SEEDBED_UNAVAILABLE, "not connected");
    }
    standby_leave(&client->standby);
    return status;
}

SeedbedHealth
seedbed_client_health(SeedbedClient *client)
{
    static const SeedbedHealth by_circuit[] = {
        SEEDBED_HEALTH_CONNECTING, SEEDBED_HEALTH_CIRCUIT_OPEN,
        SEEDBED_HEALTH_CIRCUIT_HALF_OPEN};
    SeedbedHealth health = SEEDBED_HEALTH_READY;
    Pubsub *core = client->pump.core;

    pthread_mutex_lock(&client->standby.lock);
    if (core->obstacle[0] != '\0') {
        health = SEEDBED_HEALTH_BLOCKED;
        seedbed_explain(client, SEEDBED_TIMEOUT, "waiting");
    } else if (core->state == PUBSUB_JOINING) {
        health = SEEDBED_HEALTH_SUBSCRIBING;
        seedbed_explain(client, SEEDBED_TIMEOUT, "waiting");
    } else if (!is_ready(core)) {
        health =
            has_ended(core) ? SEEDBED_HEALTH_FAILED : by_circuit[core->circuit];
        seedbed_explain(client, SEEDBED_UNAVAILABLE, "not connected");
    }
    pthread_mutex_unlock(&client->standby.lock);
    return health;
}

SeedbedStatus
seedbed_client_metrics(SeedbedClient *client, SeedbedMetrics *metrics)
{
    const PubsubMetrics *core = &client->pump.core->metrics;
    SeedbedMetrics all;

    if (metrics->size <= sizeof metrics->size) {
        return seedbed_fail(
            SEEDBED_INVALID,
            "set the size of the metrics to the sizeof of the struct");
    }
    pthread_mutex_lock(&client->standby.lock);
    all = (SeedbedMetrics){.size = metrics->size,
                           .attempts = core->attempts,
                           .connections = core->connections,
                           .redirects = core->redirects,
                           .circuit_opens = core->circuit_opens,
                           .bytes_sent = core->bytes_sent,
                           .bytes_received = core->bytes_received,
                           .published = core->published,
                           .confirmed = core->confirmed,
                           .refused = core->refused,
                           .abandoned = core->abandoned,
                           .unconfirmed = core->unconfirmed,
                           .unconfirmed_bytes = core->unconfirmed_bytes,
                           .duplicates = core->duplicates,
                           .resent = core->resent,
                           .batches = core->batches,
                           .redelivered = core->redelivered,
                           .missed = core->missed,
                           .prefetched = core->prefetched,
                           .acknowledged = core->acknowledged,
                           .received = core->received - client->filtered,
                           .filtered = client->filtered,
                           .existing_groups = core->existing_groups,
                           .default_groups = core->default_groups,
                           .acks_lost = core->settles_lost};
    pthread_mutex_unlock(&client->standby.lock);
    memcpy(metrics, &all, MIN(all.size, sizeof all));
    return SEEDBED_OK;
}
