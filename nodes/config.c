/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the "key=value" lines of a node's configuration. */
#include "nodes/config.h"

#include <glib.h>
#include <string.h>

#include "nodes/node_set.h"
#include "nodes/quantity.h"

#define KEYS_MAX 64u

static bool parse_line(char *line, const ConfigKey *keys, unsigned key_count,
                       uint64_t *seen, GString *rest, char *error,
                       size_t error_size);
static bool parse_value(const ConfigKey *key, const char *text, GError **error);
static bool parse_nodes(const char *text, NodeSet *set, GError **error);
static bool parse_switch(const char *text, bool *value, GError **error);
static bool parse_choice(const char *text, ConfigChoice *choice,
                         GError **error);

bool
config_parse(const char *text, const ConfigKey *keys, unsigned key_count,
             char *error, size_t error_size)
{
    return config_take(text, keys, key_count, NULL, error, error_size);
}

void
config_change(const ConfigKey *keys, const ConfigKey *fresh, unsigned key_count,
              bool (*may_change)(const char *name), uint64_t counts[2],
              GString *kept)
{
    for (unsigned i = 0; i < key_count; i++) {
        size_t size = keys[i].kind == CONFIG_SWITCH   ? sizeof(bool)
                      : keys[i].kind == CONFIG_RANGE  ? sizeof(QuantityRange)
                      : keys[i].kind == CONFIG_CHOICE ? sizeof(ConfigChoice)
                      : keys[i].kind == CONFIG_NODES  ? sizeof(NodeSet)
                      : keys[i].kind == CONFIG_TEXT   ? keys[i].max
                                                      : sizeof(uint64_t);

        if (memcmp(keys[i].target, fresh[i].target, size) == 0) {
            continue;
        }
        if (may_change(keys[i].name)) {
            memcpy(keys[i].target, fresh[i].target, size);
            counts[0]++;
        } else {
            g_string_append_printf(kept, "%s%s", counts[1]++ > 0 ? " " : "",
                                   keys[i].name);
        }
    }
}

bool
config_take(const char *text, const ConfigKey *keys, unsigned key_count,
            GString *rest, char *error, size_t error_size)
{
    g_autofree char *copy = g_strdup(text);
    uint64_t seen = 0;

    g_assert(key_count <= KEYS_MAX);
    for (char *next = copy; next != NULL;) {
        char *line = g_strstrip(strsep(&next, "\n"));

        if (line[0] == '\0' || line[0] == '#') {
            continue;
        }
        if (!parse_line(line, keys, key_count, &seen, rest, error,
                        error_size)) {
            return false;
        }
    }
    return true;
}

static bool
parse_line(char *line, const ConfigKey *keys, unsigned key_count,
           uint64_t *seen, GString *rest, char *error, size_t error_size)
{
    g_autoptr(GError) cause = NULL;
    char *equals = strchr(line, '=');
    const char *value;

    if (equals == NULL) {
        g_snprintf(error, error_size, "found \"%.60s\", expected key=value",
                   line);
        return false;
    }
    *equals = '\0';
    value = g_strstrip(equals + 1);
    g_strchomp(line);
    for (unsigned i = 0; i < key_count; i++) {
        if (keys[i].name[0] != line[0] || strcmp(keys[i].name, line) != 0) {
            continue;
        }
        if ((*seen >> i & 1) != 0) {
            g_snprintf(error, error_size, "%s: given twice", line);
            return false;
        }
        *seen |= (uint64_t)1 << i;
        if (!parse_value(&keys[i], value, &cause)) {
            g_snprintf(error, error_size, "%s: %s", line, cause->message);
            return false;
        }
        return true;
    }
    if (rest != NULL) {
        g_string_append(rest, line);
        g_string_append_c(rest, '=');
        g_string_append(rest, value);
        g_string_append_c(rest, '\n');
        return true;
    }
    g_snprintf(error, error_size, "%.60s: found an unknown key", line);
    return false;
}

