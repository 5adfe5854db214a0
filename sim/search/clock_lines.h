/* SPDX-License-Identifier: Apache-2.0 */
/* Writes clocks that are wrong from the start as lines of the plan. A scenario
 * has only a limit for all nodes (nodes.clock), but the plan can have a line
 * for each node. */
#ifndef SEEDBED_CLOCK_LINES_H
#define SEEDBED_CLOCK_LINES_H

#include "sim/scenario/scenario.h"

/* Returns true if nodes have clocks of their own. */
bool clock_lines_needed(const Scenario *scenario);
/* Removes nodes.clock from all groups. */
void clock_lines_make_exact(Scenario *scenario);
/* Moves the offsets and drifts that @seed draws for each node from nodes.clock
 * to the plan, where they take effect at 0. Leaves out node @without; 0: none.
 * The lines have numbers from @number on. */
void clock_lines_add(Scenario *scenario, uint64_t seed, NodeId without,
                     unsigned number);
/* Returns how many offsets and drifts @scenario has, in nodes.clock or as lines
 * of the plan. */
unsigned clock_lines_count(const Scenario *scenario);
/* Returns true if @fault is such a line. */
bool clock_lines_has(const Fault *fault);

#endif
