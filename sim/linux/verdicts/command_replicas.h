/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that the nodes state the same hash for each index of log.applied. */
#ifndef SEEDBED_COMMAND_REPLICAS_H
#define SEEDBED_COMMAND_REPLICAS_H

#include "sim/checks/checks.h"

extern const CheckFamily command_replicas_family;

#endif
