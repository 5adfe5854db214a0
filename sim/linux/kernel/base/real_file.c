/* SPDX-License-Identifier: Apache-2.0 */
/* A page is saved before its first change. Shared memory changes without
 * notice, so all of it is saved once, and put back after each future. The table
 * of files is in the heap, and so is put back with it. */
#include "sim/linux/kernel/base/real_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/disk/disk_names.h"
#include "sim/linux/kernel/base/border.h"
#include "sim/linux/kernel/base/extents.h"
#include "sim/linux/kernel/base/real.h"

#define CHUNK DISK_NAMES_CHUNK

typedef struct RealFile {
    bool open;      /* for the kernel */
    bool of_host;   /* it never changes */
    bool held;      /* a snapshot needs it, so it really stays open */
    bool shared;    /* was mapped so; it can change without a call */
    bool privately; /* was mapped so */
    bool copied;    /* in this recording */
    int copy;       /* has the old size, and the pages in `saved` */
    uint64_t old_size;
    Extents saved, lent;
} RealFile;

typedef struct RealFileRecording {
    int copies[REAL_FILE_OWN_COUNT]; /* of the kernel's own files */
    RealFileUndo enclosing;
    RealFile *outer; /* the table of the enclosing recording */
} RealFileRecording;

/* Not zero at first, because only initialised variables keep their values when
 * they become shared. */
static int own[REAL_FILE_OWN_COUNT] = {-1, -1};
uint64_t real_file_limit = UINT64_MAX;
static RealFile *files; /* by descriptor */
static size_t file_count;
static RealFileUndo innermost;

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
        base_free(files[fd].lent.edges);
    }
}

bool
real_file_should_close(int fd)
{
    const RealFile *file = find(fd);

    return (uint64_t)fd >= real_file_limit / 2 && !file->held &&
           !file->shared && !file->privately && file->lent.bytes == 0;
}

static long
size_of(int fd)
{
    return real_need(REAL(lseek, fd, 0, SEEK_END));
}

/* Makes @to equal to @from in the pages from @first to @last, with the same
 * holes. Unless it @restores, @to is empty there. To map and compare the pages
 * would take longer than to copy all. */
static void
copy(int from, int to, long first, long last, bool restores)
{
    long size = last - first;

    for (long at = first; at < last;) {
        long start = REAL(lseek, from, at, SEEK_DATA), end;

        start = (long)MIN((uintptr_t)start, base_page_up((uintptr_t)last));
        /* The search for a hole may go through the whole file. */
        end = start < last && size > (long)CHUNK
                  ? REAL(lseek, from, start, SEEK_HOLE)
                  : start + (long)BASE_PAGE;
        end = MIN(end, last);
        if (restores && start > at) {
            real_need(REAL(fallocate, to,
                           FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at,
                           start - at));
        }
        REAL(lseek, to, start, SEEK_SET);
        for (at = start; at < end;) {
            long sent = real_need(REAL(sendfile, to, from, &at, end - at));

            assert(sent > 0);
        }
    }
}

/* Saves the unsaved pages of a range, or @restores the saved ones. */
static void
copy_pages(int fd, uint64_t start, uint64_t end, bool restores)
{
    const RealFile *file = &files[fd];

    end = MIN(base_page_up(end), file->old_size);
    start -= start % BASE_PAGE;
    while ((start = extents_next(&file->saved, start, restores)) < end) {
        uint64_t next = MIN(extents_next(&file->saved, start, !restores), end);

        copy(restores ? file->copy : fd, restores ? fd : file->copy,
             (long)start, (long)next, restores);
        start = next;
    }
}

static void
tell_disk(MailboxRequest request, int fd, uint64_t offset, uint64_t number)
{
    struct stat facts = {0};

    assert(offset % CHUNK == 0);
    real_need(REAL(newfstatat, fd, "", &facts, AT_EMPTY_PATH));
    BORDER_MAILBOX->loan =
        (MailboxLoan){(int)REAL(getpid, 0), fd, facts.st_ino, offset, number};
    border_request(request);
    extents_set(&files[fd].lent, offset, offset + CHUNK,
                request == MAILBOX_REQUEST_LEND);
}

/* A held file is undone as soon as its kernel ends, when the disk still needs
 * the bytes. */
