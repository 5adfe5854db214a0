/* SPDX-License-Identifier: Apache-2.0 */
/* Answers to a client. They leave in their order, each when the records that it
 * reports are as safe as it says. */
#ifndef SEEDBED_BROKER_REPLY_H
#define SEEDBED_BROKER_REPLY_H

#include "nodes/broker/broker.h"

/* Queues a copy of @packet, which has no `topic` and no `name`. */
void broker_reply(BrokerClient *client, const BrokerPacket *packet);
/* Later answers wait until @topic has applied what is proposed now. */
void broker_reply_await(BrokerClient *client, BrokerTopic *topic);
/* Queues a CONFIRM, which waits until what is proposed now has reached its
 * level. The messages came at the time @received. */
void broker_reply_confirm(BrokerClient *client, BrokerTopic *topic,
                          const BrokerPacket *packet, SimTime received);

/* Sends the answers that need not wait. */
void broker_reply_flush(BrokerClient *client);
void broker_reply_discard(BrokerClient *client);
/* Returns the topic that the next answer waits for, or NULL. */
const BrokerTopic *broker_reply_awaited(BrokerClient *client);

#endif
