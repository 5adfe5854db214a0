/* SPDX-License-Identifier: Apache-2.0 */
/* The handler saves the registers, moves to the thread's stack, and answers. It
 * never returns through the real Linux, which would cost a third more: it
 * blocks no signal, so it can simply load the registers of any thread.
 *
 * A site that often makes calls comes in without a signal (call_site.h).
 *
 * All stacks of the kernel count as one signal stack. So a signal that comes
 * while the kernel runs lands behind the current frame, and harms none. */
#include "sim/linux/kernel/calls/trap.h"

#include <linux/audit.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/files/volume.h"
#include "sim/linux/kernel/calls/burst.h"
#include "sim/linux/kernel/calls/call_filter.h"
#include "sim/linux/kernel/calls/call_site.h"
#include "sim/linux/kernel/calls/code_watch.h"
#include "sim/linux/kernel/calls/delivery.h"
#include "sim/linux/kernel/calls/emulation.h"
#include "sim/linux/kernel/calls/host_check.h"
#include "sim/linux/kernel/calls/instruction.h"
#include "sim/linux/kernel/calls/memory_limit.h"
#include "sim/linux/kernel/calls/point.h"
#include "sim/linux/kernel/calls/polling.h"
#include "sim/linux/kernel/calls/program_call.h"
#include "sim/linux/kernel/calls/runtime_stack.h"
#include "sim/linux/kernel/calls/stall.h"
#include "sim/linux/kernel/calls/starve.h"
#include "sim/linux/kernel/calls/strace.h"
#include "sim/linux/kernel/calls/store_watch.h"
#include "sim/linux/kernel/calls/timer.h"
#include "sim/linux/kernel/calls/vdso.h"
#include "sim/linux/kernel/calls/yield_point.h"
#include "sim/linux/kernel/network/tap.h"

#define CALL_TIME SIM_US

#define ALIGNMENT_FLAG 0x40000
#define FIXED_FLAGS    0x202    /* always set in a program */
#define PROGRAM_FLAGS  0x244dd5 /* those that popf can change */
#define PAGE_FAULT     14
#define SA_RESTORER    0x04000000u
#define USER_SEGMENTS  0x2b000000000033 /* in REG_CSGSFS */
/* In the area of XSAVE, Linux describes the rest here. */
#define XSAVE_NOTES  464u
#define XSAVE_HEADER 512u
#define XSAVE_PARTS  0xffu /* up to AVX-512 */

typedef long Function(long, long, long, long, long, long);

