/* SPDX-License-Identifier: Apache-2.0 */
/* The part of a sweep's summary that tells new failures from others: those that
 * are known, and those that need no fault. */
#ifndef SEEDBED_SWEEP_KNOWN_H
#define SEEDBED_SWEEP_KNOWN_H

#include <json-glib/json-glib.h>

#include "sim/sweep/summary/sweep_summary.h"

/* Returns true if a run had a known failure. */
bool sweep_known_occurred(const SweepSummary *summary);
/* Returns true if a run without faults has the failure of @group. */
bool sweep_known_without_faults(const SweepSummary *summary,
                                const ResultsGroup *group);
/* Continues a line with the options that `seedbed run` needs to repeat @seed
 * of @variant. Prints nothing if --seed is enough. */
void sweep_known_print_options(FILE *stream, const SweepSummary *summary,
                               unsigned variant, uint64_t seed);
/* Prints the run without faults, and how often each entry matched. */
void sweep_known_print(FILE *stream, const SweepSummary *summary);
/* Prints the entries that would accept the new kinds. */
void sweep_known_print_new(FILE *stream, const SweepSummary *summary);
/* Adds the members `known` and `without_faults`. */
void sweep_known_json(JsonBuilder *json, const SweepSummary *summary);

#endif
