/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the claims of cluster-steps (nodes/membership/steps/steps.h) with
 * what nodes have done. It knows nothing of the simulator, so it also judges
 * live nodes. The evidence of different nodes may come in any order, but all of
 * it before a claim that was made later. */
#ifndef SEEDBED_STEPS_CHECKS_H
#define SEEDBED_STEPS_CHECKS_H

#include <glib.h>

#include "nodes/effects.h"

typedef struct Jury Jury;

Jury *jury_new(unsigned node_count);
void jury_free(Jury *jury);

/* @node has stated a probe, or started a process. */
void jury_fact(Jury *jury, NodeId node, uint32_t probe, const uint64_t *values);
void jury_spawn(Jury *jury, NodeId node, Token token);
/* Returns the contents of INBOX_FILE at @node, for the caller to update. */
GString *jury_results(Jury *jury, NodeId node);

/* @client has stated PROBE_STEP. */
void jury_claim(Jury *jury, NodeId client, const Effect *probe, SimTime now);
/* Judges the claims that wait. Returns true if all steps are finished and no
 * claim waits any more. */
bool jury_judge(Jury *jury, SimTime now);
/* Judges the results again. Then it fails if anything is unfinished. */
void jury_finish(Jury *jury, SimTime now);

/* Returns the first failure as one line, or NULL. Borrowed. */
const char *jury_failure(const Jury *jury);

#endif
