/* SPDX-License-Identifier: Apache-2.0 */
/* Works out when each test ran, from the marks that a runner prints as tests
 * end: dots, ticks or lines with durations. */
#ifndef SEEDBED_TEST_TIMES_H
#define SEEDBED_TEST_TIMES_H

#include "sim/linux/verdicts/test_report.h"

/* Runners round durations by up to this. */
#define TEST_TIMES_ROUNDING (10 * SIM_MS)

typedef struct TestTimes TestTimes;

TestTimes *test_times_new(void);
void test_times_free(TestTimes *times);
/* A test has ended. @title is the end of its name, or the letter that stands
 * for its outcome. It is NULL if no case will claim the mark. */
void test_times_mark(TestTimes *times, const char *title, SimTime now);
/* Gives the last mark a duration, unless it has one. */
void test_times_duration(TestTimes *times, double seconds);
/* Makes marks of a line that ends with dots such as "..F", which grows until
 * it is @whole. Other lines are ignored. */
void test_times_dots(TestTimes *times, const char *line, bool whole,
                     SimTime now);
/* Gives case @index the first free mark whose title ends @name, if any. */
void test_times_claim(TestTimes *times, const char *name, unsigned index);
/* Sets the times of the @cases that have a mark.
 * With @parallel, a test may have begun before the previous one ended. */
void test_times_place(const TestTimes *times, GArray *cases, bool parallel);

#endif
