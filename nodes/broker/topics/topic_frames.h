/* SPDX-License-Identifier: Apache-2.0 */
/* A row of frames. Each is one message after its length, which has 4 bytes and
 * is little-endian. */
#ifndef SEEDBED_TOPIC_FRAMES_H
#define SEEDBED_TOPIC_FRAMES_H

#include <glib.h>
#include <stdbool.h>
#include <string.h>

#include "nodes/bytes.h"

#define TOPIC_FRAME_HEADER 4u
#define TOPIC_MESSAGE_MAX  (1024u * 1024u)
#define TOPIC_PRIORITY_MAX 9u

static inline void
topic_frames_header(uint8_t out[TOPIC_FRAME_HEADER], size_t size)
{
    uint32_t word = GUINT32_TO_LE((uint32_t)size);

    memcpy(out, &word, sizeof word);
}

/* Takes the first message off @frames. Returns false if there is no whole
 * one. */
static inline bool
topic_frames_next(Slice *frames, Slice *message)
{
    uint32_t size;

    if (frames->size < TOPIC_FRAME_HEADER) {
        return false;
    }
    memcpy(&size, frames->data, sizeof size);
    size = GUINT32_FROM_LE(size);
    if (size > frames->size - TOPIC_FRAME_HEADER) {
        return false;
    }
    *message = (Slice){frames->data + TOPIC_FRAME_HEADER, size, frames->owner};
    frames->data += TOPIC_FRAME_HEADER + size;
    frames->size -= TOPIC_FRAME_HEADER + size;
    return true;
}

/* Takes up to @count frames off @frames, and returns them. */
static inline Slice
topic_frames_take(Slice *frames, uint64_t count)
{
    Slice taken = *frames, message;

    while (count > 0 && topic_frames_next(frames, &message)) {
        count--;
    }
    taken.size -= frames->size;
    return taken;
}

/* Returns true if @frames are exactly @count whole frames. */
static inline bool
topic_frames_check(Slice frames, uint64_t count)
{
    Slice message;

    while (topic_frames_next(&frames, &message)) {
        count--;
    }
    return count == 0 && frames.size == 0;
}

#endif
