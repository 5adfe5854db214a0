/* SPDX-License-Identifier: Apache-2.0 */
/* The companion of nodes/membership/swim. */
#ifndef SEEDBED_SWIM_COMPANION_H
#define SEEDBED_SWIM_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion swim_companion;

#endif
