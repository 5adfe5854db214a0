/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed merge`: combines sweeps and prints the summary of the whole. */
#include "sim/cmd/command.h"
#include "sim/cmd/sweep_output.h"
#include "sim/scenario/scenario_source.h"
#include "sim/sweep/merge/merge.h"
#include "sim/sweep/sweep_folder.h"

#define VERB "merge"

static int merge(SweepOutput *output, const char *into, char *const *folders,
                 bool leave_out);
static void mark_folder(const char *into, const char *junit);

int
cmd_merge(int argc, char **argv)
{
    SweepOutput output = {.verb = VERB};
    gboolean leave_out = FALSE;
    const GOptionEntry own[] = {
        {"leave-out", 0, 0, G_OPTION_ARG_NONE, &leave_out,
         "leave out parts with other settings than the oldest, and merge the "
         "rest",
         NULL},
        COMMAND_JSON(&output.json),
        COMMAND_QUIET(&output.quiet),
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autofree GOptionEntry *entries = sweep_output_entries(&output, own);
    /* There are fewer operands than words, so the last entry is NULL. */
    g_autofree char **operands = g_new0(char *, (size_t)argc);
    int status;

    sweep_output_discard_junit(argv);
    if (command_parse(&argc, &argv, "INTO DIR...",
                      "seedbed sweep raft-chaos --shard 1/2 --out parts/1\n"
                      "  seedbed sweep raft-chaos --shard 2/2 --out parts/2\n"
                      "  seedbed merge all parts/*",
                      entries, NULL, 2, (unsigned)argc, operands, &status)) {
        status = sweep_output_check(&output, operands[0])
                     ? merge(&output, operands[0], operands + 1, leave_out)
                     : RUN_BAD_ARGUMENTS;
    }
    sweep_output_clear(&output);
    return status;
}

/* However the merge ends, --junit and --csv are left without old results. */
static int
merge(SweepOutput *output, const char *into, char *const *folders,
      bool leave_out)
{
    g_autoptr(GError) error = NULL;
    g_autoptr(Merge) merged = NULL;
    const MergePart *first;
    int status = RUN_INTERNAL;

    if (output->junit != NULL) {
        mark_folder(into, output->junit);
    }
    if (sweep_output_discard(output, "the merge has not ended, or was killed",
                             false, &error)) {
        merged = merge_new(into, folders, leave_out, &error);
        status = RUN_BAD_ARGUMENTS;
    }
    first = merged != NULL ? merged->parts->pdata[0] : NULL;
    if (first != NULL && first->is_test && sweep_output_test == NULL) {
        g_set_error(&error, RUN_ERROR, 0, SCENARIO_FOUND_TEST, first->folder);
    } else if (first != NULL && first->is_test && output->since != NULL) {
        command_complain(VERB,
                         "--since: found parts of a test, expected sweeps");
    } else if (merged != NULL &&
               sweep_output_since(output,
                                  merge_part_value(first, "scenario"))) {
        status = merge_run(merged, into, &error);
    }
    if (status != 0) {
        (void)sweep_output_discard(
            output, error != NULL ? error->message : "--since cannot be used",
            true, NULL);
    }
    if (error != NULL) {
        command_complain(VERB, "%s", error->message);
        if (g_error_matches(error, RESULTS_ERROR_DOMAIN, RESULTS_ERROR_DISK)) {
            status = RUN_INTERNAL;
        }
    }
    return status != 0 ? status
                       : sweep_output_write(output, &merged->whole->options,
                                            &merged->outcome);
}

/* The JUnit file may be the first file in @into. Without the lock file, the
 * folder would then be refused as one with other files. */
static void
mark_folder(const char *into, const char *junit)
{
    bool strange = sweep_folder_is_strange(into);

    output_file_make_folder(junit);
    if (g_file_test(into, G_FILE_TEST_IS_DIR) && !strange) {
        results_owner_free(results_owner_new(into, NULL));
    }
}
