/* SPDX-License-Identifier: Apache-2.0 */
/* What living processes use of the real machine, according to /proc. */
#ifndef SEEDBED_PROCESS_TREE_H
#define SEEDBED_PROCESS_TREE_H

#include <stdint.h>
#include <sys/types.h>

typedef struct ProcessTreeUsage {
    uint64_t cpu_ns; /* with that of the children which they have reaped */
    /* Resident, without files on a disk. A page counts once for each process
     * that has it. */
    uint64_t bytes;
} ProcessTreeUsage;

/* Returns the sum for @root and all processes that the first threads have
 * started, and so on. */
ProcessTreeUsage process_tree_usage(pid_t root);
/* Returns the machine's memory, or less if a cgroup limits this process. */
uint64_t process_tree_memory_max(void);

#endif
