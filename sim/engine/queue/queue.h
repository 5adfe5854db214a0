/* SPDX-License-Identifier: Apache-2.0 */
/* The event queue: pending events, earliest first by the total order of
 * event.h. The order is always exact, even if many events have the same time.
 * In practice, a push and a pop take amortised O(1), and never more than O(log
 * n) comparisons. queue.c explains the algorithm. */
#ifndef SEEDBED_QUEUE_H
#define SEEDBED_QUEUE_H

#include "sim/engine/queue/event.h"

typedef struct Queue Queue;

/* Makes an empty queue. The caller owns it. */
Queue *queue_new(void);
/* Frees the queue, but not what pending events own: if they own memory, pop all
 * of them first. NULL is allowed. */
void queue_free(Queue *queue);

/* Copies @event into the queue. Its time must be below SIM_NEVER. It may be
 * earlier than that of events that were already popped. At most 2^31 events may
 * be pending. */
void queue_push(Queue *queue, const Event *event);

/* Moves the earliest event to @out. Returns false if there is none. */
bool queue_pop(Queue *queue, Event *out);
/* Like queue_pop(), but only for an event before @end. */
bool queue_pop_before(Queue *queue, SimTime end, Event *out);

/* Returns the time of the earliest event, or SIM_NEVER. */
SimTime queue_next_at(Queue *queue);

#endif
