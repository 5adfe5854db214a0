/* SPDX-License-Identifier: Apache-2.0 */
/* The folders of processes and threads, as in proc(5). */
#include "sim/linux/kernel/proc/proc.h"

#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/files/mounts.h"
#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/pty.h"

#define OOM_SCORE_MAX 1000

/* Returns the thread of @file, or the first of its process. If that has none,
 * returns a stand-in that is valid until the next call. */
static Thread *
thread_of(const ProcfsFile *file)
{
    static Thread ended;

    ended.process = file->process;
    ended.credentials = file->process->credentials;
    memcpy(ended.name, file->process->last_name, sizeof ended.name);
    return file->thread ?: TAILQ_FIRST(&file->process->threads) ?: &ended;
}

const char *
proc_process_state(const Thread *thread)
{
    return thread->process == &procfs_init  ? "S (sleeping)"
           : thread->process->space == NULL ? "Z (zombie)"
           : thread->process->stopped       ? "T (stopped)"
           : thread->waits_for == NULL      ? "R (running)"
           : thread->interruptible          ? "S (sleeping)"
                                            : "D (disk sleep)";
}

static int
id_of(const ProcfsFile *file)
{
    return file->thread != NULL ? file->thread->id : file->process->id;
}

static int
parent_of(const Process *process)
{
    return process->id == 1 ? 0 : (process->parent ?: &procfs_init)->id;
}

/* Returns the signals that @process ignores, or else those that it catches. */
static Signals
handled_by(const Process *process, bool ignored)
{
    Signals set = 0;

    for (int number = 1; number <= THREAD_SIGNALS; number++) {
        uintptr_t handler = process->actions[number].handler;

        if (handler != 0 && (handler == (uintptr_t)SIG_IGN) == ignored) {
            set |= SIGNAL_BIT(number);
        }
    }
    return set;
}

static void
print_stat(ProcfsFile *file)
{
    const Process *process = file->process;
    const Thread *thread = thread_of(file);
    const Scheduling *wish = &thread->scheduling;
    const Areas *areas = proc_memory_areas(file);
    MachineUsage usage = machine_facts_usage(process);
    int foreground;
    dev_t terminal = pty_of(process, &foreground);

    PROCFS_PRINT(file, "%d (%s) %c %d %d %d %lu %d 0 %lu 0 0 0 ", id_of(file),
                 thread->name, *proc_process_state(thread), parent_of(process),
                 process->group, process->session, terminal, foreground,
                 file->thread ? 0 : machine_facts_peak(process) / BASE_PAGE);
    PROCFS_PRINT(file, "%lu 0 %lu 0 %d %d %u 0 %lu ",
                 (file->thread ? thread->used : process->used) / MACHINE_TICK,
                 process->children_used / MACHINE_TICK,
                 wish->priority > 0 ? -1 - wish->priority : 20 + wish->nice,
                 wish->nice, MAX(process->thread_count, 1),
                 (file->thread ? thread->started_at : process->started_at) /
                     MACHINE_TICK);
    PROCFS_PRINT(file, "%lu %lu %lu 0 0 %lu 0 0 ", usage.size,
                 usage.resident / BASE_PAGE,
                 process->limits[RLIMIT_RSS].rlim_cur,
                 areas->first_stack_pointer);
    PROCFS_PRINT(file, "%lu %lu %lu %lu 0 0 0 %d %d %d %d 0 0 0 0 0 ",
                 thread->pending.set & INT32_MAX, thread->blocked & INT32_MAX,
                 handled_by(process, true) & INT32_MAX,
                 handled_by(process, false) & INT32_MAX, process->exit_signal,
                 __builtin_ctzl(~thread->barred_cpus), wish->priority,
                 wish->policy);
    PROCFS_PRINT(file, "%lu %lu %lu %lu %lu %d\n", areas->heap_start,
                 areas->arguments, areas->variables, areas->variables,
                 areas->variables_end, process->space ? 0 : process->status);
}

