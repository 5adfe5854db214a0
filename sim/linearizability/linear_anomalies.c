/* SPDX-License-Identifier: Apache-2.0 */
/* Passes a history on to sim/anomalies, and keeps the counts of linear.h. */
#include "sim/linearizability/linear_private.h"

static void
copy_result(Linear *linear)
{
    const AnomalyResult *result = anomalies_result(linear->anomalies);

    linear->full = result->full;
    linear->why = result->why;
    linear->counts.keys = result->keys;
    linear->counts.memory = result->memory;
    linear->counts.bad = (result->found & result->options.forbidden) != 0;
}

bool
linear_anomalies_add(Linear *linear, const HistoryEvent *event, uint64_t line,
                     GError **error)
{
    if (!anomalies_add(linear->anomalies, event, line, error)) {
        return false;
    }
    linear->counts.operations += event->type == HISTORY_INVOKE;
    linear->counts.oks += event->type == HISTORY_OK;
    linear->counts.fails += event->type == HISTORY_FAIL;
    copy_result(linear);
    return true;
}

LinearVerdict
linear_anomalies_finish(Linear *linear)
{
    anomalies_finish(linear->anomalies, !linear->cut);
    copy_result(linear);
    return linear->counts.bad > 0 ? LINEAR_BAD
           : linear->why != NULL  ? LINEAR_UNKNOWN
                                  : LINEAR_GOOD;
}

void
linear_be_brief(Linear *linear)
{
    linear->options.brief = true;
}

void
linear_cut(Linear *linear)
{
    linear->cut = true;
}

const Anomalies *
linear_anomalies(const Linear *linear)
{
    return linear->anomalies;
}
