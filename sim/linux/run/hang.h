/* SPDX-License-Identifier: Apache-2.0 */
/* Says what Linux programs wait for when their run ends, and since which
 * fault. */
#ifndef SEEDBED_HANG_H
#define SEEDBED_HANG_H

#include "sim/linux/run/explanation.h"

typedef struct Hang Hang;

/* Borrows @explanation. The caller owns the result. */
Hang *hang_new(const Explanation *explanation);
void hang_free(Hang *self);
void hang_observe(Hang *self, const Record *record);
/* Explains the waits of @stuck and of the hosts that it waits for. Of other
 * hosts, and if @stuck is 0, it names only connections that have lost their
 * other end. No program runs afterwards. */
void hang_explain(Hang *self, World *world, NodeId stuck,
                  ExplanationText *result);

#endif
