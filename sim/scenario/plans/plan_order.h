/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a fault that a program orders: the payload of PROBE_FAULT. */
#ifndef SEEDBED_PLAN_ORDER_H
#define SEEDBED_PLAN_ORDER_H

#include "sim/scenario/scenario.h"

/* Fills in @fault from @text, except for its number and time. Fault.ordered is
 * the order's key `place`, or NULL. On an error, returns false and sets @error
 * to "key: found ..., expected ...". In both cases, the caller clears @fault
 * with plan_fault_clear(). */
bool plan_order_read(const Scenario *scenario, Slice text, Fault *fault,
                     GError **error);

#endif
