/* SPDX-License-Identifier: Apache-2.0 */
/* The forms are those of proc(5). */
#include "sim/linux/kernel/machine_facts.h"

#include "sim/linux/base/fifo.h"
#include "sim/linux/files/filesystem.h"
#include "sim/linux/kernel/areas.h"

#define RESIDENT_PAGES (MACHINE_RESIDENT / BASE_PAGE)

/* Returns NULL if @process has ended. */
static const Thread *
first_thread(const Process *process)
{
    const Thread *thread;

    TAILQ_FOREACH (thread, &thread_all, link) {
        if (thread->process == process) {
            break;
        }
    }
    return thread;
}

static const char *
name_of(const Process *process)
{
    const Thread *thread = first_thread(process);

    return thread != NULL ? thread->name : "";
}

static const char *
state_of(const Process *process)
{
    const Thread *thread = first_thread(process);

    return thread == NULL              ? "Z (zombie)"
           : process->stopped          ? "T (stopped)"
           : thread->waits_for == NULL ? "R (running)"
           : thread->interruptible     ? "S (sleeping)"
                                       : "D (disk sleep)";
}

static int
parent_of(const Process *process)
{
    return process->parent != NULL ? process->parent->id : 1;
}

static void
print_stat(Fifo *out, Process *process)
{
    const Space *space = process->space;

    fifo_print(
        out, "%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 %lu 0 0 0 20 0 %u 0 %lu ",
        process->id, name_of(process), state_of(process)[0], parent_of(process),
        process->group, process->session, process->used / MACHINE_TICK,
        process->thread_count, process->started_at / MACHINE_TICK);
    fifo_print(out, "%lu %lu %lu 0 0 %lu", MACHINE_RESIDENT, RESIDENT_PAGES,
               UINT64_MAX,
               space != NULL ? space->areas->first_stack_pointer : 0);
    for (int field = 29; field <= 52; field++) {
        fifo_print(out, field < 52 ? " 0" : " 0\n");
    }
}

static void
print_statm(Fifo *out, Process *process)
{
    (void)process;
    fifo_print(out, "%lu %lu 0 0 0 0 0\n", RESIDENT_PAGES, RESIDENT_PAGES);
}

static void
print_status(Fifo *out, Process *process)
{
    fifo_print(out,
               "Name:\t%s\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\n"
               "TracerPid:\t0\nVmSize:\t%lu kB\nVmRSS:\t%lu kB\nThreads:\t%u\n",
               name_of(process), state_of(process), process->id, process->id,
               parent_of(process), MACHINE_RESIDENT >> 10,
               MACHINE_RESIDENT >> 10, process->thread_count);
    for (const char *kind = "UG"; *kind != '\0'; kind++) {
        fifo_print(out, "%cid:\t%u\t%u\t%u\t%u\n", *kind, THREAD_USER,
                   THREAD_USER, THREAD_USER, THREAD_USER);
    }
}

static void
print_comm(Fifo *out, Process *process)
{
    fifo_print(out, "%s\n", name_of(process));
}

static void
print_cmdline(Fifo *out, Process *process)
{
    fifo_push(out, process->arguments, process->arguments_size);
}

/* C libraries look for the first stack here. */
static void
print_maps(Fifo *out, Process *process)
{
    const Areas *areas = process->space != NULL ? process->space->areas : NULL;

    for (size_t i = 0; areas != NULL && i < areas->count; i++) {
        fifo_print(out, "%08lx-%08lx rw-p 00000000 00:00 0 %s\n",
                   areas->mapped[i].start, areas->mapped[i].end,
                   areas->mapped[i].end == AREAS_STACK_END ? "[stack]" : "");
    }
}

static void
print_meminfo(Fifo *out, Process *process)
{
    (void)process;
    fifo_print(out,
               "MemTotal: %lu kB\nMemFree: %lu kB\nMemAvailable: %lu kB\n"
               "Buffers: 0 kB\nCached: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n",
               MACHINE_MEMORY >> 10, MACHINE_MEMORY >> 11,
               MACHINE_MEMORY >> 11);
}

static void
print_uptime(Fifo *out, Process *process)
{
    (void)process;
    fifo_print(out, "%lu.%02lu 0.00\n", border_now / SIM_S,
               border_now % SIM_S / MACHINE_TICK);
}

/* Programs add btime to the start time of a process, to tell whether the id in
 * a pid file has been given to another. */
static void
print_usage(Fifo *out, Process *process)
{
    (void)process;
    fifo_print(
        out, "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime %lu\n",
        (border_wall() - border_now) / SIM_S);
}

#define CONSTANT(name, text)                                                   \
    static void print_##name(Fifo *out, Process *process)                      \
    {                                                                          \
        (void)process;                                                         \
        fifo_print(out, text);                                                 \
    }
CONSTANT(zero, "0\n")
CONSTANT(one, "1\n")
CONSTANT(backlog, "4096\n")
CONSTANT(loadavg, "0.00 0.00 0.00 1/1 1\n")
CONSTANT(cpuinfo,
         "processor\t: 0\nmodel name\t: Seedbed\ncpu MHz\t\t: 2000\n\n")

void
machine_facts_start(void)
{
    static const struct {
        const char *path;
        void (*print)(Fifo *out, Process *process);
    } files[] = {
        {"/proc/self/cmdline", print_cmdline},
        {"/proc/self/comm", print_comm},
        {"/proc/self/maps", print_maps},
        {"/proc/self/stat", print_stat},
        {"/proc/self/statm", print_statm},
        {"/proc/self/status", print_status},
        {"/proc/cpuinfo", print_cpuinfo},
        {"/proc/loadavg", print_loadavg},
        {"/proc/meminfo", print_meminfo},
        {"/proc/stat", print_usage},
        {"/proc/uptime", print_uptime},
        {"/proc/sys/net/core/somaxconn", print_backlog},
        {"/proc/sys/vm/overcommit_memory", print_one},
        {"/sys/devices/system/cpu/online", print_zero},
        {"/sys/devices/system/cpu/possible", print_zero},
    };

    for (size_t i = 0; i < COUNT_OF(files); i++) {
        filesystem_add_text(files[i].path, 0444, files[i].print);
    }
}
