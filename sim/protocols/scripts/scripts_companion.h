/* SPDX-License-Identifier: Apache-2.0 */
/* What the simulator knows about scripts (nodes/scripts). */
#ifndef SEEDBED_SCRIPTS_COMPANION_H
#define SEEDBED_SCRIPTS_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion scripts_companion;

#endif
