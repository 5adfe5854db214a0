/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the topics, settings and subscriptions that a run has not tested. */
#include "nodes/broker/topics/range_tree.h"
#include "sim/protocols/broker/message_checks_private.h"

static bool
is_refused(const TrackedTopic *topic)
{
    bool refused = false;

    for (unsigned i = 0; i < topic->messages->len; i++) {
        const TrackedMessage *message = tracker_walk(topic, i);

        if (message->pledge.tenure != NULL) {
            return false;
        }
        refused |= message->refused;
    }
    return refused;
}

/* A topic of dead letters may get its first message late, or in other seeds. */
static bool
is_unused(const Tracker *tracker, const char *pattern)
{
    LADDER_EACH (node, tracker->topics) {
        const TrackedTopic *topic = ladder_item(node);

        if (topic->messages->len > 0 &&
            topic_name_matches(pattern, topic->name)) {
            return false;
        }
    }
    return !topic_name_is_dead(pattern);
}

/* Returns true if a client of @group has got a message. */
static bool
has_taken(const Tracker *tracker, const ClientGroup *group)
{
    for (NodeId id = 1; id < tracker->clients->len; id++) {
        const TrackedClient *client = tracker_client(tracker, id);

        if (client->known && client->flags->len > 0 &&
            scenario_client_group(checks_scenario(tracker->checks),
                                  tracker_host(tracker, id)) == group) {
            return true;
        }
    }
    return false;
}

/* Returns true if a subscriber waits for @topic, and gets nothing at all. */
static bool
is_awaited(const Tracker *tracker, const TrackedTopic *topic)
{
    for (NodeId id = 1; id < tracker->clients->len; id++) {
        const TrackedClient *client = tracker_client(tracker, id);

        for (char **pattern = client->link != NULL ? client->link->patterns
                                                   : NULL;
             pattern != NULL && *pattern != NULL; pattern++) {
            if (client->flags->len == 0 &&
                topic_name_matches(*pattern, topic->name)) {
                return true;
            }
        }
    }
    return false;
}

void
tracker_idle_tell(const Tracker *tracker)
{
    const Scenario *scenario = checks_scenario(tracker->checks);
    bool taken = false;

    LADDER_EACH (node, tracker->topics) {
        const TrackedTopic *topic = ladder_item(node);

        taken |= topic->messages->len > 0 && !is_refused(topic);
    }
    LADDER_EACH (node, tracker->topics) {
        const TrackedTopic *topic = ladder_item(node);
        g_autofree char *key =
            g_strconcat("clients.topics.", topic->name, NULL);

        /* A seed may give one of several topics no room. */
        if (is_refused(topic)) {
            checks_lack(tracker->checks,
                        taken && !is_awaited(tracker, topic) ? EVIDENCE_CHANCE
                                                             : EVIDENCE_MOST,
                        key,
                        "all messages of topic %s were refused (%s); check the "
                        "producer's `config`, and the topic's limits",
                        topic->name, tracker->refusal ?: "no reason given");
        }
    }
    if (tracker->settings->len > 0 && g_tree_nnodes(tracker->topics) > 0) {
        const BrokerSettings *settings = tracker->settings->pdata[0];

        LADDER_EACH (node, settings->rules) {
            const char *pattern = g_tree_node_key(node);
            g_autofree char *key =
                g_strconcat("nodes.config.topic.", pattern, NULL);

            if (is_unused(tracker, pattern)) {
                checks_lack(
                    tracker->checks, EVIDENCE_ONCE, key,
                    "%s has no effect, because nobody publishes to that topic",
                    key);
            }
        }
    }
    for (NodeId id = 1; scenario != NULL && id < tracker->clients->len; id++) {
        const TrackedLink *link = tracker_client(tracker, id)->link;

        for (char **pattern = link != NULL ? link->patterns : NULL;
             pattern != NULL && *pattern != NULL; pattern++) {
            const ClientGroup *group =
                scenario_client_group(scenario, tracker_host(tracker, id));

            bool unused = is_unused(tracker, *pattern);

            if (group != NULL && ((unused && group->script.text == NULL) ||
                                  !has_taken(tracker, group))) {
                g_autofree char *key =
                    g_strdup_printf("clients.%td", group - scenario->clients);

                checks_lack(
                    tracker->checks,
                    topic_name_is_dead(*pattern) ? EVIDENCE_ONCE
                                                 : EVIDENCE_MOST,
                    key, "%s subscribes to %s, %s", key, *pattern,
                    unused
                        ? "where nobody publishes; compare the "
                          "topics in the clients' `config`"
                        : "but got no message; check that name, its `start`, "
                          "and where it begins to read");
            }
        }
    }
}
