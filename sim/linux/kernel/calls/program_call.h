/* SPDX-License-Identifier: Apache-2.0 */
/* Calls functions of the program, in the current thread, at the end of its
 * system call. That changes the run, so it is only for discarded branches. */
#ifndef SEEDBED_PROGRAM_CALL_H
#define SEEDBED_PROGRAM_CALL_H

/* Returns the address of a function that a mapped file exports, or 0. */
long program_call_find(const char *name);
/* Returns the result of @function. The @arguments may point to the kernel's
 * memory. Leaves with user_fail() if @function is 0. */
long program_call(long function, const long arguments[4]);
/* Call it at each entry. It does not return if such a function has ended. */
void program_call_catch(void);

#endif
