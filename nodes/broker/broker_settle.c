/* SPDX-License-Identifier: Apache-2.0 */
/* Turns tags into records of groups, and counts failed deliveries. */
#include "nodes/broker/broker_settle.h"

#include "nodes/broker/broker_client.h"
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_metrics.h"
#include "nodes/broker/broker_reply.h"

/* An item of the ladder BrokerSubscription.held. */
typedef struct Held {
    uint64_t end, tag; /* the tags of `run` */
    BrokerGroup *group;
    BrokerRun run;
    SimTime delivered, touched;
} Held;

static void
put(BrokerSubscription *subscription, Held held)
{
    g_assert(held.end - held.tag == held.run.end - held.run.offset);
    g_assert(held.end <= subscription->last_tag + 1);
    if (held.tag < held.end) {
        ladder_add(subscription->held, &held, sizeof held);
        subscription->unacked += held.end - held.tag;
    }
    g_assert(subscription->unacked <= subscription->unacked_max);
    g_assert((subscription->unacked == 0) ==
             (g_tree_nnodes(subscription->held) == 0));
}

static Held
part_of(Held held, uint64_t tag, uint64_t end)
{
    g_assert(held.tag <= tag && tag <= end && end <= held.end);
    held.run.offset += tag - held.tag;
    held.run.end -= held.end - end;
    held.tag = tag;
    held.end = end;
    return held;
}

/* Takes out the first run with tags from @tag to @end, if there is one. */
static bool
take(BrokerSubscription *subscription, uint64_t tag, uint64_t end, Held *taken)
{
    Held *found = ladder_above(subscription->held, tag), whole;

    if (found == NULL || MAX(found->tag, tag) >= end) {
        return false;
    }
    whole = *found;
    g_tree_remove(subscription->held, found);
    subscription->unacked -= whole.end - whole.tag;
    *taken = part_of(whole, MAX(whole.tag, tag), MIN(whole.end, end));
    put(subscription, part_of(whole, whole.tag, taken->tag));
    put(subscription, part_of(whole, taken->end, whole.end));
    return true;
}

void
broker_settle_hold(BrokerClient *client, BrokerGroup *group, BrokerRun run)
{
    uint64_t end = client->subscription->last_tag + 1;
    SimTime now = client->broker->turn.now;

    run.due = 0;
    put(client->subscription,
        (Held){end, end - (run.end - run.offset), group, run, now, now});
}

bool
broker_settle_holds(const BrokerClient *client, const BrokerGroup *group)
{
    LADDER_EACH (node, client->subscription->held) {
        if (((const Held *)ladder_item(node))->group == group) {
            return true;
        }
    }
    return false;
}

void
broker_settle_drop(BrokerClient *client, const BrokerGroup *group)
{
    BrokerSubscription *subscription = client->subscription;
    Held *held;

    for (uint64_t tag = 0;
         (held = ladder_above(subscription->held, tag)) != NULL;) {
        tag = held->end;
        if (held->group != group) {
            continue;
        }
        subscription->unacked -= held->end - held->tag;
        subscription->progress = client->broker->turn.now;
        g_tree_remove(subscription->held, held);
        if (!client->closed) {
            broker_wake_client(client);
        }
    }
}

/* Makes the last deliveries of @held go out alone, because the cause of a
 * failure may be another message. */
static void
suspect(const Held *held)
{
    BrokerGroup *group = held->group;

    if (!group->watching) {
        group->suspects_end = MAX(group->suspects_end, held->run.end);
    }
}

/* Counts a failed delivery. After the last one, the messages become dead
 * letters only if they are @guilty. */
static void
fail(const Held *held, bool guilty, SimTime due)
{
    uint64_t most = held->group->topic->settings.max_deliveries;
    BrokerRun run = held->run;

    if (most == 0 || run.failures + 1 < most || held->group->watching) {
        run.failures = MIN(run.failures + 1, CURSOR_DEAD - 1);
    } else if (guilty) {
        run.failures = CURSOR_DEAD;
    }
    if (!guilty) {
        suspect(held);
    }
    run.due = due;
    broker_group_propose(held->group, TOPIC_RETURN, run);
}

/* Acknowledges @held. To save records, it extends that to the runs before the
 * tag @end that continue it. */
static void
acknowledge(BrokerClient *client, Held *held, uint64_t end)
{
    BrokerTopic *topic = held->group->topic;
    const Held *next;
    Held part = *held;

    do {
        BROKER_COUNT(topic, client, acknowledged, part.end - part.tag);
        broker_metrics_observe(&topic->counts.ack, &client->counts.ack,
                               client->broker->turn.now - part.delivered,
                               part.end - part.tag);
        held->end = part.end;
        held->run.end = part.run.end;
        next = ladder_above(client->subscription->held, held->end);
    } while (next != NULL && next->group == held->group &&
             next->run.offset == held->run.end &&
             take(client->subscription, held->end, end, &part));
    broker_group_propose(held->group, TOPIC_DONE, held->run);
}

static void
act(BrokerClient *client, const BrokerPacket *packet, Held *held, uint64_t end)
{
    if (packet->action == BROKER_TOUCH) {
        held->touched = client->broker->turn.now;
        put(client->subscription, *held);
    } else if (packet->action == BROKER_NACK) {
        fail(held, true, broker_due(client->broker, packet->delay));
    } else if (packet->action == BROKER_REJECT && !held->group->watching &&
               !topic_name_is_dead(held->group->topic->stored->name)) {
        held->run.failures = CURSOR_DEAD;
        broker_group_propose(held->group, TOPIC_RETURN, held->run);
    } else if (BUG(BROKER_ACK_OVER_GAP) && packet->count > 1) {
        broker_group_propose(held->group, TOPIC_DONE,
                             (BrokerRun){.end = held->run.end});
    } else {
        acknowledge(client, held, end);
    }
}

