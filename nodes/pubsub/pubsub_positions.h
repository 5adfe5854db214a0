/* SPDX-License-Identifier: Apache-2.0 */
/* A consumer's position in each topic, with which it resumes. */
#ifndef SEEDBED_PUBSUB_POSITIONS_H
#define SEEDBED_PUBSUB_POSITIONS_H

#include "nodes/broker/broker_packet.h"

typedef struct PubsubPosition {
    char topic[TOPIC_NAME_SIZE];
    uint64_t epoch, floor;
    uint64_t attempt; /* the last connection that has named the topic */
    uint64_t missed;  /* not yet attached to a message */
    uint64_t gone;    /* the broker will deliver no offset below this again */
    GArray *seen;     /* sorted ranges of offsets above the floor */
} PubsubPosition;

typedef struct PubsubPositions {
    GPtrArray *all;
    GHashTable *by_topic;
} PubsubPositions;

void pubsub_positions_init(PubsubPositions *positions);
void pubsub_positions_clear(PubsubPositions *positions);
/* Returns the position for the topic and the epoch of @packet. It is valid as
 * long as @positions. Returns NULL if the name of the topic is invalid. */
PubsubPosition *pubsub_positions_get(PubsubPositions *positions,
                                     const BrokerPacket *packet);
void pubsub_positions_set_floor(PubsubPosition *position, uint64_t floor);
/* Priorities and delays let messages pass the floor, so that they come again
 * after resuming. Returns true if @offset is new. Lowers @count to the number
 * of offsets with the same answer, and remembers these, up to 1024 ranges. */
bool pubsub_positions_see(PubsubPosition *position, uint64_t offset,
                          uint64_t *count);

#endif
