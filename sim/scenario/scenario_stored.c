/* SPDX-License-Identifier: Apache-2.0 */
/* In format 1, CPUs were free, single datagrams could be lost, and a host
 * without a region was next to all others. */
#include "sim/scenario/scenario_stored.h"

#include "sim/scenario/scenario_read.h"
#include "sim/scenario/scenario_set.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"

static bool
is_old(const char *path)
{
    g_autofree char *folder = g_path_get_dirname(path);
    g_autofree char *name = g_path_get_basename(path);
    g_autofree char *mark = g_build_filename(folder, "run.json", NULL);
    g_autoptr(JsonNode) run =
        g_str_equal(name, "scenario.yaml") ? json_text_load(mark, NULL) : NULL;

    return json_read_member(run, "digest") != NULL &&
           json_read_member(run, "format") == NULL;
}

/* Adds a set for @key of the map @node at @path, unless it has that key. */
static void
add(GPtrArray *sets, const YamlNode *node, const char *path, const char *key,
    const char *value)
{
    if (scenario_read_find(node, key) == NULL) {
        g_ptr_array_add(sets, g_strconcat(path, key, "=", value, NULL));
    }
}

static void
add_nodes(GPtrArray *sets, const YamlNode *node, const char *path,
          bool has_regions)
{
    const YamlNode *program = scenario_read_given(node, "program");

    if (program != NULL && program->kind == YAML_KIND_SCALAR &&
        scenario_cpu_measured(program->text) != NULL) {
        add(sets, node, path, "cpu", "{input: 0, byte: 0, call: 0}");
    }
    if (has_regions) {
        add(sets, node, path, "regions", "[" SCENARIO_NO_REGION "]");
    }
}

static unsigned
length(const YamlNode *list)
{
    return list != NULL && list->kind == YAML_KIND_LIST ? list->count : 0;
}

bool
scenario_stored_migrate(YamlTree *tree, const char *path, GError **error)
{
    const YamlNode *root = yaml_tree_root(tree);
    const YamlNode *groups = scenario_read_find(root, "nodes.groups");
    const YamlNode *clients = scenario_read_find(root, "clients");
    bool has_regions = scenario_read_find(root, "nodes.regions") != NULL;
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free);
    char place[32];
    bool good = true;

    if (!is_old(path)) {
        return true;
    }
    add(sets, root, "", "network.stream.datagrams", "false");
    add_nodes(sets, scenario_read_find(root, "nodes"), "nodes.", false);
    for (unsigned i = 0; i < length(groups); i++) {
        has_regions |= scenario_read_find(groups->items[i], "regions") != NULL;
    }
    for (unsigned i = 0; i < length(groups); i++) {
        g_snprintf(place, sizeof place, "nodes.groups.%u.", i);
        add_nodes(sets, groups->items[i], place, has_regions);
    }
    for (unsigned i = 0; has_regions && i < length(clients); i++) {
        g_snprintf(place, sizeof place, "clients.%u.", i);
        if (scenario_read_find(clients->items[i], "on") == NULL) {
            add(sets, clients->items[i], place, "region", SCENARIO_NO_REGION);
        }
    }
    for (unsigned i = 0; good && i < sets->len; i++) {
        good = scenario_set(tree, sets->pdata[i], error);
    }
    return good;
}
