/* SPDX-License-Identifier: Apache-2.0 */
/* Judges nodes and clients that have a command. */
#ifndef SEEDBED_COMMAND_CHECKS_H
#define SEEDBED_COMMAND_CHECKS_H

#include "sim/checks/checks.h"
#include "sim/linux/verdicts/command_refusals.h"
#include "sim/linux/verdicts/command_tests.h"

/* These begin the lines about a CommandTrouble. */
#define COMMAND_CHECKS_UNHEALTHY   "services that end unhealthy"
#define COMMAND_CHECKS_NOT_STARTED "services that failed to start"

extern const CheckFamily command_checks_family;

/* Returns command_crashes_aliases(), or NULL if the run has no commands. */
const GArray *command_checks_aliases(const Checks *checks);
/* Returns true if a kernel cannot go on after @record. The run has to end
 * there, because the other hosts would be blamed for the missing one. */
bool command_checks_defeated(const Record *record);
/* Returns true if a program has given up right after a gap in Seedbed, or if a
 * node that others wait for is unhealthy. The run has to end, but its history
 * so far can be judged. */
bool command_checks_excused(const Checks *checks);
/* Returns true if the Linux program of client @id has ended for good. */
bool command_checks_finished(const Checks *checks, NodeId id);
/* Makes the verdict unknown if a wait has not ended. Call it before
 * checks_finish(), which would only name the consequences. */
void command_checks_judge_waits(Checks *checks);
/* Calls command_refusals_select() for all hosts, first for a failed one. */
void command_checks_refusals(const Checks *checks, bool passed,
                             CommandRefusal *rows);
/* Returns NULL before the first step. Borrowed. */
const CommandTests *command_checks_tests(const Checks *checks);
/* Call it after checks_finish(). */
void command_checks_outcome(const Checks *checks, CommandOutcome *outcome);

#endif
