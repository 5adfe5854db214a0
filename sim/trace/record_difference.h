/* SPDX-License-Identifier: Apache-2.0 */
/* Compares two records field by field, including fields that their lines in a
 * text trace do not show. */
#ifndef SEEDBED_RECORD_DIFFERENCE_H
#define SEEDBED_RECORD_DIFFERENCE_H

#include <glib.h>

#include "sim/engine/record.h"
#include "sim/trace/trace_text.h"

/* Appends a line to @out for each difference between @a and @b, except
 * PROBEs. */
void record_difference(GString *out, const Record *a, const Record *b,
                       const TraceAbout *about);
/* Returns true if @a and @b differ only in the place of their event among
 * others at the same time, which --explore-order draws. */
bool record_difference_is_order(const Record *a, const Record *b);

#endif
