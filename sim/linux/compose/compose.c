/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a group of each service, adds the default faults, and puts the user's
 * keys on top: those of x-seedbed, and then those of the scenario. */
#include "sim/linux/compose/compose.h"

#include <inttypes.h>
#include <string.h>

#include "sim/linux/compose/compose_build.h"
#include "sim/linux/compose/compose_date.h"
#include "sim/linux/compose/compose_keys.h"
#include "sim/linux/compose/compose_mounts.h"
#include "sim/linux/compose/compose_tests.h"
#include "sim/linux/image/image.h"
#include "sim/scenario/scenario_source.h"

/* The duration, besides the waits for first health checks. Tests end a run
 * sooner. */
#define WITH_TESTS_S    600u
#define WITHOUT_TESTS_S 60u

static const char defaults[] =
    "shared_start: {until: connect}\n"
    "network: {links: delay 500us 250us, containers: true}\n"
    "disk: {size: 8 GiB}\n"
    "expect: {back_within: 5 min}\n"
    "faults: {start: ready, overlap: 2, cut_clients: true}";

static char *warning; /* about the last translation */

const char *
compose_warning(void)
{
    return warning;
}

/* Returns the value of a key `compose` as a map. @node may be NULL. */
static YamlNode *
read_settings(Compose *compose, const YamlNode *node)
{
    if (node != NULL && node->kind != YAML_KIND_MAP) {
        YamlNode *map = compose_tree_new(compose, node, YAML_KIND_MAP);

        compose_tree_put(compose, map, "files", node);
        node = map;
    }
    return node != NULL ? compose_keys_read(compose, "compose", node, ".")
                        : NULL;
}

/* Returns @list with paths that start at the project's folder, not here. */
static YamlNode *
from_here(Compose *compose, const YamlNode *list)
{
    YamlNode *moved =
        list != NULL ? compose_tree_new(compose, list, YAML_KIND_LIST) : NULL;

    COMPOSE_EACH (path, list) {
        compose_tree_put(
            compose, moved, NULL,
            compose_tree_scalar(
                compose, path,
                compose_tree_path(compose, compose->here, path->text)));
    }
    return moved;
}

static const YamlNode *
settings_of_sets(Compose *compose, const char *const *sets, unsigned set_count)
{
    static const char *const paths[] = {"more_files", "env_files"};
    YamlTree *tree = yaml_tree_parse("{}", 2, "--set", NULL);
    YamlNode *root;
    const char *tests = NULL;

    for (unsigned i = 0; i < set_count && compose->error == NULL; i++) {
        bool names = g_regex_match_simple(
            "^compose\\.(tests|run|exec)=", sets[i], G_REGEX_RAW, 0);
        bool empty = names && strchr(sets[i], '=')[1] == '\0';

        if (empty || (names && tests != NULL && strcmp(tests, sets[i]) != 0)) {
            const char *option = strchr(sets[i], '.') + 1;

            g_set_error(&compose->error, YAML_TREE_ERROR, 0,
                        "--%.*s: found %s, expected the name of one service",
                        (int)strcspn(option, "="), option,
                        empty ? "nothing" : "two names");
        } else if (scenario_source_takes_set(sets[i])) {
            tests = names ? sets[i] : tests;
            yaml_tree_set(tree, sets[i], NULL, &compose->error);
        }
    }
    root = compose_tree_copy(compose, yaml_tree_root(tree), NULL);
    yaml_tree_free(tree);
    root = read_settings(compose, compose_tree_get(root, "compose"));
    for (unsigned i = 0; root != NULL && i < G_N_ELEMENTS(paths); i++) {
        compose_tree_put(compose, root, paths[i],
                         from_here(compose, compose_tree_get(root, paths[i])));
    }
    return root;
}

/* One way to run the tests in @over replaces any other in @base. */
static const YamlNode *
merge_settings(Compose *compose, YamlNode *base, const YamlNode *over)
{
    static const char *const keys[] = {"tests", "run", "exec", "command"};
    bool replaced = false;

    for (unsigned i = 0; i < G_N_ELEMENTS(keys); i++) {
        replaced |= base != NULL && compose_tree_get(over, keys[i]) != NULL;
    }
    for (unsigned i = 0; replaced && i < G_N_ELEMENTS(keys); i++) {
        compose_tree_put(compose, base, keys[i], NULL);
        compose_tree_put(compose, base, "entrypoint", NULL);
    }
    return compose_tree_merge(compose, base, over, false);
}

