/* SPDX-License-Identifier: Apache-2.0 */
/* The metrics that show that nodes do their work. A program that does nothing
 * violates nothing, so a pass without them proves no fix. */
#ifndef SEEDBED_WORK_SIGNS_H
#define SEEDBED_WORK_SIGNS_H

#include <glib.h>
#include <stdbool.h>

#include "sim/run/run_folder.h"

/* Returns true if the metric @name is such a sign: a built-in metric that
 * counts work, or any metric of a user's companion. */
bool work_signs_include(const char *name);
/* Returns true if @name is one of the built-in signs. */
bool work_signs_is_built_in(const char *name);
/* Returns true if @criterion demands that the metric @name is 0, which
 * tells that the metric counts something bad. A built-in sign never does. */
bool work_signs_is_limited(const char *name, const char *criterion);
/* Returns the names of the signs of the run in @folder, and sets *@halted if a
 * node halted by itself in it, and *@served if a client was served. The caller
 * owns the array. */
GPtrArray *work_signs_of_run(const RunFolder *folder, bool *halted,
                             bool *served);

#endif
