/* SPDX-License-Identifier: Apache-2.0 */
/* The carrier of a node or client that has a command. It wraps the carrier of
 * the kernel (cluster_linux.h), and adds what the scenario says. */
#ifndef SEEDBED_COMMAND_CARRIER_H
#define SEEDBED_COMMAND_CARRIER_H

#include "sim/carriers/carrier.h"
#include "sim/scenario/scenario.h"

/* An EngineCommandCarrier. @scenario is borrowed as long as the carrier
 * exists. */
Carrier *command_carrier_new(const CarrierConfig *config,
                             const Scenario *scenario, NodeId id,
                             bool traces_calls, GError **error);

#endif
