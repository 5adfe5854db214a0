/* SPDX-License-Identifier: Apache-2.0 */
/* The steps and their order are those of the Compose specification: each file
 * gets its variables and its extends, and then the files are merged. */
#include "sim/linux/compose/compose_project.h"

#include <string.h>

#include "sim/linux/compose/compose_keys.h"
#include "sim/linux/compose/compose_variables.h"
#include "sim/linux/compose/workflow_job.h"

#define DEPTH_MAX 32u /* of extends and include; it also ends their cycles */
#define NAME      "COMPOSE_PROJECT_NAME"

static const YamlNode *read_files(Compose *compose, const YamlNode *entry,
                                  YamlNode *variables, unsigned depth);

static const char *
folder_of(Compose *compose, const char *path)
{
    return compose_tree_keep(compose, g_path_get_dirname(path));
}

bool
compose_project_is_name(const char *text)
{
    return g_regex_match_simple("^[a-z0-9][a-z0-9_-]*\\z", text, G_REGEX_RAW,
                                0);
}

static void
set_name(Compose *compose, YamlNode *variables, const YamlNode *name)
{
    compose_tree_put(compose, variables, NAME, name)->tag = YAML_TAG_OVERRIDE;
}

/* Sets the project's name from the first file, unless a variable has it. */
static void
name_project(Compose *compose, const YamlNode *root, const char *folder,
             YamlNode *variables)
{
    const YamlNode *given = compose_tree_get(root, "name");
    g_autofree char *whole = g_canonicalize_filename(
        compose_tree_path(compose, compose->folder, folder), NULL);
    const char *text = strrchr(whole, '/') + 1;
    g_autoptr(GString) name = g_string_new(NULL);

    if (given != NULL && given->text != NULL) {
        YamlNode *copy = compose_tree_copy(compose, given, NULL);

        compose_variables_replace(compose, variables, copy);
        text = copy->text[0] != '\0' ? copy->text : text;
    }
    for (; *text != '\0'; text++) {
        if (g_ascii_isalnum(*text) || (name->len > 0 && strchr("-_", *text))) {
            g_string_append_c(name, g_ascii_tolower(*text));
        }
    }
    if (*(compose_variables_get(variables, NAME) ?: "") == '\0') {
        set_name(compose, variables,
                 compose_tree_scalar(compose, root, name->str));
    }
}

/* Returns the file that @file names, whose paths start at @folder. */
static YamlNode *
read_file(Compose *compose, const YamlNode *file, const char *folder,
          YamlNode *variables)
{
    g_autoptr(GError) reason = NULL;
    YamlTree *tree = yaml_tree_load(
        compose_tree_path(compose, compose->folder, file->text), &reason);
    YamlNode *root;

    if (tree == NULL) {
        if (reason->domain == G_FILE_ERROR) {
            compose_tree_fail(compose, file, "%s", reason->message);
        }
        compose->error = compose->error ?: g_steal_pointer(&reason);
        return compose_tree_new(compose, file, YAML_KIND_MAP);
    }
    root = compose_tree_copy(compose, yaml_tree_root(tree), NULL);
    yaml_tree_free(tree);
    if (compose_tree_get(root, "jobs") != NULL) {
        root = workflow_job_read(compose, root);
        name_project(compose, root, folder, variables);
    } else {
        name_project(compose, root, folder, variables);
        compose_variables_replace(compose, variables, root);
    }
    return compose_keys_read(compose, "", root, folder);
}

/* Returns @service of the file @root on top of the service that it extends. */
static const YamlNode *
extend(Compose *compose, const YamlNode *root, const YamlNode *service,
       YamlNode *variables, unsigned depth)
{
    const YamlNode *name = compose_tree_get(service, "extends.service");
    const YamlNode *file = compose_tree_get(service, "extends.file"), *base;

    if (name == NULL || compose->error != NULL) {
        return service;
    }
    if (file != NULL) {
        root =
            read_file(compose, file, folder_of(compose, file->text), variables);
    }
    base = compose_tree_named(compose_tree_get(root, "services"), name->text);
    if (base == NULL || depth == DEPTH_MAX) {
        compose_tree_fail(compose, name, "extends: the service \"%.60s\" %s",
                          name->text,
                          base == NULL ? "does not exist" : "extends itself");
        return service;
    }
    return compose_tree_merge(compose,
                              extend(compose, root, base, variables, depth + 1),
                              service, true);
}

/* Returns the variables for @entry, an item of `include`. Those of @outer come
 * before those of its files. */
