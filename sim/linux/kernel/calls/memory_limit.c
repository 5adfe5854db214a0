/* SPDX-License-Identifier: Apache-2.0 */
/* The count is the number of private anonymous pages that a process has
 * written, in memory or in swap. Without huge pages it is the same in every
 * run, also after the fork of a snapshot. It is compared with the limit when a
 * thread stops running, and before calls that change mappings.
 *
 * Which pages are shared is not the same in every run, because snapshots share
 * them too. So only a child's growth since its fork is counted, which never
 * gives too much. The real shares only make the verdict unknown, by a probe.
 *
 * Counting is slow, but each new page needs a page fault. So it is skipped
 * while the faults cannot have filled the room, which changes no result.
 *
 * Some virtual machines allocate a page when it is only read. Their count is an
 * upper bound, which proves that a node is within its limit, but not that it is
 * beyond. */
#include "sim/linux/kernel/calls/memory_limit.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/files/volume.h"

typedef struct Usage {
    uint64_t written; /* bytes in private anonymous pages */
    uint64_t share;   /* of those and of shared memory, as Pss in proc(5) */
    bool in_private, in_shared; /* the kind of the mapping that is being read */
} Usage;

static uint64_t limit;
static uint64_t in_files; /* bytes in tmpfs at the last check */
static int64_t room;      /* bytes that are certainly free */
static bool
    doubted; /* the shares have exceeded the limit since the last kill */
static int first_real_process;
static bool counts_unwritten; /* the machine also counts pages that are read */

static const char *
word_of(const char *line, unsigned index)
{
    for (; index > 0 && *line != '\0'; line++) {
        index -= line[0] == ' ' && line[1] != ' ';
    }
    return line;
}

/* @line is the start of a line of /proc/ID/smaps. The kernel's own mappings are
 * not in @areas. */
static void
add_line(Usage *usage, const Areas *areas, const char *line)
{
    if (*line < 'A' || *line > 'Z') {
        const AreasAttachment *shared;
        uintptr_t start = 0;

        for (const char *at = line; *at >= '0'; at++) {
            start = start * 16 + (unsigned)(*at - (*at > '9' ? 'a' - 10 : '0'));
        }
        shared = areas_attachment(areas, start, start + 1);
        usage->in_shared = shared != NULL && shared->inode == NULL;
        usage->in_private = base_number(word_of(line, 4)) == 0 &&
                            areas_are_mapped(areas, start, 1);
    } else if (usage->in_private && (base_has_prefix(line, "Anonymous:") ||
                                     base_has_prefix(line, "Swap:"))) {
        usage->written += base_number(word_of(line, 1)) << 10;
    } else if ((usage->in_private || usage->in_shared) &&
               base_has_prefix(line, "Pss:")) {
        usage->share += base_number(word_of(line, 1)) << 10;
    }
}

static Usage
measure(const Space *space)
{
    char bytes[BASE_PAGE], line[96];
    Usage usage = {0};
    size_t length = 0;
    long fd, size;

    assert(space->born && space->users > 0);
    base_format(line, sizeof line, "/proc/%d/smaps",
                space->real_process ?: first_real_process);
    fd = REAL(openat, AT_FDCWD, line, O_RDONLY | O_CLOEXEC);
    for (long at = 0; (size = REAL(pread64, fd, bytes, sizeof bytes, at)) > 0;
         at += size) {
        for (long i = 0; i < size; i++) {
            if (bytes[i] == '\n') {
                line[length] = '\0';
                length = 0;
                add_line(&usage, space->areas, line);
            } else if (length < sizeof line - 1) {
                line[length++] = bytes[i];
            }
        }
    }
    if (size < 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine hides /proc/ID/smaps; remove memory_limit");
    }
    REAL(close, fd);
    return usage;
}

/* Returns true for one user of each space that counts. */
static bool
counts(const Process *process)
{
    const Space *space = process->space;
    const Process *first = TAILQ_FIRST(&thread_processes);

    if (space == NULL || !space->born || process->is_visitor ||
        thread_is_killed(process)) {
        return false;
    }
    while (space->users > 1 && first->space != space) {
        first = TAILQ_NEXT(first, link);
    }
    return space->users == 1 || first == process;
}

static void
state(const Process *process, bool killed)
{
    const char *name = TAILQ_FIRST(&process->threads)->name;

    doubted = !killed;
    border_probe(MAILBOX_PROBE_MEMORY, (uint64_t[]){killed}, 1, name,
                 strlen(name));
}

