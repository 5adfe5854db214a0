/* SPDX-License-Identifier: Apache-2.0 */
/* Reduces the message of a user's program or test to the words that are the
 * same for every seed and build. Users store the results as kinds of failure,
 * so a change of the rules renames their kinds. */
#ifndef SEEDBED_FAILURE_TEXT_H
#define SEEDBED_FAILURE_TEXT_H

#include <stddef.h>

/* Stands for the middle of a long text. */
#define FAILURE_TEXT_GAP " [...] "

/* Returns the line @message with a '#' for each value, and without folders,
 * line numbers and comparisons of values. The caller owns the result. */
char *failure_text_plain(const char *message);
/* Returns the valid UTF-8 @text, or if it is longer, up to @head bytes of its
 * start and @tail bytes of its end around FAILURE_TEXT_GAP. The caller owns the
 * result. */
char *failure_text_shorten(const char *text, size_t head, size_t tail);

#endif
