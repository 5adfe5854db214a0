/* SPDX-License-Identifier: Apache-2.0 */
/* flock(), POSIX locks and the locks of open files. */
#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

static int
opened(int flags)
{
    return open("file", O_CREAT | flags, 0600);
}

static int
lock(int fd, int command, short type, off_t start, off_t length)
{
    return fcntl(fd, command,
                 &(struct flock){type, SEEK_SET, start, length, 0});
}

/* Prints the lock of another owner at the byte @at. */
static void
look(int fd, off_t at)
{
    struct flock found = {F_WRLCK, SEEK_SET, at, 1, 0};

    fcntl(fd, F_OFD_GETLK, &found);
    printf("at %ld: type %d, %ld +%ld, %s\n", at, found.l_type, found.l_start,
           found.l_len, found.l_pid == getpid() ? "own" : "other");
}

static void
whole_files(void)
{
    int a = opened(O_RDONLY), b = opened(O_RDWR), twin = dup(a);

    SHOW(flock(a, 0));
    SHOW(flock(99, LOCK_SH));
    SHOW(flock(a, LOCK_SH) + flock(b, LOCK_SH));
    SHOW(flock(b, LOCK_EX | LOCK_NB));
    SHOW(flock(twin, LOCK_EX | LOCK_NB)); /* b has lost its lock */
    SHOW(lock(b, F_SETLK, F_WRLCK, 0, 0));
    close(a);
    SHOW(flock(b, LOCK_SH | LOCK_NB));
    close(twin);
    SHOW(flock(b, LOCK_EX | LOCK_NB));
    close(b);
    SHOW(flock(open(".", O_RDONLY), LOCK_EX));
    SHOW(flock(open(".", O_RDONLY), LOCK_EX | LOCK_NB));
}

static void
ranges(int a, int b)
{
    int reads = opened(O_RDONLY);

    SHOW(lock(reads, F_SETLK, F_WRLCK, 0, 0));
    SHOW(lock(a, F_SETLK, 7, 0, 0));
    SHOW(lock(a, F_SETLK, F_RDLCK, -1, 0));
    SHOW(lock(a, F_SETLK, F_RDLCK, 1, -2));
    SHOW(lock(a, F_SETLK, F_RDLCK, __LONG_MAX__, 2));
    SHOW(lock(a, F_GETLK, F_UNLCK, 0, 0));
    SHOW(lock(STDOUT_FILENO, F_OFD_GETLK, F_RDLCK, 0, 0));
    SHOW(lock(a, F_SETLK, F_WRLCK, 10, 10) +
         lock(b, F_SETLK, F_WRLCK, 30, -10));
    look(b, 15);
    SHOW(lock(a, F_SETLK, F_RDLCK, 14, 2) + lock(a, F_SETLK, F_UNLCK, 25, 1));
    for (off_t at = 13; at < 30; at += 2) {
        look(b, at);
    }
    SHOW(lock(b, F_OFD_SETLK, F_RDLCK, 14, 2));
    SHOW(lock(b, F_OFD_SETLK, F_RDLCK, 14, 0));
    close(reads); /* ends all POSIX locks of the process */
    SHOW(lock(b, F_OFD_SETLK, F_RDLCK, 16, 0));
    look(a, 99);
    SHOW(lock(a, F_OFD_SETLK, F_WRLCK, 0, 15));
    SHOW(lock(b, F_OFD_SETLK, F_UNLCK, 0, 0));
}

static void
ring(int number)
{
    (void)number;
}

static void
waiting(int a, int b)
{
    struct itimerval often = {{0, 10000}, {0, 10000}};
    int ready[2], status, own;

    SHOW(pipe(ready) + lock(a, F_SETLK, F_WRLCK, 0, 1));
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = ring}, NULL);
    setitimer(ITIMER_REAL, &often, NULL);
    SHOW(lock(b, F_OFD_SETLKW, F_WRLCK, 0, 1));
    setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
    if (fork() == 0) {
        lock(a, F_SETLK, F_WRLCK, 1, 1);
        close(ready[1]);
        _exit(lock(a, F_SETLKW, F_WRLCK, 0, 1) == 0 ? 0 : errno);
    }
    close(ready[1]);
    SHOW(read(ready[0], &status, 1));
    look(b, 1);
    own = lock(a, F_SETLKW, F_WRLCK, 1, 1) == 0 ? 0 : errno;
    lock(a, F_SETLK, F_UNLCK, 0, 0);
    wait(&status);
    SHOW(own + WEXITSTATUS(status) == EDEADLK); /* for whoever came second */
    look(b, 1);
}

static void
pipes(void)
{
    int one[2], other[2];

    SHOW(pipe(one) + pipe(other));
    SHOW(flock(one[0], LOCK_EX) + flock(other[0], LOCK_EX | LOCK_NB));
    SHOW(flock(one[1], LOCK_SH | LOCK_NB));
    SHOW(flock(one[0], LOCK_SH) + flock(one[1], LOCK_SH | LOCK_NB));
    SHOW(flock(other[1], LOCK_EX | LOCK_NB));
    SHOW(flock(open("/dev/stdout", O_WRONLY), LOCK_EX));
    SHOW(flock(open("/dev/stdout", O_WRONLY), LOCK_EX | LOCK_NB));
    close(other[0]);
    SHOW(flock(other[1], LOCK_EX | LOCK_NB));
}

int
main(void)
{
    int a, b;

    pipes();
    whole_files();
    a = opened(O_RDWR);
    b = opened(O_RDWR);
    ranges(a, b);
    waiting(a, b);
    return 0;
}
