/* SPDX-License-Identifier: Apache-2.0 */
/* Each way to run the tests becomes an ordinary service, so that mounts, ports
 * and names need to know none of them. */
#include "sim/linux/compose/compose_tests.h"

#include <string.h>

#include "sim/linux/compose/compose_host.h"
#include "sim/linux/compose/compose_keys.h"
#include "sim/linux/compose/compose_networks.h"
#include "sim/linux/image/image.h"
#include "sim/scenario/scenario_keys.h"

#define SERVER                                                                 \
    "(serve|server|httpd|nginx|corn|wsgi|puma|fpm|listen)(?![a-z])|0\\.0\\."   \
    "0\\.0|(npm|yarn|run) (start|dev)"
#define NOT_STARTED "the service %s itself (add `expose` if the tests call it)"
#define RUNNER                                                                 \
    "(tests?|specs?|e2e|check|jest|mocha|unit|tox|cypress|verify)(?![a-z])"

/* Returns the service that @name names, or NULL. */
static const YamlNode *
find(const ComposeService *service, const YamlNode *name)
{
    const YamlNode *all = compose_tree_get(service->project->root, "services");
    const YamlNode *found =
        compose_tree_named(all, compose_tree_text(name, ""));
    const char *expected = "one of the services";

    if (name != NULL && found == NULL) {
        COMPOSE_EACH (node, all) {
            expected = compose_tree_printf(service->compose, "%s %s", expected,
                                           node->key);
        }
        compose_tree_expect(service->compose, name, expected);
    }
    return found;
}

/* Removes the space-separated @keys from @map, which may be NULL. */
static void
drop(Compose *compose, const YamlNode *map, const char *keys)
{
    g_auto(GStrv) names = g_strsplit(keys, " ", -1);

    for (char **name = names;
         map != NULL && map->kind == YAML_KIND_MAP && *name != NULL; name++) {
        compose_tree_put(compose, (YamlNode *)map, *name, NULL);
    }
}

/* Removes the keys that clients lack from @map, a part of x-seedbed at @path.
 * With @lost, no other container has them. */
static void
keep_for_client(Compose *compose, const YamlNode *map, const char *path,
                bool lost)
{
    for (unsigned i = map != NULL && map->kind == YAML_KIND_MAP ? map->count
                                                                : 0;
         i-- > 0;) {
        const YamlNode *item = map->items[i];
        const char *key = compose_tree_printf(compose, "%s%s", path, item->key);
        int match = scenario_keys_match(SCENARIO_CLIENTS, key);

        if (match == 1) {
            keep_for_client(compose, item,
                            compose_tree_printf(compose, "%s.", key), lost);
        } else if (match == 0) {
            drop(compose, map, item->key);
            if (lost) {
                compose_keys_note(
                    compose,
                    compose_tree_printf(compose, COMPOSE_EXTENSION ".%s", key));
            }
        }
    }
}

static void
leave_out(Compose *compose, YamlNode *services, const char *name)
{
    compose_tree_put(compose, services, name, NULL);
    COMPOSE_EACH (node, services) {
        drop(compose, compose_tree_get(node, "depends_on"), name);
        COMPOSE_EACH (link, compose_tree_get(node, "links")) {
            if (g_str_has_prefix(link->text, name) &&
                strcspn(link->text, ":") == strlen(name)) {
                ((YamlNode *)link)->tag = YAML_TAG_RESET;
            }
        }
    }
}

/* Returns true if @node is there for others, and not only for commands. */
static bool
serves(const YamlNode *services, const YamlNode *node)
{
    bool found =
        compose_tree_get(node, "ports") || compose_tree_get(node, "expose") ||
        compose_tree_get(node, "healthcheck.test") ||
        g_regex_match_simple("^(always|unless-stopped)$",
                             compose_tree_text(node, "restart") ?: "", 0, 0);

    COMPOSE_EACH (other, services) {
        found |= g_strcmp0(compose_networks_owner(other), node->key) == 0;
        found |= compose_tree_named(compose_tree_get(other, "depends_on"),
                                    node->key) != NULL;
    }
    return found;
}

