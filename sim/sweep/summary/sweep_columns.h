/* SPDX-License-Identifier: Apache-2.0 */
/* The columns of metrics in the table of variants on the screen. They have the
 * numbers of the default pictures. */
#ifndef SEEDBED_SWEEP_COLUMNS_H
#define SEEDBED_SWEEP_COLUMNS_H

#include <stdio.h>

#include "sim/sweep/summary/sweep_choice.h"

typedef struct SweepColumns SweepColumns;

/* Returns the columns for the @choices of @table. */
SweepColumns *sweep_columns_new(const SweepTable *table, const GArray *choices);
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
