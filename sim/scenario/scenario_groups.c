/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the groups of nodes, fills in their defaults, and numbers all hosts. */
#include <string.h>

#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_read_private.h"
#include "sim/scenario/scenario_script.h"

static bool read_groups(ScenarioReader *reader, const YamlNode *root,
                        const YamlNode *list, Scenario *scenario);
static bool read_group(ScenarioReader *reader, const YamlNode *root,
                       const Scenario *scenario, ScenarioGroup *group);
static bool add_group(ScenarioReader *reader, const YamlNode *root,
                      Scenario *scenario, ScenarioGroup *group);
static bool judge_defaults(ScenarioReader *reader, const YamlNode *root,
                           const Scenario *scenario);
static bool deal_regions(ScenarioReader *reader, const YamlNode *root,
                         Scenario *scenario);
static const YamlNode *own_value(const ScenarioGroup *group, const char *key);

bool
scenario_groups_read(ScenarioReader *reader, const YamlNode *root,
                     Scenario *scenario)
{
    const YamlNode *list = scenario_read_find(root, "nodes.groups");
    bool good = true;

    g_assert(reader->path->len == 0);
    if (list != NULL && list->kind == YAML_KIND_LIST) {
        good = read_groups(reader, root, list, scenario);
    } else {
        scenario->plain.path = g_strdup("nodes.");
        scenario->groups = &scenario->plain;
        scenario->group_count = 1;
    }
    for (unsigned i = 0; good && i < scenario->group_count; i++) {
        g_string_assign(reader->path, scenario->groups[i].path);
        good = add_group(reader, root, scenario, &scenario->groups[i]);
        g_string_truncate(reader->path, 0);
    }
    good = good && scenario_command_read_nodes(reader, root, scenario);
    for (unsigned i = 0; good && i < scenario->group_count; i++) {
        scenario_cpu_fill(&scenario->groups[i].cpu,
                          scenario->groups[i].program);
    }
    return good && deal_regions(reader, root, scenario);
}

static bool
read_groups(ScenarioReader *reader, const YamlNode *root, const YamlNode *list,
            Scenario *scenario)
{
    const YamlNode *count = scenario_read_find(root, "nodes.count");

    if (count != NULL) {
        return scenario_read_refuse(
            reader, count, true, "nodes.count",
            "found it beside nodes.groups, expected a count in each group");
    }
    if (list->count == 0 || list->count > SCENARIO_GROUPS_MAX) {
        g_autofree char *what =
            g_strdup_printf("found %u groups, expected 1 to %u", list->count,
                            SCENARIO_GROUPS_MAX);

        return scenario_read_refuse(reader, list, false, "nodes.groups", what);
    }
    scenario->groups = g_new0(ScenarioGroup, list->count);
    for (unsigned i = 0; i < list->count; i++) {
        ScenarioGroup *group = &scenario->groups[scenario->group_count++];

        group->item = list->items[i];
        group->path = g_strdup_printf("nodes.groups.%u.", i);
        if (!read_group(reader, root, scenario, group)) {
            return false;
        }
    }
    return judge_defaults(reader, root, scenario);
}

static bool
read_group(ScenarioReader *reader, const YamlNode *root,
           const Scenario *scenario, ScenarioGroup *group)
{
    bool good;

    g_string_assign(reader->path, group->path);
    good = scenario_read_map(reader, SCENARIO_GROUPS, group->item, group);
    g_string_truncate(reader->path, 0);
    if (good && own_value(group, "config") != NULL) {
        g_autofree char *own = group->config;

        group->config = plan_settings(scenario->plain.config, own);
    }
    return good && scenario_read_defaults(reader, root, group->item, group);
}

