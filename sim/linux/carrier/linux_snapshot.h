/* SPDX-License-Identifier: Apache-2.0 */
/* A snapshot of all Linux machines of this process.
 * sim/linux/kernel/supervisor/snapshot.h explains the mechanism.
 *
 * After linux_snapshot_take(), this process must not step any machine. Each
 * future runs in a fork of it, one at a time, and must kill or free all
 * machines before it exits. A future may take a further snapshot. */
#ifndef SEEDBED_LINUX_SNAPSHOT_H
#define SEEDBED_LINUX_SNAPSHOT_H

#include <stdbool.h>

typedef struct LinuxSnapshot LinuxSnapshot;

/* Call it between two steps. @depth counts the snapshots that this process is
 * a future of, and is below MAILBOX_SNAPSHOTS_MAX. Returns NULL if a real
 * process has died. */
LinuxSnapshot *linux_snapshot_take(unsigned depth);
/* Starts the real processes of a future on the core @cpu (-1: any). Returns
 * false if the snapshot is lost. Then fork, and call linux_snapshot_enter() in
 * the child. */
bool linux_snapshot_fork(LinuxSnapshot *snapshot, int cpu);
void linux_snapshot_enter(const LinuxSnapshot *snapshot);
/* Ends @snapshot, and takes it: this process may step the machines again.
 * Returns false if they are lost. */
bool linux_snapshot_resume(LinuxSnapshot *snapshot);
/* Returns false if a parked process has died. Its future may then hang. */
bool linux_snapshot_is_alive(const LinuxSnapshot *snapshot);
/* Returns true if a future has done something that cannot be undone. */
bool linux_snapshot_is_spoiled(const LinuxSnapshot *snapshot);
/* Kills the real processes of all machines, whether parked or not. */
void linux_snapshot_kill_all(void);

#endif
