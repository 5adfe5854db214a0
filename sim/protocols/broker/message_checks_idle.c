/* SPDX-License-Identifier: Apache-2.0 */
/* Names the topics and subscriptions about which a run proves nothing. The text
 * has no counts, so a sweep can add up equal lines. */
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

/* A run without dead letters is no sign of a misspelling. */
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

void
tracker_idle_tell(const Tracker *tracker)
{
    g_autoptr(GString) text = g_string_new(NULL);

    LADDER_EACH (node, tracker->topics) {
        const TrackedTopic *topic = ladder_item(node);

        if (is_refused(topic)) {
            g_string_append_printf(
                text, "; all messages of topic %s were refused", topic->name);
        }
    }
    for (NodeId id = 1; id < tracker->clients->len; id++) {
        const TrackedLink *link = tracker_client(tracker, id)->link;

        for (char **pattern = link != NULL ? link->patterns : NULL;
             pattern != NULL && *pattern != NULL; pattern++) {
            if (is_unused(tracker, *pattern)) {
                g_string_append_printf(
                    text,
                    "; client %u subscribes to %s, where nobody publishes",
                    tracker_host(tracker, id), *pattern);
            }
        }
    }
    if (text->len > 0) {
        checks_tell_idle(tracker->checks, text->str + 2);
    }
}
