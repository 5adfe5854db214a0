/* SPDX-License-Identifier: Apache-2.0 */
/* Judges expect.drained_within at the end of the run. */
#include "nodes/quantity.h"
#include "nodes/topics/ladder.h"
#include "sim/protocols/broker/tracker_private.h"

typedef struct Drain {
    Tracker *tracker;
    SimTime within;
    SimTime calm;   /* the last start or end of a fault */
    SimTime cutoff; /* everything that was due by then must be done */
    const char *lacks;
    bool broken;
} Drain;

static bool
is_due(const Drain *drain, const TrackedMessage *message)
{
    return message != NULL &&
           message->published + message->delay +
                   (message->due > 0 ? drain->tracker->setback : 0) <=
               drain->cutoff;
}

static void
check_message(Drain *drain, const TrackedLink *link, const TrackedGroup *group,
              const TrackedMessage *message)
{
    Tracker *tracker = drain->tracker;
    TrackedPlace at = {message->topic, TRACKED_NOWHERE, message, group,
                       link->client};
    const TrackedMark *mark;

    if (group == NULL) {
        tracker_violate(tracker, "drained", at,
                        "the consumer has heard nothing of this topic");
        return;
    }
    if (message->log != group->log ||
        tracker_log_message(group->log, message->offset) != message) {
        if (!group->skipped_unknown &&
            (group->base == 0 || message->published > group->joined)) {
            tracker_violate(
                tracker, "drained", at,
                "the broker has accepted the message, but never delivered it");
        }
        return;
    }
    at.offset = message->offset;
    if (at.offset < group->base) {
        return;
    }
    mark = tracker_mark(group, at.offset);
    if (at.offset == group->floor ||
        (at.offset > group->floor && !mark->acked && !mark->doomed &&
         !tracker_group_came_late(tracker, group, at.offset))) {
        tracker_violate(tracker, "drained", at,
                        "the group is not done with the message, which was "
                        "delivered %u times",
                        mark->sent);
    } else if (group->owner != NULL && mark->acked &&
               !(*tracker_client_flags(tracker, link->client, message) &
                 TRACKED_TAKEN)) {
        tracker_violate(
            tracker, "drained", at,
            "the message was sent, but the application has not got it");
    }
}

static void
check_topic(Drain *drain, const TrackedClient *client,
            const TrackedTopic *topic)
{
    const TrackedLink *link = client->link;
    const TrackedGroup *group = g_hash_table_lookup(link->groups, topic);
    bool all_due = true;

    if (group != NULL && (group->log->cut || (group->owner != NULL &&
                                              client->began > drain->cutoff))) {
        return;
    }
    for (unsigned i = 0; i < topic->messages->len; i++) {
        const TrackedMessage *message = topic->messages->pdata[i];

        if (!is_due(drain, message)) {
            all_due = false;
        } else if (!message->damaged &&
                   (message->log == NULL || !message->log->ended) &&
                   tracker_log_binds(message->pledge, message)) {
            check_message(drain, link, group, message);
        }
    }
    if (group != NULL && all_due && group->told_ever < group->missed) {
        tracker_violate(drain->tracker, "missed-count",
                        tracker_at_group(group, group->floor, link->client),
                        "the group has missed %" PRIu64
                        " messages, but was told of %" PRIu64,
                        group->missed, group->told_ever);
    }
}

static void
check_client(Drain *drain, NodeId id)
{
    Tracker *tracker = drain->tracker;
    const TrackedClient *client = tracker_client(tracker, id);
    const TrackedMessage *open =
        tracker_client_message(tracker, client->producer, client->outcomes + 1);

    if (!client->running || client->first_began > drain->cutoff) {
        return;
    }
    if (!client->ready && client->ready_changed <= drain->cutoff) {
        tracker_violate(tracker, "drained", (TrackedPlace){.client = id},
                        "the client has no connection");
    } else if (open != NULL && open->published <= drain->cutoff) {
        tracker_violate(tracker, "drained", tracker_at_message(open),
                        "the message is neither confirmed nor refused");
    }
    LADDER_EACH (node, tracker->topics) {
        if (client->ready && tracker_serves(client->link->tenure) &&
            tracker_group_wants(client->link, ladder_item(node))) {
            check_topic(drain, client, ladder_item(node));
        }
    }
}

static bool
has_due_message(const Drain *drain)
{
    LADDER_EACH (node, drain->tracker->topics) {
        const TrackedTopic *topic = ladder_item(node);

        for (unsigned i = 0; i < topic->messages->len; i++) {
            if (is_due(drain, topic->messages->pdata[i])) {
                return true;
            }
        }
    }
    return false;
}

static void
finish(void *family, SimTime at)
{
    Drain *drain = family;
    Tracker *tracker = drain->tracker;

    drain->lacks = tracker->nodes == NULL ? "the nodes are no brokers"
                   : tracker->stopped || !checks_whole(tracker->checks)
                       ? "the broker was not judged to the end"
                   : at - drain->calm < drain->within
                       ? "the run ends too soon after the last fault"
                       : NULL;
    if (drain->lacks != NULL) {
        return;
    }
    tracker->node = 0;
    drain->cutoff = at - drain->within;
    for (NodeId id = 1; id < tracker->clients->len; id++) {
        check_client(drain, id);
    }
    if (tracker->disk_refused >
        MAX(drain->calm, tracker->sync_failed) + drain->within) {
        tracker_violate(
            tracker, "drained", (TrackedPlace){0},
            "the broker refuses messages, although its disk works again");
    }
    drain->broken = tracker->stopped;
    drain->lacks = drain->broken             ? NULL
                   : tracker->confirmed == 0 ? "no message was confirmed"
                   : tracker->taken == 0     ? "no message was consumed"
                   : !has_due_message(drain) ? "no message was due early enough"
                                             : NULL;
}

static void
fill_result(const void *family, CriterionResult *result)
{
    const Drain *drain = family;
    g_autofree char *within = quantity_text_duration(drain->within);

    g_snprintf(result->text, sizeof result->text, "drained_within %s", within);
    g_strlcpy(result->check, "drained", sizeof result->check);
    g_strlcpy(result->lacks, drain->lacks ?: "", sizeof result->lacks);
    result->unit = CRITERION_FACTS;
    result->at_least = true;
    result->bound = 1;
    result->measured = drain->tracker->confirmed + drain->tracker->taken;
    result->holds = !drain->broken;
    result->judged = drain->lacks == NULL;
    result->no_data = drain->lacks != NULL;
}

/* A fault without an end counts from its start: a cluster has to do without a
 * node that never comes back. */
static void
on_fault(void *family, G_GNUC_UNUSED const Fact *fact)
{
    Drain *drain = family;

    drain->calm = checks_now(drain->tracker->checks);
}

static bool
asked(const Expect *expect)
{
    return expect->drained_within > 0;
}

static void *
make(Checks *checks, void *shared)
{
    Drain *drain = g_new0(Drain, 1);

    drain->tracker = shared;
    drain->within = checks_expect(checks)->drained_within;
    return drain;
}

const CheckFamily tracker_drain_family = {
    .name = "drained",
    .asked = asked,
    .make = make,
    .free = g_free,
    .facts = CHECK_BIT(FACT_FAULT) | CHECK_BIT(FACT_HEAL),
    .fact = on_fault,
    .finish = finish,
    .result = fill_result,
};
