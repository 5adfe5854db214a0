/* SPDX-License-Identifier: Apache-2.0 */
/* The node program "cluster": the roster and the key-value store on one log,
 * the node's agent, and SWIM. */
#ifndef SEEDBED_ROSTER_PROGRAM_H
#define SEEDBED_ROSTER_PROGRAM_H

#include "nodes/node.h"

extern const NodeProgram roster_program;

#endif
