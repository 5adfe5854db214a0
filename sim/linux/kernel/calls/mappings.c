/* SPDX-License-Identifier: Apache-2.0 */
/* A sorted array. Equal neighbours merge, as on Linux. */
#include "sim/linux/kernel/calls/mappings.h"

static void
insert(Mappings *all, size_t at, Mapping mapping)
{
    all->items = base_resize(all->items, (all->count + 1) * sizeof mapping);
    for (size_t i = all->count++; i > at; i--) {
        all->items[i] = all->items[i - 1];
    }
    all->items[at] = mapping;
    if (mapping.inode != NULL) {
        inode_ref(mapping.inode);
    }
}

static void
drop(Mappings *all, size_t first, size_t end)
{
    for (size_t i = first; i < end; i++) {
        inode_unref(all->items[i].inode);
    }
    if (first < end) {
        memmove(all->items + first, all->items + end,
                (all->count - end) * sizeof(Mapping));
        all->count -= end - first;
    }
}

/* Returns the index of the first mapping that ends behind @address. */
static size_t
search(const Mappings *all, uintptr_t address)
{
    size_t low = 0;

    for (size_t high = all->count; low < high;) {
        size_t middle = (low + high) / 2;

        if (all->items[middle].end > address) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

const Mapping *
mappings_find(const Mappings *all, uintptr_t address)
{
    size_t at = search(all, address);

    return at < all->count && all->items[at].start <= address ? &all->items[at]
                                                              : NULL;
}

/* Divides the mapping that reaches across @address. Returns the index of the
 * first one from @address on. */
static size_t
cut(Mappings *all, uintptr_t address)
{
    size_t at = search(all, address);

    if (at < all->count && all->items[at].start < address) {
        insert(all, at, all->items[at]);
        all->items[at++].end = address;
        all->items[at].offset += address - all->items[at].start;
        all->items[at].start = address;
    }
    return at;
}

/* Joins each mapping from @first to @last with the one before, if it can. */
static void
merge(Mappings *all, size_t first, size_t last)
{
    for (size_t i = MIN(last + 1, all->count); i-- > MAX(first, 1);) {
        Mapping *high = &all->items[i], *low = high - 1;

        if (low->end == high->start && low->protection == high->protection &&
            low->shared == high->shared && low->inode == high->inode &&
            low->is_heap == high->is_heap &&
            (low->inode == NULL
                 ? !low->shared
                 : high->offset - low->offset == low->end - low->start)) {
            low->end = high->end;
            drop(all, i, i + 1);
        }
    }
}

void
mappings_add(Mappings *all, Mapping mapping)
{
    size_t first = cut(all, mapping.start), end = cut(all, mapping.end);

    assert(mapping.start < mapping.end);
    insert(all, end, mapping);
    drop(all, first, end);
    merge(all, first, first + 1);
}

void
mappings_remove(Mappings *all, uintptr_t start, uintptr_t end)
{
    size_t first = cut(all, start);

    drop(all, first, cut(all, end));
}

void
mappings_protect(Mappings *all, uintptr_t start, uintptr_t end, int protection)
{
    size_t first = cut(all, start), behind = cut(all, end);

    for (size_t i = first; i < behind; i++) {
        all->items[i].protection = protection;
    }
    merge(all, first, behind);
}

void
mappings_move(Mappings *all, uintptr_t from, size_t size, uintptr_t to,
              size_t new_size)
{
    size_t at = cut(all, from);
    Mapping moved;

    assert(at < all->count);
    moved = all->items[at];
    moved.start = to;
    moved.end = to + new_size;
    mappings_add(all, moved);
    if (size > (to == from ? new_size : 0)) {
        mappings_remove(all, to == from ? moved.end : from, from + size);
    }
}

Mappings
mappings_copy(const Mappings *all)
{
    Mappings copy = {0};

    for (size_t i = 0; i < all->count; i++) {
        insert(&copy, i, all->items[i]);
    }
    return copy;
}

void
mappings_free(Mappings *all)
{
    drop(all, 0, all->count);
    base_free(all->items);
}