static int
descriptors_end(const Process *process)
{
    return process->space != NULL ? descriptor_end(process) : 0;
}

static void
print_status(ProcfsFile *file)
{
    const Process *process = file->process;
    const Thread *thread = thread_of(file);
    const Credentials *who = &thread->credentials;

    PROCFS_PRINT(file,
                 "Name:\t%s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nNgid:\t0\n"
                 "Pid:\t%d\nPPid:\t%d\nTracerPid:\t0\n",
                 thread->name, process->umask, proc_process_state(thread),
                 process->id, id_of(file), parent_of(process));
    for (const char *kind = "UG"; *kind != '\0'; kind++) {
        Ids ids = *kind == 'U' ? who->user : who->group;

        PROCFS_PRINT(file, "%cid:\t%u\t%u\t%u\t%u\n", *kind, ids.real,
                     ids.effective, ids.saved, ids.files);
    }
    PROCFS_PRINT(file, "FDSize:\t%d\nGroups:\t",
                 roundup(descriptors_end(process), 64));
    for (unsigned i = 0; i < who->group_count; i++) {
        PROCFS_PRINT(file, i > 0 ? " %u" : "%u", who->groups[i]);
    }
    PROCFS_PRINT(file, " \nNStgid:\t%d\nNSpid:\t%d\nNSpgid:\t%d\nNSsid:\t%d\n",
                 process->id, id_of(file), process->group, process->session);
    proc_memory_status(file);
    PROCFS_PRINT(file,
                 "Threads:\t%u\nSigPnd:\t%016lx\nShdPnd:\t%016lx\n"
                 "SigBlk:\t%016lx\nSigIgn:\t%016lx\nSigCgt:\t%016lx\n",
                 MAX(process->thread_count, 1), thread->pending.set,
                 process->pending.set, thread->blocked,
                 handled_by(process, true), handled_by(process, false));
    PROCFS_PRINT(file,
                 "CapInh:\t%016lx\nCapPrm:\t%016lx\nCapEff:\t%016lx\n"
                 "CapBnd:\t%016lx\nCapAmb:\t%016lx\nNoNewPrivs:\t%d\n"
                 "Seccomp:\t%d\nCpus_allowed:\t",
                 who->inheritable, who->permitted, who->effective,
                 who->bounding, who->ambient, who->no_new_privileges,
                 who->filter != NULL ? 2 : 0);
    proc_sysfs_cpu_mask(file, machine_facts_affinity(thread));
    PROCFS_PRINT(file, "Cpus_allowed_list:\t");
    proc_sysfs_cpu_list(file, machine_facts_affinity(thread));
    PROCFS_PRINT(file,
                 "Mems_allowed:\t00000000,00000001\nMems_allowed_list:\t0\n"
                 "voluntary_ctxt_switches:\t%ld\n"
                 "nonvoluntary_ctxt_switches:\t0\n",
                 thread->waits);
}

static void
print_schedstat(ProcfsFile *file)
{
    const Thread *thread = thread_of(file);

    PROCFS_PRINT(file, "%lu 0 %ld\n", thread->used, thread->waits + 1);
}

static void
print_comm(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%s\n", thread_of(file)->name);
}

static long
write_comm(ProcfsFile *file, const char *text)
{
    if (file->process != thread_current->process) {
        return -EINVAL;
    }
    base_format(thread_of(file)->name, THREAD_NAME_SIZE, "%s", text);
    return 0;
}

static void
print_oom_score(ProcfsFile *file)
{
    PROCFS_PRINT(file, "%d\n", file->process->oom_score);
}

static long
write_oom_score(ProcfsFile *file, const char *text)
{
    const char *digits = text + (*text == '-' || *text == '+');
    int score = (int)base_number(digits) * (*text == '-' ? -1 : 1);

    if (*digits < '0' || *digits > '9' || base_number(digits) > OOM_SCORE_MAX) {
        return -EINVAL;
    }
    if (score < MIN(file->process->oom_score, 0) &&
        !credentials_capable(CAP_SYS_RESOURCE)) {
        return -EACCES;
    }
    file->process->oom_score = score;
    return 0;
}

