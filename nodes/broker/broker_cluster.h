/* SPDX-License-Identifier: Apache-2.0 */
/* A broker on Raft. Each record of a durable topic is one entry of the log, and
 * a snapshot is the records that describe these topics.
 *
 * Older releases must skip the records of TOPIC_INTERNAL. So these are entries
 * of the kind RAFT_NOOP, and do not count in the digest. */
#ifndef SEEDBED_BROKER_CLUSTER_H
#define SEEDBED_BROKER_CLUSTER_H

#include "nodes/broker/broker.h"

/* Sets broker->cluster. Returns false on an error, as NodeProgram.make(). */
bool broker_cluster_make(Broker *broker, const NodeSetup *setup, char *error,
                         size_t error_size);
void broker_cluster_free(BrokerCluster *cluster);
/* Takes over the broker's new settings. Returns how many keep their value, and
 * appends their names to @kept. */
uint64_t broker_cluster_configure(BrokerCluster *cluster, GString *kept);

/* The parts of a step, as in raft.h. */
void broker_cluster_begin(BrokerCluster *cluster, const Input *input);
void broker_cluster_handle(BrokerCluster *cluster, const Input *input);
void broker_cluster_end(BrokerCluster *cluster);

/* Returns true if a snapshot of the leader waits for broker_cluster_continue(),
 * which restores its next piece. */
bool broker_cluster_is_restoring(const BrokerCluster *cluster);
void broker_cluster_continue(BrokerCluster *cluster);

/* Returns true if Raft has read its files. */
bool broker_cluster_is_ready(const BrokerCluster *cluster);
/* Returns true if Raft takes proposals, and has refused none. */
bool broker_cluster_leads(const BrokerCluster *cluster);
/* Returns true if it leads, and has applied its whole log. */
bool broker_cluster_may_serve(const BrokerCluster *cluster);
/* Returns 0 if @cluster is NULL. */
uint64_t broker_cluster_term(const BrokerCluster *cluster);
/* Returns how long clients should wait for a silent leader, or SIM_NEVER if
 * @cluster is NULL. */
SimTime broker_cluster_silence(const BrokerCluster *cluster);
/* Returns the leader if that is another node, or 0. @address may be NULL; it
 * gets the `name` of a BYE. */
NodeId broker_cluster_leader(const BrokerCluster *cluster, Slice *address);
/* Adds the log and the snapshot of Raft to @files and @bytes. */
void broker_cluster_count_files(const BrokerCluster *cluster, uint64_t *files,
                                uint64_t *bytes);

void broker_cluster_propose(BrokerCluster *cluster, const TopicRecord *record);
/* As controller_batch_max(). @cluster may be NULL. */
size_t broker_cluster_batch_max(const BrokerCluster *cluster);
/* Answers a request about Raft's members. Returns false if it is none. */
bool broker_cluster_administer(BrokerCluster *cluster, LinkId link,
                               Slice bytes);

/* Call it while the host's memory holds up a producer. If that lasts, the
 * leader hands over. */
void broker_cluster_lacks_memory(BrokerCluster *cluster);

/* Lets a follower send SETTINGS and PATTERNS to its leader, if that is due. */
void broker_cluster_tick(BrokerCluster *cluster);
/* Handles a datagram with PATTERNS or SETTINGS. Logs if the settings differ
 * from its own. */
void broker_cluster_compare(BrokerCluster *cluster, NodeId from, Slice bytes);
/* Sends a SETTINGS or PATTERNS to another node. */
void broker_cluster_send(BrokerCluster *cluster, NodeId to,
                         BrokerPacket packet);
/* Returns a member with data that may not know TOPIC_DROP, or 0. */
NodeId broker_cluster_outdated(const BrokerCluster *cluster);
/* Returns how many nodes have recently sent other settings. */
uint64_t broker_cluster_differences(const BrokerCluster *cluster);

#endif
