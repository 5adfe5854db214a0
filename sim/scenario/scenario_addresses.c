/* SPDX-License-Identifier: Apache-2.0 */
/* The scenario keeps the texts, and parses them again for each use. */
#include "sim/scenario/scenario_addresses.h"

#include <arpa/inet.h>
#include <string.h>

#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_networks.h"
#include "sim/scenario/selector.h"

#define NAME_FORM   "^(?=.{1,64}\\z)[\\w-]{1,63}(\\.[\\w-]{1,63})*\\z"
#define NAME_WANTED "a name of up to 64 letters, digits and any of -_."

static bool
is_name(const char *text)
{
    return g_regex_match_simple(NAME_FORM, text, G_REGEX_RAW, 0);
}

bool
scenario_addresses_parse_ip(const char *text, ScenarioAddress *address)
{
    bool is_v4 = strchr(text, ':') == NULL;

    *address = (ScenarioAddress){{[10] = 255, 255}, .is_v4 = is_v4};
    return inet_pton(is_v4 ? AF_INET : AF_INET6, text,
                     address->bytes + (is_v4 ? 12 : 0)) == 1;
}

/* Returns false unless @text is an address that a host can have on eth0. */
static bool
parse(const char *text, ScenarioAddress *address)
{
    g_autofree char *ip = g_strndup(text, strcspn(text, "/"));
    const char *rest = text + strlen(ip);
    bool is_v4 = strchr(ip, ':') == NULL;
    guint64 prefix = is_v4 ? 24 : 64;
    uint8_t *first = address->bytes + (is_v4 ? 12 : 0);

    if (!scenario_addresses_parse_ip(ip, address) ||
        (*rest != '\0' &&
         !g_ascii_string_to_unsigned(rest + 1, 10, 1, is_v4 ? 32 : 128, &prefix,
                                     NULL))) {
        return false;
    }
    address->prefix = (unsigned)prefix;
    return *first != 0 &&
           (is_v4 ? *first != 127 && *first < 224 : *first < 254);
}

static const NodeGroup *
group_of(const Scenario *scenario, NodeId id)
{
    return node_group_of(scenario->hosts, scenario->host_group_count, id);
}

bool
scenario_addresses_at(const Scenario *scenario, NodeId id, unsigned index,
                      ScenarioAddress *address)
{
    const ScenarioCommand *command = scenario_command_of(scenario, id);
    const NodeGroup *group = group_of(scenario, id);
    unsigned at = index * group->count + id - group->first;

    return command != NULL && command->addresses != NULL &&
           at < g_strv_length(command->addresses) &&
           parse(command->addresses[at], address);
}

bool
scenario_addresses_is_alias(const char *text)
{
    g_autofree char *name = g_strndup(text, strcspn(text, "@"));

    return is_name(g_strdelimit(name, "#", '1'));
}

/* Returns NULL if @text is an item of @key, and otherwise what is expected. */
static const char *
item_wanted(const char *key, const char *text)
{
    g_autofree char *part = NULL;

    if (g_str_has_suffix(key, "aliases")) {
        return scenario_addresses_is_alias(text) ? NULL : NAME_WANTED;
    }
    if (g_str_has_suffix(key, "networks")) {
        return text[0] != '\0' ? NULL : "the name of a network";
    }
    if (g_str_has_suffix(key, "ignore")) {
        return text[0] != '\0' ? NULL : "a pattern for names of tables";
    }
    if (g_str_has_suffix(key, "may_idle")) {
        return g_regex_match_simple("^((nodes|clients|faults|network|expect)("
                                    "\\..+)?|duration|end_when|mutation)$",
                                    text, G_REGEX_RAW, 0)
                   ? NULL
                   : "a key such as clients.1 or faults.timed.0";
    }
    if (g_str_has_suffix(key, "ports")) {
        return scenario_networks_parse_ports(text, &(ScenarioPorts){0})
                   ? NULL
                   : "ports such as 8080:80 or 127.0.0.1:5000-5001:53-54/udp";
    }
    if (g_str_has_suffix(key, "hosts")) {
        part = scenario_networks_hosts_line(text);
        return part != NULL ? NULL : "NAME=ADDRESS or NAME=host-gateway";
    }
    return parse(text, &(ScenarioAddress){0})
               ? NULL
               : "a host's address such as 172.28.0.5 or 172.28.0.5/16";
}

