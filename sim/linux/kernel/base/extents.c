/* SPDX-License-Identifier: Apache-2.0 */
/* A sorted array of the offsets at which membership changes. */
#include "sim/linux/kernel/base/extents.h"

/* Returns the number of edges below @offset. */
static size_t
count_below(const Extents *set, uint64_t offset)
{
    size_t low = 0, high = set->count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (set->edges[middle] < offset) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

uint64_t
extents_next(const Extents *set, uint64_t offset, bool member)
{
    size_t index = count_below(set, offset + 1);

    return index % 2 == member  ? offset
           : index < set->count ? set->edges[index]
                                : EXTENTS_END;
}

void
extents_set(Extents *set, uint64_t start, uint64_t end, bool member)
{
    uint64_t added[2];
    size_t first, last, count = 0;

    assert(end <= EXTENTS_END && (start < end || !member));
    start = member ? start - start % BASE_PAGE : base_page_up(start);
    end = member ? base_page_up(end) : end - end % BASE_PAGE;
    if (extents_next(set, start, !member) >= end) {
        return;
    }
    first = count_below(set, start);
    last = count_below(set, end + 1);
    if (first % 2 != member) {
        added[count++] = start;
    }
    if (last % 2 != member) {
        added[count++] = end;
    }
    for (size_t i = first; i < last; i++) {
        set->bytes -= i % 2 ? set->edges[i] : -set->edges[i];
    }
    set->edges = base_resize(set->edges, (set->count + 2) * sizeof start);
    if (first + count != last) {
        memmove(set->edges + first + count, set->edges + last,
                (set->count - last) * sizeof start);
    }
    for (size_t i = first; i < first + count; i++) {
        set->edges[i] = added[i - first];
        set->bytes += i % 2 ? set->edges[i] : -set->edges[i];
    }
    set->count += first + count - last;
    assert(set->count % 2 == 0);
}
