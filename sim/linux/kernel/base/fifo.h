/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of bytes for pipes and sockets. All zero is an empty one. */
#ifndef SEEDBED_FIFO_H
#define SEEDBED_FIFO_H

#include "sim/linux/kernel/base/user.h"

typedef struct Fifo {
    uint8_t *memory;
    size_t start, size, capacity;
} Fifo;

/* Returns the bytes, which are contiguous. */
static inline const uint8_t *
fifo_bytes(const Fifo *fifo)
{
    return fifo->memory + fifo->start;
}

void fifo_push(Fifo *fifo, const void *bytes, size_t size);
/* Appends a text of less than 512 bytes, as base_format() makes it. */
PRINTF(2) void fifo_print(Fifo *fifo, const char *format, ...);
/* Appends the next @size bytes of @from. */
void fifo_push_user(Fifo *fifo, UserBytes *from, size_t size);
/* Moves as many bytes as fit to @to, and returns their number. */
size_t fifo_pop_user(Fifo *fifo, UserBytes *to);
void fifo_drop(Fifo *fifo, size_t size);
/* Frees the memory, and leaves an empty queue. */
void fifo_clear(Fifo *fifo);

#endif
