/* SPDX-License-Identifier: Apache-2.0 */
/* Code is copied in blocks, when it is first reached. Each jump, call and
 * return becomes an exit, which may subtract the block's work. An exit with a
 * fixed target is linked to the gate of that block at its first use. Any other
 * exit saves rax, rcx and rdx, puts its target into rax, and finds the block in
 * a hash table.
 *
 * No added instruction changes a flag or uses the stack, and calls push the
 * original addresses. */
#include "sim/linux/kernel/calls/code_copy.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/calls/call_site.h"
#include "sim/linux/kernel/calls/code_watch.h"
#include "sim/linux/kernel/calls/instruction.h"

#define POPF       0x9d
#define JUMP_WORK  4u
#define CALL_WORK  12u /* also of an indirect jump */
#define LOCK_WORK  20u
#define PAUSE_WORK 64u
#define FREE_WORK  16u /* a return or a jump forward drops less than this */

/* Adds the bytes of the string @text, and then @size bytes of @number. */
#define EMIT(text, number, size)                                               \
    (emit(text, sizeof(text) - 1), emit(&(uint64_t){(uint64_t)(number)}, size))

/* The arguments of emit_link(). */
typedef struct Exit {
    uintptr_t target;
    unsigned work;
    uint32_t jump;
} Exit;

static void
emit(const void *bytes, size_t size)
{
    assert(copies->size + size <= sizeof copies->code);
    for (size_t i = 0; i < size; i++) {
        /* The analyzer knows only the first byte of a struct's member.
         * NOLINTNEXTLINE(clang-analyzer-core.uninitialized.Assign) */
        copies->code[copies->size++] = ((const uint8_t *)bytes)[i];
    }
}

/* Adds the four bytes that end an instruction with the relative @address. */
static void
emit_relative(const void *address)
{
    EMIT("", (uintptr_t)address - (uintptr_t)&copies->code[copies->size + 4],
         4);
}

/* Adds moves of the set of @registers to Copies.saved, or @back from there. */
static void
emit_moves(unsigned registers, bool back)
{
    for (unsigned i = 0; i < COUNT_OF(copies->saved); i++) {
        if (registers >> i & 1) {
            emit((uint8_t[]){0x48, back ? 0x8b : 0x89, (uint8_t)(i << 3 | 5)},
                 3);
            emit_relative(&copies->saved[i]);
        }
    }
}

static void
emit_constant(unsigned target_register, uint64_t value)
{
    EMIT("\x48", 0xb8 + target_register, 1);
    EMIT("", value, 8);
}

/* Begins the copy of the instruction at @original. */
static void
emit_site(uintptr_t original, unsigned saves)
{
    assert(copies->site_count < COUNT_OF(copies->sites));
    copies->sites[copies->site_count++] = (Site){original, copies->size, saves};
    emit_moves(saves, false);
}

/* Subtracts @work with the help of rcx, and stops if none is left. */
static void
emit_count(unsigned work)
{
    emit("\x48\x8b\x0d", 3); /* mov work_left, %rcx */
    emit_relative(&copies->work_left);
    EMIT("\x48\x8d\x89", -work, 4); /* lea -work(%rcx), %rcx */
    emit("\x48\x89\x0d", 3);        /* mov %rcx, work_left */
    emit_relative(&copies->work_left);
    emit("\x48\x0f\xc9"      /* bswap %rcx */
         "\x67\xe3\x01\xcc", /* jecxz over; int3 */
         7);
}

/* Adds the end of an exit, whose target is in rax. */
static void
emit_lookup(unsigned work)
{
    if (work > 0) {
        emit_site(IN_RAX, 0);
        emit_count(work);
    }
    emit_constant(RDX, BASE_COPIES);
    emit("\x0f\xb7\xc8", 3); /* movzwl %ax, %ecx */
    EMIT("\x8b\x8c\x8a",     /* mov blocks(%rdx,%rcx,4), %ecx */
         offsetof(Copies, blocks), 4);
    EMIT("\x48\x8d\x8c\x0a", /* lea code(%rdx,%rcx), %rcx */
         offsetof(Copies, code), 4);
    emit("\xff\xe1", 2); /* jmp *%rcx */
}

Header *
code_copy_header(uint32_t check)
{
    return (Header *)&copies->code[check] - 1;
}

Header *
code_copy_find(uintptr_t address)
{
    uint32_t at = copies->blocks[address % BUCKETS];

    while (at != 0 && code_copy_header(at)->original != address) {
        at = code_copy_header(at)->other;
    }
    return at != 0 ? code_copy_header(at) : NULL;
}

