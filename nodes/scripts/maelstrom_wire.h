/* SPDX-License-Identifier: Apache-2.0 */
/* Maelstrom's messages in a simulation. Each is one datagram with the JSON
 * {"src": ..., "dest": ..., "body": {...}}.
 *
 * Maelstrom counts nodes from 0. So the last node of the cluster is called n0,
 * and the others keep their names. The first client receives for c0, c1 and so
 * on, and the last client for the services. */
#ifndef SEEDBED_MAELSTROM_WIRE_H
#define SEEDBED_MAELSTROM_WIRE_H

#include "nodes/node.h"

enum {
    CHANNEL_MAELSTROM_SERVERS = 17, /* between nodes and services */
    CHANNEL_MAELSTROM_CLIENTS = 18, /* src or dest is a client */
};

#define MAELSTROM_WIRE_MAX (16u << 20) /* bytes of a message */

static inline bool
maelstrom_wire_is(Channel channel)
{
    return channel == CHANNEL_MAELSTROM_SERVERS ||
           channel == CHANNEL_MAELSTROM_CLIENTS;
}

/* Returns true if @input is such a message. */
static inline bool
maelstrom_wire_brings(const Input *input)
{
    return input->kind == INPUT_MESSAGE &&
           !link_is_stream(input->message.link) &&
           maelstrom_wire_is(input->message.channel);
}

/* Returns the most bytes of a simulated datagram on any @channel. */
static inline unsigned
maelstrom_wire_datagram_max(Channel channel)
{
    return maelstrom_wire_is(channel) ? MAELSTROM_WIRE_MAX : DATAGRAM_MAX;
}

#endif
