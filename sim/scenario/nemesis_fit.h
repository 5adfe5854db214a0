/* SPDX-License-Identifier: Apache-2.0 */
/* Changes an entry of `nemesis: [all]` so that it suits a scenario. */
#ifndef SEEDBED_NEMESIS_FIT_H
#define SEEDBED_NEMESIS_FIT_H

#include "sim/scenario/scenario.h"

/* Returns false if the entry should be left out. @word is a random number. */
bool nemesis_fit(const Scenario *scenario, uint64_t word, FaultRate *rate);

#endif
