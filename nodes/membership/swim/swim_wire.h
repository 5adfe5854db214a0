/* SPDX-License-Identifier: Apache-2.0 */
/* Packs and unpacks the messages of proto/swim.proto, which explains them. */
#ifndef SEEDBED_SWIM_WIRE_H
#define SEEDBED_SWIM_WIRE_H

#include "nodes/effects.h"
#include "nodes/probes.h"

/* So many updates always fit into a datagram. */
#define SWIM_WIRE_UPDATES_MAX 2048u

typedef enum SwimKind {
    SWIM_PING = 1,
    SWIM_ACK,
    SWIM_PING_REQUEST,
    SWIM_NACK,
    SWIM_GOSSIP,
    SWIM_EXCHANGE,
    SWIM_EXCHANGE_REPLY,
} SwimKind;

typedef struct SwimUpdate {
    uint32_t incarnation, metadata;
    uint16_t member, address, accuser;
    uint16_t state; /* a ProbeView */
} SwimUpdate;

typedef struct SwimMessage {
    SwimKind kind;
    uint32_t sequence;
    NodeId node;
    unsigned update_count;
    const SwimUpdate *updates;
} SwimMessage;

/* Returns the bytes of @message, in memory of effects_alloc(). */
Slice swim_wire_encode(const SwimMessage *message, Effects *fx);
/* Returns false if @bytes are malformed or damaged. The updates are stored in
 * @room; those about nodes above @node_count are left out. */
bool swim_wire_decode(Slice bytes, unsigned node_count, SwimMessage *message,
                      SwimUpdate room[SWIM_WIRE_UPDATES_MAX]);

static inline bool
swim_wire_is_exchange(SwimKind kind)
{
    return kind == SWIM_EXCHANGE || kind == SWIM_EXCHANGE_REPLY;
}

/* Returns true if the member belongs to the group: it is alive or suspect. */
static inline bool
swim_wire_is_live(const SwimUpdate *update)
{
    return update->state == PROBE_VIEW_ALIVE ||
           update->state == PROBE_VIEW_SUSPECT;
}

/* Returns true if @update gives @node another name than @name, and does not say
 * that it has left. */
static inline bool
swim_wire_is_old_name(const SwimUpdate *update, NodeId node, NodeId name)
{
    return update->address == node && update->member != name &&
           update->state != PROBE_VIEW_LEFT;
}

#endif
