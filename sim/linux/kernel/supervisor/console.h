/* SPDX-License-Identifier: Apache-2.0 */
/* The descriptors with which a command begins. */
#ifndef SEEDBED_CONSOLE_H
#define SEEDBED_CONSOLE_H

#include "sim/linux/kernel/base/descriptor.h"

/* Gives @process standard input, and the descriptors of MailboxOutput. Each
 * line that is written to them becomes a probe. With the setting "maelstrom",
 * standard input is a pipe that begins with its value; else it is empty. */
void console_open(Process *process);
/* Appends @bytes to standard input, if that is an open pipe. */
void console_feed(Slice bytes);
/* The process to which the setting "stdin_open" applies. */
extern int console_reader;

#endif
