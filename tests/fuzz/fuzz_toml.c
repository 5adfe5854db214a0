/* SPDX-License-Identifier: Apache-2.0 */
/* Any text as the settings of mycelium-broker. An error is one line.
 * Accepted TOML keeps its meaning when it is written again. */
#include "nodes/broker/mycelium/mycelium_config.h"
#include "nodes/broker/mycelium/settings_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void
quote(GString *out, const char *text)
{
    g_string_append_c(out, '"');
    for (; *text != '\0'; text = g_utf8_next_char(text)) {
        g_string_append_printf(
            out, "\\U%08x",
            g_str_has_prefix(text, OUTLINE_ZERO) ? 0 : g_utf8_get_char(text));
    }
    g_string_append_c(out, '"');
}

static void
write_again(const OutlineEntry *entry)
{
    g_autoptr(GPtrArray) again = outline_new();
    g_autoptr(GString) line = g_string_new(NULL);

    quote(line, entry->key);
    quote(g_string_append_c(line, '='), entry->value);
    g_assert(outline_toml(again, "f", line->str, NULL) && again->len == 1);
    const OutlineEntry *copy = again->pdata[0];

    g_assert(strcmp(copy->key, entry->key) == 0);
    g_assert(strcmp(copy->value, entry->value) == 0);
}

static void
load(const char *path, const char *start, const char *rest)
{
    char *environment[] = {(char *)"MYCELIUM_SERVER__SOCKET_PATH=s", NULL};
    g_autofree char *text = g_strconcat(start, rest, NULL);
    g_autoptr(GString) lines = g_string_new(NULL);
    g_autoptr(GError) error = NULL;
    LiveConfig *config =
        mycelium_config_parse(path, text, environment, lines, &error);

    g_assert((config == NULL) == (error != NULL));
    g_assert(error == NULL || strchr(error->message, '\n') == NULL);
    live_config_free(config);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree char *text = g_strndup((const char *)data, size);
    g_autoptr(GPtrArray) outline = outline_new();
    bool good = outline_toml(outline, "f", text, NULL);

    for (unsigned i = 0; good && i < outline->len; i++) {
        const OutlineEntry *entry = outline->pdata[i];

        if (entry->value != NULL) {
            write_again(entry);
        }
    }
    load("f.toml", "[[topics]]\nname = 't'\n", text);
    load("f.toml", "[node]\n", text);
    load("f.yaml", "topics:\n- name: t\n", text);
    return 0;
}
