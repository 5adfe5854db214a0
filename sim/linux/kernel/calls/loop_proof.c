/* SPDX-License-Identifier: Apache-2.0 */
/* Each instruction leaves two hashes. `state` covers the registers and its
 * operand in memory. If that repeats for two rounds, the second round has
 * stored what the first has, so the loop can never end by itself. `control`
 * covers only what steers the loop: addresses, compared values, and the flags
 * at branches. */
#include "sim/linux/kernel/calls/loop_proof.h"

#include "sim/linux/kernel/calls/call_site.h"
#include "sim/linux/kernel/calls/instruction.h"

#define ARITHMETIC_FLAGS 0xcd5
#define BRANCH_FLAGS     0x8c5

/* What the hashes need to know of an instruction. */
typedef struct Operation {
    unsigned code, rex, modrm;
    size_t size;    /* of its operands */
    bool in_memory; /* it has an operand at `address` */
    uintptr_t address;
} Operation;

typedef struct Step {
    uint64_t state, control;
    uintptr_t stack, address;
} Step;

static struct {
    unsigned count, most;
    unsigned
        goal; /* the count at which a loop that repeats is at its address */
    bool begun;
    bool opaque; /* an instruction's operands are unknown */
    Operation last;
    Loop loop;
} row;
static Step steps[LOOP_PROOF_STEPS_MAX];

/* Returns the register with @number, as instructions count them. */
static uint64_t
value(const greg_t *general, unsigned number)
{
    return (uint64_t)general[instruction_register(number)];
}

static uintptr_t
operand_address(const Instruction *one, const greg_t *general)
{
    uintptr_t address = (uintptr_t)one->displacement;
    unsigned base = one->modrm & 7;

    if (base == 4) {
        unsigned sib = one->bytes[one->modrm_at + 1];
        unsigned index = (sib >> 3 & 7) | (one->rex & 2) << 2;

        address += index != 4 ? value(general, index) << (sib >> 6) : 0;
        base = sib & 7;
    }
    if (one->relative) {
        address += (uintptr_t)general[REG_RIP] + one->size;
    } else if (one->modrm >> 6 != 0 || base != 5) {
        address += value(general, base | (one->rex & 1) << 3);
    }
    return address +
           (one->segment == 0x64 ? thread_current->thread_pointer : 0);
}

static Operation
decode(const greg_t *general)
{
    Instruction one = {0};
    Operation out;

    /* The copy may end early, at the end of the code. */
    user_try_copy(one.bytes, (void *)general[REG_RIP], INSTRUCTION_SIZE_MAX);
    call_site_hide((uintptr_t)general[REG_RIP], one.bytes);
    instruction_decode(&one);
    out = (Operation){.code = one.code, .rex = one.rex, .modrm = one.modrm};
    out.size = one.rex & INSTRUCTION_REX_W ? 8 : one.short_operands ? 2 : 4;
    if (one.code < INSTRUCTION_TWO_BYTES && one.code % 2 == 0) {
        out.size = 1;
    }
    /* lea, hints and long forms of nop touch no memory. */
    if (one.in_memory && one.code != 0x8d && one.code >> 3 != 0x118 >> 3) {
        out.in_memory = true;
        out.address = operand_address(&one, general);
    }
    return out;
}

/* System calls end a row, and pushf and popf would see the trap flag. */
static bool
can_step(unsigned code)
{
    return code != 0x105 && code != 0x9c && code != 0x9d;
}

/* Returns true for instructions on strings and for extensions such as AVX. None
 * of them both reads and changes a place in memory. */
static bool
is_opaque(unsigned code)
{
    return code == 0x62 || code == 0xc4 || code == 0xc5 || code == 0x138 ||
           code == 0x13a || (code >= 0xa4 && code <= 0xaf && code >> 1 != 0x54);
}

static void
mix(uint64_t *hash, uint64_t word)
{
    *hash = (*hash ^ word) * 0x9e3779b97f4a7c15u;
    *hash ^= *hash >> 29;
}

/* If @done is cmp with a register, mixes in the difference; if it is another
 * cmp or test, its operands. Flags alone would hide a counter that grows by
 * 256. */
static void
mix_compared(uint64_t *hash, const Operation *done, uint64_t operand,
             const greg_t *general)
{
    uint64_t mask = UINT64_MAX >> (64 - 8 * done->size);
    unsigned code = done->code & ~1u, field = done->modrm >> 3 & 7;
    uint64_t other = value(general, field | (done->rex & 4) << 1);

    if (!done->in_memory) {
        operand = value(general, (done->modrm & 7) | (done->rex & 1) << 3);
    }
    if (code == 0x38 || code == 0x3a) {
        mix(hash, (operand - other) & mask);
    } else if (code == 0x84) {
        mix(hash, operand & mask);
        mix(hash, other & mask);
    } else if (code == 0x3c || code == 0xa8 ||
               ((code == 0x80 || code == 0x82) && field == 7) ||
               (code == 0xf6 && field == 0)) {
        mix(hash, operand & mask);
    }
}

