/* SPDX-License-Identifier: Apache-2.0 */
/* A bind mount becomes `mounts` with the option `bind`, and its source is in
 * `copy` or `share`. Volumes that one container has, and such bind mounts of no
 * files, become folders of the node's own disk. */
#include "sim/linux/compose/compose_mounts.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "nodes/quantity.h"
#include "sim/linux/compose/compose_keys.h"
#include "sim/linux/compose/compose_storage.h"
#include "sim/linux/compose/compose_variables.h"
#include "sim/linux/image/image.h"
#include "sim/linux/util/bind_index.h"
#include "sim/scenario/scenario_secrets.h"

static const char *
target_of(Compose *compose, const char *path, const char *folder)
{
    return compose_tree_keep(compose, g_canonicalize_filename(path, folder));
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

/* Takes @options, in which a comma comes before each. Does nothing if there are
 * none. */
static void
add_mount(ComposeService *service, const YamlNode *place, const char *target,
          GString *options)
{
    if (options->len > 0) {
        compose_tree_put(
            service->compose,
            compose_service_part(service, "mounts", YAML_KIND_MAP), target,
            compose_tree_scalar(service->compose, place, options->str + 1));
    }
    g_string_free(options, TRUE);
}

/* @text is a size of Docker, or NULL. */
static void
append_size(Compose *compose, GString *options, const YamlNode *place,
            const char *text)
{
    static const char units[] = "kmgt";
    const char *unit;
    double size;
    char *end;

    if (text == NULL) {
        return;
    }
    if (g_str_has_suffix(text, "%")) {
        compose_keys_note(compose, "a tmpfs size in percent");
        return;
    }
    if (!g_regex_match_simple(
            "^(\\d{1,15}|\\d{1,9}(\\.\\d+)? ?[kmg]i?|\\d{1,3}ti?)b?$", text,
            G_REGEX_CASELESS, 0)) {
        compose_tree_fail(compose, place,
                          "found \"%.60s\", expected a size such as 512m or 2g",
                          text);
        return;
    }
    size = g_ascii_strtod(text, &end);
    unit = strchr(units, g_ascii_tolower(end[*end == ' ']) ?: 'b');
    size *= (double)((uint64_t)1 << (unit ? 10 * (unit - units + 1) : 0));
    g_string_append_printf(
        options, ",size=%s",
        compose_tree_keep(compose, quantity_text_size((uint64_t)size)));
}

/* @node is a number as YAML reads it, or NULL. */
static void
append_mode(Compose *compose, GString *options, const YamlNode *node)
{
    guint64 mode = 0;

    if (node == NULL) {
        return;
    }
    if (!g_ascii_string_to_unsigned(
            node->text + (g_str_has_prefix(node->text, "0o") ? 2 : 0),
            node->text[0] == '0' ? 8 : 10, 0, 07777, &mode, NULL)) {
        compose_tree_expect(compose, node, "a mode such as 0440");
    }
    g_string_append_printf(options, ",mode=%o", (unsigned)mode);
}

/* @given has options of mount(8). @mount may be a map with further ones. */
static void
add_tmpfs(ComposeService *service, const YamlNode *mount, const char *target,
          const char *given)
{
    Compose *compose = service->compose;
    g_auto(GStrv) words = g_strsplit(given, ",", -1);
    GString *options = g_string_new(is_written(mount) ? ",tmpfs" : ",tmpfs,ro");

    if (!g_strv_contains((const char *const *)words, "exec")) {
        g_string_append(options, ",noexec");
    }
    for (char **word = words; *word != NULL; word++) {
        if (g_str_has_prefix(*word, "size=")) {
            append_size(compose, options, mount, *word + strlen("size="));
        } else if (g_regex_match_simple("^(ro$|(mode|uid|gid)=)", *word, 0,
                                        0)) {
            g_string_append_printf(options, ",%s", *word);
        } else if (g_str_has_prefix(*word, "nr_")) {
            compose_keys_note(compose, "nr_blocks and nr_inodes of a tmpfs");
        }
    }
    append_size(compose, options, mount,
                compose_tree_text(mount, "tmpfs.size"));
    append_mode(compose, options, compose_tree_get(mount, "tmpfs.mode"));
    add_mount(service, mount, target, options);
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

/* Returns true if @path is missing, or is a folder without files of the user.
 * Git can keep a folder only with a file such as .gitkeep. */
static bool
is_empty(const char *path)
{
    static const char *const idle[] = {"", "/.gitkeep", "/.gitignore",
                                       "/.keep"};
    const MountIndex *table = bind_index_get(path, false)->table;
    size_t count = table->count;

    for (size_t i = 0; i < G_N_ELEMENTS(idle); i++) {
        count -= mount_index_find(table, idle[i]) != NULL;
    }
    return table->count == 0 ||
           (count == 0 && !g_str_has_suffix(path, "/.git") &&
            g_file_test(path, G_FILE_TEST_IS_DIR));
}

/* Adds a volume or a bind mount. @source has its first files, or is NULL. */
static void
add_volume(ComposeService *service, const YamlNode *mount, const char *source)
{
    Compose *compose = service->compose;
    const char *shared = compose_tree_text(mount, "shared");
    bool is_bind = is_type(mount, "bind") && !compose_tree_get(mount, "named");
    GString *options = g_string_new(is_written(mount) ? "" : ",ro");

    if (is_bind || source != NULL) {
        g_string_append(options, ",bind");
    }
    if ((shared || !source) &&
        compose_tree_flag(mount, "volume.nocopy", is_bind)) {
        g_string_append(options, ",nocopy");
    }
    if (shared != NULL && is_written(mount) && !service->tests) {
        compose_keys_note(
            compose,
            compose_tree_printf(compose, "disk faults in %s (a shared mount)",
                                mount->key));
    }
    if (shared != NULL) {
        g_string_append_printf(options, ",volume=%s", shared);
    }
    if (source != NULL) {
        add_file(
            service, is_written(mount) && !shared ? "copy" : "share", mount,
            shared ? compose_tree_printf(compose, "@%s", shared) : mount->key,
            source);
    } else if (shared == NULL) {
        add_folder(service, mount, mount->key);
    }
    add_mount(service, mount, mount->key, options);
}

static void
add_bind(ComposeService *service, const YamlNode *mount)
{
    Compose *compose = service->compose;
    const char *whole = compose_tree_text(mount, "storage");

    if (g_regex_match_simple("^/(etc/(localtime|timezone)|dev/u?random)$",
                             whole, G_REGEX_RAW, 0)) {
        compose_keys_note(compose, compose_tree_printf(
                                       compose, "the bind mount of %s", whole));
    } else if (strcmp(whole, "/dev/shm") == 0) {
        add_tmpfs(service, mount, mount->key, "exec,mode=1777");
    } else if (strcmp(whole, "/dev/null") == 0) {
        compose_tree_put(compose,
                         compose_service_part(service, "texts", YAML_KIND_MAP),
                         mount->key, compose_tree_scalar(compose, mount, ""));
    } else if (g_regex_match_simple("^/(|(dev|proc|sys)(/.*)?|.*\\.sock)$",
                                    whole, G_REGEX_RAW, 0)) {
        compose_tree_fail(service->compose, mount,
                          "services.%s.volumes cannot be honoured: %s belongs "
                          "to this machine, which a service cannot reach",
                          service->node->key, whole);
    } else {
        const char *source = compose_tree_text(mount, "source");

        if (is_empty(whole) && access(whole, R_OK) != 0 && errno == EACCES) {
            compose_keys_note(
                compose,
                compose_tree_printf(
                    compose, "the files in %s (no permission to read them)",
                    source));
        }
        add_volume(service, mount, is_empty(whole) ? NULL : source);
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

/* Compose ignores these keys for a config or secret from a file. */
static void
add_owner(ComposeService *service, const YamlNode *item, const char *target)
{
    GString *options = g_string_new(",literal");

    COMPOSE_EACH (value, item) {
        if (value->text != NULL && (strcmp(value->key, "uid") == 0 ||
                                    strcmp(value->key, "gid") == 0)) {
            g_string_append_printf(options, ",%s=%s", value->key, value->text);
        }
    }
    append_mode(service->compose, options, compose_tree_get(item, "mode"));
    add_mount(service, item, target, options);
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

        if (!g_str_has_prefix(target, folder)) {
            YamlNode *all =
                compose_service_part(service, "variables", YAML_KIND_MAP);

            compose_tree_set(
                compose, all, SCENARIO_SECRETS_PATHS,
                compose_tree_printf(
                    compose, "%s:%s", target,
                    compose_tree_text(all, SCENARIO_SECRETS_PATHS) ?: ""));
        }
        if (file != NULL) {
            add_file(service, "share", item, target, file);
            add_mount(service, item, target, g_string_new(",ro,bind"));
        } else if (text != NULL) {
            compose_tree_put(
                compose, compose_service_part(service, "texts", YAML_KIND_MAP),
                target, compose_tree_scalar(compose, item, text));
            add_owner(service, item, target);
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
    const YamlNode *node = service->node,
                   *mounts = compose_storage_mounts(service);
    const YamlNode *shm = compose_tree_get(node, "shm_size");

    if (compose_tree_flag(node, "read_only", false)) {
        add_mount(service, node, "/", g_string_new(",ro"));
    }
    if (compose_tree_get(service->group, "image") != NULL &&
        compose_tree_named(mounts, "/dev/shm") == NULL) {
        add_tmpfs(service, shm ?: compose_tree_scalar(compose, node, ""),
                  "/dev/shm",
                  g_strcmp0(compose_tree_text(node, "ipc"), "host") == 0
                      ? "exec"
                      : compose_tree_printf(compose, "size=%s",
                                            shm ? shm->text : "64m"));
    }
    COMPOSE_EACH (mount, mounts) {
        if (compose_tree_get(mount, "named") != NULL) {
            definition_of(service, "volumes", compose_tree_get(mount, "named"));
        }
        if (is_type(mount, "bind")) {
            add_bind(service, mount);
        } else if (is_type(mount, "volume") ||
                   compose_tree_get(mount, "shared") != NULL) {
            add_volume(service, mount, NULL);
        } else if (is_type(mount, "tmpfs")) {
            add_tmpfs(service, mount, mount->key,
                      compose_tree_text(mount, "options") ?: "");
        } else {
            compose_tree_expect(compose, compose_tree_get(mount, "type"),
                                "bind, volume or tmpfs");
        }
    }
    COMPOSE_EACH (item, compose_tree_get(node, "tmpfs")) {
        g_autofree char *path = g_strndup(item->text, strcspn(item->text, ":"));

        add_tmpfs(service, item, target_of(compose, path, "/"),
                  (strchr(item->text, ':') ?: ":") + 1);
    }
    add_texts(service, "configs", "/");
    add_texts(service, "secrets", "/run/secrets");
}

bool
compose_mounts_persist(const ComposeService *service)
{
    COMPOSE_EACH (mount, compose_storage_mounts(service)) {
        if (!is_type(mount, "tmpfs") && is_written(mount) &&
            compose_tree_get(mount, "named") != NULL) {
            return true;
        }
    }
    return false;
}

static bool
is_code(const ComposeService *service, const char *target)
{
    const YamlNode *group = service->group;
    const Image *image =
        image_get(compose_tree_text(group, "image") ?: "", NULL);
    const char *home = compose_tree_text(group, "workdir")
                           ?: (image != NULL ? image->workdir : target);
    const char *name = strrchr(target, '/') + 1;
    g_autofree char *inner = g_build_filename("/", home, "/", NULL);
    g_autofree char *outer = g_strconcat(target, "/", NULL);
    bool found = g_str_has_prefix(inner, outer) ||
                 (inner[1] != '\0' && g_str_has_prefix(outer, inner));

    COMPOSE_EACH (variable, compose_tree_get(group, "variables")) {
        found |= g_str_has_suffix(variable->key, "PATH") &&
                 strstr(variable->text ?: "", target) != NULL;
    }
    for (unsigned i = 0; i < 2; i++) {
        const YamlNode *own =
            compose_tree_get(group, i ? "command" : "entrypoint");
        g_autofree char *usual =
            own || !image
                ? NULL
                : g_strjoinv(" ", i ? image->command : image->entrypoint);
        const char *text = usual ?: compose_tree_text(own, "");

        found |= strstr(text ?: "", name) != NULL;
        COMPOSE_EACH (word, own) {
            found |= strstr(word->text ?: "", name) != NULL;
        }
    }
    return found;
}

bool
compose_mounts_have_code(const ComposeService *service)
{
    COMPOSE_EACH (mount, compose_tree_get(service->group, "mounts")) {
        if (g_regex_match_simple("^(ro,)?bind", mount->text, G_REGEX_RAW, 0) &&
            !g_regex_match_simple("\\.(ya?ml|json|toml|ini|conf|cfg|xml)$",
                                  mount->key, G_REGEX_RAW, 0) &&
            is_code(service, mount->key)) {
            return true;
        }
    }
    return false;
}
