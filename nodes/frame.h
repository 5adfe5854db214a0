/* SPDX-License-Identifier: Apache-2.0 */
/* Splits a stream into messages. Each message is preceded by its length, 4
 * bytes big-endian. A stream delivers bytes in pieces of any size; this puts
 * whole messages together.
 *
 *     frame_feed(&frame, bytes);
 *     while (frame_next(&frame, &message) == FRAME_READY) {
 *         ...
 *     } */
#ifndef SEEDBED_FRAME_H
#define SEEDBED_FRAME_H

#include <stdbool.h>

#include "nodes/bytes.h"

#define FRAME_HEADER 4u

typedef enum FrameStatus {
    FRAME_MORE,  /* the rest is not here yet: call frame_feed() */
    FRAME_READY, /* here is a message */
    FRAME_BAD,   /* the message is longer than the limit: close the stream */
} FrameStatus;

typedef struct Frame {
    size_t limit; /* the largest message allowed, in bytes */
    Slice input;  /* the unread rest of the last feed; borrowed */
    uint8_t header[FRAME_HEADER];
    unsigned header_count; /* how many bytes of `header` are here */
    size_t size;           /* of the message, in bytes; valid if the header is
                            * whole */
    size_t held;           /* how many bytes of it are in `partial` */
    Bytes *partial;        /* a message that began in an earlier feed */
    Bytes *given;          /* the buffer of the last message returned */
    bool bad;
} Frame;

void frame_init(Frame *frame, size_t limit);
void frame_clear(Frame *frame);

/* Adds the next bytes of the stream. They are borrowed until frame_next()
 * returns FRAME_MORE or FRAME_BAD. Call it until then, and only then feed
 * again. */
void frame_feed(Frame *frame, Slice bytes);

/* Stores the next whole message in @message. It is valid until the next call;
 * keep it longer with slice_keep(). If all of it came with one feed, its bytes
 * are not copied. After FRAME_BAD all later calls return FRAME_BAD. */
FrameStatus frame_next(Frame *frame, Slice *message);

/* Takes the owner from a small @message that came with many others. Then
 * slice_keep() copies it, and does not keep all of them in memory. */
static inline void
frame_detach(Slice *message)
{
    if (message->owner != NULL &&
        message->owner->size > 2 * message->size + 256) {
        message->owner = NULL;
    }
}

/* Writes the length that precedes a message of @size bytes. */
void frame_header(uint8_t out[FRAME_HEADER], size_t size);

#endif
