/* SPDX-License-Identifier: Apache-2.0 */
/* Removes acknowledged messages by size and age, and forgets silent
 * producers. */
#ifndef SEEDBED_BROKER_RETENTION_H
#define SEEDBED_BROKER_RETENTION_H

#include "nodes/broker/broker.h"

void broker_retention(BrokerTopic *topic);

#endif
