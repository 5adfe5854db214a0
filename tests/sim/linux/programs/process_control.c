/* SPDX-License-Identifier: Apache-2.0 */
/* Pidfds, SYS_clone3, stops, queued signals, priorities and limits. */
#include <fcntl.h>
#include <linux/sched.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

static siginfo_t info;

static int
status_of(int child, int flags)
{
    int status = 0;

    return waitpid(child, &status, flags) < 0 ? -1 : status;
}

static void
pidfds(void)
{
    int fd = -1, other, child;
    struct clone_args request = {.flags = CLONE_PIDFD, .pidfd = (size_t)&fd};

    /* Containers often refuse SYS_clone3. */
    if ((child = (int)syscall(SYS_clone3, &request, sizeof request)) < 0) {
        child = (int)syscall(SYS_clone, CLONE_PIDFD, NULL, &fd);
    }
    if (child == 0) {
        _exit(pause());
    }
    other = (int)syscall(SYS_pidfd_open, child, O_NONBLOCK);
    SHOW(fcntl(fd, F_GETFD));
    SHOW(poll(&(struct pollfd){fd, POLLIN, 0}, 1, 0));
    SHOW(status_of(child, WNOHANG));
    SHOW(waitid(P_PIDFD, other, &info, WEXITED | __WALL));
    SHOW(waitid(P_PID, child, &info, 0));
    SHOW(setpgid(child, 0x3ffff0));
    SHOW(syscall(SYS_pidfd_send_signal, 1, SIGTERM, NULL, 0));
    SHOW(syscall(SYS_pidfd_send_signal, fd, SIGTERM, NULL, 0));
    SHOW(poll(&(struct pollfd){other, POLLIN, 0}, 1, -1));
    SHOW(waitid(P_PIDFD, fd, &info, WEXITED | __WALL) ?: info.si_status);
    SHOW(syscall(SYS_pidfd_send_signal, fd, 0, NULL, 0));
    fd = (int)syscall(SYS_pidfd_open, getpid(), 0);
    SHOW(write(syscall(SYS_pidfd_getfd, fd, 1, 0), "copy\n", 5));
    SHOW(syscall(SYS_pidfd_getfd, fd, 99, 0));
}

static void
stops(void)
{
    int child = fork(), status;

    if (child == 0) {
        _exit(pause());
    }
    SHOW(kill(child, SIGSTOP) ?: status_of(child, WUNTRACED));
    SHOW(kill(child, SIGCONT) ?: status_of(child, WCONTINUED));
    SHOW(kill(child, SIGKILL) ?: status_of(child, WCONTINUED));
    if ((child = fork()) == 0) {
        SHOW(epoll_wait(epoll_create(1), &(struct epoll_event){0}, 1, -1));
        _exit(0);
    }
    do {
        usleep(10000);
        kill(child, SIGSTOP);
        status = status_of(child, WUNTRACED);
    } while (WIFSTOPPED(status) && kill(child, SIGCONT) == 0);
}

static void
orphans(void)
{
    char *words[] = {"sh", "-c", "exit 7", NULL};
    struct rusage usage;
    int child;

    SHOW(prctl(PR_SET_CHILD_SUBREAPER, 1));
    if ((child = fork()) == 0) {
        _exit(fork() == 0
                  ? fexecve(open("/bin/sh", O_PATH | O_CLOEXEC), words, environ)
                  : 0);
    }
    SHOW(status_of(child, 0));
    SHOW(status_of(-1, 0));
    getrusage(RUSAGE_CHILDREN, &usage);
    SHOW(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec > 0);
}

static void
queues(void)
{
    struct signalfd_siginfo got[9];
    sigset_t all;

    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, NULL);
    for (int i = 0; i < 6; i++) {
        sigqueue(getpid(), i % 2 ? SIGUSR1 : SIGRTMIN, (union sigval){i});
    }
    SHOW(read(syscall(SYS_signalfd, -1, &all, 8), got, sizeof got));
    for (int i = 0; i < 4; i++) {
        SHOW(got[i].ssi_signo * 100 + got[i].ssi_int);
    }
    setrlimit(RLIMIT_SIGPENDING, &(struct rlimit){0, 0});
    SHOW(sigqueue(getpid(), SIGRTMIN, (union sigval){0}));
}

static void
priorities(void)
{
    const struct sched_param none = {0}, high = {5};
    int attributes[12];

    setrlimit(RLIMIT_NICE, &(struct rlimit){0, 0});
    setrlimit(RLIMIT_RTPRIO, &(struct rlimit){0, 0});
    SHOW(setrlimit(RLIMIT_NICE, &(struct rlimit){1, 1}));
    SHOW(sched_get_priority_min(SCHED_RR) + sched_get_priority_max(SCHED_RR));
    SHOW(sched_setscheduler(0, SCHED_FIFO, &high));
    SHOW(sched_setscheduler(0, SCHED_OTHER, &high));
    SHOW(sched_setscheduler(0, SCHED_BATCH | SCHED_RESET_ON_FORK, &none));
    SHOW(sched_setscheduler(0, SCHED_BATCH, &none));
    SHOW(setpriority(PRIO_PROCESS, 0, 99));
    SHOW(setpriority(PRIO_PROCESS, 0, 3));
    SHOW(getpriority(9, 0));
    SHOW(syscall(SYS_ioprio_set, 1, 0, 1 << 13));
    SHOW(syscall(SYS_ioprio_set, 1, 0, 2 << 13 | 6));
    SHOW(prctl(PR_SET_TIMERSLACK, 77));
    if (fork() == 0) {
        SHOW(sched_getscheduler(0));
        SHOW(syscall(SYS_ioprio_get, 1, 0));
        SHOW(prctl(PR_GET_TIMERSLACK));
        SHOW(syscall(SYS_sched_getattr, 0, attributes, 48, 0) ?: attributes[4]);
        attributes[1] = SCHED_OTHER;
        SHOW(syscall(SYS_sched_setattr, 0, attributes, 0)
                 ?: sched_getscheduler(0));
        _exit(0);
    }
    wait(NULL);
}

int
main(void)
{
    pidfds();
    stops();
    orphans();
    if (fork() == 0) {
        setrlimit(RLIMIT_CPU, &(struct rlimit){0, 0});
        for (;;) {
            getppid();
        }
    }
    SHOW(status_of(-1, 0));
    SHOW(getuid() == 0 ? setuid(65534) : 0);
    queues();
    priorities();
    SHOW(setrlimit(RLIMIT_NPROC, &(struct rlimit){1, 1}) ?: fork());
    return 0;
}
