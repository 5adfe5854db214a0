/* SPDX-License-Identifier: Apache-2.0 */
/* The companion of the client program cluster-steps. */
#ifndef SEEDBED_STEPS_COMPANION_H
#define SEEDBED_STEPS_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion jury_companion;

#endif
