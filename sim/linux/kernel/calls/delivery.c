/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the frames of signal handlers as Linux does, because runtimes read and
 * change them: Go to preempt, Java to handle null pointers. */
#include "sim/linux/kernel/calls/delivery.h"

#include <sys/syscall.h>
#include <sys/wait.h>

#include "sim/linux/kernel/calls/cpu_model.h"
#include "sim/linux/kernel/calls/instruction.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/calls/strace.h"

#define RED_ZONE 128u
/* The flags that a program may change: those of arithmetic, the direction, and
 * single steps. */
#define OWN_FLAGS      0xdd5
#define DIRECTION_FLAG 0x400

typedef struct Frame {
    uintptr_t return_address;
    struct {
        uint64_t flags;
        void *link;
        stack_t stack;
        mcontext_t machine;
        Signals blocked;
    } context;
    siginfo_t info;
} Frame;

int
delivery_take(Signals signals, siginfo_t *out)
{
    Thread *self = thread_current;
    PendingSignals *pending =
        self->pending.set & signals ? &self->pending : &self->process->pending;
    Signals found = pending->set & signals;
    int number =
        found & SIGNAL_BIT(SIGKILL) ? SIGKILL : __builtin_ffsl((long)found);

    if (number != 0) {
        thread_take_signal(pending, number, out);
    }
    return number;
}

bool
delivery_on_signal_stack(void)
{
    const Thread *self = thread_current;

    return (uintptr_t)self->registers->general[REG_RSP] -
               (uintptr_t)self->signal_stack.ss_sp <
           self->signal_stack.ss_size;
}

static void
call_handler(const siginfo_t *info)
{
    Thread *self = thread_current;
    SignalAction *action = &self->process->actions[info->si_signo];
    Registers *registers = self->registers;
    greg_t *general = registers->general;
    uintptr_t top = (uintptr_t)general[REG_RSP] - RED_ZONE;
    Frame frame = {action->restorer, {.stack = self->signal_stack}, *info};
    Frame *place;

    if ((action->flags & SA_ONSTACK) && self->signal_stack.ss_size > 0 &&
        !delivery_on_signal_stack()) {
        top = (uintptr_t)self->signal_stack.ss_sp + self->signal_stack.ss_size;
    }
    top = (top - sizeof registers->vector) & ~(uintptr_t)63;
    place = (Frame *)(((top - sizeof frame) & ~(uintptr_t)15) - 8);
    memcpy(frame.context.machine.gregs, general, sizeof registers->general);
    frame.context.machine.fpregs = (void *)top;
    frame.context.blocked =
        self->has_blocked_before ? self->blocked_before : self->blocked;
    self->has_blocked_before = false;
    cpu_model_normalise(registers);
    if (!user_try_copy((void *)top, registers->vector,
                       sizeof registers->vector) ||
        !user_try_copy(place, &frame, sizeof frame)) {
        life_end_process(SIGSEGV);
    }
    cpu_model_reset_vector(registers);
    general[REG_RSP] = (greg_t)place;
    general[REG_RIP] = (greg_t)action->handler;
    general[REG_RDI] = info->si_signo;
    general[REG_RSI] = (greg_t)&place->info;
    general[REG_RDX] = (greg_t)&place->context;
    general[REG_RAX] = 0;
    general[REG_EFL] &= ~(DIRECTION_FLAG | TRAP_FLAG);
    self->blocked |= action->mask & ~UNBLOCKABLE;
    if ((action->flags & SA_NODEFER) == 0) {
        self->blocked |= SIGNAL_BIT(info->si_signo);
    }
    thread_pass_signals(self->process, self->blocked & ~frame.context.blocked);
    if (self->signal_stack.ss_flags & DELIVERY_AUTODISARM) {
        self->signal_stack = (stack_t){.ss_flags = SS_DISABLE};
    }
    if (action->flags & SA_RESETHAND) {
        action->handler = (uintptr_t)SIG_DFL;
    }
}

