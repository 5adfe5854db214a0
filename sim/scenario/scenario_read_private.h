/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the two halves of the reader, numbers and words. After an error,
 * these functions have reported it and return false or NULL. */
#ifndef SEEDBED_SCENARIO_READ_PRIVATE_H
#define SEEDBED_SCENARIO_READ_PRIVATE_H

#include "sim/scenario/scenario_read.h"

/* Reads the keys that @item of nodes.groups does not have from the scenario
 * @root. A range there is drawn alike for all groups. */
bool scenario_read_defaults(ScenarioReader *reader, const YamlNode *root,
                            const YamlNode *item, ScenarioGroup *group);
bool scenario_read_number(ScenarioReader *reader, const ScenarioField *field,
                          const char *key, const YamlNode *node, void *into);
bool scenario_read_text(ScenarioReader *reader, const ScenarioField *field,
                        const char *key, const YamlNode *node, char **into);
bool scenario_read_netem(ScenarioReader *reader, const char *key,
                         const YamlNode *node, NetemConfig *into);
/* Reads a map as lines "key=value", with their places. */
bool scenario_read_settings(ScenarioReader *reader, const char *key,
                            const YamlNode *node, ScenarioLines *into);
/* Likewise, as one text. */
bool scenario_read_config(ScenarioReader *reader, const char *key,
                          const YamlNode *node, char **into);
/* Reads the names in the file. scenario_groups.c assigns them to the nodes. */
bool scenario_read_regions(ScenarioReader *reader, const char *key,
                           const YamlNode *node, char ***into);
/* Reads lines of text, with their places. */
bool scenario_read_criteria(ScenarioReader *reader, const char *key,
                            const YamlNode *node, ScenarioLines *into);
bool scenario_read_mix(ScenarioReader *reader, const char *key,
                       const YamlNode *node, unsigned *into);

#endif
