/* SPDX-License-Identifier: Apache-2.0 */
/* Reads one value of JSON or EDN and writes it so that equal values have equal
 * texts: without needless blanks, with the members of objects, maps and sets in
 * the order of their texts, and with numbers and strings in one spelling.
 *
 * EDN is the notation of Clojure, in which Jepsen writes histories. Its values
 * are written as JSON where JSON has them: lists and vectors are arrays, and
 * nil is null. The others differ from every value of JSON, as in Clojure:
 * :keyword, 'symbol, \c for a character, ##Inf, #{1,2} for a set and {:id 1}
 * for a map. Tags such as #inst are left out. */
#ifndef SEEDBED_FORM_H
#define SEEDBED_FORM_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

typedef struct FormReader {
    const char *at, *end;
    bool edn;
    uint64_t line;     /* of `at` */
    unsigned depth;    /* 0 */
    const char *wrong; /* the first mistake: a constant text; else NULL */
    const char *space; /* NULL; of the names in the map that is read */
} FormReader;

/* Skips a blank or a byte order mark, or in EDN a comma, a comment or a
 * discarded form. Returns false if none of these comes next. */
bool form_skip_one(FormReader *reader);
/* Skips all of these that come next. */
void form_skip(FormReader *reader);
/* Appends the next value to @out. Returns false if there is none, and sets
 * `wrong`. */
bool form_read(FormReader *reader, GString *out);
/* Returns the size of the value at the beginning of @text, which form_read()
 * wrote. */
size_t form_size(const char *text, size_t size);

#endif
