/* SPDX-License-Identifier: Apache-2.0 */
/* Runs a command on a host with Linux programs, after the run has ended. */
#ifndef SEEDBED_VISIT_H
#define SEEDBED_VISIT_H

#include <stdio.h>

#include "sim/engine/world.h"

#define VISIT_LIMIT (60 * SIM_S)
/* The exit code of timeout(1). */
#define VISIT_TIMED_OUT 124

typedef struct Visit {
    World *world; /* from engine_leave() */
    NodeId host;
    SimTime at;
    /* The most virtual time after the start or the latest input, or
     * SIM_NEVER. */
    SimTime limit;
    /* For /bin/sh -c, or words (command_words.h). If the first word is empty,
     * the others are patterns for sim/linux/kernel/supervisor/packer.h. */
    const char *command;
    /* All else stands still, and standard input is empty. Otherwise the command
     * reads that of this process, and no time passes while it waits for it. */
    bool alone;
    /* Standard input is empty, and the command's processes are killed at the
     * end. Only then may the host be visited again. */
    bool no_input;
    bool terminal; /* standard input is one, and the command gets one */
    FILE *notes;   /* gets a line when a fault ends; may be NULL */
    /* Gets what the command writes to the descriptor @fd, 1 or 2. To end the
     * visit, it returns false and sets @error. */
    bool (*output)(void *user, int fd, Slice bytes, GError **error);
    void *user;
} Visit;

/* Returns the command's exit code, as a shell does. If the command did not end,
 * returns VISIT_TIMED_OUT or RUN_INTERNAL, and sets @error. */
int visit_run(const Visit *visit, GError **error);

#endif
