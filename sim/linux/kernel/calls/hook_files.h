/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the files of sim/linux/hooks, and loads them into the tests'
 * processes. */
#ifndef SEEDBED_HOOK_FILES_H
#define SEEDBED_HOOK_FILES_H

#include "sim/linux/kernel/base/base.h"

/* Makes the folder /.seedbed, unless it is there. */
void hook_files_show(void);
/* Returns the path of the marks file, or NULL if this host needs no marks. */
const char *hook_files_marks(void);
/* Call it when the current process executes the file @program. @variables has
 * @size bytes of texts. This copies them, and calls @add for each variable that
 * the program gets. */
void hook_files_load(const char *program, const char *variables, size_t size,
                     void (*add)(const char *variable));

#endif