static YamlNode *
read_variables(Compose *compose, const YamlNode *entry, const char *folder,
               const YamlNode *outer)
{
    YamlNode *variables = compose_tree_new(compose, entry, YAML_KIND_MAP);
    YamlNode *file = compose_tree_new(compose, entry, YAML_KIND_MAP);
    const YamlNode *paths = compose_tree_get(entry, "env_file");

    COMPOSE_EACH (path, paths) {
        compose_tree_put(compose, file, "path", path);
        compose_variables_read(compose, outer, file, variables);
    }
    if (paths == NULL) {
        file = compose_tree_yaml(compose, entry, "{required: false}");
        compose_tree_put(
            compose, file, "path",
            compose_tree_scalar(compose, entry,
                                compose_tree_path(compose, folder, ".env")));
        compose_variables_read(compose, outer, file, variables);
    }
    COMPOSE_EACH (variable, outer) {
        compose_tree_put(compose, variables, variable->key, variable);
    }
    return variables;
}

static const char *
project_folder(Compose *compose, const YamlNode *entry)
{
    const YamlNode *paths = compose_tree_get(entry, "path");

    return compose_tree_text(entry, "project_directory")
               ?: folder_of(compose,
                            paths->count > 0 ? paths->items[0]->text : "");
}

/* Returns the services and other resources of the files that @root includes. */
static const YamlNode *
read_included(Compose *compose, const YamlNode *root, const YamlNode *variables,
              unsigned depth)
{
    const YamlNode *all = NULL;

    COMPOSE_EACH (entry, compose_tree_get(root, "include")) {
        if (depth == DEPTH_MAX) {
            compose_tree_fail(compose, entry,
                              "include: a file includes itself");
        }
        if (compose->error == NULL) {
            YamlNode *own = read_variables(
                compose, entry, project_folder(compose, entry), variables);

            all = compose_tree_merge(compose, all,
                                     read_files(compose, entry, own, depth + 1),
                                     false);
        }
    }
    return all;
}

/* Returns @service, in whose environment each name without a value is looked
 * up. Its env_file is read later, because the service may not run. */
static const YamlNode *
inherit(Compose *compose, const YamlNode *service, const YamlNode *variables)
{
    YamlNode *over = compose_tree_yaml(compose, service, "{environment: {}}");

    COMPOSE_EACH (item, compose_tree_get(service, "environment")) {
        if (yaml_tree_is_null(item)) {
            compose_tree_put(compose, over->items[0], item->key,
                             compose_tree_scalar(
                                 compose, item,
                                 compose_variables_get(variables, item->key)));
        }
    }
    return compose_tree_merge(compose, service, over, true);
}

static const YamlNode *
read_files(Compose *compose, const YamlNode *entry, YamlNode *variables,
           unsigned depth)
{
    const char *folder = project_folder(compose, entry);
    const YamlNode *all = NULL;

    COMPOSE_EACH (file, compose_tree_get(entry, "path")) {
        YamlNode *root = read_file(compose, file, folder, variables);
        const YamlNode *written = compose_tree_get(root, "services");

        if (written != NULL) {
            YamlNode *services = compose_tree_copy(compose, written, NULL);

            COMPOSE_EACH (service, written) {
                const YamlNode *whole = inherit(
                    compose, extend(compose, root, service, variables, 0),
                    variables);

                compose_tree_put(compose, services, service->key, whole)->tag =
                    service->tag;
            }
            compose_tree_put(compose, root, "services", services);
        }
        all = compose_tree_merge(
            compose, all, read_included(compose, root, variables, depth), true);
        all = compose_tree_merge(compose, all, root, true);
    }
    return all;
}

const YamlNode *
compose_project_listed(Compose *compose, const YamlNode *env_files)
{
    const YamlNode place = {.source = "COMPOSE_FILE"};
    YamlNode *entry = compose_tree_new(compose, &place, YAML_KIND_MAP);
    YamlNode *list = compose_tree_new(compose, &place, YAML_KIND_LIST);
    bool good = compose->error == NULL;
    const YamlNode *variables;
    const char *separator;
    g_auto(GStrv) paths = NULL;

    compose_tree_put(compose, entry, "env_file", env_files);
    variables = read_variables(compose, entry, compose->here, NULL);
    if (good) {
        g_clear_error(&compose->error); /* the project may not use this .env */
    }
    separator = compose_variables_get(variables, "COMPOSE_PATH_SEPARATOR");
    paths = g_strsplit(
        compose_variables_get(variables, "COMPOSE_FILE") ?: "",
        separator != NULL && *separator != '\0' ? separator : ":", -1);
    for (char **path = paths; *path != NULL; path++) {
        compose_tree_put(
            compose, list, NULL,
            compose_tree_scalar(compose, list, **path != '\0' ? *path : NULL));
    }
    return list;
}

