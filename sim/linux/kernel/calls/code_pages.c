/* SPDX-License-Identifier: Apache-2.0 */
/* The real protection is never stored. It follows from the program's mappings
 * and the sets of areas.h, so a patch always puts the right one back. */
#include "sim/linux/kernel/calls/code_pages.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/calls/store_watch.h"
#include "sim/linux/kernel/opcode.h"

typedef void ChangeView(uintptr_t start, size_t size);

static void
set_protection(uintptr_t start, size_t size, int protection)
{
    if (REAL(mprotect, start, size, protection) != 0) {
        border_defeat(
            MAILBOX_DEFEAT_LIMIT, 0,
            "the machine refuses more mappings; raise vm.max_map_count");
    }
}

int
code_pages_protection(uintptr_t address)
{
    const Mapping *one = mappings_find(&areas_current()->mappings, address);

    return one != NULL ? one->protection : PROT_NONE;
}

void
code_pages_protect(uintptr_t start, size_t size, int also)
{
    int protection = code_pages_protection(start);

    if (areas_has(AREAS_OPEN, start)) {
        protection = PROT_READ | (protection & PROT_WRITE);
    } else if (areas_has(AREAS_WATCHED, start)) {
        protection =
            PROT_READ | (areas_has(AREAS_DOUBTFUL, start) ? 0 : PROT_EXEC);
    }
    set_protection(start, size, protection | also);
}

/* Calls @change with each range that shows the same bytes as the given one. */
static void
change_views(uintptr_t start, size_t size, ChangeView *change)
{
    const Areas *areas = areas_current();
    const AreasAttachment *one = areas_attachment(areas, start, start + size);
    const AreasAttachment *view;

    if (one == NULL || one->inode == NULL) {
        change(start, size);
        return;
    }
    LIST_FOREACH (view, &areas->attachments, link) {
        uint64_t from = MAX(start - one->origin, view->start - view->origin);
        uint64_t to = MIN(start + size - one->origin, view->end - view->origin);

        if (view->inode == one->inode && from < to &&
            !store_watch_covers(view)) {
            change(view->origin + from, to - from);
        }
    }
}

static void
open_view(uintptr_t start, size_t size)
{
    if (areas_has(AREAS_WATCHED, start)) {
        areas_change_set(areas_current(), AREAS_OPEN, start, size, true);
        areas_change_code(start, size);
    }
    code_pages_protect(start, size, 0);
}

void
code_pages_open(uintptr_t start, size_t size)
{
    change_views(start, size, open_view);
}

static void
seal_view(uintptr_t start, size_t size)
{
    if (areas_has(AREAS_WATCHED, start) && !areas_has(AREAS_OPEN, start)) {
        code_pages_protect(start, size, 0);
    } else if (code_pages_protection(start) & PROT_WRITE) {
        set_protection(start, size, PROT_READ);
    }
}

void
code_pages_seal(uintptr_t page, bool doubtful)
{
    assert(areas_has(AREAS_WATCHED, page));
    areas_change_set(areas_current(), AREAS_OPEN, page, BASE_PAGE, false);
    areas_change_set(areas_current(), AREAS_DOUBTFUL, page, BASE_PAGE,
                     doubtful);
    change_views(page, BASE_PAGE, seal_view);
}

bool
code_pages_have(uintptr_t address, const void *bytes, size_t size)
{
    uint64_t found;

    assert(size <= sizeof found);
    return user_try_copy(&found, (void *)address, size) &&
           memcmp(&found, bytes, size) == 0;
}

static bool
make_writable(uintptr_t start, size_t size)
{
    return code_pages_protection(start) != PROT_NONE &&
           (!areas_has(AREAS_SHARED, start) ||
            areas_has(AREAS_WATCHED, start)) &&
           REAL(mprotect, start, size, PROT_READ | PROT_WRITE) == 0;
}

bool
code_pages_patch(uintptr_t address, const void *old, const void *new,
                 size_t size)
{
    uintptr_t page = address & ~(BASE_PAGE - 1), end = address + size;

    if (!code_pages_have(address, old, size) ||
        !make_writable(page, end - page)) {
        return false;
    }
    memcpy((void *)address, new, size);
    for (; page < end; page += BASE_PAGE) {
        code_pages_protect(page, BASE_PAGE, 0);
    }
    areas_change_code(address, size);
    return true;
}

bool
code_pages_disarm(uintptr_t start, size_t size, size_t offset,
                  const MailboxScan *scan, bool keeps_x87)
{
    bool writable = false;

    for (unsigned i = 0; i < scan->site_count; i++) {
        size_t at = scan->sites[i].offset - offset;
        uint8_t *site = (uint8_t *)(start + at), old;

        if (at >= size || !scan->sites[i].proven ||
            !user_try_copy(&old, site, 1) || opcode_swapped[old] == 0 ||
            opcode_swapped[old] > old || (old == 0xd9 && keeps_x87)) {
            continue;
        }
        writable = writable || make_writable(start, size);
        if (!writable) {
            return false;
        }
        *site = opcode_swapped[old];
        areas_change_code(start + at, 1);
    }
    if (writable) {
        code_pages_protect(start, size, 0);
    }
    return true;
}
