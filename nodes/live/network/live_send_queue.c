/* SPDX-License-Identifier: Apache-2.0 */
/* An array of slices. Neighbours in the same block become one slice. */
#include "nodes/live/network/live_send_queue.h"

#include <glib.h>
#include <stdbool.h>
#include <string.h>

/* Smaller slices are copied, so that one system call takes many of them. */
#define SHARE_MIN 1024u
/* References keep at most this much memory, plus four times the queued bytes.
 * Otherwise a slow reader of small slices would keep many large blocks. */
#define PINNED_FREE ((size_t)1 << 20)
/* The usual sizes of a block for copies. */
#define COPIES_MIN ((size_t)1000)
#define COPIES_MAX ((size_t)64 * 1024)

typedef struct LiveQueuePart {
    Slice bytes;
    size_t pinned; /* its share of LiveQueue.pinned */
} Part;

static void
make_room(LiveQueue *queue)
{
    if (queue->first > queue->capacity / 2) {
        queue->end -= queue->first;
        memmove(queue->parts, queue->parts + queue->first,
                queue->end * sizeof(Part));
        queue->first = 0;
    } else {
        queue->capacity = MAX(8, 2 * queue->capacity);
        queue->parts = g_renew(Part, queue->parts, queue->capacity);
    }
}

static void
append(LiveQueue *queue, Slice bytes, size_t pinned)
{
    queue->size += bytes.size;
    if (queue->end > queue->first) {
        Slice *last = &queue->parts[queue->end - 1].bytes;

        if (last->owner == bytes.owner &&
            last->data + last->size == bytes.data) {
            last->size += bytes.size;
            return;
        }
    }
    if (queue->end == queue->capacity) {
        make_room(queue);
    }
    queue->parts[queue->end++] = (Part){slice_keep(bytes), pinned};
    queue->pinned += pinned;
}

/* Appends a reference. Returns false if a copy is better. */
static bool
share(LiveQueue *queue, Slice bytes)
{
    size_t pinned;

    if (bytes.owner == NULL || bytes.size < SHARE_MIN) {
        return false;
    }
    pinned = bytes.owner == queue->shared ? 0 : bytes.owner->size;
    if (queue->pinned + pinned > PINNED_FREE + 4 * (queue->size + bytes.size)) {
        return false;
    }
    queue->shared = bytes.owner;
    append(queue, bytes, pinned);
    return true;
}

void
live_queue_add(LiveQueue *queue, Slice bytes)
{
    if (share(queue, bytes)) {
        return;
    }
    while (bytes.size > 0) {
        Slice copy;

        if (queue->copies == NULL || queue->copied == queue->copies->size) {
            size_t usual = CLAMP(queue->size, COPIES_MIN, COPIES_MAX);

            bytes_unref(queue->copies);
            queue->copies = bytes_new(MAX(bytes.size, usual));
            queue->copied = 0;
        }
        copy = slice_sub(slice_bytes(queue->copies), queue->copied, bytes.size);
        memcpy(queue->copies->data + queue->copied, bytes.data, copy.size);
        queue->copied += copy.size;
        append(queue, copy, 0);
        bytes = slice_sub(bytes, copy.size, SIZE_MAX);
    }
}

unsigned
live_queue_peek(const LiveQueue *queue, uv_buf_t *buffers, unsigned count,
                size_t *size)
{
    size_t left = *size;
    unsigned i;

    for (i = 0; i < count && queue->first + i < queue->end && left > 0; i++) {
        Slice bytes = slice_sub(queue->parts[queue->first + i].bytes, 0, left);

        buffers[i].base = (char *)(uintptr_t)bytes.data;
        buffers[i].len = bytes.size;
        left -= bytes.size;
    }
    *size -= left;
    return i;
}

void
live_queue_drop(LiveQueue *queue, size_t size)
{
    g_assert(size <= queue->size);
    queue->size -= size;
    while (size > 0) {
        Part *part = &queue->parts[queue->first];

        if (size < part->bytes.size) {
            part->bytes = slice_sub(part->bytes, size, SIZE_MAX);
            break;
        }
        size -= part->bytes.size;
        queue->pinned -= part->pinned;
        bytes_unref(part->bytes.owner);
        queue->first++;
    }
    if (queue->size == 0) {
        bytes_unref(queue->copies);
        g_free(queue->parts);
        *queue = (LiveQueue){0};
    }
}

void
live_queue_clear(LiveQueue *queue)
{
    live_queue_drop(queue, queue->size);
}
