/* SPDX-License-Identifier: Apache-2.0 */
/* Most built-in metrics are no signs of work, because a fix may bring them to
 * 0. */
#include "sim/nights/work_signs.h"

#include <string.h>

#include "sim/metrics/metrics.h"
#include "sim/companion/companion.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"

bool
work_signs_is_built_in(const char *name)
{
    static const char *const counted[] = {METRIC(messages_delivered),
                                          METRIC(elections), METRIC(commits),
                                          METRIC(operations_ok), NULL};

    return g_strv_contains(counted, name);
}

bool
work_signs_include(const char *name)
{
    if (metrics_is_built_in(name)) {
        return work_signs_is_built_in(name);
    }
    for (unsigned i = 0; companion_metric(i) != NULL; i++) {
        if (strcmp(companion_metric(i)->name, name) == 0) {
            return false;
        }
    }
    return !g_str_has_prefix(name, "faults_");
}

bool
work_signs_is_limited(const char *name, const char *criterion)
{
    g_autofree char *word = g_regex_escape_string(name, -1);
    g_autofree char *pattern =
        g_strconcat("^\\s*", word, "\\s+(<=|\342\211\244)\\s*0\\s*$", NULL);

    return !work_signs_is_built_in(name) &&
           g_regex_match_simple(pattern, criterion, G_REGEX_RAW, 0);
}

/* A metric may count the failure itself. Then the failure names it, or it is 1,
 * because a run ends at its first violation. */
GPtrArray *
work_signs_of_run(const RunFolder *folder, bool *halted, bool *served)
{
    GPtrArray *signs = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(JsonNode) root = json_text_load_in(folder->path, "run.json");
    JsonNode *node = json_read_member(root, "metrics");
    g_autoptr(GList) names = json_read_names(node);

    *halted = false;
    *served = json_read_number(root, "served") != 0;
    for (const GList *at = names; at != NULL; at = at->next) {
        const char *name = at->data;
        uint64_t value = json_read_count(node, name);

        *halted = *halted || (strcmp(name, METRIC(halts)) == 0 && value > 0);
        if (value > 1 && work_signs_include(name) &&
            strstr(folder->signature, name) == NULL) {
            g_ptr_array_add(signs, g_strdup(name));
        }
    }
    return signs;
}
