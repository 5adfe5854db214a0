/* SPDX-License-Identifier: Apache-2.0 */
/* Deleting a named group from a topic, or from all topics of a pattern. */
#ifndef SEEDBED_BROKER_DELETE_H
#define SEEDBED_BROKER_DELETE_H

#include "nodes/broker/broker.h"

/* Handles DELETE, or postpones it. Returns NULL, or a topic that the packet has
 * to wait for. */
BrokerTopic *broker_delete(BrokerClient *client, const BrokerPacket *packet);

#endif
