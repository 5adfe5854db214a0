/* SPDX-License-Identifier: Apache-2.0 */
/* The top of /proc, as in proc(5). All CPU time counts as user time of the
 * first CPU. */
#include "sim/linux/kernel/proc/proc.h"

#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/sys_lock.h"

static void
print_cpuinfo(ProcfsFile *file)
{
    for (int cpu = 0; cpu < machine_facts.cpus; cpu++) {
        PROCFS_PRINT(
            file,
            "processor\t: %d\nvendor_id\t: GenuineIntel\ncpu family\t: 6\n"
            "model\t\t: 60\nmodel name\t: Seedbed\nstepping\t: 3\n"
            "cpu MHz\t\t: 2000.000\ncache size\t: 8192 KB\nphysical id\t: %d\n"
            "siblings\t: 1\ncore id\t\t: 0\ncpu cores\t: 1\n",
            cpu, cpu);
        PROCFS_PRINT(
            file,
            "flags\t\t: fpu tsc cx8 cmov clflush mmx fxsr sse sse2 syscall nx "
            "rdtscp lm pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe popcnt "
            "aes xsave avx f16c lahf_lm abm bmi1 avx2 bmi2\n"
            "bogomips\t: 4000.00\nclflush size\t: 64\ncache_alignment\t: 64\n"
            "address sizes\t: 39 bits physical, 48 bits virtual\n\n");
    }
}

static void
print_meminfo(ProcfsFile *file)
{
    uint64_t total = machine_facts.memory, unused = machine_facts_free_memory();
    uint64_t used = total - unused;
    uint64_t files = MIN(content_used(VOLUME_MEMORY), used);
    const struct {
        const char *name;
        uint64_t bytes;
    } lines[] = {
        {"MemTotal:", total},
        {"MemFree:", unused},
        {"MemAvailable:", unused},
        {"Buffers:", 0},
        {"Cached:", files},
        {"SwapCached:", 0},
        {"Active:", used},
        {"Inactive:", 0},
        {"SwapTotal:", 0},
        {"SwapFree:", 0},
        {"Dirty:", 0},
        {"AnonPages:", used - files},
        {"Shmem:", files},
        {"Slab:", 0},
        {"SReclaimable:", 0},
        {"CommitLimit:", total / 2},
        {"Committed_AS:", used},
        {"Hugepagesize:", 2 << 20},
    };

    for (size_t i = 0; i < COUNT_OF(lines); i++) {
        PROCFS_PRINT(file, "%-15s %8lu kB\n", lines[i].name,
                     lines[i].bytes >> 10);
    }
    PROCFS_PRINT(file, "HugePages_Total:       0\nHugePages_Free:        0\n");
}

static void
print_vmstat(ProcfsFile *file)
{
    PROCFS_PRINT(file,
                 "nr_free_pages %lu\npgpgin %lu\npgpgout %lu\npswpin 0\n"
                 "pswpout 0\npgfault 0\npgmajfault 0\noom_kill 0\n",
                 machine_facts_free_memory() / BASE_PAGE,
                 mirror_reads.disk_bytes >> 10, mirror_writes.disk_bytes >> 10);
}

/* Returns the ticks for which the first @cpus CPUs have been idle. */
static uint64_t
idle_ticks(int cpus)
{
    return (uint64_t)(cpus - 1) * (border_now / MACHINE_TICK) +
           (border_now - MIN(life_totals().used, border_now)) / MACHINE_TICK;
}

static void
print_uptime(ProcfsFile *file)
{
    uint64_t idle = idle_ticks(machine_facts.cpus);

    PROCFS_PRINT(file, "%lu.%02lu %lu.%02lu\n", border_now / SIM_S,
                 border_now % SIM_S / MACHINE_TICK, idle / 100, idle % 100);
}

static unsigned
count_threads(char state)
{
    const Thread *thread;
    unsigned count = 0;

    TAILQ_FOREACH (thread, &thread_all, link) {
        count += *proc_process_state(thread) == state;
    }
    return count;
}

/* Programs add btime to the start time of a process, to tell whether the id in
 * a pid file has been given to another. */
