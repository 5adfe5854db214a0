/* SPDX-License-Identifier: Apache-2.0 */
/* Shows how far the tests have come in a run of a child process. No verdict and
 * no digest may depend on it. */
#ifndef SEEDBED_SUITE_PROGRESS_H
#define SEEDBED_SUITE_PROGRESS_H

#include <stdbool.h>

typedef struct SuiteProgress {
    _Atomic unsigned tests, requests;
    _Atomic unsigned lines, runner; /* for suite_progress_line() */
    _Atomic bool parallel;
} SuiteProgress;

/* Of the run that has begun last. Never NULL. */
extern SuiteProgress *suite_progress;

/* Shares it with the processes that are forked from now on. */
void suite_progress_share(void);
/* Looks for the test runner in the command, or in a line of its output. */
void suite_progress_line(const char *line);
/* Returns a static text with the runner's option for one test at a time. */
const char *suite_progress_serial_option(void);

#endif
