/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises from its requests that a test has waited for an effect in vain.
 * The functions take Exchange pointers in the order of their beginnings,
 * and return the request that shows it, or NULL. */
#ifndef SEEDBED_TEST_WAITING_H
#define SEEDBED_TEST_WAITING_H

#include "sim/linux/verdicts/test_requests.h"

/* Finds the last request of each series of equal ones that brought no change.
 * The test must have ended soon after it, at @ended; 0 if that time is unknown.
 * The caller owns the array. */
GPtrArray *test_waiting_polls(const GPtrArray *requests, SimTime ended);
/* Finds the only read after an answer with READER_LATER, or that answer. */
const Exchange *test_waiting_promised(const GPtrArray *requests);
/* Finds the last read, if the test has slept between a write and it. A read of
 * what the test has stored itself waits for nothing. */
const Exchange *test_waiting_slept(const GPtrArray *requests);

#endif
