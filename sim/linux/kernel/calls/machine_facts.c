/* SPDX-License-Identifier: Apache-2.0 */
/* The facts of the machine, and the system calls about them. However many CPUs
 * it shows, one thread runs at a time. */
#include "sim/linux/kernel/calls/machine_facts.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/files/content.h"

#define DEFAULT_MEMORY ((uint64_t)8 << 30)
#define LOAD_PERIOD    (5 * SIM_S)
#define STACK_RESIDENT ((uint64_t)132 << 10)

MachineFacts machine_facts = {
    .names = {"Linux", "", MACHINE_RELEASE, MACHINE_VERSION, "x86_64",
              "(none)"},
};

void
machine_facts_start(void)
{
    machine_facts.cpus = (int)settings_cpus();
    assert(machine_facts.cpus >= 1 && machine_facts.cpus <= 64);
    machine_facts.memory = base_page_up(settings_memory()) ?: DEFAULT_MEMORY;
    base_format(machine_facts.names.nodename, _UTSNAME_LENGTH, "%s",
                settings_hostname());
}

uint64_t
machine_facts_count(MachineUsage *usage, const Mapping *mapping)
{
    bool is_stack = mapping->end == AREAS_STACK_END;
    uint64_t size = mapping->end - mapping->start;
    uint64_t resident = mapping->protection == PROT_NONE ? 0
                        : is_stack ? MIN(size, STACK_RESIDENT)
                                   : size;

    if (mapping->is_heap && (mapping->protection & PROT_WRITE)) {
        usage->heap += resident;
    } else {
        resident =
            MIN(resident, MACHINE_RESIDENT + usage->heap - usage->resident);
    }
    usage->size += size;
    usage->resident += resident;
    if (mapping->protection & PROT_WRITE) {
        usage->data += mapping->shared || is_stack ? 0 : size;
    } else if (mapping->protection & PROT_EXEC) {
        usage->code += size;
    }
    return resident;
}

MachineUsage
machine_facts_usage(const Process *process)
{
    const Space *space = process->space;
    MachineUsage usage = {0};

    for (size_t i = 0; space != NULL && i < space->areas->mappings.count; i++) {
        machine_facts_count(&usage, &space->areas->mappings.items[i]);
    }
    return usage;
}

uint64_t
machine_facts_peak(const Process *process)
{
    uint64_t resident = machine_facts_usage(process).resident;
    Areas *areas = process->space != NULL ? process->space->areas : NULL;

    if (areas == NULL) {
        return 0;
    }
    areas->resident_peak = MAX(areas->resident_peak, resident);
    return areas->resident_peak;
}

/* The sum of the processes includes pages that they share or never touch. So it
 * is limited, or servers would refuse work for lack of memory. */
uint64_t
machine_facts_free_memory(void)
{
    uint64_t used = 0;
    const Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        used += machine_facts_usage(process).resident;
    }
    used = MIN(used, machine_facts.memory / 2) + content_used(VOLUME_MEMORY);
    return machine_facts.memory - MIN(used, machine_facts.memory);
}

/* The work since the last update counts as evenly spread. */
uint64_t
machine_facts_load(unsigned index)
{
    static const uint64_t kept[] = {1884, 2014, 2037}; /* of 2048, per period */
    static uint64_t loads[COUNT_OF(kept)];
    static SimTime updated_at, used_before;
    uint64_t periods = (border_now - updated_at) / LOAD_PERIOD;

    assert(index < COUNT_OF(loads));
    if (periods > 0) {
        SimTime used = life_totals().used;
        uint64_t share =
            (used - used_before) / periods * MACHINE_FULL_LOAD / LOAD_PERIOD;

        for (size_t i = 0; i < COUNT_OF(loads); i++) {
            for (uint64_t left = MIN(periods, 2048); left > 0; left--) {
                loads[i] =
                    (loads[i] * kept[i] + share * (2048 - kept[i])) / 2048;
            }
        }
        updated_at += periods * LOAD_PERIOD;
        used_before = used;
    }
    return loads[index];
}

long
sys_sysinfo(struct sysinfo *out)
{
    struct sysinfo facts;

    memset(&facts, 0, sizeof facts); /* with its padding */
    facts.uptime = (long)howmany(border_now, SIM_S);
    facts.totalram = machine_facts.memory;
    facts.freeram = machine_facts_free_memory();
    facts.sharedram = content_used(VOLUME_MEMORY);
    facts.procs = (unsigned short)life_totals().threads;
    for (unsigned i = 0; i < COUNT_OF(facts.loads); i++) {
        facts.loads[i] = machine_facts_load(i);
    }
    facts.mem_unit = 1;
    user_write(out, &facts, sizeof facts);
    return 0;
}

long
sys_uname(struct utsname *out)
{
    USER_PUT(out, machine_facts.names);
    return 0;
}

static long
set_name(char *to, const char *from, size_t size)
{
    char name[_UTSNAME_LENGTH] = "";

    if (!credentials_capable(CAP_SYS_ADMIN)) {
        return -EPERM;
    }
    if (size >= sizeof name) {
        return -EINVAL;
    }
    user_read(name, from, size);
    memcpy(to, name, sizeof name);
    return 0;
}

long
sys_sethostname(const char *name, size_t size)
{
    return set_name(machine_facts.names.nodename, name, size);
}

long
sys_setdomainname(const char *name, size_t size)
{
    return set_name(machine_facts.names.domainname, name, size);
}

uint64_t
machine_facts_affinity(const Thread *thread)
{
    return UINT64_MAX >> (64 - machine_facts.cpus) &
           ~(thread != NULL ? thread->barred_cpus : 0);
}
