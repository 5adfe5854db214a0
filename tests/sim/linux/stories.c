/* SPDX-License-Identifier: Apache-2.0 */
/* A probe of the disk, for the simulator and for real ext4. At its first start
 * in a folder it takes the steps that its arguments name, and prints those that
 * fail. At the next, or without arguments, it prints the files a and b. */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#define PAGE     ((size_t)4096)
#define MAP_SIZE ((size_t)512 << 20)
#define WRITABLE (PROT_READ | PROT_WRITE)
#define IS(name) (strcmp(step, name) == 0)

static _Alignas(PAGE) unsigned char buffer[16 * PAGE];

/* A minus: missing. A dot: empty. "<9:x>": nine times x. 0: a zero byte. */
static long
show(const char *name, int flags, const char *end)
{
    int fd = open(name, flags);
    ssize_t size = read(fd, buffer, sizeof buffer);

    if (size <= 0) {
        fputs(fd < 0 ? "-" : size == 0 ? "." : strerrorname_np(errno), stdout);
    }
    for (ssize_t i = 0, count; i<size; i += count> 3 ? count : 1) {
        int byte = buffer[i] == 0 ? '0' : isgraph(buffer[i]) ? buffer[i] : '?';

        for (count = 1; i + count < size && buffer[i + count] == buffer[i];) {
            count++;
        }
        if (count > 3) {
            printf("<%zd:%c>", count, byte);
        } else {
            putchar(byte);
        }
    }
    return fputs(end, stdout);
}

static long
fill(int fd)
{
    static char block[1 << 16];

    while (write(fd, block, sizeof block) > 0) {
    }
    return -1;
}

/* Stores to every second page of the mapping, the first page last. */
static long
scatter(char *mapped, size_t size)
{
    for (; size > 0; size -= 2 * PAGE) {
        mapped[size - 2 * PAGE] = 's';
    }
    return 0;
}

/* Makes another process sync the file. */
static long
sync_in_child(int fd)
{
    if (fork() == 0) {
        _exit(fsync(fd));
    }
    return wait(NULL);
}

/* Submits one operation with @n bytes, and waits for its result. */
static long
submit(int code, size_t n, int fd)
{
    struct iocb block = {.aio_lio_opcode = code,
                         .aio_fildes = fd,
                         .aio_buf = n ? (long)memset(buffer, 'x', n) : 0,
                         .aio_nbytes = n};
    aio_context_t context = 0;
    struct io_event event = {.res = -ENOSYS};

    syscall(SYS_io_setup, 1, &context);
    syscall(SYS_io_submit, context, 1L, (struct iocb *[]){&block});
    syscall(SYS_io_getevents, context, 1L, 1L, &event, NULL);
    errno = (int)-event.res;
    return event.res;
}

/* Gives the open file the name b. */
static long
link_as_b(int fd)
{
    char path[32];

    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    return linkat(AT_FDCWD, path, AT_FDCWD, "b", AT_SYMLINK_FOLLOW);
}

/* @n is the number after a colon in the step: a size or an offset. */
static long
take_on_mapping(const char *step, size_t n, int fd)
{
    static char *mapped;

    if (IS("look") || IS("map")) {
        mapped = mmap(NULL, MAP_SIZE, IS("map") ? WRITABLE : PROT_READ,
                      MAP_SHARED, fd, (off_t)n);
        return IS("map") ? (long)memcpy(mapped, (char[]){'m', 'a', 'p'}, 3)
                         : (long)mapped;
    }
    if (mapped == NULL) {
        abort();
    }
    if (IS("mremap")) {
        mapped = mremap(mapped, MAP_SIZE, 2 * MAP_SIZE, MREMAP_MAYMOVE);
        return (long)mapped;
    }
    return IS("store")         ? (mapped[n] = 's')
           : IS("scatter")     ? scatter(mapped, n)
           : IS("read-into")   ? read(open("a", O_RDONLY), mapped + n, 3)
           : IS("mprotect")    ? mprotect(mapped + n, PAGE, WRITABLE)
           : IS("munmap")      ? munmap(mapped, MAP_SIZE)
           : IS("remove")      ? madvise(mapped + n, PAGE, MADV_REMOVE)
           : IS("msync")       ? msync(mapped + n, 3, MS_SYNC)
           : IS("msync-async") ? msync(mapped + n, 3, MS_ASYNC)
                               : (abort(), 0);
}

static long
take(const char *step, size_t n, int fd)
{
    const struct iovec text = {"new", 3};
    const int punch = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
    const unsigned write_out =
        SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;

    return IS("write")          ? write(fd, "new", 3)
           : IS("x") || IS("y") ? write(fd, memset(buffer, *step, n), n)
           : IS("write-dsync")  ? pwritev2(fd, &text, 1, -1, RWF_DSYNC)
           : IS("copy")         ? copy_file_range(open("a", 0), 0, fd, 0, 3, 0)
           : IS("aio-x")        ? submit(IOCB_CMD_PWRITE, n, fd)
           : IS("aio-fsync")    ? submit(IOCB_CMD_FSYNC, 0, fd)
           : IS("link")         ? link_as_b(fd)
           : IS("seek")         ? lseek(fd, (off_t)n, SEEK_SET)
           : IS("fill")         ? fill(fd)
           : IS("allocate")     ? fallocate(fd, 0, 0, (off_t)n ?: 1)
           : IS("punch")        ? fallocate(fd, punch, (off_t)n, PAGE)
           : IS("truncate")     ? ftruncate(fd, (off_t)n)
           : IS("direct")       ? fcntl(fd, F_SETFL, O_DIRECT)
           : IS("evict")        ? posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED)
           : IS("fsync")        ? fsync(fd)
           : IS("fdatasync")    ? fdatasync(fd)
           : IS("child-fsync")  ? sync_in_child(fd)
           : IS("write-out")    ? sync_file_range(fd, 0, 0, write_out)
           : IS("sync")         ? syncfs(fd)
           : IS("sync-folder")  ? fsync(open(".", O_RDONLY))
           : IS("close")        ? close(fd)
           : IS("rename")       ? rename("b", "a")
           : IS("unlink")       ? unlink("a")
           : IS("unlink-b")     ? unlink("b")
           : IS("show")         ? show("a", O_RDONLY, "\n")
           : IS("show-direct")  ? show("a", O_DIRECT, "\n")
           : IS("tell")         ? puts("done")
           : IS("sleep")        ? (long)sleep(1)
                                : take_on_mapping(step, n, fd);
}

int
main(int count, char **words)
{
    int fd = count > 1 ? open("started", O_CREAT | O_EXCL, 0600) : -1;

    setlinebuf(stdout);
    if (fd < 0) {
        fputs("found ", stdout);
        show("a", O_RDONLY, ",");
        show("b", O_RDONLY, "\n");
        return count > 1 ? pause() : 0;
    }
    syncfs(fd); /* the marker is durable before the story begins */
    for (int i = 1; i < count; i++) {
        char *number = words[i];
        const char *step = strsep(&number, ":");
        int flags = O_RDWR | (strstr(step, "-dsync") ? O_DSYNC : 0);

        if (IS("open") || IS("open-dsync")) {
            fd = open(words[++i], flags);
        } else if (IS("create") || IS("create-dsync")) {
            fd = open(words[++i], flags | O_CREAT | O_TRUNC, 0600);
        } else if (IS("tmpfile")) {
            fd = open(".", O_RDWR | O_TMPFILE, 0600);
        } else if (take(step, strtoul(number ?: "0", NULL, 10), fd) < 0) {
            printf("%s: %s\n", step, strerrorname_np(errno));
        }
    }
    pause();
}
