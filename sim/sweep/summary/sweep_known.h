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
/* Returns the value of --seed for the run @number. A try of a guided sweep has
 * a number that is not its seed. */
uint64_t sweep_known_seed(uint64_t number);
/* Prints a line with the command that repeats @seed of @variant, after @indent
 * blanks. Prints nothing if --seed is enough. */
void sweep_known_print_command(FILE *stream, int indent,
                               const SweepSummary *summary, unsigned variant,
                               uint64_t seed);
/* Prints the run without faults, and how often each entry matched. */
void sweep_known_print(FILE *stream, const SweepSummary *summary);
/* Prints the entries that would accept the new kinds. */
void sweep_known_print_new(FILE *stream, const SweepSummary *summary);
/* Adds the members `known` and `without_faults`. */
void sweep_known_json(JsonBuilder *json, const SweepSummary *summary);

#endif