/* Joins the texts in @node, or without one, the @words, which may be NULL. */
static const char *
text_of(Compose *compose, const YamlNode *node, char **words)
{
    return node == NULL && words != NULL
               ? compose_tree_keep(compose, g_strjoinv(" ", words))
               : compose_tree_join(compose, node);
}

/* Returns true if @node seems to serve the tests' @command, although no key
 * says so. A runner must not start, because it would change the tests' data. */
static bool
may_serve(const ComposeService *service, const YamlNode *node,
          const YamlNode *command)
{
    Compose *compose = service->compose;
    const char *name =
        compose_tree_text(compose_service_image(service, node), "");
    const Image *image = (name ? image_get(name, NULL) : NULL) ?: &(Image){0};
    const YamlNode *own = compose_tree_get(node, "command");
    g_autofree char *start =
        g_strjoin(" ",
                  text_of(compose, compose_tree_get(node, "entrypoint"),
                          image->entrypoint),
                  text_of(compose, own, image->command), NULL);
    g_autofree char *host = g_regex_escape_string(node->key, -1);
    g_autofree char *url =
        g_strdup_printf("(://|@)%s(:\\d+)?([/ '\"]|$)", host);
    bool is_runner = g_regex_match_simple(RUNNER, start, G_REGEX_RAW, 0);
    g_autofree char *all =
        g_strjoin(" ", text_of(compose, command, NULL),
                  text_of(compose, service->services, NULL), NULL);
    bool seems = (own == NULL && image->ports && *image->ports) ||
                 g_regex_match_simple(SERVER, start, G_REGEX_RAW, 0) ||
                 g_regex_match_simple(url, all, G_REGEX_RAW, 0);

    if (!is_runner && !seems) {
        compose_keys_note(compose,
                          compose_tree_printf(compose, NOT_STARTED, node->key));
    }
    return !is_runner && seems;
}

static void
set_count(Compose *compose, YamlNode *node, unsigned count)
{
    drop(compose, compose_tree_get(node, "deploy"), "replicas");
    compose_tree_put(compose, node, "scale",
                     compose_tree_yaml(compose, node, "%u", count));
}

/* Returns one more container of @node. If @beside, @node runs too, and keeps
 * its names and ports. */
static YamlNode *
container_of(const ComposeService *service, const YamlNode *node, bool exec,
             bool beside)
{
    Compose *compose = service->compose;
    YamlNode *copy = compose_tree_copy(compose, node, NULL);
    const YamlNode *own = compose_tree_get(copy, COMPOSE_EXTENSION);

    set_count(compose, copy, 1);
    keep_for_client(compose, own, "", !beside);
    drop(compose, own, exec ? "count" : "count log health restart");
    if (beside) {
        drop(compose, copy, "ports hostname");
        compose_tree_set(compose, copy, "container_name",
                         exec ? node->key : NULL);
        COMPOSE_EACH (network, compose_tree_get(copy, "networks")) {
            drop(compose, network, "ipv4_address ipv6_address");
            drop(compose, network, exec ? "" : "aliases");
        }
        compose_tree_put(compose, copy, "image",
                         compose_service_image(service, node));
    }
    return copy;
}

/* Adds the service that runs the tests to @services, and returns its name. @way
 * is the setting that names @node; both are NULL for this machine. */
