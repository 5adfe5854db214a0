/* SPDX-License-Identifier: Apache-2.0 */
/* Knobs are the numbers of a scenario that can be made smaller. This file lists
 * them, and the values to try for each. The search decides which values to
 * keep. */
#ifndef SEEDBED_SHRINK_KNOB_H
#define SEEDBED_SHRINK_KNOB_H

#include "sim/scenario/scenario.h"

/* A number that can be made smaller (or larger, if that makes the run
 * smaller). */
typedef struct ShrinkKnob {
    unsigned kind;
    unsigned index, part;
} ShrinkKnob;

#define SHRINK_KNOB_VALUES 16u

/* Groups of numbers: the cluster and the clients, or the lines of the plan. */
typedef enum ShrinkKnobs {
    SHRINK_KNOBS_NODES,
    SHRINK_KNOBS_CLIENTS,
    SHRINK_KNOBS_FAULTS, /* duration, amount, strength of words */
    SHRINK_KNOBS_LINKS,
    SHRINK_KNOBS_TIMES, /* the gaps between the lines */
    SHRINK_KNOBS_ROUND, /* rounder numbers */
} ShrinkKnobs;

/* Returns an array of ShrinkKnob that the caller owns. */
GArray *shrink_knob_list(const Scenario *scenario, ShrinkKnobs knobs);
/* Fills @values with the values to try for @knob, beginning with the smallest
 * run. Returns how many there are. The run failed at @failed_at. */
unsigned shrink_knob_values(const Scenario *scenario, const ShrinkKnob *knob,
                            SimTime failed_at,
                            int64_t values[SHRINK_KNOB_VALUES]);
void shrink_knob_set(Scenario *scenario, const ShrinkKnob *knob, int64_t value);
/* Gives the group @index of Scenario.hosts @count members. Lines and rules go
 * on naming the same hosts; in place of a removed member they get one that
 * exists. If @count is 0, the caller removes the group. */
void shrink_knob_resize(Scenario *scenario, unsigned index, unsigned count);

#endif
