/* SPDX-License-Identifier: Apache-2.0 */
/* The server of a slot, which keeps snapshots and runs their futures. */
#ifndef SEEDBED_RUN_BRANCH_H
#define SEEDBED_RUN_BRANCH_H

#include "sim/linux/run/run_slot.h"

/* Call it in a new child of @parent. Answers requests until @slot is closed or
 * @parent ends. */
G_GNUC_NORETURN void run_branch_serve(RunSnapshots *snapshots, RunSlot *slot,
                                      pid_t parent);

#endif
