/* SPDX-License-Identifier: Apache-2.0 */
/* Warns about keys for network, disk and CPU that cannot take effect. */
#ifndef SEEDBED_KEY_WARNING_H
#define SEEDBED_KEY_WARNING_H

#include "sim/engine/ways.h"
#include "sim/run/run.h"

/* All members are borrowed. */
typedef struct KeyWarning {
    const char *verb;
    const char *variant; /* of a sweep, or "" */
    const Scenario *scenario;
    const Ways *ways;
    const RunResult *result; /* NULL before a sweep */
    bool has_plan;           /* the faults do not come from the scenario */
} KeyWarning;

/* Prints a line to standard error for each such key, once in a process. */
void key_warning_print(const KeyWarning *about);

#endif
