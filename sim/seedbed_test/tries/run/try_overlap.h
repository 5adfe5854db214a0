/* SPDX-License-Identifier: Apache-2.0 */
/* Decides how long the first of two twins is held. */
#ifndef SEEDBED_TRY_OVERLAP_H
#define SEEDBED_TRY_OVERLAP_H

#include "sim/seedbed_test/tries/run/try_watch.h"

/* Call it when the fault has struck. Ends the hold as TryLook.heals says, waits
 * for the second twin up to @until, and notes that as the `retry`. */
void try_overlap_await(TryWatch *watch, SimTime until);

#endif
