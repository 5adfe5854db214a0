/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a bundle (nodes/scripts/bundle.h) of a script and its modules. Its file
 * names have no folders above the script, so it is the same wherever the
 * scenario lies. */
#include "sim/scenario/scenario_script.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/hash.h"
#include "nodes/quantity.h"
#include "nodes/scripts/bundle.h"
#include "sim/scenario/scenario_input.h"
#include "sim/scenario/scenario_read_private.h"

#define BUNDLE_SIZE_MAX (1u << 20)

enum { PROGRAM, TEXT, PATH, COMMAND, MAELSTROM, WORKLOAD, KEYS };

static const char *const keys[KEYS] = {"program", "script",    "script_file",
                                       "command", "maelstrom", "workload"};

/* The drivers and workloads, as a bundle. */
static const unsigned char library[] = {
#include "nodes/scripts/library/all.lua.h"
    0};

typedef struct Collector {
    GString *bundle;
    GPtrArray *sources; /* paths of the files that were read */
    char *folder;       /* of the modules */
    char *problem;      /* one line, or NULL */
} Collector;

static void add_part(Collector *collector, const char *module, const char *file,
                     unsigned first_line, const char *text);

/* Returns NULL after a problem. */
static const char *
load(Collector *collector, const char *path)
{
    ScenarioInput input = {.source = (char *)path};
    const char *wrong = scenario_input_load(&input);

    g_ptr_array_add(collector->sources, g_strdup(path));
    if (wrong == NULL && !g_utf8_validate(input.text, -1, NULL)) {
        wrong = "found bytes that are not UTF-8; write them as \\xNN";
    }
    if (wrong != NULL) {
        collector->problem = g_strdup_printf("%s: %s", path, wrong);
    }
    return wrong == NULL ? input.text : NULL;
}

/* Adds the user's file, or else the module of the library. Does nothing without
 * either: the module may be built in, or its name may stand in a comment. */
static void
add_module(Collector *collector, const char *module)
{
    g_autofree char *stem = g_strdelimit(g_strdup(module), ".", '/');
    g_autofree char *file = g_strconcat(stem, ".lua", NULL);
    g_autofree char *path = g_build_filename(collector->folder, file, NULL);
    g_autofree char *line = g_strdup_printf("\n" BUNDLE_MARK "1 %s ", module);
    g_autofree char *copy = NULL;
    const char *text;

    if (strstr(collector->bundle->str, line) != NULL) {
        return;
    }
    if (g_file_test(path, G_FILE_TEST_EXISTS)) {
        text = load(collector, path);
    } else if ((text = strstr((const char *)library, line + 1)) != NULL) {
        const char *start = strchr(text, '\n') + 1;
        const char *end = strstr(start, "\n" BUNDLE_MARK) ?: strchr(start, 0);

        copy = g_strndup(start, (gsize)(end - start));
        text = copy;
    }
    if (text != NULL) {
        add_part(collector, module, file, 1, text);
    }
}

