/* SPDX-License-Identifier: Apache-2.0 */
/* Translates the user's settings into a configuration of the live host. */
#ifndef SEEDBED_MYCELIUM_CONFIG_H
#define SEEDBED_MYCELIUM_CONFIG_H

#include "nodes/live/live.h"

const NodeProgram *mycelium_config_program(void);
/* Returns a configuration that the host and the broker accept, which the caller
 * owns. @lines must be empty, and gets it in the format of seedbed-node(1).
 * Returns NULL after a mistake; then @error names the user's line and key. */
LiveConfig *mycelium_config_parse(const char *path, const char *text,
                                  char *const *environment, GString *lines,
                                  GError **error);

#endif
