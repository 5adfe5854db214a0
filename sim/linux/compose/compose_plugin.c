/* SPDX-License-Identifier: Apache-2.0 */
/* Makes Compose projects a source of scenarios. */
#include "sim/linux/compose/compose.h"
#include "sim/linux/compose/compose_build.h"
#include "sim/linux/compose/compose_options.h"
#include "sim/scenario/scenario_source.h"

static bool
names_program(const YamlNode *group)
{
    static const char *const keys[] = {"image",   "command",     "program",
                                       "script",  "script_file", "maelstrom",
                                       "workload"};
    bool found = false;

    for (unsigned i = 0; i < G_N_ELEMENTS(keys); i++) {
        found |= compose_tree_get(group, keys[i]) != NULL;
    }
    return found;
}

/* Refuses a group in the list at @key that would run the default program, which
 * is a built-in one. Beside a Compose file, that is a misspelt service. */
static bool
judge_groups(const YamlNode *root, const char *key, GError **error)
{
    const YamlNode *groups = compose_tree_get(root, key), *wrong = NULL;
    g_autoptr(GString) known = g_string_new(NULL);
    g_autofree char *place = NULL, *name = NULL;

    COMPOSE_EACH (group, groups) {
        if (names_program(group)) {
            g_string_append_printf(known, "%s, ",
                                   compose_tree_text(group, "name") ?: "?");
        } else if (groups->kind == YAML_KIND_LIST) {
            wrong = wrong ?: group;
        }
    }
    if (wrong != NULL) {
        place = yaml_tree_place(wrong, false);
        name = g_strescape(compose_tree_text(wrong, "name") ?: "", NULL);
        g_set_error(error, YAML_TREE_ERROR, 0,
                    "%s%s: found the name \"%s\", expected %s%sa group with an "
                    "image, a command, a script or a program",
                    place, key, name, known->str, known->len > 0 ? "or " : "");
    }
    return wrong == NULL;
}

static bool
judge_translation(const YamlTree *translation, const char *const *sets,
                  unsigned set_count, GError **error)
{
    YamlTree *tree = yaml_tree_of(yaml_tree_root(translation));
    bool good = scenario_source_apply(tree, sets, set_count, error);
    const YamlNode *root = yaml_tree_root(tree);

    good = good &&
           (names_program(compose_tree_get(root, "nodes")) ||
            judge_groups(root, "nodes.groups", error)) &&
           judge_groups(root, "clients", error);
    yaml_tree_free(tree);
    return good;
}

static YamlTree *
translate(const YamlTree *file, const char *path, const char *const *sets,
          unsigned set_count, GError **error)
{
    YamlTree *tree = compose_translate(file, path, sets, set_count, error);

    if (tree != NULL && !judge_translation(tree, sets, set_count, error)) {
        g_clear_pointer(&tree, yaml_tree_free);
    }
    return tree;
}

__attribute__((constructor)) static void
plug_in(void)
{
    static const ScenarioTranslator translator = {
        .translate = translate,
        .describe_options = compose_options_describe,
        .take_command = compose_options_take_command,
        .take_options = compose_options_take,
        .warning = compose_warning,
        .build_warning = compose_build_warning,
        .stale = compose_build_stale};

    scenario_source_translator = &translator;
}