static void
print_stat(ProcfsFile *file)
{
    LifeTotals totals = life_totals();
    uint64_t busy = totals.used / MACHINE_TICK;

    PROCFS_PRINT(file, "cpu  %lu 0 0 %lu 0 0 0 0 0 0\n", busy,
                 idle_ticks(machine_facts.cpus));
    for (int cpu = 0; cpu < machine_facts.cpus; cpu++) {
        PROCFS_PRINT(file, "cpu%d %lu 0 0 %lu 0 0 0 0 0 0\n", cpu,
                     cpu == 0 ? busy : 0,
                     cpu == 0 ? idle_ticks(1) : border_now / MACHINE_TICK);
    }
    PROCFS_PRINT(file,
                 "intr 0\nctxt %ld\nbtime %lu\nprocesses %d\nprocs_running %u\n"
                 "procs_blocked %u\nsoftirq 0 0 0 0 0 0 0 0 0 0 0\n",
                 totals.waits, (border_wall() - border_now) / SIM_S,
                 totals.last_id, count_threads('R'), count_threads('D'));
}

/* The machine has no sources of interrupts, so the table has only its head. */
static void
print_interrupts(ProcfsFile *file)
{
    for (int cpu = 0; cpu < machine_facts.cpus; cpu++) {
        PROCFS_PRINT(file, "       CPU%d", cpu);
    }
    PROCFS_PRINT(file, "\n");
}

static void
print_loadavg(ProcfsFile *file)
{
    for (unsigned i = 0; i < 3; i++) {
        uint64_t load = machine_facts_load(i) * 100 / MACHINE_FULL_LOAD;

        PROCFS_PRINT(file, "%lu.%02lu ", load / 100, load % 100);
    }
    PROCFS_PRINT(file, "%u/%u %d\n", count_threads('R'), life_totals().threads,
                 life_totals().last_id);
}

static void
print_diskstats(ProcfsFile *file)
{
    PROCFS_PRINT(file, " 254       0 vda ");
    proc_sysfs_disk(file);
}

static void
print_partitions(ProcfsFile *file)
{
    PROCFS_PRINT(file, "major minor  #blocks  name\n\n 254 %8d %10lu vda\n", 0,
                 volume_disk.capacity >> 10);
}

static void
print_self(ProcfsFile *file)
{
    if (thread_current != NULL) {
        PROCFS_PRINT(file, "%d", thread_current->process->id);
    }
}

static void
print_thread_self(ProcfsFile *file)
{
    print_self(file);
    if (thread_current != NULL) {
        PROCFS_PRINT(file, "/task/%d", thread_current->id);
    }
}

static int
next_process(ProcfsFile *file, int least)
{
    file->process =
        least <= procfs_init.id ? &procfs_init : TAILQ_FIRST(&thread_processes);
    while (file->process != NULL && file->process->id < least) {
        file->process = TAILQ_NEXT(file->process, link);
    }
    return file->process != NULL ? file->process->id : -1;
}

static const ProcfsRow rows[] = {
    {"", .next = next_process, .rows = proc_process_rows},
    {"cgroups", .text = "#subsys_name\thierarchy\tnum_cgroups\tenabled\n"
                        "cpuset\t0\t1\t1\ncpu\t0\t1\t1\ncpuacct\t0\t1\t1\n"
                        "blkio\t0\t1\t1\nmemory\t0\t1\t1\npids\t0\t1\t1"},
    {"cmdline", .text = "root=/dev/vda"},
    {"cpuinfo", .print = print_cpuinfo},
    {"devices", .text = "Character devices:\n  1 mem\n  5 /dev/tty\n136 pts\n\n"
                        "Block devices:\n254 virtblk"},
    {"diskstats", .print = print_diskstats},
    {"filesystems", .text = "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\n"
                            "nodev\tcgroup2\nnodev\tdevtmpfs\nnodev\tdevpts\n"
                            "\text4"},
    {"interrupts", .print = print_interrupts},
    {"loadavg", .print = print_loadavg},
    {"locks", .print = sys_lock_print},
    {"meminfo", .print = print_meminfo},
    {"modules", .text = ""},
    PROC_LINK("mounts", "self/mounts"),
    PROC_LINK("net", "self/net"),
    {"partitions", .print = print_partitions},
    {"self", .print = print_self, .mode = PROCFS_LINK},
    {"softirqs", .print = print_interrupts},
    {"stat", .print = print_stat},
    {"swaps", .text = "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority"},
    {"sys", .rows = proc_sysctl_rows},
    {"thread-self", .print = print_thread_self, .mode = PROCFS_LINK},
    {"uptime", .print = print_uptime},
    {"version", .text = "Linux version " MACHINE_RELEASE " " MACHINE_VERSION},
    {"vmstat", .print = print_vmstat},
    {0},
};

const ProcfsRow proc_machine_rows[] = {
    {"proc", .rows = rows},
    {"sys", .rows = proc_sysfs_rows},
    {0},
};
