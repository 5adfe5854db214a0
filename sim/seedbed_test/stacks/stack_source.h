/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the user's frames, their text, and their files in the repository. */
#ifndef SEEDBED_STACK_SOURCE_H
#define SEEDBED_STACK_SOURCE_H

#include "sim/engine/world.h"

/* Returns JSON like stacks_ask(). The @frames are those of stack_wire.h, from
 * @host. A fourth field is a pattern that the source matches up to the frame's
 * line; if it begins with "-", the frame is of a library. */
char *stack_source_json(World *world, const Scenario *scenario, NodeId host,
                        const char *frames);

#endif
