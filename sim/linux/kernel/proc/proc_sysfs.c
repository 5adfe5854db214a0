/* SPDX-License-Identifier: Apache-2.0 */
/* /sys: the CPUs, the disk, and the one control group, as a container sees it.
 * Each CPU has a socket of its own, since cpuid says so. */
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/proc/proc.h"

#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/mirror.h"

#define SECTOR 512

/* Defines a function that prints one text. */
#define PRINTER(name, ...)                                                     \
    static void print_##name(ProcfsFile *file)                                 \
    {                                                                          \
        PROCFS_PRINT(file, __VA_ARGS__);                                       \
    }
#define MEMORY_USED (machine_facts.memory - machine_facts_free_memory())

PRINTER(item, "%d\n", file->item)
PRINTER(disk_size, "%lu\n", volume_disk.capacity / SECTOR)
PRINTER(memory_max, settings_memory() ? "%lu\n" : "max\n", machine_facts.memory)
PRINTER(memory_used, "%lu\n", MEMORY_USED)
PRINTER(memory_stat, "anon %lu\nfile 0\ninactive_file 0\nactive_file 0\n",
        MEMORY_USED)
PRINTER(node_memory, "Node 0 MemTotal: %lu kB\nNode 0 MemFree: %lu kB\n",
        machine_facts.memory >> 10, machine_facts_free_memory() >> 10)
PRINTER(pids_max, settings_pids() < UINT64_MAX ? "%lu\n" : "max\n",
        settings_pids())
PRINTER(threads, "%u\n", life_totals().threads)
PRINTER(cpu_stat,
        "usage_usec %lu\nuser_usec %lu\nsystem_usec 0\nnr_periods 0\n"
        "nr_throttled 0\nthrottled_usec 0\n",
        life_totals().used / SIM_US, life_totals().used / SIM_US)

void
proc_sysfs_cpu_list(ProcfsFile *file, uint64_t cpus)
{
    while (cpus != 0) {
        uint64_t rest =
            cpus & (cpus + (cpus & -cpus)); /* after the first run */
        int first = __builtin_ctzl(cpus);
        int last = 63 - __builtin_clzl(cpus ^ rest);

        PROCFS_PRINT(file, first < last ? "%d-%d" : "%d", first, last);
        PROCFS_PRINT(file, rest != 0 ? "," : "\n");
        cpus = rest;
    }
}

void
proc_sysfs_cpu_mask(ProcfsFile *file, uint64_t cpus)
{
    for (int digit = howmany(machine_facts.cpus, 4); digit-- > 0;) {
        PROCFS_PRINT(file, "%lx%s", cpus >> 4 * digit & 15,
                     digit == 0   ? "\n"
                     : digit == 8 ? ","
                                  : "");
    }
}

static void
print_cpus(ProcfsFile *file)
{
    proc_sysfs_cpu_list(file, machine_facts_affinity(NULL));
}

static void
print_cpus_mask(ProcfsFile *file)
{
    proc_sysfs_cpu_mask(file, machine_facts_affinity(NULL));
}

static void
print_item_mask(ProcfsFile *file)
{
    proc_sysfs_cpu_mask(file, (uint64_t)1 << file->item);
}

static int
next_cpu(ProcfsFile *file, int least)
{
    (void)file;
    return least < machine_facts.cpus ? least : -1;
}

void
proc_sysfs_disk(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%lu 0 %lu 0 %lu 0 %lu 0 0 0 0 0 0 0 0 0 0\n",
                 mirror_reads.calls, mirror_reads.disk_bytes / SECTOR,
                 mirror_writes.calls, mirror_writes.disk_bytes / SECTOR);
}

/* clang-format off */
#define CACHE(index, level, type, size, sets)                                  \
    {"cache/index" index, .rows = (const ProcfsRow[]){                         \
        {"coherency_line_size", .text = "64"},                                 \
        {"level", .text = (level)},                                            \
        {"number_of_sets", .text = (sets)},                                    \
        {"shared_cpu_list", .print = print_item},                              \
        {"shared_cpu_map", .print = print_item_mask},                          \
        {"size", .text = (size)},                                              \
        {"type", .text = (type)},                                              \
        {"ways_of_associativity", .text = "8"},                                \
        {0}}}
/* clang-format on */

