/* SPDX-License-Identifier: Apache-2.0 */
/* The broker's metrics in the text format of Prometheus. */
#ifndef SEEDBED_BROKER_METRICS_H
#define SEEDBED_BROKER_METRICS_H

#include "nodes/broker/broker.h"

/* Counts @count messages with this @latency in both histograms. */
void broker_metrics_observe(BrokerHistogram *topic, BrokerHistogram *client,
                            SimTime latency, uint64_t count);
void broker_metrics_write(Broker *broker, GString *out);

#endif
