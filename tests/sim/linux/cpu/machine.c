/* SPDX-License-Identifier: Apache-2.0 */
/* Prints all that it can learn of the machine, and asserts the model's values.
 * With an argument, it does something that Seedbed cannot hide. */
#include <assert.h>
#include <cpuid.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define MODEL 0x306c3
#define PAGE  ((size_t)4096)
#define RWX   (PROT_READ | PROT_WRITE | PROT_EXEC)
/* Runs instructions with rdi at `area`, and prints rax and the area. */
#define SHOW(code)                                                             \
    ({                                                                         \
        uint64_t rax = 0;                                                      \
        memset(area, 0, sizeof area);                                          \
        __asm__ volatile("" code                                               \
                         : "+a"(rax)                                           \
                         : "D"(area)                                           \
                         : "rcx", "rdx", "r9", "xmm0", "xmm9", "memory");      \
        printf("%lx ", rax);                                                   \
        dump(code, area, sizeof area);                                         \
        rax;                                                                   \
    })

typedef long Function(void);

static _Alignas(64) uint32_t area[1024];

/* No unwind table and no direct call tells this code from this data. */
extern const uint8_t bare[], lookalike[], bare_end[];
__asm__(".text; .balign 4096;"
        "bare: call 1f; pushf; pop %rsi; and $0x100, %esi; push %rbx;"
        "mov $1, %eax; cpuid; pop %rbx; add %esi, %eax; 1: ret;"
        "lookalike: cpuid; ret; bare_end: .balign 4096");

static long
call(const void *code)
{
    Function *volatile function = (Function *)code;

    return function();
}

/* Its loop must not share a page with code that takes single steps. */
__attribute__((section("loops"), aligned(PAGE), noinline)) static void
dump(const char *name, const uint32_t *words, size_t size)
{
    printf("%s:", name);
    for (size_t i = 0; i < size / 4; i++) {
        if (words[i] != 0) {
            printf(" %zu=%x", 4 * i, words[i]);
        }
    }
    puts("");
}

static void
on_signal(int number, siginfo_t *info, void *data)
{
    const mcontext_t *machine = &((ucontext_t *)data)->uc_mcontext;

    printf("signal %d at %p\n", number, (void *)info);
    dump("frame", (void *)machine->fpregs, 2688);
    assert(machine->fpregs->mxcr_mask == 0xffff);
}

static void
show_instructions(void)
{
    for (unsigned i = 0; i < 256; i++) {
        __cpuid_count(i >> 7 << 31 | (i >> 2 & 31), i & 3, area[4 * i],
                      area[4 * i + 1], area[4 * i + 2], area[4 * i + 3]);
    }
    dump("cpuid", area, sizeof area);
    assert(area[16] == MODEL);
    assert(SHOW("rdrand %%r9; cmovc %%r9, %%rax") > UINT32_MAX);
    assert(SHOW("dec %%rax; rdseed %%eax") <= UINT32_MAX);
    assert(SHOW("dec %%rax; rdrand %%ax") >> 16 == UINT64_MAX >> 16);
    assert(SHOW("dec %%rax; rdpid %%rax") == 0);
    assert(SHOW("mov $0x7b, %%eax; lsl %%eax, %%eax") == 0);
    assert(SHOW("xor %%ecx, %%ecx; xgetbv") == 7);
    SHOW("rdtscp; mov %%ecx, (%%rdi); rdtsc");
    SHOW("sgdt (%%rdi); sidt 16(%%rdi); sldt 32(%%rdi); str 400(%%rdi); smsw "
         "%%eax");
    assert(SHOW("fld1; fxsave (%%rdi); fstp %%st; mov 28(%%rdi), %%eax") ==
           0xffff);
    SHOW("dec %%eax; mov %%eax, %%edx; xsave (%%rdi); xrstor (%%rdi)");
    /* 1 / 3, and 1 / sqrt(4) */
    assert(SHOW("movl $0x40400000, 24(%%rdi); mov $2, %%r9d; rcpss "
                "8(%%rdi,%%r9,8), %%xmm9; movd %%xmm9, %%eax") == 0x3eaaaaab);
    assert(SHOW("movl $0x40800000, 28(%%rdi); vrsqrtps area(%%rip), %%ymm9; "
                "vmovups %%ymm9, (%%rdi); mov 28(%%rdi), %%eax") == 0x3f000000);
    SHOW("vrcpss %%xmm9, %%xmm9, %%xmm0; vmovups %%ymm0, (%%rdi)");
}

__attribute__((section("mixed"), aligned(PAGE), noinline)) static void
check_data_in_text(void)
{
    assert(SHOW("mov $0xc3a20f, %%eax") == 0xc3a20f);
    assert(SHOW("jmp 2f; 1: cpuid; 2: movzbl 1b(%%rip), %%eax") == 0x0f);
    for (int i = 0; i < 5000; i++) {
        assert(call(bare) == MODEL && lookalike[0] == 0x0f);
    }
}

