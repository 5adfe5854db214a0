/* SPDX-License-Identifier: Apache-2.0 */
/* Each copied block (code_copy.h) begins with a gate, which is a nop. It
 * becomes a breakpoint when the original may change, and later a nop again or a
 * link to a newer copy. If changes are not announced, the block compares a
 * checksum of its original each time. */
#include "sim/linux/kernel/calls/counted_code.h"

#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/code_copy.h"
#include "sim/linux/kernel/calls/code_watch.h"
#include "sim/linux/kernel/calls/instruction.h"

#define STALE_MAX   16384u
#define CLOSED_GATE "\xcc\0\0\0\0"

static void
close_gate(const Header *block)
{
    __builtin_memcpy(&copies->code[block->gate], CLOSED_GATE, LINK_SIZE);
}

/* A block may reach a little into the next page. */
static void
close_gates(uintptr_t start, size_t size)
{
    for (size_t i = 0; i < MIN(size / BASE_PAGE + 3, PAGE_BUCKETS); i++) {
        uint32_t at = copies->pages[(start / BASE_PAGE - 1 + i) % PAGE_BUCKETS];

        for (; at != 0; at = code_copy_header(at)->neighbour) {
            const Header *block = code_copy_header(at);

            if (block->original < start + size &&
                start < block->original + block->size) {
                close_gate(block);
            }
        }
    }
}

/* Returns true if @block still equals its original, and will notice a
 * change. */
static bool
is_current(const Header *block)
{
    uintptr_t start = block->original, last = start + block->size - 1;
    bool sealed;

    if (!block->compares && copies->code[block->gate] != 0xcc) {
        return true;
    }
    sealed = code_watch_seal(start, start) && code_watch_seal(last, start);
    return (sealed || (block->compares && code_watch_is_code(start))) &&
           code_copy_sum(block) == block->sum;
}

/* Returns a copy of the block at @address that is open, or NULL. */
static Header *
open_block(uintptr_t address)
{
    Header *block = code_copy_find(address);

    if (block != NULL && is_current(block)) {
        __builtin_memcpy(&copies->code[block->gate], OPEN_GATE, LINK_SIZE);
        return block;
    }
    if (block != NULL) {
        close_gate(block);
        block->original = STALE;
        copies->stale_count++;
    }
    return code_copy_block(address);
}

bool
counted_code_can_enter(const greg_t *general)
{
    return (general[REG_EFL] & TRAP_FLAG) == 0 && !counted_code_runs(general) &&
           code_copy_accepts((uintptr_t)general[REG_RIP]);
}

void
counted_code_enter(greg_t *general, int32_t work)
{
    assert(work > 0 && work <= COUNTED_CODE_WORK_MAX &&
           !counted_code_runs(general));
    if (!areas_current()->has_copies) {
        areas_current()->has_copies = true;
        areas_on_code_change = close_gates;
        code_copy_forget(0);
    }
    copies->work_left = work;
    memset(copies->locks, 0, (size_t)work / LOCK_GRAIN);
    for (unsigned i = RAX; i <= RDX; i++) {
        copies->saved[i] = general[instruction_register(i)];
    }
    general[REG_RAX] = general[REG_RIP];
    general[REG_RIP] =
        (greg_t)&copies->code[copies->blocks[(uint16_t)general[REG_RAX]]];
}

unsigned
counted_code_gaps(int32_t work, int32_t gap)
{
    unsigned count = 0;

    assert(copies->work_left < 0);
    for (int32_t i = 0, row = 0; i < work / LOCK_GRAIN; i++) {
        row = copies->locks[i] ? 0 : row + LOCK_GRAIN;
        if (row >= gap) {
            row = 0;
            count++;
        }
    }
    return count;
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

/* Lets a thread that has stopped at a breakpoint go on. @link is the offset of
 * one that may become a jump, or 0. If there is no code, the thread faults at
 * the original address. */
static void
go_on(greg_t *general, uint32_t link)
{
    const Header *block;

    if (copies->size + BLOCK_ROOM > sizeof copies->code ||
        copies->site_count + 8 * BLOCK_LENGTH > COUNT_OF(copies->sites) ||
        copies->stale_count == STALE_MAX) {
        code_copy_forget(offsetof(Copies, size));
        link = 0;
    }
    block = open_block((uintptr_t)general[REG_RIP]);
    if (block == NULL) {
        return;
    }
    if (link != 0 && link != block->gate) {
        code_copy_link(link, block);
    }
    copies->work_left = counted_code_work_left();
    general[REG_RIP] = (greg_t)&copies->code[block->gate];
}

CountedSignal
counted_code_signal(siginfo_t *info, greg_t *general)
{
    uint8_t *place = (uint8_t *)general[REG_RIP];
    Site site = site_at((uintptr_t)place);

    assert(counted_code_runs(general));
    if (site.original == IN_RAX) {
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
    if (info->si_signo == SIGTRAP && info->si_code == TRAP_TRACE) {
        return COUNTED_GO_ON; /* the program takes its steps in the original */
    }
    if (info->si_signo != SIGTRAP || info->si_code != SI_KERNEL) {
        return COUNTED_FOREIGN;
    }
    if (copies->work_left < 0 && site.original < BASE_KERNEL) {
        return COUNTED_DONE;
    }
    go_on(general, site.saves == 0 ? site.offset : 0);
    return COUNTED_GO_ON;
}
