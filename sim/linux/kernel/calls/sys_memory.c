/* SPDX-License-Identifier: Apache-2.0 */
/* System calls for memory. The real Linux does the work, at our addresses. */
#include "sim/linux/kernel/base/calls.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/call_site.h"
#include "sim/linux/kernel/calls/code_watch.h"
#include "sim/linux/kernel/calls/machine_facts.h"
#include "sim/linux/kernel/calls/memory_limit.h"
#include "sim/linux/kernel/calls/store_watch.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/opened.h"

/* Linux refuses lower addresses, by default. */
#define LOWEST               ((uintptr_t)0x10000)
#define MADV_DONTNEED_LOCKED 24 /* older headers lack it */
/* MAP_32BIT uses the second GiB. */
#define LOW_START ((uintptr_t)1 << 30)
/* The peak of resident memory is noted before so much is unmapped. */
#define PEAK_STEP ((size_t)1 << 20)

/* Visits the attachments that have bytes from @from to @to, in their order. */
#define EACH_ATTACHMENT(from, to)                                              \
    AreasAttachment *one = areas_attachment(areas_current(), from, to);        \
    one != NULL;                                                               \
    one = areas_attachment(areas_current(), one->end, to)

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
    if (wish < LOWEST || !areas_are_free(areas_current(), wish, size)) {
        wish = areas_place(areas_current(), size);
    }
    if (wish < LOWEST) {
        user_fail(ENOMEM);
    }
    assert(areas_are_free(areas_current(), wish, size));
    return wish;
}

static bool
is_sealed(const File *file)
{
    const Inode *inode = opened_inode(file);

    return inode != NULL && (inode->seals & CONTENT_WRITE_SEALS);
}

static uintptr_t
place_low(size_t size)
{
    const Areas *areas = areas_current();
    uintptr_t start = LOW_START;

    for (size_t i = 0;
         i < areas->count && areas->mapped[i].start < start + size; i++) {
        start = MAX(start, areas->mapped[i].end);
    }
    if (start + size > 2 * LOW_START) {
        user_fail(ENOMEM);
    }
    return start;
}

/* Returns true if RLIMIT_AS forbids to replace a range by @new_size bytes. */
static bool
exceeds_limit(uintptr_t start, size_t size, size_t new_size)
{
    rlim_t limit = thread_current->process->limits[RLIMIT_AS].rlim_cur;

    return limit != RLIM_INFINITY &&
           areas_size_outside(areas_current(), start, size) + new_size > limit;
}

/* Returns true if RLIMIT_DATA forbids @size more bytes of private data. */
static bool
exceeds_data_limit(size_t size)
{
    rlim_t limit = thread_current->process->limits[RLIMIT_DATA].rlim_cur;
    const Mappings *all = &areas_current()->mappings;

    for (size_t i = 0; limit != RLIM_INFINITY && i < all->count; i++) {
        const Mapping *one = &all->items[i];

        if (!one->shared && (one->protection & PROT_WRITE) &&
            one->end <= AREAS_TOP) {
            size += one->end - one->start;
        }
    }
    return size > limit;
}

/* Returns the file that mmap() is to map, or NULL for anonymous memory. */
static File *
file_to_map(int fd, int flags)
{
    File *file = flags & MAP_ANONYMOUS ? NULL : descriptor_get(fd);
    const Inode *inode = file != NULL ? opened_inode(file) : NULL;

    return inode != NULL && inode->device == OPENED_ZERO ? NULL : file;
}

/* Returns the real descriptor that has the content of @file. */
static int
content(File *file, bool shared, int protection)
{
    bool writes = shared && (protection & PROT_WRITE);
    int mode = file->flags & O_ACCMODE;

    if (mode == O_WRONLY || (writes && mode != O_RDWR)) {
        return -EACCES;
    }
    if (writes && is_sealed(file)) {
        return -EPERM;
    }
    return file->kind->map != NULL ? file->kind->map(file) : -ENODEV;
}

/* Anonymous shared memory. As a file it identifies futexes, and is part of
 * snapshots. */
typedef struct Anonymous {
    File file;
    int real;
} Anonymous;

static void
anonymous_free(File *file)
{
    real_file_close(((Anonymous *)file)->real);
    base_free(file);
}

