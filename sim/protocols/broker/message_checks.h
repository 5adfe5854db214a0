/* SPDX-License-Identifier: Apache-2.0 */
/* The tracker follows each message from its producer to the consumers, and
 * judges the promises of seedbed-broker(7). It reads the facts of clients, and
 * the packets and file operations of brokers, but never their state. */
#ifndef SEEDBED_MESSAGE_CHECKS_H
#define SEEDBED_MESSAGE_CHECKS_H

#include "sim/checks/checks.h"

extern const CheckGroup tracker_checks;
extern const CompanionCheck tracker_names[];

#endif
