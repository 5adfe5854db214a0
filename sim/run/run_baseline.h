/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out whether a failure needs the faults of its run. */
#ifndef SEEDBED_RUN_BASELINE_H
#define SEEDBED_RUN_BASELINE_H

#include "sim/run/run.h"

/* The run of @failed has failed with @signature after @events. Repeats it
 * without faults, for a bounded number of events, and returns true if it has
 * that failure again. Returns false without a run if there are no faults to
 * remove, or if @scenario has Linux programs, which cost too much. */
bool run_baseline_fails(const RunOptions *failed, const Scenario *scenario,
                        const char *signature, uint64_t events);

#endif
