/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the faults that a stall needs, by repeating its run without some of
 * them. */
#ifndef SEEDBED_STALL_TRIAL_H
#define SEEDBED_STALL_TRIAL_H

#include "sim/run/run_engine.h"

/* @repeat repeats the run that has @stall, which must be STALL_TRYING. @plan
 * has all faults of that run, also the ordered ones. Sets what the trials show
 * in @stall. */
void stall_trial_run(const RunBody *repeat, const Plan *plan, RunStall *stall);

#endif
