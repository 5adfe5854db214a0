/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of bytes in one block, which moves them to its front when that is
 * cheap. */
#include "sim/linux/kernel/base/fifo.h"

/* Returns room for @size more bytes. */
static uint8_t *
reserve(Fifo *fifo, size_t size)
{
    if (fifo->start + fifo->size + size > fifo->capacity) {
        if (fifo->start >= fifo->size) {
            memmove(fifo->memory, fifo_bytes(fifo), fifo->size);
            fifo->start = 0;
        }
        fifo->capacity = MAX(fifo->capacity, fifo->start + fifo->size + size);
        fifo->memory = base_resize(fifo->memory, fifo->capacity);
    }
    return fifo->memory + fifo->start + fifo->size;
}

void
fifo_push(Fifo *fifo, const void *bytes, size_t size)
{
    memcpy(reserve(fifo, size), bytes, size);
    fifo->size += size;
}

void
fifo_print(Fifo *fifo, const char *format, ...)
{
    char text[512];
    va_list values;

    va_start(values, format);
    fifo_push(fifo, text, base_vformat(text, sizeof text, format, values));
    va_end(values);
}

void
fifo_push_user(Fifo *fifo, UserBytes *from, size_t size)
{
    user_take(from, reserve(fifo, size), size);
    fifo->size += size;
}

size_t
fifo_pop_user(Fifo *fifo, UserBytes *to)
{
    size_t size = MIN(fifo->size, to->left);

    user_give(to, fifo_bytes(fifo), size);
    fifo_drop(fifo, size);
    return size;
}

void
fifo_drop(Fifo *fifo, size_t size)
{
    assert(size <= fifo->size);
    fifo->size -= size;
    fifo->start = fifo->size == 0 ? 0 : fifo->start + size;
}

void
fifo_clear(Fifo *fifo)
{
    base_free(fifo->memory);
    *fifo = (Fifo){0};
}
