/* SPDX-License-Identifier: Apache-2.0 */
/* The failures of the run without faults, and those of its hooks. */
#ifndef SEEDBED_TRY_FAILURES_H
#define SEEDBED_TRY_FAILURES_H

#include "sim/seedbed_test/tries/run/try_runs.h"

/* Returns why the baseline allows no tries, or "". Borrowed from @runs. */
const char *try_failures_obstacle(const TryRuns *runs);
/* Returns true if @one also fails in the baseline. */
bool try_failures_has(const TryRuns *runs, const RunViolation *one);
/* Returns a copy of the scenario without hooks, if the baseline has failed with
 * some. Otherwise returns NULL. The caller owns it. */
Scenario *try_failures_control(const TryRuns *runs);
/* Takes both, and returns the one to go on with. @plain has no hooks. */
TryRuns *try_failures_compare(TryRuns *runs, TryRuns *plain);

#endif
