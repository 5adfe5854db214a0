/* SPDX-License-Identifier: Apache-2.0 */
/* Says what the oldest message of each group and of each producer waits for. */
#include <inttypes.h>

#include "nodes/broker/topics/range_tree.h"
#include "sim/protocols/broker/message_checks_private.h"

static void
tell_group(const Tracker *tracker, const TrackedGroup *group,
           CheckWaitEach each, void *data)
{
    uint64_t offset = MAX(group->floor, group->base);
    g_autoptr(GString) text = g_string_new(NULL);
    const TrackedMessage *message;
    TrackedMark mark;

    for (;; offset++) {
        mark = offset - group->base < group->marks->len
                   ? *tracker_mark(group, offset)
                   : (TrackedMark){0};
        if (!mark.acked) {
            break;
        }
    }
    message = tracker_log_message(group->log, offset);
    if (message == NULL) {
        return;
    }
    g_string_printf(text, "at offset %" PRIu64 " of %s waits in %s%s: ", offset,
                    group->log->topic->name,
                    group->owner != NULL ? "a private group" : "group ",
                    group->name);
    if (mark.holder != NULL) {
        g_string_append_printf(text, "c%u has it, and does not acknowledge it",
                               tracker_host(tracker, mark.holder->client));
    } else {
        g_string_append(text, mark.doomed ? "it does not become a dead letter"
                              : mark.sent > 0 ? "it is not delivered again"
                                              : "it is not delivered");
    }
    each(data, "message", message->sequence,
         mark.holder ? tracker_host(tracker, mark.holder->client) : 0,
         text->str);
}

/* Tells the first dead letter of each topic that @link still has to get. */
static void
tell_dead(const Tracker *tracker, const TrackedLink *link, CheckWaitEach each,
          void *data)
{
    LADDER_EACH (node, tracker->topics) {
        const TrackedTopic *topic = ladder_item(node);

        for (unsigned i = 0; topic->dead && i < topic->messages->len; i++) {
            const TrackedMessage *letter = tracker_message(topic, i + 1);
            const TrackedMessage *older;
            char text[200] = "is removed without a dead letter: it was "
                             "rejected, or had its last delivery";

            if (letter->pledge.tenure == NULL || letter->log != NULL ||
                !tracker_group_wants(link, topic)) {
                continue;
            }
            older =
                topic->durable != NULL
                    ? tracker_log_message(topic->durable, letter->written_at)
                    : NULL;
            if (letter->written) {
                g_snprintf(text, sizeof text,
                           "%s: its dead letter is written at offset %" PRIu64
                           " of %s",
                           older != NULL
                               ? "gets an offset that another one already had"
                               : "is stored, but not delivered",
                           letter->written_at, topic->name);
            }
            each(data, "message", letter->sequence,
                 letter->written && older == NULL
                     ? tracker_host(tracker, link->client)
                     : 0,
                 text);
            break;
        }
    }
}

void
tracker_waits_each(const void *family, CheckWaitEach each, void *data)
{
    const Tracker *tracker = family;

    for (unsigned i = 0; tracker->nodes && i < tracker->logs->len; i++) {
        const TrackedLog *log = tracker->logs->pdata[i];

        for (unsigned k = 0; k < log->groups->len && !log->ended &&
                             (!log->tenure || tracker_serves(log->tenure));
             k++) {
            const TrackedGroup *group = log->groups->pdata[k];

            if (group->ended == 0 && !group->left) {
                tell_group(tracker, group, each, data);
            }
        }
    }
    for (NodeId id = 1; tracker->nodes && id < tracker->clients->len; id++) {
        const TrackedClient *client = tracker_client(tracker, id);
        NodeId host = tracker_host(tracker, id);
        const TrackedMessage *open = tracker_client_message(
            tracker, client->producer, client->outcomes + 1);

        if (client->running && client->link && client->link->patterns) {
            tell_dead(tracker, client->link, each, data);
        }
        if (client->running && !client->ready) {
            each(data, "client", host, host, "has no connection to a broker");
        } else if (client->running && open != NULL) {
            g_autofree char *text = g_strdup_printf(
                "waits for its confirmation: c%u has published it, and %s",
                host,
                open->arrivals == 0 ? "no broker has read it"
                                    : "a broker has it");

            each(data, "message", open->sequence, host, text);
        }
    }
}
