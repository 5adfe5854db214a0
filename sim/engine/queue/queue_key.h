/* SPDX-License-Identifier: Apache-2.0 */
/* The queue moves and compares small keys instead of events. This file has the
 * keys and how they are sorted. Private to the queue. */
#ifndef SEEDBED_QUEUE_KEY_H
#define SEEDBED_QUEUE_KEY_H

#include <glib.h>

#include "sim/engine/queue/event.h"

/* Time, cell and class are enough to order most events. Only if these are
 * equal, the events themselves are compared. */
typedef struct Key {
    SimTime at;
    uint64_t tail; /* order1's upper half << 32 | slot */
} Key;

static inline Key
queue_key_of(const Event *event, uint32_t slot)
{
    return (Key){event->at, (event->order1 & ~(uint64_t)UINT32_MAX) | slot};
}

/* Returns the key of another event with the same time, cell and class as
 * @key. */
static inline Key
queue_key_with_slot(Key key, uint32_t slot)
{
    return (Key){key.at, (key.tail & ~(uint64_t)UINT32_MAX) | slot};
}

static inline uint32_t
queue_key_slot(Key key)
{
    return (uint32_t)key.tail;
}

/* queue_key_before() for keys with equal time, cell and class. An event in
 * @events does not have its time, which is only in its key. */
bool queue_key_before_tied(const Event *events, Key left, Key right);

/* Returns true if @left comes before @right. Exact. The keys belong to the
 * slots of @events. */
static inline bool
queue_key_before(const Event *events, Key left, Key right)
{
    if (__builtin_expect(left.at != right.at, 1)) {
        return left.at < right.at;
    }
    if ((left.tail ^ right.tail) >> 32 != 0) {
        return left.tail < right.tail;
    }
    return queue_key_before_tied(events, left, right);
}

/* Returns the smallest shift with @span >> shift < @bucket_count, which must be
 * positive. */
static inline unsigned
queue_key_shift(uint64_t span, uint64_t bucket_count)
{
    unsigned shift = 0;

    if (span >= bucket_count) {
        /* The number of bits that span has more than bucket_count, less one
         * ... */
        shift = (unsigned)__builtin_clzll(bucket_count) -
                (unsigned)__builtin_clzll(span);
        /* ... which may be one too small. */
        shift += (span >> shift) >= bucket_count;
    }
    return shift;
}

/* Writes @count @keys in order to @sorted, and overwrites @keys. About 8 ns for
 * each key if times are spread evenly, O(n log n) at worst. */
void queue_key_sort(const Event *events, Key *keys, size_t count, Key *sorted);

typedef struct Keys {
    Key *items;
    size_t count;
    size_t capacity;
} Keys;

/* Like g_realloc(), but aligned to cache lines, and with huge pages for large
 * blocks. Aborts if there is no memory. Release the result with free(). */
void *queue_keys_grow(void *old, size_t old_size, size_t new_size);

/* Makes room for @count keys in all. */
static inline void
queue_keys_reserve(Keys *keys, size_t count)
{
    if (G_UNLIKELY(count > keys->capacity)) {
        size_t after = MAX(2 * keys->capacity, MAX(count, 64));

        keys->items = queue_keys_grow(keys->items, keys->capacity * sizeof(Key),
                                      after * sizeof(Key));
        keys->capacity = after;
    }
}

#endif
