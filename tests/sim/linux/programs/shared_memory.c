/* SPDX-License-Identifier: Apache-2.0 */
/* Memory that processes share, and the ways to wait in it. */
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

#define PAGE    ((size_t)4096)
#define BOTH    (PROT_READ | PROT_WRITE)
#define NEW     (IPC_CREAT | IPC_EXCL | 0600)
#define WORKERS 3

static struct shmid_ds facts;

static long
attached(int id)
{
    return shmctl(id, IPC_STAT, &facts) == 0 ? (long)facts.shm_nattch : -1;
}

static void
keys(void)
{
    int key = 0x5eed0000 + getpid(), id;
    char *area;

    while ((id = shmget(key, 56, NEW)) < 0 && errno == EEXIST) {
        key++;
    }
    SHOW(shmget(key, 56, NEW));
    SHOW(shmget(key, 57, 0));
    SHOW(shmget(key, 0, 0) == id && shmget(key, 56, IPC_CREAT) == id);
    SHOW(shmget(IPC_PRIVATE, 0, NEW));
    SHOW(shmget(IPC_PRIVATE, (size_t)-1, NEW));
    SHOW(attached(id));
    SHOW(facts.shm_segsz);
    SHOW(facts.shm_cpid == getpid() && facts.shm_perm.uid == geteuid());
    SHOW(facts.shm_lpid + facts.shm_atime + facts.shm_dtime);
    facts.shm_perm.mode = 07640;
    SHOW(shmctl(id, IPC_SET, &facts));
    SHOW(shmctl(id, IPC_STAT, NULL));
    SHOW(shmctl(id, 99, &facts));
    area = shmat(id, NULL, 0);
    area[PAGE - 1] = 7;
    SHOW(shmdt(area));
    SHOW(shmdt(area));
    area = shmat(id, NULL, SHM_RDONLY);
    SHOW(area[0] + area[PAGE - 1]);
    SHOW(shmctl(id, IPC_STAT, (void *)area));
    SHOW(shmctl(id, IPC_RMID, NULL));
    SHOW(shmctl(id, IPC_RMID, NULL));
    SHOW(shmget(key, 0, 0));
    SHOW(attached(id));
    SHOW(facts.shm_perm.mode);
    SHOW(facts.shm_lpid == getpid() && facts.shm_dtime > 0);
    SHOW(shmdt(area));
    SHOW(attached(id));
    SHOW(shmat(id, NULL, 0));
}

static void
places(int id, char *area)
{
    SHOW(shmat(id, area, 0));
    SHOW(shmat(id, NULL, SHM_REMAP));
    SHOW(shmat(id, area + 1, SHM_REMAP));
    SHOW(shmat(id, area + 1, SHM_REMAP | SHM_RND) == area);
    SHOW(attached(id));
    SHOW(shmdt(area + PAGE));
    SHOW(munmap(area + PAGE, PAGE));
    SHOW(attached(id));
    SHOW(mmap(area + PAGE, PAGE, BOTH, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED,
              -1, 0) == area + PAGE);
    SHOW(shmdt(area));
    SHOW(area[PAGE]);
    SHOW(attached(id));
}

/* PostgreSQL counts attachments to learn whether an old server still runs. */
static void
children(int id)
{
    int child = fork(), ends[2];
    char byte;

    if (child == 0) {
        pause();
    }
    SHOW(attached(id));
    kill(child, SIGKILL);
    wait(NULL);
    SHOW(attached(id));
    SHOW(facts.shm_lpid == child);
    SHOW(pipe(ends));
    if ((child = fork()) == 0) {
        dup2(ends[1], 1);
        execlp("sh", "sh", "-c", "echo; exec sleep 30", NULL);
    }
    SHOW(read(ends[0], &byte, 1));
    SHOW(attached(id));
    kill(child, SIGKILL);
    wait(NULL);
}

typedef struct Shared {
    sem_t start, done;
    pthread_mutex_t mutex;
    int count;
} Shared;

static void
work(Shared *shared)
{
    sem_wait(&shared->start);
    for (int i = 0; i < 20; i++) {
        int count;

        pthread_mutex_lock(&shared->mutex);
        count = shared->count;
        usleep(10);
        shared->count = count + 1;
        pthread_mutex_unlock(&shared->mutex);
    }
    sem_post(&shared->done);
    _exit(0);
}

/* Some children use the same memory at the address @alias. */
static int
count_together(Shared *shared, Shared *alias)
{
    pthread_mutexattr_t attributes;

    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
    pthread_mutex_init(&shared->mutex, &attributes);
    sem_init(&shared->start, 1, 0);
    sem_init(&shared->done, 1, 0);
    for (int i = 0; i < WORKERS; i++) {
        if (fork() == 0) {
            work(i % 2 ? shared : alias);
        }
    }
    usleep(5000);
    SHOW(shared->count);
    for (int i = 0; i < WORKERS; i++) {
        sem_post(&shared->start);
    }
    for (int i = 0; i < WORKERS; i++) {
        sem_wait(&shared->done);
        wait(NULL);
    }
    return shared->count;
}

int
main(void)
{
    int id = shmget(IPC_PRIVATE, 3 * PAGE, 0600), fd;
    void *area = shmat(id, NULL, 0), *alias = shmat(id, NULL, 0);
    char name[40];

    SHOW(shmctl(id, IPC_RMID, NULL));
    SHOW(count_together(area, alias));
    SHOW(shmdt(alias));
    children(id);
    places(id, area);
    keys();

    area = mmap(NULL, PAGE, BOTH, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    SHOW(count_together(area, area));

    snprintf(name, sizeof name, "/seedbed-test-%d", getpid());
    fd = shm_open(name, O_RDWR | O_CREAT | O_EXCL, 0600);
    SHOW(posix_fallocate(fd, 0, PAGE));
    area = mmap(NULL, PAGE, BOTH, MAP_SHARED, fd, 0);
    alias = mmap(NULL, PAGE, BOTH, MAP_SHARED, shm_open(name, O_RDWR, 0), 0);
    SHOW(shm_unlink(name));
    SHOW(count_together(area, alias));
    return 0;
}
