/* SPDX-License-Identifier: Apache-2.0 */
/* A future uses the mailboxes and input logs of the snapshot, even for a kernel
 * that it boots itself. So their state is put back before each future. */
#include "sim/linux/carrier/linux_snapshot.h"

#include <string.h>

#include "sim/linux/carrier/cluster_linux_private.h"

#define HEADER_SIZE offsetof(Mailbox, effects)

/* A machine, and the parts of its mailbox that outlast a step. */
typedef struct Saved {
    Machine *machine;
    uint8_t header[HEADER_SIZE];
    Effect last_effect; /* the input log notes it */
    unsigned mark_count;
    uint64_t marks[MAILBOX_MARKS_MAX];
} Saved;

struct LinuxSnapshot {
    unsigned depth, count;
    int cpu;
    Saved saved[];
};

static Effect *
last_effect(Mailbox *mailbox)
{
    return &mailbox->effects[(mailbox->effect_count - 1) % MAILBOX_EFFECTS_MAX];
}

static bool
park(Machine *machine, unsigned depth)
{
    Mailbox *mailbox = machine->mailbox;
    int status;

    mailbox->snapshots[depth] = (MailboxSnapshot){0};
    mailbox->snapshot_order = depth + 1;
    cluster_linux_wake(&mailbox->turn, MAILBOX_TURN_KERNEL);
    return cluster_linux_await(machine, &mailbox->snapshots[depth].state, 0,
                               &status);
}

LinuxSnapshot *
linux_snapshot_take(unsigned depth)
{
    const GList *all = cluster_linux_machines();
    LinuxSnapshot *snapshot = g_malloc0(
        sizeof *snapshot + g_list_length((GList *)all) * sizeof(Saved));

    g_assert(depth < MAILBOX_SNAPSHOTS_MAX);
    snapshot->depth = depth;
    for (; all != NULL; all = all->next) {
        Saved *saved = &snapshot->saved[snapshot->count++];
        Machine *machine = saved->machine = all->data;
        Mailbox *mailbox = machine->mailbox;

        if (machine->group != 0 && !park(machine, depth)) {
            g_free(snapshot);
            return NULL;
        }
        memcpy(saved->header, mailbox, HEADER_SIZE);
        saved->last_effect = *last_effect(mailbox);
        saved->mark_count = mailbox->mark_count;
        memcpy(saved->marks, mailbox->marks, sizeof saved->marks);
    }
    return snapshot;
}

bool
linux_snapshot_fork(LinuxSnapshot *snapshot, int cpu)
{
    snapshot->cpu = cpu;
    for (unsigned i = 0; i < snapshot->count; i++) {
        const Saved *saved = &snapshot->saved[i];
        Machine *machine = saved->machine;
        Mailbox *mailbox = machine->mailbox;
        MailboxSnapshot *parked = &mailbox->snapshots[snapshot->depth];
        int status;

        memcpy(mailbox, saved->header, HEADER_SIZE);
        *last_effect(mailbox) = saved->last_effect;
        mailbox->mark_count = saved->mark_count;
        memcpy(mailbox->marks, saved->marks, sizeof saved->marks);
        if (machine->inputs != NULL) {
            input_log_settle(machine->inputs);
        }
        if (machine->group == 0) {
            continue;
        }
        g_assert(parked->state == MAILBOX_SNAPSHOT_PARKED);
        parked->cpu = cpu;
        cluster_linux_wake(&parked->state, MAILBOX_SNAPSHOT_ASKED);
        if (!cluster_linux_await(machine, &parked->state,
                                 MAILBOX_SNAPSHOT_ASKED, &status)) {
            return false;
        }
    }
    return true;
}

bool
linux_snapshot_resume(LinuxSnapshot *snapshot)
{
    bool good;

    for (unsigned i = 0; i < snapshot->count; i++) {
        Machine *machine = snapshot->saved[i].machine;

        machine->mailbox->snapshots[snapshot->depth].resumes = true;
        machine->cpu = snapshot->cpu;
    }
    good = linux_snapshot_fork(snapshot, snapshot->cpu);
    g_free(snapshot);
    return good;
}

void
linux_snapshot_enter(const LinuxSnapshot *snapshot)
{
    for (unsigned i = 0; i < snapshot->count; i++) {
        Machine *machine = snapshot->saved[i].machine;

        machine->cpu = snapshot->cpu;
        machine->guard = (MemoryGuard){0}; /* its measurement is stale */
        if (machine->group != 0) {
            machine->origin = &machine->mailbox->snapshots[snapshot->depth];
            machine->group = machine->origin->group;
            input_log_note_snapshot(machine->inputs);
        }
    }
}

bool
linux_snapshot_is_alive(const LinuxSnapshot *snapshot)
{
    bool alive = true;
    int status;

    for (unsigned i = 0; alive && i < snapshot->count; i++) {
        Machine *machine = snapshot->saved[i].machine;

        alive = machine->group == 0 || cluster_linux_reap(machine, &status);
    }
    return alive;
}

bool
linux_snapshot_is_spoiled(const LinuxSnapshot *snapshot)
{
    bool spoiled = false;

    for (unsigned i = 0; i < snapshot->count; i++) {
        spoiled |= snapshot->saved[i].machine->mailbox->snapshots_spoiled;
    }
    return spoiled;
}

void
linux_snapshot_kill_all(void)
{
    for (const GList *at = cluster_linux_machines(); at; at = at->next) {
        Machine *machine = at->data;

        machine->carrier.ops->kill(&machine->carrier);
    }
}