/* Adds @text, and the modules that it names after the word require. */
static void
add_part(Collector *collector, const char *module, const char *file,
         unsigned first_line, const char *text)
{
    g_autofree char *name = g_utf8_make_valid(file, -1);
    const char *at = text;

    bundle_add(collector->bundle, module, name, first_line, text);
    while (collector->problem == NULL && (at = strstr(at, "require")) != NULL) {
        size_t size;

        at += strlen("require");
        at += strspn(at, " \t\r\n(,");
        if (*at != '"' && *at != '\'') {
            continue;
        }
        size = strspn(at + 1, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-./");
        if (size > 0 && at[1 + size] == *at) {
            g_autofree char *found = g_strndup(at + 1, size);

            add_module(collector, found);
        }
    }
}

/* Returns NULL, or why the script @text would pass without running its code.
 * @unfolded is NULL, or @text with the line breaks that YAML has removed. */
static const char *
lack_of_code(const char *text, const char *unfolded)
{
    g_autofree char *read = sandbox_bare_code(text);
    g_autofree char *written = sandbox_bare_code(unfolded ?: text);

    if (text[strspn(text, " \t\r\n\f\v")] == '\0') {
        return "found an empty script, expected Lua code";
    }
    return strcmp(read, written) != 0
               ? "found a comment that hides the next line, because YAML "
                 "joins lines here; begin the script with |"
               : NULL;
}

/* A path from --set starts at the current folder. */
static void
collect(Collector *collector, const char *scenario_path, const YamlNode *node,
        bool is_file, ScenarioScript *script)
{
    g_autofree char *folder =
        node->line == 0 ? g_strdup(".") : g_path_get_dirname(scenario_path);
    g_autofree char *path =
        !is_file ? NULL
        : g_path_is_absolute(node->text) || strcmp(folder, ".") == 0
            ? g_strdup(node->text)
            : g_build_filename(folder, node->text, NULL);
    g_autofree char *name = g_path_get_basename(is_file ? path : scenario_path);
    const char *text;

    collector->bundle = g_string_new(NULL);
    collector->sources = g_ptr_array_new();
    text = is_file ? load(collector, path) : node->text;
    collector->folder = is_file ? g_path_get_dirname(path) : g_strdup(folder);
    if (text != NULL && g_str_has_prefix(text, BUNDLE_MARK)) {
        g_string_append(collector->bundle, text);
    } else if (text != NULL && (is_file || node->line == 0)) {
        add_part(collector, NULL, is_file ? name : "script", 1, text);
    } else if (text != NULL) {
        add_part(collector, NULL, name, node->line + node->literal, text);
    }
    if (text != NULL && collector->problem == NULL &&
        !g_str_has_prefix(text, BUNDLE_MARK)) {
        collector->problem =
            g_strdup(lack_of_code(text, is_file ? NULL : node->unfolded));
    }
    if (collector->problem == NULL &&
        collector->bundle->len > BUNDLE_SIZE_MAX) {
        collector->problem =
            g_strdup("found more than 1 MiB with its modules, expected less");
    }
    g_ptr_array_add(collector->sources, NULL);
    script->sources = (char **)g_ptr_array_free(collector->sources, FALSE);
    script->text = g_string_free(collector->bundle, FALSE);
}

/* The error begins with the path and line, so that editors can go there. */
static bool
check_syntax(const char *folder, const char *bundle, GError **error)
{
    g_autofree char *wrong = bundle_check(bundle);
    bool here = strcmp(folder, ".") == 0;

    if (wrong != NULL) {
        g_set_error(error, YAML_TREE_ERROR, 0, "%s%s%s", here ? "" : folder,
                    here ? "" : "/", g_strdelimit(wrong, "\r\n", ' '));
    }
    return wrong == NULL;
}

/* Returns the key that counts, or KEYS after an error. A key of @item replaces
 * the defaults, and one of --set replaces those of the file. */
static unsigned
choose_key(ScenarioReader *reader, const YamlNode *item,
           const YamlNode *defaults, const YamlNode *nodes[KEYS])
{
    unsigned ranks[KEYS] = {0};
    unsigned best = PROGRAM;
    const YamlNode *own_image = scenario_read_find(item, "image");
    const YamlNode *image = own_image ?: scenario_read_find(defaults, "image");

    for (unsigned i = 0; i < KEYS; i++) {
        const YamlNode *own = scenario_read_find(item, keys[i]);

        nodes[i] = own != NULL ? own : scenario_read_find(defaults, keys[i]);
        if (nodes[i] != NULL &&
            (i != PROGRAM ||
             (g_strcmp0(nodes[i]->text, SCENARIO_SCRIPT_PROGRAM) != 0 &&
              g_strcmp0(nodes[i]->text, SCENARIO_COMMAND_PROGRAM) != 0))) {
            ranks[i] = (own != NULL ? 3u : 1u) + (nodes[i]->line == 0);
        }
        best = ranks[i] > ranks[best] ? i : best;
    }
    for (unsigned i = best + 1; ranks[best] > 0 && i < KEYS; i++) {
        if (ranks[i] == ranks[best]) {
            g_autofree char *what = g_strdup_printf(
                "found it beside %s, expected one or the other", keys[best]);

            scenario_read_refuse(reader, nodes[i], true, keys[i], what);
            return KEYS;
        }
    }
    /* An image has a command of its own. */
    return image != NULL && best != MAELSTROM &&
                   (own_image != NULL ? 3u : 1u) + (image->line == 0) >
                       ranks[best]
               ? COMMAND
               : best;
}

const YamlNode *
scenario_script_maelstrom(ScenarioReader *reader, const YamlNode *item,
                          const YamlNode *defaults)
{
    const YamlNode *nodes[KEYS];

    return choose_key(reader, item, defaults, nodes) == MAELSTROM
               ? nodes[MAELSTROM]
               : NULL;
}

/* Returns the module that @key of @item names: one of the words of @known, or a
 * file of the user. Returns NULL after an error. */
static const char *
read_module(ScenarioReader *reader, const Scenario *scenario,
            const YamlNode *item, const char *key, const char *known)
{
    const YamlNode *node = scenario_read_find(item, key);
    const char *name =
        node != NULL && node->kind == YAML_KIND_SCALAR ? node->text : "";
    g_autofree char *folder = g_path_get_dirname(scenario->path);
    g_autofree char *path = g_strdup_printf("%s/%s.lua", folder, name);
    g_autofree char *expected =
        g_strconcat(known, ", or a module beside the scenario", NULL);
    g_auto(GStrv) words = g_strsplit(known, ", ", -1);

    if (g_strv_contains((const char *const *)words, name) ||
        (g_regex_match_simple("^[\\w-]+\\z", name, G_REGEX_RAW, 0) &&
         g_file_test(path, G_FILE_TEST_EXISTS))) {
        return name;
    }
    if (node != NULL) {
        scenario_read_fail(reader, node, key, expected);
    } else {
        g_autofree char *what =
            g_strconcat("found none, expected ", expected, NULL);

        scenario_read_refuse(reader, item, false, key, what);
    }
    return NULL;
}

/* Patterns for templates: one that has the placeholder @name, and a request
 * with no other placeholders than @names. */
#define HAS(name) "(?=.*\\{" name "[:}])"
#define REQUEST(names)                                                         \
    "^(?!.*\\{(?!secret:|(" names                                              \
    ")(:base64)?\\})[\\w:]+\\})(GET /\\S*$|(?!GET )[A-Z]+ /)"
#define A_REQUEST "METHOD /PATH [BODY] (GET has no body) with "
#define RULE      "^(?!(.*\\|)?\\s*(\\||$))" /* no empty alternative */

/* Returns NULL, or what is wrong with a setting of a built-in workload. @users
 * has the names of the workload and its driver. The caller owns the text. */
static char *
judge_setting(const char *users, const char *key, const char *value)
{
    static const struct {
        const char *key, *users, *values; /* patterns; values NULL: a time */
        const char *expected;
    } all[] = {
        {"driver", "entries|inserts|replicas", "^http$",
         "http, or your own module"},
        {"driver", "appends|bank", "^(?!http$)", "a driver with transactions"},
        {"driver", "registers", "", NULL},
        {"address", "", "^[\\w.-]+(:\\d+){1,2}$", "HOST:PORT, such as n1:5432"},
        {"user", "postgres|mysql|redis", "", NULL},
        {"password", "postgres|mysql|redis", "", NULL},
        {"database", "postgres|mysql", "", NULL},
        {"isolation", "postgres|mysql",
         "(?i)^(read[- ](un)?committed|repeatable[- ]read|serializable)$",
         "read-uncommitted, read-committed, repeatable-read or serializable"},
        {"consistency", "appends", "^[\\w.,=-]+$",
         "levels, with commas and no spaces"},
        {"serializable", "etcd", "^(true|false)$", "true or false"},
        {"think", "^(?!entries)", NULL, "a time such as 0..50 ms"},
        {"finish", "", NULL, "a time such as 30 s"},
        {"patience", "", NULL, "a time such as 20 s"},
        {"port", "http", "^[1-9]\\d{0,4}$", "a port"},
        {"setup", "http", REQUEST("(?!)"), A_REQUEST "no placeholder"},
        {"add", "entries|inserts", HAS("value") REQUEST("value"),
         A_REQUEST "{value}"},
        {"list", "entries|inserts|replicas", REQUEST("(?!)"),
         A_REQUEST "no placeholder"},
        {"sort", "entries|inserts|replicas", "^(true|false)$", "true or false"},
        {"read", "entries", REQUEST("(?!)"), A_REQUEST "no placeholder"},
        {"reads", "entries", "^(linearizable|stale)$", "linearizable or stale"},
        {"loses", "entries", "^(nothing|newest|any)$",
         "nothing, newest or any"},
        {"size", "entries", "^(1[3-9]|[2-9]\\d|[1-9]\\d{2,4})$",
         "13 to 99999 bytes"},
        {"read", "registers on http", HAS("key") REQUEST("key"),
         A_REQUEST "{key}"},
        {"write", "registers on http",
         HAS("key") HAS("value") REQUEST("key|value"),
         A_REQUEST "{key} and {value}"},
        {"*.at", "http", "^[^:\\s\\[$]+(:base64)?$",
         "a path such as rows.0.id"},
        {"*.ok", "http", RULE, "a status or a text"},
        {"refused", "http", RULE, "a status or a text"},
        {"missing", "registers on http", RULE, "a status or a text"},
        {"header.*", "http", "", NULL}};
    g_autoptr(GString) known = g_string_new(NULL);
    QuantityRange range;

    for (unsigned i = 0; i < G_N_ELEMENTS(all); i++) {
        if (!g_regex_match_simple(all[i].users, users, 0, 0)) {
            continue;
        }
        if (g_pattern_match_simple(all[i].key, key)) {
            bool good =
                all[i].values != NULL
                    ? g_regex_match_simple(all[i].values, value, G_REGEX_RAW, 0)
                    : strcmp(value, "0") == 0 ||
                          quantity_range(value, &range, NULL);

            return good ? NULL
                        : g_strdup_printf("found \"%s\", expected %s", value,
                                          all[i].expected);
        }
        g_string_append_printf(known, known->len > 0 ? ", %s" : "%s",
                               all[i].key);
    }
    return g_strdup_printf(
        "found a key that %s does not have, expected one of %s", users,
        known->str);
}

static bool
check_settings(ScenarioReader *reader, const YamlNode *config,
               const char *users)
{
    ScenarioLines drawn = {0};
    bool good = scenario_read_settings(reader, "config", config, &drawn);

    for (unsigned i = 0; good && i < config->count; i++) {
        g_autofree char *wrong = judge_setting(users, config->items[i]->key,
                                               strchr(drawn.lines[i], '=') + 1);

        if (wrong != NULL) {
            g_set_error(reader->error, YAML_TREE_ERROR, 0, "%s%s",
                        drawn.places[i], wrong);
            good = false;
        }
    }
    g_strfreev(drawn.lines);
    g_strfreev(drawn.places);
    return good;
}

bool
scenario_script_read(ScenarioReader *reader, const Scenario *scenario,
                     const YamlNode *item, const YamlNode *defaults,
                     ScenarioScript *script, char **program)
{
    const YamlNode *nodes[KEYS];
    unsigned key = choose_key(reader, item, defaults, nodes);
    Collector collector = {0};
    g_autofree char *problem = NULL, *folder = NULL, *code = NULL,
                    *users = NULL;
    YamlNode generated = {.kind = YAML_KIND_SCALAR};

    g_clear_pointer(&script->text, g_free);
    g_clear_pointer(&script->file, g_free);
    if (key == COMMAND || key == MAELSTROM) {
        g_free(*program);
        *program = g_strdup(SCENARIO_COMMAND_PROGRAM);
    }
    if (key == WORKLOAD) {
        const char *workload =
            read_module(reader, scenario, item, "workload",
                        "registers, appends, bank, entries, inserts, replicas");
        const char *driver =
            workload == NULL
                ? NULL
                : read_module(reader, scenario, item, "config.driver",
                              "postgres, mysql, redis, etcd, http");

        if (driver == NULL) {
            return false;
        }
        generated.text = code = g_strdup_printf(
            "require('workload-steps').start(require '%s', (require '%s'))",
            workload, strcmp(driver, "http") == 0 ? "http-store" : driver);
        users = g_strdup_printf("%s on %s", workload, driver);
        generated.line = MAX(nodes[key]->line, 1);
    } else if (key != TEXT && key != PATH) {
        return key != KEYS;
    }
    /* A sweep has to know its files before it draws anything. */
    if (nodes[key]->kind != YAML_KIND_SCALAR || nodes[key]->text[0] == '\0') {
        return scenario_read_fail(reader, nodes[key], keys[key],
                                  key == PATH ? "one path" : "Lua code");
    }
    collect(&collector, scenario->path, code != NULL ? &generated : nodes[key],
            key == PATH, script);
    problem = collector.problem;
    folder = collector.folder;
    if (program != NULL) {
        g_free(*program);
        *program = g_strdup(SCENARIO_SCRIPT_PROGRAM);
    }
    /* A module of the user may have settings of its own. */
    if (users != NULL && script->sources[0] == NULL &&
        !check_settings(reader, scenario_read_find(item, "config"), users)) {
        return false;
    }
    return problem == NULL ? check_syntax(folder, script->text, reader->error)
                           : scenario_read_refuse(reader, nodes[key], false,
                                                  keys[key], problem);
}

bool
scenario_script_load(const char *path, ScenarioScript *script, GError **error)
{
    Collector collector = {0};
    g_autofree char *problem = NULL, *folder = NULL;

    collect(&collector, "", &(YamlNode){.text = (char *)path}, true, script);
    problem = collector.problem;
    folder = collector.folder;
    if (problem != NULL) {
        g_set_error_literal(error, YAML_TREE_ERROR, 0, problem);
    }
    return problem == NULL && check_syntax(folder, script->text, error);
}

void
scenario_script_clear(ScenarioScript *script)
{
    g_free(script->text);
    g_free(script->file);
    g_strfreev(script->sources);
}

ScenarioScript *
scenario_script_at(const Scenario *scenario, unsigned number)
{
    unsigned groups = scenario->group_count;

    for (unsigned i = 0; i < groups + scenario->client_group_count; i++) {
        ScenarioScript *script = i < groups
                                     ? &scenario->groups[i].script
                                     : &scenario->clients[i - groups].script;

        if (script->text != NULL && number-- == 0) {
            return script;
        }
    }
    return number == 0 && scenario->expect.observer.text != NULL
               ? (ScenarioScript *)(uintptr_t)&scenario->expect.observer
               : NULL;
}

bool
scenario_script_has_work(const ScenarioScript *script)
{
    return !g_regex_match_simple("^(--@.*\\n)?return\\s*$", script->text,
                                 G_REGEX_RAW, 0);
}

char *
scenario_script_copy_name(const ScenarioScript *script)
{
    return g_strdup_printf("script-%016" PRIx64 ".lua",
                           hash_bytes(script->text, strlen(script->text), 0));
}
