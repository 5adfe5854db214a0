/* SPDX-License-Identifier: Apache-2.0 */
/* The files of programs, and Scenario.programs: the programs of upgrades. A
 * fault has only the file name of its program. So a plan has no paths, and one
 * --set replaces a program with its stored copy. */
#ifndef SEEDBED_SCENARIO_PROGRAMS_H
#define SEEDBED_SCENARIO_PROGRAMS_H

#include "sim/scenario/scenario_read.h"

/* Reads faults.programs, and adds the programs of the scenario's faults. */
bool scenario_programs_read(ScenarioReader *reader, const YamlNode *root,
                            Scenario *scenario);
/* Returns item @index of Scenario.programs, or NULL after the last. */
const char *scenario_programs_at(const Scenario *scenario, unsigned index);
/* Returns the path or the built-in program that Fault.program means with @name,
 * which may be NULL. Returns NULL if it means a file that @scenario lacks. The
 * result is borrowed from one of the arguments. */
const char *scenario_programs_find(const Scenario *scenario, const char *name);
/* Makes *@path absolute, so that it is valid wherever the scenario is read
 * later. A relative path starts here or at the scenario's folder. If a file is
 * no longer at its absolute path, it may have come with that folder. */
void scenario_programs_place(char **path, const char *directory);

#endif