void
real_file_lend(int fd, uint64_t offset, uint64_t number)
{
    if (!find(fd)->held && !files[fd].shared) {
        tell_disk(MAILBOX_REQUEST_LEND, fd, offset, number);
    }
}

int
real_file_changing(int fd, uint64_t start, uint64_t end)
{
    RealFile *file = find(fd);
    uint64_t at;

    assert(!file->of_host);
    while ((at = extents_next(&file->lent, start, true)) < end) {
        tell_disk(MAILBOX_REQUEST_RECALL, fd, at - at % CHUNK, 0);
    }
    if (file->held && !file->copied) {
        file->old_size = (uint64_t)size_of(fd);
        file->copy = (int)real_need(memory_file(file->old_size));
        file->copied = true;
    }
    if (file->held && start < MIN(end, file->old_size)) {
        copy_pages(fd, start, end, false);
        extents_set(&file->saved, start, end, true);
    }
    return fd;
}

long
real_file_resize(int fd, uint64_t size)
{
    const RealFile *file = find(fd);

    /* Linux then drops even the private pages of parked processes. */
    if (file->held && file->privately && (long)size < size_of(fd)) {
        BORDER_MAILBOX->snapshots_spoiled = true;
    }
    return REAL(ftruncate, real_file_changing(fd, size, EXTENTS_END), size);
}

void
real_file_mapping(int fd, bool shared)
{
    RealFile *file = find(fd);

    if (shared && !file->of_host) {
        real_file_changing(fd, 0, EXTENTS_END);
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
    return real_file_granted(result);
}

long
real_file_granted(long result)
{
    if (result == -ENOMEM || result == -EPERM || result == -EACCES) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0, "the machine refuses %s",
                      result == -ENOMEM
                          ? "more memory or mappings; check `ulimit -v`, "
                            "`ulimit -d`, vm.overcommit_memory and "
                            "vm.max_map_count"
                          : "a mapping; allow memory that is both writable "
                            "and executable");
    }
    return result;
}

RealFileUndo
real_file_record(void)
{
    RealFileUndo undo = base_new(RealFileRecording);

    *undo = (RealFileRecording){.enclosing = innermost, .outer = files};
    innermost = undo;
    files = base_alloc(file_count * sizeof *files);
    for (size_t fd = 0; fd < file_count; fd++) {
        files[fd] = undo->outer[fd];
        files[fd].held |= files[fd].open;
        files[fd].copied = false;
        files[fd].saved = (Extents){0};
        if (files[fd].open && files[fd].shared) {
            real_file_changing((int)fd, 0, EXTENTS_END);
        }
    }
    for (RealFileOwn i = 0; i < REAL_FILE_OWN_COUNT; i++) {
        undo->copies[i] =
            (int)real_need(memory_file((uint64_t)size_of(own[i])));
    }
    for (RealFileOwn i = 0; i < REAL_FILE_OWN_COUNT; i++) {
        copy(own[i], undo->copies[i], 0, size_of(own[i]), false);
    }
    return undo;
}

void
real_file_reset(RealFileUndo undo)
{
    while (innermost != undo) {
        assert(innermost != NULL);
        real_file_undo(innermost);
    }
    for (size_t fd = 0; fd < file_count; fd++) {
        if (files[fd].copied) {
            real_need(REAL(ftruncate, fd, files[fd].old_size));
            copy_pages((int)fd, 0, EXTENTS_END, true);
            if (!undo->outer[fd].shared) {
                REAL(close, files[fd].copy);
            }
        } else if (files[fd].open && !files[fd].held) {
            REAL(close, fd);
        }
    }
    for (RealFileOwn i = 0; i < REAL_FILE_OWN_COUNT; i++) {
        long size = size_of(undo->copies[i]);

        real_need(REAL(ftruncate, own[i], size));
        copy(undo->copies[i], own[i], 0, size, true);
    }
}

void
real_file_undo(RealFileUndo undo)
{
    real_file_reset(undo);
    for (size_t fd = 0; fd < file_count; fd++) {
        if (files[fd].copied) {
            REAL(close, files[fd].copy);
            base_free(files[fd].saved.edges);
        }
    }
    for (RealFileOwn i = 0; i < REAL_FILE_OWN_COUNT; i++) {
        REAL(close, undo->copies[i]);
    }
    base_free(files);
    files = undo->outer;
    innermost = undo->enclosing;
    base_free(undo);
}
