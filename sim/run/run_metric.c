/* SPDX-License-Identifier: Apache-2.0 */
/* Finds a metric in the result of a run. */
#include "sim/run/run.h"

#include <string.h>

uint64_t
run_metric(const RunResult *result, const char *name)
{
    for (unsigned i = 0; i < result->metric_count; i++) {
        if (strcmp(result->metrics[i].name, name) == 0) {
            return result->metrics[i].value;
        }
    }
    return 0;
}
