/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes of regular files. */
#include "sim/linux/kernel/files/content.h"

#include <sys/mman.h>

#include "sim/disk/disk_names.h"
#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/base/refusal.h"
#include "sim/linux/kernel/files/mapped_file.h"
#include "sim/linux/kernel/files/mirror.h"

static int shelf = -1;
static uint64_t shelf_end;

/* Returns the @result of a real call, unless the host has failed. A program
 * must never see that, since the next run would differ. */
static long
checked(long result)
{
    if (result < 0 && result != -EFAULT) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the host cannot hold the node's files (error %ld); "
                      "raise ulimit -n or -f, or free some memory",
                      -result);
    }
    return result;
}

uint64_t
content_used(Volume *volume)
{
    return volume->used;
}

uint64_t
content_room(Volume *volume)
{
    bool (*refuses)(void) = volume->operations->refuses_space;

    if (volume->used >= volume->capacity || (refuses != NULL && refuses())) {
        return 0;
    }
    return MIN(volume->capacity - volume->used,
               volume->whole != NULL ? content_room(volume->whole)
                                     : UINT64_MAX);
}

static void
set_space(Inode *inode, uint64_t start, uint64_t end, bool taken)
{
    Volume *volume = inode->original ? VOLUME_SYSTEM : inode->volume;
    uint64_t before = inode->space.bytes;

    extents_set(&inode->space, start, end, taken);
    for (; volume != NULL; volume = volume->whole) {
        volume->used += inode->space.bytes - before;
    }
}

static void
set_written(Inode *inode, uint64_t start, uint64_t end, bool written)
{
    set_space(inode, start, end, written);
    extents_set(&inode->written, start, end, written);
}

/* Returns up to where @inode can be written from @start on, at most @end. */
static uint64_t
reach(const Inode *inode, uint64_t start, uint64_t end)
{
    uint64_t at = extents_next(&inode->space, start - start % BASE_PAGE, false);
    uint64_t room = at < end ? content_room(inode->volume) : 0;

    while (at < end) {
        uint64_t hole = extents_next(&inode->space, at, true) - at;

        if (hole > room) {
            return MIN(at + room, end);
        }
        room -= hole;
        at = extents_next(&inode->space, at + hole, false);
    }
    return end;
}

/* The scenario sets the size of the disk, but that of memory is Seedbed's. */
static long
no_space(const Inode *inode)
{
    return inode->volume->operations->in_memory &&
                   content_room(inode->volume) == content_room(VOLUME_MEMORY)
               ? refusal_error(ENOSPC, "more than %lu GiB of files in memory",
                               VOLUME_MEMORY_CAPACITY >> 30)
               : -ENOSPC;
}

long
content_reserve(Inode *inode, uint64_t start, uint64_t end)
{
    if (reach(inode, start, end) < end) {
        return no_space(inode);
    }
    set_space(inode, start, end, true);
    return 0;
}

bool
content_shows_holes(const Inode *inode)
{
    return S_ISREG(inode->mode) && inode->host_path == NULL &&
           !inode->hides_holes;
}

static void
copy_bytes(int from, uint64_t at, int to, uint64_t offset, uint64_t size)
{
    REAL(lseek, real_file_changing(to, offset, offset + size), offset,
         SEEK_SET);
    for (uint64_t end = at + size; at < end;) {
        checked(REAL(sendfile, to, from, &at, end - at) ?: -EIO);
    }
}

void
content_close(Inode *inode)
{
    assert(inode->opens == 0);
    if (inode->real < 0) {
        return;
    }
    if (inode->host_path == NULL) {
        if (inode->size > DISK_NAMES_CHUNK ||
            !real_file_should_close(inode->real)) {
            return;
        }
        shelf = shelf < 0 ? (int)checked(real_file_new(0)) : shelf;
        copy_bytes(inode->real, 0, shelf, shelf_end, inode->size);
        inode->shelf_at = shelf_end;
        inode->shelf_size = inode->size;
        shelf_end += base_page_up(inode->size);
    }
    real_file_close(inode->real);
    inode->real = -1;
}

