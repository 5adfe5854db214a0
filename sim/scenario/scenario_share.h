/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the files of this machine that the text of a command names. Relative
 * paths start at the folder of the file @beside. */
#ifndef SEEDBED_SCENARIO_SHARE_H
#define SEEDBED_SCENARIO_SHARE_H

#include "sim/scenario/scenario.h"

/* Returns true if @path has only proper names, and so stays below its start. */
bool scenario_share_is_path(const char *path, bool may_be_absolute);
/* Adds the files that need no key to ScenarioCommand.share. */
void scenario_share_named(const char *beside, ScenarioCommand *command);
/* The same from the current folder, but these files replace shared ones. */
void scenario_share_anew(ScenarioCommand *command);
/* Returns the words of @command that name files which it does not get. The
 * caller owns the list, which ends with NULL. */
char **scenario_share_missing(const char *beside,
                              const ScenarioCommand *command);

#endif
