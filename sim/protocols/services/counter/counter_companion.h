/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SEEDBED_COUNTER_COMPANION_H
#define SEEDBED_COUNTER_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion counter_companion;

#endif
