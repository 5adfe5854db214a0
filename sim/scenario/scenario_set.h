/* SPDX-License-Identifier: Apache-2.0 */
/* Applies --set to a scenario. It sets a key of the file, or a single netem
 * word of a key: network.links.loss=5% replaces only the loss in "delay 2ms
 * loss 1%". */
#ifndef SEEDBED_SCENARIO_SET_H
#define SEEDBED_SCENARIO_SET_H

#include "sim/scenario/yaml/yaml_tree.h"

/* Applies @option, "path.to.key=value", to @tree. Errors name the option. */
bool scenario_set(YamlTree *tree, const char *option, GError **error);

#endif
