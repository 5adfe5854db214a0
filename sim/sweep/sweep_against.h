/* SPDX-License-Identifier: Apache-2.0 */
/* Runs another build of Seedbed by its command line and reads its --json. These
 * are the B runs of an A/B sweep. */
#ifndef SEEDBED_SWEEP_AGAINST_H
#define SEEDBED_SWEEP_AGAINST_H

#include "sim/sweep/sweep_job.h"

/* Like run_scenario(), with the result in @row. If @out is not NULL, the run
 * folder is written there. */
int sweep_other_run(const SweepOptions *options, const SweepUnit *unit,
                    const char *out, ResultsRow *row, GError **error);
/* Checks that SweepOptions.against is such a program. Returns the same as
 * run_scenario(). */
int sweep_other_try(const SweepOptions *options, const SweepUnit *unit,
                    GError **error);
/* Returns the build that @against reports with --version, or "" if it reports
 * none or @against is NULL. The caller owns the text. */
char *sweep_other_build(const char *against);

#endif
