/* SPDX-License-Identifier: Apache-2.0 */
/* Says what a metric means for a design: its direction and its subject. */
#ifndef SEEDBED_SWEEP_TRAITS_H
#define SEEDBED_SWEEP_TRAITS_H

#include "sim/sweep/summary/sweep_table.h"

/* Some of the subjects. */
#define SWEEP_TRAITS_SERVED "availab|error"
#define SWEEP_TRAITS_LOSS   "lost|durab"
#define SWEEP_TRAITS_USE    "utili[sz]ation"

/* Sets the traits of @metric, which has its name and label. If a script has
 * declared a title, it replaces that of the label. */
void sweep_traits_set(Results *results, SweepTableMetric *metric);

#endif
