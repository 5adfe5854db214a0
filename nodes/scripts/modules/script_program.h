/* SPDX-License-Identifier: Apache-2.0 */
/* The program `script`: a Lua script with all built-in modules. */
#ifndef SEEDBED_SCRIPT_PROGRAM_H
#define SEEDBED_SCRIPT_PROGRAM_H

#include "nodes/node.h"

extern const NodeProgram script_program;

#endif
