/* SPDX-License-Identifier: Apache-2.0 */
/* Collects and sends the actions of a consumer, and reports their results. */
#include "nodes/broker/pubsub/pubsub_consumer_private.h"

/* One SETTLE, which may stand for several calls. */
typedef struct Settle {
    uint64_t tag, count, delay, calls;
    BrokerAction action;
    bool cumulative;
} Settle;

/* Reports and frees @settle. @answer is NULL if the connection has ended. */
static void
conclude(Consumer *consumer, Settle *settle, const BrokerPacket *answer)
{
    PubsubMetrics *metrics = &consumer->client.metrics;
    PubsubSettled settled = {.id = consumer->base + settle->tag,
                             .count = settle->count,
                             .action = settle->action,
                             .durable = answer != NULL,
                             .held = answer != NULL ? answer->count : 0};

    metrics->unsettled--;
    if (answer == NULL || !settle->cumulative) {
        metrics->settles_lost += settle->calls - settled.held;
    }
    if (settle->action == BROKER_ACK) {
        metrics->acknowledged += settled.held;
    }
    if (consumer->settings.settled != NULL) {
        consumer->settings.settled(consumer->settings.context, &settled);
    }
    g_free(settle);
}

bool
pubsub_consumer_settled(Consumer *consumer, const BrokerPacket *packet)
{
    const Settle *settle = g_queue_peek_head(&consumer->sent);

    if (settle == NULL || packet->tag != settle->tag ||
        packet->action != settle->action || packet->count > settle->count) {
        return false;
    }
    conclude(consumer, g_queue_pop_head(&consumer->sent), packet);
    return true;
}

void
pubsub_consumer_lose_settles(Consumer *consumer)
{
    while (consumer->sent.length > 0) {
        conclude(consumer, g_queue_pop_head(&consumer->sent), NULL);
    }
    while (consumer->planned.length > 0) {
        conclude(consumer, g_queue_pop_head(&consumer->planned), NULL);
    }
}

void
pubsub_consumer_put_settles(Consumer *consumer)
{
    GList *link;

    while ((link = g_queue_pop_head_link(&consumer->planned)) != NULL) {
        const Settle *settle = link->data;

        pubsub_put(&consumer->client, &(BrokerPacket){.kind = BROKER_SETTLE,
                                                      .tag = settle->tag,
                                                      .count = settle->count,
                                                      .action = settle->action,
                                                      .delay = settle->delay});
        g_queue_push_tail_link(&consumer->sent, link);
    }
    consumer->planned_calls = 0;
}

bool
pubsub_consumer_has_expired(const Pubsub *client, uint64_t id)
{
    const Consumer *consumer = (const Consumer *)client;

    return id > consumer->base && id <= consumer->last_expired;
}

bool
pubsub_consumer_is_suspended(const Pubsub *client)
{
    return ((const Consumer *)client)->suspended &&
           client->state == PUBSUB_READY;
}

void
pubsub_consumer_resume(Consumer *consumer)
{
    if (pubsub_consumer_is_suspended(&consumer->client)) {
        consumer->suspended = false;
        pubsub_put(
            &consumer->client,
            &(BrokerPacket){.kind = BROKER_RESUME,
                            .tag = consumer->last_expired - consumer->base});
    }
}

/* Returns true if it has made @next a part of @last, which may be NULL. */
static bool
merge(Settle *last, const Settle *next)
{
    if (last == NULL || last->action != next->action ||
        last->delay != next->delay || last->cumulative != next->cumulative) {
        return false;
    }
    if (next->cumulative) {
        last->count = MAX(last->count, next->count);
    } else if (next->tag == last->tag + last->count) {
        last->count++;
    } else {
        return false;
    }
    last->calls++;
    return true;
}

void
pubsub_consumer_ack_repeats(Consumer *consumer, uint64_t id, uint64_t count)
{
    Settle settle = {.tag = id - consumer->base,
                     .count = count,
                     .calls = count,
                     .action = BROKER_ACK};

    if (uses_acks(consumer) && id > consumer->base) {
        g_queue_push_tail(&consumer->planned,
                          g_memdup2(&settle, sizeof settle));
        consumer->client.metrics.unsettled++;
        consumer->due = 0;
    }
}

/* Notes the action for private groups. If the connection of @last has ended,
 * new copies of the messages may be waiting already. */
static void
remember(Consumer *consumer, uint64_t now, uint64_t last, const Settle *settle)
{
    bool done = settle->action == BROKER_ACK;
    const PubsubReceipt *found;

    if (last > consumer->base) {
        pubsub_receipts_remove(consumer->receipts,
                               settle->cumulative ? consumer->base + 1 : last,
                               last + 1, done);
        return;
    }
    found = ladder_above(consumer->receipts, last);
    for (uint64_t id = settle->cumulative && found != NULL ? found->base + 1
                                                           : last;
         id <= last && (found = ladder_above(consumer->receipts, id)) != NULL &&
         found->id <= last;) {
        PubsubReceipt part = *found;

        part.id = MAX(found->id, id);
        part.offset += part.id - found->id;
        part.end = id = MIN(found->end, last + 1);
        if (done) {
            pubsub_consumer_drop_repeats(consumer, now, &part);
        }
        pubsub_receipts_remove(consumer->receipts, part.id, part.end, done);
    }
}

static bool
plan(Consumer *consumer, uint64_t now, uint64_t id, Settle *settle)
{
    Pubsub *client = &consumer->client;
    GList *last = consumer->planned.tail;
    bool urgent;

    if (id <= consumer->last_taken && settle->action != BROKER_TOUCH) {
        remember(consumer, now, id, settle);
    }
    if (id == consumer->last_taken && settle->action != BROKER_TOUCH) {
        pubsub_consumer_resume(consumer);
    }
    if (!uses_acks(consumer) || client->state != PUBSUB_READY ||
        id <= MAX(consumer->base, consumer->last_expired) ||
        id > consumer->last_taken) {
        client->metrics.settles_lost++;
        return false;
    }
    settle->tag = settle->cumulative ? 1 : id - consumer->base;
    settle->count = settle->cumulative ? id - consumer->base : 1;
    settle->calls = 1;
    if (!merge(last != NULL ? last->data : NULL, settle)) {
        g_queue_push_tail(&consumer->planned,
                          g_memdup2(settle, sizeof *settle));
        client->metrics.unsettled++;
    }
    /* If a consumer crashes, the broker blames its oldest message. So the
     * acknowledgement of a repeated or last delivery must leave before the next
     * crash. After slow work, waiting would not fill the packet. */
    urgent = ++consumer->planned_calls >= consumer->settings.max_unacked / 4 ||
             settle->action != BROKER_ACK || id <= consumer->last_urgent ||
             now - consumer->taken_at >= PUBSUB_LINGER ||
             id == consumer->last_delivered;
    consumer->due = urgent ? 0 : MIN(consumer->due, now + PUBSUB_LINGER);
    return true;
}

bool
pubsub_consumer_settle(Pubsub *client, uint64_t now, uint64_t id,
                       BrokerAction action, uint64_t delay)
{
    return plan((Consumer *)client, now, id,
                &(Settle){.action = action, .delay = delay});
}

bool
pubsub_consumer_ack_through(Pubsub *client, uint64_t now, uint64_t id)
{
    return plan((Consumer *)client, now, id,
                &(Settle){.action = BROKER_ACK, .cumulative = true});
}

void
pubsub_consumer_flush(Pubsub *client)
{
    Consumer *consumer = (Consumer *)client;

    if (consumer->planned.length > 0) {
        consumer->due = 0;
    }
}
