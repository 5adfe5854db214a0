/* SPDX-License-Identifier: Apache-2.0 */
/* Searches sorted names by their prefix, so that the cost of matching does not
 * depend on unrelated topics and subscriptions. */
#include "nodes/broker/broker_pattern.h"

void
broker_pattern_free(void *item)
{
    BrokerPattern *pattern = item;

    g_ptr_array_unref(pattern->clients);
    g_free(pattern);
}

static BrokerPattern *
use(Broker *broker, const char *text)
{
    BrokerPattern *pattern = g_tree_lookup(broker->patterns, text);

    if (pattern == NULL) {
        char *key = g_strdup(text);

        pattern = g_new0(BrokerPattern, 1);
        pattern->text = key;
        pattern->clients = g_ptr_array_new();
        g_tree_insert(broker->patterns, key, pattern);
    }
    return pattern;
}

static void
remove_if_unused(Broker *broker, const BrokerPattern *pattern)
{
    if (pattern->clients->len == 0) {
        g_tree_remove(broker->patterns, pattern->text);
    }
}

void
broker_pattern_add_client(BrokerClient *client)
{
    for (char **text = client->subscription->patterns; *text != NULL; text++) {
        g_ptr_array_add(use(client->broker, *text)->clients, client);
    }
}

void
broker_pattern_remove_client(BrokerClient *client)
{
    for (char **text = client->subscription->patterns; *text != NULL; text++) {
        BrokerPattern *pattern = g_tree_lookup(client->broker->patterns, *text);

        g_ptr_array_remove(pattern->clients, client);
        remove_if_unused(client->broker, pattern);
    }
}

/* ---- matching ---- */

/* Returns @node if its name begins with @prefix, or else NULL. */
static GTreeNode *
within(GTreeNode *node, const char *prefix)
{
    return node != NULL && g_str_has_prefix(g_tree_node_key(node), prefix)
               ? node
               : NULL;
}

/* Adds the patterns that begin with @prefix, and whose other words match @rest.
 */
static void
match(GTree *patterns, GString *prefix, const char *rest, GPtrArray *found)
{
    size_t length = strcspn(rest, "."), base = prefix->len;
    const char *const words[] = {rest, "*", ">"};

    for (unsigned i = 0; i < G_N_ELEMENTS(words); i++) {
        g_string_append_len(g_string_truncate(prefix, base), words[i],
                            i == 0 ? (gssize)length : 1);
        if (words[i][0] == '>' || rest[length] == '\0') {
            BrokerPattern *pattern = g_tree_lookup(patterns, prefix->str);

            if (pattern != NULL) {
                g_ptr_array_add(found, pattern);
            }
            continue;
        }
        g_string_append_c(prefix, '.');
        if (within(g_tree_lower_bound(patterns, prefix->str), prefix->str)) {
            match(patterns, prefix, rest + length + 1, found);
        }
    }
}

GPtrArray *
broker_pattern_matches(const BrokerTopic *topic)
{
    const char *name = topic->stored->name;
    g_autoptr(GString) prefix =
        g_string_new(topic_name_is_dead(name) ? TOPIC_DEAD : "");
    GPtrArray *found = g_ptr_array_new();

    match(topic->broker->patterns, prefix, name + prefix->len, found);
    return found;
}

GTree *
broker_pattern_topics(Broker *broker, char *const *patterns)
{
    GTree *found = topic_name_tree(NULL);
    uint64_t visits = 0;

    for (; *patterns != NULL; patterns++) {
        g_autofree char *prefix =
            g_strndup(*patterns, strcspn(*patterns, "*>"));
        bool many = topic_name_is_pattern(*patterns);

        for (GTreeNode *node = g_tree_lower_bound(broker->topics, prefix);
             within(node, prefix) != NULL;
             node = many ? g_tree_node_next(node) : NULL) {
            const char *name = g_tree_node_key(node);

            if (topic_name_matches(*patterns, name)) {
                g_tree_insert(found, g_strdup(name), ladder_item(node));
            }
            visits++;
        }
    }
    broker->request_work += visits / 16 + (uint64_t)g_tree_nnodes(found);
    return found;
}
