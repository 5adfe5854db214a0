/* SPDX-License-Identifier: Apache-2.0 */
/* /proc/sys, without the settings of the network. */
#include "sim/linux/kernel/proc/proc.h"

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/files/inotify.h"

static void
print_hostname(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%s\n", machine_facts.names.nodename);
}

static long
write_hostname(ProcfsFile *file, const char *text)
{
    (void)file;
    return sys_sethostname(text, strnlen(text, _UTSNAME_LENGTH - 1));
}

static void
print_domainname(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%s\n", machine_facts.names.domainname);
}

/* Version 4 of RFC 4122. */
static void
print_uuid(ProcfsFile *file)
{
    uint32_t bits[6];

    border_random_fill(bits, sizeof bits);
    PROCFS_PRINT(file, "%08x-%04x-4%03x-%04x-%04x%08x\n", bits[0],
                 bits[1] >> 16, bits[2] >> 20, 0x8000 | bits[3] >> 18,
                 bits[4] >> 16, bits[5]);
}

static void
print_boot_id(ProcfsFile *file)
{
    static Fifo id;

    if (id.size == 0) {
        print_uuid(&(ProcfsFile){.out = &id});
    }
    fifo_push(file->out, fifo_bytes(&id), id.size);
}

/* A file counts once for each of its descriptors. */
static unsigned
count_files(void)
{
    const Process *process;
    unsigned count = 0;

    TAILQ_FOREACH (process, &thread_processes, link) {
        for (int fd = 0; process->space && fd < descriptor_end(process); fd++) {
            count += descriptor_peek(process, fd) != NULL;
        }
    }
    return count;
}

static void
print_file_count(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%u\t0\t%ld\n", count_files(), INT64_MAX);
}

/* Only open files count as cached. The row's item is the number of fields. */
static void
print_cache(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%u%.*s\n", count_files(), 2 * (file->item - 1),
                 "\t0\t0\t0\t0\t0\t0");
}

const ProcfsRow proc_sysctl_rows[] = {
    PROC_FIXED("fs/aio-max-nr", "65536"),
    {"fs/aio-nr", .value = (int *)&machine_facts.aio_events},
    {"fs/dentry-state", .print = print_cache, .item = 6},
    PROC_INERT("fs/file-max", "9223372036854775807"),
    {"fs/file-nr", .print = print_file_count},
    {"fs/inode-nr", .print = print_cache, .item = 2},
    {"fs/inode-state", .print = print_cache, .item = 7},
    PROC_VARIABLE("fs/inotify/max_queued_events", inotify_events_max),
    PROC_VARIABLE("fs/inotify/max_user_instances", inotify_queues_max),
    PROC_VARIABLE("fs/inotify/max_user_watches", inotify_watches_max),
    PROC_FIXED("fs/nr_open", "1048576"),
    PROC_FIXED("fs/pipe-max-size", "1048576"),
    PROC_FIXED("fs/suid_dumpable", "0"),
    {"kernel/cap_last_cap", .text = "40"},
    PROC_INERT("kernel/core_pattern", "core"),
    PROC_INERT("kernel/core_uses_pid", "0"),
    {"kernel/domainname", .print = print_domainname, .mode = 0644},
    {"kernel/hostname", .print = print_hostname, .write = write_hostname,
     .mode = 0644},
    {"kernel/ngroups_max", .text = "65536"},
    PROC_INERT("kernel/numa_balancing", "0"),
    {"kernel/osrelease", .text = MACHINE_RELEASE},
    {"kernel/ostype", .text = "Linux"},
    PROC_INERT("kernel/overflowgid", "65534"),
    PROC_INERT("kernel/overflowuid", "65534"),
    PROC_INERT("kernel/panic", "0"),
    PROC_FIXED("kernel/pid_max", "4194304"),
    {"kernel/random/boot_id", .print = print_boot_id},
    {"kernel/random/entropy_avail", .text = "256"},
    {"kernel/random/poolsize", .text = "256"},
    {"kernel/random/uuid", .print = print_uuid},
    PROC_FIXED("kernel/randomize_va_space", "0"),
    PROC_FIXED("kernel/sem", "32000\t1024000000\t500\t32000"),
    PROC_INERT("kernel/shmall", "18446744073692774399"),
    PROC_INERT("kernel/shmmax", "18446744073692774399"),
    PROC_FIXED("kernel/shmmni", "4096"),
    PROC_FIXED("kernel/threads-max", "4096"),
    {"kernel/version", .text = MACHINE_VERSION},
    {"net", .rows = proc_network_settings},
    PROC_INERT("vm/dirty_background_ratio", "10"),
    PROC_FIXED("vm/dirty_expire_centisecs", "3000"),
    PROC_INERT("vm/dirty_ratio", "20"),
    PROC_FIXED("vm/dirty_writeback_centisecs", "500"),
    PROC_INERT("vm/max_map_count", "1048576"),
    PROC_INERT("vm/min_free_kbytes", "0"),
    PROC_FIXED("vm/mmap_min_addr", "65536"),
    PROC_FIXED("vm/nr_hugepages", "0"),
    PROC_FIXED("vm/overcommit_memory", "1"),
    PROC_INERT("vm/overcommit_ratio", "50"),
    PROC_INERT("vm/swappiness", "60"),
    PROC_INERT("vm/zone_reclaim_mode", "0"),
    {0},
};
