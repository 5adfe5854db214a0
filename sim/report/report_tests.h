/* SPDX-License-Identifier: Apache-2.0 */
/* The results of tests in a run folder. */
#ifndef SEEDBED_REPORT_TESTS_H
#define SEEDBED_REPORT_TESTS_H

#include "sim/report/report_data.h"

/* The outcomes, from the least important one on, and NULL. */
extern const char *const report_tests_outcomes[];

/* Returns a JsonNode for each valid line of tests.jsonl, which may be
 * missing. The caller owns the list. */
GPtrArray *report_tests_load(const char *folder);
/* Returns the result of the test that @violation is about, or NULL. */
JsonNode *report_tests_find(const ReportData *data, JsonNode *violation);
bool report_tests_is(JsonNode *test, const char *outcome);

#endif