/* Refuses a --set of a setting in nodes.config that no group takes. */
static bool
judge_settings(ScenarioReader *reader, const YamlNode *root,
               const Scenario *scenario)
{
    const YamlNode *config = scenario_read_find(root, "nodes.config");

    for (unsigned k = 0; config != NULL && k < config->count; k++) {
        const YamlNode *value = config->items[k];
        bool idle = value->line == 0 && value->key != NULL;

        for (unsigned i = 0; idle && i < scenario->group_count; i++) {
            const YamlNode *own = own_value(&scenario->groups[i], "config");

            idle = own != NULL && own->kind == YAML_KIND_MAP &&
                   yaml_tree_get(own, value->key) != NULL;
        }
        if (idle) {
            g_autofree char *what = g_strdup_printf(
                "found a setting that every group replaces, expected the key "
                "of a group, such as nodes.groups.0.config.%s",
                value->key);

            return scenario_read_refuse(reader, value, false, "nodes.config",
                                        what);
        }
    }
    return true;
}

/* Refuses a --set of a default that no group takes: a sweep over its values
 * would compare equal runs. */
static bool
judge_defaults(ScenarioReader *reader, const YamlNode *root,
               const Scenario *scenario)
{
    const ScenarioField *field = NULL;
    unsigned at = 0;

    while ((field = scenario_keys_next("", &at)) != NULL) {
        const YamlNode *value = scenario_keys_is_default(field)
                                    ? scenario_read_find(root, field->path)
                                    : NULL;
        bool idle = value != NULL && value->line == 0 &&
                    field->type != SCENARIO_TYPE_CONFIG;

        for (unsigned i = 0; idle && i < scenario->group_count; i++) {
            idle =
                own_value(&scenario->groups[i],
                          scenario_keys_tail(field, SCENARIO_GROUPS)) != NULL;
        }
        if (idle) {
            g_autofree char *what = g_strdup_printf(
                "found a default that every group replaces, expected the key "
                "of a group, such as nodes.groups.0.%s",
                scenario_keys_tail(field, SCENARIO_GROUPS));

            return scenario_read_refuse(reader, value, false, field->path,
                                        what);
        }
    }
    return judge_settings(reader, root, scenario);
}

/* Gives the nodes of @group the next ids. */
static bool
add_group(ScenarioReader *reader, const YamlNode *root, Scenario *scenario,
          ScenarioGroup *group)
{
    if (!scenario_script_read(reader, scenario, group->item,
                              scenario_read_find(root, "nodes"), &group->script,
                              &group->program)) {
        return false;
    }
    if (group->program[0] == '\0') {
        const YamlNode *own = own_value(group, "program");

        g_string_assign(reader->path, own != NULL ? group->path : "nodes.");
        return scenario_read_fail(
            reader,
            own != NULL ? own : scenario_read_find(root, "nodes.program"),
            "program", "a program's name or path");
    }
    if (group->disk_sync_p99 != 0 &&
        (group->disk_sync == 0 || group->disk_sync_p99 < group->disk_sync)) {
        const YamlNode *own = own_value(group, "disk.sync_p99");

        g_string_assign(reader->path, own != NULL ? group->path : "");
        return scenario_read_fail(
            reader, own ?: scenario_read_find(root, "disk.sync_p99"),
            "disk.sync_p99",
            group->disk_sync == 0 ? "0, or a disk.sync above 0"
                                  : "at least the median, disk.sync");
    }
    if (group->outside && scenario->cluster_count == 0) {
        return scenario_read_refuse(
            reader, own_value(group, "outside"), true, "outside",
            "found it in the first group, expected the groups of the cluster "
            "first");
    }
    if (!group->outside && scenario->cluster_count < scenario->node_count) {
        return scenario_read_refuse(
            reader, group->item, false, "",
            "found a group of the cluster after one that is outside, expected "
            "the groups of the cluster first");
    }
    if (scenario->node_count + group->count > SCENARIO_NODES_MAX) {
        return scenario_read_fail(reader, own_value(group, "count"), "count",
                                  "at most 16000 nodes in all groups together");
    }
    group->first = scenario->node_count + 1;
    scenario->node_count += group->count;
    scenario->cluster_count += group->outside ? 0 : group->count;
    return scenario_groups_add(
        reader, scenario, group->item, group->name,
        (NodeGroup){.count = group->count, .outside = group->outside});
}

