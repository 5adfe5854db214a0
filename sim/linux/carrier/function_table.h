/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the functions of programs and libraries, and ranks them for the fault
 * stall. */
#ifndef SEEDBED_FUNCTION_TABLE_H
#define SEEDBED_FUNCTION_TABLE_H

#include <sys/types.h>

#include "sim/linux/kernel/mailbox.h"

/* Fills in the result of @request, whose descriptors are those of @pid. A file
 * may be damaged. Any thread may call it. */
void function_table_answer(pid_t pid, MailboxEntries *request);
/* Tells whether the function @name is of its language's own library. */
bool function_table_is_runtime(const char *name);

#endif
