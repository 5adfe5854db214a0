/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the files that make a run folder a capsule: everything needed to
 * repeat the run elsewhere, and to notice if it is no longer the same. */
#ifndef SEEDBED_CAPSULE_H
#define SEEDBED_CAPSULE_H

#include "sim/run/run.h"

/* Has the `file` of a Compose project, the `sets` with which it was read, and
 * the current `folder`. */
#define CAPSULE_SOURCE "source.json"
/* Like CAPSULE_SOURCE, for another scenario that has scripts, and with their
 * `files`. A run folder that is made from another one, as by `shrink`, gets a
 * copy. */
#define CAPSULE_SCRIPTS "scripts.json"
/* Marks the run folder of a finding of `seedbed test`. */
#define CAPSULE_FINDING "finding.json"

/* Writes scenario.yaml, plan.yaml, the data files that they name, crash.txt
 * and run.json into @folder, and fills in the hashes of @result. A failed run
 * also gets report.html. */
bool capsule_write(const RunOptions *options, const Scenario *scenario,
                   const char *plan, const char *folder, RunResult *result,
                   GError **error);

/* Returns the hash of the file @path as capsule_write() computes it, or 0 if it
 * cannot be read. */
uint64_t capsule_hash(const char *path);
/* Returns the program file of @group in @isolation, or NULL if the program is
 * part of this build. Borrowed. */
const char *capsule_program(const ScenarioGroup *group,
                            EngineIsolation isolation);
/* Returns true if a run, its pictures or its report write a file of this
 * name. */
bool capsule_made(const char *name);

#endif
