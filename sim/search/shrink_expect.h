/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of `expect` in a run that is shrunk. They were written for the whole
 * scenario, so even a correct program may miss them in a smaller run. */
#ifndef SEEDBED_SHRINK_EXPECT_H
#define SEEDBED_SHRINK_EXPECT_H

#include "sim/run/run_folder.h"

/* Returns true if @check is a key of `expect` that is judged at the end. */
bool shrink_expect_at_end(const char *check);
/* Returns true if @check is a key of `expect` with a deadline of its own. */
bool shrink_expect_has_deadline(const char *check);
/* Removes all expectations except the one that failed in @folder. Invariants
 * and the history are still judged if the run has data for them. With @loosely,
 * all lines of expect.criteria count as one expectation. */
void shrink_expect_narrow(Expect *expect, const RunFolder *folder,
                          bool loosely);

#endif
