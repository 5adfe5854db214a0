/* SPDX-License-Identifier: Apache-2.0 */
/* Thread.polled counts calls since the thread last waited or moved data. A call
 * that finds nothing is a whole attempt, and any other call is a small part of
 * one. After FREE_ATTEMPTS, the nth further attempt sleeps for n microseconds,
 * and at least until the next tick. A minute then has about 13,000 attempts. */
#include "sim/linux/kernel/calls/polling.h"

#include <sys/syscall.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/calls/burst.h"
#include "sim/linux/kernel/calls/inspect.h"

#define ATTEMPT        64u
#define FREE_ATTEMPTS  2048u
#define STUCK_ATTEMPTS (FREE_ATTEMPTS + 1000u) /* a second later */

static void
charge(unsigned weight)
{
    Thread *self = thread_current;
    uint64_t before = self->polled / ATTEMPT;
    SimTime began = border_now, used_at_wait = self->used_at_wait;

    self->polled += weight;
    if (before >= FREE_ATTEMPTS && self->polled / ATTEMPT > before &&
        !thread_is_real_time(self)) {
        thread_wait(self, thread_after((before - FREE_ATTEMPTS + 1) * SIM_US));
        self->used_at_wait = used_at_wait; /* the program has not waited */
        self->used += border_now - began;
        self->process->used += border_now - began;
    }
}

static void
state_spinning(bool spins)
{
    Thread *self = thread_current;
    const char *program = self->process->program;

    self->spins = spins;
    BORDER_PROBE(MAILBOX_PROBE_SPIN, spin, program, strlen(program),
                 .process = (uint64_t)self->process->id, .spins = spins);
}

void
polling_before_call(long number)
{
    thread_current->woken = 0;
    if (thread_current->computes && number != SYS_rt_sigreturn) {
        thread_current->process->looped = 0;
    }
    thread_current->computes = false;
    if (thread_current->spins && number != SYS_rt_sigreturn) {
        state_spinning(false);
    }
}

/* Returns 0 if the call has moved data. */
static unsigned
weight_of(long number, long result)
{
    switch (number) {
    case SYS_read:
    case SYS_readv:
    case SYS_pread64:
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_getdents64:
    case SYS_write:
    case SYS_writev:
    case SYS_pwrite64:
    case SYS_preadv:
    case SYS_pwritev:
    case SYS_preadv2:
    case SYS_pwritev2:
    case SYS_sendfile:
    case SYS_splice:
    case SYS_vmsplice:
    case SYS_copy_file_range:
    case SYS_io_submit:
    case SYS_sendto:
    case SYS_sendmsg:
        return result > 0 ? 0 : result == -EAGAIN ? ATTEMPT : 1;
    case SYS_sched_yield:
    case SYS_poll:
    case SYS_ppoll:
    case SYS_select:
    case SYS_pselect6:
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2:
    case SYS_io_getevents:
    case SYS_wait4:
        return result == 0 ? ATTEMPT : 1;
    case SYS_accept:
    case SYS_accept4:
        return result == -EAGAIN ? ATTEMPT : 1;
    default:
        return 1;
    }
}

void
polling_after_call(long number, unsigned readings)
{
    Thread *self = thread_current;
    unsigned weight = weight_of(number, self->registers->general[REG_RAX]);

    if (weight == 0) {
        burst_note_data();
        self->moved_data = true;
        self->helps = false;
    }
    if (self->woken != 0 && number != SYS_futex) {
        burst_end();
    }
    if (weight == 0 || self->woken != 0) {
        self->polled = 0;
    } else {
        charge(weight + readings / POLLING_READINGS);
    }
}

static void
interrupt(bool seems_stuck)
{
    Thread *self = thread_current;

    border_hash(self->id, SYS_sched_yield, 1,
                (uintptr_t)self->registers->general[REG_RIP]);
    if (!self->spins && seems_stuck) {
        inspect_place(0);
        state_spinning(true);
    }
}

void
polling_yield(void)
{
    interrupt(thread_current->polled / ATTEMPT >= STUCK_ATTEMPTS);
    sys_sched_yield();
    charge(ATTEMPT);
}

void
polling_preempt(SimTime slice)
{
    interrupt(thread_current->slices * slice >= SIM_S);
    if (thread_current->slices > 1) {
        thread_current->computes = true;
        thread_current->process->looped += slice;
    }
    thread_spend(slice);
    thread_yield();
}
