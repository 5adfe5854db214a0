/* SPDX-License-Identifier: Apache-2.0 */
/* Usage: ask_stacks SCENARIO PATTERN
 * Prints each statement that matches, the place of its source, and its stack,
 * between tabs. It makes no tries. */
#include <unistd.h>

#include "sim/seedbed_test/findings/findings.h"
#include "sim/seedbed_test/tries/run/try_runs.h"
#include "sim/util/json_read.h"

int
main(int argc, char **argv)
{
    static RunOptions options;
    g_autoptr(GError) error = NULL;
    g_autoptr(TryRuns) runs = NULL;
    int status, out = dup(STDOUT_FILENO); /* a run diverts it */

    g_assert(argc == 3);
    run_options_init(&options);
    options.scenario = argv[1];
    options.scenario_given = scenario_load(argv[1], NULL, 0, 1, &error);
    g_assert_no_error(error);
    runs = try_runs_new(&options, false, 1, NULL, NULL, &status, &error);
    g_assert_no_error(error);
    for (unsigned i = 0; i < runs->requests->len; i++) {
        const TryRequest *one = &g_array_index(runs->requests, TryRequest, i);
        g_autofree char *name =
            g_strjoin(" ", one->test_request, one->statement, one->write, NULL);
        g_autoptr(JsonNode) detail = json_read_parse("{}");
        g_autofree char *place = NULL, *text = NULL;

        if (g_regex_match_simple(argv[2], name, 0, 0)) {
            json_object_set_member(json_node_get_object(detail), "stack",
                                   try_runs_stack(runs, one)
                                       ?: json_read_parse("[]"));
            place = findings_headline(&(Finding){.what = "", .detail = detail});
            text = json_to_string(detail, FALSE);
            dprintf(out, "%s\t%s\t%s\n", name, place, text);
        }
    }
    if (runs->baseline.verdict != RUN_PASS) {
        dprintf(out, "%s%s\n", runs->baseline.unknown,
                runs->baseline.violations[0].message);
    }
    return (int)runs->baseline.verdict;
}
