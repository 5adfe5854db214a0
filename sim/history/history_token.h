/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the tokens of a line of a history: strings, integers, punctuation, and
 * values that are skipped. After a mistake a function returns false and sets
 * the message of @cursor, in which @what names the expected token. */
#ifndef SEEDBED_HISTORY_TOKEN_H
#define SEEDBED_HISTORY_TOKEN_H

#include <stdarg.h>
#include <string.h>

#include "sim/history/history_line.h"

/* Reads a string, or another name of EDN. @text is a slice of the line, or of
 * the scratch memory if the string has escapes. */
bool history_token_string(HistoryLine *cursor, const char *what, Slice *text);
/* Reads a string. In JSON, "base64:..." stands for bytes, as history_print()
 * writes them. */
bool history_token_bytes(HistoryLine *cursor, const char *what, Slice *bytes);
/* Reads an integer that is not negative and fits 64 bits. */
bool history_token_unsigned(HistoryLine *cursor, const char *what,
                            uint64_t *value);
/* Skips a JSON value of a member that is not needed. */
bool history_token_skip_value(HistoryLine *cursor, unsigned depth);

/* The rest is inline, because the parser calls it for nearly every token. */

static inline void
skip_space(HistoryLine *cursor)
{
    while (cursor->at < cursor->end &&
           (*cursor->at == ' ' || *cursor->at == '\t' || *cursor->at == '\r' ||
            *cursor->at == '\n')) {
        cursor->at++;
    }
}

static inline bool
take(HistoryLine *cursor, char c)
{
    if (cursor->at == cursor->end || *cursor->at != c) {
        return false;
    }
    cursor->at++;
    return true;
}

static inline bool
take_word(HistoryLine *cursor, const char *word)
{
    size_t size = strlen(word);

    if ((size_t)(cursor->end - cursor->at) < size ||
        memcmp(cursor->at, word, size) != 0) {
        return false;
    }
    cursor->at += size;
    return true;
}

/* Keeps the first message. Returns false. */
static inline bool fail(HistoryLine *cursor, const char *format, ...)
    G_GNUC_PRINTF(2, 3);

static inline bool
fail(HistoryLine *cursor, const char *format, ...)
{
    va_list arguments;

    if (cursor->message == NULL) {
        va_start(arguments, format);
        cursor->message = g_strdup_vprintf(format, arguments);
        va_end(arguments);
    }
    return false;
}

#endif
