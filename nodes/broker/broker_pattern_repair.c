/* SPDX-License-Identifier: Apache-2.0 */
/* Gives all nodes of a cluster the same stored groups of patterns.
 *
 * A snapshot of an older release has none. So a node may lack a group, but it
 * does not keep one whose deletion it has applied. The leader therefore
 * proposes each group that only it or only a follower has. */
#include "nodes/broker/broker_pattern.h"

#include "nodes/broker/broker_cluster.h"

/* A page ends after so many bytes, so that it fits into one packet. */
#define PAGE_SIZE_MAX 1000u
/* The leader proposes at most so many of its own groups for one page. */
#define PROPOSALS_MAX 256u

/* Returns the first stored group above @key, or NULL. */
static const char *
key_above(const Broker *broker, const char *key)
{
    GTreeNode *node =
        broker->internal != NULL
            ? g_tree_upper_bound(broker->internal->stored->cursors, key)
            : NULL;

    return node != NULL ? g_tree_node_key(node) : NULL;
}

void
broker_pattern_send_page(Broker *broker, const BrokerRepair *repair,
                         NodeId leader, uint64_t applied)
{
    g_autoptr(GString) page = NULL;
    const char *key;

    if (!repair->differ || applied == 0) {
        return;
    }
    page = g_string_new(repair->after);
    for (key = key_above(broker, repair->after);
         key != NULL && page->len < PAGE_SIZE_MAX;
         key = key_above(broker, key)) {
        g_string_append_printf(page, "\n%s", key);
    }
    broker_cluster_send(broker->cluster, leader,
                        (BrokerPacket){.kind = BROKER_PATTERNS,
                                       .offset = applied,
                                       .last = key == NULL,
                                       .body = slice_of(page->str, page->len)});
}

/* Proposes the groups that either a follower's @page or this leader lacks. Sets
 * @next to the key above which the next page begins, or to "" at the end. */
static void
merge_page(Broker *broker, Slice page, bool last, char next[TOPIC_NAME_SIZE])
{
    g_autofree char *text =
        g_strndup(page.size > 0 ? (const char *)page.data : "", page.size);
    g_auto(GStrv) lines = g_strsplit(text, "\n", PAGE_SIZE_MAX);
    char **theirs = lines[0] != NULL ? lines + 1 : lines;
    bool learned = false;

    g_assert(broker->serving);
    g_strlcpy(next, lines[0] ?: "", TOPIC_NAME_SIZE);
    for (unsigned count = 0; count < PROPOSALS_MAX;) {
        const char *own = key_above(broker, next);
        int order;

        if (*theirs == NULL && !last) {
            break;
        }
        if (*theirs == NULL && own == NULL) {
            next[0] = '\0';
            break;
        }
        order = *theirs == NULL ? -1 : own == NULL ? 1 : strcmp(own, *theirs);
        g_strlcpy(next, order < 0 ? own : *theirs++, TOPIC_NAME_SIZE);
        if (order != 0 && broker_pattern_repeat(broker, TOPIC_GROUP,
                                                slice_text(next), true)) {
            learned |= order > 0;
        }
        count += order < 0;
    }
    /* Topics that were made while the leader lacked a group get it now. */
    for (GTreeNode *at = g_tree_upper_bound(broker->topics, TOPIC_INTERNAL);
         learned && at != NULL; at = g_tree_node_next(at)) {
        ((BrokerTopic *)g_tree_node_value(at))->lacks_groups = true;
        broker_wake_topic(g_tree_node_value(at));
    }
}

/* An older page may have a group that was deleted since. */
void
broker_pattern_hear_page(Broker *broker, BrokerRepair *repair, NodeId from,
                         const BrokerPacket *packet, uint64_t applied)
{
    char next[TOPIC_NAME_SIZE];

    if (packet->offset == 0) {
        topic_name_copy(packet->body, repair->after);
        repair->differ &= packet->body.size > 0;
    } else if (broker->serving &&
               MIN(packet->offset, applied) >= repair->index) {
        merge_page(broker, packet->body, packet->last, next);
        broker_cluster_send(
            broker->cluster, from,
            (BrokerPacket){.kind = BROKER_PATTERNS, .body = slice_text(next)});
    }
}

bool
broker_pattern_find_key(const Broker *broker, const char *topic,
                        const char *group, char key[TOPIC_NAME_SIZE])
{
    size_t length = (size_t)g_snprintf(key, TOPIC_NAME_SIZE, "%s ", group);
    const char *found = key_above(broker, key);

    for (; found != NULL && strncmp(found, key, length) == 0;
         found = key_above(broker, found)) {
        if (topic_name_matches(found + length, topic)) {
            g_strlcpy(key, found, TOPIC_NAME_SIZE);
            return true;
        }
    }
    return false;
}
