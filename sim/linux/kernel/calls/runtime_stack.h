/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the runtime of a sending thread for its stack (stack_wire.h). */
#ifndef SEEDBED_RUNTIME_STACK_H
#define SEEDBED_RUNTIME_STACK_H

/* Returns the result of the system call if it writes a stack, and else 0. */
long runtime_stack_before(long number, const long *arguments);
void runtime_stack_after(long number, const long *arguments, long result);

#endif
