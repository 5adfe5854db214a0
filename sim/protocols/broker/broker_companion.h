/* SPDX-License-Identifier: Apache-2.0 */
/* The companion of nodes/broker. */
#ifndef SEEDBED_BROKER_COMPANION_H
#define SEEDBED_BROKER_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion broker_companion;

#endif
