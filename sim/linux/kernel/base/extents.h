/* SPDX-License-Identifier: Apache-2.0 */
/* A set of the pages of a file. All zero is an empty set. */
#ifndef SEEDBED_EXTENTS_H
#define SEEDBED_EXTENTS_H

#include "sim/linux/kernel/base/base.h"

/* An offset behind all files. */
#define EXTENTS_END ((uint64_t)1 << 63)

typedef struct Extents {
    uint64_t
        *edges; /* ascending offsets: a start, its end, the next start... */
    size_t count;
    uint64_t bytes; /* of all pages in the set */
} Extents;

/* With @member, adds each page that has a byte from @start to @end. Otherwise
 * removes the whole pages of that range. */
void extents_set(Extents *set, uint64_t start, uint64_t end, bool member);
/* Returns the first offset from @offset on that is in the set (with @member) or
 * outside of it. Returns EXTENTS_END if there is none. */
uint64_t extents_next(const Extents *set, uint64_t offset, bool member);

#endif
