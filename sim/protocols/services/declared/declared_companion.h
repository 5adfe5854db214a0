/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SEEDBED_DECLARED_COMPANION_H
#define SEEDBED_DECLARED_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion declared_companion;

#endif
