/* SPDX-License-Identifier: Apache-2.0 */
/* After a sweep of a suite, looks for a seed with which each failed test also
 * fails alone. */
#ifndef SEEDBED_EXEC_ALONE_H
#define SEEDBED_EXEC_ALONE_H

#include <stdint.h>

#include "sim/linux/verbs/exec_suite.h"

/* Prints a line about each test that has failed in the sweep in @folder. A run
 * in which it fails alone gets a folder below @out. All tests together take
 * about @budget nanoseconds of CPU time. */
void exec_alone_print(const ExecSuite *suite, const char *scenario,
                      const char *folder, const char *out, uint64_t budget);

#endif