static const Call calls[] = {
#define ANSWERED(name, note, ...)                                              \
    [__NR_##name] = {#name, #__VA_ARGS__, (void (*)(void))sys_##name, 0, 0},
#define UNANSWERED(name, kind, error, text)                                    \
    [__NR_##name] = {#name, NULL, NULL, error, kind},
#include "sim/linux/kernel/base/calls.def"
};

static siginfo_t cause; /* of the latest entry */
static YieldAction verdict;
/* Those of the thread that has left the kernel last. */
__attribute__((used)) static Registers *running;

_Static_assert(offsetof(Registers, general) == 2688, "as in gate");

/* The way in from a call site, and the ways out. The offsets are those of
 * REG_R8 to REG_EFL. Nothing here uses the program's stack. iretq loads the
 * stack pointer, the flags and the address at once. If rcx has the address, as
 * after most calls, a jump is faster. */
/* clang-format off */
__asm__(".text\n"
        ".macro each_register move\n"
        "    .set .Lat, 2688\n"
        "    .irp name, r8,r9,r10,r11,r12,r13,r14,r15,rdi,rsi,rbp,rbx,rdx,rax,rcx\n"
        "    \\move \\name\n"
        "    .set .Lat, .Lat + 8\n"
        "    .endr\n"
        ".endm\n"
        ".macro save_one name; mov %\\name, .Lat(%rsp); .endm\n"
        ".macro load_one name; mov .Lat(%rsp), %\\name; .endm\n"
        "gate:\n"
        "    mov running(%rip), %r11\n"
        "    mov %rsp, 2688+120(%r11)\n"
        "    mov %r11, %rsp\n"
        "    pushfq; pop %r11\n"
        "    each_register save_one\n"
        "    cld\n"
        "    mov $0xff, %eax; xor %edx, %edx; xsave64 (%rsp)\n"
        "    call arrive\n"
        "return_slowly:\n"
        "    mov %rdi, %rsp\n"
        "    mov %ss, %eax; push %rax; push 2688+120(%rdi); push 2688+136(%rdi)\n"
        "    mov %cs, %eax; push %rax; push 2688+128(%rdi)\n"
        "    .macro load_pushed name; mov .Lat+40(%rsp), %\\name; .endm\n"
        "    each_register load_pushed\n"
        "    iretq\n"
        "return_to_rcx:\n"
        "    mov %rdi, %rsp\n"
        "    each_register load_one\n"
        "    push 2688+136(%rsp); popfq\n"
        "    mov 2688+120(%rsp), %rsp\n"
        "    jmp *%rcx\n"
        "gate_end:\n");
/* clang-format on */
#pragma GCC visibility push(hidden)
void gate(void), gate_end(void);
_Noreturn void return_slowly(Registers *registers);
_Noreturn void return_to_rcx(Registers *registers);
#pragma GCC visibility pop

/* Returns the result of a call that has no function. */
static long
refuse(const Call *call)
{
    if (call->kind == CALL_REFUSED ||
        (call->kind == CALL_PRIVILEGED && credentials_capable(CAP_SYS_ADMIN))) {
        return refusal_error(call->error, "%s()", call->name);
    }
    if (call->kind == CALL_OPTIONAL) {
        refusal_note(MAILBOX_REFUSAL_OPTIONAL, "%s()", call->name);
    }
    return -call->error;
}

/* Runs @call, which may leave with user_fail(). */
__attribute__((noinline)) static void
run(const Call *call, const long *a)
{
    if (__builtin_setjmp(thread_current->escape) == 0) {
        long result = call->function == NULL
                          ? refuse(call)
                          : ((Function *)call->function)(a[0], a[1], a[2], a[3],
                                                         a[4], a[5]);

        thread_current->registers->general[REG_RAX] = result;
    }
}

/* Returns false if a filter or fault has answered. Then EINTR repeats
 * nothing. */
static bool
answer(long number, unsigned readings)
{
    static const Call unknown = {.name = "unknown_call", .error = ENOSYS};
    const Call *call =
        (size_t)number < COUNT_OF(calls) && calls[number].name != NULL
            ? &calls[number]
            : &unknown;
    Thread *self = thread_current;
    const greg_t *general = self->registers->general;
    const long arguments[] = {general[REG_RDI], general[REG_RSI],
                              general[REG_RDX], general[REG_R10],
                              general[REG_R8],  general[REG_R9]};
    bool leaves = number == SYS_execve || number == SYS_execveat ||
                  number == SYS_exit || number == SYS_exit_group;
    long error;
    bool allowed;

    if (cause.si_arch != AUDIT_ARCH_X86_64) {
        border_defeat(MAILBOX_DEFEAT_UNSUPPORTED, (uintptr_t)general[REG_RIP],
                      "%s uses system calls of 32 bits",
                      self->process->program);
    }
    self->call = call->name;
    memory_limit_before_call(number);
    polling_before_call(number);
    if (leaves) {
        strace_call(number, call, arguments, STRACE_NO_RESULT);
    }
    error = point_before(number, arguments)
                ?: runtime_stack_before(number, arguments);
    allowed = error == 0 && call_filter_allows(number, arguments);
    if (error != 0) {
        self->registers->general[REG_RAX] = error;
    } else if (allowed) {
        run(call, arguments);
        while (volume_repeats_call) {
            volume_repeats_call = false;
            descriptor_release(self);
            run(call, arguments);
        }
    }
    if (!leaves || general[REG_RAX] != 0) {
        strace_call(number, call, arguments, general[REG_RAX]);
    }
    descriptor_release(self);
    point_after(number, arguments, general[REG_RAX]);
    polling_after_call(number, readings);
    runtime_stack_after(number, arguments, general[REG_RAX]);
    return allowed;
}

_Noreturn static void
leave(long call)
{
    Registers *registers;

    tap_depart();
    store_watch_renew();
    timer_on_leave();
    delivery_run(call);
    registers = thread_current->registers;
    stall_depart();
    yield_point_depart();
    running = registers;
    __asm__ volatile("xrstor64 (%0)"
                     :
                     : "r"(registers->vector), "a"(XSAVE_PARTS), "d"(0)
                     : "memory");
    if (registers->general[REG_RCX] == registers->general[REG_RIP] &&
        (registers->general[REG_EFL] & (TRAP_FLAG | ALIGNMENT_FLAG)) == 0) {
        return_to_rcx(registers);
    }
    return_slowly(registers);
}

void
trap_leave(void)
{
    leave(-1);
}

/* Gives the saved registers the same values on every machine, and on both ways
 * into the kernel. */
static void
normalise(greg_t *general)
{
    general[REG_EFL] = (general[REG_EFL] & PROGRAM_FLAGS) | FIXED_FLAGS;
    general[REG_CSGSFS] = USER_SEGMENTS;
    general[REG_OLDMASK] = general[REG_CR2] = 0;
    if (cause.si_signo == SIGSYS) {
        general[REG_R11] = general[REG_EFL];
    }
    if (verdict != YIELD_FOREIGN || cause.si_signo == SIGSYS) {
        /* Linux leaves the latest fault there, such as a single step. */
        general[REG_TRAPNO] = general[REG_ERR] = 0;
    } else if (general[REG_TRAPNO] == PAGE_FAULT) {
        /* Whether the page is really present depends on the machine's load. */
        general[REG_ERR] &= FAULT_WRITES | FAULT_IN_USER | FAULT_FETCHES;
        general[REG_CR2] = (greg_t)cause.si_addr;
    }
}

/* Runs on the stack of the current thread. */
_Noreturn static void
enter(void)
{
    unsigned readings = 0;
    long call = -1;

    normalise(thread_current->registers->general);
    program_call_catch();
    if (verdict == YIELD_STUCK) {
        yield_point_give_up();
    } else if (verdict == YIELD_NOW) {
        polling_yield();
    } else if (verdict == YIELD_PREEMPT) {
        polling_preempt(BURST_SLICE_TIME);
    } else if (cause.si_signo == SIGSYS) {
        long waits = thread_current->waits;
        SimTime began = border_now;

        call = cause.si_syscall;
        readings = vdso_rest();
        call = answer(call, readings) ? call : -1;
        starve_after_call(thread_current->waits != waits, border_now - began);
    } else if (stall_hit(&cause)) {
        leave(call); /* only the stall itself may let other threads run */
    } else if (!emulation_run(&cause)) {
        siginfo_t fault = {.si_signo = cause.si_signo,
                           .si_code = cause.si_code};

        fault.si_addr = cause.si_addr;
        delivery_fault(&fault);
    }
    thread_spend(border_cost(CALL_TIME) +
                 burst_add_calls(1 + readings / POLLING_READINGS));
    leave(call);
}

/* Java sets this flag to tell an 80386, and the kernel inherits it. */
static void
allow_unaligned(const greg_t *general)
{
    if (general[REG_EFL] & ALIGNMENT_FLAG) {
        __builtin_ia32_writeeflags_u64(__builtin_ia32_readeflags_u64() &
                                       ~(uint64_t)ALIGNMENT_FLAG);
    }
}

/* Does to @general and @info what the syscall instruction at @site would. */
static void
imitate_call(uintptr_t site, greg_t *general, siginfo_t *info)
{
    general[REG_RIP] = general[REG_RCX] = (greg_t)site + 2;
    info->si_signo = SIGSYS;
    info->si_code = SYS_SECCOMP;
    info->si_syscall = (int)general[REG_RAX];
    info->si_arch = AUDIT_ARCH_X86_64;
}

/* The gate has saved the flags in place of r11. */
__attribute__((used)) _Noreturn static void
arrive(void)
{
    greg_t *general = running->general;

    general[REG_EFL] = general[REG_R11];
    allow_unaligned(general);
    assert(running == thread_current->registers);
    imitate_call(call_site_address((unsigned)general[REG_RCX]), general,
                 &cause);
    verdict = YIELD_FOREIGN;
    yield_point_arrive();
    enter();
}

/* Lets a signal on the way between a call site and the kernel seem to come from
 * the site. Returns false if it is to be ignored. */
static bool
hide_call_site(siginfo_t *info, greg_t *general)
{
    uintptr_t address = (uintptr_t)general[REG_RIP];
    uintptr_t site = call_site_origin(address);

    if (info->si_signo == SIGPROF) {
        return site == 0 &&
               (address < (uintptr_t)gate || address >= (uintptr_t)gate_end);
    }
    if (site != 0 && info->si_signo == SIGTRAP) {
        imitate_call(site, general, info);
    } else if (info->si_signo == SIGSYS && info->si_arch == AUDIT_ARCH_X86_64 &&
               info->si_syscall != SYS_rt_sigreturn) {
        /* Unwinders recognise this call by its bytes. */
        call_site_count(address - 2, gate);
    }
    return true;
}

static void
save(Registers *registers, const mcontext_t *machine)
{
    const struct _fpx_sw_bytes *notes =
        (const void *)((const char *)machine->fpregs + XSAVE_NOTES);

    assert(notes->magic1 == FP_XSTATE_MAGIC1);
    memcpy(registers->vector, machine->fpregs,
           MIN(notes->xstate_size, sizeof registers->vector));
    memset(registers->vector + XSAVE_NOTES, 0, XSAVE_HEADER - XSAVE_NOTES);
    *(uint64_t *)(registers->vector + XSAVE_HEADER) &= XSAVE_PARTS;
    memcpy(registers->general, machine->gregs, sizeof registers->general);
}

static void
on_signal(int number, siginfo_t *info, ucontext_t *context)
{
    greg_t *general = context->uc_mcontext.gregs;
    uintptr_t address = (uintptr_t)general[REG_RIP];
    bool in_kernel =
        (uintptr_t)general[REG_RSP] - BASE_STACKS < TRAP_STACKS_SIZE;

    allow_unaligned(general);
    if (info->si_code <= 0 || (number == SIGPROF && in_kernel)) {
        return; /* a real process has sent it, or the watchdog is not needed */
    }
    if (store_watch_signal(info, &context->uc_mcontext) ||
        (!in_kernel && !hide_call_site(info, general))) {
        return;
    }
    if (!in_kernel) {
        WatchSignal watch = code_watch_signal(info, &context->uc_mcontext);

        if (watch == WATCH_BARRED && !yield_point_detour(general)) {
            code_watch_step((uintptr_t)info->si_addr, &context->uc_mcontext);
        }
        verdict = watch == WATCH_FOREIGN
                      ? yield_point_signal(info, &context->uc_mcontext)
                      : YIELD_GO_ON;
        if (verdict == YIELD_GO_ON) {
            return;
        }
        cause = *info;
        save(thread_current->registers, &context->uc_mcontext);
        __asm__ volatile("mov %0, %%rsp; call *%1"
                         :
                         : "r"(thread_current->registers), "r"(enter)
                         : "memory");
    } else if (user_recovery(address) != 0) {
        if (!code_watch_allow_store(info)) {
            general[REG_RIP] = (greg_t)user_recovery(address);
        }
    } else if (!host_check_signal(info, general)) {
        border_defeat(MAILBOX_DEFEAT_BUG, address,
                      "the kernel got signal %d at 0x%lx", number, address);
    }
}

void
trap_start(void)
{
    static const int numbers[] = {SIGSYS, SIGSEGV, SIGBUS, SIGILL,
                                  SIGFPE, SIGTRAP, SIGPROF};
    const stack_t stack = {(void *)BASE_STACKS, 0, TRAP_STACKS_SIZE};
    const SignalAction action = {(uintptr_t)on_signal,
                                 SA_SIGINFO | SA_ONSTACK | SA_NODEFER |
                                     SA_RESTART | SA_RESTORER,
                                 (uintptr_t)real_return, 0};

    REAL(sigaltstack, &stack, NULL);
    for (size_t i = 0; i < COUNT_OF(numbers); i++) {
        REAL(rt_sigaction, numbers[i], &action, NULL, sizeof(Signals));
    }
    REAL(rt_sigprocmask, SIG_SETMASK, &(Signals){0}, NULL, sizeof(Signals));
}

void
trap_watch(void)
{
    const struct timeval tick = user_as_timeval(YIELD_POINT_TICK);
    const struct itimerval ticks = {tick, tick};

    real_need(REAL(setitimer, ITIMER_PROF, &ticks, NULL));
}
