/* SPDX-License-Identifier: Apache-2.0 */
/* Mounts whose files overlap become parts of one shared volume, which is the
 * outermost of them. */
#include "sim/linux/compose/compose_storage.h"

#include <string.h>

#include "sim/linux/compose/compose_keys.h"
#include "sim/linux/compose/compose_keys.h"
#include "sim/linux/image/image.h"
#include "sim/scenario/scenario_mounts.h"

#define DEPTH_MAX 8u /* of volumes_from */

static const char *
text(const YamlNode *node, const char *key)
{
    return compose_tree_text(node, key) ?: "";
}

static const char *
absolute(Compose *compose, const char *path, const char *folder)
{
    return compose_tree_keep(compose, g_canonicalize_filename(path, folder));
}

const char *
compose_storage_host_path(Compose *compose, const char *path)
{
    return absolute(compose, compose_tree_path(compose, compose->folder, path),
                    NULL);
}

/* Returns the service that an item of volumes_from names, or NULL. */
static const YamlNode *
lender_of(const ComposeService *service, const YamlNode *item)
{
    g_autofree char *name = g_strndup(item->text, strcspn(item->text, ":"));

    return compose_tree_named(service->services, name)
               ?: compose_tree_named(
                      compose_tree_get(service->project->root, "services"),
                      name);
}

