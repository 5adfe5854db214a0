/* SPDX-License-Identifier: Apache-2.0 */
/* The scenario keeps the texts, and parses them again for each use. */
#include "sim/scenario/scenario_networks.h"

#include <string.h>

#include "sim/scenario/scenario_command.h"

#define RANGE   "(\\d{1,5}(?:-\\d{1,5})?)"
#define GATEWAY "10.0.255.254" /* INTERFACE_GATEWAY */

/* @text has the form RANGE. Returns false unless it has ports. */
static bool
parse_range(const char *text, unsigned *first, unsigned *count)
{
    const char *dash = strchr(text, '-');
    unsigned last =
        (unsigned)g_ascii_strtoull(dash ? dash + 1 : text, NULL, 10);

    *first = (unsigned)g_ascii_strtoull(text, NULL, 10);
    *count = last - *first + 1;
    return *first > 0 && *first <= last && last <= UINT16_MAX;
}

bool
scenario_networks_parse_ports(const char *text, ScenarioPorts *ports)
{
    g_auto(GStrv) parts = g_regex_split_simple("^(?|\\[(.+)\\]:|(.*):|())" RANGE
                                               ":" RANGE "(?:/tcp|/udp)?\\z",
                                               text, G_REGEX_RAW, 0);

    *ports = (ScenarioPorts){.is_udp = g_str_has_suffix(text, "/udp")};
    return g_strv_length(parts) > 3 &&
           (parts[1][0] == '\0' ||
            scenario_addresses_parse_ip(parts[1], &ports->address)) &&
           parse_range(parts[2], &ports->first, &ports->count) &&
           parse_range(parts[3], &ports->target, &ports->target_count) &&
           (ports->target_count == 1 || ports->target_count == ports->count);
}

char *
scenario_networks_hosts_line(const char *text)
{
    g_auto(GStrv) parts = g_regex_split_simple(
        "^([ -<>-~]{1,253})=(?|\\[(.+)\\]|(.+))\\z", text, G_REGEX_RAW, 0);
    ScenarioAddress address;
    const char *ip;

    if (g_strv_length(parts) < 3) {
        return NULL;
    }
    ip = strcmp(parts[2], "host-gateway") == 0 ? GATEWAY : parts[2];
    return scenario_addresses_parse_ip(ip, &address)
               ? g_strconcat(ip, " ", parts[1], NULL)
               : NULL;
}

/* Returns the host that service:NAME in the networks of @id names, or @id. */
static NodeId
named_owner(const Scenario *scenario, NodeId id)
{
    const ScenarioCommand *command = scenario_command_of(scenario, id);
    const char *word = command && command->networks ? *command->networks : NULL;

    for (unsigned i = 0;
         g_str_has_prefix(word ?: "", SCENARIO_NETWORKS_SERVICE) &&
         i < scenario->host_group_count;
         i++) {
        const NodeGroup *group = &scenario->hosts[i];

        if (g_strcmp0(group->name, word + strlen(SCENARIO_NETWORKS_SERVICE)) ==
                0 &&
            scenario_command_of(scenario, group->first) != NULL) {
            return group->first;
        }
    }
    return id;
}

/* Hosts that name each other in a circle keep their own namespaces. */
NodeId
scenario_networks_owner(const Scenario *scenario, NodeId id)
{
    NodeId owner = id;

    for (unsigned i = 0; i <= scenario->host_group_count; i++) {
        if (named_owner(scenario, owner) == owner) {
            return owner;
        }
        owner = named_owner(scenario, owner);
    }
    return id;
}

/* Returns NULL if host @id does not have the key. */
static const char *const *
networks_of(const Scenario *scenario, NodeId id)
{
    const ScenarioCommand *command =
        scenario_command_of(scenario, scenario_networks_owner(scenario, id));

    return command != NULL && command->networks != NULL && *command->networks
               ? (const char *const *)command->networks
               : NULL;
}

bool
scenario_networks_lists(const Scenario *scenario, NodeId id,
                        const char *network)
{
    const char *const *own = networks_of(scenario, id);

    return own != NULL && g_strv_contains(own, network);
}

bool
scenario_networks_sees(const Scenario *scenario, NodeId id, const char *network)
{
    return networks_of(scenario, id) == NULL ||
           scenario_networks_lists(scenario, id, SCENARIO_NETWORKS_HOST) ||
           scenario_networks_lists(scenario, id, network);
}

bool
scenario_networks_join(const Scenario *scenario, NodeId one, NodeId other)
{
    bool joined = scenario_networks_sees(scenario, one, SCENARIO_NETWORKS_HOST);

    for (const char *const *at = networks_of(scenario, one);
         !joined && *at != NULL; at++) {
        joined = scenario_networks_sees(scenario, other, *at);
    }
    return scenario_networks_owner(scenario, one) ==
               scenario_networks_owner(scenario, other) ||
           (joined &&
            !scenario_networks_lists(scenario, one, SCENARIO_NETWORKS_NONE) &&
            !scenario_networks_lists(scenario, other, SCENARIO_NETWORKS_NONE));
}
