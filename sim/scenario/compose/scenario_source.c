/* SPDX-License-Identifier: Apache-2.0 */
/* A sweep keeps the text of a translation, so that all its runs have the same
 * scenario even if a Compose file or a .env changes meanwhile. */
#include "sim/scenario/compose/scenario_source.h"

#include <string.h>

#include "sim/scenario/catalogue.h"
#include "sim/scenario/compose/compose.h"
#include "sim/scenario/compose/compose_tree.h"
#include "sim/scenario/compose/scenario_secrets.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/scenario_set.h"

/* The last translation that was given out as a text. Only its tree has the
 * lines of the user's files, which errors name. */
static char *kept_text;
static YamlTree *kept_tree;

/* Applies @sets to @tree, except those that are for a translation. */
static bool
apply_sets(YamlTree *tree, const char *const *sets, unsigned set_count,
           GError **error)
{
    for (unsigned i = 0; i < set_count; i++) {
        if (!compose_takes_set(sets[i]) &&
            !scenario_set(tree, sets[i], error)) {
            return false;
        }
    }
    return true;
}

Scenario *
scenario_load(const char *path, const char *const *sets, unsigned set_count,
              uint64_t seed, GError **error)
{
    YamlTree *tree = scenario_source_tree(path, sets, set_count, error);

    scenario_secrets_mask(tree, path);
    return scenario_resolve(tree, path, seed, error);
}

Scenario *
scenario_parse(const char *text, size_t size, const char *name,
               const char *const *sets, unsigned set_count, uint64_t seed,
               GError **error)
{
    YamlTree *tree = kept_text != NULL && strlen(kept_text) == size &&
                             memcmp(kept_text, text, size) == 0
                         ? yaml_tree_of(yaml_tree_root(kept_tree))
                         : yaml_tree_parse(text, size, name, error);

    if (tree != NULL && !apply_sets(tree, sets, set_count, error)) {
        g_clear_pointer(&tree, yaml_tree_free);
    }
    return scenario_resolve(tree, name, seed, error);
}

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
    bool good = apply_sets(tree, sets, set_count, error);
    const YamlNode *root = yaml_tree_root(tree);

    good = good &&
           (names_program(compose_tree_get(root, "nodes")) ||
            judge_groups(root, "nodes.groups", error)) &&
           judge_groups(root, "clients", error);
    yaml_tree_free(tree);
    return good;
}

static YamlTree *
load(const char *path, const char *const *sets, unsigned set_count,
     bool *translated, GError **error)
{
    YamlTree *tree = catalogue_load(path, error);

    *translated = tree != NULL && compose_is_in(tree);
    if (*translated) {
        YamlTree *file = tree;

        tree = compose_translate(file, path, sets, set_count, error);
        yaml_tree_free(file);
        if (tree != NULL && !judge_translation(tree, sets, set_count, error)) {
            g_clear_pointer(&tree, yaml_tree_free);
        }
    }
    for (unsigned i = 0; tree != NULL && !*translated && i < set_count; i++) {
        if (compose_takes_set(sets[i])) {
            g_set_error(error, YAML_TREE_ERROR, 0,
                        "%s: found a scenario without the key compose, "
                        "expected a Compose file for a test command, "
                        "--tests or --set compose",
                        path);
            g_clear_pointer(&tree, yaml_tree_free);
        }
    }
    return tree;
}

YamlTree *
scenario_source_tree(const char *path, const char *const *sets,
                     unsigned set_count, GError **error)
{
    bool translated;
    YamlTree *tree = load(path, sets, set_count, &translated, error);

    if (tree != NULL && !apply_sets(tree, sets, set_count, error)) {
        g_clear_pointer(&tree, yaml_tree_free);
    }
    return tree;
}

char *
scenario_source_text(const char *path, char **sets, size_t *size,
                     GError **error)
{
    const char *const *words = (const char *const *)sets;
    unsigned count = sets != NULL ? g_strv_length(sets) : 0;
    bool translated;
    YamlTree *tree = load(path, words, count, &translated, error);
    char *text = NULL;

    /* The text also has the secrets that @sets replace. */
    scenario_secrets_mask(tree, path);
    if (tree != NULL && translated) {
        g_free(kept_text);
        yaml_tree_free(kept_tree);
        kept_text = yaml_tree_text(tree);
        kept_tree = g_steal_pointer(&tree);
        text = g_strdup(kept_text);
        *size = strlen(text);
    } else if (tree != NULL) {
        g_file_get_contents(path, &text, size, error);
    }
    yaml_tree_free(tree);
    return text;
}
