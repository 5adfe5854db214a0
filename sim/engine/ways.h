/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration of the network between each two hosts: that of the
 * scenario, changed by the faults in force.
 *
 * Hosts that are the same for all rules and faults are of one sort, and there
 * is one configuration for each pair of sorts. So a thousand clients take no
 * more memory than one. */
#ifndef SEEDBED_WAYS_H
#define SEEDBED_WAYS_H

#include "netmodel/netem.h"
#include "netmodel/partition.h"
#include "sim/scenario/scenario.h"

typedef struct Ways Ways;

/* Returns the network of @scenario, which is borrowed, without faults. The
 * caller frees it. */
Ways *ways_new(const Scenario *scenario, uint64_t seed, unsigned host_count);
void ways_free(Ways *ways);

/* Returns the configuration in force, or NULL if there is no link. It belongs
 * to @ways. Equal configurations have the same address. */
const NetemConfig *ways_between(const Ways *ways, NodeId from, NodeId to);

/* Returns true if the rule with @index selects a link under some leader. */
bool ways_rule_selects(const Ways *ways, unsigned index);
/* Applies the rules anew for @leader, which may be 0. Removes all faults. */
void ways_lead(Ways *ways, NodeId leader);

/* Removes all faults. */
void ways_heal(Ways *ways);
/* Applies @netem to the links between @nodes and @peers, in both directions.
 * Links inside @core don't change. Each set has a flag for each host from 0 to
 * host_count; @core may be NULL. */
void ways_change(Ways *ways, const uint8_t *nodes, const uint8_t *peers,
                 const uint8_t *core, const NetemConfig *netem);

/* Returns true if nodes forward packets. */
bool ways_multi_hop(const Ways *ways);
/* For multi-hop: leads packets around the links that @partition cuts and the
 * nodes of the set @off. No fault affects a way between two hosts of @core,
 * which may be NULL. Takes @off; the others must outlive @ways. */
void ways_route(Ways *ways, const Partition *partition, uint8_t *off,
                const uint8_t *core);
/* Returns the host before @at on the way from @from to @to. If @usual, or if
 * faults have left no way, that is the way without faults. */
NodeId ways_before(const Ways *ways, NodeId from, NodeId to, NodeId at,
                   bool usual);
/* Says what the links and nodes on a way of several hops do to a packet. */
PartitionVerdict ways_check(const Ways *ways, NodeId from, NodeId to);

/* Returns a time that is shorter than the way of any packet between two hosts,
 * or equal to it. Returns SIM_NEVER if there are no two hosts. */
SimTime ways_delay_min(const Ways *ways);

#endif
