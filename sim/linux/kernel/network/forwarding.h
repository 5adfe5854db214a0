/* SPDX-License-Identifier: Apache-2.0 */
/* The ports of the machine on which containers would run: the published ones,
 * and those of the programs in the network `host`. These programs find them on
 * their own addresses, and all programs find them on the gateway. Hosts that
 * share a network namespace find each other's listeners in the same way.
 *
 * The sender translates the addresses. So the engine sees ordinary traffic to
 * the host that serves the port. */
#ifndef SEEDBED_FORWARDING_H
#define SEEDBED_FORWARDING_H

#include "sim/linux/kernel/network/ip.h"

/* A packet's addresses and port as its receiver sees them. */
typedef struct Forwarding {
    Ip from, to;
    NodeId host; /* 0: the packet is not forwarded */
    uint16_t port;
} Forwarding;

/* Finds the way of a packet for @port of @to from a socket of @type. Several
 * hosts may have a TCP listener: @refuser is the one that was tried last, or
 * 0. */
Forwarding forwarding_find(int type, Ip to, uint16_t port, NodeId refuser);
/* Returns the published port at @dialled that leads to the UDP @port of @from,
 * or 0. */
uint16_t forwarding_reverse(Ip dialled, Ip from, uint16_t port);
/* Returns true if a published port keeps a socket of @type from this
 * address. */
bool forwarding_occupies(int type, Ip ip, uint16_t port);

#endif
