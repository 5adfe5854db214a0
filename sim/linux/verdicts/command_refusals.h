/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers what the processes of a host have asked for in vain, and decides
 * whether a gap in Seedbed may have caused a failure. */
#ifndef SEEDBED_COMMAND_REFUSALS_H
#define SEEDBED_COMMAND_REFUSALS_H

#include "nodes/effects.h"
#include "sim/checks/checks.h"
#include "sim/run/run_commands.h"

/* All zero at first. */
typedef struct CommandRefusals {
    GQueue entries;    /* the latest first */
    uint64_t calls;    /* the host's count of system calls */
    bool restarted;    /* the host may have lost files of its own */
    bool has_suspects; /* false saves a walk at each message */
    char outside[160]; /* the last MAILBOX_REFUSAL_OUTSIDE, or "" */
} CommandRefusals;

void command_refusals_clear(CommandRefusals *self);
/* Takes MAILBOX_PROBE_REFUSAL and MAILBOX_PROBE_CALLS, and ignores others. */
void command_refusals_probe(CommandRefusals *self, const Effect *probe,
                            Checks *checks, NodeId id);
/* Takes MAILBOX_PROBE_EXIT, after the exit has been judged. */
void command_refusals_exit(CommandRefusals *self, const Effect *probe,
                           SimTime now);
/* Notes that the programs have gone on after all refusals before @time. */
void command_refusals_survive(CommandRefusals *self, SimTime time);
/* Forgets the connections that the host has refused before it became ready. */
void command_refusals_ready(CommandRefusals *self);
/* If @process fails right after a gap in Seedbed, returns a sentence about the
 * gap, which the caller owns. Otherwise returns NULL. @process is 0 if it is
 * not known. @message has its last lines. */
char *command_refusals_cause(const CommandRefusals *self, uint64_t process,
                             const char *message, SimTime now);

/* Adds the latest refusals of each kind to @rows, as far as there is room. If
 * the run has @passed, only those of processes that ended with an error. */
void command_refusals_select(const CommandRefusals *self, NodeId host,
                             const Scenario *scenario, bool passed,
                             CommandRefusal rows[COMMAND_REFUSALS_SHOWN]);

#endif
