/* SPDX-License-Identifier: Apache-2.0 */
/* Tells checks_lack() which of a scenario's nodes, faults, links and criteria
 * did nothing in a run. run_clients.h does that for the clients. */
#ifndef SEEDBED_RUN_EVIDENCE_H
#define SEEDBED_RUN_EVIDENCE_H

#include "sim/run/run_observer.h"

/* Call it at the end of a whole run, when @result has its metrics, faults and
 * criteria. */
void run_evidence_find(const RunObserver *observer, const RunResult *result);
/* Returns the key of the scenario's timed fault that has become the plan's line
 * @fault, or NULL if there is none. The caller owns it. */
char *run_evidence_fault_key(const Scenario *scenario, const Fault *fault);
/* Returns the netem words that any link may get. Returns all words if they
 * depend on the seed or on a plan. */
uint32_t run_evidence_link_words(const Scenario *scenario, bool has_plan);

#endif
