/* SPDX-License-Identifier: Apache-2.0 */
/* A filter is a program of classic BPF. It jumps only forward, so it ends. */
#include "sim/linux/kernel/calls/call_filter.h"

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/calls/delivery.h"
#include "sim/linux/kernel/calls/life.h"

#define CODE_SECCOMP 1 /* si_code of SIGSYS */
#define ERROR_MAX    4095u
#define FLAGS_KNOWN                                                            \
    (SECCOMP_FILTER_FLAG_TSYNC | SECCOMP_FILTER_FLAG_TSYNC_ESRCH |             \
     SECCOMP_FILTER_FLAG_LOG | SECCOMP_FILTER_FLAG_SPEC_ALLOW)

/* Threads share it, so it is never changed or freed. */
typedef struct CallFilter {
    const struct CallFilter *earlier;
    struct sock_filter steps[];
} CallFilter;

/* @left steps follow this one. */
static bool
is_valid(struct sock_filter step, unsigned left)
{
    unsigned operation = BPF_OP(step.code);

    if (step.code == (BPF_RET | BPF_K) || step.code == (BPF_RET | BPF_A)) {
        return true;
    }
    if (left == 0 || step.code > UINT8_MAX) {
        return false;
    }
    switch (step.code) {
    case BPF_LD | BPF_ABS:
        return step.k < sizeof(struct seccomp_data) && step.k % 4 == 0;
    case BPF_LD | BPF_MEM:
    case BPF_LDX | BPF_MEM:
    case BPF_ST:
    case BPF_STX:
        return step.k < BPF_MEMWORDS;
    case BPF_LD:
    case BPF_LDX:
    case BPF_LD | BPF_LEN:
    case BPF_LDX | BPF_LEN:
    case BPF_MISC | BPF_TAX:
    case BPF_MISC | BPF_TXA:
        return true;
    case BPF_JMP | BPF_JA:
        return step.k < left;
    case BPF_ALU | BPF_NEG | BPF_X:
        return false;
    case BPF_ALU | BPF_DIV:
        return step.k != 0;
    default:
        return BPF_CLASS(step.code) == BPF_JMP
                   ? operation != BPF_JA && operation <= BPF_JSET &&
                         MAX(step.jt, step.jf) < left
                   : BPF_CLASS(step.code) == BPF_ALU && operation <= BPF_XOR &&
                         operation != BPF_MOD;
    }
}

/* The two arrays are in the order of BPF_OP(). */
static uint32_t
evaluate(const struct sock_filter *step, const struct seccomp_data *call)
{
    uint32_t a = 0, x = 0, memory[BPF_MEMWORDS] = {0};

    for (; BPF_CLASS(step->code) != BPF_RET; step++) {
        unsigned kind = BPF_CLASS(step->code), mode = BPF_MODE(step->code);
        unsigned operation = BPF_OP(step->code) >> 4;
        uint32_t b = BPF_SRC(step->code) == BPF_X ? x : step->k;

        if (kind <= BPF_LDX) {
            *(kind == BPF_LD ? &a : &x) = mode == BPF_ABS
                                              ? ((const uint32_t *)call)[b / 4]
                                          : mode == BPF_MEM ? memory[b]
                                          : mode == BPF_LEN ? sizeof *call
                                                            : b;
        } else if (kind <= BPF_STX) {
            memory[b] = kind == BPF_ST ? a : x;
        } else if (kind == BPF_MISC) {
            a = x = BPF_MISCOP(step->code) == BPF_TAX ? a : x;
        } else if (kind == BPF_JMP) {
            const bool holds[] = {true, a == b, a > b, a >= b, (a & b) != 0};

            step += operation == 0 ? b : holds[operation] ? step->jt : step->jf;
        } else if (BPF_OP(step->code) == BPF_DIV && b == 0) {
            return 0;
        } else {
            const uint32_t results[] = {a + b, a - b, a * b,       a / (b ?: 1),
                                        a | b, a & b, a << b % 32, a >> b % 32,
                                        -a,    0,     a ^ b};

            a = results[operation];
        }
    }
    return BPF_RVAL(step->code) == BPF_A ? a : step->k;
}

/* The lowest action is the strictest. */
static int32_t
action_of(uint32_t result)
{
    return (int32_t)(result & SECCOMP_RET_ACTION_FULL);
}

