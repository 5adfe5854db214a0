/* SPDX-License-Identifier: Apache-2.0 */
/* Skips damaged lines, because the rest of the page is still of use. */
#include "sim/report/report_tests.h"

#include "sim/util/json_read.h"

const char *const report_tests_outcomes[] = {"skipped", "passed", "tolerated",
                                             "failed", NULL};

GPtrArray *
report_tests_load(const char *folder)
{
    GPtrArray *tests =
        g_ptr_array_new_with_free_func((GDestroyNotify)json_node_unref);
    g_autofree char *path = g_build_filename(folder, "tests.jsonl", NULL);
    g_autofree char *text = NULL;
    g_auto(GStrv) lines = g_strsplit(
        g_file_get_contents(path, &text, NULL, NULL) ? text : "", "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        g_autoptr(JsonNode) root = json_read_parse(*line);

        if (root != NULL && JSON_NODE_HOLDS_OBJECT(root)) {
            g_ptr_array_add(tests, json_node_ref(root));
        }
    }
    return tests;
}

JsonNode *
report_tests_find(const ReportData *data, JsonNode *violation)
{
    const char *name = json_read_text_or(violation, "name", NULL);

    for (unsigned i = 0; name != NULL && i < data->tests->len; i++) {
        JsonNode *test = data->tests->pdata[i];

        if (report_tests_is(test, "failed") &&
            g_str_equal(json_read_text(test, "name"), name) &&
            json_read_count(test, "client") ==
                json_read_count(violation, "node")) {
            return test;
        }
    }
    return NULL;
}

bool
report_tests_is(JsonNode *test, const char *outcome)
{
    return g_str_equal(json_read_text(test, "outcome"), outcome);
}
