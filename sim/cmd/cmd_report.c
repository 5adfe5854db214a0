/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed report`: writes an HTML page about a run. */
#include <stdio.h>

#include "sim/cmd/command.h"
#include "sim/report/report.h"
#include "sim/run/run_folder.h"
#include "sim/util/shell_word.h"

int
cmd_report(int argc, char **argv)
{
    gboolean quiet = FALSE;
    const GOptionEntry entries[] = {{"quiet", 'q', 0, G_OPTION_ARG_NONE, &quiet,
                                     "print nothing but errors", NULL},
                                    {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autofree char *replay = NULL;
    GError *error = NULL;
    char *operands[1];
    int status;

    if (!command_parse(&argc, &argv, "DIR",
                       "seedbed report out/raft-partition/7", entries, NULL, 1,
                       1, operands, &status)) {
        return status;
    }
    /* Loads the companion, which has names for the page. */
    run_folder_free(run_folder_load(operands[0], NULL, NULL));
    replay = shell_word_replay_anywhere(operands[0]);
    if (!report_write(operands[0], replay, &error)) {
        status = g_error_matches(error, REPORT_ERROR, REPORT_ERROR_NO_RUN)
                     ? RUN_BAD_ARGUMENTS
                     : RUN_INTERNAL;
        command_complain("report", "%s", error->message);
        g_error_free(error);
        return status;
    }
    if (!quiet) {
        g_autofree char *path =
            g_build_filename(operands[0], REPORT_FILE, NULL);

        puts(path);
    }
    return 0;
}
