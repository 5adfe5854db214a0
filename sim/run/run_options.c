/* SPDX-License-Identifier: Apache-2.0 */
/* The defaults of RunOptions, and the planted bugs that the options name. */
#include "sim/run/run.h"

#include "config.h"
#include "nodes/bugs.h"

void
run_options_init(RunOptions *options)
{
    *options = (RunOptions){
        .workers = 1, .stop_at = SIM_NEVER, .situation_at = SIM_NEVER};
}

bool
run_bugs(char **names, GError **error)
{
    bugs_set_mask(0);
    for (unsigned i = 0; names != NULL && names[i] != NULL; i++) {
        int number = bugs_find(names[i]);

        if (number < 0) {
            g_set_error(
                error, RUN_ERROR, 0,
                "--bug: found '%s', expected a name listed by `seedbed bugs`",
                names[i]);
            return false;
        }
        if (!SEEDBED_BUGS) {
            g_set_error(error, RUN_ERROR, 0,
                        "--bug %s: this build has no planted bugs; configure "
                        "with --enable-bugs",
                        names[i]);
            return false;
        }
        bugs_on[number] = true;
    }
    return true;
}
