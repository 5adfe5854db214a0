/* SPDX-License-Identifier: Apache-2.0 */
/* Aligns the exchanges of a finding without and with its fault, and chooses
 * those that a reader must see. */
#ifndef SEEDBED_SEQUENCE_H
#define SEEDBED_SEQUENCE_H

#include <stdbool.h>

#include "sim/util/json_read.h"

/* An exchange. If its service calls others, the answer is a step of its own. */
typedef struct SequenceStep {
    JsonNode *exchange;
    /* A step with an `event` is no message, but a sentence. */
    const char *event, *subject;
    int64_t at_ns;
    unsigned twin; /* 1 or 2 if the test's request comes twice, or else 0 */
    GQuark key;    /* steps with the same key can share a row */
    unsigned caller, service; /* indexes into Sequence.hosts */
    unsigned content_hash;
    bool asks, answers, struck, writes, held;
    bool races;   /* the finding names it */
    bool outer;   /* the test's request, or its answer */
    bool routine; /* a login, a setting, or polling that finds nothing */
} SequenceStep;

typedef enum SequenceMark {
    SEQUENCE_EQUAL,
    SEQUENCE_MORE, /* the two sides are not compared */
    SEQUENCE_ROUTINE,
    SEQUENCE_MOVED,
    SEQUENCE_MISSING, /* this and the later marks are differences */
    SEQUENCE_REPEATED,
    SEQUENCE_NEW,
    SEQUENCE_REFUSED,
    SEQUENCE_DIFFERENT,
    SEQUENCE_HELD,
    SEQUENCE_RESTART,
    SEQUENCE_FAULT,
    SEQUENCE_MARKS
} SequenceMark;

typedef struct SequenceRow {
    const SequenceStep *without, *with; /* one of them may be NULL */
    SequenceMark mark;
    unsigned fault; /* counts the faults from 1, if there are several */
    bool shown;     /* it is not folded */
} SequenceRow;

typedef struct Sequence {
    GPtrArray *hosts;       /* names */
    GArray *without, *with; /* of SequenceStep */
    GArray *rows;           /* of SequenceRow */
} Sequence;

/* Borrows @finding, which may be any JSON, until sequence_clear(). */
void sequence_init(Sequence *sequence, JsonNode *finding);
void sequence_clear(Sequence *sequence);
/* Returns the name of a side of @finding, borrowed. */
const char *sequence_caption(JsonNode *finding, bool with);
/* Returns true if the text @name of @object is @value. */
bool sequence_is(JsonNode *object, const char *name, const char *value);
/* Returns true if the texts @name differ in more than times and long ids. */
bool sequence_differ(JsonNode *one, JsonNode *other, const char *name);
/* Appends the text @name of @one, and marks the words that @other lacks. @other
 * may be NULL. */
void sequence_words(GString *out, JsonNode *one, JsonNode *other,
                    const char *name);
/* Appends the diagram of @finding. Its folds hold up to @folded_max rows. */
void sequence_draw(GString *out, JsonNode *finding, unsigned folded_max);

#endif
