/* SPDX-License-Identifier: Apache-2.0 */
/* The rules of the experiment `late`: one message is held while all else goes
 * on. */
#ifndef SEEDBED_TRY_LATE_H
#define SEEDBED_TRY_LATE_H

#include "sim/seedbed_test/tries/judge/try_case.h"

#define TRY_LATE_TOO_SLOW                                                      \
    "a time-out ends the hold before the job is done; if the fix sleeps, "     \
    "remove that, or else raise the time-out"

#endif
