/* SPDX-License-Identifier: Apache-2.0 */
/* Ends a command with one line and an exit code if an allocation fails. GLib
 * would end it with a signal. */
#ifndef SEEDBED_NO_MEMORY_H
#define SEEDBED_NO_MEMORY_H

/* From now on, a failed allocation writes a line with @verb and @advice to
 * standard error, and exits with RUN_INTERNAL. Other fatal errors stay as they
 * are. */
void no_memory_catch(const char *verb, const char *advice);

#endif
