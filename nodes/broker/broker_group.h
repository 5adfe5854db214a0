/* SPDX-License-Identifier: Apache-2.0 */
/* A group in one topic: which of its messages are ready, which wait for their
 * time, and which have to become dead letters. */
#ifndef SEEDBED_BROKER_GROUP_H
#define SEEDBED_BROKER_GROUP_H

#include "nodes/broker/broker.h"

/* Adds a group to @topic; without a @name, it is private. If the topic has not
 * stored it, it begins at @start. */
BrokerGroup *broker_group_new(BrokerTopic *topic, const char *name,
                              uint64_t start);
/* Takes a group without members out of its topic, and frees it. */
void broker_group_remove(BrokerGroup *group);
/* Takes all groups out of @topic once all clients are closed. Each call of
 * broker_group_sweep() frees some of them. */
void broker_group_drop_all(BrokerTopic *topic);
void broker_group_sweep(Broker *broker);
/* Frees a group, and touches neither its topic nor its clients. */
void broker_group_free(void *item);
/* Returns the named group, or NULL. */
BrokerGroup *broker_group_find(const BrokerTopic *topic, const char *name);
/* The group owns its members. Both wake it. */
BrokerMember *broker_group_add_member(BrokerGroup *group, BrokerClient *client);
void broker_group_remove_member(BrokerMember *member);
/* Updates the memory that is charged for its runs. */
void broker_group_count_runs(BrokerGroup *group);

static inline bool
broker_group_is_private(const BrokerGroup *group)
{
    return group->name[0] == '\0';
}

/* Returns true if @topic is a queue that waits for its first group. */
bool broker_group_is_awaited(const BrokerTopic *topic);
uint64_t broker_group_floor(const BrokerGroup *group);
/* Returns how many messages it has not acknowledged, with pending ones. */
uint64_t broker_group_backlog(const BrokerGroup *group);

/* Proposes a record of this @kind for @run. A private group applies it. */
void broker_group_propose(BrokerGroup *group, TopicRecordKind kind,
                          BrokerRun run);
/* Lets the groups of @topic follow a record that it has applied. */
void broker_group_follow(BrokerTopic *topic, const TopicRecord *record);
/* The group loses its messages below @floor. */
void broker_group_skip(BrokerGroup *group, uint64_t floor);

/* Sorts new messages, and makes the waiting runs ready whose time has come. A
 * large backlog takes several calls. */
void broker_group_release(BrokerGroup *group);
/* Returns the batch with the first message of @run. Messages that are gone are
 * taken off the run first, and count as missed. Returns NULL if the run is
 * empty then, or if the batch has to be read from the disk. */
const TopicBatch *broker_group_batch(BrokerGroup *group, BrokerRun *run);

#endif
