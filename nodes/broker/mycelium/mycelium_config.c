/* SPDX-License-Identifier: Apache-2.0 */
/* Setting number N becomes line number N of a configuration for the live host.
 * The host and the broker judge the values, so their keys are not listed
 * here. */
#include "nodes/broker/mycelium/mycelium_config.h"

#include "nodes/broker/settings/broker_settings.h"
#include "nodes/host/programs.h"
#include "nodes/broker/mycelium/mycelium_settings.h"

typedef enum Kind {
    KIND_TEXT,
    KIND_ADDRESS,
    KIND_NUMBER,
    KIND_POSITIVE,
} Kind;

typedef struct Rule {
    const char *key; /* with a dot at the end: all keys of this table */
    Kind kind;
    const char *target;         /* NULL if the setting has no effect */
    const char *before, *after; /* around the value */
} Rule;

static const Rule rules[] = {
    {"server.socket_path", KIND_TEXT, "listen.clients", "unix:", ""},
    {"server.bind_address", KIND_ADDRESS, "listen.clients", "tcp:", ""},
    {"server.max_connections", KIND_POSITIVE, "config.max_connections", "", ""},
    {"server.connection_timeout_ms", KIND_POSITIVE, "config.connection_timeout",
     "", " ms"},
    {"performance.worker_threads", KIND_POSITIVE, NULL, "", ""},
    {"performance.channel_capacity", KIND_NUMBER, NULL, "", ""},
    {"performance.batch_size", KIND_NUMBER, NULL, "", ""},
    {"performance.flush_interval_ms", KIND_NUMBER, NULL, "", ""},
    {"topics.", KIND_TEXT, "config.topic.", "", ""},
    {"broker.", KIND_TEXT, "config.", "", ""},
    {"node.", KIND_TEXT, "", "", ""},
};

const NodeProgram *
mycelium_config_program(void)
{
    char ignored[256];
    const NodeProgram *program =
        programs_find("broker", ignored, sizeof ignored);

    g_assert(program != NULL);
    return program;
}

/* Returns NULL if @key is unknown. */
static const Rule *
find_rule(const char *key)
{
    if (key[strspn(key, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "_-.*>")] !=
            '\0' ||
        strcmp(key, "node.program") == 0) {
        return NULL;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(rules); i++) {
        if (g_str_has_suffix(rules[i].key, ".")
                ? g_str_has_prefix(key, rules[i].key)
                : strcmp(key, rules[i].key) == 0) {
            return &rules[i];
        }
    }
    return NULL;
}

static bool
lacks_port(const char *address)
{
    return *address == '\0' || strcmp(address, "localhost") == 0 ||
           g_hostname_is_ip_address(address);
}

static bool
is_address(const char *value)
{
    g_autofree char *text = g_strconcat("tcp:", value, NULL);
    LiveAddress address;

    return lacks_port(value) || live_address_parse(&address, text, NULL);
}

/* Returns NULL if @value is good, or else what was expected. A line of the host
 * has no quotes, so it cannot hold every text. */
static const char *
check_value(const Rule *rule, const char *value)
{
    bool positive = rule->kind == KIND_POSITIVE;

    if ((positive || rule->kind == KIND_NUMBER) &&
        !g_ascii_string_to_unsigned(value, 10, positive, INT64_MAX, NULL,
                                    NULL)) {
        return positive ? "a whole number above 0" : "a whole number";
    }
    if (rule->kind == KIND_ADDRESS && !is_address(value)) {
        return "a numeric address such as 127.0.0.1:7400";
    }
    if (*value == '\0' && rule->kind != KIND_ADDRESS) {
        return "a value";
    }
    if (strpbrk(value, "\t\n\v\f\r") != NULL || *value == ' ' ||
        g_str_has_suffix(value, " ")) {
        return "one line without tabs or blanks at its ends";
    }
    if (*value == '#' || strstr(value, " #") != NULL) {
        return "no word that begins with #";
    }
    return NULL;
}

/* Returns the value of @entry as the host and the broker spell it. */
static const char *
spell(const OutlineEntry *entry)
{
    static const char *const words[][2] = {
        {"true", "yes"},
        {"false", "no"},
        {"fanout", "fanout"},
        {"queue", "queue"},
    };
    size_t count = g_str_has_suffix(entry->key, ".routing") ? 4 : 2;

    for (size_t i = 0; i < count; i++) {
        if (g_ascii_strcasecmp(entry->value, words[i][0]) == 0) {
            return words[i][1];
        }
    }
    return entry->value;
}

