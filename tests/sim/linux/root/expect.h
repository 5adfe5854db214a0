/* SPDX-License-Identifier: Apache-2.0 */
/* For programs that need root. They hold Linux's results themselves, because
 * most users cannot run them natively. */
#ifndef SEEDBED_EXPECT_H
#define SEEDBED_EXPECT_H

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#define HOLDS(...)        expect_true(__LINE__, #__VA_ARGS__, (__VA_ARGS__))
#define WORKS(...)        HOLDS((__VA_ARGS__) >= 0)
#define FAILS(error, ...) HOLDS((__VA_ARGS__) == -1 && errno == (error))

static inline void
expect_true(int line, const char *text, int holds)
{
    if (!holds) {
        printf("line %d, errno %d: %s\n", line, errno, text);
        exit(1);
    }
}

#endif
