/* SPDX-License-Identifier: Apache-2.0 */
/* What this kernel knows about each host of the simulation. */
#ifndef SEEDBED_HOST_TABLE_H
#define SEEDBED_HOST_TABLE_H

#include "sim/linux/kernel/network/ip.h"

/* Returns true if @host shares a network with this one. */
bool host_table_reaches(NodeId host);
/* Returns true if @host is in the network `host`. */
bool host_table_is_outside(NodeId host);
/* Returns the host whose network namespace @host uses: mostly @host itself. */
NodeId host_table_namespace(NodeId host);
/* Returns the running host behind @host in its network namespace, or 0. The
 * owner of a namespace is the first in this order. */
NodeId host_table_next_guest(NodeId host);
/* Returns true if a guest runs in the network namespace that @host uses. */
bool host_table_shares(NodeId host);
/* Returns true with network.containers. Otherwise no host moves or is down. */
bool host_table_is_live(void);
/* Returns true if the byte of @host in Mailbox.hosts has @bit. */
bool host_table_has(NodeId host, unsigned bit);
/* Returns the first address of IPv4 that @host has now. */
Ip host_table_address(NodeId host);
/* Returns the host whose first address @ip is or may have been, or 0. */
NodeId host_table_owner(Ip ip);
/* Returns true if the owner of @ip has another address now. */
bool host_table_is_stale(Ip ip);

#endif
