/* SPDX-License-Identifier: Apache-2.0 */
/* The broker's channel, client programs and checks. */
#include "sim/protocols/broker/broker_companion.h"

#include "nodes/traffic/traffic_consumer.h"
#include "nodes/traffic/traffic_producer.h"

static const CompanionClient clients[] = {{.name = "producer",
                                           .program = &traffic_producer_program,
                                           .needs = "broker"},
                                          {.name = "consumer",
                                           .program = &traffic_consumer_program,
                                           .needs = "broker"},
                                          {0}};

const Companion broker_companion = {
    .name = "broker",
    .clients = clients,
};
