/* SPDX-License-Identifier: Apache-2.0 */
/* Owns the real protection of the current process's code, and every change that
 * the kernel makes to its bytes.
 *
 * A watched page (code_watch.h) is either open or sealed. An open page takes
 * stores, but is not really executable. A sealed one takes none, not even
 * through another mapping of its file. It is executable unless it is
 * doubtful. */
#ifndef SEEDBED_CODE_PAGES_H
#define SEEDBED_CODE_PAGES_H

#include "sim/linux/kernel/calls/areas.h"

#define CODE_PAGES_BREAKPOINT "\xcc"

/* Returns the protection of @address as the program sees it. */
int code_pages_protection(uintptr_t address);
/* Gives a range the real protection that follows from the state of its first
 * page, and @also. */
void code_pages_protect(uintptr_t start, size_t size, int also);
/* Opens a range, and the other mappings of its bytes. If it is private, all of
 * it must be watched and have one protection. */
void code_pages_open(uintptr_t start, size_t size);
void code_pages_seal(uintptr_t page, bool doubtful);

/* Returns true if the @size (at most 8) bytes at @address equal @bytes. */
bool code_pages_have(uintptr_t address, const void *bytes, size_t size);
/* Replaces @old with @new. Returns false if other bytes are there, or if the
 * change would reach a disk or another process. */
bool code_pages_patch(uintptr_t address, const void *old, const void *new,
                      size_t size);
/* Disarms the proven sites of @scan (sim/linux/kernel/opcode.h) in a range that
 * has one protection, and begins at @offset of the scanned bytes. Returns false
 * if it cannot be changed. */
bool code_pages_disarm(uintptr_t start, size_t size, size_t offset,
                       const MailboxScan *scan, bool keeps_x87);

#endif
