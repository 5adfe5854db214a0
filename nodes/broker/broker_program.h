/* SPDX-License-Identifier: Apache-2.0 */
/* The node program `broker`: see seedbed-broker(7). */
#ifndef SEEDBED_BROKER_PROGRAM_H
#define SEEDBED_BROKER_PROGRAM_H

#include "nodes/node.h"

extern const NodeProgram broker_program;

#endif
