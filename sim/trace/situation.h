/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a run at one moment: which nodes are up, which one leads, which
 * faults are in force, what clients wait for, and the last lines of the trace.
 * The moment is the end of the run, or that of situation_hold(). */
#ifndef SEEDBED_SITUATION_H
#define SEEDBED_SITUATION_H

#include "sim/trace/trace_text.h"

/* The most bytes that situation_text() writes, including the NUL. */
#define SITUATION_SIZE 16384u

typedef struct Situation Situation;

/* @about is borrowed for the call. */
Situation *situation_new(const TraceAbout *about);
void situation_free(Situation *situation);
/* @lines is the output of trace_text_record() for @record, or empty. */
void situation_observe(Situation *situation, const Record *record,
                       const GString *lines);
/* Returns the lines that follow those about nodes and faults. The caller may
 * append to them. Borrowed. */
GString *situation_extra(Situation *situation);
/* Chooses the current moment. Of later records, only the first lines are
 * shown. */
void situation_hold(Situation *situation);
/* Writes the description to @text, which has SITUATION_SIZE bytes. The rest is
 * cut off. */
void situation_text(const Situation *situation, char *text);

#endif
