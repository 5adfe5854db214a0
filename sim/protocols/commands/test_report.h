/* SPDX-License-Identifier: Apache-2.0 */
/* What a test framework has said about its tests. */
#ifndef SEEDBED_TEST_REPORT_H
#define SEEDBED_TEST_REPORT_H

#include <glib.h>

#include "nodes/effects.h"

#define TEST_REPORT_LACKS "it counts more failures than it names"

typedef enum TestOutcome { TEST_PASSED, TEST_FAILED, TEST_SKIPPED } TestOutcome;

typedef struct TestCase {
    char *name;    /* one line */
    char *message; /* valid UTF-8; its first line has the reason. May be NULL */
    TestOutcome outcome;
    SimTime earliest, latest; /* it has ended between these times */
} TestCase;

typedef struct TestReport {
    GArray *cases;    /* of TestCase */
    bool seen;        /* a framework has spoken, even if it ran no test */
    uint64_t unnamed; /* tests that passed, but are not among the cases */
    char *cut;        /* why the report is incomplete, or NULL */
    /* What frameworks have said whose results are not read. */
    bool says_none, says_some;
} TestReport;

static inline void
test_report_clear_case(void *one)
{
    g_free(((TestCase *)one)->name);
    g_free(((TestCase *)one)->message);
}

static inline TestReport
test_report_make(void)
{
    GArray *cases = g_array_new(FALSE, FALSE, sizeof(TestCase));

    g_array_set_clear_func(cases, test_report_clear_case);
    return (TestReport){.cases = cases};
}

static inline void
test_report_clear(TestReport *report)
{
    g_array_unref(report->cases);
    g_free(report->cut);
}

#endif
