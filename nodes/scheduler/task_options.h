/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a task from the words of `seedbed-cluster submit`. */
#ifndef SEEDBED_TASK_OPTIONS_H
#define SEEDBED_TASK_OPTIONS_H

#include "nodes/scheduler/task_wire.h"

/* @words, which end with NULL, are options and then the command. Returns a spec
 * that the caller frees, or NULL with one line in @error. Without --from, the
 * submitter is 0. */
TaskSpec *task_options_read(char **words, char *error, size_t error_size);
/* Returns true if the option @word takes no value. */
bool task_options_is_flag(const char *word);

#endif
