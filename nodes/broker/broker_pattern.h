/* SPDX-License-Identifier: Apache-2.0 */
/* The patterns of subscriptions, and the topics that match them. */
#ifndef SEEDBED_BROKER_PATTERN_H
#define SEEDBED_BROKER_PATTERN_H

#include "nodes/broker/broker.h"

/* A pattern, or the name of a topic, that is in use. */
typedef struct BrokerPattern {
    const char *text;   /* its key in Broker.patterns */
    GPtrArray *clients; /* they have subscribed to it */
} BrokerPattern;

void broker_pattern_free(void *item);
/* These note the patterns in the subscription of @client. */
void broker_pattern_add_client(BrokerClient *client);
void broker_pattern_remove_client(BrokerClient *client);

/* Returns each BrokerPattern that @topic matches. The caller frees the array.
 */
GPtrArray *broker_pattern_matches(const BrokerTopic *topic);
/* Returns each BrokerTopic that matches one of the @patterns, by a copy of its
 * name. The caller frees the tree. */
GTree *broker_pattern_topics(Broker *broker, char *const *patterns);

#endif
