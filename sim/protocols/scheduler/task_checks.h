/* SPDX-License-Identifier: Apache-2.0 */
/* The ledger judges the scheduler and the executors by seedbed-cluster(1). */
#ifndef SEEDBED_TASK_CHECKS_H
#define SEEDBED_TASK_CHECKS_H

#include "sim/checks/checks.h"

extern const CheckGroup ledger_checks;
extern const CompanionCheck ledger_names[];

#endif