/* Returns the flags that may show progress towards the instruction @next. A
 * check whether a counter has overflowed shows none. */
static uint64_t
steering_flags(const Operation *done, unsigned next, greg_t flags)
{
    unsigned field = done->modrm >> 3 & 7;
    bool counts_up = done->size == 8 && field == 0 &&
                     (flags & SIGN_FLAG) == 0 &&
                     (done->code == 0xff ||
                      (done->code == 0x83 && (flags & CARRY_FLAG) == 0));
    bool branches = next >> 4 == 0x7 || next >> 4 == 0x18;

    return branches && (next & 15) > 1 && !counts_up ? flags & BRANCH_FLAGS : 0;
}

/* Describes the moment between the instructions @done and @next. */
static Step
describe(const mcontext_t *machine, const Operation *done, unsigned next)
{
    const greg_t *general = machine->gregs;
    const uint64_t *vector = (const void *)machine->fpregs;
    Step step = {0, (uint64_t)general[REG_RIP], (uintptr_t)general[REG_RSP],
                 (uintptr_t)general[REG_RIP]};
    uint64_t operand = 0;

    /* In the area of XSAVE: x87 and SSE, and then the upper halves of AVX. */
    for (unsigned i = 4; i < 104; i += i == 51 ? 21 : 1) {
        mix(&step.control, vector[i]);
    }
    if (done->in_memory) {
        if (done->address < BASE_KERNEL) {
            user_try_copy(&operand, (void *)done->address, done->size);
        }
        mix(&step.control, done->address);
    }
    mix_compared(&step.control, done, operand, general);
    mix(&step.control, steering_flags(done, next, general[REG_EFL]));
    step.state = step.control;
    for (int i = REG_R8; i < REG_RIP; i++) {
        mix(&step.state, (uint64_t)general[i]);
    }
    mix(&step.state, general[REG_EFL] & ARITHMETIC_FLAGS);
    mix(&step.state, operand);
    return step;
}

static bool
has_period(unsigned period, LoopKind kind)
{
    for (const Step *step = steps; step + period < steps + row.count; step++) {
        if (kind == LOOP_REPEATS ? step->state != step[period].state
                                 : step->control != step[period].control) {
            return false;
        }
    }
    return true;
}

/* Orders the steps @a and @b of a round: outer functions first, then by
 * address, then by the states that follow. */
static bool
comes_first(unsigned a, unsigned b, unsigned period)
{
    unsigned i = 0;

    if (steps[a].stack != steps[b].stack) {
        return steps[a].stack > steps[b].stack;
    }
    if (steps[a].address != steps[b].address) {
        return steps[a].address < steps[b].address;
    }
    while (i + 1 < period && steps[a + i].state == steps[b + i].state) {
        i++;
    }
    return steps[a + i].state < steps[b + i].state;
}

static void
conclude(LoopKind kind, unsigned period)
{
    unsigned first = 0;

    assert(period > 0 && 2 * period <= row.count);
    for (unsigned i = 1; i < period; i++) {
        first = comes_first(i, first, period) ? i : first;
    }
    row.loop = (Loop){kind, steps[first].address,
                      MIN(4 * period, LOOP_PROOF_STEPS_MAX)};
    row.goal = row.count + (kind == LOOP_REPEATS ? first : 0);
}

static void
judge(void)
{
    if (row.count >= 3 && row.count % 2 == 1 &&
        has_period(row.count / 2, LOOP_REPEATS)) {
        conclude(LOOP_REPEATS, row.count / 2);
        return;
    }
    if (row.count < row.most) {
        return;
    }
    for (unsigned period = 1; !row.opaque && period <= row.most / 4; period++) {
        if (has_period(period, LOOP_COUNTS)) {
            conclude(LOOP_COUNTS, period);
            return;
        }
    }
    row.loop.kind = LOOP_WORKS;
    row.goal = row.count;
}

void
loop_proof_begin(unsigned most)
{
    assert(most > 0 && most <= LOOP_PROOF_STEPS_MAX);
    memset(&row, 0, sizeof row);
    row.most = most;
}

Loop
loop_proof_step(const mcontext_t *machine)
{
    Operation next = decode(machine->gregs);

    if (row.loop.kind != LOOP_UNDECIDED) {
        row.count++;
    } else if (!can_step(next.code) ||
               (uintptr_t)machine->gregs[REG_RIP] >= BASE_KERNEL) {
        return (Loop){.kind = LOOP_WORKS};
    } else if (row.begun) {
        steps[row.count++] = describe(machine, &row.last, next.code);
        judge();
    }
    row.begun = true;
    row.opaque |= is_opaque(next.code);
    row.last = next;
    return row.count == row.goal ? row.loop : (Loop){.kind = LOOP_UNDECIDED};
}
