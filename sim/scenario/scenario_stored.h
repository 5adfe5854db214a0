/* SPDX-License-Identifier: Apache-2.0 */
/* The scenario of a run folder means what it meant when it was stored, also
 * after a default has changed. */
#ifndef SEEDBED_SCENARIO_STORED_H
#define SEEDBED_SCENARIO_STORED_H

#include "sim/scenario/yaml/yaml_tree.h"

/* The member "format" of run.json. A folder without it has the format 1. */
#define SCENARIO_STORED_FORMAT 2

/* If @tree is from the file @path in a run folder of an older format, adds the
 * keys that it ran with. On an error, returns false and sets @error. */
bool scenario_stored_migrate(YamlTree *tree, const char *path, GError **error);

#endif
