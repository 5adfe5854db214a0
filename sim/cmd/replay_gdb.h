/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed replay --gdb`: finds the step in which to stop, and repeats the run
 * with its node under gdb. */
#ifndef SEEDBED_REPLAY_GDB_H
#define SEEDBED_REPLAY_GDB_H

#include <stdio.h>

#include "sim/run/run_folder.h"

typedef struct ReplayGdb {
    const RunFolder *folder;
    NodeId node; /* that the user chose; 0: none */
    FILE *out;   /* for the line that says where gdb stops; or NULL */
    /* The process of a Linux program that gdb attaches to; NULL: it gets a core
     * file. The run then goes on beyond RunOptions.stop_at. */
    const char *attach;
    /* Results: the node's process was ended in gdb, and when. */
    bool left;
    SimTime left_at;
} ReplayGdb;

/* Like run_scenario(), but repeats the run whenever the user types `run`, and
 * returns when gdb has ended. @result is that of the last repetition. */
int replay_gdb_run(ReplayGdb *gdb, const RunOptions *options, RunResult *result,
                   GError **error);

#endif
