/* SPDX-License-Identifier: Apache-2.0 */
/* What a test framework has said about its tests. */
#ifndef SEEDBED_TEST_REPORT_H
#define SEEDBED_TEST_REPORT_H

#include <glib.h>

#include "nodes/effects.h"

#define TEST_REPORT_LACKS "it counts more failures than it names"
/* The name of a case for a failure that belongs to no test. */
#define TEST_REPORT_ITSELF "the command itself"

typedef enum TestOutcome { TEST_PASSED, TEST_FAILED, TEST_SKIPPED } TestOutcome;

typedef enum TestTiming {
    TEST_TIMING_UNKNOWN,   /* at any time before it was reported */
    TEST_TIMING_LOOSE,     /* a guess: tests overlap, or not all are reported */
    TEST_TIMING_ESTIMATED, /* from durations */
    TEST_TIMING_EXACT,     /* its runner reports each test as it ends */
} TestTiming;

typedef struct TestCase {
    char *name;    /* one line */
    char *message; /* valid UTF-8; its first line has the reason. May be NULL */
    char *source;  /* the line of code with the failed assertion, or NULL */
    TestOutcome outcome;
    SimTime earliest, latest; /* it has ended between these times */
    SimTime began, ended;     /* when it ran, with its fixtures */
    TestTiming timing;        /* how well `began` and `ended` are known */
    /* The judgement of a failure. */
    bool tolerated;
    bool unclear;   /* only the message has decided */
    bool waited;    /* it gave up waiting for an effect */
    char *reason;   /* may be NULL */
    uint64_t fault; /* the number of the fault that explains it, or 0 */
} TestCase;

typedef struct TestReport {
    GArray *cases;         /* of TestCase */
    bool seen;             /* a framework has spoken, even if it ran no test */
    uint64_t unnamed;      /* tests that passed, but are not among the cases */
    uint64_t says_skipped; /* by the summaries of its runner */
    bool counts_passes;    /* its runner prints how many tests have passed */
    char *cut;             /* why the report is incomplete, or NULL */
    /* What frameworks have said whose results are not read. */
    bool says_none, says_some;
} TestReport;

TestReport test_report_make(void);
void test_report_clear(TestReport *report);
/* Adds a case that was reported at @now. It is borrowed until the next one. */
TestCase *test_report_add(TestReport *report, const char *name,
                          TestOutcome outcome, SimTime now);
/* Adds what was @printed to the @report of JUnit files. If that has cases, only
 * the failures that it lacks are added. */
void test_report_join(TestReport *report, const TestReport *printed);
/* Appends a line of tests.jsonl. */
void test_report_write(const TestCase *one, NodeId client, GString *out);

#endif