static const char *
add_tests(const ComposeService *service, YamlNode *services,
          const YamlNode *way, const YamlNode *node, const YamlNode *settings)
{
    Compose *compose = service->compose;
    const YamlNode *command = compose_tree_get(settings, "command");
    const YamlNode *entrypoint = compose_tree_get(settings, "entrypoint");
    const YamlNode *job = compose_tree_get(service->project->root, "x-job");
    bool exec = way != NULL && strcmp(way->key, "exec") == 0;
    YamlNode *running =
        node != NULL ? (YamlNode *)compose_tree_named(services, node->key)
                     : NULL;
    unsigned count =
        running != NULL ? compose_service_count(compose, running) : 0;
    bool beside = exec ? count > 1
                       : count > 0 && (command || entrypoint) &&
                             (serves(services, node) ||
                              may_serve(service, node, command));
    YamlNode *tests = node != NULL
                          ? container_of(service, node, exec, beside)
                          : compose_host_service(compose, command, job);
    YamlNode *keys =
        compose_tree_yaml(compose, tests, COMPOSE_EXTENSION ": {%s}",
                          exec ? "" : "after_ready: true");
    const char *name = node != NULL && !beside ? node->key : "tests";

    while ((node == NULL || beside) && compose_tree_named(services, name)) {
        name = compose_tree_printf(compose, "own-%s", name);
    }
    if (command && !(entrypoint && entrypoint->count > 0) &&
        strchr(command->items[0]->text, '=') != NULL) {
        YamlNode *words = compose_tree_yaml(compose, command, "[env]");

        COMPOSE_EACH (word, command) {
            compose_tree_put(compose, words, NULL, word);
        }
        command = words;
    }
    if (exec) {
        compose_tree_put(compose, keys->items[0], "exec", command);
    } else if (entrypoint != NULL) {
        compose_tree_put(compose, tests, "entrypoint", entrypoint);
        compose_tree_put(compose, tests, "command", command);
    } else if (node != NULL && command != NULL) {
        compose_tree_put(compose, tests, "command", command);
    }
    if (exec && beside) {
        set_count(compose, running, count - 1);
    } else if (beside && !serves(services, node)) { /* it is only a guess */
        compose_tree_put(compose, tests, "hostname",
                         compose_tree_get(node, "hostname"));
        drop(compose, running, "hostname");
        compose_tree_put(
            compose, running, COMPOSE_EXTENSION,
            compose_tree_merge(
                compose, compose_tree_yaml(compose, node, "optional: true"),
                compose_tree_get(running, COMPOSE_EXTENSION), false));
    }
    compose_tree_put(compose, services, name,
                     compose_tree_merge(compose, tests, keys, false));
    return name;
}

/* Returns true if the service @node runs the tests, or starts after them. */
static bool
follows_tests(const ComposeService *service, const YamlNode *node,
              YamlNode *seen)
{
    bool found = false;

    if (node != NULL && !compose_tree_has(seen, node->key)) {
        compose_tree_set(service->compose, seen, NULL, node->key);
        found = strcmp(node->key, service->tests_name) == 0;
        COMPOSE_EACH (entry, compose_tree_get(node, "depends_on")) {
            found |= follows_tests(
                service, compose_tree_named(service->services, entry->key),
                seen);
        }
    }
    return found;
}

/* Adds a job for @setup, which is SERVICE=COMMAND. It waits for the @services,
 * which include earlier jobs, and the tests wait for it. */
static void
add_setup(const ComposeService *service, YamlNode *services,
          const YamlNode *setup)
{
    Compose *compose = service->compose;
    char *text = compose_tree_printf(compose, "%s", setup->text);
    const YamlNode *node =
        find(service, compose_tree_scalar(compose, setup, strsep(&text, "=")));
    const YamlNode *tests = compose_tree_named(services, service->tests_name);
    YamlNode *keys =
        compose_tree_yaml(compose, setup,
                          "{command: [/bin/sh, -c], depends_on: {}, "
                          "entrypoint: [], "
                          "healthcheck: {disable: true}}");
    const char *name = "setup";
    YamlNode *job;

    if (node == NULL || text == NULL || *text == '\0') {
        compose_tree_expect(compose, setup, "SERVICE=COMMAND");
        return;
    }
    job = container_of(service, node, false, true);
    drop(compose, job, "restart deploy post_start pre_stop depends_on");
    compose_tree_set(compose, keys->items[0], NULL, text);
    COMPOSE_EACH (other, services) {
        if (!follows_tests(service, other,
                           compose_tree_yaml(compose, job, "[]"))) {
            compose_tree_put(
                compose, keys->items[1], other->key,
                compose_tree_yaml(compose, setup,
                                  "{condition: x-up, required: false}"));
        }
    }
    for (unsigned i = 2; compose_tree_named(services, name); i++) {
        name = compose_tree_printf(compose, "setup-%u", i);
    }
    compose_tree_put(compose, services, name,
                     compose_tree_merge(compose, job, keys, false));
    keys = compose_tree_yaml(
        compose, setup,
        "{depends_on: {%s: {condition: service_completed_successfully}}, "
        "x-seedbed: {%s}}",
        name, service->tests_command ? "" : "after_ready: true");
    compose_tree_put(compose, services, tests->key,
                     compose_tree_merge(compose, tests, keys, false));
}

