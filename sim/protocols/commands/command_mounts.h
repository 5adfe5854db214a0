/* SPDX-License-Identifier: Apache-2.0 */
/* The kernel's settings for `mounts`, `volumes`, `share` and `copy`. */
#ifndef SEEDBED_COMMAND_MOUNTS_H
#define SEEDBED_COMMAND_MOUNTS_H

#include "sim/scenario/scenario.h"

void command_mounts_add(GPtrArray *settings, const Scenario *scenario,
                        const ScenarioCommand *command);

#endif
