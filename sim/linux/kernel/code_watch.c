/* SPDX-License-Identifier: Apache-2.0 */
/* The carrier scans an ELF file when it is mapped. Other code is watched: its
 * page is not really executable, and is scanned when a thread jumps to it. Then
 * the page is executable, but no longer writable, until the next store.
 *
 * If a scan cannot tell whether a site is code or data, the page stays watched,
 * and threads pass through it in single steps. So data is never changed. */
#include "sim/linux/kernel/code_watch.h"

#include <sys/mman.h>

#include "sim/linux/base/real.h"
#include "sim/linux/kernel/areas.h"
#include "sim/linux/kernel/cpu_model.h"
#include "sim/linux/kernel/instruction.h"
#include "sim/linux/opcode.h"

#define FETCH_FAULT 0x10 /* in REG_ERR */
#define PUSHF       0x9c
/* The watch of a page ends at this cost. A single step costs 1. */
#define COST_MAX  40000u
#define SCAN_COST 8u

static MailboxScan *const scan = &BORDER_MAILBOX->scan;
static bool allows_x87;
static struct {
    uintptr_t pages[2]; /* in which the thread takes single steps; 0: none */
    bool active;        /* code_watch_resume() has set the trap flag */
    bool foreign;       /* the trap flag was already set */
    bool pushes_flags;
} step;

static uintptr_t
page_of(uintptr_t address)
{
    return address & ~(BASE_PAGE - 1);
}

static bool
is_in(AreasSet set, uintptr_t address)
{
    return areas_meet_set(areas_current(), set, address, 1);
}

static uint16_t *
cost_of(uintptr_t address)
{
    return &areas_current()
                ->watch_costs[address / BASE_PAGE %
                              COUNT_OF(areas_current()->watch_costs)];
}

/* Gives watched pages their protection. @executes is PROT_EXEC or 0. */
static void
reset(uintptr_t start, size_t size, int executes)
{
    if (REAL(mprotect, start, size,
             PROT_READ | executes |
                 (is_in(AREAS_WRITABLE, start) ? PROT_WRITE : 0)) != 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses to change the protection of code");
    }
}

/* @byte is behind the prefixes of an instruction, and is writable. */
static void
disarm(uint8_t *byte)
{
    uint8_t old;

    if (user_try_copy(&old, byte, 1) && opcode_swapped[old] != 0 &&
        !(old == 0xd9 && allows_x87)) {
        *byte = opcode_swapped[old];
    }
}

/* Disarms the proven sites of a range, which begins at @offset of the scanned
 * bytes. Returns true if it has made the range writable for that. */
static bool
scan_and_disarm(int real, uintptr_t start, size_t size, size_t offset)
{
    bool writable = false;

    scan->real_process = thread_current->process->space->real_process;
    scan->descriptor = real;
    border_request(MAILBOX_REQUEST_SCAN);
    for (unsigned i = 0; i < scan->site_count; i++) {
        size_t at = scan->sites[i].offset - offset;

        if (at < size && scan->sites[i].proven) {
            writable = writable ||
                       REAL(mprotect, start, size, PROT_READ | PROT_WRITE) == 0;
            disarm((uint8_t *)start + at);
        }
    }
    return writable;
}

void
code_watch_protect(uintptr_t start, size_t size, int protection)
{
    bool watched = (protection & PROT_EXEC) != 0;

    if (size == 0) {
        return;
    }
    areas_change_set(areas_current(), AREAS_EXECUTABLE, start, size, watched);
    if (watched && areas_meet_set(areas_current(), AREAS_SHARED, start, size)) {
        cpu_model_leak(CPU_MODEL_LEAK_SHARED);
        watched = false;
    }
    areas_change_set(areas_current(), AREAS_WATCHED, start, size, watched);
    areas_change_set(areas_current(), AREAS_WRITABLE, start, size,
                     watched && (protection & PROT_WRITE));
    if (watched) {
        reset(start, size, 0);
    }
}

void
code_watch_map(uintptr_t start, size_t size, int protection, bool shared,
               int real, off_t offset)
{
    bool scans = real >= 0 && !shared &&
                 (protection & (PROT_EXEC | PROT_WRITE)) == PROT_EXEC;

    areas_change_set(areas_current(), AREAS_SHARED, start, size, shared);
    if (scans && scan_and_disarm(real, start, size, (size_t)offset)) {
        reset(start, size, PROT_EXEC);
    }
    if (!scans || scan->failed) {
        code_watch_protect(start, size, protection);
        return;
    }
    areas_change_set(areas_current(), AREAS_EXECUTABLE, start, size, true);
    areas_current()->stall_phase = 0;
    areas_current()->code_mapped_at = border_now;
    for (unsigned i = 0; i < scan->site_count; i++) {
        size_t at = scan->sites[i].offset - (size_t)offset;

        if (at < size && !scan->sites[i].proven) {
            code_watch_protect(page_of(start + at), BASE_PAGE, protection);
        } else if (at < size) {
            areas_change_set(areas_current(), AREAS_WATCHED,
                             page_of(start + at), BASE_PAGE, true);
        }
    }
}

