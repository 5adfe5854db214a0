/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the ready messages of a group to its members. */
#ifndef SEEDBED_BROKER_DISPATCH_H
#define SEEDBED_BROKER_DISPATCH_H

#include "nodes/broker/broker.h"

void broker_dispatch(BrokerGroup *group);
/* Sends @client, a member of @group, its first POSITION. */
void broker_dispatch_greet(BrokerGroup *group, const BrokerClient *client);

#endif
