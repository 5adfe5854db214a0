/* SPDX-License-Identifier: Apache-2.0 */
/* The leaves of cpuid and the area of XSAVE are as in Intel's Software
 * Developer's Manual, volume 2 and chapter 13 of volume 1. */
#include "sim/linux/kernel/calls/cpu_model.h"

#include <cpuid.h>
#include <sys/prctl.h>

#include "sim/linux/kernel/base/real.h"

#define HALVES_SIZE 256u
#define AVX512      (CPU_MODEL_YMM + HALVES_SIZE)
#define ALL         UINT32_MAX
/* In leaf 4: a cache with lines of 64 bytes and eight ways. */
#define CACHE(level, type, kib)                                                \
    {                                                                          \
        1u << 8 | (level) << 5 | (type), 7u << 22 | 63, (kib)*2 - 1, 0         \
    }

enum { EAX, EBX, ECX, EDX };
enum { PART_X87 = 1, PART_SSE = 2, PART_AVX = 4, PARTS_AVX512 = 0xe0 };

/* clang-format off */
static struct Leaf {
    uint32_t number, part;
    uint32_t values[4];
    bool has_features; /* only as far as the real CPU has them */
} leaves[] = {
    {0, ALL, {13, signature_INTEL_ebx, signature_INTEL_ecx, signature_INTEL_edx}, false},
    {1, ALL, {0x306c3, 0x10800,
              bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_FMA | bit_CMPXCHG16B |
              bit_SSE4_1 | bit_SSE4_2 | bit_MOVBE | bit_POPCNT | bit_AES |
              bit_XSAVE | bit_OSXSAVE | bit_AVX | bit_F16C, CPU_MODEL_BASICS}, true},
    /* The caches of leaf 4. Without them, glibc asks five times as often. */
    {2, ALL, {0x21302c01, 0x47, 0, 0}, false},
    {4, 0, CACHE(1, 1, 32), false},
    {4, 1, CACHE(1, 2, 32), false},
    {4, 2, CACHE(2, 3, 256), false},
    {4, 3, CACHE(3, 3, 8192), false},
    {7, 0, {0, bit_BMI | bit_AVX2 | bit_BMI2, 0, 0}, true},
    /* With room for AVX-512, which a program may use without asking. */
    {13, 0, {7, THREAD_VECTOR_SIZE, THREAD_VECTOR_SIZE, 0}, false},
    {13, 2, {256, 576, 0, 0}, false},
    {0x80000000, ALL, {0x80000008, 0, 0, 0}, false},
    {0x80000001, ALL, {0, 0, bit_LAHF_LM | bit_LZCNT, 0x28100800}, true},
    {0x80000002, ALL, {0x64656553, 0x00646562, 0, 0}, false}, /* "Seedbed" */
    {0x80000006, ALL, {0, 0, 0x01006040, 0}, false},
    {0x80000008, ALL, {0x3027, 0, 0, 0}, false},
};
/* clang-format on */
static bool lacks_features;

void
cpu_model_start(void)
{
    for (struct Leaf *leaf = leaves; leaf < leaves + COUNT_OF(leaves); leaf++) {
        uint32_t real[4] = {0};

        if (leaf->has_features) {
            __get_cpuid_count(leaf->number, 0, &real[EAX], &real[EBX],
                              &real[ECX], &real[EDX]);
            real[EBX] |= leaf->number == 7 ? 0 : ALL;
            for (int i = EBX; i <= ECX; i++) {
                lacks_features |= (leaf->values[i] & ~real[i]) != 0;
                leaf->values[i] &= real[i];
            }
        }
    }
    REAL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
}

void
cpu_model_leak(CpuModelLeak leak)
{
    static const char *const reasons[] = {
        [CPU_MODEL_LEAK_FEATURES] =
            "sees that this CPU lacks features of Haswell",
        [CPU_MODEL_LEAK_AVX512] = "uses AVX-512",
        [CPU_MODEL_LEAK_X87] = "uses transcendental functions of the x87",
        [CPU_MODEL_LEAK_SHARED] = "has code in shared memory",
        [CPU_MODEL_LEAK_COUNTER] = "has an rdtsc that no scan has found",
    };
    static bool stated[COUNT_OF(reasons)];
    const char *program = thread_current->process->program;
    const char *slash = strrchr(program, '/');
    char text[128];

    if (!stated[leak]) {
        stated[leak] = true;
        border_probe(MAILBOX_PROBE_LEAK, NULL, 0, text,
                     base_format(text, sizeof text, "%.*s %s", 40,
                                 slash != NULL ? slash + 1 : program,
                                 reasons[leak]));
    }
}

