/* SPDX-License-Identifier: Apache-2.0 */
/* Code is copied in blocks, when it is first reached. Each jump, call and
 * return becomes an exit, which subtracts the block's work. An exit with a
 * fixed target in stable code is linked to that block at its first use. Any
 * other exit saves rax, rcx and rdx, puts its target into rax, and finds the
 * block in a hash table. Unless its code is stable, that block first compares a
 * checksum of its original, so programs may change their code.
 *
 * No added instruction changes a flag or uses the stack, and calls push the
 * original addresses. */
#include "sim/linux/kernel/counted_code.h"

#include <sys/mman.h>

#include "sim/linux/base/real.h"
#include "sim/linux/kernel/areas.h"
#include "sim/linux/kernel/call_site.h"
#include "sim/linux/kernel/code_watch.h"
#include "sim/linux/kernel/instruction.h"

#define JUMP_WORK    4u
#define SLOW_WORK    24u
#define BUCKETS      65536u
#define BLOCK_LENGTH 16u   /* instructions */
#define BLOCK_ROOM   4096u /* bytes of its copy, at most */
#define EXIT_SAVES   (1u << RAX | 1u << RCX | 1u << RDX)

/* Adds the bytes of the string @text, and then @size bytes of @number. */
#define EMIT(text, number, size)                                               \
    (emit(text, sizeof(text) - 1), emit(&(uint64_t){(uint64_t)(number)}, size))

enum { RAX, RCX, RDX, RBP = 5 };

/* Stands before the check of each block. */
typedef struct Header {
    uintptr_t original;
    uint32_t other; /* the offset of the next check in its bucket */
    uint32_t body;  /* the offset behind its check */
} __attribute__((packed)) Header;

/* The copy of an instruction, a link, or the check at the start of a block. */
typedef struct Site {
    uintptr_t original; /* 0: a check */
    uint32_t offset;    /* in Copies.code */
    unsigned saves;     /* a bit for each register that is in Copies.saved */
} Site;

/* Each real process has its own. */
typedef struct Copies {
    int64_t work_left;
    greg_t saved[8];
    uint32_t size, site_count;
    /* Offsets in `code`, by the low bits of an address. At offset 0 is a
     * breakpoint. If work_left is negative, exits look into `no_blocks`. */
    uint32_t no_blocks[BUCKETS], blocks[BUCKETS];
    Site sites[4 << 20];
    _Alignas(4096) uint8_t code[128 << 20];
} Copies;

static Copies *const copies = (Copies *)BASE_COPIES;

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

static void
emit_push(uint64_t value)
{
    emit_constant(RCX, value);
    emit("\x51", 1); /* push %rcx */
}

/* Begins the copy of the instruction at @original. */
static void
emit_site(uintptr_t original, unsigned saves)
{
    assert(copies->site_count < COUNT_OF(copies->sites));
    copies->sites[copies->site_count++] = (Site){original, copies->size, saves};
    emit_moves(saves, false);
}

/* Adds the end of an exit, whose target is in rax. */
static void
emit_lookup(unsigned work)
{
    emit_constant(RDX, BASE_COPIES);
    EMIT("\x48\x8b\x0a"  /* mov (%rdx), %rcx */
         "\x48\x8d\x89", /* lea -work(%rcx), %rcx */
         -work, 4);
    EMIT("\x48\x89\x0a"     /* mov %rcx, (%rdx) */
         "\x48\x63\x4a\x04" /* movslq 4(%rdx), %rcx */
         "\x66\x89\xc1"     /* mov %ax, %cx */
         "\x8b\x8c\x8a",    /* mov blocks(%rdx,%rcx,4), %ecx */
         offsetof(Copies, blocks), 4);
    EMIT("\x48\x8d\x8c\x0a", /* lea code(%rdx,%rcx), %rcx */
         offsetof(Copies, code), 4);
    emit("\xff\xe1", 2); /* jmp *%rcx */
}

/* Adds an exit to the stable code at @target. */
static void
emit_link(uintptr_t target, unsigned work)
{
    emit_site(target, 1u << RCX);
    emit("\x48\x8b\x0d", 3); /* mov work_left, %rcx */
    emit_relative(&copies->work_left);
    EMIT("\x48\x8d\x89", -work, 4); /* lea -work(%rcx), %rcx */
    emit("\x48\x89\x0d", 3);        /* mov %rcx, work_left */
    emit_relative(&copies->work_left);
    emit("\x48\x0f\xc9"      /* bswap %rcx */
         "\x67\xe3\x01\xcc", /* jecxz over; int3 */
         7);
    emit_moves(1u << RCX, true);
    EMIT("\xcc", 0, 4); /* becomes a jump */
}

