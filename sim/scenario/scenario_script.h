/* SPDX-License-Identifier: Apache-2.0 */
/* The keys `script` and `script_file`, wherever a scenario has them. */
#ifndef SEEDBED_SCENARIO_SCRIPT_H
#define SEEDBED_SCENARIO_SCRIPT_H

#include "sim/scenario/scenario_read.h"

/* Completes @script, whose keys were read from the map @item at the reader's
 * path, or else from the map of its @defaults, which may be NULL. Finds its
 * modules, and checks the syntax of all. Returns false after an error.
 *
 * @program is NULL, or has the key `program` of the same maps. It becomes
 * SCENARIO_SCRIPT_PROGRAM if a script counts. */
bool scenario_script_read(ScenarioReader *reader, const Scenario *scenario,
                          const YamlNode *item, const YamlNode *defaults,
                          ScenarioScript *script, char **program);
/* After scenario_script_read() has succeeded: returns the value of the key
 * `maelstrom` if that key counts, or NULL. */
const YamlNode *scenario_script_maelstrom(ScenarioReader *reader,
                                          const YamlNode *item,
                                          const YamlNode *defaults);
/* Reads the file @path and its modules into @script, without a scenario. On an
 * error, returns false and sets @error. Clear @script in any case. */
bool scenario_script_load(const char *path, ScenarioScript *script,
                          GError **error);
/* Frees what @script owns. */
void scenario_script_clear(ScenarioScript *script);
/* Returns script @number of @scenario, counted from 0, or NULL after the
 * last. */
ScenarioScript *scenario_script_at(const Scenario *scenario, unsigned number);
/* Returns false if @script is only `return`, as that of an idle node. */
bool scenario_script_has_work(const ScenarioScript *script);
/* Returns the name for a copy of the bundle in a run folder. It contains the
 * hash of the text. The caller owns it. */
char *scenario_script_copy_name(const ScenarioScript *script);

#endif
