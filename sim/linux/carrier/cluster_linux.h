/* SPDX-License-Identifier: Apache-2.0 */
/* The carrier of unmodified Linux programs. It starts the kernel of
 * sim/linux/kernel in a process, and hands it the inputs through a mailbox. */
#ifndef SEEDBED_CLUSTER_LINUX_H
#define SEEDBED_CLUSTER_LINUX_H

#include "sim/carriers/carrier.h"

/* Returns a carrier for host @node of @host_count. @settings are the kernel's
 * texts "key=value" (sim/linux/kernel/README.md), with NULL at the end; they
 * are copied. */
Carrier *cluster_linux_new(const CarrierConfig *config, NodeId node,
                           unsigned host_count, const char *const *settings,
                           bool traces_calls, GError **error);
/* Returns NULL if this machine can run Linux programs, or else why not. */
const char *cluster_linux_obstacle(void);
/* Returns false if the real machine has ended a process of any node so far. */
bool cluster_linux_is_intact(void);

#endif
