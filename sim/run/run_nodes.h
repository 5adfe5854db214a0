/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the nodes that take no part in a run. */
#ifndef SEEDBED_RUN_NODES_H
#define SEEDBED_RUN_NODES_H

#include "sim/checks/checks.h"
#include "sim/engine/cell.h"

/* @parts has a byte for each id from 0 to the last node, all 0 at first. */
void run_nodes_observe(uint8_t *parts, const Scenario *scenario,
                       const Record *record);
/* Tells checks_lack() of each such node. */
void run_nodes_find_idle(const uint8_t *parts, Cell *const *cells,
                         Checks *checks);

#endif
