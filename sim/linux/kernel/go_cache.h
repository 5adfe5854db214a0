/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of Go's build cache that change although no source does. */
#ifndef SEEDBED_GO_CACHE_H
#define SEEDBED_GO_CACHE_H

#include <stdbool.h>
#include <string.h>

/* Only to delete old entries, Go reads a date in this file and lists the
 * folders 00 to ff. Runs see neither. */
#define GO_CACHE_TRIM "trim.txt"
/* An action is a line that ends with the date of the last build that wrote it.
 * Runs see a fixed date. */
#define GO_CACHE_DATE_AT 154u
#define GO_CACHE_DATE    "                   1\n"
/* An action names its output by 64 digits. A run sees an output only after it
 * has opened such an action: Go skips writing an output that already exists. */
#define GO_CACHE_OUTPUT_AT 68u

/* Returns true if @path is an action (@ending "-a") or an output ("-d") in the
 * cache. Each build may touch both. */
static inline bool
go_cache_has(const char *path, const char *ending)
{
    const char *name = strrchr(path, '/');

    return name != NULL && name - path > 2 && strlen(name) == 67 &&
           strncmp(name - 3, name, 3) == 0 && strcmp(name + 65, ending) == 0;
}

#endif
