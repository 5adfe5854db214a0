/* SPDX-License-Identifier: Apache-2.0 */
/* A bind mount becomes `share` if it is read-only, and else `copy`. A volume, a
 * tmpfs and a bind mount of no files become folders of the node's own disk. */
#include "sim/scenario/compose/compose_mounts.h"

#include <string.h>
#include <sys/stat.h>

#include "sim/scenario/compose/compose_keys.h"
#include "sim/scenario/compose/compose_variables.h"

static const char *
target_of(Compose *compose, const char *path, const char *folder)
{
    return compose_tree_keep(compose, g_canonicalize_filename(path, folder));
}

/* Returns the `volumes` of the service @node by their targets. Of several with
 * one target, the last counts. */
static const YamlNode *
mounts_of(Compose *compose, const YamlNode *node)
{
    YamlNode *mounts = compose_tree_new(compose, node, YAML_KIND_MAP);

    COMPOSE_EACH (mount, compose_tree_get(node, "volumes")) {
        compose_tree_put(
            compose, mounts,
            target_of(compose, compose_tree_text(mount, "target"), "/"), mount);
    }
    return mounts;
}

static bool
is_type(const YamlNode *mount, const char *type)
{
    return strcmp(compose_tree_text(mount, "type") ?: "volume", type) == 0;
}

static bool
is_written(const YamlNode *mount)
{
    return !compose_tree_flag(mount, "read_only", false);
}

/* Returns the absolute path of a file that the project names. */
static const char *
host_path(Compose *compose, const char *path)
{
    return target_of(compose, compose_tree_path(compose, compose->folder, path),
                     NULL);
}

/* Returns a text that is the same for mounts of the same files. Returns NULL if
 * no other mount can have them. */
static const char *
storage_of(Compose *compose, const YamlNode *mount)
{
    const char *source = compose_tree_text(mount, "source") ?: "";

    if (is_type(mount, "bind")) {
        return host_path(compose, source);
    }
    return source[0] == '\0' || !is_type(mount, "volume")
               ? NULL
               : compose_tree_printf(compose, "%s/%s", source,
                                     compose_tree_text(mount, "volume.subpath")
                                         ?: "");
}

/* An empty folder that is mounted twice can only be meant to pass files on. */
static void
refuse_if_shared(ComposeService *service, const YamlNode *mount)
{
    Compose *compose = service->compose;
    const char *storage = storage_of(compose, mount);

    COMPOSE_EACH (node, storage != NULL ? service->services : NULL) {
        unsigned others = compose_service_count(compose, node);

        others -= strcmp(node->key, service->node->key) == 0;
        COMPOSE_EACH (other, others > 0 ? mounts_of(compose, node) : NULL) {
            if (g_strcmp0(storage_of(compose, other), storage) == 0 &&
                is_written(mount)) {
                compose_tree_fail(
                    compose, mount,
                    "services.%s.volumes cannot be honoured: \"%s\" is shared "
                    "with %s%s, but each has a disk of its own",
                    service->node->key, compose_tree_text(mount, "source"),
                    node == service->node ? "the other replicas of " : "",
                    node->key);
            }
        }
    }
}

static void
add_folder(ComposeService *service, const YamlNode *place, const char *target)
{
    YamlNode *volumes =
        compose_service_part(service, "volumes", YAML_KIND_LIST);

    if (!compose_tree_has(volumes, target)) {
        compose_tree_put(service->compose, volumes, NULL,
                         compose_tree_scalar(service->compose, place, target));
    }
}

/* Sets @target in the group's map @key to @path, a file of this machine. */
static void
add_file(ComposeService *service, const char *key, const YamlNode *place,
         const char *target, const char *path)
{
    Compose *compose = service->compose;
    YamlNode *value = compose_tree_scalar(compose, place, path);
    g_autofree char *folder = g_path_get_dirname(place->source);

    /* A scenario's paths start at the folder of the file that has them. */
    if (strcmp(folder, compose->folder) != 0) {
        value->source = g_intern_string(compose->path);
        value->line = value->column = 1;
    }
    compose_tree_put(compose, compose_service_part(service, key, YAML_KIND_MAP),
                     target, value);
}

/* Returns true if @path may change while Seedbed runs in its folder, and no
 * service needs it: Git's folder, known failures, or results of Seedbed. */
static bool
is_left_out(Compose *compose, const char *folder, const char *name)
{
    static const char *const signs[] = {"results.sqlite", "host_files.txt"};
    const char *path = compose_tree_path(compose, folder, name);
    bool found = g_regex_match_simple("^(\\.git|out|seedbed-known\\.ya?ml)$",
                                      name, G_REGEX_RAW, 0);
    struct stat file, output;

    for (size_t i = 0; i < G_N_ELEMENTS(signs); i++) {
        found |= g_file_test(compose_tree_path(compose, path, signs[i]),
                             G_FILE_TEST_EXISTS);
    }
    for (int fd = 1; fd <= 2 && stat(path, &file) == 0; fd++) {
        found |= fstat(fd, &output) == 0 && output.st_dev == file.st_dev &&
                 output.st_ino == file.st_ino;
    }
    return found || !g_utf8_validate(name, -1, NULL) ||
           !g_file_test(path, G_FILE_TEST_EXISTS);
}

/* A run must not see its own results. So a folder in which Seedbed runs, or one
 * above it, is taken entry by entry. */