static bool
refuse_range(const ConfigKey *key, const char *text, GError **error)
{
    if (key->kind == CONFIG_DURATION || key->kind == CONFIG_RANGE) {
        g_autofree char *low = quantity_text_duration(key->min);
        g_autofree char *high = quantity_text_duration(key->max);

        g_set_error(error, quantity_error_quark(), 0,
                    "found \"%.60s\", expected %s to %s", text, low, high);
    } else {
        g_set_error(error, quantity_error_quark(), 0,
                    "found \"%.60s\", expected %" G_GUINT64_FORMAT
                    " to %" G_GUINT64_FORMAT "%s",
                    text, key->min, key->max,
                    key->kind == CONFIG_COUNT      ? ""
                    : key->kind == CONFIG_FRACTION ? " parts per billion"
                                                   : " bytes");
    }
    return false;
}

static bool
parse_value(const ConfigKey *key, const char *text, GError **error)
{
    QuantityRange range = {0, 0};
    bool good = false;

    /* The word null keeps the default, unless it is a value of the key. */
    if (strcmp(text, "null") == 0 && key->kind != CONFIG_TEXT) {
        return key->kind != CONFIG_CHOICE ||
               !g_strv_contains(((ConfigChoice *)key->target)->names, text) ||
               parse_choice(text, key->target, error);
    }
    switch (key->kind) {
    case CONFIG_SWITCH:
        return parse_switch(text, key->target, error);
    case CONFIG_CHOICE:
        return parse_choice(text, key->target, error);
    case CONFIG_NODES:
        return parse_nodes(text, key->target, error);
    case CONFIG_TEXT:
        memset(key->target, 0, key->max);
        range.low = range.high = g_strlcpy(key->target, text, key->max + 1);
        good = true;
        break;
    case CONFIG_RANGE:
        good = quantity_range(text, &range, error);
        break;
    case CONFIG_COUNT:
        good = quantity_count(text, &range.low, error);
        range.high = range.low;
        break;
    case CONFIG_DURATION:
        good = quantity_duration(text, &range.low, error);
        range.high = range.low;
        break;
    case CONFIG_FRACTION:
        good = quantity_fraction(text, &range.low, error);
        range.high = range.low;
        break;
    case CONFIG_SIZE:
        good = quantity_size(text, &range.low, error);
        range.high = range.low;
        break;
    }
    if (!good) {
        return false;
    }
    if (range.low < key->min || range.high > key->max) {
        return refuse_range(key, text, error);
    }
    if (key->kind == CONFIG_RANGE) {
        *(QuantityRange *)key->target = range;
    } else if (key->kind != CONFIG_TEXT) {
        *(uint64_t *)key->target = range.low;
    }
    return true;
}

static bool
parse_switch(const char *text, bool *value, GError **error)
{
    static const struct {
        const char *text;
        bool value;
    } words[] = {{"on", true},   {"true", true},   {"yes", true},
                 {"off", false}, {"false", false}, {"no", false}};

    for (unsigned i = 0; i < G_N_ELEMENTS(words); i++) {
        if (g_ascii_strcasecmp(words[i].text, text) == 0) {
            *value = words[i].value;
            return true;
        }
    }
    g_set_error(error, quantity_error_quark(), 0,
                "found \"%.60s\", expected on or off", text);
    return false;
}

static bool
parse_choice(const char *text, ConfigChoice *choice, GError **error)
{
    g_autofree char *names = NULL;

    for (unsigned i = 0; choice->names[i] != NULL; i++) {
        if (g_ascii_strcasecmp(choice->names[i], text) == 0) {
            choice->chosen = i;
            return true;
        }
    }
    names = g_strjoinv(", ", (char **)choice->names);
    g_set_error(error, quantity_error_quark(), 0,
                "found \"%.60s\", expected one of %s", text, names);
    return false;
}

static bool
parse_nodes(const char *text, NodeSet *set, GError **error)
{
    g_auto(GStrv) words = g_strsplit_set(
        g_ascii_strcasecmp(text, "none") == 0 ? "" : text, ", \t", -1);

    *set = (NodeSet){0};
    for (unsigned i = 0; words[i] != NULL; i++) {
        const char *digits = words[i] + (words[i][0] == 'n');
        guint64 id;

        if (g_ascii_string_to_unsigned(digits, 10, 1, NODE_SET_MAX, &id,
                                       NULL)) {
            node_set_add(set, (NodeId)id);
        } else if (words[i][0] != '\0') {
            g_set_error(
                error, quantity_error_quark(), 0,
                "found \"%.60s\", expected numbers from 1 to %u, or none", text,
                NODE_SET_MAX);
            return false;
        }
    }
    return true;
}
