/* SPDX-License-Identifier: Apache-2.0 */
/* Reports a crash of this process: signal, failed assertion and backtrace. The
 * handler has its own stack. Then the process dies of that signal. */
#ifndef SEEDBED_FATAL_H
#define SEEDBED_FATAL_H

#include <stdbool.h>

/* Stands for the assertion in a report if fatal_lacks_memory(). */
#define FATAL_NO_MEMORY "got no more real memory"

/* Makes SIGSEGV, SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS and SIGXCPU
 * call @report once, which must be async-signal-safe. Then the process dies of
 * the signal, without a core file. Call it once in a process. */
void fatal_install(void (*report)(int signal));
/* Loads in advance what fatal_install() needs. Useful for a process that forks
 * often. */
void fatal_prepare(void);
/* Gives the calling thread its alternate stack. fatal_install() does this for
 * its own thread. */
void fatal_thread(void);
/* For a report. Writes the text of the failed assertion (g_assert, assert, the
 * C library's own checks) to @fd; it may be empty. Then writes the caller's
 * frames, innermost first, one line each: "OBJECT(+0xADDRESS)". The address is
 * relative to the file, so it does not depend on where the file was loaded. */
void fatal_describe(int fd);
/* Lets fatal_lacks_memory() see the failed allocations of GLib, and drops
 * GLib's message about them. fatal_install() does this, too. */
void fatal_watch_glib(void);
/* For the handler of a fatal signal. Returns true if an allocation has just
 * failed because memory is short, and not because its size was absurd. */
bool fatal_lacks_memory(void);

#endif
