/* SPDX-License-Identifier: Apache-2.0 */
/* The stamp is a section of its own, which objcopy can replace. */
#include "nodes/host/stamp.h"

#include <stdio.h>
#include <string.h>

#include "config.h"

#define MARK      "@(#)seedbed commit "
#define MARK_SIZE (sizeof(MARK) - 1)

/* Not const, and `used`: the compiler must not rely on this content. */
__attribute__((used, section("seedbed_stamp"))) static char stamp[STAMP_SIZE] =
    MARK "unknown";

const char *
stamp_commit(void)
{
    return stamp + MARK_SIZE;
}

void
stamp_print_version(const char *program)
{
    printf("%s " PACKAGE_VERSION " commit %s\n", program, stamp_commit());
}

const char *
stamp_find(const char *file, size_t size)
{
    if (size < STAMP_SIZE) {
        return NULL;
    }
    return memmem(file, size - STAMP_SIZE + MARK_SIZE, stamp, MARK_SIZE);
}
