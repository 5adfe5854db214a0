/* SPDX-License-Identifier: Apache-2.0 */
/* Reports why the process of a run ended without a result. */
#ifndef SEEDBED_RUN_DEATH_H
#define SEEDBED_RUN_DEATH_H

#include "sim/carriers/crash_box.h"
#include "sim/run/run.h"

/* Returns true if a node crashed while it handled an input, or while it was
 * made for a new incarnation. Such a crash can be shown by repeating the
 * run. */
bool run_death_is_crash(const CrashReport *report);
/* Returns true if the signal is one that the machine sends at its limits. */
bool run_death_is_kill(const CrashReport *report);
/* The node died in make(): sets the same text as for a node process. */
void run_death_unborn(CarrierDeath *death);
/* Reports in @error why there is no result: @report is not the crash of a node,
 * or it is another one than that of node @before, which the run should have
 * shown (0: none). Returns an exit code. */
int run_death_tell(CrashReport *report, NodeId before, const Scenario *scenario,
                   EngineIsolation isolation, GError **error);
/* Call it when the run was repeated to show the crash in @report. If the
 * repeated run did not crash and went on, returns false and marks @result as
 * violated. */
bool run_death_shown(const CrashReport *report, RunResult *result);

#endif