/* Lets the four bytes before the offset @end refer to the offset @target. */
static void
aim(uint32_t end, uint32_t target)
{
    __builtin_memcpy(&copies->code[end - 4], &(uint32_t){target - end}, 4);
}

void
code_copy_link(uint32_t at, const Header *block)
{
    uint32_t jump;

    assert(copies->code[at] == 0xcc);
    __builtin_memcpy(&jump, &copies->code[at + 1], sizeof jump);
    if (jump != 0) {
        aim(jump, block->gate);
    }
    copies->code[at] = 0xe9;
    aim(at + LINK_SIZE, block->gate);
}

/* Adds an exit to @target. @jump is the end of a conditional jump that is to
 * come here, or 0. */
static void
emit_link(uintptr_t target, unsigned work, uint32_t jump)
{
    const Header *block = code_copy_find(target);

    if (jump != 0) {
        aim(jump, copies->size);
    }
    if (work > 0) {
        emit_site(target, 1u << RCX);
        emit_count(work);
        emit_moves(1u << RCX, true);
    }
    emit_site(target, 0);
    EMIT("\xcc", work > 0 ? 0 : jump, 4);
    if (block != NULL) {
        code_copy_link(copies->size - LINK_SIZE, block);
    }
}

uint32_t
code_copy_sum(const Header *block)
{
    uint64_t words[2 * BLOCK_LENGTH + 2], sum = 0;
    size_t count = (block->original % 8 + block->size + 7) / 8;

    assert(count <= COUNT_OF(words));
    if (!user_try_copy(words, (void *)(block->original / 8 * 8), 8 * count)) {
        return ~block->sum;
    }
    for (size_t i = 0; i < count; i++) {
        __asm__("crc32q %1, %0" : "+r"(sum) : "m"(words[i]));
    }
    return (uint32_t)sum;
}

static void
emit_comparison(const Header *block)
{
    uintptr_t start = block->original;

    emit_site(start, 1u << RAX | 1u << RCX);
    emit_constant(RAX, start);
    EMIT("\xb9", 0, 4); /* mov $0, %ecx */
    for (uintptr_t at = start / 8 * 8; at < start + block->size; at += 8) {
        EMIT("\xf2\x48\x0f\x38\xf1\x88", at - start,
             4); /* crc32q n(%rax), %rcx */
    }
    EMIT("\x8d\x89", -block->sum, 4); /* lea -sum(%rcx), %ecx */
    emit("\xe3\x01\xcc", 3);          /* jrcxz over; int3 */
    emit_moves(1u << RAX | 1u << RCX, true);
}

/* Adds the start of the block from @start to @end. Its check jumps to the next
 * block in the bucket if rax differs. */
static Header *
emit_start(uintptr_t start, uintptr_t end, bool compares)
{
    Header *header = (Header *)&copies->code[copies->size];
    uint32_t *bucket = &copies->blocks[start % BUCKETS];
    uint32_t *page = &copies->pages[start / BASE_PAGE % PAGE_BUCKETS];

    emit(&(Header){start, (uint32_t)(end - start), 0, *bucket, *page, 0,
                   compares},
         sizeof *header);
    *bucket = *page = copies->size;
    emit_site(IN_RAX, 0);
    emit_constant(RCX, -start);
    emit("\x48\x8d\x0c\x08" /* lea (%rax,%rcx), %rcx */
         "\xe3\x05\xe9",    /* jrcxz over; jmp other */
         7);
    emit_relative(&copies->code[header->other]);
    emit_moves(EXIT_SAVES, true);
    header->sum = code_copy_sum(header);
    header->gate = copies->size;
    emit_site(start, 0);
    emit(OPEN_GATE, LINK_SIZE);
    if (compares) {
        emit_comparison(header);
    }
    return header;
}

static bool
is_conditional(const Instruction *one)
{
    return one->code >> 4 == 0x7 || one->code >> 4 == 0x18 ||
           one->code >> 2 == 0xe0 >> 2;
}

static bool
is_call(const Instruction *one)
{
    return one->code == 0xe8 ||
           (one->code == 0xff && (one->modrm & 070) == 020);
}

static bool
always_jumps(const Instruction *one)
{
    return is_call(one) || one->code == 0xe9 || one->code == 0xeb ||
           one->code == 0xc2 || one->code == 0xc3 ||
           (one->code == 0xff && (one->modrm & 070) == 040);
}

