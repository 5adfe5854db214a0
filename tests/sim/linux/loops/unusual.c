/* SPDX-License-Identifier: Apache-2.0 */
/* Code that could notice that it runs in a copy. It prints one line, which must
 * be the same as on Linux. Then it executes its arguments. */
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <ucontext.h>
#include <unistd.h>

/* jumps() uses rare jumps, and needs its flags and its red zone across them.
 * It also checks for alignment for a moment. Each other function faults 15
 * bytes behind its start. */
__asm__(".macro faulty name, code:vararg\n"
        "\\name: mov $1, %eax; mov $2, %ecx; mov $3, %ebp; \\code\n"
        ".endm\n"
        ".text\n"
        "jumps: pushf; pushf; orl $0x40000, (%rsp); popf; jmp 0f; 0: popf\n"
        "xor %eax, %eax; mov $5, %ecx; movq $70, -64(%rsp); stc\n"
        "1: adc %ecx, %eax; stc; loop 1b; jrcxz 2f; ud2\n"
        "2: push %rax; call 3f; adc -64(%rsp), %rax; ret\n"
        "3: ret $8\n"
        "faulty store, movl $1, store(%rip)\n"
        "faulty bad_call, call *(%rax,%rcx)\n"
        "faulty divide, div %ah\n"
        "faulty invalid, ud2\n");
int jumps(void), store(void), bad_call(void), divide(void), invalid(void);

static sigjmp_buf back;
static int (*tried)(void);

static void
on_fault(int number, siginfo_t *info, void *context)
{
    const greg_t *general = ((ucontext_t *)context)->uc_mcontext.gregs;
    greg_t offset = general[REG_RIP] - (greg_t)tried;

    printf("signal %d at %lld %d %lld, ", number, offset,
           info->si_addr == (void *)general[REG_RIP],
           offset ? general[REG_RAX] + general[REG_RCX] + general[REG_RBP] : 0);
    siglongjmp(back, 1);
}

static void
try(void *function)
{
    tried = function;
    if (sigsetjmp(back, 0) == 0) {
        /* NOLINTNEXTLINE(clang-analyzer-core.CallAndMessage): on purpose */
        printf("%d, ", tried());
    }
}

int
main(int argc, char **argv)
{
    const struct sigaction action = {.sa_sigaction = on_fault,
                                     .sa_flags = SA_SIGINFO | SA_NODEFER};
    char *page = mmap(NULL, 4096, PROT_READ | PROT_WRITE | PROT_EXEC,
                      MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    char *code = page + 4096 - 6;

    sigaction(SIGSEGV, &action, NULL);
    sigaction(SIGFPE, &action, NULL);
    sigaction(SIGILL, &action, NULL);
    try(jumps), try(store), try(bad_call), try(divide), try(invalid), try(NULL);
    for (char i = 0; i < 3; i++) {
        memcpy(code, (char[]){'\xb8', i, 0, 0, 0, '\xc3'}, 6); /* return i */
        try(code);
    }
    /* A jump to the changing code, which then also changes in other ways. */
    memcpy(page, (unsigned char[]){0xe9, 0xf5, 0x0f, 0, 0}, 5);
    for (int i = 0, sum = 0; i < 300; i++) {
        mprotect(page, i < 3 ? 4096 : 0, PROT_READ | PROT_WRITE);
        code[1] = (char)(i / 2);
        mprotect(page, i < 3 ? 4096 : 0, PROT_READ | PROT_WRITE | PROT_EXEC);
        sum += ((int (*)(void))page)();
        printf(i % 100 == 99 ? "%d, " : "", sum);
    }
    try(strdup("\xc3"));
    mprotect(page, 4096, PROT_READ);
    try(code);
    munmap(page, 4096);
    try(code);
    puts("end");
    fflush(stdout);
    return argc > 1 ? execv(argv[1], argv + 1) : 0;
}
