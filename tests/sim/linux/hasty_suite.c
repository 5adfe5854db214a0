/* SPDX-License-Identifier: Apache-2.0 */
/* Two tests with the output and the option --exact of Rust's runner. `hasty`
 * gives a thread PATIENCE microseconds, and `calm` waits for it. */
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#ifndef PATIENCE
#define PATIENCE 20000
#endif

static atomic_bool done;

static void *
work(void *unused)
{
    usleep(1000);
    done = true;
    return unused;
}

static bool
passes(const char *name)
{
    pthread_t thread;
    bool in_time;

    done = false;
    pthread_create(&thread, NULL, work, NULL);
    usleep(PATIENCE);
    in_time = done || strcmp(name, "calm") == 0;
    pthread_join(thread, NULL);
    if (!in_time) {
        printf("thread '%s' panicked at lib.rs:7:5:\ntoo late\n", name);
    }
    printf("test %s ... %s\n", name, in_time ? "ok" : "FAILED");
    return in_time;
}

int
main(int argc, char **argv)
{
    static const char *const names[] = {"calm", "hasty"};
    int count = argc > 1 ? 1 : 2, failed = 0;

    if (argc > 1 && (argc != 3 || strcmp(argv[1], "--exact") != 0)) {
        return 101;
    }
    printf("running %d tests\n", count);
    for (int i = 0; i < count; i++) {
        failed += !passes(argc > 1 ? argv[2] : names[i]);
    }
    printf("test result: %s. %d passed; %d failed\n", failed ? "FAILED" : "ok",
           count - failed, failed);
    return failed > 0 ? 101 : 0;
}