static Anonymous *
anonymous_new(size_t size)
{
    static const FileKind kind = {.name = "dev/zero", .free = anonymous_free};
    long real = real_file_new(size);
    Anonymous *memory;

    if (real < 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses shared memory (errno %ld)", -real);
    }
    memory = (Anonymous *)descriptor_hold(
        descriptor_file(&kind, sizeof *memory, O_RDWR));
    memory->real = (int)real;
    return memory;
}

/* Notes a shared mapping that shows @file from @offset on. */
static void
attach(uintptr_t start, size_t size, int protection, File *file,
       uint64_t offset)
{
    AreasAttachment model = {.start = start,
                             .end = start + size,
                             .origin = start - offset,
                             .file = file,
                             .inode = opened_inode(file),
                             .protection = protection};

    store_watch_protect(&model);
    areas_attach(areas_current(), &model);
}

/* Returns false if a program is likely to touch little of a private mapping. */
static bool
is_heap(size_t size, int protection, int flags)
{
    bool is_reserve =
        (flags & MAP_NORESERVE) || size >= machine_facts.memory / 4;

    return !(flags & (MAP_STACK | MAP_GROWSDOWN)) &&
           !(is_reserve && (protection & PROT_WRITE));
}

long
sys_mmap(char *address, size_t size, int protection, int flags, int fd,
         off_t offset)
{
    bool shared = (flags & MAP_TYPE) != MAP_PRIVATE;
    uintptr_t start = (uintptr_t)address;
    File *file = file_to_map(fd, flags);
    Anonymous *anonymous = NULL;
    int real = -1;
    long result;

    if (size == 0 || (flags & MAP_TYPE) == 0) {
        return -EINVAL;
    }
    if ((flags & MAP_HUGETLB) || (file != NULL && (flags & MAP_SYNC))) {
        return flags & MAP_HUGETLB ? -ENOMEM : -EOPNOTSUPP;
    }
    /* This may wait for the disk, so it comes before the choice of a place. */
    if (file != NULL && (real = content(file, shared, protection)) < 0) {
        return real;
    }
    if (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) {
        size = pages(address, size, ENOMEM);
    } else {
        size = pages(NULL, size, ENOMEM);
        start = flags & MAP_32BIT ? place_low(size)
                                  : place(start & ~(BASE_PAGE - 1), size);
    }
    if ((flags & MAP_FIXED_NOREPLACE) &&
        !areas_are_free(areas_current(), start, size)) {
        return -EEXIST;
    }
    if (start < LOWEST || exceeds_limit(start, size, size) ||
        (!shared && (protection & PROT_WRITE) && !(flags & MAP_FIXED) &&
         exceeds_data_limit(size))) {
        return start < LOWEST ? -EPERM : -ENOMEM;
    }
    call_site_avoid(start, size);
    if (shared && file == NULL) {
        anonymous = anonymous_new(size);
        offset = (off_t)((size_t)offset % BASE_PAGE);
    }
    result = real_file_map(start, size, protection, shared,
                           anonymous != NULL ? anonymous->real : real, offset);
    if (result >= 0) {
        if ((flags & MAP_POPULATE) && (protection & PROT_WRITE) &&
            file == NULL) {
            memory_limit_populate(start, size);
        }
        areas_mark(areas_current(), start, size, true);
        mappings_add(&areas_current()->mappings,
                     (Mapping){start, start + size, protection, shared,
                               file != NULL ? opened_inode(file) : NULL,
                               (uint64_t)offset,
                               !shared && file == NULL &&
                                   is_heap(size, protection, flags)});
        if (shared) {
            attach(start, size, protection, file ?: &anonymous->file,
                   (uint64_t)offset);
        }
        code_watch_map(start, size, protection, shared, real, offset);
    }
    if (result >= 0 &&
        ((flags & MAP_LOCKED) || areas_current()->locks_future) &&
        sys_mlock((char *)start, size) != 0) {
        sys_munmap((char *)start, size);
        return -EAGAIN;
    }
    return result;
}

