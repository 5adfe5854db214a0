/* SPDX-License-Identifier: Apache-2.0 */
/* Says how pictures treat the metrics that measure a wait. If there was nothing
 * to wait for, a run has no value. A wait that has not ended with the run
 * counts as "never" if it has lasted a second. A shorter one decides nothing.
 */
#ifndef SEEDBED_SWEEP_WAIT_H
#define SEEDBED_SWEEP_WAIT_H

#include "sim/sweep/sweep_table.h"

/* Fills in @metric, which has only its name, if it is such a metric and
 * @results have it. Otherwise returns false. */
bool sweep_wait_metric(Results *results, SweepTableMetric *metric);

#endif
