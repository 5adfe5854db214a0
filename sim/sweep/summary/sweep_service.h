/* SPDX-License-Identifier: Apache-2.0 */
/* Says how pictures and tables treat the figures of a service: availability,
 * throughput, error rate and latencies. */
#ifndef SEEDBED_SWEEP_SERVICE_H
#define SEEDBED_SWEEP_SERVICE_H

#include "sim/sweep/summary/sweep_table.h"

/* Fills in @metric, which has only its name, if it is such a figure and
 * @results have it. Otherwise returns false. */
bool sweep_service_metric(Results *results, SweepTableMetric *metric);
/* If @metric is of an operation of `load` in a script, gives it its family, and
 * replaces its label and meaning. */
void sweep_service_load(Results *results, SweepTableMetric *metric);

#endif
