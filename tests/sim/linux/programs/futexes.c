/* SPDX-License-Identifier: Apache-2.0 */
/* Futexes, semaphores of System V, and many threads that wait at once. */
#include <linux/futex.h>
#include <pthread.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/sem.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

#define FUTEX(...) syscall(SYS_futex, __VA_ARGS__)
#define SEMOP(...)                                                             \
    semop(id, (struct sembuf[]){__VA_ARGS__},                                  \
          sizeof(struct sembuf[]){__VA_ARGS__} / sizeof(struct sembuf))
#define IN_CHILD(...) (fork() ?: (_exit((__VA_ARGS__) < 0 ? errno : 0), 0))

static struct {
    int words[2], count;
    pthread_mutex_t mutex;
} * shared;

/* Returns the sum of the exit statuses of all children. */
static int
reap(void)
{
    int sum = 0;

    for (int status; wait(&status) > 0;) {
        sum += WEXITSTATUS(status);
    }
    return sum;
}

static void
requeue(int *first, int *second)
{
    for (int i = 0; i < 4; i++) {
        IN_CHILD(FUTEX(first, FUTEX_WAIT, 0, NULL));
    }
    for (long moved = 0; moved < 4; usleep(1000)) {
        moved += FUTEX(first, FUTEX_CMP_REQUEUE, 0, 9, second, 0);
    }
    SHOW(FUTEX(first, FUTEX_WAKE, 9));
    SHOW(FUTEX(second, FUTEX_WAKE_PRIVATE, 9));
    SHOW(FUTEX(second, FUTEX_WAKE, 1));
    for (int i = 0; i < 2; i++) {
        SHOW(FUTEX(first, FUTEX_WAKE_OP, 1, 2, second,
                   FUTEX_OP(FUTEX_OP_ADD, -3, FUTEX_OP_CMP_LT, 0)));
    }
    SHOW(FUTEX(second, FUTEX_WAKE, 9));
    SHOW(reap() ?: *second);
    SHOW(FUTEX(first, FUTEX_UNLOCK_PI));
    SHOW(FUTEX(first, FUTEX_TRYLOCK_PI));
    SHOW(FUTEX(first, FUTEX_LOCK_PI, 0, NULL));
    IN_CHILD(FUTEX(first, FUTEX_LOCK_PI, 0, &(struct timespec){1, 0}));
    SHOW(reap());
}

static int
count_slowly(int unlocks)
{
    int count;

    if (pthread_mutex_lock(&shared->mutex) == EOWNERDEAD) {
        pthread_mutex_consistent(&shared->mutex);
    }
    count = shared->count;
    usleep(2000);
    shared->count = count + 1;
    return unlocks ? pthread_mutex_unlock(&shared->mutex) : 0;
}

static void
inheritance(void)
{
    pthread_mutexattr_t kind;

    pthread_mutexattr_init(&kind);
    pthread_mutexattr_setprotocol(&kind, PTHREAD_PRIO_INHERIT);
    pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
    pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
    SHOW(pthread_mutex_init(&shared->mutex, &kind));
    for (int i = 0; i < 6; i++) {
        IN_CHILD(count_slowly(i % 2));
    }
    SHOW(reap() ?: shared->count);
}

static void
semaphores(void)
{
    int id = semget(IPC_PRIVATE, 2, 0600), child;
    struct semid_ds facts;

    SHOW(semctl(id, 0, SETALL, (short[]){1, 0}));
    SHOW(semctl(id, 0, SETVAL, 65536));
    SHOW(semctl(id, 2, GETVAL));
    SHOW(SEMOP({0, -1, 0}, {1, -1, IPC_NOWAIT}));
    SHOW(SEMOP({0, 32767, 0}));
    SHOW(SEMOP({2, 1, 0}));
    SHOW(semtimedop(id, &(struct sembuf){0}, 1, &(struct timespec){0, 9}));
    child = IN_CHILD(SEMOP({0, -1, SEM_UNDO}) ?: pause());
    SHOW(SEMOP({0, 0, 0}));
    kill(child, SIGKILL);
    SHOW(reap() ?: semctl(id, 0, GETVAL));
    SHOW(semctl(id, 0, GETPID) == child);
    IN_CHILD(SEMOP({0, 0, 0}));
    IN_CHILD(SEMOP({1, -1, 0}));
    while (semctl(id, 0, GETZCNT) + semctl(id, 1, GETNCNT) < 2) {
        usleep(1000);
    }
    SHOW(SEMOP({0, -1, 0}) ?: SEMOP({0, 1, 0}));
    SHOW(semctl(id, 0, IPC_STAT, &facts) ?: facts.sem_nsems);
    facts.sem_perm.mode = 0400;
    SHOW(semctl(id, 0, IPC_SET, &facts) ?: SEMOP({0, 1, 0}));
    SHOW(semctl(id, 0, IPC_RMID));
    SHOW(reap());
}

static void
epolls(void)
{
    int inner = epoll_create(1), outer = epoll_create(1), fd = eventfd(0, 0);
    struct epoll_event event = {EPOLLIN | EPOLLEXCLUSIVE, {0}};

    SHOW(epoll_ctl(inner, EPOLL_CTL_ADD, fd, &event));
    event.events = EPOLLIN;
    SHOW(epoll_ctl(inner, EPOLL_CTL_MOD, fd, &event));
    SHOW(epoll_ctl(outer, EPOLL_CTL_ADD, inner, &event));
    SHOW(epoll_ctl(inner, EPOLL_CTL_ADD, outer, &event));
    for (int i = 0; i < 4; i++) {
        IN_CHILD(epoll_wait(inner, &event, 1, -1));
    }
    usleep(10000);
    SHOW(eventfd_write(fd, 1) ?: reap());
}

int
main(void)
{
    shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE,
                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    SHOW(getuid() == 0 ? setuid(65534) : 0);
    requeue(&shared->words[0], &shared->words[1]);
    inheritance();
    semaphores();
    epolls();
    return 0;
}
