/* SPDX-License-Identifier: Apache-2.0 */
/* The inputs that a node has had since its start, in a temporary file. With
 * them, a new process gets to the same state. */
#ifndef SEEDBED_INPUT_LOG_H
#define SEEDBED_INPUT_LOG_H

#include <glib.h>

#include "sim/linux/kernel/mailbox.h"

typedef struct InputLog InputLog;

InputLog *input_log_new(void);
void input_log_free(InputLog *log);
/* Adds the input that is in @mailbox, and has @size bytes. Returns false if
 * the log is beyond its limit. An error of the file shows only at a rewind, so
 * that it cannot change a run in silence. */
bool input_log_add(InputLog *log, const Mailbox *mailbox, size_t size);
/* Notes that a snapshot has had all inputs so far. */
void input_log_note_snapshot(InputLog *log);
/* Lets input_log_read() begin with the first input, or with the first one after
 * that snapshot. Returns the number of inputs from there on, or 0 if they could
 * not all be kept. */
uint64_t input_log_rewind(InputLog *log, bool to_snapshot);
/* Puts the next input into @mailbox. Returns false after an error, or if the
 * step whose effects are in @mailbox has made other calls than the first time.
 * Read all inputs before you add one. */
bool input_log_read(InputLog *log, Mailbox *mailbox);
/* Call it before each fork whose child uses the log. It drops what an earlier
 * child has added. */
void input_log_settle(InputLog *log);

#endif
