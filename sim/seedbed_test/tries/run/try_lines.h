/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the statements whose lines of source a finding shows. */
#ifndef SEEDBED_TRY_LINES_H
#define SEEDBED_TRY_LINES_H

#include "sim/seedbed_test/tries/run/try_runs.h"

/* Adds "stack", and for a race "other_stack", "read" and "write". */
void try_lines_add(TryRuns *runs, JsonNode *finding);
/* Parses the @text of a finding like json_read_parse(). The paths of its stacks
 * name files of the repository, so they are no longer masked. */
JsonNode *try_lines_parse(const char *text);

#endif
