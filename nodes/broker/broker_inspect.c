/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the topics, groups, producers and connections of a broker, see
 * nodes/node_inspect.h. */
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_settle.h"

#define ROWS_MAX 100u /* of each table */

typedef struct Rows {
    NodeInspector *out;
    GString *key, *text;
    unsigned topics, groups, producers, connections; /* rows so far */
} Rows;

/* Counts a row. Returns false, and says so, if its table is full. */
static bool
inspect_has_room(Rows *rows, unsigned *count, const char *field)
{
    if (*count == ROWS_MAX) {
        inspect_field(rows->out, field, "left out");
    }
    return (*count)++ < ROWS_MAX;
}

/* A follower has the cursors of groups, but no BrokerGroup. */
static void
inspect_group(Rows *rows, const Cursor *cursor, const BrokerGroup *group)
{
    g_string_assign(rows->text, "not yet stored");
    if (cursor != NULL) {
        g_string_printf(rows->text, "floor %" PRIu64 ", %" PRIu64 " done above",
                        cursor->floor, cursor->done);
    }
    if (group != NULL) {
        g_string_append_printf(
            rows->text,
            ", backlog %" PRIu64 ", %u members; ranges: %d ready, %d waiting, "
            "%u dead%s",
            broker_group_backlog(group), group->members->len,
            g_tree_nnodes(group->ready), g_tree_nnodes(group->waiting),
            group->dead.length + group->buried.length,
            group->deleting ? "; being deleted" : "");
    }
    inspect_named_row(rows->out, "group", rows->key->str, "%s",
                      rows->text->str);
}

static void
inspect_groups(Rows *rows, const BrokerTopic *topic)
{
    const Topic *stored = topic->stored;

    LADDER_EACH (at, stored->cursors) {
        const char *name = g_tree_node_key(at);

        if (!inspect_has_room(rows, &rows->groups, "further groups")) {
            return;
        }
        g_string_printf(rows->key, "%s of topic %s", name, stored->name);
        inspect_group(rows, ladder_item(at), broker_group_find(topic, name));
    }
    for (unsigned i = 0; i < topic->groups->len; i++) {
        const BrokerGroup *group = topic->groups->pdata[i];

        if (!broker_group_is_private(group) && group->cursor != NULL) {
            continue;
        }
        if (!inspect_has_room(rows, &rows->groups, "further groups")) {
            return;
        }
        g_string_assign(rows->key, group->name);
        if (broker_group_is_private(group) && group->members->len > 0) {
            g_string_printf(rows->key, "of connection %" PRIu64,
                            broker_owner(group)->number);
        }
        g_string_append_printf(rows->key, " of topic %s", stored->name);
        inspect_group(rows, group->cursor, group);
    }
}

static void
inspect_producers(Rows *rows, const char *topic, GTree *producers,
                  const char *table)
{
    LADDER_EACH (at, producers) {
        const TopicProducer *producer = ladder_item(at);

        if (!inspect_has_room(rows, &rows->producers, "further producers")) {
            break;
        }
        g_string_printf(rows->key, "%" PRIu64 " of topic %s", producer->id,
                        topic);
        inspect_named_row(rows->out, table, rows->key->str, "sequence %" PRIu64,
                          producer->sequence);
    }
}

static void
inspect_topic(Rows *rows, const BrokerTopic *topic)
{
    const Topic *stored = topic->stored;

    inspect_named_row(
        rows->out, "topic", stored->name,
        "first %" PRIu64 ", %s end %" PRIu64 ", proposed end %" PRIu64 "%s%s",
        stored->first, topic->durable ? "durable" : "in memory,", stored->end,
        MAX(topic->end, stored->end),
        topic->deleting ? ", being deleted"
        : topic->open   ? ""
                        : ", not open",
        topic->journal != NULL && topic->journal->error != 0 ? ", disk error"
                                                             : "");
    inspect_groups(rows, topic);
    inspect_producers(rows, stored->name, stored->producers, "producer");
    inspect_producers(rows, stored->name, topic->promised,
                      "uncommitted producer");
}

static void
inspect_connection(Rows *rows, const BrokerClient *client)
{
    g_string_truncate(rows->text, 0);
    if (client->producer != 0) {
        g_string_printf(rows->text, ", producer %" PRIu64, client->producer);
    }
    if (client->subscription != NULL) {
        g_string_append_printf(rows->text, ", holds %" PRIu64 " messages",
                               client->subscription->unacked);
        broker_settle_inspect(client, rows->text);
    }
    inspect_row(rows->out, "connection", client->number,
                "client %u%s, %u requests and %u replies wait%s",
                link_peer(client->link),
                client->blocked.queue != NULL ? ", blocked" : "",
                client->requests.length, client->replies.length,
                rows->text->str);
}

void
broker_inspect(const void *data, NodeInspector *out)
{
    const Broker *broker = data;
    g_autoptr(GString) key = g_string_new(NULL), text = g_string_new(NULL);
    Rows rows = {.out = out, .key = key, .text = text};

    inspect_field(out, "broker", "%s%s",
                  broker->serving ? "serving"
                  : broker->ready ? "not serving"
                                  : "recovering",
                  broker->stopping ? ", stopping" : "");
    LADDER_EACH (at, broker->topics) {
        if (!inspect_has_room(&rows, &rows.topics, "further topics")) {
            break;
        }
        inspect_topic(&rows, ladder_item(at));
    }
    LADDER_EACH (at, broker->clients) {
        if (!inspect_has_room(&rows, &rows.connections,
                              "further connections")) {
            break;
        }
        inspect_connection(&rows, ladder_item(at));
    }
}
