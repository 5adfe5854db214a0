/* SPDX-License-Identifier: Apache-2.0 */
/* The patterns of subscriptions, and the topics that match them.
 *
 * A pattern remembers the named groups that have subscribed to it, and each new
 * topic gets them. If such a topic may be durable, the topic TOPIC_INTERNAL
 * stores the groups. */
#ifndef SEEDBED_BROKER_PATTERN_H
#define SEEDBED_BROKER_PATTERN_H

#include "nodes/broker/broker.h"

/* A pattern, or the name of a topic, that is in use. */
typedef struct BrokerPattern {
    const char *text;   /* its key in Broker.patterns */
    GPtrArray *clients; /* they have subscribed to it */
    GTree *groups; /* by name; the value is not NULL if the group is stored */
} BrokerPattern;

void broker_pattern_free(void *item);
/* These note the patterns in the subscription of @client. */
void broker_pattern_add_client(BrokerClient *client);
void broker_pattern_remove_client(BrokerClient *client);

/* Returns each BrokerPattern that @topic matches. The caller frees the array.
 */
GPtrArray *broker_pattern_matches(const BrokerTopic *topic);
/* Returns the next topic in the search of @client that matches one of the
 * @patterns. It returns the same again until broker_pattern_pass() is called.
 * Returns NULL if none is left, or if the request is postponed. */
BrokerTopic *broker_pattern_next(BrokerClient *client, char *const *patterns);
/* The search of @client is done with @topic. */
void broker_pattern_pass(BrokerClient *client, const BrokerTopic *topic);
/* Begins the second pass in the search of @client. */
void broker_pattern_rewind(BrokerClient *client);

/* The wildcard patterns of @client remember its named group. Its next answer
 * waits until that is durable. */
void broker_pattern_remember(BrokerClient *client);
/* Returns false if @pattern does not remember the @group. Otherwise it may free
 * @pattern, and the next answer of @client waits for the change. */
bool broker_pattern_forget(BrokerClient *client, BrokerPattern *pattern,
                           const char *group);
/* Stores the next groups that a reload has made durable, at @cost each. */
void broker_pattern_reload(Broker *broker, unsigned cost);
/* Reads broker->internal when the broker begins to serve. */
void broker_pattern_restore(Broker *broker);
/* Adds or deletes the group with the @key "GROUP PATTERN", as @kind says, and
 * may @propose that. Returns false if @key is malformed. */
bool broker_pattern_repeat(Broker *broker, uint64_t kind, Slice key,
                           bool propose);

/* ---- broker_pattern_repair.c ---- */

/* What a node of a cluster knows about its stored groups of patterns. */
typedef struct BrokerRepair {
    uint64_t hash;               /* the XOR of the hashes of their keys */
    uint64_t index;              /* on a leader: no later entry changes them */
    bool differ;                 /* this follower sends them to its leader */
    char after[TOPIC_NAME_SIZE]; /* the next page begins above this key */
} BrokerRepair;

/* Send the next PATTERNS of a follower, if its groups differ, and handle a
 * PATTERNS of another node. @applied is this node's index in Raft. */
void broker_pattern_send_page(Broker *broker, const BrokerRepair *repair,
                              NodeId leader, uint64_t applied);
void broker_pattern_hear_page(Broker *broker, BrokerRepair *repair, NodeId from,
                              const BrokerPacket *packet, uint64_t applied);
/* Sets @key to that of a stored @group whose pattern matches @topic. Returns
 * false if there is none. */
bool broker_pattern_find_key(const Broker *broker, const char *topic,
                             const char *group, char key[TOPIC_NAME_SIZE]);

#endif
