/* SPDX-License-Identifier: Apache-2.0 */
/* A service that passes a request on is judged by what comes of that. */
#include "sim/tries/try_tables.h"

#include <string.h>

#include "nodes/hash.h"
#include "sim/engine/exchange_log.h"
#include "sim/stores/stores.h"
#include "sim/util/json_read.h"

#define MESSAGES_MAX 2000 /* of a table; further ones are only counted */

static void
add_stored(Arena *arena, GTree *tables, const char *name, JsonNode *json)
{
    TryTable *table = TRY_RECORD_NEW(arena, try_table);
    g_auto(GStrv) rows = json_read_texts(json, "rows");

    table->name = try_record_text(arena, "%s", name);
    table->was = try_record_text(arena, "%s", json_read_text(json, "was"));
    table->sums = try_record_text(arena, "%s", json_read_text(json, "sums"));
    table->count = json_read_number(json, "count");
    table->listed = json_read_member(json, "rows") != NULL;
    table->queue = json_read_number(json, "queue") != 0;
    for (char **row = rows; *row != NULL; row++) {
        TRY_RECORD_ADD(arena, table, rows, try_record_text(arena, "%s", *row));
    }
    g_tree_insert(tables, table->name, table);
}

static void
add_message(Arena *arena, GTree *tables, const char *service,
            const Exchange *one)
{
    char *name = try_record_text(arena, "%s %s", service, one->name);
    TryTable *table = g_tree_lookup(tables, name);

    if (table == NULL) {
        table = TRY_RECORD_NEW(arena, try_table);
        table->name = name;
        table->was = try_record_text(arena, "%s %s", service, one->name_was);
        table->recent = !one->publishes || strcmp(one->protocol, "smtp") == 0;
        table->listed = table->messages = true;
        table->queue = !reader_is_among(one->protocol, "http http2 smtp");
        g_tree_insert(tables, name, table);
    }
    if (table->count++ < MESSAGES_MAX) {
        TRY_RECORD_ADD(arena, table, rows,
                       try_record_text(arena, "%.400s -> %.400s", one->content,
                                       one->answer_content));
    }
}

/* @latest has each identity, and for each URL the last request that has
 * replaced it. A state.command shows such requests better. */
static bool
is_effect(const Exchange *one, const Scenario *scenario, GHashTable *latest)
{
    const ScenarioGroup *group = scenario_node_group(scenario, one->service);
    void *key = GSIZE_TO_POINTER(
        one->publishes
            ? hash_pair(one->once, one->hash)
            : hash_bytes(one->target, strlen(one->target), one->service));
    void *value = GSIZE_TO_POINTER(one->hash | 1);

    if (!(one->publishes ||
          (one->replaces && group != NULL && group->state_command == NULL)) ||
        one->caller > scenario->node_count || one->fault_before ||
        !(one->end == EXCHANGE_SENT ||
          (one->end == EXCHANGE_ANSWERED && one->status <= READER_LATER))) {
        return false;
    }
    if ((one->once != 0 || !one->publishes ||
         strcasestr(one->content, "idempoten") != NULL) &&
        g_hash_table_lookup(latest, key) == value) {
        return false;
    }
    g_hash_table_insert(latest, key, value);
    return true;
}

/* Returns the PUT of the same work that @one takes back, or NULL. */
static const Exchange *
undone_by(const GPtrArray *all, const Exchange *one)
{
    bool deletes = one->parent != NULL && one->replaces && !one->fault_before &&
                   one->end == EXCHANGE_ANSWERED &&
                   one->status <= READER_LATER &&
                   g_str_has_prefix(one->name, "DELETE ");

    for (unsigned i = deletes ? one->parent->number : UINT_MAX; i < one->number;
         i++) {
        const Exchange *put = all->pdata[i];

        if (put->parent == one->parent && put->service == one->service &&
            g_str_has_prefix(put->name, "PUT ") &&
            strcmp(put->target, one->target) == 0) {
            return put;
        }
    }
    return NULL;
}

static void
add_messages(Arena *arena, GTree *tables, const GPtrArray *all,
             const Scenario *scenario)
{
    g_autoptr(GHashTable) latest = g_hash_table_new(NULL, NULL);
    g_autofree bool *left_out = g_new0(bool, all->len + 1);

    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *parent = ((Exchange *)all->pdata[i])->parent;
        const Exchange *put = undone_by(all, all->pdata[i]);

        if (put != NULL) {
            left_out[i] = left_out[put->number] = true;
        }
        left_out[parent != NULL ? parent->number : all->len] = true;
    }
    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        if (!left_out[i] && is_effect(one, scenario, latest)) {
            add_message(arena, tables,
                        exchange_log_host(scenario, one->service), one);
        }
    }
}

static int
by_text(const void *one, const void *other, G_GNUC_UNUSED void *unused)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

TryState *
try_tables_read(Arena *arena, World *world, const Scenario *scenario)
{
    g_autoptr(JsonNode) json = stores_read(world, scenario);
    g_auto(GStrv) names = json_read_texts(json, "tables");
    g_auto(GStrv) unread = json_read_texts(json, "unread");
    g_auto(GStrv) skipped = json_read_texts(json, "skipped");
    g_autoptr(GTree) tables = g_tree_new((GCompareFunc)strcmp);
    TryState *state = TRY_RECORD_NEW(arena, try_state);

    for (char **name = names; *name != NULL; name++) {
        add_stored(arena, tables, *name,
                   json_read_member(json_read_member(json, "tables"), *name));
    }
    add_messages(arena, tables, world_requests_all(world), scenario);
    for (GTreeNode *at = g_tree_node_first(tables); at != NULL;
         at = g_tree_node_next(at)) {
        TryTable *table = g_tree_node_value(at);

        if (table->n_rows > 0) {
            g_qsort_with_data(table->rows, (int)table->n_rows, sizeof(char *),
                              by_text, NULL);
        }
        TRY_RECORD_ADD(arena, state, tables, table);
    }
    for (char **name = unread; *name != NULL; name++) {
        const char *why =
            json_read_text(json_read_member(json, "unread"), *name);

        TRY_RECORD_ADD(arena, state, unread,
                       try_record_text(arena, "%s", *name));
        TRY_RECORD_ADD(arena, state, reasons,
                       try_record_text(arena, "%s", why));
    }
    for (char **name = skipped; *name != NULL; name++) {
        TRY_RECORD_ADD(arena, state, skipped,
                       try_record_text(arena, "%s", *name));
    }
    return state;
}
