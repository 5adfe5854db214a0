/* SPDX-License-Identifier: Apache-2.0 */
/* The two bytes of syscall have room only for a short jump. It leads to a long
 * jump in the padding nearby, if need be through a second short one. Both are
 * hidden in the operands of a nop, which stays a nop of the same size. So no
 * other instruction changes, and the program may even run through the padding.
 * Go pads with int3, which is used only behind a ret.
 *
 * The long jump reaches a page of stubs, which is not among the program's
 * areas. The page gives way if the program maps something there. */
#include "sim/linux/kernel/calls/call_site.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/calls/code_pages.h"
#include "sim/linux/kernel/calls/code_watch.h"
#include "sim/linux/kernel/calls/stall.h"

#define SYSCALL    "\x0f\x05"
#define SHORT_JUMP 0xeb
#define SHORT_SIZE 2u
#define LONG_JUMP  0xe9
#define LONG_SIZE  5u
#define STUB_SIZE  16u
/* Replacing an instruction costs as much as about ten signals. */
#define HOT_COUNT 32u

/* A jump takes the last `room` bytes. A short pattern may also occur by chance,
 * so it counts only if it ends at a multiple of `alignment`. */
typedef struct Padding {
    const char *bytes;
    unsigned size, room, alignment;
} Padding;

static const Padding paddings[] = {
    {"\x0f\x1f\x84\0\0\0\0\0", 8, LONG_SIZE, 1},
    {"\xcc\xcc\xcc\xcc\xcc\xcc", 6, LONG_SIZE, 8},
    {"\x0f\x1f\x80\0\0\0\0", 7, SHORT_SIZE, 8},
    {"\x0f\x1f\x44\0\0", 5, SHORT_SIZE, 8},
};
/* Near programs with fixed addresses, movable programs, and libraries. */
static const uintptr_t stub_pages[] = {0x1fe000, 0x555555000000,
                                       AREAS_TOP + 256 * BASE_PAGE};

static void
store(uintptr_t address, const void *bytes, size_t size)
{
    if (!code_pages_patch(address, (void *)address, bytes, size)) {
        border_defeat(
            MAILBOX_DEFEAT_LIMIT, 0,
            "the machine refuses more mappings; raise vm.max_map_count");
    }
}

static void
store_jump(uintptr_t address, size_t size, uintptr_t target)
{
    uint64_t jump = (target - address - size) << 8 |
                    (size == LONG_SIZE ? LONG_JUMP : SHORT_JUMP);

    store(address, &jump, size);
}

/* Returns true if @bytes are at @address, in code that no store can change. */
static bool
has_code(uintptr_t address, const char *bytes, size_t size)
{
    return code_pages_have(address, bytes, size) &&
           code_watch_is_stable(address) &&
           code_watch_is_stable(address + size - 1);
}

/* A constant may also have many bytes of int3. */
static bool
follows_return(uintptr_t address)
{
    while (has_code(address, "\xcc", 1)) {
        address--;
    }
    return has_code(address, "\xc3", 1);
}

/* Returns the lowest place behind @after for a jump of @room bytes, which a
 * short jump at @from can reach. Returns 0 if there is none. */
static uintptr_t
find_room(uintptr_t from, unsigned room, uintptr_t after)
{
    uintptr_t lowest = from + SHORT_SIZE - 128;
    char near[8 + 256 + LONG_SIZE] = {0};

    /* The copy may end early, at the end of the code. */
    user_try_copy(near, (void *)(lowest - 8), sizeof near);
    for (uintptr_t at = MAX(lowest, after + 1); at < lowest + 256; at++) {
        for (const Padding *one = paddings; one < paddings + COUNT_OF(paddings);
             one++) {
            uintptr_t start = at + room - one->size;

            if (one->room == room && near[start + 8 - lowest] == *one->bytes &&
                (at + room) % one->alignment == 0 &&
                has_code(start, one->bytes, one->size) &&
                (*one->bytes == 0x0f || follows_return(start))) {
                return at;
            }
        }
    }
    return 0;
}

/* Returns the page of stubs that a long jump at @from can reach, or 0. */
static uintptr_t
map_stubs(uintptr_t from, void (*entry)(void))
{
    Areas *areas = areas_current();
    unsigned near = 0;
    uint8_t *page;

    while (from - stub_pages[near] + (1u << 30) >= 1u << 31) {
        if (++near == COUNT_OF(stub_pages)) {
            return 0;
        }
    }
    page = (uint8_t *)stub_pages[near];
    if (areas->stub_pages >> near & 1) {
        return (uintptr_t)page;
    }
    if (!areas_are_free(areas, (uintptr_t)page, BASE_PAGE) ||
        REAL(mmap, page, BASE_PAGE, PROT_READ | PROT_WRITE,
             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) < 0) {
        return 0;
    }
    areas->stub_pages |= 1u << near;
    for (unsigned i = 0; i < AREAS_CALL_SITES; i++) {
        /* mov $i, %ecx; jmp *entry(%rip), with entry behind the last stub */
        uint8_t *stub = memcpy(page + i * STUB_SIZE, "\xb9\0\0\0\0\xff\x25", 7);
        uint32_t distance = (AREAS_CALL_SITES - i) * STUB_SIZE - 11;

        stub[1] = (uint8_t)i;
        memcpy(stub + 7, &distance, sizeof distance);
    }
    memcpy(page + AREAS_CALL_SITES * STUB_SIZE, &entry, sizeof entry);
    real_need(REAL(mprotect, page, BASE_PAGE, PROT_READ | PROT_EXEC));
    return (uintptr_t)page;
}