/* Kills the largest process if the limit is exceeded, and updates the room. */
static void
enforce(void)
{
    uint64_t sum = 0, shares = 0, most = 0;
    Process *one, *largest = NULL;

    TAILQ_FOREACH (one, &thread_processes, link) {
        Usage usage = counts(one) ? measure(one->space) : (Usage){0};

        if (usage.written == 0) {
            continue;
        }
        sum += usage.written - MIN(usage.written, one->space->areas->inherited);
        shares += usage.share;
        if (usage.written > most) {
            most = usage.written;
            largest = one;
        }
    }
    sum = MAX(sum, most) + in_files;
    if (largest != NULL && sum > limit) {
        if (counts_unwritten) {
            border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                          "it may have reached its memory limit, but the "
                          "machine also counts pages that were never written; "
                          "raise the limit, or use another machine");
        }
        state(largest, true);
        TAILQ_FOREACH (one, &thread_processes, link) {
            if (one->space == largest->space) {
                thread_signal(one, NULL, SIGKILL, SI_KERNEL, 0, 0);
            }
        }
    } else if (largest != NULL && shares > limit && !doubted) {
        state(largest, false);
    }
    room = largest == NULL
               ? 0
               : (int64_t)limit - (int64_t)MAX(sum, doubted ? 0 : shares);
}

static long
count_faults(void)
{
    struct rusage usage = {0};

    real_need(REAL(getrusage, RUSAGE_THREAD, &usage));
    return usage.ru_minflt + usage.ru_majflt;
}

/* Runs in the real process of @here. After a fork, that counts from 0. */
static void
check(Space *here)
{
    long before = here->faults_of == here->real_process ? here->faults : 0;

    here->faults = count_faults();
    here->faults_of = here->real_process;
    assert(here->faults >= before);
    room -= (here->faults - before) * (long)BASE_PAGE;
    room -= (int64_t)(volume_memory.used - MIN(volume_memory.used, in_files));
    in_files = volume_memory.used;
    while (room < 0) {
        enforce();
    }
}

void
memory_limit_before_call(long number)
{
    if (limit > 0 &&
        (number == SYS_mmap || number == SYS_munmap || number == SYS_mremap ||
         number == SYS_madvise || number == SYS_brk || number == SYS_execve ||
         number == SYS_exit || number == SYS_exit_group)) {
        check(thread_current->process->space);
        if (thread_is_killed(thread_current->process)) {
            life_end_process(SIGKILL);
        }
    }
}

void
memory_limit_populate(uintptr_t start, size_t size)
{
    for (size_t at = 0; at < MIN(size, limit); at += BASE_PAGE) {
        *(volatile char *)(start + at) = 0;
    }
}

void
memory_limit_fork(Space *copy)
{
    assert(!copy->born);
    if (limit > 0) {
        copy->areas->inherited =
            measure(thread_current->process->space).written;
    }
}

/* Compares the machine's count with a known use of some pages. */
static void
check_machine(void)
{
    enum { START = 1 << 30, PAGES = 32, WRITTEN = 8 };
    Area range = {START, START + PAGES * BASE_PAGE};
    Areas areas = {.count = 1, .mapped = &range};
    volatile char *bytes = (char *)range.start;
    long faults = count_faults();
    uint64_t pages;

    real_need(real_file_map(START, PAGES * BASE_PAGE, PROT_READ | PROT_WRITE,
                            false, -1, 0));
    for (size_t i = 0; i < PAGES; i++) {
        bytes[i % WRITTEN * BASE_PAGE] = (char)(bytes[i * BASE_PAGE] + 1);
    }
    faults = count_faults() - faults;
    pages =
        measure(&(Space){.born = true, .users = 1, .areas = &areas}).written /
        BASE_PAGE;
    REAL(munmap, START, PAGES * BASE_PAGE);
    if (pages < WRITTEN || faults < WRITTEN) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine does not count written pages; remove "
                      "memory_limit");
    }
    counts_unwritten = pages > WRITTEN;
}

void
memory_limit_start(void)
{
    limit = settings_memory_limit();
    room = (int64_t)limit;
    BORDER_MAILBOX->memory = MAX(settings_memory(), limit);
    if (limit > 0) {
        first_real_process = (int)REAL(getpid, 0);
        real_need(REAL(prctl, PR_SET_THP_DISABLE, 1));
        check_machine();
        thread_on_suspend = check;
    }
}
