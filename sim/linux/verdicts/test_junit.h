/* SPDX-License-Identifier: Apache-2.0 */
/* Reads JUnit XML. */
#ifndef SEEDBED_TEST_JUNIT_H
#define SEEDBED_TEST_JUNIT_H

#include "sim/linux/verdicts/test_report.h"

/* Adds the cases of a file that was written at @now. If it is no complete XML,
 * adds none, returns false and sets @error. */
bool test_junit_read(TestReport *report, Slice xml, SimTime now,
                     GError **error);

#endif
