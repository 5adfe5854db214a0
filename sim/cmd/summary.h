/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the summary of a run in plain words, on one screen. */
#ifndef SEEDBED_SUMMARY_H
#define SEEDBED_SUMMARY_H

#include <stdio.h>

#include "sim/run/run.h"

void summary_print(FILE *stream, const RunOptions *options,
                   const RunResult *result);
/* Prints nothing if there is no stall. */
void summary_print_stall(FILE *stream, const RunStall *stall);

#endif
