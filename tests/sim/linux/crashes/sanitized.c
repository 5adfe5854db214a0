/* SPDX-License-Identifier: Apache-2.0 */
/* A correct program with threads and a child. Its argument adds one bug. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static const char *bug;
static int count;

static void *
add(void *unused)
{
    usleep(1000);
    if (strcmp(bug, "race") == 0) {
        count++;
    }
    usleep(10000);
    pthread_mutex_lock(&lock);
    count++;
    pthread_mutex_unlock(&lock);
    return unused;
}

/* At the exit, only this thread's stack points to the block. */
static void *
hold(void *unused)
{
    for (char *block = malloc(8);; block = realloc(block, 8)) {
        usleep(1000);
    }
    return unused;
}

static void
use(void)
{
    char *block = malloc(8);

    block[7 + (strcmp(bug, "overflow") == 0)] = 1;
    if (strcmp(bug, "leak") != 0) {
        free(block);
    }
}

int
main(int argc, char **argv)
{
    pthread_t threads[3];
    int status;

    bug = argv[argc - 1];
    if (fork() == 0) {
        exit(0);
    }
    wait(&status);
    pthread_create(&threads[2], NULL, hold, NULL);
    sleep(1);
    pthread_create(&threads[0], NULL, add, NULL);
    pthread_create(&threads[1], NULL, add, NULL);
    pthread_join(threads[0], NULL);
    pthread_join(threads[1], NULL);
    for (int i = 0; i < 9; i++) {
        use();
    }
    printf("counted %d\n", count);
    return status;
}
