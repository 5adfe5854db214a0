/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the Linux programs of a node from using up the real machine's memory.
 * It looks in real time, so its findings can only make a run unknown. */
#ifndef SEEDBED_MEMORY_GUARD_H
#define SEEDBED_MEMORY_GUARD_H

#include <stdint.h>
#include <sys/types.h>

#define MEMORY_GUARD_PERIOD_US 100000L

/* All zero is a new guard. */
typedef struct MemoryGuard {
    int64_t due_us;
    unsigned looks;     /* since the group was last measured */
    uint64_t available; /* the most that the machine had in those looks */
} MemoryGuard;

/* If Linux runs out of memory, it will kill @process or its children first. */
void memory_guard_offer(pid_t process);
/* Returns NULL, or a static text that says why the process group @group must
 * end. The scenario gives it @memory bytes, or 0. Call it at least once
 * in each period; further calls only read the clock. */
const char *memory_guard_check(MemoryGuard *guard, pid_t group,
                               uint64_t memory);

#endif
