/* SPDX-License-Identifier: Apache-2.0 */
/* An example of a node program; see echo.c. */
#ifndef SEEDBED_ECHO_H
#define SEEDBED_ECHO_H

#include "nodes/node.h"

/* The first byte of a message. A count of 8 bytes follows, then what a client
 * adds. */
enum { ECHO_GREETING = 'g', ECHO_ANSWER = 'a' };

extern const NodeProgram echo_program;

#endif
