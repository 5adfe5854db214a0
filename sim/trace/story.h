/* SPDX-License-Identifier: Apache-2.0 */
/* Tells what happened in a run in plain words and in order: elections, faults,
 * refused and lost requests, and when the service was available again. It has
 * at most STORY_LINES lines. From a longer story, it first leaves out lines
 * about refusals, and then lines that are far from its ends and from the
 * beginning of a failure. Without a failure, some faults stay wherever they
 * are, and so do headlines; a story with headlines loses all its details. */
#ifndef SEEDBED_STORY_H
#define SEEDBED_STORY_H

#include "sim/companion/trace_words.h"
#include "sim/engine/record.h"

#define STORY_LINES 26u
#define STORY_SIZE  6656u

typedef struct Story Story;

/* With @aloud, each line also goes to standard error at once, with its virtual
 * time and the real time since this call. */
Story *story_new(unsigned node_count, bool aloud);
/* Tells which hosts form which group, unless there is nothing to tell. */
void story_set_groups(Story *story, TraceGroups groups);
void story_observe(Story *story, const Record *record);
/* Adds a line from another source. It may be earlier than other lines. */
void story_tell(void *story, SimTime at, const char *text);
/* The same for a line about the whole run. The first 12 of these are shown in
 * addition to STORY_LINES. */
void story_conclude(void *story, SimTime at, const char *text);
/* Call it if the run has a failure that began at @at: then story_finish() keeps
 * the lines around that moment. @text says what happened then, or is "" if
 * another line does. */
void story_centre(Story *story, SimTime at, const char *text);
/* Like story_tell(). */
void story_detail(void *story, SimTime at, const char *text);
void story_headline(void *story, SimTime at, const char *text);
/* Appends the lines up to @at, and the conclusions, to @out. */
void story_until(const Story *story, SimTime at, GString *out);
/* Writes the story to @text (STORY_SIZE bytes), and all lines to @all, which
 * may be NULL. Frees @story. */
void story_finish(Story *story, char *text, GString *all);
/* Returns what the fault with @number hit in the finished story @text: "crash
 * n1 (head)". Returns NULL if the story lacks that fault or has no groups. The
 * caller owns the result. */
char *story_fault(const char *text, unsigned number);

#endif
