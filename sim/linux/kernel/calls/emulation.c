/* SPDX-License-Identifier: Apache-2.0 */
/* The results follow Intel's Software Developer's Manual, volume 2. */
#include "sim/linux/kernel/calls/emulation.h"

#include "sim/linux/kernel/calls/code_watch.h"
#include "sim/linux/kernel/calls/cpu_model.h"
#include "sim/linux/kernel/calls/instruction.h"
#include "sim/linux/kernel/opcode.h"

#define GIGAHERTZ        2u
#define ARITHMETIC_FLAGS 0x8d5
#define GENERAL          (thread_current->registers->general)

/* Returns the register with @number, as instructions count them. */
static greg_t *
general_at(unsigned number)
{
    return &GENERAL[instruction_register(number)];
}

static unsigned
field_reg(const Opcode *op)
{
    return (op->modrm >> 3 & 7) | (op->rex & 4) << 1;
}

static unsigned
field_rm(const Opcode *op)
{
    return (op->modrm & 7) | (op->rex & 1) << 3;
}

static void
set_general(const Opcode *op, unsigned number, uint64_t value)
{
    value = op->rex & 8 ? value : (uint32_t)value;
    memcpy(general_at(number), &value, op->has_66 && !(op->rex & 8) ? 2 : 8);
}

/* Returns the address of the operand in memory. */
static uint8_t *
address_of(const Opcode *op)
{
    bool has_sib = (op->modrm & 7) == 4;
    unsigned base = (has_sib ? op->sib : op->modrm) & 7;
    unsigned index = (op->sib >> 3 & 7) | (op->rex & 2) << 2;
    uintptr_t sum = (uintptr_t)op->displacement;

    if (has_sib && index != 4) {
        sum += (uintptr_t)*general_at(index) << (op->sib >> 6);
    }
    if (op->modrm >> 6 != 0 || base != 5) {
        sum += (uintptr_t)*general_at(base | (op->rex & 1) << 3);
    } else if (!has_sib) {
        sum += (uintptr_t)GENERAL[REG_RIP] + op->size;
    }
    return (uint8_t *)((op->has_67 ? (uint32_t)sum : sum) +
                       (op->has_fs ? thread_current->thread_pointer : 0));
}

/* Linux has three flat segments. The limit of a fourth is the core's number. */
static bool
load_limit(const Opcode *op)
{
    uint16_t selector = (uint16_t)*general_at(field_rm(op));

    if (op->modrm < 0xc0 && !user_try_copy(&selector, address_of(op), 2)) {
        return false;
    }
    selector |= 3;
    GENERAL[REG_EFL] &= ~ZERO_FLAG;
    if (selector == 0x23 || selector == 0x2b || selector == 0x33 ||
        selector == 0x7b) {
        set_general(op, field_reg(op), selector == 0x7b ? 0 : UINT32_MAX);
        GENERAL[REG_EFL] |= ZERO_FLAG;
    }
    return true;
}

/* Gives the values that Linux invents on a CPU with UMIP. */
static bool
store_system(const Opcode *op)
{
    unsigned field = field_reg(op) & 7;
    const uint16_t table[] = {0, 0, field == 0 ? 0xfffe : 0xffff, 0xffff,
                              0xffff};
    uint32_t word = field == 4 ? 0x80050033 : field == 1 ? 0x40 : 0;

    if (op->modrm >= 0xc0) {
        set_general(op, field_rm(op), word);
        return true;
    }
    return op->code == 1 && field < 2
               ? user_try_copy(address_of(op), table, sizeof table)
               : user_try_copy(address_of(op), &word, 2);
}

/* Returns one of the eight floats of a vector register. */
static uint32_t *
lane_at(unsigned number, unsigned lane)
{
    return (uint32_t *)(thread_current->registers->vector +
                        (lane < 4 ? CPU_MODEL_XMM : CPU_MODEL_YMM)) +
           4 * number + lane % 4;
}

/* Vendors have different estimates, but the same exact quotients. Like the
 * estimates, this takes denormal numbers for zero. */
