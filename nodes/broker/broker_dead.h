/* SPDX-License-Identifier: Apache-2.0 */
/* Dead letters. A message is done in its own topic only when its copy is
 * applied in the other, so a crash can double a dead letter but not lose it. */
#ifndef SEEDBED_BROKER_DEAD_H
#define SEEDBED_BROKER_DEAD_H

#include "nodes/broker/broker.h"

/* Moves the dead messages of @group, as far as there is room for them. */
void broker_dead_bury(BrokerGroup *group);

#endif