static void
add_tree(ComposeService *service, const YamlNode *mount, const char *target,
         const char *source)
{
    Compose *compose = service->compose;
    const char *whole = host_path(compose, source);
    const char *here = compose_tree_printf(
        compose, "%s/", compose_tree_keep(compose, g_get_current_dir()));
    g_autoptr(GDir) entries =
        g_str_has_prefix(here, compose_tree_printf(compose, "%s/", whole))
            ? g_dir_open(whole, 0, NULL)
            : NULL;
    const YamlNode *mounts = mounts_of(compose, service->node);
    g_autoptr(GSList) names = NULL;
    const char *name;

    if (entries == NULL) {
        add_file(service, is_written(mount) ? "copy" : "share", mount, target,
                 source);
        return;
    }
    add_folder(service, mount, target);
    while ((name = g_dir_read_name(entries)) != NULL) {
        names = g_slist_insert_sorted(
            names, compose_tree_keep(compose, g_strdup(name)),
            (GCompareFunc)strcmp);
    }
    for (const GSList *at = names; at != NULL; at = at->next) {
        const char *inner = target_of(compose, at->data, target);

        if (!is_left_out(compose, whole, at->data) &&
            compose_tree_named(mounts, inner) == NULL) {
            add_tree(service, mount, inner,
                     compose_tree_path(compose, source, at->data));
        }
    }
}

/* Git can keep a folder only with a file such as .gitkeep. */
static bool
is_empty(GDir *entries)
{
    const char *name;

    do {
        name = g_dir_read_name(entries);
    } while (name != NULL &&
             (g_str_has_prefix(name, ".git") || strcmp(name, ".keep") == 0));
    return name == NULL;
}

static void
add_bind(ComposeService *service, const YamlNode *mount)
{
    const char *source = compose_tree_text(mount, "source");
    const char *whole = host_path(service->compose, source);
    g_autoptr(GDir) entries = g_dir_open(whole, 0, NULL);

    if (g_regex_match_simple("^/(|(dev|proc|sys)(/.*)?|.*\\.sock)$", whole,
                             G_REGEX_RAW, 0)) {
        compose_tree_fail(service->compose, mount,
                          "services.%s.volumes cannot be honoured: %s belongs "
                          "to this machine, which a service cannot reach",
                          service->node->key, whole);
    } else if (entries != NULL ? is_empty(entries)
                               : !g_file_test(whole, G_FILE_TEST_EXISTS)) {
        refuse_if_shared(service, mount);
        add_folder(service, mount, mount->key);
    } else {
        add_tree(service, mount, mount->key, source);
    }
}

/* Returns the definition of @name in the top-level map @kind, or NULL after an
 * error. */
static const YamlNode *
definition_of(ComposeService *service, const char *kind, const YamlNode *name)
{
    Compose *compose = service->compose;
    const YamlNode *definition = compose_tree_named(
        compose_tree_get(service->project->root, kind), name->text);

    if (definition == NULL) {
        compose_tree_fail(compose, name,
                          "found \"%.60s\", expected one of the top-level %s",
                          name->text, kind);
    }
    compose_keys_refuse(
        compose, kind, definition,
        compose_tree_printf(compose, "%s.%s", kind, name->text));
    return definition;
}

/* Adds the configs or secrets, whose relative targets start at @folder. */
static void
add_texts(ComposeService *service, const char *kind, const char *folder)
{
    Compose *compose = service->compose;

    COMPOSE_EACH (item, compose_tree_get(service->node, kind)) {
        const YamlNode *name = compose_tree_get(item, "source");
        const YamlNode *definition = definition_of(service, kind, name);
        const char *target = target_of(
            compose, compose_tree_text(item, "target") ?: name->text, folder);
        const char *file = compose_tree_text(definition, "file");
        const char *variable = compose_tree_text(definition, "environment");
        const char *text =
            variable != NULL
                ? compose_variables_get(service->project->variables, variable)
                : compose_tree_text(definition, "content");

        if (file != NULL) {
            add_file(service, "share", item, target, file);
        } else if (text != NULL) {
            compose_tree_put(
                compose, compose_service_part(service, "texts", YAML_KIND_MAP),
                target, compose_tree_scalar(compose, item, text));
        } else if (definition != NULL) {
            compose_tree_fail(compose, definition,
                              "%s.%s: found no content, expected a file or a "
                              "variable that is set",
                              kind, name->text);
        }
    }
}

void
compose_mounts_translate(ComposeService *service)
{
    Compose *compose = service->compose;

    COMPOSE_EACH (mount, mounts_of(compose, service->node)) {
        if (is_type(mount, "bind")) {
            add_bind(service, mount);
            continue;
        }
        if (!is_type(mount, "volume") && !is_type(mount, "tmpfs")) {
            compose_tree_expect(compose, compose_tree_get(mount, "type"),
                                "bind, volume or tmpfs");
        } else if (storage_of(compose, mount) != NULL) {
            definition_of(service, "volumes",
                          compose_tree_get(mount, "source"));
            refuse_if_shared(service, mount);
        }
        add_folder(service, mount, mount->key);
    }
    COMPOSE_EACH (item, compose_tree_get(service->node, "tmpfs")) {
        g_autofree char *path = g_strndup(item->text, strcspn(item->text, ":"));

        add_folder(service, item, target_of(compose, path, "/"));
    }
    add_texts(service, "configs", "/");
    add_texts(service, "secrets", "/run/secrets");
}

bool
compose_mounts_persist(const ComposeService *service)
{
    COMPOSE_EACH (mount, mounts_of(service->compose, service->node)) {
        if (is_type(mount, "volume") && is_written(mount) &&
            storage_of(service->compose, mount) != NULL) {
            return true;
        }
    }
    return false;
}