/* Adds a move of the operand of @one to rax. */
static void
emit_operand(const Instruction *one, uintptr_t next)
{
    if (one->relative) {
        emit_constant(RAX, next);
    }
    EMIT("", one->segment, one->segment != 0);
    emit("\x67", one->short_address);
    EMIT("", 0x48 | (one->relative ? 0 : one->rex & 3), 1);
    EMIT("\x8b", one->relative ? 0200 : one->modrm & 0307, 1);
    emit(one->bytes + one->modrm_at + 1, one->size - one->modrm_at - 1);
}

/* Returns what the jump @one at @address subtracts after @work. Each loop has a
 * jump that is indirect or leads back. The work of the vDSO would depend on the
 * kernel's compiler. */
static unsigned
exit_work(const Instruction *one, uintptr_t address, unsigned work)
{
    bool may_loop = one->code == 0xff || one->immediate < 0;

    if (address >= BASE_KERNEL || (!may_loop && work < FREE_WORK)) {
        return 0;
    }
    return work + (one->code == 0xff || is_call(one) ? CALL_WORK : JUMP_WORK);
}

static void
copy_jump(const Instruction *one, uintptr_t address, unsigned work)
{
    uintptr_t next = address + one->size;
    bool is_fixed = one->code != 0xff && (one->code | 1) != 0xc3;
    uint32_t push = 0;

    emit_site(address, is_fixed ? 0 : EXIT_SAVES);
    if (one->code == 0xff) {
        emit_operand(one, next);
    } else if (one->code == 0xc3) {
        emit("\x58", 1); /* pop %rax */
    } else if (one->code == 0xc2) {
        EMIT("\x58\x48\x8d\xa4\x24", one->immediate, 4); /* lea n(%rsp), %rsp */
    }
    if (is_call(one)) {
        EMIT("\xff\x35", 0, 4); /* push n(%rip) */
        push = copies->size;
    }
    if (is_fixed) {
        emit_link(next + (uintptr_t)one->immediate,
                  exit_work(one, address, work), 0);
    } else {
        emit_lookup(exit_work(one, address, work));
    }
    if (push != 0) {
        EMIT("", 0, -copies->size % 8); /* a program may check for alignment */
        aim(push, copies->size);
        EMIT("", next, 8);
    }
}

/* A loop most likely jumps back, so that exit comes at once, and the opposite
 * condition skips it. loop and jrcxz have no opposite. Any other exit goes into
 * @later, and then the result is true. */
static bool
copy_conditional(const Instruction *one, uintptr_t address, unsigned work,
                 Exit *later)
{
    uint32_t exit;

    if (one->code >> 4 == 0xe) {
        emit(one->bytes, one->size - 1);
        EMIT("\x02\xeb", 0, 1);
    } else if (one->immediate < 0) {
        EMIT("", 0x71 ^ (one->code & 15), 2);
    } else {
        EMIT("\x0f", 0x80 | (one->code & 15), 5);
        *later = (Exit){address + one->size + (uintptr_t)one->immediate,
                        exit_work(one, address, work), copies->size};
        return true;
    }
    exit = copies->size;
    copy_jump(one, address, work);
    assert(copies->size - exit <= INT8_MAX);
    copies->code[exit - 1] = (uint8_t)(copies->size - exit);
    return false;
}

/* A register that the instruction does not use takes the place of rip. */
static void
copy_relative(Instruction *one, uintptr_t address)
{
    unsigned base = RBP;

    while (base == (one->modrm >> 3 & 7) || base == (one->vex_register & 7)) {
        base++;
    }
    one->bytes[one->modrm_at] = (uint8_t)(0200 | (one->modrm & 070) | base);
    if (one->code == 0xc4 || one->code == 0x62) {
        one->bytes[one->code_at + 1] |= 0x20; /* the bit B, inverted */
    } else if (one->rex != 0) {
        one->bytes[one->code_at - 1] &= 0xfe;
    }
    emit_site(address, 1u << base);
    emit_constant(base, address + one->size);
    emit(one->bytes, one->size);
    emit_moves(1u << base, true);
}

