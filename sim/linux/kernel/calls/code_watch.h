/* SPDX-License-Identifier: Apache-2.0 */
/* Disarms the instructions of sim/linux/kernel/opcode.h before a program
 * executes them. None of this takes virtual time. */
#ifndef SEEDBED_CODE_WATCH_H
#define SEEDBED_CODE_WATCH_H

#include "sim/linux/kernel/base/thread.h"

/* Call these when a range has been mapped, or has got another protection. @real
 * is the descriptor of the mapped file, or -1. */
void code_watch_map(uintptr_t start, size_t size, int protection, bool shared,
                    int real, off_t offset);
void code_watch_protect(uintptr_t start, size_t size, int protection);
/* Call it when a range gets the bytes of its file again. */
void code_watch_discard(uintptr_t start, size_t size);
/* Call the first before mremap(), and give its result to the second. */
unsigned code_watch_before_move(uintptr_t start, size_t size);
void code_watch_after_move(uintptr_t start, size_t size, unsigned sets);

typedef enum WatchSignal {
    WATCH_FOREIGN, /* the watch has not caused the signal */
    WATCH_GO_ON,
    WATCH_BARRED, /* the thread needs a copy of its code, or a single step */
} WatchSignal;

/* Sees each real signal of a program first. */
WatchSignal code_watch_signal(const siginfo_t *info, mcontext_t *machine);
/* Lets the thread execute one instruction in the barred page of @address. */
void code_watch_step(uintptr_t address, mcontext_t *machine);
/* Returns true if the watch has made a store of the kernel fail, which can now
 * be repeated. */
bool code_watch_allow_store(const siginfo_t *info);

/* Returns true if the program may execute @address. */
bool code_watch_is_code(uintptr_t address);
/* Returns true if @address has code of a file that no store can change, and is
 * not barred. */
bool code_watch_is_stable(uintptr_t address);
/* Scans the page of @address if need be, for the instruction at @entry. Returns
 * true if areas_change_code() will announce its next change. */
bool code_watch_seal(uintptr_t address, uintptr_t entry);
/* Returns true if a jump to the instruction at @address would disarm it. @bytes
 * has a copy of it, in twice OPCODE_ROOM. */
bool code_watch_will_disarm(uintptr_t address, const uint8_t *bytes);

/* Restores the disarmed byte at @address, and leaves all further instructions
 * of the kind OPCODE_X87 to the real CPU. */
void code_watch_allow_x87(uintptr_t address);

#endif
