/* SPDX-License-Identifier: Apache-2.0 */
/* The part of a history file that is in memory. All notations are read through
 * it, so only this file decides whether the input has ended or has failed. */
#ifndef SEEDBED_HISTORY_TEXT_H
#define SEEDBED_HISTORY_TEXT_H

#include <stdint.h>

#include "sim/history/unpacked.h"

/* The first size of the buffer. */
#define HISTORY_TEXT_SIZE ((size_t)64 << 10)

typedef struct HistoryText {
    const char *at, *end; /* read, but not used yet; the caller advances `at` */
    uint64_t line; /* the number of the line at `at`; the caller counts */
    bool whole;    /* the file was read without an error up to its end */
    size_t most;   /* the buffer does not grow beyond this size */
    char *name;    /* of the file, for messages */
    Unpacked source;
    bool owned; /* `source` has to be closed */
    char *buffer;
    size_t capacity;
} HistoryText;

void history_text_init(HistoryText *text, const char *name, Unpacked source,
                       bool owned);
void history_text_clear(HistoryText *text);
/* Reads more, or sets `whole`, which must be false. The unused text may move.
 * Returns false and sets @error if the file cannot be read or unpacked. The
 * code is G_FILE_ERROR_NOMEM if the unused text has reached `most`. */
bool history_text_more(HistoryText *text, GError **error);

#endif
