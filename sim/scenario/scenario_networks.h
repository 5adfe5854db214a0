/* SPDX-License-Identifier: Apache-2.0 */
/* The keys `networks`, `ports` and `hosts` of Linux programs. */
#ifndef SEEDBED_SCENARIO_NETWORKS_H
#define SEEDBED_SCENARIO_NETWORKS_H

#include "sim/scenario/scenario_addresses.h"

#define SCENARIO_NETWORKS_HOST    "host"
#define SCENARIO_NETWORKS_NONE    "none"
#define SCENARIO_NETWORKS_SERVICE "service:"

/* An item of the key `ports`. */
typedef struct ScenarioPorts {
    ScenarioAddress address; /* all zero: every address */
    unsigned first, count;   /* the published ports */
    unsigned target, target_count;
    bool is_udp;
} ScenarioPorts;

/* Returns false unless @text is an item of the key `ports`. */
bool scenario_networks_parse_ports(const char *text, ScenarioPorts *ports);
/* Returns the line of /etc/hosts for an item of the key `hosts`, or NULL if
 * @text is none. The caller owns the line. */
char *scenario_networks_hosts_line(const char *text);
/* Returns the host whose network namespace @id uses, which is mostly @id. */
NodeId scenario_networks_owner(const Scenario *scenario, NodeId id);
/* Returns true if the key `networks` of host @id lists @network. */
bool scenario_networks_lists(const Scenario *scenario, NodeId id,
                             const char *network);
/* Returns true if host @id reaches the members of @network. */
bool scenario_networks_sees(const Scenario *scenario, NodeId id,
                            const char *network);
/* Returns true if the two hosts reach each other. */
bool scenario_networks_join(const Scenario *scenario, NodeId one, NodeId other);

#endif
