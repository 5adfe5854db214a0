/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises what the usual test frameworks print; see seedbed-verdicts(7). */
#ifndef SEEDBED_TEST_OUTPUT_H
#define SEEDBED_TEST_OUTPUT_H

#include "sim/linux/verdicts/test_report.h"

typedef struct TestOutput TestOutput;

TestOutput *test_output_new(void);
void test_output_free(TestOutput *output);
void test_output_line(TestOutput *output, Slice line, SimTime now);
/* Takes the start of a line that has not ended yet. */
void test_output_open_line(TestOutput *output, Slice text, SimTime now);
/* Returns true if a panic that is printed now belongs to a test. */
bool test_output_owns_panic(const TestOutput *output);
/* Call it once, after the last line. The report is borrowed. */
const TestReport *test_output_end(TestOutput *output);

#endif