static const ProcfsRow one_cpu[] = {
    CACHE("0", "1", "Data", "32K", "64"),
    CACHE("1", "1", "Instruction", "32K", "64"),
    CACHE("2", "2", "Unified", "256K", "512"),
    CACHE("3", "3", "Unified", "8192K", "16384"),
    {"online", .text = "1"},
    {"topology/core_cpus", .print = print_item_mask},
    {"topology/core_id", .text = "0"},
    {"topology/core_siblings", .print = print_item_mask},
    {"topology/core_siblings_list", .print = print_item},
    {"topology/package_cpus", .print = print_item_mask},
    {"topology/physical_package_id", .print = print_item},
    {"topology/thread_siblings", .print = print_item_mask},
    {"topology/thread_siblings_list", .print = print_item},
    {0},
};

static const ProcfsRow all_cpus[] = {
    {"cpu", .next = next_cpu, .rows = one_cpu},
    {"kernel_max", .text = "63"},
    {"online", .print = print_cpus},
    {"possible", .print = print_cpus},
    {"present", .print = print_cpus},
    {0},
};

PRINTER(cpu_link, "../../cpu/cpu%d", file->item)

static const ProcfsRow numa_node[] = {
    {"cpu", .next = next_cpu, .print = print_cpu_link, .mode = PROCFS_LINK},
    {"cpulist", .print = print_cpus},
    {"cpumap", .print = print_cpus_mask},
    {"distance", .text = "10"},
    {"meminfo", .print = print_node_memory},
    {0},
};

static const ProcfsRow disk[] = {
    {"dev", .text = "254:0"},
    {"queue/hw_sector_size", .text = "512"},
    {"queue/logical_block_size", .text = "512"},
    {"queue/max_sectors_kb", .text = "1280"},
    PROC_INERT("queue/nr_requests", "256"),
    {"queue/physical_block_size", .text = "512"},
    PROC_INERT("queue/read_ahead_kb", "128"),
    {"queue/rotational", .text = "0"},
    {"queue/scheduler", .text = "[none]"},
    {"queue/write_cache", .text = "write back"},
    {"removable", .text = "0"},
    {"ro", .text = "0"},
    {"size", .print = print_disk_size},
    {"stat", .print = proc_sysfs_disk},
    {0},
};

static const ProcfsRow control_group[] = {
    {"cgroup.controllers", .text = "cpuset cpu memory pids"},
    {"cgroup.subtree_control", .text = ""},
    {"cpu.max", .text = "max 100000"},
    {"cpu.stat", .print = print_cpu_stat},
    {"cpu.weight", .text = "100"},
    {"cpuset.cpus", .print = print_cpus},
    {"cpuset.cpus.effective", .print = print_cpus},
    {"cpuset.mems", .text = "0"},
    {"cpuset.mems.effective", .text = "0"},
    {"memory.current", .print = print_memory_used},
    {"memory.high", .text = "max"},
    {"memory.low", .text = "0"},
    {"memory.max", .print = print_memory_max},
    {"memory.stat", .print = print_memory_stat},
    {"memory.swap.current", .text = "0"},
    {"memory.swap.max", .text = "0"},
    {"pids.current", .print = print_threads},
    {"pids.max", .print = print_pids_max},
    {0},
};

static long
write_huge_pages(ProcfsFile *file, const char *text)
{
    (void)file;
    return strcmp(text, "never") == 0
               ? 0
               : refusal_error(EINVAL, "transparent huge pages");
}

const ProcfsRow proc_sysfs_rows[] = {
    PROC_LINK("block/vda", "../devices/virtual/block/vda"),
    PROC_LINK("class/block/vda", "../../devices/virtual/block/vda"),
    {"class/net", .rows = proc_network_interfaces},
    PROC_LINK("dev/block/254:0", "../../devices/virtual/block/vda"),
    {"devices/system/clocksource/clocksource0/current_clocksource",
     .text = "kvm-clock"},
    {"devices/system/cpu", .rows = all_cpus},
    {"devices/system/node/node0", .rows = numa_node},
    {"devices/system/node/online", .text = "0"},
    {"devices/system/node/possible", .text = "0"},
    {"devices/virtual/block/vda", .rows = disk},
    {"fs/cgroup", .rows = control_group},
    {"kernel/mm/transparent_hugepage/defrag", .text = "always madvise [never]",
     .write = write_huge_pages, .mode = 0644},
    {"kernel/mm/transparent_hugepage/enabled", .text = "always madvise [never]",
     .write = write_huge_pages, .mode = 0644},
    {"kernel/mm/transparent_hugepage/hpage_pmd_size", .text = "2097152"},
    {0},
};
