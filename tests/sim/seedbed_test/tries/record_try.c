/* SPDX-License-Identifier: Apache-2.0 */
/* Usage: record_try SCENARIO FAULT STATEMENT
 * Makes that try, and prints its evidence as a line for test_rules. */
#include <unistd.h>

#include "nodes/tables/message_json.h"
#include "sim/seedbed_test/tries/run/try_trial.h"

/* Members that have their default are left out. */
static void
print(int out, const TryEvidence *evidence)
{
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GRegex) empty =
        g_regex_new(", ?\"\\w+\": ?(\"\"|false|0|\\[])(?=[,}])", 0, 0, NULL);
    g_autofree char *line = NULL;

    message_json_write(evidence, text);
    line = g_regex_replace_literal(empty, text->str, -1, 0, "", 0, NULL);
    dprintf(out, "%s\n", line);
}

int
main(int argc, char **argv)
{
    static RunOptions options;
    g_autoptr(GError) error = NULL;
    g_autoptr(TryRuns) runs = NULL;
    int status, out = dup(STDOUT_FILENO); /* a run diverts it */

    g_assert(argc == 4);
    run_options_init(&options);
    options.scenario = argv[1];
    options.scenario_given = scenario_load(argv[1], NULL, 0, 1, &error);
    g_assert_no_error(error);
    runs = try_runs_new(&options, false, 1, NULL, NULL, &status, &error);
    g_assert_no_error(error);
    g_assert(runs->baseline.verdict == RUN_PASS);
    for (unsigned i = 0; i < runs->tries->len; i++) {
        const Try *try = &g_array_index(runs->tries, Try, i);

        if (g_str_equal(try->fault->name, argv[2]) &&
            g_str_has_prefix(try->request->statement, argv[3])) {
            print(out, try_trial_evidence(runs, &runs->arena, try));
            return 0;
        }
    }
    g_error("there is no try %s at %s", argv[2], argv[3]);
}
