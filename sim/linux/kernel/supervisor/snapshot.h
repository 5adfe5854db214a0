/* SPDX-License-Identifier: Apache-2.0 */
/* Snapshots of a node, between two steps.
 *
 * All real processes park, and so keep the private memory. For each future,
 * every one of them forks. When the carrier has killed the future, its changes
 * of shared memory and files are undone (base/real_file.h). A future may take a
 * snapshot of its own. The carrier drops a snapshot by killing its processes.
 * sim/linux/carrier/linux_snapshot.h is the other side. */
#ifndef SEEDBED_SNAPSHOT_H
#define SEEDBED_SNAPSHOT_H

#include "sim/linux/kernel/base/thread.h"

/* Lets the carrier order snapshots. @prepare is as for thread_schedule(). */
void snapshot_start(ThreadPrepare *prepare);

#endif
