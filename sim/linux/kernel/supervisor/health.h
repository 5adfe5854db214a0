/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the node's health check until it succeeds. Its processes have
 * Process.is_check: they do not count as the node's command. With the setting
 * "settles", reports when a node without a check has finished its start. */
#ifndef SEEDBED_HEALTH_H
#define SEEDBED_HEALTH_H

#include "sim/linux/kernel/base/thread.h"

/* Call it when the command begins. */
void health_start(void);
/* Answers MAILBOX_ORDER_LOOK. Call it only while the command runs. */
void health_look(void);
/* Kills the current check, and runs no more. */
void health_stop(void);
/* Call it at the end of each process of a check. */
void health_ended(const Process *process);

#endif
