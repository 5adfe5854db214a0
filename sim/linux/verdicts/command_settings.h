/* SPDX-License-Identifier: Apache-2.0 */
/* The settings of the kernel (sim/linux/kernel/README.md) for a host of a
 * scenario. */
#ifndef SEEDBED_COMMAND_SETTINGS_H
#define SEEDBED_COMMAND_SETTINGS_H

#include "sim/scenario/scenario.h"

/* Returns the settings of host @id, which runs @text. @config has "NAME=VALUE"
 * lines that replace or add to its variables. The caller owns the array and
 * its texts. Unless @image is NULL, it replaces the host's own. @state is
 * the host's byte of Mailbox.hosts, or 0. */
GPtrArray *command_settings_new(const Scenario *scenario, NodeId id,
                                const char *text, const char *config,
                                const char *image, unsigned state);
unsigned command_settings_host_count(const Scenario *scenario);

#endif
