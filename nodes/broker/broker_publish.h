/* SPDX-License-Identifier: Apache-2.0 */
/* Accepts or refuses the messages of a producer. */
#ifndef SEEDBED_BROKER_PUBLISH_H
#define SEEDBED_BROKER_PUBLISH_H

#include "nodes/broker/broker.h"

/* Returns what is wrong with a PUBLISH as a whole, or NULL. */
const char *broker_publish_mistake(const BrokerPacket *packet);
/* Takes messages off a valid PUBLISH that came at the time @received. Returns
 * NULL if it is done, or else the topic that the rest has to wait for. */
BrokerTopic *broker_publish(BrokerClient *client, BrokerPacket *packet,
                            SimTime received);

#endif
