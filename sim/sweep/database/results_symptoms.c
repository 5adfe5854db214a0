/* SPDX-License-Identifier: Apache-2.0 */
/* Kinds and their causes are the nodes of a union-find forest. The names of
 * causes begin with "~", so the least name in a tree is that of a kind. */
#include "sim/sweep/database/results_symptoms.h"

#include "sim/sweep/database/results_private.h"
#include "sim/util/word_list.h"

#define IS(text, words) word_list_has(text, words)

/* Returns true if @other shows the same mistake as @one. */
static bool
explains(const ResultsSymptom *other, const ResultsSymptom *one)
{
    if (IS(one->class, "throttle")) {
        return other->request == one->request && IS(other->fault, "503") &&
               g_str_equal(other->table, one->table);
    }
    if (!g_str_has_prefix(one->class, "restart-")) {
        return other->request == one->request &&
               g_str_equal(other->fault, one->fault) &&
               (IS(other->class, "lost doubled") ||
                (IS(other->class, "wrong-status") && *other->error == '2'));
    }
    /* A changed table or a store's error is specific to the restart. */
    return !*one->table && !*one->error && other->is_bug >= one->is_bug &&
           (IS(other->class, "exit no-recovery") ||
            (IS(other->class, "restart") && other->is_bug)) &&
           g_str_equal(other->service, one->service) &&
           (g_str_equal(other->peer, one->peer) ||
            (IS(other->fault, "dead-caller") &&
             g_str_equal(other->service, one->peer)));
}

/* Returns a name for the cause of @one, or NULL. The caller owns it. */
static char *
cause_of(const ResultsSymptom *one)
{
    if (IS(one->class, "twins pairs") && *one->error) {
        return g_strjoin("\n", "~", one->error, one->cause, NULL);
    }
    if (g_str_has_prefix(one->error, "noted in ")) {
        return g_strjoin("\n", "~", one->error, NULL);
    }
    return *one->table &&
                   IS(one->class, "lost doubled other wrong-value left-behind")
               ? g_strjoin("\n", "~", one->class, one->route, one->table,
                           one->error, NULL)
               : NULL;
}

const char *
results_symptoms_finding(GHashTable *groups, const char *kind)
{
    const char *parent = g_hash_table_lookup(groups, kind);

    return parent == NULL || g_str_equal(parent, kind)
               ? parent
               : results_symptoms_finding(groups, parent);
}

static void
join(GHashTable *groups, const char *one, const char *other)
{
    const char *roots[] = {results_symptoms_finding(groups, one) ?: one,
                           results_symptoms_finding(groups, other) ?: other};
    const char *least = g_intern_string(roots[g_strcmp0(*roots, roots[1]) > 0]);

    g_hash_table_insert(groups, g_strdup(roots[0]), (char *)least);
    g_hash_table_insert(groups, g_strdup(roots[1]), (char *)least);
}

GHashTable *
results_symptoms_group(const ResultsSymptom *all, size_t count)
{
    GHashTable *groups =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) alone = g_hash_table_new(g_str_hash, g_str_equal);
    g_autofree const char **reasons = g_new0(const char *, count);

    for (size_t i = 0; i < count; i++) {
        bool may_follow =
            IS(all[i].class,
               "other wrong-value restart-app restart-store throttle");

        for (size_t k = 0; may_follow && !reasons[i] && k < count; k++) {
            reasons[i] =
                all[k].is_rough == all[i].is_rough && explains(&all[k], &all[i])
                    ? all[k].kind
                    : NULL;
        }
        if (reasons[i] == NULL) {
            g_hash_table_add(alone, (char *)all[i].kind);
        }
    }
    for (size_t i = 0; i < count; i++) {
        g_autofree char *cause = cause_of(&all[i]);

        g_assert(all[i].kind != NULL);
        if (IS(all[i].class, "twins pairs") &&
            (*all[i].table ? g_str_has_suffix(all[i].kind, all[i].table)
                           : strstr(all[i].kind, ": 5xx ") != NULL)) {
            g_autofree char *harm =
                g_strconcat("~", strchr(all[i].kind, ':'), NULL);

            join(groups, all[i].kind, harm);
        }
        if (!reasons[i] || !g_str_has_prefix(all[i].class, "restart-")) {
            join(groups, all[i].kind, cause ?: all[i].kind);
            /* Only once, or it would join the findings that it follows. */
            if (reasons[i] && g_hash_table_add(alone, (char *)all[i].kind)) {
                join(groups, all[i].kind, reasons[i]);
            }
        }
    }
    return groups;
}

#define TEXT(at) g_intern_string(results_column(row, at))

static GHashTable *
read_groups(const Results *results)
{
    g_autoptr(GArray) all = g_array_new(FALSE, FALSE, sizeof(ResultsSymptom));
    sqlite3_stmt *row = results_prepare(
        results,
        "SELECT kind, class, value, error, route, fault, service, peer, cause,"
        "  level = 'bug', request, rank < 0 FROM try_symptoms"
        "  LEFT JOIN json_each(tables) ORDER BY kind, request, fault",
        NULL);

    while (sqlite3_step(row) == SQLITE_ROW) {
        ResultsSymptom one = {TEXT(0), TEXT(1), TEXT(2),
                              TEXT(3), TEXT(4), TEXT(5),
                              TEXT(6), TEXT(7), .cause = TEXT(8)};

        one.is_bug = sqlite3_column_int(row, 9);
        one.request = sqlite3_column_int64(row, 10);
        one.is_rough = sqlite3_column_int(row, 11);
        g_array_append_val(all, one);
    }
    return results_end(results, row, NULL)
               ? results_symptoms_group((void *)all->data, all->len)
               : NULL;
}

void
results_symptoms_call(sqlite3_context *call, int count, sqlite3_value **values)
{
    GHashTable *kept = sqlite3_get_auxdata(call, count - 1);
    GHashTable *groups =
        kept ? g_hash_table_ref(kept) : read_groups(sqlite3_user_data(call));
    const char *kind = (const char *)sqlite3_value_text(*values) ?: "";

    if (groups == NULL) {
        sqlite3_result_error(call, "cannot read the table try_symptoms", -1);
        return;
    }
    sqlite3_result_text(call, results_symptoms_finding(groups, kind), -1, NULL);
    sqlite3_set_auxdata(call, count - 1, groups,
                        (GDestroyNotify)g_hash_table_unref);
}
