/* SPDX-License-Identifier: Apache-2.0 */
/* Changes an entry of `nemesis: [all]` so that it suits a scenario. */
#ifndef SEEDBED_NEMESIS_FIT_H
#define SEEDBED_NEMESIS_FIT_H

#include "sim/scenario/scenario.h"

/* Returns false if the entry should be left out. @word is a random number. */
bool nemesis_fit(const Scenario *scenario, uint64_t word, FaultRate *rate);
/* If @rate is a move and @group has a volume, makes @rate replace @group. */
void nemesis_fit_move(const ScenarioGroup *group, FaultRate *rate);

#endif
