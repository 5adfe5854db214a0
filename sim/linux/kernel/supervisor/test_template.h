/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the commands of one test template of Antithesis beside the command of a
 * host. */
#ifndef SEEDBED_TEST_TEMPLATE_H
#define SEEDBED_TEST_TEMPLATE_H

#include "sim/linux/kernel/base/thread.h"

/* Call it in the first thread of the host's command. @done is called when a
 * client's template has ended. Without the setting "template_time", no template
 * runs: if there is one, MAILBOX_TEMPLATE_HAS is stated without a name. */
void test_template_start(void (*done)(void));
/* The host's command has ended, so no further command begins. */
void test_template_stop(void);
/* Call it for each process that has ended. */
void test_template_ended(const Process *process);
/* Ignores the orders for other parts of the kernel. */
void test_template_obey(MailboxOrder order);

#endif
