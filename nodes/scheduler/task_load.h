/* SPDX-License-Identifier: Apache-2.0 */
/* A client program for simulations: it submits random tasks. */
#ifndef SEEDBED_TASK_LOAD_H
#define SEEDBED_TASK_LOAD_H

#include "nodes/node.h"

extern const NodeProgram task_load_program;

#endif
