/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a number of JSON or EDN in one spelling, so that equal numbers have
 * equal texts: 1.0 becomes 1, and 1e2 becomes 100. All digits count, however
 * large the number is. */
#ifndef SEEDBED_FORM_NUMBER_H
#define SEEDBED_FORM_NUMBER_H

#include <glib.h>
#include <stdbool.h>
#include <stddef.h>

/* The text is at most this many times as long as the one that was read. */
#define FORM_NUMBER_GROWTH 5u

/* Appends the number in @text to @out. Returns false if that is no number, or
 * if its exponent has more than nine digits. */
bool form_number(const char *text, size_t size, GString *out);
/* Appends a number that only Clojure writes in this way: a ratio such as 3/4,
 * or an integer such as 0x1F, 017 or 2r101. A ratio stays one only if it has no
 * finite decimal form. Returns false if @text is no such number, or if a part
 * of it does not fit 64 bits. */
bool form_number_clojure(const char *text, size_t size, GString *out);

#endif