long
sys_munmap(char *address, size_t size)
{
    long result;

    size = pages(address, size, EINVAL);
    if (size >= PEAK_STEP) {
        machine_facts_peak(thread_current->process);
    }
    call_site_avoid((uintptr_t)address, size);
    result = real_file_granted(REAL(munmap, address, size));
    if (result == 0) {
        areas_mark(areas_current(), (uintptr_t)address, size, false);
        mappings_remove(&areas_current()->mappings, (uintptr_t)address,
                        (uintptr_t)address + size);
    }
    return result;
}

long
sys_mremap(char *address, size_t size, size_t new_size, int flags, char *to)
{
    uintptr_t start = (uintptr_t)address;
    unsigned sets;
    AreasAttachment moved = {0};
    long result;

    size = pages(address, size, EFAULT);
    new_size = pages(flags & MREMAP_FIXED ? to : NULL, new_size, ENOMEM);
    if ((flags & ~(MREMAP_MAYMOVE | MREMAP_FIXED)) != 0 || size == 0) {
        return refusal_error(EINVAL,
                             "mremap() of %zu bytes with the flags 0x%x", size,
                             (unsigned)flags);
    }
    if ((flags & MREMAP_FIXED) && (uintptr_t)to < LOWEST) {
        return -EPERM;
    }
    if (new_size > size && exceeds_limit(start, size, new_size)) {
        return -ENOMEM;
    }
    for (EACH_ATTACHMENT(start, start + size)) {
        store_watch_protect(one); /* so that it is one real mapping again */
        if (one->start <= start) {
            moved = *one;
            descriptor_hold(descriptor_ref(moved.file));
        }
    }
    call_site_avoid(start, MAX(size, new_size));
    sets = code_watch_before_move(start, size);
    if (flags & MREMAP_FIXED) {
        call_site_avoid((uintptr_t)to, new_size);
        result = REAL(mremap, start, size, new_size, flags, to);
    } else if (new_size <= size ||
               areas_are_free(areas_current(), start + size, new_size - size)) {
        result = REAL(mremap, start, size, new_size, 0);
    } else if (flags & MREMAP_MAYMOVE) {
        to = (char *)place(0, new_size);
        call_site_avoid((uintptr_t)to, new_size);
        result = REAL(mremap, start, size, new_size,
                      MREMAP_MAYMOVE | MREMAP_FIXED, to);
    } else {
        return -ENOMEM;
    }
    if (real_file_granted(result) >= 0) {
        mappings_move(&areas_current()->mappings, start, size,
                      (uintptr_t)result, new_size);
    }
    if (result == (long)start && new_size < size) {
        areas_mark(areas_current(), start + new_size, size - new_size, false);
    } else if (result >= 0) {
        areas_mark(areas_current(), start, size, false);
        areas_mark(areas_current(), (uintptr_t)result, new_size, true);
        code_watch_after_move((uintptr_t)result, new_size, sets);
        if (moved.file != NULL) {
            attach((uintptr_t)result, new_size, moved.protection, moved.file,
                   start - moved.origin);
        }
    }
    return result;
}

static bool
may_write(const AreasAttachment *attachment)
{
    return (attachment->file->flags & O_ACCMODE) == O_RDWR &&
           !is_sealed(attachment->file);
}

long
sys_mprotect(char *address, size_t size, int protection)
{
    uintptr_t start = (uintptr_t)address;
    long result;

    size = pages(address, size, ENOMEM);
    /* The first stack does not grow: all of it is mapped. */
    protection &= ~PROT_GROWSDOWN;
    for (EACH_ATTACHMENT(start, start + size)) {
        if ((protection & PROT_WRITE) && !may_write(one)) {
            return -EACCES;
        }
    }
    call_site_avoid(start, size);
    result = REAL(mprotect, address, size, protection);
    if (areas_are_mapped(areas_current(), start, size)) {
        real_file_granted(result);
    }
    if (result == 0) {
        mappings_protect(&areas_current()->mappings, start, start + size,
                         protection);
        code_watch_protect(start, size, protection);
    }
    areas_split(areas_current(), start, start + size);
    for (EACH_ATTACHMENT(start, start + size)) {
        /* Linux changes the pages up to the first that is not mapped. */
        if (result != -EINVAL &&
            areas_are_mapped(areas_current(), start, one->end - start)) {
            one->protection = protection;
            store_watch_protect(one);
        }
    }
    areas_join(areas_current());
    return result;
}

