/* SPDX-License-Identifier: Apache-2.0 */
/* Judges the setting `expect` of consumers: how many messages of each topic a
 * consumer takes. */
#ifndef SEEDBED_CONSUMER_EXPECT_H
#define SEEDBED_CONSUMER_EXPECT_H

#include "sim/companion/companion.h"

extern const Companion quota_companion;

#endif
