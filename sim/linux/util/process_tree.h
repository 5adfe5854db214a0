/* SPDX-License-Identifier: Apache-2.0 */
/* What living processes use of the real machine, according to /proc. */
#ifndef SEEDBED_PROCESS_TREE_H
#define SEEDBED_PROCESS_TREE_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Returns the CPU time of @root and all processes that the first threads have
 * started, and so on, with that of the children which they have reaped. */
uint64_t process_tree_cpu_ns(pid_t root);
/* Returns the memory of that tree, as process_tree_group_bytes() counts it.
 * Mapped files in memory count once more for each of their @copies. */
uint64_t process_tree_bytes(pid_t root, bool divided, unsigned copies);
/* Returns the machine's memory, or less if a cgroup limits this process. */
uint64_t process_tree_memory_max(void);
/* Returns the bytes that the machine can give without swapping. */
uint64_t process_tree_memory_available(void);
/* Returns the memory, swap and page tables of the process group @group. A
 * shared page counts once for each process, unless @divided, which is slow. */
uint64_t process_tree_group_bytes(pid_t group, bool divided);

#endif
