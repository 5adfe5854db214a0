/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the node's health check until it succeeds. Its processes have
 * Process.is_check: they do not count as the node's command. */
#ifndef SEEDBED_HEALTH_H
#define SEEDBED_HEALTH_H

#include "sim/linux/base/thread.h"

/* Call it when the command begins. Does nothing if the node has no check. */
void health_start(void);
/* Kills the current check, and runs no more. */
void health_stop(void);
/* Call it at the end of each process of a check. */
void health_ended(const Process *process);

#endif