void
cpu_model_identify(greg_t *general)
{
    const uint32_t *values = (const uint32_t[4]){0};

    if (lacks_features) {
        cpu_model_leak(CPU_MODEL_LEAK_FEATURES);
    }
    for (struct Leaf *leaf = leaves; leaf < leaves + COUNT_OF(leaves); leaf++) {
        if (leaf->number == (uint32_t)general[REG_RAX] &&
            (leaf->part == ALL || leaf->part == (uint32_t)general[REG_RCX])) {
            values = leaf->values;
        }
    }
    general[REG_RAX] = values[EAX];
    general[REG_RBX] = values[EBX];
    general[REG_RCX] = values[ECX];
    general[REG_RDX] = values[EDX];
}

/* A real CPU may or may not store a part that has its initial values. */
void
cpu_model_normalise(Registers *registers)
{
    static const uint8_t zeros[HALVES_SIZE];
    uint8_t *vector = registers->vector;
    struct _libc_fpstate *legacy = (void *)vector;
    unsigned parts = vector[CPU_MODEL_PARTS];

    if ((parts & PART_X87) == 0) {
        legacy->cwd = 0x37f;
        legacy->swd = legacy->ftw = 0;
        memset(legacy->_st, 0, sizeof legacy->_st);
    }
    legacy->rip = legacy->rdp = legacy->fop = 0;
    legacy->mxcr_mask = 0xffff;
    for (size_t i = 0; i < COUNT_OF(legacy->_st); i++) {
        memset((char *)&legacy->_st[i] + 10, 0, 6);
    }
    if ((parts & PART_SSE) == 0) {
        memset(vector + CPU_MODEL_XMM, 0, HALVES_SIZE);
    }
    memset(vector + CPU_MODEL_XMM + HALVES_SIZE, 0,
           CPU_MODEL_YMM - CPU_MODEL_XMM - HALVES_SIZE);
    if ((parts & PART_AVX) == 0 ||
        memcmp(vector + CPU_MODEL_YMM, zeros, HALVES_SIZE) == 0) {
        memset(vector + CPU_MODEL_YMM, 0, HALVES_SIZE);
        parts &= PARTS_AVX512;
    }
    if (parts & PARTS_AVX512) {
        cpu_model_leak(CPU_MODEL_LEAK_AVX512);
    } else {
        memset(vector + AVX512, 0, THREAD_VECTOR_SIZE - AVX512);
    }
    vector[CPU_MODEL_PARTS] =
        PART_X87 | PART_SSE | (parts & (PART_AVX | PARTS_AVX512));
}

bool
cpu_model_save(Registers *registers, uint8_t *to, bool extended)
{
    static const struct {
        unsigned parts, start, end;
    } pieces[] = {
        {PART_X87, 0, 24},
        {PART_SSE | PART_AVX, 24, 32},
        {PART_X87, 32, CPU_MODEL_XMM},
        {PART_SSE, CPU_MODEL_XMM, CPU_MODEL_XMM + HALVES_SIZE},
        {PART_AVX, CPU_MODEL_YMM, AVX512},
        {PARTS_AVX512, AVX512, THREAD_VECTOR_SIZE},
    };
    uint8_t wanted =
        extended ? (uint8_t)registers->general[REG_RAX] : PART_X87 | PART_SSE;
    bool good = (uintptr_t)to % (extended ? 64 : 16) == 0;
    uint8_t used, stored = 0;

    cpu_model_normalise(registers);
    used = registers->vector[CPU_MODEL_PARTS];
    for (size_t i = 0; good && i < COUNT_OF(pieces); i++) {
        good = (pieces[i].parts & wanted & (used | PART_AVX)) == 0 ||
               user_try_copy(to + pieces[i].start,
                             registers->vector + pieces[i].start,
                             pieces[i].end - pieces[i].start);
    }
    if (good && extended) {
        user_try_copy(&stored, to + CPU_MODEL_PARTS, 1);
        stored = (uint8_t)((stored & ~wanted) | (used & wanted));
        good = user_try_copy(to + CPU_MODEL_PARTS, &stored, 1);
    }
    return good;
}

void
cpu_model_reset_vector(Registers *registers)
{
    struct _libc_fpstate *legacy = (void *)registers->vector;

    memset(registers->vector, 0, sizeof registers->vector);
    legacy->cwd = 0x37f;
    legacy->mxcsr = 0x1f80;
}

void
cpu_model_reset(Registers *registers)
{
    cpu_model_reset_vector(registers);
    memset(registers->general, 0, sizeof registers->general);
    registers->general[REG_EFL] = 0x202;
}
