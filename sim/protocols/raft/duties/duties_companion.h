/* SPDX-License-Identifier: Apache-2.0 */
/* The duties of replicated services, which a scenario asks for with
 * expect.duties. */
#ifndef SEEDBED_DUTIES_COMPANION_H
#define SEEDBED_DUTIES_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion duties_companion;

#endif