static void
punch(int fd, uint64_t offset, uint64_t size)
{
    checked(REAL(fallocate, real_file_changing(fd, offset, offset + size),
                 FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, size));
}

static void
leave_shelf(Inode *inode)
{
    if (inode->shelf_size > 0) {
        punch(shelf, inode->shelf_at, base_page_up(inode->shelf_size));
        inode->shelf_size = 0;
    }
}

int
content_descriptor(Inode *inode)
{
    assert(S_ISREG(inode->mode));
    if (inode->real < 0) {
        assert(inode->host_path == NULL);
        inode->real = (int)checked(real_file_new(inode->size));
    }
    if (inode->shelf_size > 0) {
        copy_bytes(shelf, inode->shelf_at, inode->real, 0,
                   MIN(inode->shelf_size, inode->size));
        leave_shelf(inode);
    }
    return inode->real;
}

static int
changing(Inode *inode, uint64_t offset, uint64_t size)
{
    return real_file_changing(content_descriptor(inode), offset, offset + size);
}

void
content_restore(Inode *inode, uint64_t size)
{
    Fifo holes = {0};
    uint64_t reserved = 0;

    assert(inode->volume == VOLUME_DISK && inode->real < 0);
    inode->size = size;
    inode->stored = true;
    content_evict(inode, 0, size);
    set_written(inode, 0, size, size > 0);
    if (size >= DISK_NAMES_HOLE_MIN) {
        mirror_read(DISK_NAMES_HOLES, inode->number, MIRROR_CHUNK, &holes);
    }
    for (; holes.size > 0; fifo_drop(&holes, sizeof(DiskNamesHole))) {
        const DiskNamesHole *hole = (const void *)fifo_bytes(&holes);

        set_written(inode, hole->start, base_page_up(hole->end), false);
        reserved = MIN(hole->reserved, size);
    }
    /* The disk knows how much space was reserved, but not where. */
    while (inode->space.bytes < reserved) {
        uint64_t at = extents_next(&inode->space, 0, false);

        set_space(inode, at, at + reserved - inode->space.bytes, true);
    }
    fifo_clear(&holes);
}

void
content_evict(Inode *inode, uint64_t start, uint64_t end)
{
    start = base_page_up(start);
    end = end >= inode->size ? inode->size : end - end % BASE_PAGE;
    if (!inode->stored || inode->copying || inode->mappings > 0 ||
        start >= end || !mapped_file_flush_some(inode)) {
        return;
    }
    inode->loaded = inode->absent ? MIN(inode->loaded, start) : start;
    inode->absent_end = inode->absent ? MAX(inode->absent_end, end) : end;
    inode->absent = true;
    inode->fetches++;
}

long
content_load(Inode *inode)
{
    return VOLUME_CALL(inode, load, inode);
}

long
content_fetch(Inode *inode)
{
    while (inode->absent) {
        uint64_t at = MIN(extents_next(&inode->written, inode->loaded, true),
                          inode->absent_end);
        uint64_t end =
            MIN(extents_next(&inode->written, at, false), inode->absent_end);
        size_t size = MIN(end - at, MIRROR_CHUNK);
        unsigned fetches = inode->fetches;
        Fifo bytes = {0};
        long error = mirror_read(mirror_name(inode), at, size, &bytes);

        /* Another thread may have done it, or have emptied the file. */
        if (error == 0 && inode->absent && inode->fetches == fetches) {
            checked(REAL(pwrite64, changing(inode, at, bytes.size),
                         bytes.memory, bytes.size, at));
            inode->loaded = at + bytes.size;
            inode->fetches++;
            if (bytes.size < size) {
                punch(inode->real, inode->loaded,
                      inode->absent_end - inode->loaded);
                inode->loaded = inode->absent_end;
            }
            inode->absent = inode->loaded < inode->absent_end;
        }
        fifo_clear(&bytes);
        if (error != 0) {
            return error;
        }
    }
    return 0;
}

