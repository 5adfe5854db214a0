/* SPDX-License-Identifier: Apache-2.0 */
/* Every kernel gets the same list of the first files of shared volumes. */
#include "sim/protocols/commands/command_mounts.h"

#include <string.h>

#include "sim/protocols/commands/command_image.h"
#include "sim/protocols/commands/kernel_settings.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_mounts.h"
#include "sim/scenario/scenario_waits.h"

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

bool
command_mounts_takes(const ScenarioCommand *command, const char *item)
{
    g_autoptr(GArray) mounts =
        scenario_mounts_parse(*item == '@' ? command->mounts : NULL, NULL);
    g_autofree char *name = g_strndup(item + 1, strcspn(item + 1, "/\n"));

    for (unsigned i = 0; i < mounts->len; i++) {
        if (g_strcmp0(g_array_index(mounts, ScenarioMount, i).volume, name) ==
            0) {
            return true;
        }
    }
    return false;
}

/* A folder comes before what is in it. */
static void
add_host_files(GPtrArray *settings, const Scenario *scenario,
               GPtrArray *volumes)
{
    g_autoptr(GSList) files = NULL;
    const ScenarioCommand *command;

    for (unsigned i = 0; (command = scenario_command_at(scenario, i)); i++) {
        for (char **at = command->share; at != NULL && *at != NULL; at++) {
            if (command_mounts_takes(command, *at) &&
                !g_slist_find_custom(files, *at + 1, (GCompareFunc)strcmp)) {
                files =
                    g_slist_insert_sorted(files, *at + 1, (GCompareFunc)strcmp);
            }
        }
    }
    for (const GSList *at = files; at != NULL; at = at->next) {
        kernel_settings_volume_file(settings, "%u %s\n",
                                    number_of(volumes, at->data),
                                    (char *)at->data);
    }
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
                                        one->inner, image->folder, one->path);
        }
    }
}

/* Adds a mount for each path of @items that an outer mount would hide or make
 * read-only. */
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

            if (scenario_mounts_below(path, one->path) != NULL &&
                (outer == NULL || strlen(one->path) > strlen(outer->path))) {
                outer = one;
            }
        }
        if (outer != NULL && (outer->flags & ~(unsigned)MOUNT_NO_COPY) != 0 &&
            strcmp(outer->path, path) != 0 &&
            !command_mounts_takes(command, *items)) {
            ScenarioMount own = {g_steal_pointer(&path), .mode = MOUNT_UNSET,
                                 .user = MOUNT_UNSET, .group = MOUNT_UNSET};

            g_array_append_val(mounts, own);
        }
    }
}

static int
by_path(const void *left, const void *right)
{
    return strcmp(((const ScenarioMount *)left)->path,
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
    add_host_files(settings, scenario, volumes);
    for (unsigned i = 0; volumes->len > 0 && i < scenario->host_group_count;
         i++) {
        add_image_files(settings, scenario, volumes, &scenario->hosts[i], done);
    }
}