static uint32_t
reciprocal(uint32_t value, bool of_root)
{
    static const uint32_t mxcsr = 0x9fc0, one = 0x3f800000;

    __asm__ volatile("ldmxcsr %1; movd %0, %%xmm0; test %3, %3; jz 1f;"
                     "sqrtss %%xmm0, %%xmm0; 1: movd %2, %%xmm1;"
                     "divss %%xmm0, %%xmm1; movd %%xmm1, %0"
                     : "+r"(value)
                     : "m"(mxcsr), "m"(one), "q"(of_root)
                     : "cc");
    return value;
}

static bool
estimate(const Opcode *op)
{
    unsigned count = op->has_f3 ? 1 : op->has_256_bits ? 8 : 4;
    uint32_t source[8];

    cpu_model_normalise(thread_current->registers);
    for (unsigned i = 0; i < COUNT_OF(source); i++) {
        source[i] = *lane_at(field_rm(op), i);
    }
    if (op->modrm < 0xc0 &&
        !user_try_copy(source, address_of(op), count * sizeof *source)) {
        return false;
    }
    for (unsigned i = 0; i < (op->has_vex ? 8 : count); i++) {
        *lane_at(field_reg(op), i) =
            i < count ? reciprocal(source[i], op->code == 0x52)
            : i < 4   ? *lane_at(op->vex_register, i)
                      : 0;
    }
    thread_current->registers->vector[CPU_MODEL_PARTS] |= count == 8 ? 4 : 0;
    return true;
}

/* Returns false if an operand is bad. */
static bool
execute(const Opcode *op)
{
    switch (op->kind) {
    case OPCODE_CPUID:
        cpu_model_identify(GENERAL);
        return true;
    case OPCODE_XGETBV:
        if ((uint32_t)GENERAL[REG_RCX] != 0) {
            return false;
        }
        GENERAL[REG_RAX] = 7; /* x87, SSE and AVX */
        GENERAL[REG_RDX] = 0;
        return true;
    case OPCODE_COUNTER:
        GENERAL[REG_RAX] = (uint32_t)(border_now * GIGAHERTZ);
        GENERAL[REG_RDX] = (greg_t)(border_now * GIGAHERTZ >> 32);
        if (op->code != OPCODE_RDTSC) {
            GENERAL[REG_RCX] = 0;
        }
        return true;
    case OPCODE_RANDOM:
        set_general(op, field_rm(op), border_random());
        GENERAL[REG_EFL] = (GENERAL[REG_EFL] & ~ARITHMETIC_FLAGS) | CARRY_FLAG;
        return true;
    case OPCODE_RDPID:
        *general_at(field_rm(op)) = 0;
        return true;
    case OPCODE_LSL:
        return load_limit(op);
    case OPCODE_SYSTEM:
        return store_system(op);
    case OPCODE_SAVE:
        return cpu_model_save(thread_current->registers, address_of(op),
                              (field_reg(op) & 7) != 0);
    default:
        assert(op->kind == OPCODE_ESTIMATE);
        return estimate(op);
    }
}

bool
emulation_run(siginfo_t *fault)
{
    uint8_t bytes[OPCODE_ROOM] = {0};
    Opcode op;

    /* The copy may end early, at the end of the code. */
    user_try_copy(bytes, (void *)GENERAL[REG_RIP], sizeof bytes);
    op = opcode_decode(bytes);
    if (op.kind == OPCODE_COUNTER && fault->si_signo == SIGSEGV &&
        fault->si_code == SI_KERNEL) {
        cpu_model_leak(CPU_MODEL_LEAK_COUNTER);
    } else if (fault->si_signo != SIGILL || op.kind == OPCODE_OTHER ||
               op.kind == OPCODE_ABSENT || !op.disarmed) {
        return false;
    }
    if (op.kind == OPCODE_X87) {
        cpu_model_leak(CPU_MODEL_LEAK_X87);
        code_watch_allow_x87((uintptr_t)GENERAL[REG_RIP] + op.prefix_size);
    } else if (execute(&op)) {
        GENERAL[REG_RIP] += op.size;
    } else {
        fault->si_signo = SIGSEGV;
        fault->si_code = op.modrm < 0xc0 ? SEGV_MAPERR : SI_KERNEL;
        fault->si_addr = op.modrm < 0xc0 ? address_of(&op) : NULL;
        return false;
    }
    return true;
}
