/* SPDX-License-Identifier: Apache-2.0 */
/* Real-time priorities, and the limits of their time and of the stack. */
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "expect.h"

static void
take_priority(int priority)
{
    WORKS(sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){priority}));
}

/* Returns the signal that ends a child which runs @work with a limit, or 0. */
static int
end_of(void (*work)(void), int resource, rlim_t soft, rlim_t hard)
{
    int status;

    if (fork() == 0) {
        WORKS(setrlimit(resource, &(struct rlimit){soft, hard}));
        work();
        _exit(0);
    }
    WORKS(wait(&status));
    return WIFSIGNALED(status) ? WTERMSIG(status) : 0;
}

static void
spin(void)
{
    take_priority(1);
    for (int i = 0; i < 2000000; i++) {
        getppid();
    }
}

static void
nap(void)
{
    take_priority(1);
    for (int i = 0; i < 100000; i++) {
        i % 1000 == 0 ? usleep(100) : getppid();
    }
}

/* An end by SIGSEGV would violate the run. */
static void
on_overflow(int number)
{
    raise(number == SIGSEGV ? SIGUSR1 : SIGUSR2);
}

static void
descend(void)
{
    volatile char large[1 << 20];

    for (size_t left = sizeof large; left > 0; left -= 4096) {
        large[left - 1] = 0;
    }
}

int
main(void)
{
    volatile int *ran = mmap(NULL, 4096, PROT_READ | PROT_WRITE,
                             MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    cpu_set_t one = {0};

    WORKS(sigaltstack(&(stack_t){malloc(1 << 16), 0, 1 << 16}, NULL));
    WORKS(sigaction(
        SIGSEGV,
        &(struct sigaction){.sa_handler = on_overflow, .sa_flags = SA_ONSTACK},
        NULL));
    HOLDS(end_of(spin, RLIMIT_RTTIME, 20000, 900000) == SIGXCPU);
    HOLDS(end_of(spin, RLIMIT_RTTIME, 20000, 20000) == SIGKILL);
    HOLDS(end_of(nap, RLIMIT_RTTIME, 20000, 20000) == 0);
    HOLDS(end_of(descend, RLIMIT_STACK, 512 << 10, 8 << 20) == SIGUSR1);
    HOLDS(end_of(descend, RLIMIT_STACK, 2 << 20, 8 << 20) == 0);

    CPU_SET(sched_getcpu(), &one);
    WORKS(sched_setaffinity(0, sizeof one, &one));
    take_priority(2);
    if (fork() == 0) {
        take_priority(1);
        *ran = 1;
        _exit(0);
    }
    for (int i = 0; i < 3000; i++) {
        sched_yield();
    }
    HOLDS(*ran == 0);
    WORKS(wait(NULL));
    HOLDS(*ran == 1);
    return 0;
}
