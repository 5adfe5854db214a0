/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about the state that a try leaves. */
#ifndef SEEDBED_TRY_DAMAGE_H
#define SEEDBED_TRY_DAMAGE_H

#include "sim/tries/try_case.h"

/* If a service is @down for good, missing work is only a consequence. */
void try_damage_judge(TryCase *self, bool down);

#endif
