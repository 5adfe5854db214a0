/* SPDX-License-Identifier: Apache-2.0 */
/* The columns of metrics in the table of variants on the screen. They have the
 * numbers of the default pictures. */
#ifndef SEEDBED_SWEEP_COLUMNS_H
#define SEEDBED_SWEEP_COLUMNS_H

#include <glib.h>
#include <stdio.h>

typedef struct SweepColumns SweepColumns;

/* Reads the sweep or database at @path. On an error, returns NULL and sets
 * @error. */
SweepColumns *sweep_columns_new(const char *path, GError **error);
/* NULL is allowed. */
void sweep_columns_free(SweepColumns *columns);

/* Prints the cells of the variant with the number @variant, each followed by a
 * blank. For variant 0, prints the headings. */
void sweep_columns_print_row(FILE *stream, const SweepColumns *columns,
                             unsigned variant);
/* Prints lines that explain the cells, and that name the metrics without a
 * column. */
void sweep_columns_print_notes(FILE *stream, const SweepColumns *columns);

#endif
