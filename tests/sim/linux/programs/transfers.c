/* SPDX-License-Identifier: Apache-2.0 */
/* Splicing, asynchronous I/O, holes, seals, and the flags of open files. */
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/openat2.h>
#include <poll.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include "probe.h"

#define MIB ((off_t)1 << 20)

static _Alignas(4096) char buffer[100000];
static struct iovec hello = {"hello", 5}, room = {buffer, 99};
static int p[2], q[2];

/* The real folder may be on overlayfs, which has no O_TMPFILE. */
static int
temporary(void)
{
    int fd = open("file", O_CREAT | O_RDWR, 0600);

    unlink("file");
    return fd;
}

static void
splices(int a, int b)
{
    off_t at = 1;
    int pair[2] = {-1, -1};

    SHOW(pipe(p) ?: pipe(q) ?: socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
    SHOW(splice(p[0], NULL, a, NULL, 9, SPLICE_F_NONBLOCK));
    SHOW(preadv2(p[0], &room, 1, -2, 0));
    SHOW(vmsplice(p[1], &hello, 1, 0));
    SHOW(tee(p[0], q[1], 4, 0));
    SHOW(tee(p[0], p[1], 4, 0));
    SHOW(splice(p[0], &at, a, NULL, 9, 0));
    SHOW(splice(a, NULL, b, NULL, 9, 0));
    SHOW(splice(p[0], NULL, a, NULL, 9, 0));
    SHOW(splice(a, &at, q[1], NULL, 2, 0));
    SHOW(splice(q[0], NULL, pair[0], NULL, 99, 0));
    SHOW(splice(pair[1], NULL, p[1], NULL, 99, 0));
    SHOW(vmsplice(p[0], &room, 1, 0));
    puts(buffer);
    SHOW(write(a, buffer, sizeof buffer));
    SHOW(copy_file_range(a, &at, b, NULL, 70000, 0));
    SHOW(sendfile(b, a, &at, MIB));
    SHOW(at - lseek(b, 0, SEEK_CUR));
    SHOW(copy_file_range(a, &(off_t){0}, a, &(off_t){5}, 9, 0));
    SHOW(copy_file_range(a, NULL, p[1], NULL, 9, 0));
    SHOW(pwritev2(b, &hello, 1, 0, RWF_APPEND | RWF_DSYNC));
    SHOW(pwritev2(b, &hello, 1, 0, 1 << 30));
    SHOW(preadv2(b, &room, 1, -1, 0));
    SHOW(fcntl(q[1], F_SETPIPE_SZ, 5000));
    SHOW(sendfile(q[1], a, &(off_t){0}, MIB));
    SHOW(fcntl(q[1], F_SETPIPE_SZ, 1));
    SHOW(pipe2(q, O_DIRECT) ?: write(q[1], buffer, 5000));
    SHOW(read(q[0], buffer, 9));
    SHOW(read(q[0], buffer, 9999));
}

/* Two processes splice one pipe into a full socket. The first may be killed. */
static void
rival_splices(int first_signal)
{
    int ends[2] = {-1, -1}, pair[2] = {-1, -1}, children[2];
    long extra = 0, count;

    SHOW(pipe(ends) ?: socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
    while ((count = send(pair[0], buffer, 9999, MSG_DONTWAIT)) > 0) {
        extra -= count;
    }
    SHOW(writev(ends[1], &hello, 1));
    close(ends[1]);
    for (int i = 0; i < 2; i++) {
        if ((children[i] = fork()) == 0) {
            _exit(splice(ends[0], NULL, pair[0], NULL, 9, 0) < 0);
        }
        usleep(20000);
    }
    close(pair[0]);
    kill(children[0], first_signal);
    usleep(20000);
    while ((count = read(pair[1], buffer, 9999)) > 0) {
        extra += count;
    }
    SHOW(extra);
}

/* A message that cannot be sent does not keep its file open. */
static void
unsent_file(void)
{
    int ends[2] = {-1, -1}, pair[2] = {-1, -1};
    struct cmsghdr *head = (void *)buffer;
    struct msghdr message = {.msg_iov = &(struct iovec){NULL, 1},
                             .msg_iovlen = 1,
                             .msg_control = head,
                             .msg_controllen = CMSG_LEN(sizeof(int))};

    SHOW(pipe2(ends, O_NONBLOCK) ?: socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
    *head = (struct cmsghdr){message.msg_controllen, SOL_SOCKET, SCM_RIGHTS};
    memcpy(CMSG_DATA(head), &ends[1], sizeof(int));
    SHOW(sendmsg(pair[0], &message, 0));
    SHOW(close(ends[1]) ?: read(ends[0], buffer, 1));
}

static void
asynchronous(unsigned fd)
{
    unsigned counter = eventfd(0, 0), *ring = NULL;
    struct iocb block = {.aio_data = 7,
                         .aio_fildes = fd,
                         .aio_buf = (long)buffer,
                         .aio_nbytes = 4096,
                         .aio_flags = IOCB_FLAG_RESFD,
                         .aio_resfd = counter};
    struct iocb *blocks[] = {&block, &(struct iocb){.aio_fildes = 999}};
    const int codes[] = {IOCB_CMD_PWRITE, IOCB_CMD_PREAD, IOCB_CMD_FDSYNC};
    struct io_event event = {0};
    eventfd_t count;

    fcntl((int)fd, F_SETFL, O_DIRECT);
    SHOW(syscall(SYS_io_setup, 0, &ring));
    SHOW(syscall(SYS_io_setup, 4, &ring) ?: ring[4]);
    for (int i = 0; i < 3; i++) {
        block.aio_lio_opcode = codes[i];
        if (codes[i] == IOCB_CMD_FDSYNC) {
            block.aio_buf = block.aio_nbytes = 0;
        }
        SHOW(syscall(SYS_io_submit, ring, 2L, blocks));
        SHOW(eventfd_read((int)counter, &count) ?: ring[3] - ring[2]);
        SHOW(syscall(SYS_io_getevents, ring, 1L, 1L, &event, NULL));
        SHOW(event.res + event.data + (event.obj == (uintptr_t)&block));
    }
    SHOW(syscall(SYS_io_submit, ring, 1L, blocks + 1));
    block = (struct iocb){.aio_lio_opcode = IOCB_CMD_POLL,
                          .aio_fildes = counter,
                          .aio_buf = POLLIN};
    SHOW(syscall(SYS_io_submit, ring, 1L, blocks));
    SHOW(syscall(SYS_io_cancel, ring, &block, &event));
    SHOW(syscall(SYS_io_getevents, ring, 1L, 1L, &event, NULL));
    SHOW(syscall(SYS_io_submit, ring, 1L, blocks));
    SHOW(syscall(SYS_io_getevents, ring, 1L, 1L, &event,
                 &(struct timespec){0, 9}));
    eventfd_write((int)counter, 1);
    SHOW(syscall(SYS_io_pgetevents, ring, 1L, 1L, &event, NULL, NULL));
    SHOW(event.res);
    SHOW(syscall(SYS_io_destroy, ring));
    SHOW(syscall(SYS_io_destroy, ring));
}

static void
holes(int fd)
{
    struct stat facts;
    char *mapped;

    SHOW(ftruncate(fd, 90000 * MIB) ?: lseek(fd, 0, SEEK_DATA));
    SHOW(pwrite(fd, buffer, 65536, 80000 * MIB));
    SHOW(lseek(fd, 0, SEEK_DATA));
    SHOW(lseek(fd, 80000 * MIB, SEEK_HOLE) / (4 * MIB));
    SHOW(fallocate(fd, 0, 0, 4 * MIB));
    SHOW(fstat(fd, &facts) ?: facts.st_blocks / 8192);
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0,
                   90000 * MIB));
    SHOW(fstat(fd, &facts) ?: facts.st_blocks / 64);
    mapped = mmap(NULL, 1, PROT_WRITE, MAP_SHARED, fd, 70000 * MIB);
    *mapped = 1;
    SHOW(lseek(fd, 0, SEEK_DATA));
    sprintf(buffer, "/proc/self/fd/%d", fd);
    SHOW(linkat(AT_FDCWD, buffer, AT_FDCWD, "named", AT_SYMLINK_FOLLOW));
    SHOW(fstat(open("/dev/shm", O_TMPFILE | O_RDWR, 0600), &facts));
    SHOW(facts.st_nlink + facts.st_mode);
    SHOW(open(".", O_TMPFILE | O_RDONLY, 0));
}

static void
seals(int fd)
{
    char *mapped = mmap(NULL, 1, PROT_WRITE, MAP_SHARED, fd, 0);

    SHOW(fcntl(memfd_create("", 0), F_ADD_SEALS, F_SEAL_GROW));
    SHOW(ftruncate(fd, 3)
             ?: fcntl(fd, F_ADD_SEALS, F_SEAL_GROW | F_SEAL_SHRINK));
    SHOW(ftruncate(fd, 2));
    SHOW(fallocate(fd, 0, 0, 9));
    SHOW(write(fd, "abcd", 4));
    SHOW(write(fd, "a", 1));
    SHOW(fcntl(fd, F_ADD_SEALS, F_SEAL_WRITE));
    SHOW(munmap(mapped, 1)
             ?: fcntl(fd, F_ADD_SEALS, F_SEAL_WRITE | F_SEAL_SEAL));
    SHOW(write(fd, "a", 1));
    SHOW(mmap(NULL, 1, PROT_WRITE, MAP_SHARED, fd, 0));
    SHOW(fcntl(fd, F_GET_SEALS));
}

static void
signals(int fd)
{
    siginfo_t info;
    sigset_t all;

    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, NULL);
    SHOW(fcntl(fd, F_GETFL));
    SHOW(fcntl(p[0], F_SETOWN, getpid()) ?: fcntl(p[0], F_GETOWN) - getpid());
    SHOW(fcntl(p[0], F_SETSIG, SIGRTMIN) ?: fcntl(p[0], F_SETFL, O_ASYNC));
    sprintf(buffer, "/proc/self/fd/%d", p[0]);
    SHOW(write(open(buffer, O_WRONLY), "x", 1));
    SHOW(sigwaitinfo(&all, &info));
    printf("%d %ld %d\n", info.si_code, info.si_band, info.si_fd - p[0]);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){3, 3});
    SHOW(write(fd, "abcd", 4));
    SHOW(write(fd, "d", 1));
    SHOW(ftruncate(fd, 4));
    SHOW(sigwaitinfo(&all, NULL));
}

