/* SPDX-License-Identifier: Apache-2.0 */
/* The key `experiments`, which chooses the tries of `seedbed test`. */
#ifndef SEEDBED_SCENARIO_EXPERIMENTS_H
#define SEEDBED_SCENARIO_EXPERIMENTS_H

#include "sim/scenario/scenario_read.h"

#define SCENARIO_EXPERIMENTS 10u

/* In the order of TryMethod, and then "default". */
extern const char *const scenario_experiments_names[SCENARIO_EXPERIMENTS + 1];

/* Refuses unknown words. scenario_read_map() must have accepted @root. */
bool scenario_experiments_check(ScenarioReader *reader, const YamlNode *root);
/* Returns "on", "off" or "strict". */
const char *scenario_experiments_setting(const Scenario *scenario,
                                         unsigned experiment);
/* Returns the experiment whose name begins the @fault of a try, or else 0. */
unsigned scenario_experiments_of(const char *fault);

#endif
