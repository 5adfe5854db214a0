/* SPDX-License-Identifier: Apache-2.0 */
/* The one instruction that calls the real Linux, and the filter that guards
 * it. */
#include "sim/linux/kernel/base/real.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

/* clang-format off */
__asm__(".text\n"
        ".globl real_call, real_return\n"
        "real_return:\n"
        "    mov $15, %eax\n" /* rt_sigreturn */
        "    jmp 1f\n"
        "real_call:\n"
        "    mov %rdi, %rax\n"
        "    mov %rsi, %rdi\n"
        "    mov %rdx, %rsi\n"
        "    mov %rcx, %rdx\n"
        "    mov %r8, %r10\n"
        "    mov %r9, %r8\n"
        "    mov 8(%rsp), %r9\n"
        "1:  syscall\n"
        "after_gate:\n"
        "    ret\n");
/* clang-format on */
extern const char after_gate[] __attribute__((visibility("hidden")));

#define LOAD(offset) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset)
#define FIELD(name)  offsetof(struct seccomp_data, name)
#define RETURN(what) BPF_STMT(BPF_RET | BPF_K, what)
#define EQUAL(value, skip_if, skip_else)                                       \
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, skip_if, skip_else)
#define TRAP_UNLESS(value) EQUAL(value, 1, 0), RETURN(SECCOMP_RET_TRAP)
#define ALLOW(name)        EQUAL(SYS_##name, 0, 1), RETURN(SECCOMP_RET_ALLOW)
#define READING            (O_CLOEXEC | O_NOFOLLOW | O_DIRECTORY | O_NONBLOCK)

long
real_confine(void)
{
    /* Calls that write take a descriptor, and only memory files are open for
     * writing. */
    struct sock_filter rules[] = {
        LOAD(FIELD(instruction_pointer)),
        TRAP_UNLESS((uint32_t)(uintptr_t)after_gate),
        LOAD(FIELD(instruction_pointer) + 4),
        TRAP_UNLESS((uint32_t)((uintptr_t)after_gate >> 32)),
        LOAD(FIELD(arch)),
        TRAP_UNLESS(AUDIT_ARCH_X86_64),
        LOAD(FIELD(nr)),
        ALLOW(futex),
        ALLOW(sched_yield),
        ALLOW(pwrite64),
        ALLOW(pread64),
        ALLOW(sendfile),
        ALLOW(mmap),
        ALLOW(munmap),
        ALLOW(mprotect),
        ALLOW(mremap),
        ALLOW(madvise),
        ALLOW(rt_sigreturn),
        ALLOW(arch_prctl),
        ALLOW(newfstatat),
        ALLOW(readlinkat),
        ALLOW(getdents64),
        ALLOW(close),
        ALLOW(lseek),
        ALLOW(memfd_create),
        ALLOW(ftruncate),
        ALLOW(fallocate),
        ALLOW(clone),
        ALLOW(prctl),
        ALLOW(getrusage),
        ALLOW(getpid),
        ALLOW(getppid),
        ALLOW(setpgid),
        ALLOW(wait4),
        ALLOW(sched_setaffinity),
        ALLOW(setitimer),
        ALLOW(exit_group),
        TRAP_UNLESS(SYS_openat),
        LOAD(FIELD(args[2])),
        BPF_STMT(BPF_ALU | BPF_AND | BPF_K, ~(uint32_t)READING),
        TRAP_UNLESS(O_RDONLY),
        RETURN(SECCOMP_RET_ALLOW),
    };
    struct sock_fprog filter = {COUNT_OF(rules), rules};
    long error = REAL(prctl, PR_SET_NO_NEW_PRIVS, 1);

    return error != 0 ? error
                      : REAL(seccomp, SECCOMP_SET_MODE_FILTER,
                             SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter);
}

long
real_need(long result)
{
    if (result < 0) {
        REAL(exit_group, -result);
    }
    return result;
}

void
real_wake(uint32_t *word, uint32_t value)
{
    __atomic_store_n(word, value, __ATOMIC_RELEASE);
    REAL(futex, word, FUTEX_WAKE, 1);
}

void
real_await(uint32_t *word, uint32_t value)
{
    uint32_t seen;

    while ((seen = __atomic_load_n(word, __ATOMIC_ACQUIRE)) != value) {
        REAL(futex, word, FUTEX_WAIT, seen);
    }
}