/* Adds the start of the block from @start to @end. If rax or the checksum
 * differ, it jumps to the next block in its bucket. */
static void
emit_check(uintptr_t start, uintptr_t end)
{
    Header *header = (Header *)&copies->code[copies->size];
    uint32_t *bucket = &copies->blocks[start % BUCKETS];
    uint64_t sum = 0;

    emit(&(Header){start, *bucket, 0}, sizeof *header);
    *bucket = copies->size;
    emit_site(0, 0);
    if (code_watch_is_stable(start)) {
        emit_constant(RCX, -start);
    } else {
        EMIT("\xb9", 0, 4); /* mov $0, %ecx */
        for (uintptr_t at = start & ~(uintptr_t)7; at < end; at += 8) {
            __asm__("crc32q %1, %0" : "+r"(sum) : "m"(*(const uint64_t *)at));
            EMIT("\xf2\x48\x0f\x38\xf1\x88", at - start, 4); /* of n(%rax) */
        }
        emit_constant(RDX, -(sum + start));
        emit("\x48\x8d\x0c\x0a", 4); /* lea (%rdx,%rcx), %rcx */
    }
    emit("\x48\x8d\x0c\x08" /* lea (%rax,%rcx), %rcx */
         "\xe3\x05\xe9",    /* jrcxz over; jmp other */
         7);
    emit_relative(&copies->code[header->other]);
    emit_moves(EXIT_SAVES, true);
    header->body = copies->size;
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

static void
copy_jump(const Instruction *one, uintptr_t address, unsigned work)
{
    uintptr_t next = address + one->size;
    uintptr_t target = next + (uintptr_t)one->immediate;

    /* The work of the vDSO would depend on the kernel's compiler. */
    work = address < BASE_KERNEL ? work : 0;
    if (one->code != 0xff && (one->code | 1) != 0xc3 &&
        code_watch_is_stable(target)) {
        if (is_call(one)) {
            emit_site(address, 1u << RCX);
            emit_push(next);
            emit_moves(1u << RCX, true);
        }
        emit_link(target, work);
        return;
    }
    emit_site(address, EXIT_SAVES);
    if (one->code == 0xff) {
        emit_operand(one, next);
    } else if (one->code == 0xc3) {
        emit("\x58", 1); /* pop %rax */
    } else if (one->code == 0xc2) {
        EMIT("\x58\x48\x8d\xa4\x24", one->immediate, 4); /* lea n(%rsp), %rsp */
    } else {
        emit_constant(RAX, target);
    }
    if (is_call(one)) {
        emit_push(next);
    }
    emit_lookup(work);
}

/* The opposite condition skips the exit. loop and jrcxz have no opposite. */
static void
copy_conditional(const Instruction *one, uintptr_t address, unsigned work)
{
    uint32_t exit;

    if (one->code >> 4 == 0xe) {
        emit(one->bytes, one->size - 1);
        EMIT("\x02\xeb", 0, 1);
    } else {
        EMIT("", 0x71 ^ (one->code & 15), 2);
    }
    exit = copies->size;
    copy_jump(one, address, work);
    assert(copies->size - exit <= INT8_MAX);
    copies->code[exit - 1] = (uint8_t)(copies->size - exit);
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

static unsigned
work_of(const Instruction *one)
{
    bool pauses = one->code == 0x90 && one->bytes[0] == 0xf3;
    bool exchanges = (one->code | 1) == 0x87 && one->in_memory;

    return one->locked || pauses || exchanges ? SLOW_WORK : 1;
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

/* Copies the block at @address. Returns false if there is no code. */
static bool
copy_block(uintptr_t address)
{
    Instruction block[BLOCK_LENGTH], *last = block;
    uintptr_t end = address;
    unsigned work = 0;

    for (;; last++) {
        fetch(last, end);
        end += last->size;
        if (last->special || always_jumps(last) ||
            last == &block[BLOCK_LENGTH - 1] || (end ^ address) >= BASE_PAGE) {
            break;
        }
    }
    if (end == address || !code_watch_is_code(address)) {
        return false;
    }
    emit_check(address, end);
    for (Instruction *one = block; one <= last; address += one++->size) {
        work += work_of(one);
        if (one->special) {
            /* Jump to the original. A program may check for alignment. */
            EMIT("", 0x9090909090909090, (2 - copies->size) % 8);
            EMIT("\xff\x25\0\0\0\0", address, 8);
        } else if (always_jumps(one)) {
            copy_jump(one, address, work + JUMP_WORK);
        } else if (is_conditional(one)) {
            copy_conditional(one, address, work + JUMP_WORK);
        } else if (one->relative) {
            copy_relative(one, address);
        } else {
            emit_site(address, 0);
            emit(one->bytes, one->size);
        }
    }
    if (!last->special && !always_jumps(last)) {
        copy_jump(&(Instruction){.code = 0xe9}, end, work);
    }
    return true;
}

static void
forget_blocks(void)
{
    if (REAL(mmap, copies, sizeof *copies, PROT_READ | PROT_WRITE | PROT_EXEC,
             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED | MAP_NORESERVE, -1,
             0) < 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses memory for a copy of its code");
    }
    emit_site(0, 0);
    emit("\xcc", 1);
}

/* Returns the offset of the copy of the stable code at @address, or 0. */
static uint32_t
find_body(uintptr_t address)
{
    const Header *header;

    for (uint32_t at = copies->blocks[address % BUCKETS]; at != 0;
         at = header->other) {
        header = (const Header *)&copies->code[at] - 1;
        if (header->original == address) {
            return header->body;
        }
    }
    return 0;
}

void
counted_code_enter(greg_t *general, int32_t work)
{
    Areas *areas = areas_current();

    assert(work >= 0 && !counted_code_runs(general));
    if (!areas->has_copies) {
        areas->has_copies = true;
        forget_blocks();
    }
    copies->work_left = work;
    for (unsigned i = RAX; i <= RDX; i++) {
        copies->saved[i] = general[instruction_register(i)];
    }
    general[REG_RAX] = general[REG_RIP];
    general[REG_RIP] =
        (greg_t)&copies->code[copies->blocks[(uint16_t)general[REG_RAX]]];
}

int32_t
counted_code_work_left(void)
{
    return (int32_t)MAX(copies->work_left, 0);
}

bool
counted_code_runs(const greg_t *general)
{
    return (uintptr_t)general[REG_RIP] - BASE_COPIES < sizeof *copies;
}

static Site
site_at(uintptr_t address)
{
    uint32_t low = 0, high = copies->site_count;

    while (high - low > 1) {
        uint32_t middle = (low + high) / 2;

        if ((uintptr_t)&copies->code[copies->sites[middle].offset] <= address) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return copies->sites[low];
}

/* Lets a thread that has stopped in an exit go on. @link is the place for a
 * jump to the next block, or NULL. If there is no code, the thread faults at
 * the original address. */
static void
go_on(greg_t *general, uint8_t *link, bool faulted)
{
    uintptr_t target = (uintptr_t)general[REG_RIP];
    int32_t work = counted_code_work_left();

    /* A check faults if it reads behind the code of another block. */
    if (faulted || copies->size + BLOCK_ROOM > sizeof copies->code ||
        copies->site_count + 2 * BLOCK_LENGTH > COUNT_OF(copies->sites)) {
        forget_blocks();
        link = NULL;
    }
    if (!(code_watch_is_stable(target) && find_body(target) != 0) &&
        !copy_block(target)) {
        return;
    }
    if (link != NULL) {
        int32_t distance =
            (int32_t)(&copies->code[find_body(target)] - link - 5);

        assert(*link == 0xcc && copies->work_left >= 0);
        *link = 0xe9;
        memcpy(link + 1, &distance, sizeof distance);
    }
    counted_code_enter(general, work);
}

CountedSignal
counted_code_signal(siginfo_t *info, greg_t *general)
{
    uint8_t *place = (uint8_t *)general[REG_RIP];
    Site site = site_at((uintptr_t)place);
    bool checks = site.original == 0,
         stops = info->si_signo == SIGTRAP && info->si_code == SI_KERNEL;

    assert(counted_code_runs(general));
    if (checks) {
        site = (Site){(uintptr_t)general[REG_RAX], 0, EXIT_SAVES};
    }
    for (unsigned i = 0; i < COUNT_OF(copies->saved); i++) {
        if (site.saves >> i & 1) {
            general[instruction_register(i)] = copies->saved[i];
        }
    }
    general[REG_RIP] = (greg_t)site.original;
    if (info->si_addr == place) {
        info->si_addr = (void *)site.original;
    }
    if (info->si_signo == SIGPROF || !(checks || stops)) {
        return COUNTED_FOREIGN;
    }
    if (copies->work_left < 0 && site.original < BASE_KERNEL) {
        return COUNTED_DONE;
    }
    go_on(general, checks ? NULL : place - 1, !stops);
    return COUNTED_GO_ON;
}
