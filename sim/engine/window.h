/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the cells of a window of time independently of each other, and returns
 * their records in the total order. Between two windows all events are in the
 * queue of the run, so the engine may also handle them one by one. A cell
 * without an event in the window costs nothing. */
#ifndef SEEDBED_WINDOW_H
#define SEEDBED_WINDOW_H

#include "sim/engine/cell.h"
#include "sim/engine/workers.h"

typedef struct Window Window;

/* Which worker runs a cell. */
typedef enum WindowMode {
    WINDOW_ALONE, /* the first one */
    WINDOW_FIXED, /* for cell i, worker i - 1 modulo their number */
    WINDOW_SHARED /* the first that is free */
} WindowMode;

/* Borrows all pointers. */
Window *window_new(CellWorld *shared, Queue *queue, Workers *workers);
void window_free(Window *window);
/* Handles the next events before @end, up to the next event of the world. No
 * cell may be able to reach another one before @end. Returns how many it has
 * handled: 0 if the world or @end comes next. */
uint64_t window_run(Window *window, SimTime end, WindowMode mode);
/* Returns the next record of the window, which is valid until the next call.
 * Returns NULL after the last one; only then may other events be handled. */
Record *window_next(Window *window);

#endif
