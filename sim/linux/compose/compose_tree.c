/* SPDX-License-Identifier: Apache-2.0 */
/* Nodes share their texts and items, so a copy is cheap and nothing is freed
 * before the end. */
#include "sim/linux/compose/compose_tree.h"

#include <string.h>

#include "sim/scenario/scenario_read.h"
#include "sim/scenario/yaml/yaml_tree_private.h"
#include "sim/util/shell_word.h"

void
compose_tree_fail(Compose *compose, const YamlNode *node, const char *format,
                  ...)
{
    g_autofree char *place = yaml_tree_place(node, true);
    g_autofree char *bytes = NULL, *what = NULL;
    va_list arguments;

    va_start(arguments, format);
    bytes = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    what = g_utf8_make_valid(bytes, -1);
    yaml_tree_one_line(what);
    if (compose->error == NULL) {
        compose->error = g_error_new(YAML_TREE_ERROR, 0, "%s%s", place, what);
    }
}

void
compose_tree_expect(Compose *compose, const YamlNode *node,
                    const char *expected)
{
    g_autofree char *found = yaml_tree_found(node);

    compose_tree_fail(compose, node, "%s%sfound %s, expected %s",
                      node->key ?: "", node->key != NULL ? ": " : "", found,
                      expected);
}

char *
compose_tree_keep(Compose *compose, char *text)
{
    g_ptr_array_add(compose->texts, text);
    return text;
}

char *
compose_tree_printf(Compose *compose, const char *format, ...)
{
    va_list arguments;
    char *text;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return compose_tree_keep(compose, text);
}

const char *
compose_tree_path(Compose *compose, const char *folder, const char *path)
{
    if (path[0] == '~' && (path[1] == '/' || path[1] == '\0')) {
        return compose_tree_printf(compose, "%s%s", g_get_home_dir(), path + 1);
    }
    path += g_str_has_prefix(path, "./") && path[2] != '/' && path[2] ? 2 : 0;
    return path[0] == '/' || strcmp(folder, ".") == 0
               ? path
               : compose_tree_printf(compose, "%s/%s", folder, path);
}

YamlNode *
compose_tree_new(Compose *compose, const YamlNode *place, YamlKind kind)
{
    YamlNode *node = g_new0(YamlNode, 1);

    node->kind = kind;
    node->source = g_intern_string(place->source);
    node->line = place->line;
    node->column = place->column;
    g_ptr_array_add(compose->nodes, node);
    return node;
}

YamlNode *
compose_tree_scalar(Compose *compose, const YamlNode *place, const char *text)
{
    YamlNode *node = NULL;

    if (text != NULL) {
        node = compose_tree_new(compose, place, YAML_KIND_SCALAR);
        node->text = compose_tree_keep(compose, g_utf8_make_valid(text, -1));
        node->quoted = true;
    }
    return node;
}

YamlNode *
compose_tree_yaml(Compose *compose, const YamlNode *place, const char *format,
                  ...)
{
    g_autofree char *text = NULL;
    va_list arguments;
    YamlNode *parsed, *node;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    parsed = yaml_tree_build(text, strlen(text), "", NULL);
    g_assert(parsed != NULL);
    node = compose_tree_copy(compose, parsed, place);
    yaml_tree_drop(parsed);
    return node;
}

YamlNode *
compose_tree_copy(Compose *compose, const YamlNode *node, const YamlNode *place)
{
    YamlNode *copy = compose_tree_new(compose, place ?: node, node->kind);

    copy->quoted = node->quoted;
    copy->literal = node->literal;
    copy->tag = node->tag;
    copy->text = compose_tree_keep(compose, g_strdup(node->text));
    copy->key = compose_tree_keep(compose, g_strdup(node->key));
    copy->key_line = place != NULL ? 0 : node->key_line;
    copy->key_column = node->key_column;
    for (unsigned i = 0; i < node->count; i++) {
        yaml_tree_append(copy,
                         compose_tree_copy(compose, node->items[i], place));
    }
    return copy;
}

/* Returns a copy of @node that shares its texts and items. */
static YamlNode *
twin_of(Compose *compose, const YamlNode *node)
{
    YamlNode *twin = compose_tree_new(compose, node, node->kind);

    *twin = *node;
    twin->items = g_memdup2(node->items, node->count * sizeof(YamlNode *));
    twin->capacity = node->count;
    return twin;
}