bool
call_filter_allows(long number, const long arguments[6])
{
    const CallFilter *filter = thread_current->credentials.filter;
    greg_t *general = thread_current->registers->general;
    uint32_t result = SECCOMP_RET_ALLOW;
    struct seccomp_data call;
    siginfo_t trap;

    /* The vDSO of Linux makes no calls. */
    if (filter == NULL || (uintptr_t)general[REG_RIP] >= BASE_KERNEL) {
        return true;
    }
    call = (struct seccomp_data){
        (int)number, AUDIT_ARCH_X86_64, (uint64_t)general[REG_RIP], {0}};
    memcpy(call.args, arguments, sizeof call.args);
    for (; filter != NULL; filter = filter->earlier) {
        uint32_t other = evaluate(filter->steps, &call);

        result = action_of(other) < action_of(result) ? other : result;
    }
    switch (result & SECCOMP_RET_ACTION_FULL) {
    case SECCOMP_RET_ALLOW:
    case SECCOMP_RET_LOG:
        return true;
    case SECCOMP_RET_ERRNO:
        general[REG_RAX] = -(greg_t)MIN(result & SECCOMP_RET_DATA, ERROR_MAX);
        return false;
    case SECCOMP_RET_TRACE:
    case SECCOMP_RET_USER_NOTIF:
        general[REG_RAX] = -ENOSYS;
        return false;
    case SECCOMP_RET_TRAP:
        memset(&trap, 0, sizeof trap);
        trap.si_signo = SIGSYS;
        trap.si_code = CODE_SECCOMP;
        trap.si_errno = (int)(result & SECCOMP_RET_DATA);
        trap.si_call_addr = (void *)call.instruction_pointer;
        trap.si_syscall = call.nr;
        trap.si_arch = call.arch;
        delivery_fault(&trap);
        return false;
    case SECCOMP_RET_KILL_THREAD:
        life_end_thread(SIGSYS);
    default:
        life_end_process(SIGSYS);
    }
}

/* Returns a thread with a filter that the current one lacks, or NULL. */
static const Thread *
find_other_filter(void)
{
    const Thread *thread;

    TAILQ_FOREACH (thread, &thread_current->process->threads, sibling) {
        const CallFilter *own = thread_current->credentials.filter;

        while (own != NULL && own != thread->credentials.filter) {
            own = own->earlier;
        }
        if (own != thread->credentials.filter) {
            return thread;
        }
    }
    return NULL;
}

static long
add_filter(struct sock_fprog program, unsigned flags)
{
    Credentials *own = &thread_current->credentials;
    bool for_all = (flags & SECCOMP_FILTER_FLAG_TSYNC) != 0;
    size_t size = program.len * sizeof *program.filter;
    CallFilter *filter;
    Thread *thread;

    if (program.len == 0 || program.len > BPF_MAXINSNS) {
        return -EINVAL;
    }
    if (!own->no_new_privileges && !credentials_capable(CAP_SYS_ADMIN)) {
        return -EACCES;
    }
    for (unsigned i = 0; i < program.len; i++) {
        if (!is_valid(USER_GET(program.filter + i), program.len - i - 1)) {
            return -EINVAL;
        }
    }
    if (for_all && find_other_filter() != NULL) {
        return flags & SECCOMP_FILTER_FLAG_TSYNC_ESRCH
                   ? -ESRCH
                   : find_other_filter()->id;
    }
    filter = base_alloc(sizeof *filter + size);
    filter->earlier = own->filter;
    user_read(filter->steps, program.filter, size);
    TAILQ_FOREACH (thread, &thread_current->process->threads, sibling) {
        if (for_all || thread == thread_current) {
            thread->credentials.filter = filter;
            thread->credentials.no_new_privileges |= own->no_new_privileges;
        }
    }
    return 0;
}

long
sys_seccomp(unsigned request, unsigned flags, void *argument)
{
    static const uint32_t actions[] = {
        SECCOMP_RET_KILL_PROCESS, SECCOMP_RET_KILL_THREAD, SECCOMP_RET_TRAP,
        SECCOMP_RET_ERRNO,        SECCOMP_RET_TRACE,       SECCOMP_RET_LOG,
        SECCOMP_RET_ALLOW};

    if (request == SECCOMP_SET_MODE_FILTER && (flags & ~FLAGS_KNOWN) == 0) {
        return add_filter(USER_GET((struct sock_fprog *)argument), flags);
    }
    if (request == SECCOMP_GET_ACTION_AVAIL && flags == 0) {
        for (size_t i = 0; i < COUNT_OF(actions); i++) {
            if (actions[i] == USER_GET((uint32_t *)argument)) {
                return 0;
            }
        }
        return -EOPNOTSUPP;
    }
    /* Libraries ask for features with arguments that Linux refuses, too. */
    if (request == SECCOMP_SET_MODE_STRICT ? flags != 0 : argument == NULL) {
        return -EINVAL;
    }
    return refusal_error(EINVAL, "the request %u of seccomp(), with flags %u",
                         request, flags);
}
