/* SPDX-License-Identifier: Apache-2.0 */
/* Only one thread runs, so a traced thread is already in the kernel. Its call
 * goes on, and delivery_run() keeps it from leaving. Its registers are private
 * to its space, so the tracer must share that. */
#include "sim/linux/kernel/calls/sys_ptrace.h"

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/user.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/calls/cpu_model.h"

static void
detach(Thread *thread)
{
    assert(thread->tracer != NULL && thread->tracer->has_traced);
    thread->tracer = NULL;
    thread_wake(&thread->process->stopped);
}

void
sys_ptrace_release(const Process *tracer)
{
    Thread *thread = tracer->has_traced ? TAILQ_FIRST(&thread_all) : NULL;

    for (; thread != NULL; thread = TAILQ_NEXT(thread, link)) {
        if (thread->tracer == tracer) {
            detach(thread);
        }
    }
}

bool
sys_ptrace_take_stop(int id)
{
    const Process *self = thread_current->process;
    Thread *thread = self->has_traced ? thread_find(id) : NULL;

    if (thread == NULL || thread->tracer != self || thread->tracer_knows) {
        return false;
    }
    thread->tracer_knows = true;
    return true;
}

static struct user_regs_struct
general_of(const Thread *thread)
{
    const uint64_t *r = (const uint64_t *)thread->registers->general;

    return (struct user_regs_struct){
        r[REG_R15],        r[REG_R14],
        r[REG_R13],        r[REG_R12],
        r[REG_RBP],        r[REG_RBX],
        r[REG_R11],        r[REG_R10],
        r[REG_R9],         r[REG_R8],
        r[REG_RAX],        r[REG_RCX],
        r[REG_RDX],        r[REG_RSI],
        r[REG_RDI],        .rip = r[REG_RIP],
        .rsp = r[REG_RSP], .fs_base = thread->thread_pointer};
}

static long
read_set(const Thread *thread, uint64_t set, struct iovec *out)
{
    struct user_regs_struct general = general_of(thread);
    struct iovec room = USER_GET(out);
    size_t size = set == NT_PRSTATUS     ? sizeof general
                  : set == NT_FPREGSET   ? sizeof(struct user_fpregs_struct)
                  : set == NT_X86_XSTATE ? THREAD_VECTOR_SIZE
                                         : 0;

    if (size == 0) {
        return -EINVAL;
    }
    size = MIN(size, room.iov_len);
    cpu_model_normalise(thread->registers);
    user_write(room.iov_base,
               set == NT_PRSTATUS ? (void *)&general
                                  : thread->registers->vector,
               size);
    USER_PUT(&out->iov_len, size);
    return 0;
}

long
sys_ptrace(int request, int id, uint64_t set, void *out)
{
    Process *self = thread_current->process;
    Thread *thread = thread_find(id);

    if (thread == NULL) {
        return -ESRCH;
    }
    if (thread->process == self || thread->process->space != self->space) {
        return refusal_error(EPERM, "ptrace()");
    }
    if (thread->tracer != (request == PTRACE_ATTACH ? NULL : self)) {
        return request == PTRACE_ATTACH ? -EPERM : -ESRCH;
    }
    switch (request) {
    case PTRACE_ATTACH:
        self->has_traced = true;
        thread->tracer = self;
        thread->tracer_knows = false;
        return 0;
    case PTRACE_DETACH:
        detach(thread);
        return 0;
    case PTRACE_GETREGS:
        USER_PUT((struct user_regs_struct *)out, general_of(thread));
        return 0;
    case PTRACE_GETREGSET:
        return read_set(thread, set, out);
    default:
        return refusal_error(EIO, "the request %d of ptrace()", request);
    }
}
