/* SPDX-License-Identifier: Apache-2.0 */
/* sim/linux/kernel/settings.def has the forms of the texts. */
#include "sim/linux/verdicts/command_network.h"

#include <string.h>

#include "sim/linux/kernel/mailbox.h"
#include "sim/linux/verdicts/command_settings.h"
#include "sim/linux/verdicts/kernel_settings.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_networks.h"

/* The name in /etc/hosts would hide another host's alias, so it gives way. */
char *
command_network_name(const Scenario *scenario, NodeId id)
{
    g_autofree char *name =
        g_strdup_printf("%c%u", id <= scenario->node_count ? 'n' : 'c', id);
    bool taken = false;

    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        const NodeGroup *group = &scenario->hosts[i];
        const ScenarioCommand *other =
            scenario_command_of(scenario, group->first);

        if (other == NULL || (group->first == id && group->count == 1)) {
            continue;
        }
        taken |= g_ascii_strcasecmp(other->hostname ?: "", name) == 0;
        for (char **at = other->aliases; at != NULL && *at != NULL; at++) {
            taken |= g_ascii_strcasecmp(*at, name) == 0;
        }
    }
    return g_strconcat(name, taken ? "-host" : "", NULL);
}

char *
command_network_address(NodeId id, unsigned state)
{
    return g_strdup_printf("10.0.%u.%u", mailbox_host_number(id, state) >> 8,
                           id & 255);
}

/* Returns @address for interface_parse(). The caller owns the text. */
static char *
digits_of(const ScenarioAddress *address)
{
    GString *text = g_string_new(NULL);

    for (size_t i = 0; i < sizeof address->bytes; i++) {
        g_string_append_printf(text, "%02x", address->bytes[i]);
    }
    return g_string_free(text, FALSE);
}

/* Lets the names of host @id resolve to @address for host @self. */
static void
add_names(GPtrArray *settings, const Scenario *scenario, NodeId self, NodeId id,
          const ScenarioAddress *address)
{
    const NodeGroup *group =
        node_group_of(scenario->hosts, scenario->host_group_count, id);
    const ScenarioCommand *command = scenario_command_of(scenario, id);
    g_autofree char *digits = digits_of(address);
    g_autofree char *number = g_strdup_printf("%u", id - group->first + 1);
    g_autoptr(GString) all = g_string_new(NULL);
    g_auto(GStrv) names = NULL;

    for (char **at = command ? command->aliases : NULL; at && *at; at++) {
        const char *network = strchr(*at, '@');

        if (!network || scenario_networks_sees(scenario, self, network + 1)) {
            g_string_append_printf(all, " %.*s", (int)strcspn(*at, "@"), *at);
        }
    }
    if (group->name[0] != '\0') {
        g_string_append_printf(all, " %s %s-#", group->name, group->name);
    }
    if (command != NULL && command->hostname != NULL) {
        g_string_append_printf(all, " %s", command->hostname);
    }
    if (scenario->containers) {
        g_autofree char *name = command_network_name(scenario, id);

        g_string_append_printf(all, " %s", name);
    }
    g_string_replace(all, "#", number, 0);
    names = g_strsplit(g_string_ascii_down(all)->str, " ", -1);
    for (char **name = names; *name != NULL; name++) {
        if (**name != '\0' &&
            !g_strv_contains((const char *const *)name + 1, *name)) {
            kernel_settings_dns(settings, "%s %s", digits, *name);
        }
    }
}

