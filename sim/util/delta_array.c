/* SPDX-License-Identifier: Apache-2.0 */
/* A page is compressed word by word. For each word of the item, there is a mask
 * of the items at which its step changes, and then those steps. All are
 * varints, with the sign of a step in its lowest bit. */
#include "sim/util/delta_array.h"

#include "nodes/packed.h"

/* The pages that stay open: for all arrays together, and for each of them. */
#define OPEN_SHARED 512u
#define OPEN_EACH   4u
#define VARINT_MAX  10u /* bytes */

/* An item of DeltaArrays.open. Its page may be gone or compressed by now. */
typedef struct Opened {
    DeltaArray *array;
    size_t page;
} Opened;

static void
pack(DeltaPage *page, size_t words)
{
    g_autofree uint8_t *bytes =
        g_malloc(words * (page->open + 1u) * VARINT_MAX);
    const uint64_t *items = page->data;
    uint8_t *at = bytes;

    for (size_t word = 0; word < words; word++) {
        uint64_t steps[DELTA_ARRAY_PAGE], mask = 0, value = 0, step = 0;
        unsigned count = 0;

        for (unsigned i = 0; i < page->open; i++) {
            if (items[i * words + word] - value != step) {
                steps[count++] = step = items[i * words + word] - value;
                mask |= UINT64_C(1) << i;
            }
            value += step;
        }
        at = packed_put_varint(at, mask);
        for (unsigned i = 0; i < count; i++) {
            at = packed_put_varint(at, steps[i] << 1 ^ -(steps[i] >> 63));
        }
    }
    g_free(page->data);
    *page = (DeltaPage){g_memdup2(bytes, (size_t)(at - bytes)),
                        .packed = page->open, .size = (unsigned)(at - bytes)};
}

static void
unpack(const DeltaPage *page, size_t words, uint64_t *items)
{
    PackedReader reader = packed_reader(slice_of(page->data, page->size));

    for (size_t word = 0; word < words; word++) {
        uint64_t mask = packed_get_varint(&reader), value = 0, step = 0;

        for (unsigned i = 0; i < page->packed; i++) {
            if (mask >> i & 1) {
                step = packed_get_varint(&reader);
                step = step >> 1 ^ -(step & 1);
            }
            items[i * words + word] = value += step;
        }
    }
    g_assert(!reader.bad && reader.at == reader.end);
}

static void
open_page(DeltaArray *array, uint64_t index)
{
    size_t number = index / DELTA_ARRAY_PAGE;
    DeltaPage *page;
    uint8_t room = DELTA_ARRAY_PAGE;
    void *items;

    if (number >= array->page_count) {
        size_t count = number + number / 4 + 1;

        array->pages = g_renew(DeltaPage, array->pages, count);
        memset(array->pages + array->page_count, 0,
               (count - array->page_count) * sizeof(DeltaPage));
        array->page_count = count;
    }
    /* Many arrays stay short, so the first page grows in steps. It must do so
     * only when the array grows, because its items move. */
    if (number > 0 && array->pages[0].open % DELTA_ARRAY_PAGE != 0) {
        open_page(array, DELTA_ARRAY_PAGE - 1);
    }
    while (room / 4u >= array->len) {
        room /= 4;
    }
    page = &array->pages[number];
    g_assert(room > page->open && room >= page->packed);
    items = g_malloc0(room * array->item_size);
    if (page->open > 0) {
        memcpy(items, page->data, page->open * array->item_size);
    } else {
        g_queue_push_tail(&array->owner->open,
                          g_memdup2(&(Opened){array, number}, sizeof(Opened)));
    }
    if (page->packed > 0) {
        unpack(page, array->item_size / 8, items);
    }
    g_free(page->data);
    *page = (DeltaPage){items, .open = room};
}

void
delta_array_open(DeltaArray *array, uint64_t index)
{
    size_t page = index / DELTA_ARRAY_PAGE;

    array->len = MAX(array->len, index + 1);
    if (page >= array->page_count ||
        index % DELTA_ARRAY_PAGE >= array->pages[page].open) {
        open_page(array, index);
    }
}

void
delta_array_compress(DeltaArrays *owner)
{
    while (owner->open.length > owner->limit) {
        g_autofree Opened *oldest = g_queue_pop_head(&owner->open);
        DeltaArray *array = oldest->array;

        if (oldest->page < array->page_count &&
            array->pages[oldest->page].open > 0) {
            pack(&array->pages[oldest->page], array->item_size / 8);
        }
    }
}

void
delta_array_empty(DeltaArray *array)
{
    for (size_t i = 0; i < array->page_count; i++) {
        g_free(array->pages[i].data);
    }
    g_clear_pointer(&array->pages, g_free);
    array->len = array->page_count = 0;
}

DeltaArray *
delta_array_new(DeltaArrays *owner, size_t item_size)
{
    DeltaArray *array = g_new(DeltaArray, 1);

    g_assert(item_size > 0 && item_size % 8 == 0);
    *array = (DeltaArray){.item_size = item_size, .owner = owner};
    owner->all = g_slist_prepend(owner->all, array);
    owner->limit = MAX(owner->limit, OPEN_SHARED) + OPEN_EACH;
    return array;
}

void
delta_array_free_all(DeltaArrays *owner)
{
    for (GSList *at = owner->all; at != NULL; at = at->next) {
        delta_array_empty(at->data);
    }
    g_slist_free_full(owner->all, g_free);
    g_queue_clear_full(&owner->open, g_free);
    *owner = (DeltaArrays){0};
}
