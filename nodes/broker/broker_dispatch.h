/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the ready messages of a group to its members. */
#ifndef SEEDBED_BROKER_DISPATCH_H
#define SEEDBED_BROKER_DISPATCH_H

#include "nodes/broker/broker.h"

/* Delivers the ready messages of @group. If it has to stop early, it wakes the
 * group again. */
void broker_dispatch(BrokerGroup *group);
/* Lets the groups in which @client has stalled deliver, while it takes more. */
void broker_dispatch_feed(BrokerClient *client);
/* Sends POSITION to @member. */
void broker_dispatch_tell(BrokerMember *member);

#endif
