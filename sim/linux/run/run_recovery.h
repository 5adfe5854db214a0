/* SPDX-License-Identifier: Apache-2.0 */
/* Judges after a run whether its services have recovered. */
#ifndef SEEDBED_RUN_RECOVERY_H
#define SEEDBED_RUN_RECOVERY_H

#include "sim/run/run_observer.h"

/* Reports a service that stays broken. The world goes on. */
void run_recovery_check(RunObserver *observer);

#endif
