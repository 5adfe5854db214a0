/* SPDX-License-Identifier: Apache-2.0 */
/* Every kernel gets the same list of the first files of shared volumes. */
#include "sim/linux/verdicts/command_mounts.h"

#include <string.h>

#include "sim/linux/util/bind_index.h"
#include "sim/linux/verdicts/command_image.h"
#include "sim/linux/verdicts/command_users.h"
#include "sim/linux/verdicts/kernel_settings.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_mounts.h"
#include "sim/scenario/scenario_waits.h"

unsigned
command_mounts_flags(const ScenarioCommand *command, const char *item)
{
    g_autoptr(GArray) mounts = scenario_mounts_parse(command->mounts, NULL);
    g_autofree char *path = g_strndup(item, strcspn(item, "\n"));
    g_autofree char *whole =
        g_canonicalize_filename(path, command_image_home(command));
    unsigned flags = 0;

    for (unsigned i = 0; i < mounts->len; i++) {
        const ScenarioMount *one = &g_array_index(mounts, ScenarioMount, i);

        if (one->volume == NULL
                ? strcmp(whole, one->path) == 0
                : *path == '@' && mount_path_below(path + 1, one->volume)) {
            flags |= one->flags;
        }
    }
    return flags;
}

/* Compares the paths in two first lines. Docker mounts in this order, which
 * matters if a path has a link. */
static int
by_depth(const void *left, const void *right)
{
    int deeper = 0;

    for (const char *at = left; *at != '\0' && *at != '\n'; at++) {
        deeper += *at == '/';
    }
    for (const char *at = right; *at != '\0' && *at != '\n'; at++) {
        deeper -= *at == '/';
    }
    return deeper ?: strcmp(left, right);
}

/* Returns the number of the volume whose name begins @inner. */
static unsigned
number_of(GPtrArray *volumes, const char *inner)
{
    g_autofree char *name = g_strndup(inner, strcspn(inner, "/\n"));
    unsigned number;
    bool found =
        g_ptr_array_find_with_equal_func(volumes, name, g_str_equal, &number);

    g_assert(found);
    return number;
}

/* Returns @path and the source of @item, as the setting "share" has them. */
static char *
with_source(const char *path, const char *item, unsigned flags)
{
    const char *source = (strchr(item, '\n') ?: "\n") + 1;

    return g_strjoin("\n", path, source,
                     (flags & MOUNT_BIND) && *source != '\0'
                         ? bind_index_get(source, false)->file
                         : NULL,
                     NULL);
}

/* Adds those @items to the sorted @shares that have all of the flags @needed,
 * and whose paths are still free. */
static GSList *
collect(GSList *shares, const ScenarioCommand *command, const char *home,
        char **items, unsigned needed)
{
    for (; items != NULL && *items != NULL; items++) {
        unsigned flags = command_mounts_flags(command, *items);
        g_autofree char *name = g_strndup(*items, strcspn(*items, "\n"));
        g_autofree char *path = g_canonicalize_filename(name, home);
        g_autofree char *start = g_strconcat(path, "\n", NULL);
        bool taken = strcmp(path, "/") == 0 ||
                     (flags & (needed | MOUNT_SHARED)) != needed;

        for (const GSList *at = shares; at != NULL; at = at->next) {
            taken |= g_str_has_prefix(at->data, start);
        }
        if (!taken) {
            shares = g_slist_insert_sorted(
                shares, with_source(path, *items, flags), by_depth);
        }
    }
    return shares;
}

/* To the kernel, a bind mount is a share, and so is a volume. A folder comes
 * before what is in it, but without an image plain shares keep their order. */
static void
add_own_files(GPtrArray *settings, const ScenarioCommand *command)
{
    const Image *image = command_image_of(command);
    const char *home = command_image_home(command);
    GSList *shares = collect(NULL, command, home, command->copy, MOUNT_BIND);

    shares = collect(shares, command, home, command->share,
                     image != NULL ? 0 : MOUNT_BIND);
    if (image != NULL) {
        shares = collect(shares, command, home, command->volumes, 0);
        shares = collect(shares, command, "/", image->volumes, 0);
    }
    for (const GSList *at = shares; at != NULL; at = at->next) {
        kernel_settings_share(settings, "%s", (char *)at->data);
    }
    g_slist_free_full(shares, g_free);
    for (char **at = command->share; !image && at != NULL && *at != NULL;
         at++) {
        if (!(command_mounts_flags(command, *at) &
              (MOUNT_SHARED | MOUNT_BIND))) {
            kernel_settings_share(settings, "%s%s",
                                  **at == '/' ? "" : COMMAND_USERS_HOME "/",
                                  *at);
        }
    }
    for (char **at = command->copy; at != NULL && *at != NULL; at++) {
        if (!(command_mounts_flags(command, *at) & MOUNT_BIND)) {
            kernel_settings_copy(settings, "%s", *at);
        }
    }
}

