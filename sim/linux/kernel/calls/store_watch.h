/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the stores to shared mappings of files of the disk, as Linux does: only
 * a dirty page is really writable, and the fault of the first store makes a
 * page dirty. The program does not see that fault, and it takes no virtual
 * time. */
#ifndef SEEDBED_STORE_WATCH_H
#define SEEDBED_STORE_WATCH_H

#include "sim/linux/kernel/calls/areas.h"

/* Returns true if @one shows a file of the disk. */
bool store_watch_covers(const AreasAttachment *one);
/* If @attachment can write to a file of the disk, makes its stores fault. */
void store_watch_protect(AreasAttachment *attachment);
/* Protects the pages of the current process again if some have become clean. */
void store_watch_renew(void);
/* Returns true if the signal came from such a store, which can now be repeated.
 * If the file cannot take the store, changes @info to SIGBUS. */
bool store_watch_signal(siginfo_t *info, const mcontext_t *machine);

#endif