/* Returns the work of @one. Adds a note to Copies.locks if it is slow. */
static unsigned
weigh(const Instruction *one, uintptr_t address)
{
    bool pauses = one->code == 0x90 && one->bytes[0] == 0xf3;
    bool exchanges = (one->code | 1) == 0x87 && one->in_memory;

    if (!one->locked && !pauses && !exchanges) {
        return 1;
    }
    emit_site(address, 1u << RCX | 1u << RDX);
    emit_constant(RDX, BASE_COPIES);
    EMIT("\x0f\xb6\x4a\x01" /* movzbl 1(%rdx), %ecx */
         "\x8a\x6a\x02"     /* mov 2(%rdx), %ch */
         "\xc6\x84\x0a",    /* movb $1, locks(%rdx,%rcx) */
         offsetof(Copies, locks) | (uint64_t)1 << 32, 5);
    emit_moves(1u << RCX | 1u << RDX, true);
    return pauses ? PAUSE_WORK : LOCK_WORK;
}

/* Decodes the instruction at @address. If it cannot be fetched, it is special
 * and has the size 0. */
static void
fetch(Instruction *one, uintptr_t address)
{
    size_t size = MIN(INSTRUCTION_SIZE_MAX, BASE_PAGE - address % BASE_PAGE);

    for (;; size = INSTRUCTION_SIZE_MAX) {
        *one = (Instruction){0};
        if (!user_try_copy(one->bytes, (void *)address, size)) {
            one->special = true;
            return;
        }
        call_site_hide(address, one->bytes);
        instruction_decode(one);
        one->size = MIN(one->size, INSTRUCTION_SIZE_MAX);
        if (one->size <= size) {
            one->special |= code_watch_will_disarm(address, one->bytes);
            return;
        }
    }
}

bool
code_copy_accepts(uintptr_t address)
{
    Instruction one;

    fetch(&one, address);
    return !one.special && code_watch_is_code(address);
}

static void
copy_instructions(Instruction *one, const Instruction *last, uintptr_t address)
{
    Exit exits[BLOCK_LENGTH];
    unsigned work = 0, exit_count = 0;

    for (; one <= last; address += one++->size) {
        work += weigh(one, address);
        if (one->special) {
            /* Jump to the original. A program may check for alignment. */
            EMIT("", 0x9090909090909090, (2 - copies->size) % 8);
            EMIT("\xff\x25\0\0\0\0", address, 8);
        } else if (always_jumps(one)) {
            copy_jump(one, address, work);
        } else if (is_conditional(one)) {
            exit_count +=
                copy_conditional(one, address, work, &exits[exit_count]);
        } else if (one->relative) {
            copy_relative(one, address);
        } else {
            emit_site(address, 0);
            emit(one->bytes, one->size);
        }
        if (one->code == POPF) {
            /* If it sets the trap flag, the first step ends between these
             * nops. */
            emit_site(address + one->size, 0);
            emit("\x90\x90", 2);
        }
    }
    if (!last->special && !always_jumps(last)) {
        emit_link(address, address < BASE_KERNEL ? work : 0, 0);
    }
    for (const Exit *exit = exits; exit < exits + exit_count; exit++) {
        emit_link(exit->target, exit->work, exit->jump);
    }
}

/* A change of code shows only at a gate. Intel asks programs to jump after
 * one, so a block ends only at an operand that points into its own bytes. */
static bool
may_change_next(const Instruction *one)
{
    return one->relative && one->code != 0x8d /* lea */ &&
           (uint32_t)one->displacement < BLOCK_LENGTH * INSTRUCTION_SIZE_MAX;
}

Header *
code_copy_block(uintptr_t address)
{
    Instruction block[BLOCK_LENGTH], *last = block;
    bool sealed = code_watch_seal(address, address);
    uintptr_t end = address;
    Header *header;

    for (;; last++) {
        fetch(last, end);
        end += last->size;
        if (last->special || always_jumps(last) || may_change_next(last) ||
            last == &block[BLOCK_LENGTH - 1] || (end ^ address) >= BASE_PAGE) {
            break;
        }
    }
    if (end == address || !code_watch_is_code(address)) {
        return NULL;
    }
    header = emit_start(address, end,
                        !sealed || !code_watch_seal(end - 1, end - last->size));
    copy_instructions(block, last, address);
    return header;
}

void
code_copy_forget(size_t kept)
{
    if (REAL(mmap, BASE_COPIES + kept, sizeof *copies - kept,
             PROT_READ | PROT_WRITE | PROT_EXEC,
             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED | MAP_NORESERVE, -1,
             0) < 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses memory for a copy of its code");
    }
    emit_site(IN_RAX, 0);
    emit("\xcc", 1);
}