/* Returns the list @files with @own in place of the file that the user has
 * named, or NULL if it lacks that file. */
static const YamlNode *
with_own(Compose *compose, const YamlNode *files, YamlNode *own)
{
    g_autofree char *named = g_canonicalize_filename(compose->path, NULL);

    for (unsigned i = 0; i < files->count; i++) {
        g_autofree char *path = g_canonicalize_filename(
            compose_tree_path(compose, compose->folder, files->items[i]->text),
            NULL);

        if (strcmp(path, named) == 0) {
            YamlNode *copy = compose_tree_copy(compose, files, NULL);

            copy->items[i] = own;
            return copy;
        }
    }
    return NULL;
}

/* Returns the file that the user has named, and the override file that Compose
 * reads with a file of this name. */
static const YamlNode *
own_files(Compose *compose, const YamlNode *file)
{
    static const char *const names[] = {
        "compose.override.yml", "compose.override.yaml",
        "docker-compose.override.yml", "docker-compose.override.yaml"};
    YamlNode *files = compose_tree_new(compose, file, YAML_KIND_LIST);
    g_auto(GStrv) parts = g_regex_split_simple(
        "(?:^|(?<=/))((?:docker-)?compose)\\.ya?ml$", file->text, 0, 0);

    compose_tree_put(compose, files, NULL, file);
    for (unsigned i = 0; i < G_N_ELEMENTS(names) && files->count == 1 &&
                         g_strv_length(parts) > 1;
         i++) {
        const char *name =
            compose_tree_printf(compose, "%s%s", parts[0], names[i]);

        if (g_file_test(compose_tree_path(compose, compose->folder, name),
                        G_FILE_TEST_EXISTS)) {
            compose_tree_put(compose, files, NULL,
                             compose_tree_scalar(compose, file, name));
        }
    }
    return files;
}

/* Returns the list @groups with those of @own: on top of the group of the same
 * name, or else at the end. */
static const YamlNode *
merge_groups(Compose *compose, const YamlNode *groups, const YamlNode *own)
{
    YamlNode *all;

    if (groups == NULL || own == NULL || own->kind != YAML_KIND_LIST ||
        own->tag != YAML_TAG_NONE) {
        return own ?: groups;
    }
    all = compose_tree_copy(compose, groups, NULL);
    COMPOSE_EACH (item, own) {
        const char *name = compose_tree_text(item, "name");
        unsigned at = 0;

        while (at < groups->count &&
               g_strcmp0(compose_tree_text(groups->items[at], "name"), name)) {
            at++;
        }
        if (at < groups->count) {
            all->items[at] = compose_tree_copy(
                compose,
                compose_tree_merge(compose, all->items[at], item, false), NULL);
        } else {
            compose_tree_put(compose, all, NULL, item);
        }
    }
    return all;
}

/* Returns @scenario with the keys of @own, which may be NULL. */
static YamlNode *
overlay(Compose *compose, const YamlNode *scenario, const YamlNode *own)
{
    YamlNode *all, *nodes;

    if (own != NULL && own->kind != YAML_KIND_MAP) {
        compose_tree_expect(compose, own, "a map with keys of a scenario");
        own = NULL;
    }
    all = compose_tree_copy(
        compose, compose_tree_merge(compose, scenario, own, false), NULL);
    nodes = (YamlNode *)compose_tree_get(all, "nodes");
    if (nodes != NULL && nodes->kind == YAML_KIND_MAP) {
        compose_tree_put(
            compose, nodes, "groups",
            merge_groups(compose, compose_tree_get(scenario, "nodes.groups"),
                         compose_tree_get(own, "nodes.groups")));
    }
    if (all->kind == YAML_KIND_MAP) {
        compose_tree_put(compose, all, "clients",
                         merge_groups(compose,
                                      compose_tree_get(scenario, "clients"),
                                      compose_tree_get(own, "clients")));
        compose_tree_put(compose, all, "compose", NULL);
    }
    return all;
}

