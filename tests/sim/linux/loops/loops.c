/* SPDX-License-Identifier: Apache-2.0 */
/* Loops that make no system call, or only useless ones. The argument names one.
 * It seeks to its count in a file, so that the count is in the digest. */
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static struct {
    volatile int flag;
    volatile unsigned count;
} shared;

static long
now(void)
{
    struct timespec time;

    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000000 + time.tv_nsec;
}

static void
on_alarm(int number)
{
    shared.flag = number;
}

static void *
set_later(void *microseconds)
{
    usleep((useconds_t)(size_t)microseconds);
    shared.flag = 1;
    return NULL;
}

static void
start_setter(size_t microseconds)
{
    pthread_t thread;

    shared.flag = 0;
    pthread_create(&thread, NULL, set_later, (void *)microseconds);
}

/* Does not wait if @rounds is not 0, and then its registers nearly repeat. */
__attribute__((noinline)) static void
wait_or_work(unsigned rounds)
{
    for (shared.count = 0; !shared.flag;) {
        if (rounds != 0 && ++shared.count == rounds) {
            return;
        }
    }
}

/* With a @stride of 0 the loop repeats, and gets a yield point that is useless
 * for other strides. */
__attribute__((noinline)) static long
wait_and_count(unsigned stride)
{
    long count = 0;

    for (start_setter(150000); !shared.flag;) {
        if (stride != 0) {
            shared.count += stride;
            count++;
        }
    }
    return count;
}

/* Its symbol is that of a function in C++. */
void *crash_here(void *address) __asm__("_ZN5loops10crash_hereEPv");

__attribute__((noinline)) void *
crash_here(void *address)
{
    usleep(100000);
    *(volatile int *)address = 1;
    return NULL;
}

static void
give_up(int number)
{
    (void)number;
    abort();
}

__attribute__((noinline)) static void
never_ends(void)
{
    for (;;) {
    }
}

/* No proof shows that this loop waits, because it branches at random. */
static long
wait_and_draw(size_t microseconds)
{
    long count = 0;

    for (start_setter(microseconds); !shared.flag;) {
        count += random() % 3 == 0;
    }
    return count;
}

static void
ignore(int number)
{
    (void)number;
}

/* As a server, loops for 2.2 s in many pieces, then in one that only signals
 * interrupt. */
static long
loop_and_serve(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons(8000)};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    long count = 0;

    if (bind(fd, (void *)&address, sizeof address) != 0 || listen(fd, 1) != 0) {
        abort();
    }
    wait_and_draw(20000); /* uses up the free work */
    for (int i = 0; i < 22; i++) {
        count += wait_and_draw(100000);
    }
    puts("pieces done");
    fflush(stdout);
    signal(SIGALRM, ignore);
    ualarm(10000, 10000);
    return count + wait_and_draw(2200000);
}

/* Doubles some work until it takes @nanoseconds. */
static long
calibrate(long nanoseconds)
{
    for (unsigned rounds = 1;; rounds *= 2) {
        long began = now();

        shared.flag = 0;
        wait_or_work(rounds);
        if (now() - began >= nanoseconds) {
            return rounds;
        }
    }
}

/* Code in shared memory gets real random numbers from rdrand. */
static void
diverge(void)
{
    void *code = mmap(NULL, 4, PROT_READ | PROT_WRITE | PROT_EXEC,
                      MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    unsigned (*draw)(void) = memcpy(code, "\x0f\xc7\xf0\xc3", 4);

    lseek(creat("drawn", 0600), draw(), SEEK_SET);
    sleep(1);
    wait_and_draw(20000);
}

static long
wait_without_calls(const char *name)
{
    long count = 0;

    if (strcmp(name, "flag") == 0) {
        for (; count < 20; count++) {
            start_setter(10000);
            wait_or_work(0);
        }
        shared.flag = 0;
        wait_or_work(10000000);
    } else if (strcmp(name, "store") == 0) {
        start_setter(10000);
        wait_or_work(0);
        *(volatile char *)wait_or_work = 0;
    } else if (strcmp(name, "signal") == 0) {
        signal(SIGALRM, on_alarm);
        alarm(2);
        wait_or_work(0);
    } else if (strcmp(name, "count") == 0) {
        count = wait_and_count(0);
        count += wait_and_count(3);
    } else if (strcmp(name, "draw") == 0) {
        count = wait_and_draw(20000);
        count += wait_and_draw(20000);
        count += calibrate(5000000);
    } else if (strcmp(name, "calibrate") == 0) {
        count = calibrate(1000);
    } else if (strcmp(name, "serve") == 0) {
        count = loop_and_serve();
    } else if (strcmp(name, "diverge") == 0) {
        diverge();
    } else if (strcmp(name, "forever") == 0) {
        never_ends();
    }
    return count;
}

static long
wait_with_calls(const char *name)
{
    time_t end = time(NULL) + 50;
    long count = 0;
    int ends[2];
    char byte;

    if (pipe2(ends, O_NONBLOCK) != 0) {
        abort();
    }
    for (; time(NULL) < end; count++) {
        if (strcmp(name, "yield") == 0) {
            sched_yield();
        } else if (strcmp(name, "read") == 0 && read(ends[0], &byte, 1) > 0) {
            abort();
        }
    }
    return count;
}

/* Each of these loops hides its counter from one simple test. */
static long
compute(long rounds)
{
    double sum = 0;

    wait_or_work((unsigned)rounds);
    for (long i = 0; i != rounds * 2048; i += 256) {
        __asm__ volatile("" : "+r"(i));
    }
    while (sum < (double)rounds) {
        sum += 1;
    }
    return (long)sum;
}

__attribute__((noipa)) static int
sleep_and_double(int round)
{
    usleep(600000);
    getppid();
    return 2 * round;
}

int
main(int argc, char **argv)
{
    long began = now();
    pthread_t thread;
    long count;

    if (strcmp(argv[1], "crash") == 0) {
        signal(SIGSEGV, argc > 2 ? give_up : SIG_DFL);
        pthread_create(&thread, NULL, crash_here, NULL);
        return pthread_join(thread, NULL);
    }
    for (int round = 0; strcmp(argv[1], "attached") == 0; round++) {
        if (sleep_and_double(round) == 2) {
            start_setter(2000);
            while (!shared.flag) {
            }
        }
    }
    if (strcmp(argv[1], "compute") == 0) {
        count = compute(atol(argv[argc - 1]));
    } else if (strcmp(argv[1], "pieces") == 0) {
        for (count = 0; now() - began < 50000000; count++) {
            compute(atol(argv[2]));
            getppid();
        }
    } else if (strcmp(argv[1], "poll") == 0) {
        count = wait_with_calls(argv[argc - 1]);
    } else {
        count = wait_without_calls(argv[1]);
    }
    printf("%s: %ld times, %ld ms\n", argv[argc - 1], count,
           (now() - began) / 1000000);
    if (argc > 2 && strcmp(argv[1], "draw") == 0) {
        fflush(stdout);
        return execvp(argv[2], argv + 2); /* its code is counted, too */
    }
    return lseek(open("count", O_CREAT | O_WRONLY, 0600), count, SEEK_SET) < 0;
}
