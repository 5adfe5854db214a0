/* SPDX-License-Identifier: Apache-2.0 */
/* The files of /proc/ID about the memory of a process. */
#include "sim/linux/kernel/proc/proc.h"

#include <sys/mman.h>

#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/files/mounts.h"

#define PATH_COLUMN 73

const Areas *
proc_memory_areas(const ProcfsFile *file)
{
    static const Areas none;

    return file->process->space != NULL ? file->process->space->areas : &none;
}

static void
print_bytes(ProcfsFile *file, uintptr_t start, uintptr_t end)
{
    void *bytes = base_alloc(end - start);

    if (start < end &&
        thread_peek(file->process->space, bytes, start, end - start)) {
        fifo_push(file->out, bytes, end - start);
    }
    base_free(bytes);
}

void
proc_memory_auxv(ProcfsFile *file)
{
    print_bytes(file, proc_memory_areas(file)->auxiliary,
                proc_memory_areas(file)->auxiliary_end);
}

void
proc_memory_environ(ProcfsFile *file)
{
    print_bytes(file, proc_memory_areas(file)->variables,
                proc_memory_areas(file)->variables_end);
}

void
proc_memory_cmdline(ProcfsFile *file)
{
    Fifo *out = file->out;

    if (file->process == &procfs_init) {
        fifo_push(out, "init", sizeof "init");
    }
    print_bytes(file, proc_memory_areas(file)->arguments,
                proc_memory_areas(file)->variables);
    /* A title that the program has set may go on over its variables. */
    if (out->size > 0 && fifo_bytes(out)[out->size - 1] != '\0') {
        proc_memory_environ(file);
        out->size = strnlen((const char *)fifo_bytes(out), out->size - 1) + 1;
    }
}

static void
print_mapping(ProcfsFile *file, const Mapping *one)
{
    const Areas *areas = proc_memory_areas(file);
    const Inode *inode = one->inode;
    dev_t device = inode != NULL ? mounts_device(inode) : 0;
    size_t column = file->out->size + PATH_COLUMN;
    char path[PATH_MAX];
    const char *name =
        inode != NULL                 ? (inode_path(inode, path), path)
        : one->shared                 ? "/dev/zero (deleted)"
        : one->end == AREAS_STACK_END ? "[stack]"
        : one->start < areas->heap_end && areas->heap_start < one->end
            ? "[heap]"
            : "";

    PROCFS_PRINT(file, "%08lx-%08lx %c%c%c%c %08lx %02lx:%02lx %lu ",
                 one->start, one->end, one->protection & PROT_READ ? 'r' : '-',
                 one->protection & PROT_WRITE ? 'w' : '-',
                 one->protection & PROT_EXEC ? 'x' : '-',
                 one->shared ? 's' : 'p', inode != NULL ? one->offset : 0,
                 device >> 8, device & 255, inode != NULL ? inode->number : 0);
    while (*name != '\0' && file->out->size < column) {
        PROCFS_PRINT(file, " ");
    }
    fifo_push(file->out, name, strlen(name));
    PROCFS_PRINT(file, inode && inode->links == 0 ? " (deleted)\n" : "\n");
}

void
proc_memory_maps(ProcfsFile *file)
{
    for (size_t i = 0; i < proc_memory_areas(file)->mappings.count; i++) {
        print_mapping(file, &proc_memory_areas(file)->mappings.items[i]);
    }
}

/* All resident pages count as private and dirty. */
static void
print_resident(ProcfsFile *file, uint64_t bytes)
{
    static const struct {
        const char *name;
        bool counts;
    } lines[] = {
        {"Rss:", true},
        {"Pss:", true},
        {"Shared_Clean:", false},
        {"Shared_Dirty:", false},
        {"Private_Clean:", false},
        {"Private_Dirty:", true},
        {"Referenced:", true},
        {"Anonymous:", true},
        {"AnonHugePages:", false},
        {"Swap:", false},
        {"SwapPss:", false},
        {"Locked:", false},
    };

    for (size_t i = 0; i < COUNT_OF(lines); i++) {
        PROCFS_PRINT(file, "%-16s%8lu kB\n", lines[i].name,
                     lines[i].counts ? bytes >> 10 : 0);
    }
}

void
proc_memory_smaps(ProcfsFile *file)
{
    MachineUsage usage = {0};

    for (size_t i = 0; i < proc_memory_areas(file)->mappings.count; i++) {
        const Mapping *one = &proc_memory_areas(file)->mappings.items[i];

        print_mapping(file, one);
        PROCFS_PRINT(file, "Size: %18lu kB\nKernelPageSize:        4 kB\n",
                     (one->end - one->start) >> 10);
        print_resident(file, machine_facts_count(&usage, one));
        PROCFS_PRINT(file, "VmFlags: %s%s%s%smr \n",
                     one->protection & PROT_READ ? "rd " : "",
                     one->protection & PROT_WRITE ? "wr " : "",
                     one->protection & PROT_EXEC ? "ex " : "",
                     one->shared ? "sh " : "");
    }
}

void
proc_memory_smaps_rollup(ProcfsFile *file)
{
    const Mappings *all = &proc_memory_areas(file)->mappings;

    if (all->count > 0) {
        PROCFS_PRINT(file, "%08lx-%08lx ---p 00000000 00:00 0 [rollup]\n",
                     all->items[0].start, all->items[all->count - 1].end);
        print_resident(file, machine_facts_usage(file->process).resident);
    }
}

void
proc_memory_statm(ProcfsFile *file)
{
    MachineUsage usage = machine_facts_usage(file->process);

    PROCFS_PRINT(file, "%lu %lu 0 %lu 0 %lu 0\n", usage.size / BASE_PAGE,
                 usage.resident / BASE_PAGE, usage.code / BASE_PAGE,
                 usage.data / BASE_PAGE);
}

void
proc_memory_status(ProcfsFile *file)
{
    const Space *space = file->process->space;
    const Areas *locked =
        space != NULL ? space->areas->sets[AREAS_LOCKED] : NULL;
    MachineUsage usage = machine_facts_usage(file->process);
    const struct {
        const char *name;
        uint64_t bytes;
    } lines[] = {
        {"VmPeak", usage.size},
        {"VmSize", usage.size},
        {"VmLck", areas_size_outside(locked, 0, 0)},
        {"VmHWM", machine_facts_peak(file->process)},
        {"VmRSS", usage.resident},
        {"RssAnon", usage.resident},
        {"RssFile", 0},
        {"RssShmem", 0},
        {"VmData", usage.data},
        {"VmStk", AREAS_STACK_SIZE},
        {"VmExe", usage.code},
        {"VmSwap", 0},
    };

    for (size_t i = 0; usage.size > 0 && i < COUNT_OF(lines); i++) {
        PROCFS_PRINT(file, "%s:\t%8lu kB\n", lines[i].name,
                     lines[i].bytes >> 10);
    }
}
