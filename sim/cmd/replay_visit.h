/* SPDX-License-Identifier: Apache-2.0 */
/* `replay --exec` and `replay --copy`: looks into a host when the replay has
 * stopped. */
#ifndef SEEDBED_REPLAY_VISIT_H
#define SEEDBED_REPLAY_VISIT_H

#include "sim/run/run_folder.h"

typedef struct ReplayVisit {
    const RunFolder *folder;
    NodeId host;
    char **words;    /* the command or the paths; ended by NULL */
    const char *out; /* the folder for copies; NULL: run a command */
    SimTime limit;   /* 0: the default */
    bool quiet;
} ReplayVisit;

/* Replays with @options, and visits the host if the replay is the same so far.
 * Returns the exit code for seedbed. If it is not the same, returns
 * RUN_INTERNAL and leaves the message to the caller. Sets @error if the replay
 * fails, or if the command does not end. */
typedef int (*ReplayVisitor)(const ReplayVisit *visit,
                             const RunOptions *options, RunResult *result,
                             GError **error);

/* A plugin sets it before main(). May be NULL. */
extern ReplayVisitor cmd_replay_visitor;

#endif
