/* SPDX-License-Identifier: Apache-2.0 */
/* Cuts the output of a process into lines, and keeps them until the board has
 * them. */
#ifndef SEEDBED_TASK_OUTPUT_H
#define SEEDBED_TASK_OUTPUT_H

#include "nodes/scheduler/task_wire.h"

typedef struct Transcript {
    GPtrArray *lines;  /* TaskLine, the oldest first */
    uint64_t count;    /* of all lines so far */
    size_t size;       /* of `lines`, as the setting output_max counts it */
    size_t limit;      /* for `size`; older lines are dropped */
    GString *begun[2]; /* the unfinished line of standard output and error */
} Transcript;

void transcript_init(Transcript *transcript, size_t limit);
void transcript_clear(Transcript *transcript);

/* Adds @bytes that came at the wall time @time. */
void transcript_add(Transcript *transcript, bool error, Slice bytes,
                    SimTime time);
/* Adds a copy of a whole @line. */
void transcript_keep(Transcript *transcript, TaskLine line);
/* Finishes lines that have no newline. */
void transcript_end(Transcript *transcript, SimTime time);
/* Drops the lines up to @number. Returns true if there were any. */
bool transcript_drop(Transcript *transcript, uint64_t number);
/* Returns the first lines, or the @last ones, as many as fit into a request.
 * Stores their number in @count. The caller borrows them. */
TaskLine **transcript_piece(const Transcript *transcript, bool last,
                            size_t *count);

/* Returns true if all lines fit into one request. */
static inline bool
transcript_is_one_piece(const Transcript *transcript)
{
    return transcript->size <= TASK_OUTPUT_MAX;
}

#endif