void
broker_settle(BrokerClient *client, const BrokerPacket *packet)
{
    BrokerSubscription *subscription = client->subscription;
    const Held *oldest = ladder_first(subscription->held);
    uint64_t end = packet->tag + MIN(packet->count, UINT64_MAX - packet->tag);
    BrokerPacket answer = {
        .kind = BROKER_SETTLED, .tag = packet->tag, .action = packet->action};
    Held held;

    if (oldest != NULL && oldest->tag >= packet->tag && oldest->tag < end) {
        subscription->progress = client->broker->turn.now;
    }
    for (uint64_t tag = packet->tag; take(subscription, tag, end, &held);
         tag = held.end) {
        act(client, packet, &held, end);
        answer.count += held.run.end - held.run.offset;
        if (!broker_group_is_private(held.group)) {
            broker_reply_await(client, held.group->topic);
        }
    }
    broker_reply(client, &answer);
}

static bool
is_overdue(const BrokerClient *client, const Held *held, SimTime since)
{
    return held != NULL &&
           client->broker->turn.now - MAX(held->touched, since) >=
               held->group->topic->settings.ack_timeout;
}

/* Returns true if the consumer holds a tag below @end. */
static bool
holds_below(const BrokerSubscription *subscription, uint64_t end)
{
    const Held *oldest = ladder_first(subscription->held);

    return oldest != NULL && oldest->tag < end;
}

static void
log_timeout(const BrokerClient *client, const Held *held)
{
    BrokerTopic *topic = held->group->topic;
    Turn *turn = &client->broker->turn;

    SOMETIMES(turn->fx, BROKER_ACK_TIMEOUT);
    if (turn->now >= topic->warn_late_at) {
        topic->warn_late_at = turn->now + 60 * SIM_S;
        TURN_LOG(
            turn, WARNING,
            "topic %s: connection %" PRIu64
            " (%s) did not acknowledge offset %" PRIu64
            " in time; touch messages during long work, or raise ack_timeout "
            "for slow consumers and links",
            topic->stored->name, client->number, client->name,
            held->run.offset);
    }
}

void
broker_settle_expire(BrokerClient *client)
{
    BrokerSubscription *subscription = client->subscription;
    const Held *oldest = ladder_first(subscription->held);
    uint64_t before = subscription->expired;
    bool expires = is_overdue(client, oldest, subscription->progress);
    Held held;

    for (bool guilty = before == 0;
         is_overdue(client, oldest, subscription->progress) &&
         take(subscription, 0, guilty ? oldest->tag + 1 : oldest->end, &held);
         guilty = false) {
        if (guilty || BUG(BROKER_EXPIRY_BLAMES_ALL)) {
            log_timeout(client, &held);
            /* It may hang on the next one, and acknowledge in batches. */
            if (holds_below(subscription, held.end + 1)) {
                suspect(&held);
            }
            fail(&held, guilty, 0);
        } else {
            broker_group_propose(held.group, TOPIC_RETURN, held.run);
        }
        subscription->expired = BUG(BROKER_EXPIRY_UNTOLD) ? 0 : held.end - 1;
        oldest = ladder_first(subscription->held);
    }
    if (expires) {
        broker_wake_client(client);
    }
    if (subscription->expired != before) {
        broker_client_send(client,
                           &(BrokerPacket){.kind = BROKER_EXPIRED,
                                           .tag = subscription->expired});
    }
}

void
broker_settle_resume(BrokerClient *client, uint64_t tag)
{
    BrokerSubscription *subscription = client->subscription;

    if (tag != 0 && tag == subscription->expired) {
        subscription->expired = 0;
        subscription->progress = client->broker->turn.now;
    }
}

void
broker_settle_abandon(BrokerClient *client, uint64_t seen)
{
    BrokerSubscription *subscription = client->subscription;
    const Held *oldest = ladder_first(subscription->held);
    uint64_t unseen = subscription->expired != 0 || BUG(BROKER_CRASH_IS_FREE)
                          ? 0
                          : MIN(seen, subscription->last_tag) + 1;
    Held held;

    if (oldest != NULL &&
        take(subscription, 0, MIN(oldest->tag + 1, unseen), &held)) {
        /* A private group gets the message again if it resumes. */
        fail(&held,
             !broker_group_is_private(held.group) &&
                 !holds_below(subscription, unseen),
             0);
    }
    subscription->unseen = unseen;
}

bool
broker_settle_take_back(BrokerClient *client)
{
    BrokerSubscription *subscription = client->subscription;
    Held held;

    g_assert(client->closed);
    if (take(subscription, 0, subscription->unseen, &held)) {
        fail(&held, false, 0);
    } else if (take(subscription, 0, UINT64_MAX, &held)) {
        broker_group_propose(held.group, TOPIC_RETURN, held.run);
    } else {
        return false;
    }
    return true;
}

void
broker_settle_inspect(const BrokerClient *client, GString *text)
{
    GTreeNode *at = g_tree_node_first(client->subscription->held);

    for (unsigned i = 0; at != NULL && i < 4; i++, at = g_tree_node_next(at)) {
        const Held *held = ladder_item(at);

        g_string_append_printf(text, ", offset %" PRIu64 "..%" PRIu64 " of %s",
                               held->run.offset, held->run.end - 1,
                               held->group->topic->stored->name);
    }
    g_string_append(text, at != NULL ? ", ..." : "");
}
