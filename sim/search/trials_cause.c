/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the causes of stalls. A signature says only which bound was missed,
 * and a changed run may miss it for another reason. */
#include "sim/run/stall_watch.h"
#include "sim/search/trials.h"

void
trials_cause_judge(const TrialsConfig *config, const RunOptions *options,
                   RunResult *result, TrialAnswer *answer)
{
    const RunStall *stall = &result->stall;
    RunOptions again = *options;

    if (config->cause == NULL || !answer->alike ||
        result->verdict != RUN_VIOLATED ||
        !stall_watch_is_shown(result, options->scenario_given)) {
        return;
    }
    again.explains = true;
    again.plan_after = NULL;
    again.snapshots = NULL; /* other options would evict those of the trials */
    if ((options->explains ||
         run_scenario(&again, result, NULL) == RUN_VIOLATED) &&
        !g_str_has_prefix(stall->cause, "unclear")) {
        g_strlcpy(answer->cause, stall->cause, sizeof answer->cause);
        g_strlcpy(answer->needs,
                  stall->trial == STALL_NO_FAULT ? RUN_STALL_NO_FAULT
                                                 : stall->needs,
                  sizeof answer->needs);
        for (unsigned i = 0; i < stall->needed_count; i++) {
            answer->needed_lines |= (uint64_t)1 << stall->needed[i] % 64;
        }
    }
    answer->alike =
        !*config->cause || g_str_equal(answer->needs, config->cause);
}