static bool
write_line(GString *lines, const OutlineEntry *entry, GError **error)
{
    const Rule *rule = find_rule(entry->key);

    if (rule == NULL) {
        return outline_fail(error, entry->place, entry->key,
                            "found an unknown key; see mycelium-broker(1)");
    }
    const char *expected = check_value(rule, entry->value);

    if (expected != NULL) {
        return outline_fail(error, entry->place, entry->key,
                            "found '%.60s', expected %s", entry->value,
                            expected);
    }
    if (rule->target == NULL) {
        g_string_append_printf(lines, "# %s has no effect\n", entry->key);
    } else if (rule->kind == KIND_ADDRESS && lacks_port(entry->value)) {
        g_string_append_printf(lines, "# %s has no effect without a port\n",
                               entry->key);
    } else {
        g_string_append_printf(lines, "%s%s = %s%s%s\n", rule->target,
                               entry->key + strlen(rule->key), rule->before,
                               spell(entry), rule->after);
    }
    return true;
}

static bool
write_default_folder(GString *lines, const char *path,
                     const GPtrArray *settings, GError **error)
{
    const OutlineEntry *socket =
        mycelium_settings_find(settings, "server.socket_path");

    if (socket == NULL) {
        return outline_fail(
            error, path, "server.socket_path",
            "missing, expected it, or an address and node.data");
    }
    g_string_append_printf(lines, "data = %s.data\n", socket->value);
    return true;
}

/* Sets @error to the host's @message, "path:line: key: text", with the user's
 * place and key. */
static void
blame(GError **error, const char *path, const GPtrArray *settings,
      const char *message)
{
    char *text;
    uint64_t line = g_ascii_strtoull(message + strlen(path) + 1, &text, 10);

    text += strspn(text, ": ");
    if (line == 0 || line > settings->len) {
        outline_fail(error, path, "", "%s", text);
        return;
    }
    const OutlineEntry *entry = settings->pdata[line - 1];
    const char *key_end = text + strcspn(text, ": ");

    outline_fail(error, entry->place, entry->key, "%s",
                 g_str_has_prefix(key_end, ": ") ? key_end + 2 : text);
}

/* The default folder is beside the socket. That is often in /run or /tmp, which
 * a reboot empties, so durable topics must not use it. */
static bool
lacks_folder(const LiveConfig *config, const GPtrArray *settings)
{
    BrokerSettings broker;
    char ignored[256];
    bool lacks = broker_settings_read(&broker, config->program_config->str,
                                      ignored, sizeof ignored) &&
                 broker_settings_may_be_durable(&broker, "dead.>");

    broker_settings_clear(&broker);
    return lacks && mycelium_settings_find(settings, "node.data") == NULL;
}

static bool
check_broker(const LiveConfig *config, const GPtrArray *settings,
             GError **error)
{
    const NodeProgram *program = mycelium_config_program();
    NodeSetup setup = {.self = config->self,
                       .node_count = config->node_count,
                       .config = config->program_config->str,
                       .founders = live_config_founders(config)};
    char text[512] = "";
    void *node = program->make(&setup, text, sizeof text);

    if (node == NULL) {
        g_autofree char *refusal = live_config_refusal(config, text);

        blame(error, config->path, settings, refusal);
        return false;
    }
    program->free(node);
    if (lacks_folder(config, settings)) {
        return outline_fail(
            error, config->path, "node.data",
            "missing; durable topics need a folder, and a queue "
            "is durable unless it has durable = false");
    }
    return config->listen_client_count > 0 ||
           outline_fail(error, config->path, "server.socket_path",
                        "missing, expected it or a bind_address with a port");
}

LiveConfig *
mycelium_config_parse(const char *path, const char *text,
                      char *const *environment, GString *lines, GError **error)
{
    g_autoptr(GPtrArray) settings =
        mycelium_settings_read(path, text, environment, error);
    g_autoptr(GError) mistake = NULL;
    bool good = settings != NULL;

    for (unsigned i = 0; good && i < settings->len; i++) {
        good = write_line(lines, settings->pdata[i], error);
    }
    if (!good || (mycelium_settings_find(settings, "node.data") == NULL &&
                  !write_default_folder(lines, path, settings, error))) {
        return NULL;
    }
    if (mycelium_settings_find(settings, "node.socket_mode") == NULL) {
        g_string_append(lines, "socket_mode = 0660\n");
    }
    if (mycelium_settings_find(settings, "node.self") == NULL) {
        g_string_append(lines, "self = 1\n");
    }
    g_string_append(lines, "program = broker\n");
    LiveConfig *config = live_config_parse(path, lines->str, &mistake);

    if (config == NULL) {
        blame(error, path, settings, mistake->message);
    } else if (!check_broker(config, settings, error)) {
        g_clear_pointer(&config, live_config_free);
    } else {
        /* Later messages must not show these numbers as the user's lines. */
        g_hash_table_remove_all(config->lines);
    }
    return config;
}
