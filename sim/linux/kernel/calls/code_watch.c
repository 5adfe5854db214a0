/* SPDX-License-Identifier: Apache-2.0 */
/* The carrier scans an ELF file when it is mapped. Other code is watched: its
 * page is open, and is scanned when a thread jumps to it. Then the page is
 * sealed until the next store (code_pages.h).
 *
 * A page stays barred if a scan cannot tell whether a site is code or data, or
 * if it changes all the time. Threads then get through it in a copy of the
 * code, or in single steps. Both disarm a site just before it runs, and so
 * leave data as it is. */
#include "sim/linux/kernel/calls/code_watch.h"

#include <sys/mman.h>

#include "sim/linux/kernel/calls/code_pages.h"
#include "sim/linux/kernel/calls/cpu_model.h"
#include "sim/linux/kernel/calls/instruction.h"
#include "sim/linux/kernel/calls/store_watch.h"
#include "sim/linux/kernel/opcode.h"

#define PUSHF     0x9c
#define SCANS_MAX 64u /* of a page, between two system calls */

static MailboxScan *const scan = &BORDER_MAILBOX->scan;
static bool allows_x87;
static uint8_t scans[509];   /* by the number of the page */
static uint64_t scans_since; /* a number of system calls */
static struct {
    uintptr_t pages[2]; /* that are executable for one instruction; 0: none */
    bool active;        /* code_watch_step() has set the trap flag */
    bool foreign;       /* the trap flag was already set */
    bool pushes_flags;
} step;

static uintptr_t
page_of(uintptr_t address)
{
    return address & ~(BASE_PAGE - 1);
}

static bool
is_generated(uintptr_t address)
{
    const Mapping *one = mappings_find(&areas_current()->mappings, address);

    assert(one != NULL);
    return one->inode == NULL || one->shared || (one->protection & PROT_WRITE);
}

/* The range begins at @offset of the scanned bytes. */
static bool
scan_and_disarm(int real, uintptr_t start, size_t size, size_t offset)
{
    scan->real_process = thread_current->process->space->real_process;
    scan->descriptor = real;
    border_request(MAILBOX_REQUEST_SCAN);
    return code_pages_disarm(start, size, offset, scan, allows_x87);
}

static void
watch(uintptr_t start, size_t size, bool watched)
{
    areas_change_set(areas_current(), AREAS_WATCHED, start, size, watched);
    areas_change_set(areas_current(), AREAS_OPEN, start, size, watched);
    areas_change_set(areas_current(), AREAS_DOUBTFUL, start, size, false);
}

void
code_watch_protect(uintptr_t start, size_t size, int protection)
{
    Areas *areas = areas_current();
    const AreasAttachment *one = areas_attachment(areas, start, start + size);
    bool watched = (protection & PROT_EXEC) != 0;

    if (size == 0) {
        return;
    }
    areas_change_set(areas, AREAS_EXECUTABLE, start, size, watched);
    if (watched && areas_meet_set(areas, AREAS_SHARED, start, size) &&
        (one == NULL || store_watch_covers(one))) {
        cpu_model_leak(CPU_MODEL_LEAK_SHARED);
        watched = false;
    }
    watch(start, size, watched);
    if (watched) {
        thread_current->process->generates_code |= is_generated(start);
        code_pages_protect(start, size, 0);
    }
    if (one != NULL && one->inode != NULL && (protection & PROT_WRITE)) {
        code_pages_open(start, size);
    }
}

void
code_watch_map(uintptr_t start, size_t size, int protection, bool shared,
               int real, off_t offset)
{
    areas_change_set(areas_current(), AREAS_SHARED, start, size, shared);
    if (real < 0 || shared || protection != (PROT_READ | PROT_EXEC) ||
        !scan_and_disarm(real, start, size, (size_t)offset) || scan->failed) {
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
        } else if (at < size && !areas_has(AREAS_WATCHED, start + at)) {
            areas_change_set(areas_current(), AREAS_WATCHED,
                             page_of(start + at), BASE_PAGE, true);
        }
    }
}

void
code_watch_discard(uintptr_t start, size_t size)
{
    if (!areas_meet_set(areas_current(), AREAS_EXECUTABLE, start, size)) {
        return;
    }
    areas_change_code(start, size);
    for (uintptr_t page = start; page < start + size; page += BASE_PAGE) {
        if (areas_has(AREAS_WATCHED, page) && !areas_has(AREAS_OPEN, page)) {
            code_pages_open(page, BASE_PAGE);
        }
    }
}

