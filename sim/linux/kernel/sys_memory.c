/* SPDX-License-Identifier: Apache-2.0 */
/* System calls for memory. The real Linux does the work, at our addresses. */
#include "sim/linux/base/calls.h"

#include <sys/mman.h>

#include "sim/linux/base/real.h"
#include "sim/linux/kernel/areas.h"
#include "sim/linux/kernel/code_watch.h"

/* Linux refuses lower addresses, by default. */
#define LOWEST ((uintptr_t)0x10000)

static Areas *
own_areas(void)
{
    return thread_current->process->space->areas;
}

/* Returns the size of a range in whole pages. Fails with @error if the range
 * reaches into the kernel. */
static size_t
pages(const char *address, size_t size, int error)
{
    if ((uintptr_t)address % BASE_PAGE != 0) {
        user_fail(EINVAL);
    }
    if (size > BASE_KERNEL || (uintptr_t)address > BASE_KERNEL - size) {
        user_fail(error);
    }
    return base_page_up(size);
}

static uintptr_t
place(uintptr_t wish, size_t size)
{
    if (wish < LOWEST || !areas_are_free(own_areas(), wish, size)) {
        wish = areas_place(own_areas(), size);
    }
    if (wish < LOWEST) {
        user_fail(ENOMEM);
    }
    assert(areas_are_free(own_areas(), wish, size));
    return wish;
}

/* Returns the real descriptor that has the content of @fd. */
static int
content(int fd, bool shared, int protection)
{
    bool writes = shared && (protection & PROT_WRITE);
    File *file = descriptor_get(fd);
    int mode = file->flags & O_ACCMODE;

    if (mode == O_WRONLY || (writes && mode != O_RDWR)) {
        return -EACCES;
    }
    return file->kind->map != NULL
               ? file->kind->map(file, writes ? FILE_MAP_WRITES
                                       : shared && mode == O_RDWR
                                           ? FILE_MAP_SYNCS
                                           : FILE_MAP_READS)
               : -ENODEV;
}

long
sys_mmap(char *address, size_t size, int protection, int flags, int fd,
         off_t offset)
{
    bool shared = (flags & MAP_TYPE) != MAP_PRIVATE;
    uintptr_t start = (uintptr_t)address;
    int real = -1;
    long result;

    if (size == 0 || (flags & MAP_TYPE) == 0) {
        return -EINVAL;
    }
    if (flags & (MAP_HUGETLB | MAP_32BIT)) {
        return -ENOMEM;
    }
    /* This may wait for the disk, so it comes before the choice of a place. */
    if ((flags & MAP_ANONYMOUS) == 0 &&
        (real = content(fd, shared, protection)) < 0) {
        return real;
    }
    if (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) {
        size = pages(address, size, ENOMEM);
    } else {
        size = pages(NULL, size, ENOMEM);
        start = place(start & ~(BASE_PAGE - 1), size);
    }
    if ((flags & MAP_FIXED_NOREPLACE) &&
        !areas_are_free(own_areas(), start, size)) {
        return -EEXIST;
    }
    if (start < LOWEST) {
        return -EPERM;
    }
    /* Without a reserve, the machine's free memory decides nothing. */
    result = REAL(mmap, start, size, protection,
                  (shared ? MAP_SHARED : MAP_PRIVATE) |
                      (flags & MAP_ANONYMOUS) | MAP_FIXED | MAP_NORESERVE,
                  real, offset);
    if (result >= 0) {
        areas_mark(own_areas(), start, size, true);
        code_watch_map(start, size, protection, shared, real, offset);
    }
    return result;
}

long
sys_munmap(char *address, size_t size)
{
    long result;

    size = pages(address, size, EINVAL);
    result = REAL(munmap, address, size);
    if (result == 0) {
        areas_mark(own_areas(), (uintptr_t)address, size, false);
    }
    return result;
}

long
sys_mremap(char *address, size_t size, size_t new_size, int flags, char *to)
{
    uintptr_t start = (uintptr_t)address;
    unsigned sets;
    long result;

    size = pages(address, size, EFAULT);
    new_size = pages(flags & MREMAP_FIXED ? to : NULL, new_size, ENOMEM);
    if ((flags & ~(MREMAP_MAYMOVE | MREMAP_FIXED)) != 0 || size == 0) {
        return -EINVAL;
    }
    if (areas_are_attached(own_areas(), start, size)) {
        user_unsupported("mremap on shared memory of System V");
    }
    sets = code_watch_before_move(start, size);
    if (flags & MREMAP_FIXED) {
        result = REAL(mremap, start, size, new_size, flags, to);
    } else if (new_size <= size ||
               areas_are_free(own_areas(), start + size, new_size - size)) {
        result = REAL(mremap, start, size, new_size, 0);
    } else if (flags & MREMAP_MAYMOVE) {
        result = REAL(mremap, start, size, new_size,
                      MREMAP_MAYMOVE | MREMAP_FIXED, place(0, new_size));
    } else {
        return -ENOMEM;
    }
    if (result >= 0) {
        areas_mark(own_areas(), start, size, false);
        areas_mark(own_areas(), (uintptr_t)result, new_size, true);
        code_watch_after_move((uintptr_t)result, new_size, sets);
    }
    return result;
}

long
sys_mprotect(char *address, size_t size, int protection)
{
    /* The first stack does not grow: all of it is mapped. */
    long result = REAL(mprotect, address, pages(address, size, ENOMEM),
                       protection & ~PROT_GROWSDOWN);

    if (result == 0) {
        code_watch_protect((uintptr_t)address, base_page_up(size), protection);
    }
    return result;
}

long
sys_madvise(char *address, size_t size, int advice)
{
    size = pages(address, size, ENOMEM);
    switch (advice) {
    case MADV_FREE: /* else the content would depend on the machine's load */
    case MADV_DONTNEED:
        code_watch_discard((uintptr_t)address, size);
        return REAL(madvise, address, size, MADV_DONTNEED);
    case MADV_REMOVE:
    case MADV_WIPEONFORK:
    case MADV_KEEPONFORK:
        return REAL(madvise, address, size, advice);
    default:
        return advice >= 0 && advice <= MADV_PAGEOUT ? 0 : -EINVAL;
    }
}

long
sys_mincore(char *address, size_t size, uint8_t *out)
{
    size = pages(address, size, ENOMEM);
    for (size_t at = 0; at < size; at += BASE_PAGE) {
        if (areas_are_free(own_areas(), (uintptr_t)address + at, BASE_PAGE)) {
            return -ENOMEM;
        }
        USER_PUT(out + at / BASE_PAGE, 1);
    }
    return 0;
}

long
sys_brk(char *end)
{
    Areas *areas = own_areas();
    uintptr_t old = base_page_up(areas->heap_end);
    uintptr_t new = base_page_up((uintptr_t)end);

    if ((uintptr_t)end < areas->heap_start || (uintptr_t)end > AREAS_TOP) {
        return (long)areas->heap_end;
    }
    if (new < old) {
        sys_munmap((char *)new, old - new);
    }
    if (new <= old ||
        sys_mmap((char *)old, new - old, PROT_READ | PROT_WRITE,
                 MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1,
                 0) >= 0) {
        areas->heap_end = (uintptr_t)end;
    }
    return (long)areas->heap_end;
}