static void
print_limits(ProcfsFile *file)
{
    static const char *const names[RLIM_NLIMITS][2] = {
        {"cpu time", "seconds"},     {"file size", "bytes"},
        {"data size", "bytes"},      {"stack size", "bytes"},
        {"core file size", "bytes"}, {"resident set", "bytes"},
        {"processes", "processes"},  {"open files", "files"},
        {"locked memory", "bytes"},  {"address space", "bytes"},
        {"file locks", "locks"},     {"pending signals", "signals"},
        {"msgqueue size", "bytes"},  {"nice priority", ""},
        {"realtime priority", ""},   {"realtime timeout", "us"},
    };

    PROCFS_PRINT(file, "%-26s%-21s%-21sUnits     \n", "Limit", "Soft Limit",
                 "Hard Limit");
    for (int i = 0; i < RLIM_NLIMITS; i++) {
        const struct rlimit *both = &file->process->limits[i];

        PROCFS_PRINT(file, "Max %-22s", names[i][0]);
        for (int hard = 0; hard < 2; hard++) {
            rlim_t limit = hard ? both->rlim_max : both->rlim_cur;

            PROCFS_PRINT(file,
                         limit == RLIM_INFINITY ? "unlimited            "
                                                : "%-21lu",
                         limit);
        }
        PROCFS_PRINT(file, *names[i][1] ? "%-10s\n" : "%s\n", names[i][1]);
    }
}

static void
print_io(ProcfsFile *file)
{
    Transfers read = file->process->read, written = file->process->written;

    PROCFS_PRINT(file,
                 "rchar: %lu\nwchar: %lu\nsyscr: %lu\nsyscw: %lu\nread_bytes: "
                 "%lu\nwrite_bytes: %lu\ncancelled_write_bytes: 0\n",
                 read.bytes, written.bytes, read.calls, written.calls,
                 read.disk_bytes, written.disk_bytes);
}

/* All children count as those of the first thread. */
static void
print_children(ProcfsFile *file)
{
    const Process *child;

    TAILQ_FOREACH (child, &thread_processes, link) {
        if (parent_of(child) == id_of(file)) {
            PROCFS_PRINT(file, "%d ", child->id);
        }
    }
}

static void
print_mounts(ProcfsFile *file)
{
    for (const Mount *one = mounts_all(); one->path != NULL; one++) {
        PROCFS_PRINT(file, "%s %s %s %s,relatime 0 0\n", one->source, one->path,
                     one->type, one->read_only ? "ro" : "rw");
    }
}

static void
print_mountinfo(ProcfsFile *file)
{
    for (const Mount *one = mounts_all(); one->path != NULL; one++) {
        const char *access = one->read_only ? "ro" : "rw";

        PROCFS_PRINT(file, "%d %d %u:%u %s %s %s,relatime - %s %s %s\n",
                     one->id, one->parent, one->device >> 8, one->device & 255,
                     one->volume == VOLUME_SYSTEM ? "/" : one->path, one->path,
                     access, one->type, one->source, access);
    }
}

static void
print_target(ProcfsFile *file, const File *target)
{
    const Inode *inode = opened_inode(target);
    const FileKind *kind = target->kind;
    char path[PATH_MAX];

    if (inode != NULL) {
        fifo_push(file->out, path, inode_path(inode, path));
        PROCFS_PRINT(file, "%s", inode->links == 0 ? " (deleted)" : "");
    } else if (kind->type == S_IFIFO || kind->type == S_IFSOCK) {
        PROCFS_PRINT(file, "%s:[%lu]", kind->name, target->number);
    } else {
        PROCFS_PRINT(file, "%s%s", kind->type == S_IFCHR ? "/dev/" : "",
                     kind->name);
    }
}

static void
print_exe(ProcfsFile *file)
{
    const char *path = file->process->space ? file->process->program : "";

    fifo_push(file->out, path, strlen(path));
}

