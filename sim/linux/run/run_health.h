/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the health of services once more when a run has ended, because their
 * own checks stop at the first success. This changes no digest. */
#ifndef SEEDBED_RUN_HEALTH_H
#define SEEDBED_RUN_HEALTH_H

#include "sim/run/run.h"

/* Adds the unhealthy services to @result, if it has passed without faults.
 * After faults, expect.back_within judges them. @world comes from
 * engine_leave(), and goes on. */
void run_health_check(World *world, const Scenario *scenario,
                      RunResult *result);

#endif
