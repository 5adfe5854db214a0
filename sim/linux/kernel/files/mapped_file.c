/* SPDX-License-Identifier: Apache-2.0 */
/* A bitmap of dirty pages for each file, and an alarm that flushes them. */
#include "sim/linux/kernel/files/mapped_file.h"

#include "sim/linux/kernel/files/content.h"

/* A store can survive a power loss once the disk has it, so the alarm rings
 * soon. The disk keeps each version of a page, so the delay grows with the
 * number of dirty pages that the alarm found last. */
#define DELAY_PER_PAGE (10 * SIM_MS)
#define DELAY_MAX      (5 * SIM_S)
#define FLUSH_PAGES    2048u /* the most at once */

typedef struct MappedFile {
    Inode *inode;
    uint64_t *bits;
    uint64_t pages; /* that @bits has room for; a multiple of 64 */
    uint64_t dirty_count;
    uint64_t lowest; /* no page below is dirty */
    uint64_t next;   /* the page at which the alarm goes on */
    SimTime delay;
    ThreadAlarm alarm;
    LIST_ENTRY(MappedFile) link;
} MappedFile;

uint64_t mapped_file_flushes;
static LIST_HEAD(, MappedFile) mapped_files;

bool
mapped_file_is_dirty(const Inode *inode, uint64_t offset)
{
    const MappedFile *file = inode->mapped;
    uint64_t page = offset / BASE_PAGE;

    return file != NULL && page < file->pages &&
           (file->bits[page / 64] >> page % 64 & 1);
}

/* Flushes from the page @page up to the byte @end. Returns the page at which to
 * go on, or 0 if all is done. @file may be NULL. */
static uint64_t
flush(MappedFile *file, uint64_t page, uint64_t end)
{
    unsigned left = FLUSH_PAGES;

    if (file == NULL) {
        return 0;
    }
    end = MIN(end, file->pages * BASE_PAGE);
    for (page = MAX(page, file->lowest);
         file->dirty_count > 0 && page * BASE_PAGE < end;) {
        uint64_t start = page * BASE_PAGE;

        while (left > 0 && page * BASE_PAGE < end &&
               mapped_file_is_dirty(file->inode, page * BASE_PAGE)) {
            file->bits[page / 64] ^= (uint64_t)1 << page % 64;
            file->dirty_count--;
            mapped_file_flushes++;
            page++;
            left--;
        }
        VOLUME_CALL(file->inode, written, file->inode, start,
                    MIN(page * BASE_PAGE, file->inode->size));
        if (left == 0) {
            return page;
        }
        page += page < file->pages && file->bits[page / 64] == 0
                    ? 64 - page % 64
                    : 1;
    }
    return 0;
}

static void
ring(ThreadAlarm *alarm)
{
    MappedFile *file = alarm->owner;

    if (!border_has_room()) {
        thread_alarm(alarm, thread_after(1));
        return;
    }
    if (file->next == 0) {
        file->delay = MIN(file->dirty_count * DELAY_PER_PAGE, DELAY_MAX);
    }
    file->next = flush(file, file->next, UINT64_MAX);
    if (file->next != 0 || file->dirty_count > 0) {
        thread_alarm(alarm, thread_after(file->next != 0 ? 1 : file->delay));
    }
}

bool
mapped_file_store(Inode *inode, uint64_t offset)
{
    MappedFile *file = inode->mapped;
    uint64_t page = offset / BASE_PAGE;

    assert(!inode->absent && offset % BASE_PAGE == 0);
    VOLUME_CALL(inode, hold, inode);
    if (offset >= inode->size) {
        return false;
    }
    if (content_reserve(inode, offset, offset + BASE_PAGE) != 0) {
        return false;
    }
    if (mapped_file_is_dirty(inode, offset)) {
        return true;
    }
    if (file == NULL) {
        file = inode->mapped = base_new(MappedFile);
        file->inode = inode;
        file->alarm = (ThreadAlarm){.ring = ring, .owner = file};
        LIST_INSERT_HEAD(&mapped_files, file, link);
    }
    if (page >= file->pages) {
        uint64_t pages = (page / 32 + 1) * 64;

        file->bits = base_resize(file->bits, pages / 8);
        memset(file->bits + file->pages / 64, 0, (pages - file->pages) / 8);
        file->pages = pages;
    }
    file->bits[page / 64] |= (uint64_t)1 << page % 64;
    file->lowest = file->dirty_count++ == 0 ? page : MIN(file->lowest, page);
    if (!file->alarm.set) {
        thread_alarm(&file->alarm,
                     thread_after(MAX(file->delay, DELAY_PER_PAGE)));
    }
    content_touch(inode);
    return true;
}

bool
mapped_file_flush_some(Inode *inode)
{
    return flush(inode->mapped, 0, UINT64_MAX) == 0;
}

void
mapped_file_flush(Inode *inode, uint64_t start, uint64_t end)
{
    uint64_t page = start / BASE_PAGE;

    do {
        page = flush(inode->mapped, page, end);
        if (!border_has_room()) {
            thread_yield();
        }
    } while (page != 0);
}

void
mapped_file_flush_all(void)
{
    for (MappedFile *file = LIST_FIRST(&mapped_files); file != NULL;) {
        Inode *inode = inode_ref(file->inode);

        mapped_file_flush(inode, 0, UINT64_MAX);
        file = LIST_NEXT(file, link);
        inode_unref(inode);
    }
}

void
mapped_file_forget(Inode *inode)
{
    if (inode->mapped != NULL) {
        thread_alarm(&inode->mapped->alarm, SIM_NEVER);
        LIST_REMOVE(inode->mapped, link);
        base_free(inode->mapped->bits);
        base_free(inode->mapped);
        inode->mapped = NULL;
    }
}
