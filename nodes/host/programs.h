/* SPDX-License-Identifier: Apache-2.0 */
/* Finds node programs: built-in ones by name, others in shared objects. */
#ifndef SEEDBED_PROGRAMS_H
#define SEEDBED_PROGRAMS_H

#include "nodes/node.h"

/* Returns the built-in program @name. If @name contains a '/', it is the path
 * of a shared object: returns the program that it exports, and keeps it loaded.
 * On an error, returns NULL and writes one line to @error. */
const NodeProgram *programs_find(const char *name, char *error,
                                 size_t error_size);
/* Like programs_find(), with the advice that fits a live node. */
const NodeProgram *programs_find_live(const char *name, char *error,
                                      size_t error_size);
/* Returns the built-in program with this number, from 0 on, or NULL after the
 * last. */
const NodeProgram *programs_builtin(unsigned number);
/* Returns false if the program @name certainly never reads the wall clock. */
bool programs_may_read_wall_clock(const char *name);
/* Returns false if it certainly has no code of @protocol (BugRow.protocol). */
bool programs_may_run(const char *name, const char *protocol);
/* Returns true if @name is a built-in program whose nodes must belong to the
 * cluster. */
bool programs_needs_cluster(const char *name);
/* Returns the default of a live node's stop_timeout, in seconds. */
unsigned programs_stop_timeout(const char *name);

/* Returns why g_module_open() did not load @path, as one line. The caller owns
 * it. */
char *programs_load_error(const char *path);

/* Returns why make() refused its settings, as one line. @text is the buffer of
 * @size bytes that make() got. It is changed. */
const char *programs_refusal(char *text, size_t size);

#endif