/* Refuses the setting @key unless it @fits, because it @needs something. */
static void
require(Compose *compose, const YamlNode *settings, const char *key, bool fits,
        const char *needs)
{
    if (!fits && compose_tree_get(settings, key) != NULL) {
        compose_tree_fail(compose, compose_tree_get(settings, key),
                          "found --%s, expected it only with %s", key, needs);
    }
}

/* Returns the one of tests, run and exec that @settings have, or NULL. */
static const YamlNode *
way_of(Compose *compose, const YamlNode *settings, const YamlNode *command)
{
    const YamlNode *tests = compose_tree_get(settings, "tests");
    const YamlNode *run = compose_tree_get(settings, "run");
    const YamlNode *exec = compose_tree_get(settings, "exec");

    if ((tests != NULL) + (run != NULL) + (exec != NULL) > 1) {
        compose_tree_fail(
            compose, exec ?: run,
            "found several of --tests, --run and --exec, expected one");
    } else if (tests != NULL && command != NULL) {
        compose_tree_fail(
            compose, tests,
            "found a command with --tests, expected --run or --exec for it");
    } else if ((exec != NULL && command == NULL) ||
               (command != NULL &&
                (command->count == 0 || command->items[0]->text[0] == '\0'))) {
        compose_tree_fail(
            compose, command ?: exec,
            "found no command for the tests, expected one behind --");
    }
    return tests ?: run ?: exec;
}

void
compose_tests_choose(ComposeService *service, const YamlNode *settings)
{
    Compose *compose = service->compose;
    const YamlNode *command = compose_tree_get(settings, "command");
    const YamlNode *way = way_of(compose, settings, command);
    const YamlNode *node = find(service, way);
    bool has_job = compose_tree_get(service->project->root, "x-job") != NULL;
    YamlNode *services = compose_tree_copy(
        compose,
        compose_project_services(compose, service->project,
                                 compose_tree_get(settings, "profiles"), node),
        NULL);

    g_assert(service->services == NULL);
    service->services = services;
    require(compose, settings, "entrypoint", compose_tree_get(settings, "run"),
            "--run");
    require(compose, settings, "setup", way || command, "tests");
    require(compose, settings, "job", has_job, "a workflow");
    require(compose, settings, "step", has_job, "a workflow");
    require(compose, settings, "matrix", has_job, "a workflow");
    COMPOSE_EACH (name, compose_tree_get(settings, "without")) {
        if (find(service, name) == node && node != NULL &&
            strcmp(way->key, "run") != 0) {
            compose_tree_expect(compose, name,
                                "a service that does not run the tests");
        }
        leave_out(compose, services, name->text);
    }
    COMPOSE_EACH (one, services) {
        image_expect(
            compose_tree_text(compose_service_image(service, one), ""));
    }
    if (compose->error != NULL || (way == NULL && command == NULL)) {
        return;
    }
    if (node != NULL) { /* --without may have removed it */
        image_expect(
            compose_tree_text(compose_service_image(service, node), ""));
    }
    service->tests_command = way == NULL || strcmp(way->key, "tests") != 0;
    g_assert(service->tests_command || node != NULL);
    service->tests_name =
        service->tests_command
            ? add_tests(service, services, way, node, settings)
            : node->key;
    COMPOSE_EACH (setup, compose_tree_get(settings, "setup")) {
        add_setup(service, services, setup);
    }
    /* The tests are a copy of the service as the project has it. */
    COMPOSE_EACH (name, compose_tree_get(settings, "without")) {
        if (strcmp(name->text, service->tests_name) != 0) {
            leave_out(compose, services, name->text);
        }
    }
}
