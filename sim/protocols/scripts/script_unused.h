/* SPDX-License-Identifier: Apache-2.0 */
/* Finds what the scripts of a scenario declare and never use: keys of `config`,
 * checks and faults. */
#ifndef SEEDBED_SCRIPT_UNUSED_H
#define SEEDBED_SCRIPT_UNUSED_H

#include "nodes/scripts/script_marks.h"
#include "sim/checks/checks.h"

/* A mark of nodes/scripts/script_marks.h that has run. */
typedef struct ScriptRan {
    const char *bundle; /* borrowed from the scenario */
    unsigned number;
} ScriptRan;

/* Tells checks_lack() of each unused part of the scripts of nodes and clients.
 * @ran is an array of ScriptRan. */
void script_unused_find(Checks *checks, const GArray *ran);
/* The same for the marks of one script. @bundle may be NULL. @path is the key
 * of its owner, and ends with a dot. */
void script_unused_find_marks(Checks *checks, const GArray *ran,
                              const char *bundle, const char *path,
                              ScriptRole role);
/* The observer has read the field @name, which no fact had. Returns false if it
 * may be optional, as when another script has the text `NAME =`. */
bool script_unused_is_misspelt(const Scenario *scenario, const char *name);

#endif