void
code_watch_discard(uintptr_t start, size_t size)
{
    if (!areas_meet_set(areas_current(), AREAS_WATCHED, start, size)) {
        return;
    }
    for (uintptr_t page = start; page < start + size; page += BASE_PAGE) {
        if (!is_in(AREAS_WRITABLE, page) && is_in(AREAS_WATCHED, page)) {
            reset(page, BASE_PAGE, 0);
        }
    }
}

/* Linux moves a range only if all of it has one protection. */
unsigned
code_watch_before_move(uintptr_t start, size_t size)
{
    unsigned sets = 0;

    for (AreasSet set = 0; set < AREAS_SETS; set++) {
        sets |= (unsigned)areas_meet_set(areas_current(), set, start, size)
                << set;
    }
    if ((sets >> AREAS_WATCHED & 1) &&
        REAL(mprotect, start, size,
             PROT_READ | (is_in(AREAS_WRITABLE, start) ? PROT_WRITE : 0)) ==
            0) {
        areas_change_set(areas_current(), AREAS_WATCHED, start, size, true);
    }
    return sets;
}

void
code_watch_after_move(uintptr_t start, size_t size, unsigned sets)
{
    for (AreasSet set = 0; set < AREAS_SETS; set++) {
        areas_change_set(areas_current(), set, start, size, sets >> set & 1);
    }
}

/* Scans a page that a thread enters at @entry. Returns true if all its sites
 * are disarmed. */
static bool
clear_page(uintptr_t page, uintptr_t entry)
{
    uint8_t *copy = scan->memory + MAILBOX_SCAN_MARGIN;
    bool clear = true;

    memset(scan->memory, 0, sizeof scan->memory);
    user_try_copy(scan->memory, (void *)(page - MAILBOX_SCAN_MARGIN),
                  MAILBOX_SCAN_MARGIN);
    user_try_copy(copy, (void *)page, BASE_PAGE);
    user_try_copy(copy + BASE_PAGE, (void *)(page + BASE_PAGE),
                  MAILBOX_SCAN_MARGIN);
    scan->generated = is_in(AREAS_WRITABLE, page);
    for (size_t at = 0; !opcode_is_candidate(copy + at, scan->generated);
         at++) {
        if (at == BASE_PAGE - 1) {
            return true;
        }
    }
    scan->entry = entry - page + MAILBOX_SCAN_MARGIN;
    scan_and_disarm(-1, page, BASE_PAGE, MAILBOX_SCAN_MARGIN);
    for (unsigned i = 0; i < scan->site_count; i++) {
        clear &= scan->sites[i].proven ||
                 scan->sites[i].offset - MAILBOX_SCAN_MARGIN >= BASE_PAGE;
    }
    return clear;
}

/* Returns true if the instruction at @address may have a byte in @page. */
static bool
touches(uintptr_t address, uintptr_t page)
{
    return page_of(address) == page || page_of(address + 14) == page;
}

/* Ends the single steps in all pages that @address does not need. */
static void
leave_pages(uintptr_t address)
{
    for (uintptr_t *page = step.pages; page < step.pages + 2; page++) {
        if (*page != 0 &&
            (!touches(address, *page) || *cost_of(*page) >= COST_MAX)) {
            reset(*page, BASE_PAGE, 0);
            *page = 0;
        }
    }
}

/* Lets the instruction at @address run in @page, and store to it if @stores. */
static void
enter_page(uintptr_t page, uintptr_t address, bool stores)
{
    bool clear = !stores && clear_page(page, address);

    leave_pages(address);
    if (clear && !is_in(AREAS_WRITABLE, page)) {
        reset(page, BASE_PAGE, PROT_EXEC);
    } else if (*cost_of(page) >= COST_MAX) {
        cpu_model_leak(CPU_MODEL_LEAK_UNWATCHED);
        reset(page, BASE_PAGE, PROT_EXEC);
    } else {
        *cost_of(page) += SCAN_COST;
        if (!clear ||
            REAL(mprotect, page, BASE_PAGE, PROT_READ | PROT_EXEC) != 0) {
            step.pages[page / BASE_PAGE % 2] = page;
            reset(page, BASE_PAGE, PROT_EXEC);
        }
    }
}

