/* SPDX-License-Identifier: Apache-2.0 */
/* The name, the CPUs and the memory of the machine, as programs are told. */
#ifndef SEEDBED_MACHINE_FACTS_H
#define SEEDBED_MACHINE_FACTS_H

#include <sys/utsname.h>

#include "sim/linux/kernel/calls/mappings.h"

#define MACHINE_RELEASE "6.1.0"
#define MACHINE_VERSION "Seedbed"
#define MACHINE_TICK    (10 * SIM_MS)
/* The most resident memory of a process, apart from its heap. The real amount
 * would differ from run to run. */
#define MACHINE_RESIDENT ((uint64_t)16 << 20)

typedef struct MachineFacts {
    struct utsname names;
    int cpus;
    uint64_t memory;
    unsigned aio_events; /* reserved by all contexts */
} MachineFacts;
extern MachineFacts machine_facts;

/* The bytes that a process has mapped. */
typedef struct MachineUsage {
    uint64_t size, resident, heap, code, data;
} MachineUsage;

void machine_facts_start(void);
/* Adds @mapping to @usage, and returns how many of its bytes are resident. */
uint64_t machine_facts_count(MachineUsage *usage, const Mapping *mapping);
MachineUsage machine_facts_usage(const Process *process);
/* Updates and returns the peak of the resident memory of @process. */
uint64_t machine_facts_peak(const Process *process);
/* Returns the bytes that neither processes nor the files in memory take. */
uint64_t machine_facts_free_memory(void);
/* Returns the share of the time in which a thread has run, averaged over 1, 5
 * or 15 minutes for the @index 0, 1 or 2. */
uint64_t machine_facts_load(unsigned index);
#define MACHINE_FULL_LOAD 65536u
/* Returns a bit for each CPU that @thread may use; for all if it is NULL. A
 * thread is said to run on the lowest of them. */
uint64_t machine_facts_affinity(const Thread *thread);

#endif
