/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes and attributes of files, mappings, devices and named pipes. */
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

static char buffer[100];

static struct stat
facts(int fd)
{
    struct stat out = {0};

    fstat(fd, &out);
    return out;
}

static void
dump(int fd)
{
    ssize_t size = pread(fd, buffer, sizeof buffer, 0);

    for (ssize_t i = 0; i < size; i++) {
        putchar(buffer[i] != 0 ? buffer[i] : '.');
    }
    SHOW(size);
}

static void
bytes(int fd)
{
    struct iovec parts[] = {{"12", 2}, {"", 0}, {"345", 3}};
    int appends = open("file", O_WRONLY | O_APPEND | O_DSYNC);
    int reads = open("file", O_RDONLY);

    SHOW(writev(fd, parts, 3));
    SHOW(pwrite(fd, "x", 1, 8));
    SHOW(lseek(fd, 0, SEEK_CUR));
    SHOW(pwrite(appends, "y", 1, 0));
    SHOW(write(appends, "z", 1) + lseek(appends, 0, SEEK_CUR));
    dump(fd);
    SHOW(read(appends, buffer, 1));
    SHOW(write(reads, "x", 1));
    SHOW(read(reads, (void *)facts(99).st_size, 1));
    SHOW(lseek(fd, -1, SEEK_SET));
    SHOW(lseek(fd, 0, 9));
    SHOW(lseek(fd, 11, SEEK_DATA));
    SHOW(lseek(fd, 0, SEEK_HOLE));
    SHOW(lseek(fd, 5, SEEK_END));
    SHOW(read(fd, buffer, 1) + write(fd, "", 0) + facts(fd).st_size);
    SHOW(ftruncate(fd, 3) + truncate("file", 6));
    dump(fd);
    SHOW(mprotect(mmap(NULL, 1, PROT_READ, MAP_SHARED, reads, 0), 1,
                  PROT_WRITE));
    SHOW(ftruncate(reads, 0));
    SHOW(ftruncate(fd, -1));
    SHOW(ftruncate(1, 0));
    SHOW(truncate(".", 0));
    SHOW(fallocate(fd, 0, 0, 0));
    SHOW(fallocate(reads, 0, 0, 1));
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE, 0, 1));
    SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 99) + fallocate(fd, 0, 7, 2));
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 1, 1));
    dump(fd);
    SHOW(fsync(reads) + fdatasync(fd) + fsync(open(".", O_RDONLY)));
    SHOW(fsync(1));
    SHOW(fsync(open("file", O_PATH)));
    SHOW(posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED));
    SHOW(posix_fadvise(1, 0, 0, POSIX_FADV_DONTNEED));
    SHOW(close(open("file", O_WRONLY | O_TRUNC)) + facts(fd).st_size);
}

static void
attributes(int fd)
{
    struct timespec times[] = {{5, 0}, {7, 0}};

    SHOW(facts(fd).st_mode & 07777);
    SHOW(access("file", X_OK));
    SHOW(access("file", 8));
    SHOW(chmod("file", 0710) + (facts(fd).st_mode & 07777));
    SHOW(access("file", R_OK | W_OK | X_OK));
    SHOW(fchown(fd, getuid(), (gid_t)-1));
    SHOW(facts(fd).st_uid == getuid());
    SHOW(futimens(fd, times) + facts(fd).st_mtime);
    times[0].tv_sec = 6;
    times[1].tv_nsec = UTIME_OMIT;
    SHOW(utimensat(AT_FDCWD, "file", times, 0) + facts(fd).st_atime);
    SHOW(facts(fd).st_mtime);
    times[1].tv_nsec = 1000000000;
    SHOW(futimens(fd, times));
    SHOW(write(fd, "x", 1) + (facts(fd).st_mtime > 7));
    SHOW(unlink("file") + (long)facts(fd).st_nlink);
}

static void
mappings(int fd)
{
    char *far, *near;

    SHOW(ftruncate(fd, 0) + ftruncate(fd, 4));
    far = mmap(NULL, (size_t)10 << 30, PROT_READ, MAP_SHARED, fd, 0);
    near = mmap(NULL, 4, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    near[1] = 'm';
    SHOW(msync(near, 4, MS_SYNC));
    SHOW(msync(near + 1, 1, MS_SYNC));
    SHOW(msync(near, 4, MS_SYNC | MS_ASYNC));
    SHOW(pread(fd, near + 2, 1, 1));
    SHOW(mprotect(near, 4, PROT_READ) + pread(fd, near, 1, 1));
    SHOW(munmap(near, 4) + msync(near, 4, MS_SYNC));
    dump(fd);
    SHOW(pwrite(fd, "p", 1, 9000) + close(fd));
    SHOW(far[1] + far[9000]);
}

static void
devices(void)
{
    int null = open("/dev/null", O_RDWR), zero = open("/dev/zero", O_RDONLY);

    SHOW(read(null, buffer, 9) + write(null, "abc", 3));
    SHOW(lseek(null, 5, SEEK_SET));
    SHOW(fsync(null));
    SHOW(facts(null).st_rdev);
    SHOW(isatty(null));
    SHOW(read(zero, buffer, 9) + buffer[1]);
    SHOW(write(open("/dev/full", O_WRONLY), "x", 1));
    SHOW(read(open("/dev/urandom", O_RDONLY), buffer, 33));
}

static int
events(int fd)
{
    struct pollfd one = {fd, POLLIN | POLLOUT, 0};

    poll(&one, 1, 0);
    return one.revents;
}

static void
named_pipes(void)
{
    int reader, writer, other;

    signal(SIGPIPE, SIG_IGN);
    SHOW(mkfifo("pipe", 0600));
    SHOW(open("pipe", O_WRONLY | O_NONBLOCK));
    reader = open("pipe", O_RDONLY | O_NONBLOCK);
    SHOW(events(reader) + read(reader, buffer, 1));
    writer = open("pipe", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    other = open("pipe", O_RDWR);
    SHOW(facts(other).st_mode);
    SHOW(write(writer, "ab", 2) + write(other, "c", 1));
    SHOW(events(other));
    SHOW(close(other) + read(reader, buffer, 9));
    SHOW(read(reader, buffer, 9));
    SHOW(close(writer) + events(reader));
    writer = open("pipe", O_WRONLY);
    SHOW(write(writer, "lost", 4) + close(reader));
    SHOW(write(writer, "x", 1));
    close(writer);
    if (fork() == 0) {
        _exit(write(open("pipe", O_WRONLY), "child", 5) != 5);
    }
    reader = open("pipe", O_RDONLY);
    SHOW(read(reader, buffer, 9));
    SHOW(read(reader, buffer, 9));
    wait(NULL);
}

int
main(void)
{
    int fd;

    umask(027);
    SHOW(umask(022));
    fd = open("file", O_CREAT | O_RDWR, 0666);
    bytes(fd);
    attributes(fd);
    mappings(fd);
    mappings(memfd_create("memory", 0));
    devices();
    named_pipes();
    return 0;
}
