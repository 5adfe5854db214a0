/* SPDX-License-Identifier: Apache-2.0 */
/* The command seedbed-fault, with which a program orders a fault. It returns
 * when the fault has taken effect. */
#ifndef SEEDBED_FAULT_ORDER_H
#define SEEDBED_FAULT_ORDER_H

#include "sim/linux/kernel/base/border.h"

/* Adds the command and its device. Call it before filesystem_start(). */
void fault_order_start(void);
/* Ignores the orders for other parts of the kernel. */
void fault_order_obey(MailboxOrder order);
/* Orders that all faults end, and that none begins for @time. Returns the
 * number of the order. */
uint64_t fault_order_quiet(SimTime time);
/* Waits until that order has taken effect. @number may be 0. */
void fault_order_await(uint64_t number);

#endif
