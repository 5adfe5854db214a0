/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SEEDBED_KV_COMPANION_H
#define SEEDBED_KV_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion kv_companion;

#endif