/* Linux moves a range only if all of it has one protection. */
unsigned
code_watch_before_move(uintptr_t start, size_t size)
{
    const Mapping *one = mappings_find(&areas_current()->mappings, start);
    unsigned sets = 0;

    if (one != NULL && start + size <= one->end &&
        (one->shared ||
         areas_meet_set(areas_current(), AREAS_WATCHED, start, size))) {
        code_watch_protect(start, size, one->protection);
    }
    for (AreasSet set = 0; set < AREAS_SETS; set++) {
        sets |= (unsigned)areas_meet_set(areas_current(), set, start, size)
                << set;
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

/* Returns true if no other process has mapped the bytes of @shared. */
static bool
is_own(const AreasAttachment *shared)
{
    const AreasAttachment *view;
    unsigned count = 0;

    LIST_FOREACH (view, &areas_current()->attachments, link) {
        count += view->inode == shared->inode;
    }
    return shared->inode != NULL && count == shared->inode->mappings;
}

/* Copies @page into the mailbox. Returns true if it may have a site. */
static bool
offer_page(uintptr_t page)
{
    uint8_t *copy = scan->memory + MAILBOX_SCAN_MARGIN;

    memset(scan->memory, 0, sizeof scan->memory);
    if (code_watch_is_code(page - 1)) {
        user_try_copy(scan->memory, (void *)(page - MAILBOX_SCAN_MARGIN),
                      MAILBOX_SCAN_MARGIN);
    }
    user_try_copy(copy, (void *)page, BASE_PAGE + MAILBOX_SCAN_MARGIN);
    scan->generated = is_generated(page);
    scan->site_count = 0;
    return opcode_find(copy, BASE_PAGE, scan->generated) < BASE_PAGE;
}

/* Scans and seals a page that a thread enters at @entry. */
static void
scan_page(uintptr_t page, uintptr_t entry)
{
    const AreasAttachment *shared =
        areas_attachment(areas_current(), page, page + 1);
    bool doubtful = false;

    scan->entry = entry - page + MAILBOX_SCAN_MARGIN;
    if ((shared != NULL && !is_own(shared)) ||
        (offer_page(page) &&
         !scan_and_disarm(-1, page, BASE_PAGE, MAILBOX_SCAN_MARGIN))) {
        uintptr_t start = shared != NULL ? shared->start : page;
        size_t size = shared != NULL ? shared->end - start : BASE_PAGE;

        cpu_model_leak(CPU_MODEL_LEAK_SHARED);
        watch(start, size, false);
        code_pages_protect(start, size, 0);
        return;
    }
    for (unsigned i = 0; i < scan->site_count; i++) {
        doubtful |= !scan->sites[i].proven &&
                    scan->sites[i].offset - MAILBOX_SCAN_MARGIN < BASE_PAGE;
    }
    code_pages_seal(page, doubtful);
}

bool
code_watch_seal(uintptr_t address, uintptr_t entry)
{
    uint8_t *count = &scans[address / BASE_PAGE % COUNT_OF(scans)];

    if (areas_has(AREAS_OPEN, address)) {
        if (scans_since != border_call_count()) {
            scans_since = border_call_count();
            memset(scans, 0, sizeof scans);
        }
        if (*count == SCANS_MAX) {
            return false;
        }
        ++*count;
        scan_page(page_of(address), entry);
    }
    return code_watch_is_code(address) && !areas_has(AREAS_SHARED, address);
}

bool
code_watch_allow_store(const siginfo_t *info)
{
    uintptr_t page = page_of((uintptr_t)info->si_addr);

    if (info->si_signo != SIGSEGV || info->si_code != SEGV_ACCERR ||
        thread_current == NULL || thread_current->process->space == NULL ||
        (code_pages_protection(page) & PROT_WRITE) == 0 ||
        !(areas_has(AREAS_WATCHED, page) || areas_has(AREAS_SHARED, page))) {
        return false;
    }
    code_pages_open(page, BASE_PAGE);
    return true;
}

void
code_watch_step(uintptr_t address, mcontext_t *machine)
{
    uintptr_t page = page_of(address);
    uint8_t bytes[OPCODE_ROOM] = {0};

    step.pages[page / BASE_PAGE % 2] = page;
    code_pages_protect(page, BASE_PAGE, PROT_EXEC);
    if (!step.active) {
        user_try_copy(bytes, (void *)machine->gregs[REG_RIP], sizeof bytes);
        step.active = true;
        step.foreign = (machine->gregs[REG_EFL] & TRAP_FLAG) != 0;
        step.pushes_flags = bytes[opcode_decode(bytes).prefix_size] == PUSHF;
        machine->gregs[REG_EFL] |= TRAP_FLAG;
    }
}

/* Hides the trap flag. Returns true if only the watch has asked for @info. */
static bool
end_step(const siginfo_t *info, greg_t *general)
{
    bool done = info->si_signo == SIGTRAP && info->si_code == TRAP_TRACE;

    step.active = false;
    for (uintptr_t *page = step.pages; page < step.pages + 2; *page++ = 0) {
        if (*page != 0) {
            code_pages_protect(*page, BASE_PAGE, 0);
        }
    }
    if (step.foreign) {
        return false;
    }
    general[REG_EFL] &= ~TRAP_FLAG;
    if (done && step.pushes_flags) {
        *(uint16_t *)general[REG_RSP] &= (uint16_t)~TRAP_FLAG;
    }
    return done;
}

/* The instruction at @address has a byte in the watched @page. */
static WatchSignal
enter_page(uintptr_t page, uintptr_t address)
{
    uint8_t bytes[2 * OPCODE_ROOM] = {0};

    user_try_copy(bytes, (void *)address, INSTRUCTION_SIZE_MAX);
    if (code_watch_will_disarm(address, bytes)) {
        scan_page(page, address);
    } else {
        code_watch_seal(page, address);
    }
    return areas_has(AREAS_OPEN, page) || areas_has(AREAS_DOUBTFUL, page)
               ? WATCH_BARRED
               : WATCH_GO_ON;
}

WatchSignal
code_watch_signal(const siginfo_t *info, mcontext_t *machine)
{
    uintptr_t address = (uintptr_t)machine->gregs[REG_RIP];
    uintptr_t page = page_of((uintptr_t)info->si_addr);
    bool fetches = (machine->gregs[REG_ERR] & FAULT_FETCHES) != 0;

    if (!fetches && code_watch_allow_store(info)) {
        /* The store may have opened its own page, also through another
         * mapping. */
        const uintptr_t ends[] = {address, address + INSTRUCTION_SIZE_MAX - 1};

        for (size_t i = 0; i < COUNT_OF(ends); i++) {
            if (areas_has(AREAS_OPEN, ends[i])) {
                code_watch_step(ends[i], machine);
            }
        }
        return WATCH_GO_ON;
    }
    if (fetches && info->si_signo == SIGSEGV && info->si_code == SEGV_ACCERR &&
        areas_has(AREAS_WATCHED, page)) {
        return enter_page(page, address);
    }
    return step.active && end_step(info, machine->gregs) ? WATCH_GO_ON
                                                         : WATCH_FOREIGN;
}

bool
code_watch_is_code(uintptr_t address)
{
    return address - BASE_KERNEL < MAILBOX_ADDRESS - BASE_KERNEL ||
           areas_has(AREAS_EXECUTABLE, address);
}

bool
code_watch_is_stable(uintptr_t address)
{
    return areas_has(AREAS_EXECUTABLE, address) && !is_generated(address) &&
           !areas_has(AREAS_OPEN, address) &&
           !areas_has(AREAS_DOUBTFUL, address);
}

bool
code_watch_will_disarm(uintptr_t address, const uint8_t *bytes)
{
    Opcode op = opcode_decode(bytes);

    address += op.prefix_size;
    return op.kind != OPCODE_OTHER && !(op.kind == OPCODE_X87 && allows_x87) &&
           (areas_has(AREAS_OPEN, address) ||
            areas_has(AREAS_DOUBTFUL, address)) &&
           opcode_is_candidate(bytes + op.prefix_size, is_generated(address));
}

void
code_watch_allow_x87(uintptr_t address)
{
    allows_x87 = true;
    code_pages_patch(address, &opcode_swapped[0xd9], "\xd9", 1);
}
