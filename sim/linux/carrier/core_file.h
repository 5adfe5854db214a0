/* SPDX-License-Identifier: Apache-2.0 */
/* Looks into a process that the kernel of sim/linux/kernel shows, through
 * /proc. */
#ifndef SEEDBED_CORE_FILE_H
#define SEEDBED_CORE_FILE_H

#include <sys/types.h>

#include "sim/linux/kernel/mailbox.h"

/* Fills in @view->place for its first thread. @pid is the real process. */
void core_file_name_place(pid_t pid, MailboxView *view);
/* Fills in @view->place with the innermost function of the user, or "". */
void core_file_name_caller(pid_t pid, MailboxView *view);
/* Writes the files `core` and `program` into @folder, and links to the
 * libraries. After an error there is no `core`. */
void core_file_write(pid_t pid, const MailboxView *view, const char *folder);
/* Writes commands for gdb to @file, which load the symbols of all programs and
 * libraries that the real process @pid has mapped. */
void core_file_list_symbols(pid_t pid, int file);

/* If a signal has hit a library, MailboxView.place ends with this text and the
 * innermost function of the user. */
#define CORE_FILE_CALLER ", called from "

#endif
