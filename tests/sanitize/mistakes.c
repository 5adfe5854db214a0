/* SPDX-License-Identifier: Apache-2.0 */
/* `mistakes PLACE` uses one kind of memory correctly. `mistakes PLACE wrong`
 * goes one byte too far, or uses the memory after its release. */
#include <glib.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "nodes/tables/arena.h"

#define SIZE 5

static bool wrong;

static void
touch(void *memory, size_t at)
{
    ((volatile char *)memory)[at] = 0;
}

static void
string_freed(void)
{
    GString *string = g_string_new("");

    if (wrong) {
        g_string_free(string, TRUE);
    }
    touch(&string->len, 0);
    g_string_free(string, TRUE);
}

static void
bytes_overflow(void)
{
    Bytes *bytes = bytes_new(SIZE);

    touch(bytes->data, SIZE - 1 + wrong);
    bytes_unref(bytes);
}

static void
bytes_released(void)
{
    Bytes *bytes = bytes_new(SIZE);

    if (wrong) {
        bytes_unref(bytes);
    }
    touch(bytes->data, 0);
    bytes_unref(bytes);
}

static void
effects_overflow(void)
{
    Effects fx;
    void *first;

    effects_init(&fx);
    first = effects_alloc(&fx, SIZE);
    effects_alloc(&fx, SIZE);
    touch(first, SIZE - 1 + wrong);
    effects_clear(&fx);
}

static void
arena_was_reset(void)
{
    Arena arena;
    void *old, *new;

    arena_init(&arena);
    old = arena_alloc(&arena, SIZE);
    arena_reset(&arena);
    new = arena_alloc(&arena, SIZE);
    touch(wrong ? old : new, 0);
    arena_clear(&arena);
}

/* There are many lists, because a stale pointer on the stack may hide one. */
static void
list_leaked(void)
{
    for (unsigned i = 0; i < 10; i++) {
        GList *list = g_list_prepend(NULL, NULL);

        g_list_free(wrong ? NULL : list);
    }
}

static void
integer_overflow(void)
{
    volatile int largest = INT_MAX;

    largest = largest + wrong;
}

int
main(int argc, char **argv)
{
    static const struct {
        const char *name;
        void (*use)(void);
    } places[] = {
        {"string-freed", string_freed},
        {"bytes-overflow", bytes_overflow},
        {"bytes-released", bytes_released},
        {"effects-overflow", effects_overflow},
        {"arena-reset", arena_was_reset},
        {"list-leaked", list_leaked},
        {"integer-overflow", integer_overflow},
    };

    g_assert(argc >= 2);
    wrong = argc > 2;
    for (size_t i = 0; i < G_N_ELEMENTS(places); i++) {
        if (strcmp(places[i].name, argv[1]) == 0) {
            places[i].use();
            return 0;
        }
    }
    fprintf(stderr, "mistakes: found no place called %s\n", argv[1]);
    return 254;
}
