/* SPDX-License-Identifier: Apache-2.0 */
/* A real process can protect only its own pages. So after a flush, each one
 * does that before it runs again. */
#include "sim/linux/kernel/calls/store_watch.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/calls/instruction.h"
#include "sim/linux/kernel/files/mapped_file.h"

/* A writable range adds two real mappings, and Linux allows 65,530. */
#define RANGES_MAX 8192u
/* A fault also unprotects dirty neighbours, up to this distance. */
#define NEIGHBOURS (64 * BASE_PAGE)

bool
store_watch_covers(const AreasAttachment *one)
{
    return one->inode != NULL &&
           one->inode->volume->operations->written != NULL;
}

static bool
is_watched(const AreasAttachment *one)
{
    return store_watch_covers(one) && (one->protection & PROT_WRITE);
}

static void
set_protection(uintptr_t start, uintptr_t end, int protection)
{
    if (REAL(mprotect, start, end - start, protection) != 0) {
        border_defeat(
            MAILBOX_DEFEAT_LIMIT, 0,
            "the machine refuses more mappings; raise vm.max_map_count");
    }
}

void
store_watch_protect(AreasAttachment *attachment)
{
    attachment->unprotected = false;
    if (is_watched(attachment)) {
        set_protection(attachment->start, attachment->end,
                       (attachment->protection & ~PROT_WRITE) | PROT_READ);
        thread_on_resume = store_watch_renew;
    }
}

void
store_watch_renew(void)
{
    Areas *areas = areas_current();
    AreasAttachment *one;

    if (areas->unprotected == 0 || (areas->flushes == mapped_file_flushes &&
                                    areas->unprotected < RANGES_MAX)) {
        return;
    }
    LIST_FOREACH (one, &areas->attachments, link) {
        if (one->unprotected) {
            store_watch_protect(one);
        }
    }
    areas->unprotected = 0;
}

bool
store_watch_signal(siginfo_t *info, const mcontext_t *machine)
{
    uintptr_t page = (uintptr_t)info->si_addr & ~(BASE_PAGE - 1);
    uintptr_t start = page, end = page + BASE_PAGE;
    AreasAttachment *one;
    Areas *areas;

    if (info->si_signo != SIGSEGV || info->si_code != SEGV_ACCERR ||
        (machine->gregs[REG_ERR] & FAULT_WRITES) == 0 ||
        thread_current == NULL) {
        return false;
    }
    areas = areas_current();
    one = areas_attachment(areas, start, end);
    if (one == NULL || !is_watched(one)) {
        return false;
    }
    if (!mapped_file_store(one->inode, page - one->origin)) {
        info->si_signo = SIGBUS;
        info->si_code = BUS_ADRERR;
        return false;
    }
    while (start > one->start && page - start < NEIGHBOURS &&
           mapped_file_is_dirty(one->inode, start - BASE_PAGE - one->origin)) {
        start -= BASE_PAGE;
    }
    while (end < one->end && end - page < NEIGHBOURS &&
           mapped_file_is_dirty(one->inode, end - one->origin)) {
        end += BASE_PAGE;
    }
    store_watch_renew();
    set_protection(start, end, one->protection);
    one->unprotected = true;
    areas->unprotected++;
    areas->flushes = mapped_file_flushes;
    return true;
}
