/* SPDX-License-Identifier: Apache-2.0 */
/* The options of a mount are written as those of mount(8). */
#include "sim/scenario/scenario_mounts.h"

#include <string.h>

#include "nodes/quantity.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_share.h"

static bool
read_option(ScenarioMount *mount, const char *option)
{
    static const struct {
        const char *name;
        unsigned flag;
    } flags[] = {{"tmpfs", MOUNT_TMPFS},    {"ro", MOUNT_READ_ONLY},
                 {"noexec", MOUNT_NO_EXEC}, {"nocopy", MOUNT_NO_COPY},
                 {"bind", MOUNT_BIND},      {"literal", MOUNT_LITERAL}};
    const char *value = (strchr(option, '=') ?: "=") + 1;

    for (size_t i = 0; i < G_N_ELEMENTS(flags); i++) {
        if (strcmp(option, flags[i].name) == 0) {
            mount->flags |= flags[i].flag;
            return true;
        }
    }
    if (g_str_has_prefix(option, "volume=")) {
        mount->flags |= MOUNT_SHARED;
        mount->volume = g_strndup(value, strcspn(value, "/"));
        mount->inner = g_strdup(value);
        return scenario_share_is_path(value, false);
    }
    if (g_str_has_prefix(option, "size=")) {
        return quantity_size(value, &mount->size, NULL);
    }
    if (g_str_has_prefix(option, "mode=")) {
        return g_ascii_string_to_unsigned(value, 8, 0, 07777, &mount->mode,
                                          NULL);
    }
    return (g_str_has_prefix(option, "uid=") ||
            g_str_has_prefix(option, "gid=")) &&
           g_ascii_string_to_unsigned(
               value, 10, 0, MOUNT_UNSET - 1,
               *option == 'u' ? &mount->user : &mount->group, NULL);
}

/* Returns NULL, or what was expected in place of a wrong mount. */
static const char *
read_mount(ScenarioMount *mount, const char *options)
{
    while (*(options += strspn(options, ", ")) != '\0') {
        g_autofree char *option = g_strndup(
            options,
            strcspn(options, g_str_has_prefix(options, "volume=") ? "" : ","));

        if (!read_option(mount, option) ||
            (mount->volume && strchr(mount->volume, ','))) {
            return "options such as tmpfs, size=64MiB, mode=1777, uid=0, "
                   "gid=0, ro, noexec, nocopy, bind, literal and, at the end, "
                   "volume=NAME/PATH";
        }
        options += strlen(option);
    }
    if (mount->path[0] != '/' ||
        (mount->path[1] == '\0' && mount->flags != MOUNT_READ_ONLY)) {
        return "an absolute path, and only ro for /";
    }
    if (mount->size != 0 && !(mount->flags & MOUNT_TMPFS)) {
        return "a size only with tmpfs";
    }
    return mount->volume != NULL &&
                   ((mount->flags & MOUNT_TMPFS) ||
                    (mount->mode & mount->user & mount->group) != MOUNT_UNSET)
               ? "a volume without tmpfs, mode, uid and gid"
               : NULL;
}

static void
clear(void *item)
{
    ScenarioMount *mount = item;

    g_free(mount->path);
    g_free(mount->volume);
    g_free(mount->inner);
}

GArray *
scenario_mounts_parse(char **items, char **problem)
{
    GArray *mounts = g_array_new(FALSE, FALSE, sizeof(ScenarioMount));

    g_array_set_clear_func(mounts, clear);
    for (; items != NULL && *items != NULL; items++) {
        size_t length = strcspn(*items, "\n");
        ScenarioMount mount = {g_strndup(*items, length), .mode = MOUNT_UNSET,
                               .user = MOUNT_UNSET, .group = MOUNT_UNSET};
        const char *expected = read_mount(&mount, *items + length + 1);

        if (expected != NULL && problem != NULL && *problem == NULL) {
            g_autofree char *shown = g_strescape(*items + length + 1, NULL);

            *problem = g_strdup_printf("found \"%.60s\" for %s, expected %s",
                                       shown, mount.path, expected);
        }
        g_array_append_val(mounts, mount);
    }
    return mounts;
}

GPtrArray *
scenario_mounts_volumes(const Scenario *scenario)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);
    const ScenarioCommand *command;

    for (unsigned i = 0; (command = scenario_command_at(scenario, i)); i++) {
        g_autoptr(GArray) mounts = scenario_mounts_parse(command->mounts, NULL);

        for (unsigned k = 0; k < mounts->len; k++) {
            const char *name = g_array_index(mounts, ScenarioMount, k).volume;

            if (name != NULL && !g_ptr_array_find_with_equal_func(
                                    names, name, g_str_equal, NULL)) {
                g_ptr_array_add(names, g_strdup(name));
            }
        }
    }
    return names;
}
