/* SPDX-License-Identifier: Apache-2.0 */
/* The settings that tell a kernel the names, addresses and ports of all
 * hosts. */
#ifndef SEEDBED_COMMAND_NETWORK_H
#define SEEDBED_COMMAND_NETWORK_H

#include "sim/scenario/scenario.h"

/* These return the default host name and the address of host @id. The caller
 * owns the text. @state is the host's byte of Mailbox.hosts, or 0. */
char *command_network_name(const Scenario *scenario, NodeId id);
char *command_network_address(NodeId id, unsigned state);
/* Adds the settings for the kernel of @self. */
void command_network_add(GPtrArray *settings, const Scenario *scenario,
                         NodeId self, unsigned state);

#endif
