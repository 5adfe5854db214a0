/* SPDX-License-Identifier: Apache-2.0 */
/* What a simulated node checks about the state of all its services. The checks
 * leave the state as it was, so they change no run. A text that they return
 * begins with the name of the check, and the caller frees it. */
#ifndef SEEDBED_STATE_CHECKS_H
#define SEEDBED_STATE_CHECKS_H

#include "nodes/declared/call.h"

/* Compares @state with the one that was @restored from its snapshot, whose
 * indexes were made from the rows. Returns NULL, or how they differ. */
char *state_checks_snapshot(const CallState *state, const CallState *restored);

typedef Outcome (*StateChecksRun)(CallState *state,
                                  const CatalogOperation *operation,
                                  const Envelope *envelope);
/* Calls @run twice: without the rows of other tenants, which is taken back, and
 * then with them. Returns the second outcome in @outcome. Returns NULL, or how
 * the two differ. */
char *state_checks_tenant(CallState *state, StateChecksRun run,
                          const CatalogOperation *operation,
                          const Envelope *envelope, Outcome *outcome);

#endif