YamlNode *
compose_tree_put(Compose *compose, YamlNode *node, const char *key,
                 const YamlNode *value)
{
    YamlNode *twin = value != NULL ? twin_of(compose, value) : NULL;
    unsigned at = key != NULL ? 0 : node->count;

    g_assert(node->kind == (key != NULL ? YAML_KIND_MAP : YAML_KIND_LIST));
    while (at < node->count && strcmp(node->items[at]->key, key) != 0) {
        at++;
    }
    if (twin != NULL) {
        twin->key = compose_tree_keep(compose, g_strdup(key));
        if (at == node->count) {
            yaml_tree_append(node, twin);
        }
        node->items[at] = twin;
    } else if (at < node->count) {
        memmove(&node->items[at], &node->items[at + 1],
                (--node->count - at) * sizeof(YamlNode *));
    }
    return twin;
}

void
compose_tree_set(Compose *compose, const YamlNode *node, const char *key,
                 const char *text)
{
    compose_tree_put(compose, (YamlNode *)node, key,
                     compose_tree_scalar(compose, node, text));
}

const YamlNode *
compose_tree_merge(Compose *compose, const YamlNode *base, const YamlNode *over,
                   bool joins)
{
    YamlNode *both;

    if (base == NULL || over == NULL || over->tag != YAML_TAG_NONE ||
        over->kind != base->kind || over->kind == YAML_KIND_SCALAR ||
        (over->kind == YAML_KIND_LIST && !joins)) {
        return over ?: base;
    }
    both = twin_of(compose, base);
    for (unsigned i = 0; i < over->count; i++) {
        const YamlNode *item = over->items[i];

        compose_tree_put(compose, both, item->key,
                         compose_tree_merge(compose,
                                            compose_tree_named(base, item->key),
                                            item, joins));
    }
    return both;
}

const YamlNode *
compose_tree_get(const YamlNode *node, const char *path)
{
    return scenario_read_given(node, path);
}

const YamlNode *
compose_tree_named(const YamlNode *node, const char *key)
{
    return node != NULL && node->kind == YAML_KIND_MAP && key != NULL
               ? compose_tree_get(yaml_tree_get(node, key), "")
               : NULL;
}

const char *
compose_tree_text(const YamlNode *node, const char *path)
{
    node = compose_tree_get(node, path);
    return node != NULL ? node->text : NULL;
}

bool
compose_tree_flag(const YamlNode *node, const char *path, bool fallback)
{
    const char *text = compose_tree_text(node, path);

    return text == NULL ? fallback
                        : g_regex_match_simple("^(true|yes|y|on)$", text,
                                               G_REGEX_CASELESS, 0);
}

bool
compose_tree_has(const YamlNode *node, const char *text)
{
    COMPOSE_EACH (item, node) {
        if (g_strcmp0(item->text, text) == 0) {
            return true;
        }
    }
    return false;
}

const char *
compose_tree_join(Compose *compose, const YamlNode *node)
{
    const char *text = node != NULL ? node->text : NULL;

    COMPOSE_EACH (item, node) {
        text =
            compose_tree_printf(compose, "%s%s%s", text ?: "", text ? " " : "",
                                compose_tree_join(compose, item));
    }
    return text ?: "";
}

const YamlNode *
compose_tree_choose(Compose *compose, const YamlNode *place,
                    const YamlNode *choices, const char *option,
                    const char *given)
{
    const char *list = NULL;

    COMPOSE_EACH (item, choices) {
        g_autoptr(GString) word = g_string_new(NULL);

        if (given ? strcmp(given, item->key) == 0 : choices->count == 1) {
            return item;
        }
        shell_word(word, item->key);
        list =
            compose_tree_printf(compose, "%s%s%s%s", list ?: "",
                                list ? ", " : "", option, g_strchug(word->str));
    }
    if (list != NULL) {
        compose_tree_fail(compose, place, "found %s%s, expected one of: %s",
                          given ? option : "several choices", given ?: "",
                          list);
    }
    return NULL;
}

const YamlNode *
compose_tree_next(const YamlNode *node, const YamlNode *const **at)
{
    if (node == NULL || node->count == 0) {
        return NULL;
    }
    *at = *at ?: (const YamlNode *const *)node->items;
    while (*at < (const YamlNode *const *)node->items + node->count) {
        const YamlNode *item = *(*at)++;

        if (item->tag != YAML_TAG_RESET) {
            return item;
        }
    }
    return NULL;
}

static void
free_node(void *node)
{
    g_free(((YamlNode *)node)->items);
    g_free(node);
}

void
compose_tree_init(Compose *compose, const char *path)
{
    *compose = (Compose){.path = path,
                         .nodes = g_ptr_array_new_with_free_func(free_node),
                         .texts = g_ptr_array_new_with_free_func(g_free)};
    compose->folder = compose_tree_keep(compose, g_path_get_dirname(path));
    compose->here = strcmp(compose->folder, ".") == 0
                        ? "."
                        : compose_tree_keep(compose, g_get_current_dir());
}

void
compose_tree_clear(Compose *compose)
{
    g_ptr_array_unref(compose->nodes);
    g_ptr_array_unref(compose->texts);
    g_clear_error(&compose->error);
}
