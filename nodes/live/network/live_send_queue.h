/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of bytes. It refers to large slices that have an owner, and copies
 * the others. An empty queue is all zero. */
#ifndef SEEDBED_LIVE_SEND_QUEUE_H
#define SEEDBED_LIVE_SEND_QUEUE_H

#include <uv.h>

#include "nodes/bytes.h"

typedef struct LiveQueue {
    size_t size;                 /* bytes */
    struct LiveQueuePart *parts; /* [first..end) */
    unsigned first, end, capacity;
    Bytes *copies;       /* the block for the next copy, or NULL */
    size_t copied;       /* bytes of it that are in use */
    const Bytes *shared; /* the owner of the last reference; only compared */
    size_t pinned;       /* total size of the owners of all references */
} LiveQueue;

void live_queue_add(LiveQueue *queue, Slice bytes);
/* Describes the first bytes, at most *@size, in at most @count @buffers.
 * Returns the number of buffers, and sets *@size to their total size. They stay
 * valid until the bytes are dropped. */
unsigned live_queue_peek(const LiveQueue *queue, uv_buf_t *buffers,
                         unsigned count, size_t *size);
/* Removes the first @size bytes. */
void live_queue_drop(LiveQueue *queue, size_t size);
void live_queue_clear(LiveQueue *queue);

#endif