/* A folder comes before what is in it. */
static void
add_host_files(GPtrArray *settings, const Scenario *scenario,
               GPtrArray *volumes)
{
    GSList *files = NULL;
    const ScenarioCommand *command;

    for (unsigned i = 0; (command = scenario_command_at(scenario, i)); i++) {
        for (char **at = command->share; at != NULL && *at != NULL; at++) {
            unsigned flags = command_mounts_flags(command, *at);
            g_autofree char *line = g_strndup(*at + 1, strcspn(*at, "\n"));
            g_autofree char *file = with_source(line, *at, flags);

            if ((flags & MOUNT_SHARED) &&
                !g_slist_find_custom(files, file, (GCompareFunc)strcmp)) {
                files = g_slist_insert_sorted(files, g_steal_pointer(&file),
                                              (GCompareFunc)strcmp);
            }
        }
    }
    for (const GSList *at = files; at != NULL; at = at->next) {
        kernel_settings_volume_file(
            settings, "%u %s", number_of(volumes, at->data), (char *)at->data);
    }
    g_slist_free_full(files, g_free);
}

/* Compose creates all containers before it starts one, each after those that it
 * depends on. Each may fill a volume that is still empty. */
static void
add_image_files(GPtrArray *settings, const Scenario *scenario,
                GPtrArray *volumes, const NodeGroup *group, bool *done)
{
    const ScenarioCommand *command =
        scenario_command_of(scenario, group->first);
    const Image *image = command != NULL ? command_image_of(command) : NULL;
    g_autoptr(GArray) mounts =
        scenario_mounts_parse(image != NULL ? command->mounts : NULL, NULL);
    ScenarioWait wait;

    if (done[group - scenario->hosts]) {
        return;
    }
    done[group - scenario->hosts] = true;
    for (unsigned i = 0; scenario_waits_at(scenario, group, i, &wait); i++) {
        add_image_files(settings, scenario, volumes, wait.group, done);
    }
    for (unsigned i = 0; image != NULL && i < mounts->len; i++) {
        const ScenarioMount *one = &g_array_index(mounts, ScenarioMount, i);

        if (one->volume != NULL && !(one->flags & MOUNT_NO_COPY)) {
            kernel_settings_volume_file(settings, "%u %s\n%s\n%s",
                                        number_of(volumes, one->inner),
                                        one->inner, one->path, image->folder);
        }
    }
}

/* Adds a mount for each path of @items that an outer mount would hide or make
 * read-only. With Docker's rules, /proc/mounts also lists each volume. */
static void
uncover(GArray *mounts, const ScenarioCommand *command, char **items)
{
    for (; items != NULL && *items != NULL; items++) {
        g_autofree char *name = g_strndup(*items, strcspn(*items, "\n"));
        g_autofree char *path =
            g_canonicalize_filename(name, command_image_home(command));
        const ScenarioMount *outer = NULL;

        for (unsigned i = 0; i < mounts->len; i++) {
            const ScenarioMount *one = &g_array_index(mounts, ScenarioMount, i);

            if (mount_path_below(path, one->path) != NULL &&
                (outer == NULL || strlen(one->path) > strlen(outer->path))) {
                outer = one;
            }
        }
        if ((outer == NULL ? command->like_docker && !strchr(*items, '\n') &&
                                 path[1] != '\0'
                           : (outer->flags & ~(unsigned)MOUNT_NO_COPY) != 0 &&
                                 strcmp(outer->path, path) != 0) &&
            !(command_mounts_flags(command, *items) & MOUNT_SHARED)) {
            ScenarioMount own = {g_steal_pointer(&path), .mode = MOUNT_UNSET,
                                 .user = MOUNT_UNSET, .group = MOUNT_UNSET};

            g_array_append_val(mounts, own);
        }
    }
}

static int
by_path(const void *left, const void *right)
{
    return by_depth(((const ScenarioMount *)left)->path,
                    ((const ScenarioMount *)right)->path);
}

void
command_mounts_add(GPtrArray *settings, const Scenario *scenario,
                   const ScenarioCommand *command)
{
    g_autoptr(GArray) mounts = scenario_mounts_parse(command->mounts, NULL);
    g_autoptr(GPtrArray) volumes = scenario_mounts_volumes(scenario);
    g_autofree bool *done = g_new0(bool, scenario->host_group_count);
    const Image *image = command_image_of(command);

    uncover(mounts, command, command->volumes);
    uncover(mounts, command, image != NULL ? image->volumes : NULL);
    uncover(mounts, command, command->share);
    uncover(mounts, command, command->copy);
    uncover(mounts, command, command->texts);
    g_array_sort(mounts, by_path);
    for (unsigned i = 0; i < mounts->len; i++) {
        const ScenarioMount *one = &g_array_index(mounts, ScenarioMount, i);

        kernel_settings_mount(
            settings, "%u %u %u %u %" PRIu64 " %s\n%s", one->flags,
            (unsigned)one->mode, (unsigned)one->user, (unsigned)one->group,
            one->volume != NULL ? number_of(volumes, one->inner) : one->size,
            one->path, one->inner ?: "");
    }
    add_own_files(settings, command);
    add_host_files(settings, scenario, volumes);
    for (unsigned i = 0; volumes->len > 0 && i < scenario->host_group_count;
         i++) {
        add_image_files(settings, scenario, volumes, &scenario->hosts[i], done);
    }
}
