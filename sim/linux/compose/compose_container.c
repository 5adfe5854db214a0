/* SPDX-License-Identifier: Apache-2.0 */
/* The scenario's reader checks the values, and names their lines. */
#include "sim/linux/compose/compose_container.h"

#include <string.h>

#include "sim/linux/compose/compose_keys.h"
#include "sim/util/shell_word.h"

static void
put_below(ComposeService *service, const char *map, const char *key,
          const YamlNode *value)
{
    if (value != NULL) {
        compose_tree_put(service->compose,
                         compose_service_part(service, map, YAML_KIND_MAP), key,
                         value);
    }
}

static void
add_limits(ComposeService *service)
{
    Compose *compose = service->compose;
    const YamlNode *limits = compose_tree_get(service->node, "ulimits");
    const YamlNode *pids =
        compose_tree_get(service->node, "deploy.resources.limits.pids")
            ?: compose_tree_get(service->node, "pids_limit");

    if (limits != NULL && limits->kind != YAML_KIND_MAP) {
        compose_tree_expect(compose, limits, "a map");
        return;
    }
    COMPOSE_EACH (item, limits) {
        const char *text =
            item->text
                ?: compose_tree_printf(compose, "%s:%s",
                                       compose_tree_text(item, "soft") ?: "",
                                       compose_tree_text(item, "hard") ?: "");

        put_below(service, "limits", item->key,
                  compose_tree_scalar(compose, item, text));
    }
    if (pids != NULL && !g_regex_match_simple("^(0|-1|)$", pids->text, 0, 0)) {
        put_below(service, "limits", "pids", pids);
    }
    COMPOSE_EACH (item, compose_tree_get(service->node, "sysctls")) {
        g_autofree char *name = g_strdelimit(g_strdup(item->key), "/", '.');

        put_below(service, "sysctls", g_strstrip(name),
                  compose_tree_get(item, ""));
    }
}

/* Appends @sign and @word to the text @key of the group. */
static void
add_word(ComposeService *service, const char *key, const YamlNode *place,
         const char *sign, const char *word)
{
    Compose *compose = service->compose;
    const char *old = compose_tree_text(service->group, key);

    compose_tree_put(
        compose, service->group, key,
        compose_tree_scalar(compose, place,
                            compose_tree_printf(compose, "%s%s%s%s", old ?: "",
                                                old ? " " : "", sign, word)));
}

/* Adds the items ALL of the list @key if @all, and else the other items. */
static void
add_capabilities(ComposeService *service, const char *key, const char *sign,
                 bool all)
{
    COMPOSE_EACH (item, compose_tree_get(service->node, key)) {
        if ((g_ascii_strcasecmp(item->text, "ALL") == 0) == all) {
            add_word(service, "privileges", item, sign, item->text);
        }
    }
}

static void
add_rights(ComposeService *service)
{
    add_capabilities(service, "cap_drop", "-", true);
    add_capabilities(service, "cap_add", "", true);
    add_capabilities(service, "cap_drop", "-", false);
    add_capabilities(service, "cap_add", "", false);
    if (compose_tree_flag(service->node, "privileged", false)) {
        add_word(service, "privileges", service->node, "", "ALL");
    }
    COMPOSE_EACH (item, compose_tree_get(service->node, "security_opt")) {
        if (g_regex_match_simple("^no-new-privileges([:=]true)?$",
                                 item->text ?: "", 0, 0)) {
            add_word(service, "privileges", item, "", "no-new-privileges");
        }
    }
    COMPOSE_EACH (item, compose_tree_get(service->node, "group_add")) {
        add_word(service, "user_groups", item, "", item->text);
    }
}

/* Appends a subshell that runs @hook. */
static void
append_hook(Compose *compose, GString *line, const YamlNode *hook)
{
    const char *folder = compose_tree_text(hook, "working_dir");

    g_string_append(line, line->len > 0 ? " && (" : "(");
    if (folder != NULL) {
        shell_word(g_string_append(line, "cd"), folder);
        g_string_append(line, " && ");
    }
    g_string_append(line, "exec env");
    COMPOSE_EACH (item, compose_tree_get(hook, "environment")) {
        if (!yaml_tree_is_null(item)) {
            shell_word(line, compose_tree_printf(compose, "%s=%s", item->key,
                                                 item->text));
        }
    }
    COMPOSE_EACH (word, compose_tree_get(hook, "command")) {
        shell_word(line, word->text);
    }
    g_string_append_c(line, ')');
}

/* Makes one command of the hooks @key. A single plain hook needs no shell. */
static void
add_hooks(ComposeService *service, const char *key)
{
    Compose *compose = service->compose;
    const YamlNode *hooks = compose_tree_get(service->node, key), *first = NULL;
    g_autoptr(GString) line = g_string_new(NULL);
    bool plain = true;

    COMPOSE_EACH (hook, hooks) {
        first = first ?: hook;
        plain &= hook == first && !compose_tree_get(hook, "working_dir") &&
                 !compose_tree_get(hook, "environment");
        append_hook(compose, line, hook);
        if (g_strcmp0(compose_tree_text(hook, "user"),
                      compose_tree_text(first, "user")) != 0) {
            compose_keys_note(
                compose,
                compose_tree_printf(
                    compose, "services.%s.user (all hooks get the first one's)",
                    key));
        }
    }
    if (first != NULL) {
        put_below(service, key, "command",
                  plain ? compose_tree_get(first, "command")
                        : compose_tree_scalar(compose, hooks, line->str));
        put_below(service, key, "user", compose_tree_get(first, "user"));
    }
}

void
compose_container_translate(ComposeService *service)
{
    Compose *compose = service->compose;
    const YamlNode *node = service->node;
    const YamlNode *yes = compose_tree_yaml(compose, node, "true");
    bool open = compose_tree_flag(node, "stdin_open", false);

    compose_tree_put(compose, service->group, "like_docker", yes);
    add_limits(service);
    add_rights(service);
    add_hooks(service, "post_start");
    if (!service->tests) {
        add_hooks(service, "pre_stop");
    }
    /* Tests that wait for input would never end. */
    if (!service->tests || compose_tree_get(node, "x-seedbed.exec") != NULL) {
        compose_tree_put(compose, service->group, "stdin_open",
                         open || compose_tree_flag(node, "tty", false) ? yes
                                                                       : NULL);
    } else if (open) {
        compose_keys_note(compose, "services.stdin_open (of the tests)");
    }
}
