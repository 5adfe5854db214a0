/* SPDX-License-Identifier: Apache-2.0 */
/* A service that passes a request on is judged by what comes of that. */
#include "sim/tries/try_tables.h"

#include <inttypes.h>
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

/* A PUT or a DELETE decides alone what its URL holds. */
static bool
is_document(const Exchange *one)
{
    return one->replaces && !g_str_has_prefix(one->name, "PATCH ");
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
        table->listed = true;
        table->messages = !is_document(one);
        table->queue = !reader_is_among(one->protocol, "http http2 smtp");
        g_tree_insert(tables, name, table);
    }
    if (table->count++ < MESSAGES_MAX) {
        TRY_RECORD_ADD(
            arena, table, rows,
            table->messages
                ? try_record_text(arena, "%.400s -> %.400s", one->content,
                                  one->answer_content)
                : try_record_text(arena, "url=%s\trequest=%.400s 0x%016" PRIx64,
                                  one->target, one->content, one->hash));
    }
}

/* A state.command shows better what PUT, PATCH and DELETE do. */
static bool
is_effect(const Exchange *one, const Scenario *scenario)
{
    const ScenarioGroup *group = scenario_node_group(scenario, one->service);

    return (one->publishes ||
            (one->replaces && group != NULL && group->state_command == NULL)) &&
           one->caller <= scenario->node_count && !one->fault_before &&
           (one->end == EXCHANGE_SENT ||
            (one->end == EXCHANGE_ANSWERED && one->status <= READER_LATER));
}

/* Of the effects with one identity, only the last counts. */
static uint64_t
identity_of(const Exchange *one)
{
    if (is_document(one)) {
        return hash_bytes(one->target, strlen(one->target), one->service);
    }
    return one->once != 0 || one->replaces ||
                   strcasestr(one->content, "idempoten") != NULL
               ? hash_pair(one->once, one->hash)
               : one->number;
}

static void
add_messages(Arena *arena, GTree *tables, const GPtrArray *all,
             const Scenario *scenario)
{
    g_autoptr(GHashTable) latest = g_hash_table_new(NULL, NULL);
    g_autofree bool *left_out = g_new0(bool, all->len + 1);

    for (unsigned i = 0; i < all->len; i++) {
        Exchange *one = all->pdata[i], *earlier;

        left_out[one->parent != NULL ? one->parent->number : all->len] = true;
        left_out[i] = !is_effect(one, scenario);
        if (left_out[i]) {
            continue;
        }
        earlier =
            g_hash_table_lookup(latest, GSIZE_TO_POINTER(identity_of(one)));
        g_hash_table_insert(latest, GSIZE_TO_POINTER(identity_of(one)), one);
        if (earlier != NULL) {
            /* The DELETE of a known document only removes its row. */
            left_out[i] = g_str_has_prefix(one->name, "DELETE ") &&
                          (left_out[earlier->number] ||
                           g_str_has_prefix(earlier->name, "PUT "));
            left_out[earlier->number] = true;
        }
    }
    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        if (!left_out[i]) {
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
