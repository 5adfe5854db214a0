/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a fault explains the failure of a test, from the requests
 * that its host has made. seedbed-verdicts(7) has the rules. */
#ifndef SEEDBED_TEST_TOLERANCE_H
#define SEEDBED_TEST_TOLERANCE_H

#include "sim/linux/verdicts/test_faults.h"
#include "sim/linux/verdicts/test_report.h"
#include "sim/linux/verdicts/test_requests.h"
#include "sim/scenario/scenario.h"

/* Sets `tolerated`, `unclear`, `reason` and `fault` of the failed ones among
 * the @cases of client @id. */
void test_tolerance_judge(GArray *cases, const Scenario *scenario, NodeId id,
                          ExchangeLog *log, const GArray *faults);

#endif