bool
code_watch_allow_store(const siginfo_t *info)
{
    uintptr_t page = page_of((uintptr_t)info->si_addr);

    if (info->si_signo != SIGSEGV || info->si_code != SEGV_ACCERR ||
        thread_current == NULL || thread_current->process->space == NULL ||
        !is_in(AREAS_WRITABLE, page)) {
        return false;
    }
    reset(page, BASE_PAGE, 0);
    return true;
}

/* Hides the trap flag. Returns true if only the watch has asked for @info. */
static bool
end_step(const siginfo_t *info, greg_t *general)
{
    bool done = info->si_signo == SIGTRAP && info->si_code == TRAP_TRACE;

    step.active = false;
    if (done) {
        (*cost_of(step.pages[0] ?: step.pages[1]))++;
    }
    if (step.foreign) {
        return false;
    }
    general[REG_EFL] &= ~TRAP_FLAG;
    if (info->si_signo == SIGSYS) {
        general[REG_R11] &= ~TRAP_FLAG;
    } else if (done && step.pushes_flags) {
        *(uint16_t *)general[REG_RSP] &= (uint16_t)~TRAP_FLAG;
    }
    return done;
}

bool
code_watch_signal(const siginfo_t *info, mcontext_t *machine)
{
    uintptr_t address = (uintptr_t)machine->gregs[REG_RIP];
    uintptr_t page = page_of((uintptr_t)info->si_addr);
    bool stores = (machine->gregs[REG_ERR] & FETCH_FAULT) == 0;

    if (step.active && end_step(info, machine->gregs)) {
        return true;
    }
    if (info->si_signo != SIGSEGV || info->si_code != SEGV_ACCERR ||
        !is_in(stores ? AREAS_WRITABLE : AREAS_WATCHED, page)) {
        return false;
    }
    if (touches(address, page)) {
        enter_page(page, address, stores);
    } else {
        reset(page, BASE_PAGE, 0);
    }
    return true;
}

void
code_watch_resume(mcontext_t *machine)
{
    uintptr_t address = (uintptr_t)machine->gregs[REG_RIP], page;
    uint8_t bytes[OPCODE_ROOM] = {0};
    Opcode op;

    leave_pages(address);
    if ((step.pages[0] | step.pages[1]) == 0) {
        return;
    }
    user_try_copy(bytes, (void *)address, sizeof bytes);
    op = opcode_decode(bytes);
    page = page_of(address + op.prefix_size);
    if (op.kind != OPCODE_OTHER && !op.disarmed &&
        step.pages[page / BASE_PAGE % 2] == page) {
        REAL(mprotect, page, BASE_PAGE, PROT_READ | PROT_WRITE);
        disarm((uint8_t *)address + op.prefix_size);
        reset(page, BASE_PAGE, PROT_EXEC);
    }
    step.active = true;
    step.foreign = (machine->gregs[REG_EFL] & TRAP_FLAG) != 0;
    step.pushes_flags = bytes[op.prefix_size] == PUSHF;
    machine->gregs[REG_EFL] |= TRAP_FLAG;
}

void
code_watch_rest(void)
{
    assert(!step.active);
    leave_pages(0);
}

bool
code_watch_is_code(uintptr_t address)
{
    return address - BASE_KERNEL < MAILBOX_ADDRESS - BASE_KERNEL ||
           is_in(AREAS_EXECUTABLE, address);
}

bool
code_watch_is_stable(uintptr_t address)
{
    return code_watch_is_code(address) && !is_in(AREAS_WATCHED, address) &&
           !is_in(AREAS_SHARED, address);
}

bool
code_watch_will_disarm(uintptr_t address, const uint8_t *bytes)
{
    Opcode op = opcode_decode(bytes);

    return op.kind != OPCODE_OTHER && is_in(AREAS_WATCHED, address) &&
           !(op.kind == OPCODE_X87 && allows_x87) &&
           opcode_is_candidate(bytes + op.prefix_size,
                               is_in(AREAS_WRITABLE, address));
}

void
code_watch_allow_x87(uintptr_t address)
{
    allows_x87 = true;
    code_watch_store(address, 0xd9);
}

void
code_watch_store(uintptr_t address, uint8_t byte)
{
    areas_current()->has_copies = false;
    REAL(mprotect, page_of(address), BASE_PAGE, PROT_READ | PROT_WRITE);
    user_try_copy((void *)address, &byte, 1);
    reset(page_of(address), BASE_PAGE,
          is_in(AREAS_WATCHED, address) ? 0 : PROT_EXEC);
}