static bool
lends(const ComposeService *service, const YamlNode *node)
{
    COMPOSE_EACH (other, service->services) {
        COMPOSE_EACH (item, compose_tree_get(other, "volumes_from")) {
            const YamlNode *lender = lender_of(service, item);

            if (lender != NULL && strcmp(lender->key, node->key) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Adds the further keys to a @mount of the service @node. */
static void
resolve(const ComposeService *service, const YamlNode *node, YamlNode *mount)
{
    Compose *compose = service->compose;
    const char *type = compose_tree_text(mount, "type") ?: "volume";
    const char *source = text(mount, "source"), *storage = NULL;
    const char *inner = absolute(compose, text(mount, "volume.subpath"), "/");
    const YamlNode *volume = compose_tree_named(
        compose_tree_get(service->project->root, "volumes"), source);

    inner += inner[1] == '\0';
    if (strcmp(type, "volume") == 0 && *source != '\0') {
        const char *options = text(volume, "driver_opts.o");

        compose_tree_put(compose, mount, "named",
                         compose_tree_get(mount, "source"));
        storage = compose_tree_printf(
            compose, "%s%s", compose_tree_text(volume, "name") ?: source,
            inner);
        if (g_regex_match_simple("(^|,)r?bind(,|$)", options, 0, 0)) {
            type = "bind";
            source = compose_tree_printf(
                compose, "%s%s", text(volume, "driver_opts.device"), inner);
            compose_tree_set(compose, mount, "source", source);
        } else if (strcmp(text(volume, "driver_opts.type"), "tmpfs") == 0) {
            type = "tmpfs";
            compose_tree_set(
                compose, mount, "options",
                compose_tree_printf(compose, "exec,mode=1777,%s", options));
        } else if (compose_tree_get(volume, "driver_opts") != NULL) {
            compose_keys_note(compose, "volumes.driver_opts");
        }
    } else if (strcmp(type, "volume") == 0 && lends(service, node)) {
        storage = g_strdelimit(
            compose_tree_printf(compose, "%s%s", node->key, mount->key), "/,",
            '+');
    }
    compose_tree_set(compose, mount, "type", type);
    compose_tree_set(compose, mount, "storage",
                     strcmp(type, "bind") == 0
                         ? compose_storage_host_path(compose, source)
                         : storage);
}

/* volumes_from also takes the volumes that only the image declares. If the
 * image is missing, the run reports that. */
static void
add_image_volumes(const ComposeService *service, const YamlNode *node,
                  YamlNode *mounts)
{
    Compose *compose = service->compose;
    const Image *image =
        image_get(text(compose_service_image(service, node), ""), NULL);

    for (char **at = image ? image->volumes : NULL; at && *at; at++) {
        const char *target = absolute(compose, *at, "/");

        if (compose_tree_named(mounts, target) == NULL) {
            resolve(service, node,
                    compose_tree_put(
                        compose, mounts, target,
                        compose_tree_new(compose, node, YAML_KIND_MAP)));
        }
    }
}

/* Of several mounts with one target, the last counts. */
static YamlNode *
mounts_of(const ComposeService *service, const YamlNode *node, unsigned depth)
{
    Compose *compose = service->compose;
    YamlNode *mounts = compose_tree_new(compose, node, YAML_KIND_MAP);

    COMPOSE_EACH (item, compose_tree_get(node, "volumes_from")) {
        const YamlNode *lender = lender_of(service, item);

        if (lender == NULL || depth == DEPTH_MAX || compose->error != NULL) {
            compose_tree_fail(
                compose, item,
                "services.%s.volumes_from: found \"%.60s\", expected another "
                "service of the project, and no cycle",
                node->key, item->text);
            break;
        }
        COMPOSE_EACH (lent, mounts_of(service, lender, depth + 1)) {
            YamlNode *mount =
                *text(lent, "storage") != '\0'
                    ? compose_tree_put(compose, mounts, lent->key, lent)
                    : NULL;

            if (mount != NULL && g_str_has_suffix(item->text, ":ro")) {
                compose_tree_set(compose, mount, "read_only", "true");
            }
        }
    }
    COMPOSE_EACH (item, compose_tree_get(node, "volumes")) {
        resolve(service, node,
                compose_tree_put(compose, mounts,
                                 absolute(compose, text(item, "target"), "/"),
                                 item));
    }
    if (lends(service, node)) {
        add_image_volumes(service, node, mounts);
    }
    return mounts;
}

/* Returns true if @inner has files of @outer, and separate copies of them could
 * differ. @together: both mounts belong to one container. */
static bool
overlaps(const YamlNode *inner, const YamlNode *outer, bool together)
{
    const char *rest =
        mount_path_below(text(inner, "storage"), text(outer, "storage"));

    if (rest == NULL ||
        (together &&
         g_strcmp0(mount_path_below(inner->key, outer->key), rest) == 0)) {
        return false;
    }
    return *text(outer, "storage") != '/' ||
           !compose_tree_flag(inner, "read_only", false) ||
           !compose_tree_flag(outer, "read_only", false);
}

/* Returns true if @mount has the data of a ready-made server, which others only
 * enclose with the project's folder. On its own disk it can lose power. */
static bool
is_enclosed_data(const ComposeService *service, const YamlNode *all,
                 const YamlNode *mount)
{
    const char *storage = text(mount, "storage");
    unsigned users = 0;

    COMPOSE_EACH (mounts, all) {
        const YamlNode *node =
            compose_tree_named(service->services, mounts->key);

        COMPOSE_EACH (other, mounts) {
            if (mount_path_below(text(other, "storage"), storage)) {
                users += compose_service_count(service->compose, node) +
                         (compose_tree_get(node, "build") != NULL);
            }
        }
    }
    return users == 1 && *storage == '/' && !service->tests &&
           !compose_tree_flag(mount, "read_only", false) &&
           g_regex_match_simple(
               "^/(var/lib|data|bitnami)(/|$)|^/usr/share/\\w+/data$",
               mount->key, G_REGEX_RAW, 0);
}

/* @all has the mounts of each service that has replicas. */
static const char *
shared_name(const ComposeService *service, const YamlNode *all,
            const YamlNode *mount)
{
    const char *storage = text(mount, "storage"), *rest = NULL;
    /* A volume copies a file only when it is written. It has no power loss,
     * which the tests do not get anyway. */
    bool shared = service->tests && service->tests_command && *storage == '/' &&
                  !compose_tree_flag(mount, "read_only", false),
         single = compose_service_count(service->compose, service->node) == 1;
    unsigned number = 0, outermost = 0;

    COMPOSE_EACH (mounts, *storage != '\0' ? all : NULL) {
        bool together = single && strcmp(mounts->key, service->node->key) == 0;

        COMPOSE_EACH (other, mounts) {
            const char *below =
                mount_path_below(storage, text(other, "storage"));

            if (*text(other, "storage") == '\0') {
                continue;
            }
            number++;
            shared |= overlaps(mount, other, together) ||
                      overlaps(other, mount, together);
            if (below != NULL && (rest == NULL || below < rest)) {
                rest = below;
                outermost = number;
            }
        }
    }
    if (shared && is_enclosed_data(service, all, mount)) {
        compose_keys_note(service->compose,
                          compose_tree_printf(service->compose,
                                              "sharing of %s's folder %s",
                                              service->node->key, mount->key));
        return NULL;
    }
    return !shared ? NULL
           : *storage != '/'
               ? storage
               : compose_tree_printf(service->compose, "bind+%u%s", outermost,
                                     rest ?: "");
}

const YamlNode *
compose_storage_mounts(const ComposeService *service)
{
    Compose *compose = service->compose;
    YamlNode *all = compose_tree_new(compose, service->node, YAML_KIND_MAP);
    YamlNode *mounts = mounts_of(service, service->node, 0);

    COMPOSE_EACH (node, mounts->count > 0 ? service->services : NULL) {
        if (compose_service_count(compose, node) > 0) {
            compose_tree_put(compose, all, node->key,
                             mounts_of(service, node, 0));
        }
    }
    for (unsigned i = 0; i < mounts->count; i++) {
        compose_tree_set(compose, mounts->items[i], "shared",
                         shared_name(service, all, mounts->items[i]));
    }
    return mounts;
}
