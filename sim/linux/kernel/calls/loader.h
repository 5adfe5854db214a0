/* SPDX-License-Identifier: Apache-2.0 */
/* Replaces the program of the current process, as execve() does. */
#ifndef SEEDBED_LOADER_H
#define SEEDBED_LOADER_H

#include "sim/linux/kernel/base/descriptor.h"

/* Returns a negative errno value, or 0: then the thread's registers are those
 * of the new program. The lists are in the memory of the program or of the
 * kernel. */
long loader_run(const char *path, char *const *arguments,
                char *const *variables);

#endif
