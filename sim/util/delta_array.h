/* SPDX-License-Identifier: Apache-2.0 */
/* An array that compresses its old items without loss. It is for items that are
 * much like the ones before them, and that are seldom needed again: a word
 * costs almost nothing if it stays the same or grows in equal steps.
 *
 * Items are kept in pages. Using an item opens its page, and only
 * delta_array_rest() compresses pages, so short runs never pay for that. */
#ifndef SEEDBED_DELTA_ARRAY_H
#define SEEDBED_DELTA_ARRAY_H

#include <glib.h>
#include <stdint.h>

#include "nodes/cold.h"

#define DELTA_ARRAY_PAGE 64u /* items */

/* Owns arrays, and limits their open pages. All zero is an empty one. */
typedef struct DeltaArrays {
    GSList *all;
    GQueue open;    /* pages, in the order in which they were opened */
    unsigned limit; /* of `open`, after delta_array_rest() */
} DeltaArrays;

typedef struct DeltaPage {
    void *data;     /* items, compressed bytes, or NULL if all items are 0 */
    unsigned size;  /* of the compressed bytes */
    uint8_t open;   /* items in `data`; 0 if it is compressed */
    uint8_t packed; /* items in `data` if it is compressed; otherwise 0 */
} DeltaPage;

typedef struct DeltaArray {
    uint64_t len; /* items */
    DeltaArrays *owner;
    /* Private. */
    size_t item_size, page_count;
    DeltaPage *pages;
} DeltaArray;

/* Returns an empty array that belongs to @owner. @item_size is a multiple of
 * 8. */
DeltaArray *delta_array_new(DeltaArrays *owner, size_t item_size);
/* Frees all arrays of @owner. */
void delta_array_free_all(DeltaArrays *owner);
/* Removes all items. */
void delta_array_empty(DeltaArray *array);

/* The slow parts of the functions below. */
void delta_array_open(DeltaArray *array, uint64_t index);
void delta_array_compress(DeltaArrays *owner);

/* Returns item @index. If needed, the array grows by items that are 0. The
 * pointer is valid until this array grows, or until delta_array_rest(). */
static inline void *
delta_array_at(DeltaArray *array, uint64_t index)
{
    size_t page = index / DELTA_ARRAY_PAGE, place = index % DELTA_ARRAY_PAGE;

    if (RARE(index >= array->len || place >= array->pages[page].open)) {
        delta_array_open(array, index);
    }
    return (char *)array->pages[page].data + place * array->item_size;
}

/* Appends an item that is 0, and returns it. */
static inline void *
delta_array_add(DeltaArray *array)
{
    return delta_array_at(array, array->len);
}

/* Compresses the oldest open pages of @owner if there are many. No pointer to
 * an item of its arrays may be used afterwards. */
static inline void
delta_array_rest(DeltaArrays *owner)
{
    if (RARE(owner->open.length > owner->limit)) {
        delta_array_compress(owner);
    }
}

#endif
