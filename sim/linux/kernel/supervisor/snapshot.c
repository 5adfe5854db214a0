/* SPDX-License-Identifier: Apache-2.0 */
/* The real process that has ended the last step leads the others. While a
 * future runs, parked processes use only their stacks and the mailbox. */
#include "sim/linux/kernel/supervisor/snapshot.h"

#include <linux/futex.h>
#include <sched.h>
#include <sys/time.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/calls/trap.h"

static ThreadPrepare *prepare_process;

static void
answer(MailboxSnapshot *snapshot)
{
    __atomic_add_fetch(&snapshot->answers, 1, __ATOMIC_ACQ_REL);
    REAL(futex, &snapshot->answers, FUTEX_WAKE, 1);
}

static void
await_answers(MailboxSnapshot *snapshot, uint32_t count)
{
    real_await(&snapshot->answers, count);
    snapshot->answers = 0;
}

/* The watchdog's handler would change the kernel's variables. */
static void
stop_watchdog(void)
{
    REAL(setitimer, ITIMER_PROF, &(struct itimerval){0}, NULL);
}

/* Returns true in the new process. The first one names the future's group. */
static bool
fork_future(MailboxSnapshot *snapshot, Space *here)
{
    long parent = REAL(getpid, 0), child;
    cpu_set_t cores = {0};

    if (snapshot->cpu >= 0) {
        CPU_SET((size_t)snapshot->cpu, &cores);
        REAL(sched_setaffinity, 0, sizeof cores, &cores);
    }
    child = real_need(REAL(clone, CLONE_FILES | SIGCHLD));
    if (child == 0) {
        prepare_process(parent);
        return true;
    }
    here->real_process = (int)child;
    snapshot->group = snapshot->group ?: (int)child;
    real_need(REAL(setpgid, child, snapshot->group));
    return false;
}

/* A real process that forks later makes a sibling. So all processes of a future
 * are children of parked ones. */
static void
reap_future(MailboxSnapshot *snapshot)
{
    int status;

    while (REAL(wait4, -1, &status, 0, NULL) > 0) {
        if (status != 0) {
            snapshot->surprise = status;
        }
    }
}

/* Returns in each future. */
static void
follow(Space *here)
{
    MailboxSnapshot *snapshot =
        &BORDER_MAILBOX->snapshots[BORDER_MAILBOX->snapshot_order - 1];

    stop_watchdog();
    for (uint32_t round = 1;; round++) {
        answer(snapshot);
        real_await(&snapshot->round, round);
        if (snapshot->resumes) {
            trap_watch();
            answer(snapshot);
            return;
        }
        if (fork_future(snapshot, here)) {
            return;
        }
        answer(snapshot);
        reap_future(snapshot);
        real_await(&snapshot->started, round);
    }
}

static void
announce(uint32_t *word, uint32_t round)
{
    __atomic_store_n(word, round, __ATOMIC_RELEASE);
    REAL(futex, word, FUTEX_WAKE, INT32_MAX);
}

/* Returns the number of the other real processes. */
static uint32_t
park_others(MailboxSnapshot *snapshot, const Space *here)
{
    const Process *process;
    uint32_t count = 0;

    TAILQ_FOREACH (process, &thread_processes, link) {
        Space *space = process->space;

        if (space != NULL && space != here && space->turn == SPACE_WAITS) {
            assert(space->born);
            real_wake(&space->turn, SPACE_PARKS);
            count++;
        }
    }
    await_answers(snapshot, count);
    TAILQ_FOREACH (process, &thread_processes, link) {
        if (process->space != NULL && process->space != here) {
            process->space->turn = SPACE_WAITS;
        }
    }
    return count;
}

/* Returns in each future. */
static void
lead(Space *here)
{
    Mailbox *mailbox = BORDER_MAILBOX;
    MailboxSnapshot *snapshot;
    RealFileUndo undo = NULL;
    uint32_t others;

    assert(mailbox->snapshot_order <= MAILBOX_SNAPSHOTS_MAX);
    snapshot = &mailbox->snapshots[mailbox->snapshot_order - 1];
    stop_watchdog();
    others = park_others(snapshot, here);
    mailbox->snapshot_order = 0;
    mailbox->turn = MAILBOX_TURN_CARRIER;
    for (uint32_t round = 1;; round++) {
        real_wake(&snapshot->state, MAILBOX_SNAPSHOT_PARKED);
        real_await(&snapshot->state, MAILBOX_SNAPSHOT_ASKED);
        if (snapshot->resumes) {
            if (undo != NULL) {
                real_file_undo(undo);
            }
            announce(&snapshot->round, round);
            await_answers(snapshot, others);
            trap_watch();
            real_wake(&snapshot->state, MAILBOX_SNAPSHOT_RUNS);
            return;
        }
        undo = undo ?: real_file_record();
        snapshot->group = snapshot->surprise = 0;
        if (fork_future(snapshot, here)) {
            return;
        }
        announce(&snapshot->round, round);
        await_answers(snapshot, others);
        announce(&snapshot->started, round);
        real_wake(&snapshot->state, MAILBOX_SNAPSHOT_RUNS);
        reap_future(snapshot);
        await_answers(snapshot, others);
        real_file_reset(undo);
    }
}

static void
park(Space *here, bool leads)
{
    if (leads) {
        lead(here);
    } else {
        follow(here);
    }
}

void
snapshot_start(ThreadPrepare *prepare)
{
    prepare_process = prepare;
    thread_on_snapshot = park;
}
