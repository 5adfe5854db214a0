/* SPDX-License-Identifier: Apache-2.0 */
/* Runs a program that needs the whole ControlSetup: seedbed-node, which
 * switches planted bugs on. Not installed; child.h has the interface for all
 * others. */
#ifndef SEEDBED_CHILD_SETUP_H
#define SEEDBED_CHILD_SETUP_H

#include "nodes/host/control.h"

/* Returns the program that @setup names, or NULL with one line in @error. */
typedef const NodeProgram *(*ChildSetup)(const ControlSetup *setup, char *error,
                                         size_t error_size);
int child_run_setup(ChildSetup find);

/* The step() of the program that this process runs. Only gdb reads it, to stop
 * there (sim/carriers/debugger.c). */
extern void (*volatile child_step_function)(void *node, const Input *input,
                                            Effects *fx);

#endif
