/* SPDX-License-Identifier: Apache-2.0 */
/* Masks the standard streams, and updates a line on a terminal. */
#ifndef SEEDBED_TERMINAL_H
#define SEEDBED_TERMINAL_H

#include <glib.h>
#include <stdio.h>

/* Sets whether stdout and stderr pass the mask of mask.h, and returns whether
 * they did. Flush them first. A masked stream has no descriptor. */
bool terminal_mask(bool masks);
/* Returns the width of the terminal at descriptor @file in columns, or 0 if it
 * is no terminal. */
unsigned terminal_width(int file);
/* Replaces the current line on standard error, which must be a terminal. Text
 * that does not fit is cut off, because a wrapped line could not be replaced.
 * "" clears the line. */
void terminal_redraw(const char *format, ...) G_GNUC_PRINTF(1, 2);
/* Like terminal_redraw(), on the terminal @stream. */
void terminal_redraw_on(FILE *stream, const char *text);

/* True if the options of the verb ask for no progress. */
extern gboolean terminal_quiet;

#endif
