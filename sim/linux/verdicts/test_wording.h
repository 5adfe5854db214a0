/* SPDX-License-Identifier: Apache-2.0 */
/* What the message of a failed test says. It decides only where the test's
 * requests do not. */
#ifndef SEEDBED_TEST_WORDING_H
#define SEEDBED_TEST_WORDING_H

#include <stdbool.h>

typedef struct TestWording {
    bool usual;      /* it matches the default of tests.tolerate */
    bool connection; /* it mentions a connection or a time-out, in any way */
    bool wrapped;    /* an assertion or a later line has the usual words */
    bool gave_up;    /* the test has run out of time */
    bool status;     /* it has a status from 500 to 504, or "unavailable" */
} TestWording;

TestWording test_wording_read(const char *message);
/* Returns true if the first line of @message matches @pattern. */
bool test_wording_matches(const char *message, const char *pattern);
/* Returns true if @message has @word as a whole word. "" is no word. */
bool test_wording_quotes(const char *message, const char *word);

#endif
