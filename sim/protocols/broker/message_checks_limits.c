/* SPDX-License-Identifier: Apache-2.0 */
/* A broker must keep the limits of its settings, and must not refuse or dismiss
 * a client within them. Deadlines are judged in the steps of its regular timer,
 * so pauses need no allowance. */
#include "nodes/broker/topics/range_tree.h"
#include "nodes/member.h"
#include "sim/protocols/broker/message_checks_private.h"

#define TIMER member_timer(CHANNEL_BROKER, 1)
/* A broker may explain a wait after this time without a packet. */
#define EXPLAIN_AFTER (100 * SIM_MS)

static void
report(Tracker *tracker, const TrackedLink *link, const char *wrong)
{
    if (wrong != NULL) {
        tracker_violate(tracker, "broker-limits",
                        (TrackedPlace){.client = link->client}, "%s", wrong);
    }
}

/* This function and the next ones return what is wrong, or NULL. */
static const char *
judge_refusal(const Tracker *tracker, const TrackedLink *link,
              const BrokerPacket *packet)
{
    const TrackedMessage *message =
        tracker_client_message(tracker, link->producer, packet->sequence);
    const TrackedTopic *topic = message != NULL ? message->topic : NULL;

    if (packet->body.size == 0) {
        return "a message is refused without a reason";
    }
    if (packet->status == BROKER_TOO_LARGE && packet->count != 1) {
        return "other messages are refused with one that is too large";
    }
    if (packet->status == BROKER_FULL && topic != NULL &&
        (!topic->rejects || (topic->arrivals < topic->buffer_size &&
                             !tracker_topic_may_lack_memory(tracker, topic)))) {
        return "a message is refused, but its topic is not full, or when_full "
               "is not reject";
    }
    return NULL;
}

/* To delete a topic that it cannot write, a broker dismisses the clients that
 * wait for it. */
static bool
frees_topic(const Tracker *tracker, Slice reason)
{
    g_autofree char *text = g_strndup((const char *)reason.data, reason.size);

    return tracker->deleters->len > 0 && tracker->sync_failed != 0 &&
           g_str_has_prefix(text ?: "", "cannot write the topic ");
}

static const char *
judge_packet(const Tracker *tracker, const TrackedLink *link,
             const BrokerPacket *packet)
{
    const TrackedNode *node = &tracker->nodes[link->node];
    SimTime now = tracker->input->now;

    switch (packet->kind) {
    case BROKER_WELCOME:
        return node->stop_by != SIM_NEVER
                   ? "a broker that stops welcomes a client"
               : packet->silence == 0 || packet->silence > packet->timeout
                   ? "WELCOME announces a silence that is not within the "
                     "time-out"
                   : NULL;
    case BROKER_CONFIRM:
        return packet->status > BROKER_DUPLICATE
                   ? judge_refusal(tracker, link, packet)
                   : NULL;
    case BROKER_DELIVER:
        return link->unread >= link->window
                   ? "a delivery exceeds consumer_window"
                   : NULL;
    case BROKER_PING:
        return now - link->sent < (link->explained || packet->body.size > 0
                                       ? MIN(EXPLAIN_AFTER, link->silence / 6)
                                       : link->silence / 6)
                   ? "a heartbeat follows another packet too soon"
                   : NULL;
    case BROKER_BYE:
        return packet->status == BROKER_UNAVAILABLE &&
                       node->stop_by == SIM_NEVER &&
                       now - link->received < link->timeout &&
                       !frees_topic(tracker, packet->body)
                   ? "the client is dismissed before connection_timeout"
                   : NULL;
    default:
        return NULL;
    }
}

void
tracker_limits_sent(Tracker *tracker, TrackedLink *link,
                    const BrokerPacket *packet)
{
    report(tracker, link, judge_packet(tracker, link, packet));
    link->sent = tracker->input->now;
    link->explained = packet->kind == BROKER_PING && packet->body.size > 0;
    link->unread += packet->kind == BROKER_DELIVER ? packet->body.size : 0;
}

static const char *
judge_deadlines(const Tracker *tracker, const TrackedLink *link)
{
    const TrackedTag *oldest = link->first_open < link->tags->len
                                   ? tracker_tag(link, link->first_open)
                                   : NULL;
    SimTime now = tracker->input->now;

    if (now > tracker->nodes[link->node].stop_by) {
        return "a broker that stops still serves after drain_timeout";
    }
    if (now - link->sent > link->silence / 2) {
        return "the broker sends no heartbeat";
    }
    if (oldest != NULL && oldest->open && link->settles.length == 0 &&
        now - MAX(oldest->at, link->settled) > oldest->topic->ack_timeout_max) {
        return "the consumer keeps a message after ack_timeout";
    }
    return NULL;
}

void
tracker_limits_step(Tracker *tracker)
{
    TrackedNode *node = &tracker->nodes[tracker->node];
    const Input *input = tracker->input;

    if (input->kind != INPUT_TIMER || input->timer.id != TIMER) {
        return;
    }
    LADDER_EACH (at, node->links) {
        const TrackedLink *link = ladder_item(at);

        if (link->tenure != NULL) {
            report(tracker, link, judge_deadlines(tracker, link));
        }
    }
}
