/* SPDX-License-Identifier: Apache-2.0 */
/* Judges the setting `expect` of consumers: how many messages of each topic a
 * consumer takes. */
#ifndef SEEDBED_QUOTA_H
#define SEEDBED_QUOTA_H

#include "sim/companion/companion.h"

extern const Companion quota_companion;

#endif
