/* SPDX-License-Identifier: Apache-2.0 */
/* The mappings of a space as the program has made them, for /proc/ID/maps. */
#ifndef SEEDBED_MAPPINGS_H
#define SEEDBED_MAPPINGS_H

#include "sim/linux/kernel/files/inode.h"

typedef struct Mapping {
    uintptr_t start, end;
    int protection;
    bool shared;
    Inode *inode;    /* NULL: anonymous */
    uint64_t offset; /* in @inode */
    bool is_heap;    /* counts as resident in full while it is writable */
} Mapping;

/* All zero is an empty list. It has a reference to each inode. */
typedef struct Mappings {
    Mapping *items; /* in order */
    size_t count;
} Mappings;

/* Returns the mapping that has @address, or NULL. */
const Mapping *mappings_find(const Mappings *all, uintptr_t address);
/* Adds @mapping, in place of all that it overlaps. */
void mappings_add(Mappings *all, Mapping mapping);
void mappings_remove(Mappings *all, uintptr_t start, uintptr_t end);
void mappings_protect(Mappings *all, uintptr_t start, uintptr_t end,
                      int protection);
/* Notes what mremap() has done. */
void mappings_move(Mappings *all, uintptr_t from, size_t size, uintptr_t to,
                   size_t new_size);
Mappings mappings_copy(const Mappings *all);
void mappings_free(Mappings *all);

#endif
