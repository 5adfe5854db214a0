/* SPDX-License-Identifier: Apache-2.0 */
/* Says which hosts can talk to each other. There may be several rules, which
 * overlap and can be healed one by one.
 *
 * A rule blocks a set of pairs, each in one direction. It either cuts them, and
 * packets are lost, or clogs them, and packets are held until it heals. Rules
 * that flap or swizzle change with time: partition_next() says when, and
 * partition_advance() makes the change. */
#ifndef SEEDBED_PARTITION_H
#define SEEDBED_PARTITION_H

#include "nodes/node.h"

typedef enum PartitionKind {
    /* Hosts in different groups cannot talk to each other. Hosts in group 0 can
     * talk to everybody: they are the bridge of a partial partition. */
    PARTITION_GROUPS = 1,
    /* Packets from group 1 to group 2 are blocked; the way back is open. */
    PARTITION_ONE_WAY,
    /* The hosts form a ring in the order of their group numbers 1, 2, ... Each
     * hears a majority, namely itself and its neighbours, and no two hear the
     * same one (Jepsen's majorities-ring). Group 0 is not part of it. */
    PARTITION_RING,
    /* Hosts in a group other than 0 can talk to nobody, in neither
     * direction. */
    PARTITION_ISOLATE,
    /* Like ISOLATE, but one host after the other, a step apart: first they are
     * isolated in the order of their groups 1, 2, ..., then connected again in
     * the order of @back (FoundationDB's swizzle-clog). */
    PARTITION_SWIZZLE,
} PartitionKind;

typedef enum PartitionVerdict {
    PARTITION_OPEN = 0,
    PARTITION_HELD, /* hold the packet until the way is open again */
    PARTITION_CUT,  /* drop the packet; wins over HELD */
} PartitionVerdict;

/* A rule, as partition_add() gets it. The arrays are borrowed for that call.
 * They have one element for each host from 0 to host_count; element 0 is
 * ignored. */
typedef struct PartitionRule {
    PartitionKind kind;
    bool hold; /* hold packets instead of dropping them */
    const uint16_t *group;
    const uint16_t *back; /* swizzle: 1, 2, ... in the order of connecting */
    SimTime start;        /* when it begins; for flapping and swizzle */
    SimTime on_ns;        /* flapping: it is in force for so long, ... */
    SimTime off_ns;       /* ... then not in force; 0: it does not flap */
    SimTime step_ns;      /* swizzle: from one host to the next; at least 1 */
} PartitionRule;

typedef struct Partition Partition;

/* Returns a partition of hosts 1 to @host_count, at most
 * NODE_ID_SIMULATED_MAX: the nodes, then the clients. Everybody can talk to
 * everybody. The caller frees it. */
Partition *partition_new(unsigned host_count);
void partition_free(Partition *partition);

/* Puts @guest on the machine of @host: a rule in which @guest has group 0
 * treats it like @host. Call it before the first rule is added. */
void partition_place(Partition *partition, NodeId guest, NodeId host);

/* Puts a rule in force at rule->start. Returns its number: 1, 2, ..., never
 * used again. */
uint32_t partition_add(Partition *partition, const PartitionRule *rule);
/* Heals one rule; the others stay. Returns false if there is no such rule. A
 * swizzle exists until it is removed, even after its last step. */
bool partition_remove(Partition *partition, uint32_t id);
/* From now on no rule blocks packets between two of @hosts, neither an existing
 * rule nor a later one. @hosts has a flag for each host and is copied. Call
 * this only once. Returns true if a rule had blocked some of them. */
bool partition_join(Partition *partition, const uint8_t *hosts);

/* Says what happens to a packet. Takes a few nanoseconds for each rule. */
PartitionVerdict partition_check(const Partition *partition, NodeId from,
                                 NodeId to);
/* Returns a number above 0. It changes whenever partition_check() or
 * partition_blame() may give another answer, so until then a caller can keep
 * the answers. */
uint64_t partition_version(const Partition *partition);
/* Stores the numbers of the rules that block the way from @from to @to now: at
 * most @max of them in @ids, in ascending order. Returns how many there are.
 * Used to find out which faults mattered. Takes O(rules). */
unsigned partition_blame(const Partition *partition, NodeId from, NodeId to,
                         uint32_t *ids, unsigned max);

/* Returns when the next rule changes by itself, or SIM_NEVER. */
SimTime partition_next(const Partition *partition);
/* Makes the changes that are due at @now or before. Returns true if there was
 * one. */
bool partition_advance(Partition *partition, SimTime now);

/* The functions below fill @group, which has host_count + 1 elements, for the
 * usual rules. */

/* Makes a partial partition: the first of @hosts is the bridge (group 0), and
 * the others are divided equally into groups 1 and 2. */
void partition_bridge(uint16_t *group, const NodeId *hosts, unsigned count);
/* Gives @hosts the groups 1 to @count in a random order: once for a ring, twice
 * for a swizzle. Draws count - 1 times from @stream. */
void partition_shuffle(uint16_t *group, const NodeId *hosts, unsigned count,
                       Stream *stream);

#endif
