/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes of regular files. */
#include "sim/linux/files/content.h"

#include <sys/mman.h>

#include "sim/linux/base/real.h"
#include "sim/linux/files/folder_log.h"
#include "sim/linux/files/mapped_file.h"
#include "sim/linux/files/mirror.h"

#define MEMORY_CAPACITY ((uint64_t)1 << 30)
#define WRITE_MAX       (BORDER_CALL_BYTES_MAX / 2)

static uint64_t used[VOLUME_DISK + 1];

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
content_capacity(Volume volume)
{
    const char *size =
        volume == VOLUME_DISK ? border_setting("disk_size", NULL) : NULL;

    return size != NULL ? base_number(size) / BASE_PAGE * BASE_PAGE
                        : MEMORY_CAPACITY;
}

uint64_t
content_room(Volume volume)
{
    uint64_t capacity = content_capacity(volume);

    if (used[volume] >= capacity ||
        (volume == VOLUME_DISK && mirror_refuses_space())) {
        return 0;
    }
    return capacity - used[volume];
}

static void
set_space(Inode *inode, uint64_t size)
{
    used[inode->volume] += base_page_up(size) - inode->space;
    inode->space = base_page_up(size);
}

/* Returns up to where @inode can be written, at most @end. */
static uint64_t
reach(const Inode *inode, uint64_t end)
{
    return end <= inode->space
               ? end
               : MIN(end, inode->space + content_room(inode->volume));
}

long
content_reserve(Inode *inode, uint64_t size)
{
    if (reach(inode, size) < size) {
        return -ENOSPC;
    }
    set_space(inode, MAX(inode->space, size));
    return 0;
}

int
content_descriptor(Inode *inode)
{
    assert(S_ISREG(inode->mode));
    if (inode->real < 0) {
        assert(inode->host_path == NULL);
        inode->real = (int)checked(REAL(memfd_create, "file", MFD_CLOEXEC));
        checked(REAL(ftruncate, inode->real, inode->size));
    }
    return inode->real;
}

void
content_restore(Inode *inode, uint64_t size)
{
    assert(inode->volume == VOLUME_DISK && inode->real < 0);
    inode->size = size;
    inode->stored = true;
    inode->absent = size > 0;
    /* A file that is larger than the disk consists of holes. */
    set_space(inode, size <= content_capacity(VOLUME_DISK) ? size : 0);
}

void
content_forget(Inode *inode, uint64_t size)
{
    mapped_file_forget(inode);
    if (inode->real >= 0) {
        REAL(close, inode->real);
    }
    inode->real = -1;
    inode->loaded = 0;
    content_restore(inode, size);
}

long
content_load(Inode *inode)
{
    while (inode->absent) {
        uint64_t at = inode->loaded;
        Fifo bytes = {0};
        long error = mirror_read(mirror_name(inode), at, &bytes);

        /* Another thread may have done it, or have emptied the file. */
        if (error == 0 && inode->absent && inode->loaded == at) {
            checked(REAL(pwrite64, content_descriptor(inode), bytes.memory,
                         bytes.size, at));
            inode->loaded += bytes.size;
            inode->absent = bytes.size == MIRROR_CHUNK;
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
        REAL(close, inode->real);
    }
    set_space(inode, 0);
    mirror_remove(inode);
    mapped_file_forget(inode);
}

/* Makes the real call @number for each buffer, for at most @size bytes. */
static long
transfer(long number, Inode *inode, UserBytes *bytes, size_t size,
         uint64_t offset)
{
    size_t done = 0;

    assert(!inode->absent);
    while (done < size) {
        struct iovec part = user_next(bytes, size - done);
        long count = checked(real_call(number, content_descriptor(inode),
                                       (long)part.iov_base, (long)part.iov_len,
                                       (long)(offset + done), 0, 0));

        if (count < 0) {
            return done > 0 ? (long)done : count;
        }
        done += (size_t)count;
        if ((size_t)count < part.iov_len) {
            break;
        }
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

void
content_store(Inode *inode, uint64_t start, uint64_t end)
{
    set_space(inode, MAX(inode->space, end));
    if (!inode->stored || start >= end) {
        return;
    }
    /* Linux writes whole pages, also the bytes that a failed sync has
     * dropped. */
    if (inode->failures > 0) {
        start -= start % BASE_PAGE;
        end = MIN(base_page_up(end), inode->size);
    }
    checked(REAL(pread64, inode->real, mirror_write(inode, start, end - start),
                 end - start, start));
    mapped_file_changed(inode, start, end);
}

/* The disk gets the time of the first change in each second. */
static void
touch(Inode *inode)
{
    SimTime before = inode->modified;

    inode_touch(inode);
    if (inode->modified / SIM_S != before / SIM_S) {
        folder_log_attributes(inode);
    }
}

long
content_write(Inode *inode, UserBytes *from, uint64_t offset)
{
    uint64_t end = MIN(offset + MIN(from->left, WRITE_MAX), CONTENT_SIZE_MAX);
    long count;

    assert(inode->host_path == NULL);
    if (from->left == 0) {
        return 0;
    }
    if (offset >= CONTENT_SIZE_MAX) {
        return -EFBIG;
    }
    end = reach(inode, end);
    if (end <= offset) {
        return -ENOSPC;
    }
    count = transfer(SYS_pwrite64, inode, from, end - offset, offset);
    if (count > 0) {
        end = offset + (uint64_t)count;
        inode->size_synced &= end <= inode->size;
        inode->size = MAX(inode->size, end);
        content_store(inode, offset, end);
        touch(inode);
    }
    return count;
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
    if (size != inode->size) {
        if (size < inode->size) {
            set_space(inode, MIN(inode->space, size));
        }
        inode->size = size;
        inode->absent = inode->size_synced = false;
        checked(REAL(ftruncate, content_descriptor(inode), size));
        mirror_resize(inode);
        mapped_file_changed(inode, size, UINT64_MAX);
    }
    inode->emptied |= size == 0;
    touch(inode);
    return 0;
}

void
content_zero(Inode *inode, uint64_t offset, uint64_t size)
{
    assert(inode->host_path == NULL && !inode->absent && size > 0);
    checked(REAL(fallocate, content_descriptor(inode),
                 FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, size));
    content_store(inode, offset,
                  MIN(offset + size, MIN(inode->size, inode->space)));
    touch(inode);
}
