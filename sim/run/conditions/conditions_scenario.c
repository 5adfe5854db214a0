/* SPDX-License-Identifier: Apache-2.0 */
/* Turns scenarios and plans into conditions. It reads their YAML and does not
 * load them, because they may name files that are gone, or come from another
 * build. */
#include <string.h>

#include "sim/run/conditions/conditions.h"

#define CLIENTS "clients"
#define GROUPS  "nodes.groups"

static void add_node(Conditions *conditions, const char *path,
                     const YamlNode *node);
static bool has_parts(const YamlNode *node);
static void add_flow(Conditions *conditions, ConditionKind kind,
                     const char *key, const YamlNode *node);
static void append_flow(GString *text, const YamlNode *node);
static void add_default(Conditions *conditions, const char *path,
                        const char *value);

void
conditions_add_scenario(Conditions *conditions, const YamlTree *tree)
{
    const YamlNode *root = yaml_tree_root(tree);
    const YamlNode *clients =
        root->kind == YAML_KIND_MAP ? yaml_tree_get(root, CLIENTS) : NULL;
    unsigned count;
    const ScenarioKey *keys = scenario_keys(&count);
    bool has_groups;

    add_node(conditions, "", root);
    has_groups = conditions_value(conditions, GROUPS ".0.count") != NULL;
    for (unsigned i = 0; i < count; i++) {
        const char *item = strstr(keys[i].path, "[]");

        if (has_groups && strcmp(keys[i].path, "nodes.count") == 0) {
            continue;
        }
        if (item == NULL) {
            add_default(conditions, keys[i].path, keys[i].fallback);
        } else if (clients != NULL && g_str_has_prefix(keys[i].path, CLIENTS)) {
            for (unsigned j = 0; j < clients->count; j++) {
                g_autofree char *path =
                    g_strdup_printf(CLIENTS ".%u%s", j, item + strlen("[]"));

                add_default(conditions, path, keys[i].fallback);
            }
        }
    }
}

/* A fault or a rule for links is one condition, and so is a group's mix. */
static void
add_node(Conditions *conditions, const char *path, const YamlNode *node)
{
    if (!has_parts(node) ||
        (g_str_has_prefix(path, CLIENTS) && g_strcmp0(node->key, "mix") == 0)) {
        add_flow(conditions, CONDITION_GIVEN, path, node);
        return;
    }
    for (unsigned i = 0; i < node->count; i++) {
        const YamlNode *item = node->items[i];
        g_autofree char *inner =
            item->key != NULL
                ? g_strconcat(path, path[0] != '\0' ? "." : "", item->key, NULL)
                : g_strdup_printf("%s.%u", path, i);

        if (item->key != NULL || strcmp(path, CLIENTS) == 0 ||
            strcmp(path, GROUPS) == 0) {
            add_node(conditions, inner, item);
        } else {
            add_flow(conditions, CONDITION_GIVEN, inner, item);
        }
    }
    if (node->count == 0 && g_str_has_prefix(path, CLIENTS ".") &&
        node->key == NULL) {
        conditions_add(conditions, CONDITION_GIVEN, path, "{}");
    }
}

/* Returns true for a list of maps, and for a map that is not drawn. */
static bool
has_parts(const YamlNode *node)
{
    if (node->kind == YAML_KIND_LIST) {
        return node->count == 0 || node->items[0]->kind == YAML_KIND_MAP;
    }
    return node->kind == YAML_KIND_MAP &&
           yaml_tree_get(node, "choose") == NULL &&
           !(yaml_tree_get(node, "lan") && yaml_tree_get(node, "wan")) &&
           yaml_tree_get(node, "draw") == NULL;
}

static void
add_flow(Conditions *conditions, ConditionKind kind, const char *key,
         const YamlNode *node)
{
    g_autoptr(GString) text = g_string_new(NULL);

    append_flow(text, node);
    conditions_add(conditions, kind, key,
                   yaml_tree_is_null(node) ? NULL : text->str);
}

/* Writes no quotes, because "5" and 5 mean the same in a scenario. */
static void
append_flow(GString *text, const YamlNode *node)
{
    bool map = node->kind == YAML_KIND_MAP;

    if (node->kind == YAML_KIND_SCALAR) {
        g_string_append(text, node->text != NULL ? node->text : "");
        return;
    }
    g_string_append_c(text, map ? '{' : '[');
    for (unsigned i = 0; i < node->count; i++) {
        g_string_append_printf(text, "%s%s%s", i > 0 ? ", " : "",
                               map ? node->items[i]->key : "", map ? ": " : "");
        append_flow(text, node->items[i]);
    }
    g_string_append_c(text, map ? '}' : ']');
}

static void
add_default(Conditions *conditions, const char *path, const char *value)
{
    if (conditions_value(conditions, path) == NULL) {
        conditions_add(conditions, CONDITION_DEFAULT, path, value);
    }
}

/* Faults keep their numbers, so a deleted line is a single difference. */
void
conditions_add_plan(Conditions *conditions, const char *text)
{
    YamlTree *tree = yaml_tree_parse(text, strlen(text), "", NULL);
    const YamlNode *root = tree != NULL ? yaml_tree_root(tree) : NULL;

    if (root == NULL) {
        conditions_add(conditions, CONDITION_DETAIL, "plan", text);
        return;
    }
    for (unsigned i = 0; i < root->count; i++) {
        const YamlNode *fault = root->items[i];
        const YamlNode *number =
            fault->kind == YAML_KIND_MAP ? yaml_tree_get(fault, "n") : NULL;
        g_autofree char *key =
            number != NULL && number->text != NULL
                ? g_strconcat(CONDITIONS_PLAN, number->text, NULL)
                : g_strdup_printf(CONDITIONS_PLAN "%u", i + 1);

        add_flow(conditions, CONDITION_DETAIL, key, fault);
    }
    yaml_tree_free(tree);
}
