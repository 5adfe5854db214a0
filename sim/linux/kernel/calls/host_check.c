/* SPDX-License-Identifier: Apache-2.0 */
/* Each check calls a few instructions that must raise a signal. The handler
 * returns to the caller in their place. */
#include "sim/linux/kernel/calls/host_check.h"

#include "sim/linux/kernel/calls/instruction.h"

/* clang-format off */
__asm__(".text\n"
        "make_call: mov $39, %eax; syscall; ret\n" /* getpid */
        "make_break: int3; ret\n"
        "make_step: pushfq; orb $1, 1(%rsp); popfq; nop; nop\n"
        "    pushfq; andb $0xfe, 1(%rsp); popfq; ret\n"
        "make_store: orb $0, make_store(%rip); ret\n"
        ".data\n"
        "make_fetch: ret\n"
        ".text\n");
/* clang-format on */
#pragma GCC visibility push(hidden)
void make_call(void), make_break(void), make_step(void), make_store(void),
    make_fetch(void);
#pragma GCC visibility pop

typedef struct Check {
    void (*cause)(void);
    int signal, code;
    int access; /* bits that REG_ERR must have */
    const char *name;
} Check;

static const Check *volatile current;
static volatile bool passed;

bool
host_check_signal(const siginfo_t *info, greg_t *general)
{
    if (current == NULL) {
        return false;
    }
    passed = info->si_signo == current->signal &&
             info->si_code == current->code &&
             (general[REG_ERR] & current->access) == current->access;
    general[REG_EFL] &= ~TRAP_FLAG;
    general[REG_RIP] = *(const greg_t *)general[REG_RSP];
    general[REG_RSP] += (greg_t)sizeof(greg_t);
    return true;
}

void
host_check_run(void)
{
    static const Check checks[] = {
        {make_call, SIGSYS, SYS_SECCOMP, 0, "system calls that seccomp traps"},
        {make_break, SIGTRAP, SI_KERNEL, 0, "breakpoints"},
        {make_step, SIGTRAP, TRAP_TRACE, 0, "single steps"},
        {make_store, SIGSEGV, SEGV_ACCERR, FAULT_WRITES, "stores to code"},
        {make_fetch, SIGSEGV, SEGV_ACCERR, FAULT_FETCHES, "jumps to data"},
    };

    assert(thread_current == NULL);
    for (current = checks; current < checks + COUNT_OF(checks); current++) {
        passed = false;
        current->cause();
        if (!passed) {
            border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                          "the machine does not report %s as Linux does; run "
                          "Seedbed without an emulator, sandbox or debugger",
                          current->name);
        }
    }
    current = NULL;
}
