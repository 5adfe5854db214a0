/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the smallest run once more without its faults, so that its report can
 * mark the lines that the faults caused. */
#ifndef SEEDBED_SHRINK_BASELINE_H
#define SEEDBED_SHRINK_BASELINE_H

#include "sim/search/shrink_private.h"

/* Adds REPORT_NO_FAULTS_FILE to the folder of the result, and writes its report
 * again. Does nothing if the run has no faults or printed nothing. If the run
 * without faults cannot be finished, the folder stays as it is. */
void shrink_baseline(Shrink *shrink);

#endif
