/* SPDX-License-Identifier: Apache-2.0 */
/* The facts that a broker states for traces and charts.
 *
 *     PROBE_BROKER_SERVING  it begins or ends serving clients. After the
 *                           beginning, it states all its groups again
 *     PROBE_BROKER_TOPIC    it creates or recovers the topic in the payload
 *     PROBE_BROKER_GROUP    a BrokerGroupEvent. `client` joins, leaves or owns
 *                           the group, with the broker's `connection` number
 *     PROBE_BROKER_DEAD     it makes dead letters of these offsets
 *     PROBE_BROKER_ENTRY    it proposes or applies an entry of Raft, whose
 *                           TopicRecord is the payload
 *
 * The payload of GROUP and DEAD is the topic, a space and the group. The name
 * of a private group is empty. */
#ifndef SEEDBED_BROKER_FACTS_H
#define SEEDBED_BROKER_FACTS_H

#include "nodes/broker/broker.h"

typedef enum BrokerGroupEvent {
    BROKER_GROUP_BACKLOG,
    BROKER_GROUP_JOINED,
    BROKER_GROUP_LEFT, /* this ends a private group */
    BROKER_GROUP_DELETED,
} BrokerGroupEvent;

void broker_facts_serving(Broker *broker);
void broker_facts_topic(const BrokerTopic *topic);
/* @client may be NULL. */
void broker_facts_group(BrokerGroup *group, const BrokerClient *client,
                        BrokerGroupEvent event);
/* States the backlog of @group if it has changed. */
void broker_facts_backlog(BrokerGroup *group);
void broker_facts_dead(const BrokerGroup *group, uint64_t offset,
                       uint64_t count);
void broker_facts_entry(Broker *broker, uint64_t index, bool applied,
                        Slice record);

#endif
