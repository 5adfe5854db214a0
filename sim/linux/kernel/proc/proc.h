/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of /proc and /sys, and what they share. */
#ifndef SEEDBED_PROC_H
#define SEEDBED_PROC_H

#include "sim/linux/kernel/calls/machine_facts.h"
#include "sim/linux/kernel/files/procfs.h"

/* proc_machine.c */
extern const ProcfsRow proc_machine_rows[]; /* /proc and /sys */

/* proc_process.c */
extern const ProcfsRow proc_process_rows[]; /* /proc/ID */
/* Returns the state of @thread as in /proc/ID/status. */
const char *proc_process_state(const Thread *thread);

/* proc_memory.c: the files of /proc/ID with these names */
void proc_memory_auxv(ProcfsFile *file);
void proc_memory_cmdline(ProcfsFile *file);
void proc_memory_environ(ProcfsFile *file);
void proc_memory_maps(ProcfsFile *file);
void proc_memory_smaps(ProcfsFile *file);
void proc_memory_smaps_rollup(ProcfsFile *file);
void proc_memory_statm(ProcfsFile *file);
/* Prints the lines of /proc/ID/status about memory. */
void proc_memory_status(ProcfsFile *file);
/* Returns the areas of the process, which are empty after its end. */
const struct Areas *proc_memory_areas(const ProcfsFile *file);

/* proc_network.c */
extern const ProcfsRow proc_network_rows[];       /* /proc/net */
extern const ProcfsRow proc_network_settings[];   /* /proc/sys/net */
extern const ProcfsRow proc_network_interfaces[]; /* /sys/class/net */

/* proc_sysctl.c */
extern const ProcfsRow proc_sysctl_rows[]; /* /proc/sys */
/* Rows of settings. The kernel behaves as a fixed one says, and refuses to
 * change it. An inert one has no effect that a program could see here. */
/* clang-format off */
#define PROC_FIXED(name, is) {name, .text = (is), .mode = 0644}
#define PROC_INERT(name, is) {name, .text = (is), .mode = 0644, .inert = true}
#define PROC_VARIABLE(name, is) {name, .value = &(is), .mode = 0644}
#define PROC_LINK(name, to) {name, .text = (to), .mode = PROCFS_LINK}
/* clang-format on */

/* proc_sysfs.c */
extern const ProcfsRow proc_sysfs_rows[]; /* /sys */
/* These print a line with a set of @cpus, such as "0-2,5" and "27". */
void proc_sysfs_cpu_list(ProcfsFile *file, uint64_t cpus);
void proc_sysfs_cpu_mask(ProcfsFile *file, uint64_t cpus);
/* Prints the counters of the disk. */
void proc_sysfs_disk(ProcfsFile *file);

#endif
