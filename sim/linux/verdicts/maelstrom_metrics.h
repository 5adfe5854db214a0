/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the messages of Maelstrom's nodes for each operation. */
#ifndef SEEDBED_MAELSTROM_METRICS_H
#define SEEDBED_MAELSTROM_METRICS_H

#include "sim/checks/checks.h"

extern const CheckFamily maelstrom_metrics_family;
extern const MetricRow maelstrom_metrics_names[];

#endif