static void
resolving(void)
{
    const char *paths[] = {".",  "..",        "/self",          "self",
                           "up", "root/self", "/proc/self/fd/0"};

    SHOW(mkdir("in", 0700) ?: chdir("in"));
    SHOW(symlink(".", "self") + symlink("..", "up") + symlink("/", "root"));
    for (unsigned rule = RESOLVE_NO_MAGICLINKS; rule <= RESOLVE_IN_ROOT;
         rule *= 2) {
        for (int i = 0; i < 7; i++) {
            printf("%x %s: ", rule, paths[i]);
            SHOW(syscall(SYS_openat2, AT_FDCWD, paths[i],
                         &(struct open_how){0, 0, rule}, 24L) < 0
                     ? -1
                     : 0);
        }
    }
    SHOW(syscall(SYS_openat2, AT_FDCWD, "/proc",
                 &(struct open_how){0, 0, RESOLVE_NO_XDEV}, 24L));
    SHOW(syscall(SYS_openat2, AT_FDCWD, ".", &(struct open_how){0, 1, 0}, 24L));
    SHOW(syscall(SYS_openat2, AT_FDCWD, ".", (long[]){0, 0, 0, 1}, 32L));
}

int
main(void)
{
    splices(temporary(), temporary());
    rival_splices(0);
    rival_splices(SIGKILL);
    unsent_file();
    asynchronous(temporary());
    holes(temporary());
    seals(memfd_create("sealed", MFD_ALLOW_SEALING));
    signals(temporary());
    resolving();
    return 0;
}
