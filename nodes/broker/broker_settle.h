/* SPDX-License-Identifier: Apache-2.0 */
/* The messages that a consumer holds, until it acknowledges them or fails. */
#ifndef SEEDBED_BROKER_SETTLE_H
#define SEEDBED_BROKER_SETTLE_H

#include "nodes/broker/broker.h"

/* @client now holds @run, which has its latest tags. */
void broker_settle_hold(BrokerClient *client, BrokerGroup *group,
                        BrokerRun run);
/* Handles SETTLE. */
void broker_settle(BrokerClient *client, const BrokerPacket *packet);
/* Takes back what it has held for too long. */
void broker_settle_expire(BrokerClient *client);
/* Handles RESUME. */
void broker_settle_resume(BrokerClient *client, uint64_t tag);
/* Takes back the oldest message of a closed client. Its application has seen no
 * tag after @seen. */
void broker_settle_abandon(BrokerClient *client, uint64_t seen);
/* Takes back the next run after broker_settle_abandon(). Returns false if
 * @client holds none. */
bool broker_settle_take_back(BrokerClient *client);
/* Returns true if @client has an unsettled message of @group. */
bool broker_settle_holds(const BrokerClient *client, const BrokerGroup *group);
/* Forgets the messages of @group that @client holds. */
void broker_settle_drop(BrokerClient *client, const BrokerGroup *group);
/* Appends the oldest messages that @client holds to @text. */
void broker_settle_inspect(const BrokerClient *client, GString *text);

#endif