void
content_free(Inode *inode)
{
    if (inode->real >= 0) {
        real_file_close(inode->real);
    }
    leave_shelf(inode);
    set_space(inode, 0, EXTENTS_END, false);
    base_free(inode->space.edges);
    base_free(inode->written.edges);
    VOLUME_CALL(inode, freed, inode);
    mapped_file_forget(inode);
}

/* Reads up to the end of the page at @to. The real Linux refuses a page that is
 * protected to find its first store, but user_try_copy() does not. */
static long
read_into_protected(Inode *inode, char *to, size_t size, uint64_t offset)
{
    char page[BASE_PAGE];
    long count =
        checked(REAL(pread64, inode->real, page,
                     MIN(size, BASE_PAGE - (uintptr_t)to % BASE_PAGE), offset));

    return user_try_copy(to, page, (size_t)count) ? count : -EFAULT;
}

/* Makes the real call @number for each buffer, for at most @size bytes. */
static long
transfer(long number, Inode *inode, UserBytes *bytes, size_t size,
         uint64_t offset)
{
    struct iovec part = {0};
    size_t done = 0;

    assert(!inode->absent);
    while (done < size) {
        long count;

        if (part.iov_len == 0) {
            part = user_next(bytes, size - done);
        }
        count = checked(real_call(number, content_descriptor(inode),
                                  (long)part.iov_base, (long)part.iov_len,
                                  (long)(offset + done), 0, 0));
        if (count == -EFAULT && number == SYS_pread64) {
            count = read_into_protected(inode, part.iov_base, part.iov_len,
                                        offset + done);
        }
        if (count <= 0) {
            return done > 0 ? (long)done : count;
        }
        done += (size_t)count;
        part.iov_base = (char *)part.iov_base + count;
        part.iov_len -= (size_t)count;
    }
    return (long)done;
}

long
content_read(Inode *inode, UserBytes *to, uint64_t offset)
{
    if (offset >= inode->size) {
        return 0;
    }
    return transfer(SYS_pread64, inode, to, MIN(to->left, inode->size - offset),
                    offset);
}

long
content_read_direct(Inode *inode, UserBytes *to, uint64_t offset)
{
    static const char zeros[BASE_PAGE];
    uint64_t at = offset;
    long error = 0;

    assert(inode->stored);
    mapped_file_flush(inode, offset, offset + to->left);
    while (error == 0 && to->left > 0 && at < inode->size) {
        struct iovec part = user_next(to, MIN(inode->size - at, MIRROR_CHUNK));
        Fifo bytes = {0};

        error = mirror_read(mirror_name(inode), at, part.iov_len, &bytes);
        while (bytes.size < part.iov_len) {
            fifo_push(&bytes, zeros, sizeof zeros);
        }
        if (error == 0 &&
            !user_try_copy(part.iov_base, fifo_bytes(&bytes), part.iov_len)) {
            error = -EFAULT;
        }
        fifo_clear(&bytes);
        at += part.iov_len;
    }
    return error ?: (long)(at - offset);
}

static void
copy_to_disk(Inode *inode, uint64_t start, uint64_t end)
{
    assert(!inode->absent && end <= inode->size);
    checked(REAL(pread64, content_descriptor(inode),
                 mirror_write(inode, start, end - start), end - start, start));
}

void
content_store(Inode *inode, uint64_t start, uint64_t end)
{
    if (!inode->stored || start >= end) {
        return;
    }
    /* Linux writes whole pages. They may have bytes that the disk lacks: those
     * of a failed sync, or of a mapping. */
    if (inode->failures > 0 || mapped_file_is_dirty(inode, start) ||
        mapped_file_is_dirty(inode, end - 1)) {
        start -= start % BASE_PAGE;
        end = MIN(base_page_up(end), inode->size);
    }
    set_written(inode, start, end, true);
    copy_to_disk(inode, start, end);
}

static void
store_cached(Inode *inode, uint64_t start, uint64_t end)
{
    VOLUME_CALL(inode, written, inode, start, end);
}

/* Stores bytes that do not wait in the cache, so the next commit makes them
 * durable. */
