/* SPDX-License-Identifier: Apache-2.0 */
/* A file is copied before its first change. The table of files is in the heap,
 * so undoing a recording brings back the table of the enclosing one. */
#include "sim/linux/base/real_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "sim/linux/base/border.h"
#include "sim/linux/base/real.h"

typedef struct RealFile {
    bool open;      /* for the kernel */
    bool of_host;   /* it never changes */
    bool held;      /* a snapshot needs it, so it really stays open */
    bool shared;    /* was mapped so; it can change without a call */
    bool privately; /* was mapped so */
    bool copied;    /* in this recording */
    int copy;
} RealFile;

/* Not zero at first, because only initialised variables keep their values when
 * they become shared. */
static int own[REAL_FILE_OWN_COUNT] = {-1, -1};
static RealFile *files; /* by descriptor */
static size_t file_count;

static long
memory_file(uint64_t size)
{
    long fd = REAL(memfd_create, "file", MFD_CLOEXEC);
    long error = fd < 0 ? 0 : REAL(ftruncate, fd, size);

    if (error != 0) {
        REAL(close, fd);
    }
    return error ?: fd;
}

long
real_file_new_own(RealFileOwn which, uint64_t size)
{
    return own[which] = (int)memory_file(size);
}

static void
add(int fd, bool of_host)
{
    while (file_count <= (size_t)fd) {
        files = base_resize(files, (file_count + 1) * sizeof *files);
        files[file_count++] = (RealFile){0};
    }
    assert(!files[fd].open && !files[fd].held);
    files[fd] = (RealFile){.open = true, .of_host = of_host};
}

long
real_file_new(uint64_t size)
{
    long fd = memory_file(size);

    if (fd >= 0) {
        add((int)fd, false);
    }
    return fd;
}

void
real_file_adopt(int fd)
{
    add(fd, true);
}

static RealFile *
find(int fd)
{
    assert((size_t)fd < file_count && files[fd].open);
    return &files[fd];
}

void
real_file_close(int fd)
{
    find(fd)->open = false;
    if (!files[fd].held) {
        REAL(close, fd);
    }
}

/* Makes @to equal to @from, in place and with the same holes. */
static void
copy(int from, int to)
{
    long size = real_need(REAL(lseek, from, 0, SEEK_END)), bytes;

    real_need(REAL(ftruncate, to, size));
    if (size == 0) {
        return;
    }
    bytes = real_need(REAL(mmap, NULL, size, PROT_READ, MAP_SHARED, from, 0));
    for (long at = 0; at < size;) {
        long start = REAL(lseek, from, at, SEEK_DATA);
        long end = start < 0 ? size : REAL(lseek, from, start, SEEK_HOLE);

        start = start < 0 ? (long)base_page_up((uintptr_t)size) : start;
        if (start > at) {
            real_need(REAL(fallocate, to,
                           FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at,
                           start - at));
        }
        for (at = start; at < end;) {
            at += real_need(REAL(pwrite64, to, bytes + at, end - at, at));
        }
    }
    REAL(munmap, bytes, size);
}

static int
copy_of(int fd)
{
    int result = (int)real_need(memory_file(0));

    copy(fd, result);
    return result;
}

int
real_file_changing(int fd)
{
    RealFile *file = find(fd);

    assert(!file->of_host);
    if (file->held && !file->copied) {
        file->copy = copy_of(fd);
        file->copied = true;
    }
    return fd;
}

long
real_file_resize(int fd, uint64_t size)
{
    const RealFile *file = find(fd);

    /* Linux then drops even the private pages of parked processes. */
    if (file->held && file->privately &&
        (long)size < REAL(lseek, fd, 0, SEEK_END)) {
        BORDER_MAILBOX->snapshots_spoiled = true;
    }
    return REAL(ftruncate, real_file_changing(fd), size);
}

void
real_file_mapping(int fd, bool shared)
{
    RealFile *file = find(fd);

    if (shared && !file->of_host) {
        real_file_changing(fd);
        file->shared = true;
    }
    file->privately |= !shared;
}

/* Without a reserve, the machine's free memory decides nothing. */
long
real_file_map(uintptr_t start, size_t size, int protection, bool shared, int fd,
              off_t offset)
{
    long result;

    if (fd >= 0) {
        real_file_mapping(fd, shared);
    }
    result = REAL(mmap, start, size, protection,
                  (shared ? MAP_SHARED : MAP_PRIVATE) |
                      (fd < 0 ? MAP_ANONYMOUS : 0) | MAP_FIXED | MAP_NORESERVE,
                  fd, offset);
    if (result == -EPERM && fd >= 0 && (protection & PROT_EXEC)) {
        char link[32], path[256] = "";

        base_format(link, sizeof link, "/proc/self/fd/%d", fd);
        REAL(readlinkat, AT_FDCWD, link, path, sizeof path - 1);
        border_defeat(
            MAILBOX_DEFEAT_LIMIT, 0,
            "a file system that is mounted noexec has its program %s; "
            "move the program, or for an image set XDG_CACHE_HOME",
            path);
    }
    return result;
}

RealFileUndo
real_file_record(void)
{
    RealFileUndo undo;

    for (RealFileOwn i = 0; i < REAL_FILE_OWN_COUNT; i++) {
        undo.copies[i] = copy_of(own[i]);
    }
    for (size_t fd = 0; fd < file_count; fd++) {
        files[fd].held |= files[fd].open;
        files[fd].copied = false;
        if (files[fd].open && files[fd].shared) {
            real_file_changing((int)fd);
        }
    }
    return undo;
}

static void
put_back(int saved, int fd)
{
    copy(saved, fd);
    REAL(close, saved);
}

void
real_file_undo(RealFileUndo undo)
{
    for (size_t fd = 0; fd < file_count; fd++) {
        if (files[fd].copied) {
            put_back(files[fd].copy, (int)fd);
        } else if (files[fd].open && !files[fd].held) {
            REAL(close, fd);
        }
    }
    for (RealFileOwn i = 0; i < REAL_FILE_OWN_COUNT; i++) {
        put_back(undo.copies[i], own[i]);
    }
}
