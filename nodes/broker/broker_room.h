/* SPDX-License-Identifier: Apache-2.0 */
/* Whether a topic has room for more messages, and what happens if not. */
#ifndef SEEDBED_BROKER_ROOM_H
#define SEEDBED_BROKER_ROOM_H

#include "nodes/broker/broker.h"

typedef struct BrokerRoom {
    uint64_t count; /* so many messages fit now */
    /* If none does: why they are refused, or NULL if they have to wait. */
    const char *refusal;
    BrokerStatus status;
} BrokerRoom;

/* Asks for room for @count messages. This may drop old
 * messages, and then wakes the topic. */
BrokerRoom broker_room(BrokerTopic *topic, uint64_t count);
/* Returns the messages as buffer_size counts them. */
uint64_t broker_room_backlog(const BrokerTopic *topic);
/* Returns why @topic is full, or NULL. */
const char *broker_room_why_full(const BrokerTopic *topic);
/* Returns true if the next batch goes to a scratch journal. */
bool broker_room_spills(const BrokerTopic *topic);
/* Returns the bytes that retention should free, so that it does not fill up. */
uint64_t broker_room_shortage(const BrokerTopic *topic);

#endif
