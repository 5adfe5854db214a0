/* SPDX-License-Identifier: Apache-2.0 */
/* Forks the child process of a run. Repeats the run if a node crashes that
 * process, or if the run has not kept the last events before its violation. */
#ifndef SEEDBED_RUN_CHILD_H
#define SEEDBED_RUN_CHILD_H

#include "sim/run/run_engine.h"

/* Runs the scenario, in a child unless options.no_fork is set. Returns an exit
 * code, and sets @error as run_scenario() does. */
int run_child_judge(RunBody *work, GError **error);

#endif
