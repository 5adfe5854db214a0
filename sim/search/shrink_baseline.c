/* SPDX-License-Identifier: Apache-2.0 */
/* The run gets a folder of its own, of which only the output is kept. */
#include "sim/search/shrink_baseline.h"

#include "sim/report/report.h"
#include "sim/run/run_output.h"
#include "sim/search/shrink_removal.h"
#include "sim/util/pool.h"
#include "sim/util/shell_word.h"
#include "sim/util/whole_dir.h"
#include "sim/util/whole_file.h"

static void run_without_faults(void *data, GByteArray *reply);

void
shrink_baseline(Shrink *shrink)
{
    g_autofree char *output =
        g_build_filename(shrink->result->run.out, RUN_OUTPUT_FILE, NULL);
    PoolAnswer answer;
    Pool *pool;

    if (plan_fault_count(shrink->best->scenario->timed) == 0 ||
        !g_file_test(output, G_FILE_TEST_EXISTS)) {
        return;
    }
    pool = pool_new(1);
    pool_start(pool, 0, run_without_faults, shrink);
    while (!pool_wait(pool, -1, &answer)) {
        /* A signal arrived. The job has to remove its folder. */
    }
    g_byte_array_unref(answer.reply);
    pool_free(pool);
    shrink->result->runs++;
}

/* Runs in a process of its own, so it may change the best run. */
static void
run_without_faults(void *data, GByteArray *reply)
{
    const Shrink *shrink = data;
    Scenario *scenario = shrink->best->scenario;
    const char *out = shrink->result->run.out;
    g_autofree uint8_t *keep = g_new0(uint8_t, scenario->timed->count);
    g_autofree RunResult *result = g_new0(RunResult, 1);
    g_autofree char *kept = g_build_filename(out, REPORT_NO_FAULTS_FILE, NULL);
    g_autofree char *replay = shell_word_replay_anywhere(out);
    g_autofree char *folder = NULL, *output = NULL, *text = NULL;
    WholeDir *scratch = whole_dir_new(out, "run.json", NULL);
    gsize size = 0;
    RunOptions run;

    (void)reply;
    if (scratch == NULL) {
        return;
    }
    shrink_keep_lines(scenario, keep);
    run_folder_options(shrink->folder, &run);
    if (shrink->config.run.snapshots != NULL) {
        run = shrink->config.run;
    }
    run.seed = shrink->best->seed;
    run.scenario_given = scenario;
    run.plan_given = scenario->timed;
    run.out = folder = g_build_filename(whole_dir_path(scratch), "run", NULL);
    run.no_folder = false;
    output = g_build_filename(folder, RUN_OUTPUT_FILE, NULL);
    if (run_scenario(&run, result, NULL) < RUN_BAD_ARGUMENTS &&
        !result->interrupted) {
        /* The file is missing if nothing was printed. */
        (void)g_file_get_contents(output, &text, &size, NULL);
        if (whole_file_write(kept, text ?: "", size, NULL)) {
            (void)report_write(out, replay, NULL);
        }
    }
    whole_dir_free(scratch);
}
