/* SPDX-License-Identifier: Apache-2.0 */
/* The node program `swim`. */
#ifndef SEEDBED_SWIM_PROGRAM_H
#define SEEDBED_SWIM_PROGRAM_H

#include "nodes/node.h"

extern const NodeProgram swim_program;

#endif
