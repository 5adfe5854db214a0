/* SPDX-License-Identifier: Apache-2.0 */
/* Replaces a syscall instruction that is often used with a jump into the
 * kernel, which saves a real signal. Registers, stack, virtual time and counted
 * work are the same either way. Only a program that reads its own code can
 * tell. */
#ifndef SEEDBED_CALL_SITE_H
#define SEEDBED_CALL_SITE_H

#include "sim/linux/kernel/base/thread.h"

/* Counts a signal from the instruction at @address, and may replace it. The
 * jump then comes to @entry, with the number of the site in rcx. */
void call_site_count(uintptr_t address, void (*entry)(void));
/* Returns the address of the instruction of the site with @number. */
uintptr_t call_site_address(unsigned number);
/* Returns the address of the site whose jump leads through @address, or 0. */
uintptr_t call_site_origin(uintptr_t address);
/* @bytes is a copy of the instruction at @address. Restores it in the copy. */
void call_site_hide(uintptr_t address, uint8_t *bytes);
/* Call it before a range is mapped, unmapped, moved, emptied or protected. If
 * any jump uses the range, all sites get their instructions back. */
void call_site_avoid(uintptr_t start, size_t size);

#endif
