/* SPDX-License-Identifier: Apache-2.0 */
/* Removes acknowledged messages by size and age, and forgets silent
 * producers. */
#ifndef SEEDBED_BROKER_RETENTION_H
#define SEEDBED_BROKER_RETENTION_H

#include "nodes/broker/broker.h"

void broker_retention(BrokerTopic *topic);
/* Returns the time for a new batch. It falls only if the last one is far ahead
 * of the wall clock. */
SimTime broker_retention_now(BrokerTopic *topic);
/* Returns the time of @batch. If that is far ahead of the wall clock, returns
 * the time of the next batch that is not, or when this was first noticed. */
SimTime broker_retention_time(BrokerTopic *topic, const TopicBatch *batch);

#endif