static void
store_direct(Inode *inode, uint64_t start, uint64_t end)
{
    if (!inode->stored || start >= end) {
        return;
    }
    copy_to_disk(inode, start, end);
    mirror_direct(inode);
    if (inode->failures > 0) {
        content_evict(inode, start - start % BASE_PAGE, base_page_up(end));
    }
}

void
content_touch(Inode *inode)
{
    SimTime before = inode->modified;

    inode_touch(inode);
    if (!credentials_capable(CAP_FSETID) && inode_drop_privileges(inode)) {
        VOLUME_CALL(inode, changed, inode);
    } else {
        VOLUME_CALL(inode, touched, inode, before);
    }
}

/* Lends each chunk that an append from @start to @end completes. */
static void
lend(Inode *inode, uint64_t start, uint64_t end)
{
    uint64_t at = start - start % DISK_NAMES_CHUNK;

    if (!inode->stored ||
        extents_next(&inode->written, 0, false) != base_page_up(start)) {
        return;
    }
    for (; at + DISK_NAMES_CHUNK <= end; at += DISK_NAMES_CHUNK) {
        real_file_lend(inode->real, at, inode->number);
    }
}

static long
write_with(void (*store)(Inode *, uint64_t, uint64_t), Inode *inode,
           UserBytes *from, uint64_t offset)
{
    uint64_t end =
        MIN(offset + MIN(from->left, CONTENT_WRITE_MAX), CONTENT_SIZE_MAX);
    long count;

    assert(inode->host_path == NULL);
    if (from->left == 0) {
        return 0;
    }
    if (offset >= CONTENT_SIZE_MAX) {
        return -EFBIG;
    }
    end = reach(inode, offset, end);
    if (end <= offset) {
        return no_space(inode);
    }
    changing(inode, offset, end - offset);
    count = transfer(SYS_pwrite64, inode, from, end - offset, offset);
    if (count > 0) {
        end = offset + (uint64_t)count;
        inode->size = MAX(inode->size, end);
        lend(inode, offset, end);
        set_written(inode, offset, end, true);
        store(inode, offset, end);
        content_touch(inode);
    }
    return count;
}

long
content_write(Inode *inode, UserBytes *from, uint64_t offset)
{
    return write_with(store_cached, inode, from, offset);
}

long
content_write_direct(Inode *inode, UserBytes *from, uint64_t offset)
{
    return write_with(store_direct, inode, from, offset);
}

long
content_resize(Inode *inode, uint64_t size)
{
    long error = size > CONTENT_SIZE_MAX ? -EFBIG
                 : size > 0              ? content_load(inode)
                                         : 0;

    assert(inode->host_path == NULL);
    if (error != 0) {
        return error;
    }
    if (size <= inode->size) {
        set_written(inode, size, EXTENTS_END, false);
    }
    if (size != inode->size) {
        inode->size = size;
        inode->absent = false;
        checked(real_file_resize(content_descriptor(inode), size));
        VOLUME_CALL(inode, resized, inode);
    }
    inode->emptied |= size == 0;
    content_touch(inode);
    return 0;
}

/* The disk gets zeros for the pages that were written. */
void
content_zero(Inode *inode, uint64_t start, uint64_t end, bool frees)
{
    /* The journal frees whole pages. Parts of pages are zeroed in the cache. */
    bool whole = (start | end) % BASE_PAGE == 0;

    assert(inode->host_path == NULL && !inode->absent && start < end);
    volume_claim_firmly(inode_ref(inode));
    while (start < end && content_load(inode) == 0) {
        uint64_t data = extents_next(&inode->written, start, true);
        uint64_t next = MIN(MIN(end, base_page_up(data + CONTENT_WRITE_MAX)),
                            extents_next(&inode->written, data, false));

        punch(content_descriptor(inode), start, next - start);
        (whole && inode->stored ? store_direct : store_cached)(
            inode, data, MIN(next, inode->size));
        extents_set(&inode->written, start, next, false);
        if (frees) {
            set_space(inode, start, next, false);
        }
        start = next;
        if (start < end && !border_has_room()) {
            thread_yield();
            volume_claim_firmly(inode);
        }
    }
    content_touch(inode);
    inode_unref(inode);
}
