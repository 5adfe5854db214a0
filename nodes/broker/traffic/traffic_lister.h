/* SPDX-License-Identifier: Apache-2.0 */
/* The client program "lister". */
#ifndef SEEDBED_TRAFFIC_LISTER_H
#define SEEDBED_TRAFFIC_LISTER_H

#include "nodes/node.h"

extern const NodeProgram traffic_lister_program;

#endif
