/* SPDX-License-Identifier: Apache-2.0 */
/* Exports a sweep for other programs: as JUnit XML for CI servers, and as
 * CSV. */
#ifndef SEEDBED_SWEEP_JUNIT_CSV_H
#define SEEDBED_SWEEP_JUNIT_CSV_H

#include "sim/sweep/summary/sweep_summary.h"

/* The most passed runs, and the most failed ones, with a test case each. If
 * there are more, all passed runs share one test case, and so do all failures
 * of a kind, because CI servers keep every case for ever. */
#define SWEEP_EXPORT_CASES_MAX 10000u

typedef struct SweepCase {
    ResultsVerdict verdict;
    const char *group, *name, *message, *text;
} SweepCase;

/* Returns JUnit XML with @cases (of SweepCase) in place of the runs. The caller
 * owns the text. */
char *sweep_export_cases(const SweepSummary *summary, const GArray *cases);
/* Writes the results to @path as one <testsuites>: each run is a <testcase>,
 * with a <failure> (violated), <error> (the simulator failed) or <skipped>
 * (unknown). The file is complete or missing. On an error, returns false and
 * sets @error. */
bool sweep_export_junit(const SweepSummary *summary, const char *path,
                        GError **error);
/* Returns the JUnit XML of a sweep without results: one <error> with @reason.
 * The caller owns the text. */
char *sweep_export_no_verdict(const char *reason);
/* Writes the whole table of runs by variant and seed, with the names of build
 * and variant as first columns. The format is RFC 4180, but lines end in LF. */
bool sweep_export_csv(const SweepSummary *summary, const char *path,
                      GError **error);

#endif
