/* SPDX-License-Identifier: Apache-2.0 */
/* Simulated clients of the program "cluster". seedbed-cluster(1) has their
 * settings. */
#ifndef SEEDBED_ROSTER_CLIENT_H
#define SEEDBED_ROSTER_CLIENT_H

#include "nodes/node.h"

extern const NodeProgram roster_client_operator, roster_client_subscriber;

#endif
