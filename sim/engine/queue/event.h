/* SPDX-License-Identifier: Apache-2.0 */
/* An event is something that happens to one cell at one point of true time. It
 * knows its place in the total order of all events.
 *
 * The order is (at, cell, class, from, from_seq, copy). It is packed into three
 * words, which are compared as unsigned numbers. No two events are equal, so
 * their order never depends on memory or threads. */
#ifndef SEEDBED_EVENT_H
#define SEEDBED_EVENT_H

#include "nodes/node.h"

/* If several events happen to a cell at the same time, lower classes come
 * first. */
typedef enum EventClass {
    EVENT_CLASS_WORLD = 0,
    EVENT_CLASS_START,
    EVENT_CLASS_LINK,
    EVENT_CLASS_DISK,
    EVENT_CLASS_MESSAGE,
    EVENT_CLASS_TIMER,
} EventClass;

#define EVENT_CELL_MAX     0xffffffu /* 24 bits */
#define EVENT_CLASS_MAX    0xffu
#define EVENT_FROM_SEQ_MAX (((uint64_t)1 << 56) - 1)
#define EVENT_COPY_MAX     0xffu

/* 64 bytes: one cache line, without padding. The kinds are in cell.h, and each
 * names its payload. The queue never looks at kind or payload. */
typedef struct Event {
    SimTime at;      /* true time, below SIM_NEVER */
    uint64_t order1; /* cell << 40 | class << 32 | from */
    uint64_t order2; /* from_seq << 8 | copy */
    uint32_t kind;
    uint32_t flags;
    union {
        uint64_t words[3]; /* first, so that an initialiser clears them all */
        struct {
            uint64_t serial;     /* see Active.serial */
            uint64_t reached_by; /* the host at the line's point, or 0 */
        } line;
        struct {
            uint64_t operation, token, boot;
        } disk;
        struct {
            uint64_t message, channel, in_tcp;
        } datagram;
        struct {
            uint64_t link, instance;
            union {
                uint64_t timed_out, tries, has_room, channel, size;
                uint64_t window; /* count << 1 | closed */
            };
        } stream;
        struct {
            uint64_t slot, boot;
        } timer;
        struct {
            uint64_t child, incarnation;
        } process;
        struct {
            uint64_t timer, asked_at;
        } obeyed;
        struct {
            uint64_t channel, link, boot;
        } local;
        struct {
            uint64_t id, state;
        } host;
        uint64_t only_leader, ends_wait, budget;
    };
    void *data;
} Event;

_Static_assert(sizeof(void *) == 8, "Seedbed needs a 64-bit machine");
_Static_assert(sizeof(Event) == 64, "an event is one cache line");

/* Returns an event that has its place in the order and is 0 otherwise. It
 * happens to @cell, 0 to EVENT_CELL_MAX, at @at. Cell @from has caused it as
 * its emission number @from_seq. @copy is different for each duplicate of an
 * emission. */
static inline Event
event_key(SimTime at, uint32_t cell, EventClass class, uint32_t from,
          uint64_t from_seq, uint32_t copy)
{
    return (Event){
        .at = at,
        .order1 = ((uint64_t)cell << 8 | class) << 32 | from,
        .order2 = from_seq << 8 | copy,
    };
}

static inline SimTime
event_at(const Event *event)
{
    return event->at;
}

static inline uint32_t
event_cell(const Event *event)
{
    return (uint32_t)(event->order1 >> 40);
}

static inline EventClass
event_class(const Event *event)
{
    return (EventClass)(event->order1 >> 32 & EVENT_CLASS_MAX);
}

static inline uint32_t
event_from(const Event *event)
{
    return (uint32_t)event->order1;
}

static inline uint64_t
event_from_seq(const Event *event)
{
    return event->order2 >> 8;
}

static inline uint32_t
event_copy(const Event *event)
{
    return (uint32_t)(event->order2 & EVENT_COPY_MAX);
}

/* Copies an event that was just filled in. It copies word by word, as the event
 * was written. A copy in halves of a cache line would have to wait until all
 * words have left the store buffer, which takes 20 cycles. */
static inline void
event_store(Event *to, const Event *from)
{
    const uint64_t *word = (const uint64_t *)from;
    uint64_t *out = (uint64_t *)to;

    for (unsigned i = 0; i < sizeof(Event) / sizeof(*word); i++) {
        uint64_t one = word[i];

        __asm__("" : "+r"(one)); /* so that words are copied one by one */
        out[i] = one;
    }
}

/* Returns true if @left comes before @right. */
static inline bool
event_before(const Event *left, const Event *right)
{
    if (left->at != right->at) {
        return left->at < right->at;
    }
    if (left->order1 != right->order1) {
        return left->order1 < right->order1;
    }
    return left->order2 < right->order2;
}

/* Returns -1, 0 or 1. It returns 0 only if both are the same event, or copies
 * of it. */
static inline int
event_compare(const Event *left, const Event *right)
{
    return event_before(left, right) ? -1 : event_before(right, left);
}

#endif
