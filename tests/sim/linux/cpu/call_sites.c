/* SPDX-License-Identifier: Apache-2.0 */
/* A system call has the same effects before and after its instruction has
 * become a jump. Prints the first check that fails, or "good". */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#define CHECK(fact) ((fact) ? 0 : (printf("not %s\n", #fact), exit(1), 0))
#define FLAGS       0x40e03 /* alignment, overflow, direction and carry */
#define TRAP_FLAG   0x100
#define JUMP        0xeb

/* Each function sends the signal in rsi, with the flags in rdx. It returns the
 * word below its stack pointer. The call returns through the padding. */
/* clang-format off */
__asm__(".macro sender name, padding\n"
        "    .balign 256, 0xf4\n"
        "\\name: mov $62, %eax; mov %rdx, %r8; mov %rdx, %r9; mov %rdx, %r10\n"
        "    movq %rdx, %xmm5; push %rdx; popfq\n"
        "    .org \\name + 32, 0x90\n"
        "    syscall; mov -8(%rsp), %rax; push $2; popfq\n"
        "    .org \\name + 48, 0x90\n"
        "    \\padding\n"
        "    ret\n"
        ".endm\n"
        ".section own, \"ax\"; .balign 4096\n"
        "sender near, \"nop; .quad 0x841f0f\"\n"
        "sender trapped, \"ret; .fill 7, 1, 0xcc\"\n"
        "sender far, \".fill 83, 1, 0x90; .byte 15, 31, 0x44, 0, 0;"
        "             .fill 64, 1, 0x90; .quad 0x841f0f\"\n"
        ".fill 256, 1, 0x90\n"
        "sender constant, \".fill 6, 1, 0x90; movabs $0xcccccccccccccccd, %rcx\"\n"
        ".balign 4096, 0xf4; .text");
/* clang-format on */
typedef long Sender(long process, long signal, long flags);
Sender near, trapped, far, constant;

static struct Seen {
    greg_t general[NGREG];
    struct _libc_fpstate vector;
    long steps;
} seen;

static void
note(int signal, siginfo_t *info, void *context)
{
    mcontext_t *machine = &((ucontext_t *)context)->uc_mcontext;

    __builtin_ia32_writeeflags_u64(2);
    if (signal == SIGTRAP) {
        seen.steps = seen.steps * 31 + machine->gregs[REG_RIP];
        return;
    }
    memcpy(seen.general, machine->gregs, sizeof seen.general);
    seen.vector._xmm[5] = machine->fpregs->_xmm[5];
}

static __attribute__((noipa)) struct Seen
observe(Sender *send)
{
    memset(&seen, 0, sizeof seen);
    send(getpid(), 0, 2 | TRAP_FLAG);
    CHECK(send(getpid(), SIGUSR1, FLAGS) == FLAGS);
    /* These belong to the callers. */
    memset(&seen.general[REG_R12], 0, 4 * sizeof(greg_t));
    seen.general[REG_RBX] = seen.general[REG_RBP] = 0;
    return seen;
}

/* Returns the first byte of the instruction that makes the call. */
static int
heat(Sender *send)
{
    for (int i = 0; i < 300; i++) {
        CHECK(send(getpid(), 0, FLAGS) == FLAGS);
    }
    return ((volatile unsigned char *)send)[32];
}

int
main(void)
{
    Sender *senders[] = {near, trapped, far, constant};
    struct sigaction action = {.sa_sigaction = note, .sa_flags = SA_SIGINFO};
    char original[4096], *other;
    int status;

    memcpy(original, near, sizeof original);
    sigaction(SIGUSR1, &action, NULL);
    sigaction(SIGTRAP, &action, NULL);
    for (int i = 0; i < 4; i++) {
        struct Seen cold = observe(senders[i]), hot;

        CHECK((heat(senders[i]) == JUMP) == (senders[i] != constant));
        hot = observe(senders[i]);
        CHECK(memcmp(&cold, &hot, sizeof hot) == 0);
    }
    if (fork() == 0) {
        /* This covers the page of stubs. */
        other = mmap((char *)0x555550000000, 0x5400000, PROT_NONE,
                     MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
        CHECK(other != MAP_FAILED && heat(near) != JUMP);
        CHECK(munmap(other, 0x5400000) == 0 && heat(near) == JUMP);
        CHECK(mprotect(near, 4096, PROT_READ) == 0);
        CHECK(memcmp(original, (char *)near, sizeof original) == 0);
        return 0;
    }
    CHECK(wait(&status) > 0 && status == 0 && heat(far) == JUMP);
    other = mremap(near, 4096, 4096, MREMAP_MAYMOVE | MREMAP_FIXED, 1L << 40);
    CHECK(memcmp(original, other, sizeof original) == 0);
    CHECK(heat((Sender *)other) != JUMP); /* no stubs are in reach */
    puts("good");
}
