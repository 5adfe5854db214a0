/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the counts of programs that were built for coverage, with gcc or
 * clang. Their libraries write them in exit(), but runs end with _exit() or a
 * signal. */
#ifndef SEEDBED_LINE_COUNTS_H
#define SEEDBED_LINE_COUNTS_H

#include <stdbool.h>

/* Notes the loaded shared object @path if it was built for coverage. It must
 * stay loaded. */
void line_counts_watch(const char *path);
/* Returns true if this program or a noted object was built for coverage. */
bool line_counts_exist(void);
/* Writes the counts. This runs the destructors of the noted objects, so the
 * process must end afterwards. It is not async-signal-safe. */
void line_counts_write(void);

#endif
