/* SPDX-License-Identifier: Apache-2.0 */
/* Puts into words what has changed from night to night. A new build changes all
 * scenarios, and takes only one line. */
#include <string.h>

#include "sim/nights/trend_private.h"

/* Counts the scenarios that have each line in @night. Returns the number of
 * those that were compared. */
static unsigned
count_lines(const Trend *trend, unsigned night, GHashTable *counts)
{
    unsigned compared = 0;

    for (unsigned i = 0; i < trend->scenarios->len; i++) {
        const TrendScenario *scenario = trend->scenarios->pdata[i];
        const GArray *list = scenario->work[night].differences;

        compared += list != NULL;
        for (unsigned j = 0; list != NULL && j < list->len; j++) {
            char *line =
                conditions_line(&g_array_index(list, ConditionsDifference, j));
            gsize count = GPOINTER_TO_SIZE(g_hash_table_lookup(counts, line));

            g_hash_table_insert(counts, line, GSIZE_TO_POINTER(count + 1));
        }
    }
    return compared;
}

GPtrArray *
trend_differences(const Trend *trend, unsigned night, bool seeds)
{
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GHashTable) counts =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    unsigned compared = count_lines(trend, night, counts);

    for (unsigned i = 0; i < trend->scenarios->len; i++) {
        const TrendScenario *scenario = trend->scenarios->pdata[i];
        const GArray *list = scenario->work[night].differences;

        for (unsigned j = 0; list != NULL && j < list->len; j++) {
            const ConditionsDifference *one =
                &g_array_index(list, ConditionsDifference, j);
            g_autofree char *line = conditions_line(one);
            gsize count = GPOINTER_TO_SIZE(g_hash_table_lookup(counts, line));

            if (count == 0 ||
                (!seeds && strcmp(one->key, CONDITIONS_SEEDS) == 0)) {
                continue;
            }
            if (count == compared &&
                (compared > 1 || trend->scenarios->len == 1)) {
                g_hash_table_remove(counts, line);
                g_ptr_array_add(lines, g_steal_pointer(&line));
            } else {
                g_ptr_array_add(
                    lines, g_strdup_printf("%s: %s", scenario->name, line));
            }
        }
    }
    return lines;
}
