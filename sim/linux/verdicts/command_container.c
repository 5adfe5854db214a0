/* SPDX-License-Identifier: Apache-2.0 */
/* Users and groups are looked up in the image. */
#include "sim/linux/verdicts/command_container.h"

#include <signal.h>
#include <string.h>
#include <sys/resource.h>

#include "sim/linux/verdicts/command_image.h"
#include "sim/linux/verdicts/command_users.h"
#include "sim/linux/verdicts/kernel_settings.h"
#include "sim/scenario/scenario_container.h"

#define FILES_MAX 1048576u /* fs.nr_open */

static void
add_limits(GPtrArray *settings, const ScenarioCommand *command)
{
    /* Without CAP_SYS_RESOURCE, not even root can raise the hard limit. */
    if (command->like_docker) {
        kernel_settings_limit(settings, "%d 65536 %u", RLIMIT_NOFILE,
                              FILES_MAX);
    }
    for (char **at = command->limits.lines; at != NULL && *at != NULL; at++) {
        ScenarioLimit limit = scenario_container_limit(*at);
        uint64_t most =
            limit.resource == RLIMIT_NOFILE ? FILES_MAX : UINT64_MAX;

        g_assert(limit.resource >= 0);
        if (limit.resource == SCENARIO_CONTAINER_PIDS) {
            kernel_settings_pids(settings, limit.soft);
        } else {
            kernel_settings_limit(settings, "%d %" PRIu64 " %" PRIu64,
                                  limit.resource, MIN(limit.soft, most),
                                  MIN(limit.hard, most));
        }
    }
    for (char **at = command->sysctls.lines; at != NULL && *at != NULL; at++) {
        kernel_settings_sysctl(settings, "%s", *at);
    }
}

static bool
add_groups(GPtrArray *settings, const Image *image, const char *groups)
{
    g_auto(GStrv) names = g_strsplit(groups, " ", -1);

    for (char **name = names; *name != NULL; name++) {
        g_autofree char *user = g_strconcat("0:", *name, NULL);
        g_autofree char *ids = command_users_ids(image->folder, user);

        if (ids == NULL) {
            return false;
        }
        if (**name != '\0') {
            kernel_settings_user_group(settings, "%s", strchr(ids, ' ') + 1);
        }
    }
    return true;
}

static bool
add_hook(GPtrArray *settings, const Image *image, const ScenarioHook *hook,
         void (*add)(GPtrArray *, const char *, ...))
{
    g_autofree char *ids = image != NULL && hook->user != NULL
                               ? command_users_ids(image->folder, hook->user)
                               : g_strdup(" ");

    if (hook->command != NULL && ids != NULL) {
        add(settings, "%s %s", ids, hook->command);
    }
    return ids != NULL;
}

const char *
command_container_add(GPtrArray *settings, const ScenarioCommand *command)
{
    const Image *image = command_image_of(command);
    ScenarioPrivileges privileges = scenario_container_privileges(command);
    const char *signal = command->stop_signal
                             ?: image != NULL ? image->stop_signal
                                              : "";

    kernel_settings_stop_signal(settings,
                                scenario_container_signal(signal) ?: SIGTERM);
    kernel_settings_restart_max(settings, command->restart_max);
    kernel_settings_capabilities(settings, privileges.capabilities);
    if (privileges.no_new) {
        kernel_settings_no_new_privileges(settings);
    }
    if (command->stdin_open) {
        kernel_settings_stdin_open(settings);
    }
    add_limits(settings, command);
    if (image != NULL &&
        !add_groups(settings, image, command->user_groups ?: "")) {
        return "user_groups";
    }
    if (!add_hook(settings, image, &command->post_start,
                  kernel_settings_post_start)) {
        return "post_start.user";
    }
    return add_hook(settings, image, &command->pre_stop,
                    kernel_settings_pre_stop)
               ? NULL
               : "pre_stop.user";
}