/* If @service has just been refused, says how to do without it. */
static void
suggest_without(const ComposeService *service)
{
    Compose *compose = service->compose;
    GError *error = compose->error;
    const char *name = service->node->key;

    if (error != NULL && !service->tests && service->services->count > 1 &&
        strstr(error->message, " cannot be honoured: ") != NULL &&
        strstr(error->message,
               compose_tree_printf(compose, "services.%s.", name)) != NULL) {
        error->message = g_strconcat(
            compose_tree_keep(compose, error->message),
            "; if the tests do not need the service, add --without ", name,
            NULL);
    }
}

/* Returns true if the project builds the image, or runs its tests in it. */
static bool
has_own_image(const ComposeService *service)
{
    const char *image = compose_tree_text(service->group, "image");

    COMPOSE_EACH (node, service->services) {
        if ((compose_tree_get(node, "build") != NULL ||
             g_strcmp0(node->key, service->tests_name) == 0) &&
            g_strcmp0(image,
                      compose_tree_text(compose_service_image(service, node),
                                        "")) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds the groups and the duration to @scenario. */
static void
add_groups(ComposeService service, const YamlNode *tests, YamlNode *scenario)
{
    Compose *compose = service.compose;
    YamlNode *nodes = compose_tree_yaml(compose, scenario, "{groups: []}");
    YamlNode *clients = compose_tree_new(compose, scenario, YAML_KIND_LIST);
    uint64_t seconds = tests != NULL ? WITH_TESTS_S : WITHOUT_TESTS_S;

    COMPOSE_EACH (node, service.services) {
        service.node = node;
        service.tests = g_strcmp0(node->key, service.tests_name) == 0;
        if (compose_service_count(compose, node) == 0) {
            if (service.tests) {
                compose_tree_fail(compose, node,
                                  "services.%s: found 0 replicas, expected at "
                                  "least 1 to run the tests",
                                  node->key);
            }
            continue;
        }
        compose_service_translate(&service);
        suggest_without(&service);
        seconds += compose_service_wait(&service) / SIM_S;
        if (tests != NULL && !has_own_image(&service) &&
            !compose_mounts_have_code(&service)) {
            compose_tree_put(compose, service.group, "optional",
                             compose_tree_yaml(compose, node, "true"));
        }
        /* Only these two say that a service is made to come back. */
        if (!service.tests && !compose_tree_get(service.group, "restart") &&
            !compose_mounts_persist(&service)) {
            compose_tree_put(compose, service.group, "never_kill",
                             compose_tree_yaml(compose, node, "true"));
        }
        compose_tree_put(
            compose, service.tests ? clients : nodes->items[0], NULL,
            compose_tree_merge(compose, service.group,
                               compose_tree_get(node, COMPOSE_EXTENSION),
                               false));
    }
    if (nodes->items[0]->count == 0) {
        compose_tree_fail(compose, scenario,
                          "found no service %s, expected one in services "
                          "or in a profile of COMPOSE_PROFILES",
                          tests != NULL
                              ? "besides the tests that faults could hit"
                              : "to test");
    }
    compose_tree_put(
        compose, scenario, "duration",
        compose_tree_yaml(compose, scenario, "%" PRIu64 " s", seconds));
    compose_tree_put(compose, scenario, "nodes", nodes);
    if (tests != NULL) {
        compose_tree_put(compose, scenario, "clients", clients);
        compose_tree_put(compose, scenario, "end_when",
                         compose_tree_yaml(compose, tests, "[clients]"));
    }
}

/* Lets the tests of @scenario run once more, @time after the faults. */
static void
add_second_run(Compose *compose, YamlNode *scenario, const YamlNode *time)
{
    static const char *const own_keys[] = {"aliases", "addresses", "hostname"};
    YamlNode *clients = (YamlNode *)compose_tree_get(scenario, "clients");
    YamlNode *group;

    if (clients == NULL || clients->kind != YAML_KIND_LIST ||
        clients->count == 0 || compose_tree_get(clients->items[0], "exec") ||
        !compose_tree_text(clients->items[0], "name")) {
        compose_tree_expect(compose, time,
                            "it only with tests, and not with --exec");
        return;
    }
    group = compose_tree_copy(compose, clients->items[0], NULL);
    compose_tree_put(compose, group, "after",
                     compose_tree_yaml(compose, time, "{\"%s\": exited}",
                                       compose_tree_text(group, "name")));
    compose_tree_put(compose, group, "name",
                     compose_tree_scalar(compose, time, "after-faults"));
    compose_tree_put(compose, group, "after_faults", time);
    for (unsigned i = 0; i < G_N_ELEMENTS(own_keys); i++) {
        compose_tree_put(compose, group, own_keys[i], NULL);
    }
    compose_tree_put(compose, clients, NULL, group);
}

static char *
warn_of_no_tests(const ComposeProject *project)
{
    const char *likely = "SERVICE";

    COMPOSE_EACH (service, compose_tree_get(project->root, "services")) {
        if (g_regex_match_simple("(^|[^a-z])(tests?|e2e|specs?)($|[^a-z])",
                                 service->key, G_REGEX_CASELESS, 0) ||
            compose_tree_has(compose_tree_get(service, "profiles"), "test")) {
            likely = service->key;
        }
    }
    return g_strconcat("warning: no service runs as the tests; give their "
                       "command behind --, or name it with --tests ",
                       likely, NULL);
}

static bool
has_own_faults(const YamlNode *own)
{
    return compose_tree_get(own, "faults.random") != NULL ||
           compose_tree_get(own, "faults.nemesis") != NULL ||
           compose_tree_get(own, "faults.timed") != NULL;
}

static bool
asks_for_bursts(const YamlNode *own)
{
    return g_strcmp0(compose_tree_text(own, "faults.bursts"), "true") == 0;
}

static bool
sets_faults(const char *const *sets, unsigned count)
{
    bool found = false;

    for (unsigned i = 0; i < count; i++) {
        /* Without faults, the tests still wait for the services. */
        found |= (g_str_has_prefix(sets[i], "faults.nemesis=") &&
                  strcmp(sets[i], "faults.nemesis=null") != 0) ||
                 g_str_has_prefix(sets[i], "faults.random=") ||
                 g_str_has_prefix(sets[i], "faults.timed=");
    }
    return found;
}

/* Without faults, seeds differ only in their random numbers. So the tests then
 * get their own from the beginning. */
static void
share_start(Compose *compose, YamlNode *scenario, const char *const *sets,
            unsigned count)
{
    YamlNode *start = (YamlNode *)compose_tree_get(scenario, "shared_start");
    static const char *const keys[] = {"faults.nemesis", "faults.random",
                                       "faults.timed"};
    bool late = false;

    for (unsigned k = 0; k < G_N_ELEMENTS(keys); k++) {
        const YamlNode *list = compose_tree_get(scenario, keys[k]);
        bool stays = list != NULL && list->count > 0;

        for (unsigned i = 0; i < count; i++) {
            stays &= !g_str_has_prefix(sets[i], keys[k]);
        }
        late |= stays && compose_tree_get(scenario, "clients") != NULL;
    }
    if (!late && g_strcmp0(compose_tree_text(start, "until"), "connect") == 0) {
        compose_tree_put(compose, start, "until",
                         compose_tree_yaml(compose, start, "ready"));
    }
}

/* The user may have replaced a service by a step program. */
static void
strip_step_programs(Compose *compose, const YamlNode *groups)
{
    static const char *const keys[] = {"aliases", "like_docker", "mounts",
                                       "ports", "networks"};

    COMPOSE_EACH (group, groups) {
        for (unsigned i = 0;
             i < G_N_ELEMENTS(keys) && group->kind == YAML_KIND_MAP &&
             !compose_tree_get(group, "image") &&
             !compose_tree_get(group, "command");
             i++) {
            compose_tree_put(compose, (YamlNode *)group, keys[i], NULL);
        }
    }
}

/* @own is the scenario with the key `compose`, or NULL. */
static const YamlNode *
translate(Compose *compose, const YamlNode *files, const YamlNode *settings,
          const YamlNode *own, const char *const *sets, unsigned set_count)
{
    const ComposeProject project =
        compose_project_read(compose, files, settings);
    const YamlNode *extension =
        compose_tree_get(project.root, COMPOSE_EXTENSION);
    ComposeService service = {.compose = compose, .project = &project};
    const YamlNode *tests;
    bool usual = !sets_faults(sets, set_count) && !has_own_faults(extension) &&
                 !has_own_faults(own);
    YamlNode *scenario, *faults;

    settings = merge_settings(
        compose, read_settings(compose, compose_tree_get(extension, "compose")),
        settings);
    if (compose->error == NULL) {
        compose_tests_choose(&service, settings);
    }
    if (compose->error != NULL) {
        return NULL;
    }
    tests = compose_tree_named(service.services, service.tests_name);
    scenario = compose_tree_yaml(compose, project.root, "%s", defaults);
    compose_tree_set(compose, scenario, "title", own ? NULL : project.name);
    compose_build_note(&service);
    add_groups(service, tests, scenario);
    compose_date_choose(compose, scenario);
    compose_tree_put(
        compose, scenario, "without_effect",
        compose_tree_scalar(compose, scenario, compose->without_effect));
    /* A null for nemesis or random removes the default faults. */
    scenario = overlay(
        compose, scenario,
        compose_tree_yaml(
            compose, scenario, "faults: {%s}",
            usual ? "nemesis: [all], random: [], bursts: true, overlap: 3"
            : asks_for_bursts(extension) || asks_for_bursts(own)
                ? "overlap: 3"
                : "stop: 10 s"));
    scenario = overlay(compose, overlay(compose, scenario, extension), own);
    strip_step_programs(compose, compose_tree_get(scenario, "nodes.groups"));
    strip_step_programs(compose, compose_tree_get(scenario, "clients"));
    faults = (YamlNode *)compose_tree_get(scenario, "faults");
    if (usual && compose_tree_get(faults, "random") != NULL) {
        compose_tree_put(compose, faults, "random", NULL);
    } else if (usual && compose_tree_get(faults, "nemesis") != NULL) {
        compose_tree_put(compose, faults, "nemesis", NULL);
    }
    if (!compose_tree_get(extension, "shared_start.until") &&
        !compose_tree_get(own, "shared_start.until")) {
        share_start(compose, scenario, sets, set_count);
    }
    if (compose_tree_get(settings, "after_faults") != NULL) {
        add_second_run(compose, scenario,
                       compose_tree_get(settings, "after_faults"));
    }
    g_free(warning);
    warning = compose_tree_get(scenario, "clients") == NULL
                  ? warn_of_no_tests(&project)
                  : NULL;
    return scenario;
}

YamlTree *
compose_translate(const YamlTree *tree, const char *path,
                  const char *const *sets, unsigned set_count, GError **error)
{
    g_autofree char *name = g_path_get_basename(path);
    const YamlNode *root, *key, *settings, *files, *more, *scenario = NULL;
    YamlTree *result = NULL;
    Compose compose;

    g_assert(scenario_source_is_compose(tree));
    compose_tree_init(&compose, path);
    root = compose_tree_copy(&compose, yaml_tree_root(tree), NULL);
    key = compose_tree_get(root, "compose");
    settings = merge_settings(&compose, read_settings(&compose, key),
                              settings_of_sets(&compose, sets, set_count));
    compose.settings = settings;
    more = compose_tree_get(settings, "more_files");
    files = compose_tree_get(settings, "files");
    if (files == NULL && key == NULL) {
        YamlNode *own = compose_tree_scalar(&compose, root, name);
        YamlNode *alone = compose_tree_new(&compose, root, YAML_KIND_LIST);

        compose_tree_put(&compose, alone, NULL, own);
        files = with_own(
            &compose,
            more
                ?: from_here(
                       &compose,
                       compose_project_listed(
                           &compose, compose_tree_get(settings, "env_files"))),
            own);
        more = files != NULL ? NULL : more;
        files = files ?: more != NULL ? alone : own_files(&compose, own);
    } else if (files == NULL || files->count == 0) {
        compose_tree_expect(&compose, files ?: key,
                            "the path of a Compose file");
    } else if (key != NULL && key->text != NULL && files->count == 1) {
        files = own_files(&compose, files->items[0]);
    }
    if (compose.error == NULL) {
        scenario =
            translate(&compose, compose_tree_merge(&compose, files, more, true),
                      settings, key ? root : NULL, sets, set_count);
    }
    if (compose.error == NULL) {
        result = yaml_tree_of(scenario);
    } else {
        g_propagate_error(error, g_steal_pointer(&compose.error));
    }
    compose_tree_clear(&compose);
    return result;
}