bool
scenario_addresses_read_list(ScenarioReader *reader, const char *key,
                             const YamlNode *node, char ***into)
{
    g_assert(*into == NULL);
    if (node->kind != YAML_KIND_LIST || node->count > NODE_ID_SIMULATED_MAX) {
        return scenario_read_fail(reader, node, key,
                                  "a list of at most 16383 words");
    }
    *into = g_new0(char *, node->count + 1);
    for (unsigned i = 0; i < node->count; i++) {
        const YamlNode *item = node->items[i];
        const char *wanted = g_str_has_suffix(key, "zones")
                                 ? selector_zone_wanted(item->text ?: "")
                                 : item_wanted(key, item->text ?: "");

        if (wanted != NULL) {
            return scenario_read_fail(reader, item, key, wanted);
        }
        (*into)[i] = g_strdup(item->text);
    }
    return true;
}

/* Reports @what about the @key of @group. */
static bool
refuse(ScenarioReader *reader, const YamlNode *root, const Scenario *scenario,
       const NodeGroup *group, const char *key, const char *what)
{
    unsigned index = (unsigned)(group - scenario->hosts);
    const YamlNode *item = group->clients
                               ? scenario_read_find(root, "clients")
                                     ->items[index - scenario->group_count]
                               : scenario->groups[index].item;

    if (group->clients) {
        g_string_printf(reader->path, "clients.%u.",
                        index - scenario->group_count);
    } else if (scenario_read_find(item, key) != NULL) {
        g_string_assign(reader->path, scenario->groups[index].path);
    } else {
        item = scenario_read_find(root, "nodes");
        g_string_assign(reader->path, "nodes.");
    }
    return scenario_read_refuse(reader, scenario_read_find(item, key), false,
                                key, what);
}

/* Returns N if @address is 10.0.0.N or fd00::N, and otherwise 0. */
static NodeId
first_owner(const ScenarioAddress *address)
{
    static const uint8_t v4[14] = {[10] = 255, 255, 10}, v6[14] = {0xfd};

    return memcmp(address->bytes, address->is_v4 ? v4 : v6, sizeof v4) == 0
               ? (NodeId)(address->bytes[14] << 8 | address->bytes[15])
               : 0;
}

bool
scenario_addresses_judge(ScenarioReader *reader, const YamlNode *root,
                         const Scenario *scenario)
{
    const NodeGroup *last = &scenario->hosts[scenario->host_group_count - 1];
    NodeId end = last->first + last->count;
    g_autoptr(GHashTable) seen = g_hash_table_new_full(
        g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);
    ScenarioAddress address;

    for (NodeId id = 1; id < end; id++) {
        const ScenarioCommand *command = scenario_command_of(scenario, id);

        if (command == NULL) {
            continue;
        }
        if (command->hostname != NULL && !is_name(command->hostname)) {
            return refuse(reader, root, scenario, group_of(scenario, id),
                          "hostname",
                          "found a wrong name, expected " NAME_WANTED);
        }
        for (unsigned i = 0; scenario_addresses_at(scenario, id, i, &address);
             i++) {
            NodeId owner = first_owner(&address);

            if (!g_hash_table_add(seen, g_bytes_new(address.bytes, 16)) ||
                (owner != 0 && owner != id && owner < end)) {
                return refuse(reader, root, scenario, group_of(scenario, id),
                              "addresses",
                              "found an address that is taken, expected "
                              "another; host N also has 10.0.0.N and fd00::N");
            }
        }
    }
    return true;
}