bool
scenario_groups_add(ScenarioReader *reader, Scenario *scenario,
                    const YamlNode *item, const char *name, NodeGroup group)
{
    unsigned count = scenario->host_group_count;

    if (name != NULL &&
        node_group_named(scenario->hosts, count, name) != NULL) {
        return scenario_read_fail(reader, scenario_read_find(item, "name"),
                                  "name", "a name that no other group has");
    }
    group.name = name != NULL ? g_intern_string(name) : "";
    group.first = count == 0 ? 1
                             : scenario->hosts[count - 1].first +
                                   scenario->hosts[count - 1].count;
    scenario->hosts = g_renew(NodeGroup, scenario->hosts, count + 1);
    scenario->hosts[scenario->host_group_count++] = group;
    return true;
}

/* Replaces the list *@names of @key, or else @preset, by one name for each node
 * of @group. Its own list begins at its first node, others at node 1. */
static void
deal(const ScenarioGroup *group, const char *key, char **preset, char ***names)
{
    g_auto(GStrv) given = g_steal_pointer(names);
    char **list = given ?: preset;
    unsigned count = list != NULL ? g_strv_length(list) : 0;

    if (count > 0) {
        unsigned before = own_value(group, key) != NULL ? 0 : group->first - 1;

        *names = g_new0(char *, group->count + 1);
        for (unsigned i = 0; i < group->count; i++) {
            (*names)[i] = g_strdup(list[(before + i) % count]);
        }
    }
}

/* Gives each node its region and its zone. */
static bool
deal_regions(ScenarioReader *reader, const YamlNode *root, Scenario *scenario)
{
    const YamlNode *list = scenario_read_find(root, "nodes.regions");
    const char *const *preset = NULL;

    if (list != NULL && scenario->region_preset != NULL) {
        return scenario_read_refuse(
            reader, scenario_read_find(root, "network.regions"), true,
            "network.regions",
            "found it beside nodes.regions, expected one or the other");
    }
    for (unsigned i = 0; scenario->region_preset != NULL; i++) {
        const char *name = scenario_keys_preset(i, &preset);

        g_assert(name != NULL);
        if (strcmp(name, scenario->region_preset) == 0) {
            g_clear_pointer(&scenario->region_preset, g_free);
        }
    }
    for (unsigned i = 0; i < scenario->group_count; i++) {
        ScenarioGroup *group = &scenario->groups[i];

        deal(group, "regions", (char **)preset, &group->regions);
        deal(group, "zones", NULL, &group->zones);
    }
    return true;
}

/* Returns NULL if @group takes the default of @key. */
static const YamlNode *
own_value(const ScenarioGroup *group, const char *key)
{
    return scenario_read_find(group->item, key);
}

char *
scenario_group_place(const Scenario *scenario, const ScenarioGroup *group,
                     const char *key, bool of_key)
{
    const YamlNode *own = own_value(group, key);
    g_autofree char *place = own != NULL ? yaml_tree_place(own, of_key) : NULL;
    g_autofree char *path =
        g_strconcat(own != NULL ? group->path : "nodes.", key, NULL);

    return own != NULL ? g_strconcat(place, path, NULL)
                       : scenario_place(scenario, path, of_key);
}

const ScenarioGroup *
scenario_node_group(const Scenario *scenario, NodeId id)
{
    for (unsigned i = 0; i < scenario->group_count; i++) {
        if (id - scenario->groups[i].first < scenario->groups[i].count) {
            return &scenario->groups[i];
        }
    }
    return NULL;
}