void
call_site_count(uintptr_t address, void (*entry)(void))
{
    Areas *areas = areas_current();
    AreasCallSite site = {.address = address};
    uintptr_t stubs;

    /* After a failure, the count has to wrap around. */
    if (++areas->call_counts[address % COUNT_OF(areas->call_counts)] !=
            HOT_COUNT ||
        areas->call_site_count == AREAS_CALL_SITES || address >= BASE_KERNEL ||
        !has_code(address, SYSCALL, SHORT_SIZE)) {
        return;
    }
    site.landing = find_room(address, LONG_SIZE, 0);
    while (site.landing == 0 &&
           (site.hop = find_room(address, SHORT_SIZE, site.hop)) != 0) {
        site.landing = find_room(site.hop, LONG_SIZE, 0);
    }
    if (site.landing == 0 || (stubs = map_stubs(site.landing, entry)) == 0) {
        return;
    }
    site.filler = *(const uint8_t *)site.landing;
    store_jump(site.landing, LONG_SIZE,
               stubs + areas->call_site_count * STUB_SIZE);
    if (site.hop != 0) {
        store_jump(site.hop, SHORT_SIZE, site.landing);
    }
    store_jump(address, SHORT_SIZE, site.hop ?: site.landing);
    areas->call_sites[areas->call_site_count++] = site;
    areas->call_counts[address % COUNT_OF(areas->call_counts)] = 0;
}

uintptr_t
call_site_address(unsigned number)
{
    assert(number < areas_current()->call_site_count);
    return areas_current()->call_sites[number].address;
}

/* Returns true if the range has a byte of a page of stubs. */
static bool
meets_stubs(const Areas *areas, uintptr_t start, size_t size)
{
    bool meets = false;

    for (unsigned i = 0; i < COUNT_OF(stub_pages); i++) {
        meets |= (areas->stub_pages >> i & 1) &&
                 start < stub_pages[i] + BASE_PAGE &&
                 stub_pages[i] < start + size;
    }
    return meets;
}

uintptr_t
call_site_origin(uintptr_t address)
{
    const Areas *areas = areas_current();

    if (meets_stubs(areas, address, 1)) {
        return call_site_address(address % BASE_PAGE / STUB_SIZE);
    }
    for (unsigned i = 0; address != 0 && i < areas->call_site_count; i++) {
        const AreasCallSite *site = &areas->call_sites[i];

        if (site->hop == address || site->landing == address) {
            return site->address;
        }
    }
    return 0;
}

void
call_site_hide(uintptr_t address, uint8_t *bytes)
{
    const Areas *areas = areas_current();

    for (unsigned i = 0; *bytes == SHORT_JUMP && i < areas->call_site_count;
         i++) {
        if (areas->call_sites[i].address == address) {
            bytes[0] = (uint8_t)SYSCALL[0];
            bytes[1] = (uint8_t)SYSCALL[1];
        }
    }
}

void
call_site_avoid(uintptr_t start, size_t size)
{
    Areas *areas = areas_current();
    bool meets = meets_stubs(areas, start, size);

    stall_avoid(start, size);
    for (unsigned i = 0; i < areas->call_site_count; i++) {
        const AreasCallSite *site = &areas->call_sites[i];

        meets |= start < MAX(site->address, site->landing) + LONG_SIZE &&
                 MIN(site->address, site->landing) < start + size;
    }
    while (meets && areas->call_site_count > 0) {
        const AreasCallSite *site =
            &areas->call_sites[--areas->call_site_count];
        uint64_t filler = site->filler * 0x0101010101u;

        store(site->address, SYSCALL, SHORT_SIZE);
        store(site->landing, &filler, LONG_SIZE);
        if (site->hop != 0) {
            store(site->hop, "\0", SHORT_SIZE);
        }
    }
    for (unsigned i = 0; meets && i < COUNT_OF(stub_pages); i++) {
        if (areas->stub_pages >> i & 1) {
            REAL(munmap, stub_pages[i], BASE_PAGE);
            areas->stub_pages &= ~(1u << i);
        }
    }
}
