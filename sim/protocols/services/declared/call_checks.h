/* SPDX-License-Identifier: Apache-2.0 */
/* Judges the calls of declared services with the log as the witness, from the
 * facts of nodes/service/call_facts.h. The order of the log is the order of a
 * linearization, and the nodes have run the service's own code in this order.
 * So no search and no other model is needed. */
#ifndef SEEDBED_CALL_CHECKS_H
#define SEEDBED_CALL_CHECKS_H

#include "sim/checks/checks.h"

extern const CheckFamily call_checks_family;

#endif