char *
compose_project_find(char *const *env_files)
{
    static const char *const names[] = {"compose.yaml", "compose.yml",
                                        "docker-compose.yml",
                                        "docker-compose.yaml"};
    g_autofree char *here = g_get_current_dir();
    const char *up = "";
    const YamlNode *listed;
    YamlNode *list;
    Compose compose;
    char *found;

    compose_tree_init(&compose, ".");
    list =
        compose_tree_new(&compose, &(YamlNode){.source = ""}, YAML_KIND_LIST);
    for (; *env_files != NULL; env_files++) {
        compose_tree_put(&compose, list, NULL,
                         compose_tree_scalar(&compose, list, *env_files));
    }
    listed = compose_project_listed(&compose, list->count > 0 ? list : NULL);
    found = listed->count > 0 ? g_strdup(listed->items[0]->text) : NULL;
    for (const char *at = here; at != NULL; at = strchr(at + 1, '/')) {
        for (unsigned i = 0; found == NULL && i < G_N_ELEMENTS(names); i++) {
            const char *path =
                compose_tree_printf(&compose, "%s%s", up, names[i]);

            found =
                g_file_test(path, G_FILE_TEST_EXISTS) ? g_strdup(path) : NULL;
        }
        up = compose_tree_printf(&compose, "../%s", up);
    }
    compose_tree_clear(&compose);
    return found;
}

/* If Compose finds its file without -f, the .env of the current folder comes
 * before that of the project. Returns its variables, or NULL. */
static const YamlNode *
variables_here(Compose *compose, const YamlNode *entry,
               const YamlNode *settings)
{
    g_autofree char *found = compose_project_find((char *[]){NULL});

    return g_strcmp0(found, compose->path) == 0 &&
                   !compose_tree_get(settings, "more_files") &&
                   !compose_tree_get(settings, "files")
               ? read_variables(compose, entry, compose->here, NULL)
               : NULL;
}

ComposeProject
compose_project_read(Compose *compose, const YamlNode *files,
                     const YamlNode *settings)
{
    const YamlNode *name = compose_tree_get(settings, "project_name");
    YamlNode *entry = compose_tree_new(compose, files, YAML_KIND_MAP);
    YamlNode *variables;
    const YamlNode *root;

    g_assert(files->count > 0);
    compose_tree_put(compose, entry, "path", files);
    compose_tree_put(compose, entry, "env_file",
                     compose_tree_get(settings, "env_files"));
    variables = read_variables(compose, entry, project_folder(compose, entry),
                               variables_here(compose, entry, settings));
    if (name != NULL && !compose_project_is_name(name->text)) {
        compose_tree_expect(compose, name,
                            "a-z and 0-9, and - or _ behind the first one");
    } else if (name != NULL) {
        set_name(compose, variables, name);
    }
    /* The last name counts, also for the variables of earlier files. */
    for (unsigned i = files->count; i-- > 1;) {
        YamlTree *tree = yaml_tree_load(
            compose_tree_path(compose, compose->folder, files->items[i]->text),
            NULL);

        if (tree != NULL && compose_tree_get(yaml_tree_root(tree), "name")) {
            name_project(compose,
                         compose_tree_copy(compose, yaml_tree_root(tree), NULL),
                         project_folder(compose, entry), variables);
        }
        yaml_tree_free(tree);
    }
    root = read_files(compose, entry, variables, 0);
    return (ComposeProject){files, root, variables,
                            compose_variables_get(variables, NAME),
                            name != NULL};
}

YamlNode *
compose_project_services(Compose *compose, const ComposeProject *project,
                         const YamlNode *profiles, const YamlNode *tests)
{
    YamlNode *running = compose_tree_new(compose, project->root, YAML_KIND_MAP);
    g_auto(GStrv) asked = g_strsplit_set(
        compose_variables_get(project->variables, "COMPOSE_PROFILES") ?: "",
        ", ", -1);

    COMPOSE_EACH (profile, profiles) {
        bool known = strcmp(profile->text, "*") == 0;

        COMPOSE_EACH (service, compose_tree_get(project->root, "services")) {
            known |= compose_tree_has(compose_tree_get(service, "profiles"),
                                      profile->text);
        }
        if (!known) {
            compose_tree_fail(compose, profile,
                              "no service has the profile \"%.60s\"",
                              profile->text);
        }
    }
    COMPOSE_EACH (service, compose_tree_get(project->root, "services")) {
        const YamlNode *own = compose_tree_get(service, "profiles");
        bool runs = own == NULL || own->count == 0;

        COMPOSE_EACH (profile, own) {
            const char *const names[] = {profile->text, "*"};

            for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
                runs |=
                    profiles != NULL
                        ? compose_tree_has(profiles, names[i])
                        : g_strv_contains((const char *const *)asked, names[i]);
            }
            runs |= compose_tree_has(compose_tree_get(tests, "profiles"),
                                     profile->text);
        }
        compose_tree_put(compose, running, service->key, runs ? service : NULL);
    }
    return running;
}
