/* SPDX-License-Identifier: Apache-2.0 */
/* Measuring a group reads all of /proc. So that is rare, unless the machine's
 * available memory falls. */
#include "sim/linux/carrier/memory_guard.h"

#include <glib.h>
#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>

#include "sim/linux/util/process_tree.h"

#define FALL      ((uint64_t)128 << 20)
#define LOOKS_MAX 30u
/* A node may exceed the memory of its scenario by so much. */
#define EXCESS ((uint64_t)8 << 30)
/* The machine is nearly full if less than one such part is available. */
#define RESERVE_PARTS 10u

void
memory_guard_offer(pid_t process)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/oom_score_adj", process);
    FILE *file = fopen(path, "we");

    if (file != NULL) {
        fputs("1000", file);
        fclose(file);
    }
}

/* Dividing the pages of many processes takes seconds, so they must not grow
 * meanwhile. */
static bool
exceeds(pid_t group, uint64_t most)
{
    uint64_t bytes = process_tree_group_bytes(group, false);

    if (bytes > most) {
        kill(-group, SIGSTOP);
        bytes = process_tree_group_bytes(group, true);
        kill(-group, SIGCONT);
    }
    return bytes > most;
}

static const char *
judge(pid_t group, uint64_t memory, uint64_t available)
{
    uint64_t total = process_tree_memory_max(), most = memory + EXCESS;
    uint64_t reserve = total / RESERVE_PARTS;
    uint64_t spare = available < reserve ? available : total - reserve;
    const char *why =
        "its programs use over 8 GiB of memory beyond any that the scenario "
        "names; look for a leak, or set a higher memory_limit";
    struct rlimit limit;

    if (spare < most) {
        most = spare;
        why = "its programs use up the real machine's memory; look for a "
              "leak, or run fewer jobs";
    }
    if (getrlimit(RLIMIT_RSS, &limit) == 0 && limit.rlim_cur < most) {
        most = limit.rlim_cur;
        why = "its programs use more memory than `ulimit -m` allows; look for "
              "a leak, or raise that limit";
    }
    return exceeds(group, most) ? why : NULL;
}

const char *
memory_guard_check(MemoryGuard *guard, pid_t group, uint64_t memory)
{
    int64_t now = g_get_monotonic_time();
    const char *why = NULL;
    uint64_t available;

    g_assert(group > 1);
    if (now < guard->due_us) {
        return NULL;
    }
    available = process_tree_memory_available();
    guard->available = MAX(guard->available, available);
    if (++guard->looks == LOOKS_MAX || guard->available - available > FALL) {
        *guard = (MemoryGuard){.available = available};
        why = judge(group, memory, available);
    }
    guard->due_us = g_get_monotonic_time() + MEMORY_GUARD_PERIOD_US;
    return why;
}
