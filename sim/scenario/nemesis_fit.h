/* SPDX-License-Identifier: Apache-2.0 */
/* Changes an entry of a package so that it suits the hosts of a scenario. Both
 * functions return false if the entry should be left out. */
#ifndef SEEDBED_NEMESIS_FIT_H
#define SEEDBED_NEMESIS_FIT_H

#include "sim/scenario/scenario.h"

/* For every entry. @word is a random number. */
bool nemesis_fit(const Scenario *scenario, uint64_t word, FaultRate *rate);
/* For the entries of `all`, after nemesis_fit(). */
bool nemesis_fit_all(const Scenario *scenario, FaultRate *rate);

#endif
