/* SPDX-License-Identifier: Apache-2.0 */
/* An example of a client program; see echo_client.c. */
#ifndef SEEDBED_ECHO_CLIENT_H
#define SEEDBED_ECHO_CLIENT_H

#include "nodes/node.h"

extern const NodeProgram echo_client_program;

#endif
