/* SPDX-License-Identifier: Apache-2.0 */
/* An answer gives a reason for each task that waits, and for no other. The
 * reason must tell truly whether waiting helps. The scenario tasks-answers-tour
 * judges the exact words. */
#include "sim/protocols/scheduler/task_checks_private.h"

LedgerReason
ledger_reason(const LedgerModel *model, const LedgerTask *task)
{
    unsigned suitable = 0;

    if (task->state == TASK_WAITING) {
        return task->parents_left > 0 ? LEDGER_PARENT : LEDGER_PASSING;
    }
    if (task->state != TASK_QUEUED) {
        return ledger_submit_is_held(model, task) ? LEDGER_PASSING
                                                  : LEDGER_NO_REASON;
    }
    for (NodeId node = 1; node <= NODE_SET_MAX; node++) {
        suitable += model->workers[node].mode != TASK_MODE_GONE &&
                    ledger_model_qualifies(&model->workers[node], task->spec);
    }
    return suitable < task_wire_width(task->spec) ? LEDGER_LASTING
                                                  : LEDGER_PASSING;
}

LedgerReason
ledger_reason_read(const char *text)
{
    if (g_str_has_prefix(text, "no ") || g_str_has_prefix(text, "too few ")) {
        return LEDGER_LASTING;
    }
    return g_str_has_prefix(text, "waits for task") ? LEDGER_PARENT
           : text[0] != '\0'                        ? LEDGER_PASSING
                                                    : LEDGER_NO_REASON;
}
