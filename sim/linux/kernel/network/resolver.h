/* SPDX-License-Identifier: Apache-2.0 */
/* Answers DNS queries for the names of groups and for aliases, as Docker's
 * embedded server does: with all their addresses, in a random order. */
#ifndef SEEDBED_RESOLVER_H
#define SEEDBED_RESOLVER_H

#include "sim/linux/kernel/network/ip.h"

/* Returns true if a datagram from the port @ports[0] to @ports[1] is for the
 * resolver. Call it if no socket has taken the datagram. */
bool resolver_answer(const IpHeader *header, const uint16_t ports[2],
                     Slice query);
/* Notes that a fault has restarted the command. */
void resolver_restart(void);

#endif