static void
check_generated(const uint8_t *code, size_t size)
{
    uint8_t *pages =
        mmap(NULL, 2 * PAGE, RWX, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    int ends[2], status;

    for (uint8_t *at = pages + PAGE - size; at <= pages + PAGE; at++) {
        assert(call(memcpy(at, code, size)) == MODEL && at[size - 3] == 0x0f);
    }
    /* This changes its own two nop into cpuid. */
    assert(
        call(memcpy(pages,
                    "\x53\x6a\1\x58\x66\xc7\5\0\0\0\0\x0f\xa2\x90\x90\x5b\xc3",
                    17)) == MODEL);
    memset(pages, 0xc3, 2 * PAGE);
    for (int i = 0; i < 300; i++) {
        /* An estimate of 1 / 3, behind an indirect jump. */
        assert(call(memcpy(pages,
                           "\x48\x8d\5\2\0\0\0\xff\xe0\xb8\0\0\x40\x40"
                           "\x66\x0f\x6e\xc0\x0f\x53\xc0\x66\x0f\x7e\xc0\xc3",
                           26)) == 0x3eaaaaab);
        memset(pages, 0xc3, 26);
    }
    assert(pipe(ends) == 0 && write(ends[1], code, size) > 0);
    assert(read(ends[0], pages, size) > 0 && call(pages) == MODEL);
    call(pages + PAGE);
    pages = mremap(pages, 2 * PAGE, 999 * PAGE, MREMAP_MAYMOVE);
    assert(call(memcpy(pages + PAGE, code, size)) == MODEL);
    mprotect(memcpy(pages, code, size), PAGE, PROT_READ | PROT_EXEC);
    if (fork() == 0) {
        _exit(call(pages) != MODEL);
    }
    assert(wait(&status) > 0 && status == 0);
    assert(write(ends[1], code, size) > 0 && read(ends[0], pages, size) < 0);
}

/* The counter follows virtual time, wherever its instruction is. */
static void
check_generated_counter(void)
{
    /* A jump through a register, or none; rdtsc or rdtscp; the high half. */
    static const char forms[][16] = {
        "\x0f\x31\x92\xc3", "\x0f\x01\xf9\x92\xc3",
        "\x48\x8d\5\2\0\0\0\xff\xe0\x0f\x31\x92\xc3"};
    uint8_t *pages =
        mmap(NULL, 2 * PAGE, RWX, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

    for (size_t i = 0; i / 16 < sizeof forms / sizeof *forms; i++) {
        assert(call(memcpy(pages + PAGE - i % 16, forms[i / 16], 16)) ==
               (long)(__builtin_ia32_rdtsc() >> 32));
    }
}

/* The code is stored through a mapping that stays, and through new ones. */
static void
check_mapped_twice(const uint8_t *code, size_t size)
{
    int fd = memfd_create("code", 0);
    uint8_t *runs = mmap(NULL, PAGE, PROT_READ | PROT_EXEC, MAP_SHARED, fd, 0);
    uint8_t *stores = NULL;

    assert(ftruncate(fd, PAGE) == 0);
    for (size_t i = 0; i < 4; i++) {
        if (i % 2 == 0) {
            stores =
                mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
        }
        memcpy(stores, code, size - 3); /* without the lookalike */
        assert(call(runs) == MODEL);
    }
    /* After getpid(), which leaves any copy of the code, this stores 7 into its
     * next instruction. That loads the result. */
    memset(stores, 0, PAGE);
    memcpy(stores, "\x6a\x27\x58\x0f\5\xc6\x47\x0a\7\xb8\0\0\0\0\xc3", 16);
    assert(((long (*)(uint8_t *))runs)(stores) == 7);
}

static void
leak(const char *how)
{
    if (strcmp(how, "x87") == 0) {
        assert(SHOW("fldz; fcos; fistpl (%%rdi); mov (%%rdi), %%eax") == 1);
    } else {
        call(memset(mmap(NULL, PAGE, RWX, MAP_SHARED | MAP_ANONYMOUS, -1, 0),
                    0xc3, 1));
    }
}

int
main(int count, char **arguments)
{
    size_t size = (uintptr_t)bare_end - (uintptr_t)bare;
    uint8_t code[64];
    unsigned core;

    if (count > 1) {
        leak(arguments[1]);
        puts("done");
        return 0;
    }
    check_mapped_twice(memcpy(code, bare, size), size);
    check_generated(code, size);
    check_generated_counter();
    check_data_in_text();
    madvise((void *)((uintptr_t)show_instructions & -PAGE), PAGE,
            MADV_DONTNEED);
    show_instructions();
    sigaction(
        SIGUSR1,
        &(struct sigaction){.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO},
        NULL);
    raise(SIGUSR1);
    for (int i = 0; i < 256; i++) {
        printf("%lx %ld%c", getauxval((unsigned)i), sysconf(i),
               " \n"[i % 16 == 15]);
    }
    assert(syscall(SYS_getcpu, &core, NULL, NULL) == 0 && core == 0);
    assert(syscall(SYS_rseq, area, 32, 0, 0) < 0);
    fflush(stdout);
    return execlp("cat", "cat", "/proc/cpuinfo", "/proc/meminfo", NULL);
}
