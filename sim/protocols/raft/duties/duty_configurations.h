/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration in force at a node is the last one of its log or snapshot,
 * as the leader made it: thesis section 4.1. */
#ifndef SEEDBED_DUTY_CONFIGURATIONS_H
#define SEEDBED_DUTY_CONFIGURATIONS_H

#include "sim/protocols/raft/duties/duty_step.h"

/* Returns an empty list for the configurations of a cluster. The caller
 * releases it. */
GArray *duty_configurations_new(void);
/* Sets `founded` and `stands` of step->after as well. */
void duty_configurations_judge(GArray *all, DutyStep *step);

#endif