long
sys_msync(void *address, size_t size, int flags)
{
    uintptr_t at = (uintptr_t)address, end = at + pages(address, size, ENOMEM);
    bool mapped = areas_are_mapped(areas_current(), at, end - at);
    const AreasAttachment *one;
    long error = 0;

    if ((flags & ~(MS_ASYNC | MS_SYNC | MS_INVALIDATE)) != 0 ||
        (flags & ~MS_INVALIDATE) == (MS_ASYNC | MS_SYNC)) {
        return -EINVAL;
    }
    /* Another thread may unmap an attachment during its sync. */
    while ((flags & MS_SYNC) && error == 0 &&
           (one = areas_attachment(areas_current(), at, end)) != NULL) {
        uint64_t offset = MAX(at, one->start) - one->origin;

        at = MIN(end, one->end);
        if (one->inode != NULL && may_write(one)) {
            descriptor_hold(descriptor_ref(one->file));
            error = opened_sync((Opened *)one->file, offset, at - one->origin,
                                true);
            descriptor_release(thread_current);
        }
    }
    return error != 0 || mapped ? error : -ENOMEM;
}

/* For MADV_REMOVE. The disk must learn of a hole in one of its files. */
static long
punch_holes(uintptr_t start, uintptr_t end)
{
    for (EACH_ATTACHMENT(start, end)) {
        uintptr_t from = MAX(start, one->start);
        long error = may_write(one)
                         ? REAL(madvise, start, from - start, MADV_REMOVE)
                         : -EACCES;

        if (error != 0) {
            return error;
        }
        if (one->inode != NULL) {
            start = MIN(end, one->end);
            content_zero(one->inode, from - one->origin, start - one->origin,
                         true);
        }
    }
    return REAL(madvise, start, end - start, MADV_REMOVE);
}

/* The real Linux only judges the advice, since a snapshot forks, too. */
static long
advise_wipe(uintptr_t start, size_t size, int advice)
{
    long error = REAL(madvise, start, size, advice);

    REAL(madvise, start, size, MADV_KEEPONFORK);
    if (error == 0 && size > 0) {
        areas_change_set(areas_current(), AREAS_WIPED, start, size,
                         advice == MADV_WIPEONFORK);
    }
    return error;
}

long
sys_madvise(char *address, size_t size, int advice)
{
    uintptr_t start = (uintptr_t)address;
    bool drops = advice == MADV_FREE || advice == MADV_DONTNEED ||
                 advice == MADV_REMOVE || advice == MADV_COLD ||
                 advice == MADV_PAGEOUT;

    size = pages(address, size, ENOMEM);
    if ((unsigned)advice > MADV_DONTNEED_LOCKED ||
        (advice > MADV_DONTNEED && advice < MADV_FREE) ||
        (drops && areas_meet_set(areas_current(), AREAS_LOCKED, start, size))) {
        return -EINVAL;
    }
    switch (advice) {
    case MADV_DONTNEED_LOCKED:
    case MADV_FREE: /* else the content would depend on the machine's load */
    case MADV_DONTNEED:
        call_site_avoid(start, size);
        code_watch_discard((uintptr_t)address, size);
        return REAL(madvise, address, size, MADV_DONTNEED);
    case MADV_REMOVE:
        return punch_holes((uintptr_t)address, (uintptr_t)address + size);
    case MADV_WIPEONFORK:
    case MADV_KEEPONFORK:
        return advise_wipe(start, size, advice);
    default:
        if (!areas_are_mapped(areas_current(), start, size)) {
            return -ENOMEM;
        }
        if (size > 0 && (advice == MADV_DONTFORK || advice == MADV_DOFORK)) {
            areas_change_set(areas_current(), AREAS_NOT_FORKED, start, size,
                             advice == MADV_DONTFORK);
        }
        return 0; /* other advice changes only the speed */
    }
}

long
sys_mincore(char *address, size_t size, uint8_t *out)
{
    size = pages(address, size, ENOMEM);
    for (size_t at = 0; at < size; at += BASE_PAGE) {
        if (areas_are_free(areas_current(), (uintptr_t)address + at,
                           BASE_PAGE)) {
            return -ENOMEM;
        }
        USER_PUT(out + at / BASE_PAGE, 1);
    }
    return 0;
}

long
sys_brk(char *end)
{
    Areas *areas = areas_current();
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