void
delivery_return(void)
{
    Thread *self = thread_current;
    Registers *registers = self->registers;
    greg_t flags = registers->general[REG_EFL];
    Frame frame;

    if (!user_try_copy(&frame, (void *)(registers->general[REG_RSP] - 8),
                       sizeof frame) ||
        !user_try_copy(registers->vector, frame.context.machine.fpregs,
                       sizeof registers->vector)) {
        life_end_process(SIGSEGV);
    }
    memcpy(registers->general, frame.context.machine.gregs,
           sizeof registers->general);
    registers->general[REG_EFL] =
        (flags & ~OWN_FLAGS) | (registers->general[REG_EFL] & OWN_FLAGS);
    self->blocked = frame.context.blocked & ~UNBLOCKABLE;
    self->crash_address = 0;
    if (frame.context.stack.ss_flags & DELIVERY_AUTODISARM) {
        self->signal_stack = frame.context.stack;
    }
}

/* Lets the thread make the interrupted @call again, or lets that fail. */
static void
settle(long call, bool again)
{
    greg_t *general = thread_current->registers->general;

    general[REG_RAX] = again ? call : -EINTR;
    general[REG_RIP] -= again ? 2 : 0;
}

/* Returns true if @call, which a handler would end with EINTR, goes on after a
 * stop. The others fail, as signal(7) says. */
static bool
survives_stop(long call)
{
    return call == SYS_pause || call == SYS_rt_sigsuspend || call == SYS_poll ||
           call == SYS_ppoll || call == SYS_select || call == SYS_pselect6 ||
           call == SYS_nanosleep || call == SYS_clock_nanosleep ||
           call == SYS_futex;
}

static void
act_by_default(int number)
{
    Process *process = thread_current->process;

    if (number < SIGSTOP || number > SIGTTOU) {
        life_end_process(number);
    }
    if (number != SIGSTOP && thread_is_orphaned(process->group)) {
        return; /* no shell would continue it */
    }
    process->stopped = true;
    thread_interrupt_for_stop(process);
    thread_tell_parent(process, W_STOPCODE(number));
}

void
delivery_run(long call)
{
    Thread *self = thread_current;
    Process *process = self->process;
    greg_t result = self->registers->general[REG_RAX];
    bool interrupted = call >= 0 && call != SYS_rt_sigreturn &&
                       (result == USER_RESTART ||
                        result == USER_RESTART_ALWAYS || result == -EINTR);
    siginfo_t info;

    for (;;) {
        int number;

        while (process->stopped ||
               (self->tracer != NULL && !thread_is_killed(process))) {
            thread_wait_firmly(&process->stopped);
        }
        if (self->has_blocked_before &&
            (!interrupted || thread_deliverable(self) == 0)) {
            self->blocked = self->blocked_before;
            self->has_blocked_before = false;
        }
        number = delivery_take(~self->blocked, &info);
        if (number == 0) {
            break;
        }
        strace_signal(&info);
        if (thread_ignores(process, number)) {
            continue;
        }
        if (process->actions[number].handler == (uintptr_t)SIG_DFL) {
            act_by_default(number);
            continue;
        }
        if (interrupted) {
            settle(call, result == USER_RESTART_ALWAYS ||
                             (result == USER_RESTART &&
                              (process->actions[number].flags & SA_RESTART)));
            interrupted = false;
        }
        call_handler(&info);
    }
    if (interrupted) {
        /* No handler has run. */
        interrupted =
            result != -EINTR || !self->meets_stop || survives_stop(call);
        settle(call, interrupted);
    }
    self->meets_stop = false;
    self->keeps_deadline = interrupted;
}

void
delivery_fault(const siginfo_t *fault)
{
    Thread *self = thread_current;
    int number = fault->si_signo;

    strace_signal(fault);
    if (self->process->actions[number].handler <= (uintptr_t)SIG_IGN ||
        (self->blocked & SIGNAL_BIT(number)) != 0) {
        life_end_process(number);
    }
    self->crash_address = (uintptr_t)self->registers->general[REG_RIP];
    self->crash_at = border_now;
    call_handler(fault);
}