bool
scenario_group_in_process(const ScenarioGroup *group, bool by_default)
{
    if (group->command.text != NULL) {
        return true;
    }
    return group->isolation != NULL ? strcmp(group->isolation, "process") == 0
                                    : by_default;
}

bool
scenario_has_step_processes(const Scenario *scenario, bool by_default)
{
    for (unsigned i = 0; i < scenario->group_count; i++) {
        if (scenario->groups[i].command.text == NULL &&
            scenario_group_in_process(&scenario->groups[i], by_default)) {
            return true;
        }
    }
    return false;
}

bool
scenario_has_processes(const Scenario *scenario, bool by_default)
{
    return scenario->expect.commands ||
           scenario_has_step_processes(scenario, by_default);
}

bool
scenario_has_own_code(const Scenario *scenario)
{
    for (unsigned i = 0; i < scenario->group_count; i++) {
        if (strchr(scenario->groups[i].program, '/') != NULL ||
            scenario->groups[i].companion != NULL) {
            return true;
        }
    }
    for (char **at = scenario->programs; at != NULL && *at != NULL; at++) {
        if (strchr(*at, '/') != NULL) {
            return true;
        }
    }
    return false;
}

const char *
scenario_region(const Scenario *scenario, NodeId id)
{
    NodeId machine = scenario_machine(scenario, id);
    const ScenarioGroup *nodes = scenario_node_group(scenario, machine);
    const ClientGroup *clients = scenario_client_group(scenario, id);
    const char *name = NULL;

    if (nodes != NULL && nodes->regions != NULL) {
        name = nodes->regions[machine - nodes->first];
    } else if (nodes == NULL && clients != NULL) {
        name = clients->region;
    }
    return g_strcmp0(name, SCENARIO_NO_REGION) != 0 ? name : NULL;
}

const char *
scenario_zone(const Scenario *scenario, NodeId id)
{
    NodeId machine = scenario_machine(scenario, id);
    const ScenarioGroup *nodes = scenario_node_group(scenario, machine);
    const ClientGroup *clients = scenario_client_group(scenario, id);

    if (nodes != NULL && nodes->zones != NULL) {
        return nodes->zones[machine - nodes->first];
    }
    return clients != NULL ? clients->zone : NULL;
}

NodeId
scenario_machine(const Scenario *scenario, NodeId id)
{
    const ClientGroup *group = scenario_client_group(scenario, id);
    NodeId first = scenario->node_count + 1;

    if (group == NULL || group->on_count == 0) {
        return id;
    }
    for (const ClientGroup *at = scenario->clients; at < group; at++) {
        first += at->count;
    }
    return group->on_first + (id - first) % group->on_count;
}

NodeSetup
scenario_setup(const Scenario *scenario, NodeId id, const char *config)
{
    return (NodeSetup){.self = id,
                       .node_count = scenario->cluster_count,
                       .config = config,
                       .groups = scenario->hosts,
                       .group_count = scenario->host_group_count};
}

void
scenario_group_clear(ScenarioGroup *group)
{
    g_free(group->name);
    g_free(group->path);
    g_free(group->program);
    g_free(group->companion);
    scenario_script_clear(&group->script);
    scenario_command_clear(&group->command);
    g_strfreev(group->after.lines);
    g_strfreev(group->after.places);
    g_strfreev(group->program_files);
    g_free(group->state_command);
    g_strfreev(group->state_ignore);
    g_free(group->isolation);
    g_free(group->config);
    g_strfreev(group->regions);
    g_strfreev(group->zones);
}

const char *
scenario_host_name(const Scenario *scenario, NodeId id)
{
    const NodeGroup *group =
        node_group_of(scenario->hosts, scenario->host_group_count, id);
    char name[16];

    g_snprintf(name, sizeof name, "%c%u",
               id <= scenario->node_count ? 'n' : 'c', id);
    return g_intern_string(group != NULL && group->name[0] != '\0' ? group->name
                                                                   : name);
}
