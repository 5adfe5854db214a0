/* SPDX-License-Identifier: Apache-2.0 */
/* What cluster_linux.c shares with linux_snapshot.c. */
#ifndef SEEDBED_CLUSTER_LINUX_PRIVATE_H
#define SEEDBED_CLUSTER_LINUX_PRIVATE_H

#include "sim/carriers/debugger.h"
#include "sim/linux/carrier/cluster_linux.h"
#include "sim/linux/carrier/input_log.h"
#include "sim/linux/carrier/memory_guard.h"
#include "sim/linux/kernel/mailbox.h"

typedef struct Machine {
    Carrier carrier;
    int memory; /* the file of the mailbox */
    Mailbox *mailbox;
    pid_t group; /* 0: not running */
    /* If not NULL, `group` is a future of this snapshot, which reaps it. */
    MailboxSnapshot *origin;
    uint32_t reaped;
    int cpu;
    InputLog *inputs;         /* NULL before the first start */
    const Debugger *debugger; /* may be NULL */
    MemoryGuard guard;
    const char *overuse; /* why the guard has ended the node, or NULL */
    int start_error;     /* errno if the kernel could not be started, or 0 */
} Machine;

/* Returns all machines of this process. Borrowed. */
const GList *cluster_linux_machines(void);
/* Reaps the processes that have ended. Returns false if one did so by surprise,
 * with its status in *@status. */
bool cluster_linux_reap(Machine *self, int *status);
/* Sets the futex @word to @value, and wakes the kernel. */
void cluster_linux_wake(uint32_t *word, uint32_t value);
/* Waits while the futex @word has @value. Returns false like
 * cluster_linux_reap(). */
bool cluster_linux_await(Machine *self, uint32_t *word, uint32_t value,
                         int *status);

#endif
