/* SPDX-License-Identifier: Apache-2.0 */
/* What this kernel knows about each host of the simulation. */
#ifndef SEEDBED_HOST_TABLE_H
#define SEEDBED_HOST_TABLE_H

#include "sim/linux/network/ip.h"

/* Returns true if @host shares a network with this one. */
bool host_table_reaches(NodeId host);
/* Returns true if @host is in the network `host`. */
bool host_table_is_outside(NodeId host);

#endif
