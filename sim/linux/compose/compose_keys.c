/* SPDX-License-Identifier: Apache-2.0 */
/* Most keys have a short and a long form. With only the long ones, files are
 * merged by one rule: maps by key, and lists by appending. */
#include "sim/linux/compose/compose_keys.h"

#include <string.h>

#include "sim/linux/compose/compose_scalar.h"
#include "sim/scenario/scenario_keys.h"

typedef enum Form {
    FORM_NONE, /* the key is dropped */
    FORM_ANY,
    FORM_TEXT,
    FORM_PATH,  /* of this machine */
    FORM_TEXTS, /* a list; one text is a list of one */
    FORM_PATHS,
    FORM_WORDS, /* a list that replaces earlier ones; a text is split */
    FORM_TEST,  /* like FORM_WORDS, but a text is for the shell */
    FORM_PAIRS, /* a map of texts, or a list of NAME=VALUE */
    FORM_MAP,   /* its keys have rows of their own */
    FORM_ITEMS, /* a list of FORM_MAP */
    FORM_NAMED, /* a map of FORM_MAP, or a list of names */
    FORM_BUILD, /* a map of any keys; "x-folder" is the default context */
} Form;

static const ComposeKeys table[] = {
#define USED(map, keys, form, detail)                                          \
    {map, keys, "used", FORM_##form, detail, ""},
#define IGNORED(map, keys, why) {map, keys, "ignored", FORM_NONE, NULL, why},
#define NOTED(map, keys, harmless, why)                                        \
    {map, keys, "noted", FORM_ANY, harmless, why},
#define REFUSED(map, keys, harmless, why)                                      \
    {map, keys, "refused", FORM_ANY, harmless, why},
#include "sim/linux/compose/compose_keys.def"
};

/* A key while its value is read. */
typedef struct Key {
    Compose *compose;
    const ComposeKeys *row;
    const char *map; /* of the keys below it */
    const char *folder;
} Key;

const ComposeKeys *
compose_keys_at(unsigned number)
{
    return number < G_N_ELEMENTS(table) ? &table[number] : NULL;
}

/* Returns NULL for an extension, and after an error. */
static const ComposeKeys *
row_of(Compose *compose, const char *map, const YamlNode *node)
{
    const char *near = NULL;

    if (g_str_has_prefix(node->key, "x-")) {
        return NULL;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(table); i++) {
        g_auto(GStrv) keys = g_strsplit(
            strcmp(table[i].map, map) == 0 ? table[i].keys : "", " ", -1);
        const char *const *names = (const char *const *)keys;

        if (g_strv_contains(names, node->key)) {
            return &table[i];
        }
        near = near
                   ?: g_intern_string(scenario_keys_nearest(
                          node->key, names, g_strv_length(keys)));
    }
    compose_tree_fail(compose, node, "found the unknown key \"%.60s\"; %s%s%s",
                      node->key,
                      near != NULL ? "did you mean \""
                                   : "`seedbed list compose` has the keys",
                      near ?: "", near != NULL ? "\"?" : "");
    return NULL;
}

static YamlNode *
read_text(const Key *key, const YamlNode *node)
{
    const char *text = node->text;

    if (text == NULL) {
        compose_tree_expect(key->compose, node, "a text");
        text = "";
    }
    if (key->row->form == FORM_PATH || key->row->form == FORM_PATHS) {
        text = compose_tree_path(key->compose, key->folder, text);
    }
    return compose_tree_scalar(key->compose, node, text);
}

/* Splits a command as Compose does: with quotes and backslashes, and only up to
 * the first sign that a shell would take for an operator. */
static YamlNode *
split_words(Compose *compose, const YamlNode *node)
{
    YamlNode *list = compose_tree_new(compose, node, YAML_KIND_LIST);
    g_autoptr(GString) word = g_string_new(NULL);
    bool begun = false;
    char quote = 0;

    for (const char *at = node->text;; at++) {
        if (quote == 0 && strchr(" \t\r\n;&|<>", *at) != NULL) {
            /* The 2 of 2>&1 belongs to the operator. */
            begun &= *at != '>' ||
                     word->str[strspn(word->str, "0123456789")] != '\0';
            compose_tree_put(
                compose, list, NULL,
                compose_tree_scalar(compose, node, begun ? word->str : NULL));
            g_string_truncate(word, 0);
            begun = false;
            if (!g_ascii_isspace(*at)) {
                return list;
            }
            continue;
        }
        begun = true;
        if (*at == '\0' || (*at == '\\' && quote != '\'' && at[1] == '\0')) {
            compose_tree_expect(compose, node, "a command with closed quotes");
            return list;
        }
        if (*at == quote || (quote == 0 && (*at == '"' || *at == '\''))) {
            quote = (char)(quote == 0 ? *at : 0);
        } else if (*at == '\\' && quote != '\'') {
            at++;
            g_string_append_c(word, *at == 'n'   ? '\n'
                                    : *at == 't' ? '\t'
                                                 : *at);
        } else {
            g_string_append_c(word, *at);
        }
    }
}

/* Returns the long form of [SOURCE:]TARGET[:OPTIONS]. */
static YamlNode *
split_volume(Compose *compose, const YamlNode *node)
{
    g_auto(GStrv) parts = g_strsplit(node->text, ":", 4);
    unsigned count = g_strv_length(parts);
    YamlNode *map = compose_tree_yaml(
        compose, node, "{type: %s, read_only: %s%s}",
        count > 1 && strchr("./~", parts[0][0]) != NULL ? "bind" : "volume",
        count == 3 && g_regex_match_simple("\\bro\\b", parts[2], 0, 0)
            ? "true"
            : "false",
        count == 3 && strstr(parts[2], "nocopy") ? ", volume: {nocopy: true}"
                                                 : "");

    if (count == 0 || count > 3 || parts[0][0] == '\0') {
        compose_tree_expect(compose, node, "a volume: SOURCE:TARGET[:ro]");
        return map;
    }
    compose_tree_put(
        compose, map, "source",
        compose_tree_scalar(compose, node, count > 1 ? parts[0] : NULL));
    compose_tree_put(compose, map, "target",
                     compose_tree_scalar(compose, node, parts[count > 1]));
    return map;
}

static YamlNode *
read_map(const Key *key, const YamlNode *node)
{
    Compose *compose = key->compose;
    const char *needed = key->row->detail;
    bool mounts = strcmp(key->map, "services.volumes") == 0;
    YamlNode *map;

    if (node->text != NULL && mounts) {
        node = split_volume(compose, node);
    } else if (node->text != NULL && needed != NULL) {
        map = compose_tree_new(compose, node, YAML_KIND_MAP);
        compose_tree_put(compose, map, needed, node);
        node = map;
    }
    map = compose_keys_read(compose, key->map, node, key->folder);
    if (needed != NULL && compose_tree_get(map, needed) == NULL) {
        compose_tree_fail(compose, node, "found no key \"%s\", expected one",
                          needed);
    }
    if (mounts && g_strcmp0(compose_tree_text(map, "type"), "bind") == 0) {
        const char *source = compose_tree_path(
            compose, key->folder, compose_tree_text(map, "source") ?: ".");

        compose_tree_put(compose, map, "source",
                         compose_tree_scalar(compose, node, source));
    }
    return map;
}

static YamlNode *
read_list(const Key *key, const YamlNode *node)
{
    Compose *compose = key->compose;
    YamlNode *list = compose_tree_new(compose, node, YAML_KIND_LIST);
    YamlNode *(*read)(const Key *, const YamlNode *) =
        key->row->form == FORM_ITEMS ? read_map : read_text;

    if (node->kind == YAML_KIND_MAP) {
        compose_tree_expect(compose, node, "a list");
    } else if (node->text != NULL && key->row->form == FORM_WORDS) {
        list = split_words(compose, node);
    } else if (node->text != NULL) {
        if (key->row->form == FORM_TEST) {
            list = compose_tree_yaml(compose, node, "[CMD-SHELL]");
        }
        compose_tree_put(compose, list, NULL, read(key, node));
    }
    COMPOSE_EACH (item, node) {
        compose_tree_put(compose, list, NULL, read(key, item));
    }
    return list;
}

/* Gives @value, which was read from @node, the tag and the key's place. */
static void
put_as(Compose *compose, YamlNode *map, const char *name, const YamlNode *value,
       const YamlNode *node)
{
    YamlNode *put = compose_tree_put(compose, map, name, value);

    put->tag = node->tag ?: value->tag;
    put->key_line = node->key_line;
    put->key_column = node->key_column;
}

static const YamlNode *
read_variable(const Key *key, const YamlNode *node)
{
    bool plain =
        node->text != NULL && !node->quoted && node->tag == YAML_TAG_NONE;
    g_autofree char *text = plain ? compose_scalar_text(node->text) : NULL;

    if (plain && g_regex_match_simple("^N(ull|ULL)$", node->text, 0, 0)) {
        return compose_tree_yaml(key->compose, node, "null");
    }
    return compose_tree_scalar(key->compose, node, text)
               ?: read_text(key, node);
}

static YamlNode *
read_names(const Key *key, const YamlNode *node)
{
    Compose *compose = key->compose;
    YamlNode *map = compose_tree_new(compose, node, YAML_KIND_MAP);
    bool pairs = key->row->form == FORM_PAIRS;

    if (node->kind == YAML_KIND_SCALAR) {
        compose_tree_expect(compose, node, "a map or a list");
    }
    for (unsigned i = 0; i < node->count; i++) {
        const YamlNode *item = node->items[i], *value = item;
        char *name = item->key ?: read_text(key, item)->text;

        if (item->key == NULL) {
            char *rest = name;

            strsep(&rest, pairs ? "=" : "");
            value = compose_tree_scalar(compose, item, rest)
                        ?: compose_tree_yaml(compose, item, "null");
        }
        if (item->tag != YAML_TAG_RESET && !pairs) {
            value = compose_keys_read(compose, key->map, value, key->folder);
        } else if (!yaml_tree_is_null(value)) {
            value = read_variable(key, value);
        }
        put_as(compose, map, name, value, item);
    }
    return map;
}

static const YamlNode *
read_build(const Key *key, const YamlNode *node)
{
    Compose *compose = key->compose;
    const char *context = node->text ?: compose_tree_text(node, "context");
    YamlNode *map = node->kind == YAML_KIND_MAP
                        ? compose_tree_copy(compose, node, NULL)
                        : compose_tree_new(compose, node, YAML_KIND_MAP);

    compose_tree_set(compose, map, context != NULL ? "context" : "x-folder",
                     compose_tree_path(compose, key->folder, context ?: "."));
    return map;
}

static const YamlNode *
read_value(const Key *key, const YamlNode *node)
{
    YamlNode *list;

    switch (key->row->form) {
    case FORM_ANY:
        return node;
    case FORM_TEXT:
    case FORM_PATH:
        return read_text(key, node);
    case FORM_BUILD:
        return read_build(key, node);
    case FORM_MAP:
        return read_map(key, node);
    case FORM_PAIRS:
    case FORM_NAMED:
        return read_names(key, node);
    case FORM_WORDS:
    case FORM_TEST:
        list = read_list(key, node);
        list->tag = YAML_TAG_OVERRIDE;
        return list;
    default:
        return read_list(key, node);
    }
}

static const char *
below(Compose *compose, const char *path, const char *key)
{
    return path[0] == '\0' ? key
                           : compose_tree_printf(compose, "%s.%s", path, key);
}

YamlNode *
compose_keys_read(Compose *compose, const char *map, const YamlNode *node,
                  const char *folder)
{
    YamlNode *read = compose_tree_new(compose, node, YAML_KIND_MAP);

    if (node->kind != YAML_KIND_MAP && !yaml_tree_is_null(node)) {
        compose_tree_expect(compose, node, "a map");
        return read;
    }
    for (unsigned i = 0; i < node->count; i++) {
        const YamlNode *item = node->items[i];
        const Key key = {compose, row_of(compose, map, item),
                         below(compose, map, item->key), folder};

        if (key.row == NULL || item->tag == YAML_TAG_RESET) {
            compose_tree_put(compose, read, item->key, item);
        } else if (key.row->form != FORM_NONE &&
                   (!yaml_tree_is_null(item) || key.row->form == FORM_WORDS)) {
            put_as(compose, read, item->key,
                   yaml_tree_is_null(item) ? item : read_value(&key, item),
                   item);
        }
    }
    return read;
}

static bool
is_harmless(const YamlNode *node, const char *pattern)
{
    bool harmless =
        node->text == NULL || g_regex_match_simple(pattern, node->text, 0, 0);

    COMPOSE_EACH (item, node) {
        harmless = harmless && is_harmless(item, pattern);
    }
    return harmless;
}

void
compose_keys_note(Compose *compose, const char *key)
{
    const char *old = compose->without_effect;
    g_auto(GStrv) keys = g_strsplit(old ?: "", ", ", -1);

    if (!g_strv_contains((const char *const *)keys, key)) {
        compose->without_effect = compose_tree_printf(
            compose, "%s%s%s", old ?: "", old ? ", " : "", key);
    }
}

void
compose_keys_refuse(Compose *compose, const char *map, const YamlNode *node,
                    const char *path)
{
    COMPOSE_EACH (item, node) {
        const ComposeKeys *row = row_of(compose, map, item);
        const char *inner = below(compose, map, item->key);
        const char *name = below(compose, path, item->key);

        if (row == NULL) {
            continue;
        }
        if (row->form == FORM_ANY && row->detail != NULL &&
            !is_harmless(
                item, compose_tree_printf(compose, "^(%s|)$", row->detail))) {
            if (strcmp(row->handling, "noted") == 0) {
                compose_keys_note(compose, inner);
            } else {
                compose_tree_fail(compose, item, "%s cannot be honoured: %s",
                                  name, row->why);
            }
        } else if (row->form == FORM_MAP) {
            compose_keys_refuse(compose, inner, item, name);
        }
        COMPOSE_EACH (one, row->form == FORM_ITEMS ? item : NULL) {
            compose_keys_refuse(compose, inner, one, name);
        }
        COMPOSE_EACH (named, row->form == FORM_NAMED ? item : NULL) {
            compose_keys_refuse(compose, inner, named,
                                below(compose, name, named->key));
        }
    }
}
