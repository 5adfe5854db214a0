/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the simulator what the current process has asked for in vain, so that
 * the summary of a failed run can name it. Programs and digests see nothing of
 * this. */
#ifndef SEEDBED_REFUSAL_H
#define SEEDBED_REFUSAL_H

#include "sim/linux/kernel/base/base.h"

/* For a request that Linux would have allowed. Returns -@error, which is the
 * error of a Linux without the feature. The text names the request, such as
 * "the command 1036 of fcntl()". */
PRINTF(2) long refusal_error(int error, const char *format, ...);
/* MailboxRefusal says what the text is. No thread has to run. */
PRINTF(2) void refusal_note(MailboxRefusal kind, const char *format, ...);
/* If the missing @path is the socket of a container engine, notes that and
 * returns true. */
bool refusal_engine(const char *path);

#endif
