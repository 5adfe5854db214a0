/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out when a failure began. An invariant breaks at a single event. But
 * that a cluster is stuck, that a node lags or that answers take too long is
 * found only when a time is over. The cause is much older then. */
#ifndef SEEDBED_ONSET_H
#define SEEDBED_ONSET_H

#include "sim/metrics/cluster_view.h"
#include "sim/checks/criteria.h"
#include "sim/run/run.h"

typedef struct Onset Onset;

/* Both are borrowed. Update @view with each record before onset_observe(), and
 * @metrics with the whole run before onset_find(). */
Onset *onset_new(const ClusterView *view, const Metrics *metrics);
void onset_free(Onset *onset);
/* Takes O(1) for each operation of a client and each entry that a node
 * applies. */
void onset_observe(Onset *onset, const Record *record);
/* Sets @violation->since and @violation->onset if the failure began before it
 * was found. @due is the time at which the missing event was due, or
 * @violation->at. @criterion is the one that was not met, or NULL. */
void onset_find(const Onset *onset, const CriterionResult *criterion,
                SimTime due, RunViolation *violation);

#endif