static void
print_cwd(ProcfsFile *file)
{
    if (file->process->space != NULL) {
        print_target(file, file->process->folder);
    }
}

static void
print_root(ProcfsFile *file)
{
    if (file->process->space != NULL && file->process->root != NULL) {
        print_target(file, file->process->root);
    } else {
        PROCFS_PRINT(file, "/");
    }
}

static int
next_descriptor(ProcfsFile *file, int least)
{
    for (int fd = least; fd < descriptors_end(file->process); fd++) {
        if (descriptor_peek(file->process, fd) != NULL) {
            return fd;
        }
    }
    return -1;
}

static void
print_descriptor(ProcfsFile *file)
{
    print_target(file, descriptor_peek(file->process, file->item));
}

static void
print_fdinfo(ProcfsFile *file)
{
    const File *open = descriptor_peek(file->process, file->item);
    const Inode *inode = opened_inode(open);
    bool closes = *descriptor_cloexec(file->process, file->item);

    PROCFS_PRINT(file, "pos:\t%ld\nflags:\t0%o\nmnt_id:\t%d\nino:\t%lu\n",
                 inode != NULL ? ((const Opened *)open)->offset : 0,
                 (unsigned)open->flags | (closes ? O_CLOEXEC : 0),
                 inode != NULL ? mounts_find(inode)->id : 1,
                 inode != NULL ? inode->number : open->number);
}

static int
next_thread(ProcfsFile *file, int least)
{
    TAILQ_FOREACH (file->thread, &file->process->threads, sibling) {
        if (file->thread->id >= least) {
            return file->thread->id;
        }
    }
    return least <= file->process->id ? file->process->id : -1;
}

static const ProcfsRow descriptors[] = {
    {"", .next = next_descriptor, .print = print_descriptor,
     .mode = PROCFS_LINK},
    {0},
};
static const ProcfsRow descriptor_infos[] = {
    {"", .next = next_descriptor, .print = print_fdinfo},
    {0},
};
/* A thread has all rows of a process but the first. */
static const ProcfsRow threads[] = {
    {"", .next = next_thread, .rows = proc_process_rows + 1},
    {0},
};

const ProcfsRow proc_process_rows[] = {
    {"task", .rows = threads},
    {"auxv", .print = proc_memory_auxv, .mode = 0400},
    {"cgroup", .text = "0::/"},
    {"children", .print = print_children},
    {"cmdline", .print = proc_memory_cmdline},
    {"comm", .print = print_comm, .write = write_comm, .mode = 0644},
    {"cpuset", .text = "/"},
    {"cwd", .print = print_cwd, .mode = PROCFS_LINK},
    {"environ", .print = proc_memory_environ, .mode = 0400},
    {"exe", .print = print_exe, .mode = PROCFS_LINK},
    {"fd", .rows = descriptors, .mode = 0500},
    {"fdinfo", .rows = descriptor_infos},
    {"gid_map", .text = "         0          0 4294967295"},
    {"io", .print = print_io, .mode = 0400},
    {"limits", .print = print_limits},
    {"maps", .print = proc_memory_maps},
    {"mountinfo", .print = print_mountinfo},
    {"mounts", .print = print_mounts},
    {"net", .rows = proc_network_rows},
    {"oom_score", .text = "0"},
    {"oom_score_adj", .print = print_oom_score, .write = write_oom_score,
     .mode = 0644},
    {"root", .print = print_root, .mode = PROCFS_LINK},
    {"schedstat", .print = print_schedstat},
    {"smaps", .print = proc_memory_smaps},
    {"smaps_rollup", .print = proc_memory_smaps_rollup},
    {"stat", .print = print_stat},
    {"statm", .print = proc_memory_statm},
    {"status", .print = print_status},
    {"uid_map", .text = "         0          0 4294967295"},
    {"wchan", .text = "0"},
    PROC_INERT("coredump_filter", "00000033"),
    PROC_INERT("loginuid", "4294967295"),
    {0},
};
