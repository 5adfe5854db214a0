/* SPDX-License-Identifier: Apache-2.0 */
/* The frames of eth0, and the search for the host that has an address. */
#ifndef SEEDBED_ETHERNET_H
#define SEEDBED_ETHERNET_H

#include "sim/linux/kernel/network/interface.h"

void ethernet_mac(NodeId host, uint8_t mac[ETH_ALEN]);
/* A frame for a group goes to each other kernel, through the link to it. */
void ethernet_send(const struct ethhdr *head, Slice payload);
/* Sends a packet of IP, as soon as the host that has @to is known. */
void ethernet_send_packet(Ip to, Slice packet);
void ethernet_input(NodeId sender, Slice frame);
/* Handles a message of ICMPv6 if it belongs to neighbour discovery. */
void ethernet_on_discovery(NodeId sender, const IpHeader *header, Slice bytes);
/* Returns the host that has @ip. If that is unknown, begins to ask and returns
 * 0. network_on_neighbour() gets the outcome, and each later change. */
NodeId ethernet_resolve(Ip ip);

#endif
