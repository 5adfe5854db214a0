/* SPDX-License-Identifier: Apache-2.0 */
/* A node program that ends its process in a step of node 2, after 1 s. The
 * setting `end` names the function that does it. */
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <glib.h>

#include "nodes/effects.h"

#define MIB ((size_t)1 << 20)

/* Volatile, so that the compiler keeps each mistake. */
static volatile int largest = INT_MAX;
static volatile size_t nine = 9, absurd = SIZE_MAX / 4;
static char *volatile block;

static void
glib_loop(void)
{
    for (;;) {
        block = g_malloc(MIB);
    }
}

/* GLib then has no memory for its message. */
static void
crumb_loop(void)
{
    for (size_t size = MIB; size > 1; size /= 2) {
        while ((block = malloc(size)) != NULL) {
        }
    }
    block = g_malloc(64);
}

static void
null_loop(void)
{
    for (;;) {
        block = malloc(MIB);
        *block = 1;
    }
}

static void
assert_loop(void)
{
    for (;;) {
        block = malloc(MIB);
        g_assert(block != NULL);
    }
}

static void
absurd_size(void)
{
    block = g_malloc(absurd);
}

static void
plain_abort(void)
{
    abort();
}

/* Counts a kill, as Linux would. The file stands in for /proc/vmstat. */
static void
counted_kill(void)
{
    FILE *file = fopen("vmstat", "w");

    fputs("nr_free_pages 1\noom_kill 8\n", file);
    fclose(file);
    raise(SIGKILL);
}

static void
plain_kill(void)
{
    raise(SIGKILL);
}

/* Dies without a word, but only if the process has other threads. */
static void
crowded(void)
{
    g_autofree char *status = NULL;

    g_file_get_contents("/proc/self/status", &status, NULL, NULL);
    if (strstr(status, "\nThreads:\t1\n") == NULL) {
        signal(SIGSEGV, SIG_DFL);
        raise(SIGSEGV);
    }
}

static void
first_sum(void)
{
    largest += 1;
}

static void
second_sum(void)
{
    largest += 2;
}

static void
first_copy(void)
{
    memcpy(block = malloc(8), "some words", nine);
}

static void
second_copy(void)
{
    memcpy(block = malloc(8), "other words", nine);
}

typedef struct End {
    const char *setting;
    void (*function)(void);
} End;

#define END(function) "end=" #function, function
static const End ends[] = {
    {END(glib_loop)},    {END(crumb_loop)},  {END(null_loop)},
    {END(assert_loop)},  {END(absurd_size)}, {END(plain_abort)},
    {END(counted_kill)}, {END(plain_kill)},  {END(first_sum)},
    {END(second_sum)},   {END(first_copy)},  {END(second_copy)},
    {END(crowded)}};

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    End *end = g_new0(End, 1);

    (void)error;
    (void)error_size;
    for (size_t i = 0; setup->self == 2 && i < G_N_ELEMENTS(ends); i++) {
        if (strstr(setup->config, ends[i].setting) != NULL) {
            *end = ends[i];
        }
    }
    return end;
}

static void
step(void *node, const Input *input, Effects *fx)
{
    const End *end = node;

    if (input->kind == INPUT_START) {
        effects_timer(fx, 1, input->now + SIM_S);
        errno = ENOMEM; /* a later step must not inherit it */
    } else if (end->function != NULL) {
        end->function();
    }
}

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {.abi = NODE_ABI,
                                        .name = "doomed",
                                        .summary = "ends its process",
                                        .make = make,
                                        .step = step,
                                        .free = g_free};

    return &program;
}