/* Tells the kernel of @self about the fixed addresses and the names of @id. */
static void
add_host(GPtrArray *settings, const Scenario *scenario, NodeId self, NodeId id,
         unsigned state)
{
    const ScenarioCommand *own = scenario_command_of(scenario, self);
    const char *own_name = own->hostname;
    ScenarioAddress first[2] = {
        [true].bytes = {[10] = 255,
                        255,
                        10,
                        0,
                        (uint8_t)(mailbox_host_number(id, state) >> 8),
                        (uint8_t)id}};
    const uint8_t *ip = first[true].bytes + 12;
    g_autofree char *name = command_network_name(scenario, id);
    g_autofree char *plain = command_network_address(id, state);
    ScenarioAddress address;

    for (unsigned i = 0; scenario_addresses_at(scenario, id, i, &address);
         i++) {
        g_autofree char *digits = digits_of(&address);

        kernel_settings_address(settings, "%s %03u %u", digits, address.prefix,
                                id);
        if (first[address.is_v4].prefix == 0) {
            first[address.is_v4] = address;
        }
    }
    if (!scenario_networks_join(scenario, self, id)) {
        return;
    }
    add_names(settings, scenario, self, id, &first[true]);
    if (first[false].prefix != 0) {
        add_names(settings, scenario, self, id, &first[false]);
    }
    if (id == self && own->like_docker && scenario->containers) {
        const char *dot = strchr(own_name ?: name, '.');

        kernel_settings_host(settings, "%u.%u.%u.%u %s%s%.*s", ip[0], ip[1],
                             ip[2], ip[3], own_name ?: name, dot ? " " : "",
                             dot ? (int)(dot - own_name) : 0, own_name ?: "");
        return;
    }
    if (id == self && own_name != NULL) {
        kernel_settings_host(settings, "%u.%u.%u.%u %s", ip[0], ip[1], ip[2],
                             ip[3], own_name);
    }
    if (id == self || !scenario->containers) {
        kernel_settings_host(settings, "%s %s", plain, name);
    }
}

static void
add_ports(GPtrArray *settings, const Scenario *scenario, NodeId id)
{
    const NodeGroup *group =
        node_group_of(scenario->hosts, scenario->host_group_count, id);
    char **at = scenario_command_of(scenario, id)->ports;
    ScenarioPorts ports;

    for (; at && *at && scenario_networks_parse_ports(*at, &ports); at++) {
        g_autofree char *digits = digits_of(&ports.address);
        unsigned skipped = id - group->first;

        if (skipped + ports.target_count <= ports.count) {
            kernel_settings_published(settings, "%s %05u %05u %05u %05u %05u",
                                      digits, (unsigned)ports.is_udp,
                                      ports.first + skipped, ports.target_count,
                                      ports.target, id);
        }
    }
}

void
command_network_add(GPtrArray *settings, const Scenario *scenario, NodeId self,
                    unsigned state)
{
    g_autoptr(GString) kernels = g_string_new(NULL);
    g_autoptr(GString) reach = g_string_new(NULL);
    const ScenarioCommand *own = scenario_command_of(scenario, self);
    char **hosts = own->hosts
                       ?: scenario_command_of(
                              scenario, scenario_networks_owner(scenario, self))
                              ->hosts;
    bool has_ipv6 = !own->like_docker || own->image == NULL;
    ScenarioAddress address;

    for (; hosts != NULL && *hosts != NULL; hosts++) {
        g_autofree char *line = scenario_networks_hosts_line(*hosts);

        g_assert(line != NULL);
        kernel_settings_host(settings, "%s", line);
    }
    for (NodeId id = 1; id <= command_settings_host_count(scenario); id++) {
        bool has_kernel = scenario_command_of(scenario, id) != NULL;
        NodeId owner = scenario_networks_owner(scenario, id);

        for (unsigned i = 0; scenario_addresses_at(scenario, id, i, &address);
             i++) {
            has_ipv6 |= !address.is_v4;
        }
        if (owner != id) {
            kernel_settings_guest(settings, "%u %u", id, owner);
        }
        add_host(settings, scenario, self, id, id == self ? state : 0);
        if (has_kernel &&
            !scenario_networks_lists(scenario, self, SCENARIO_NETWORKS_NONE)) {
            add_ports(settings, scenario, id);
        }
        g_string_append(kernels, has_kernel ? "1" : "0");
        g_string_append(reach, !scenario_networks_join(scenario, self, id) ? "0"
                               : scenario_networks_lists(scenario, id,
                                                         SCENARIO_NETWORKS_HOST)
                                   ? "h"
                                   : "1");
    }
    if (own->like_docker) {
        kernel_settings_namespaces(settings);
    }
    if (!has_ipv6) {
        kernel_settings_no_ipv6(settings);
    }
    kernel_settings_kernels(settings, "%s", kernels->str);
    if (strspn(reach->str, "1") < reach->len) {
        kernel_settings_reach(settings, "%s", reach->str);
    }
}
