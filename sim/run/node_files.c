/* SPDX-License-Identifier: Apache-2.0 */
/* A visit runs tar in the node, while all else stands still. */
#include "sim/run/node_files.h"

#include "sim/protocols/commands/command_settings.h"
#include "sim/protocols/commands/command_users.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/untar.h"

#define TAR                                                                    \
    "cd / && exec /bin/tar -cf - --format=gnu --blocking-factor=128 "          \
    "--hard-dereference --warning=no-file-ignored --"

typedef struct Copy {
    Untar *untar;
    GString *problems;
} Copy;

/* Quotes all but the characters of a pattern. */
static void
append_pattern(GString *command, const char *pattern)
{
    g_autofree char *path =
        g_canonicalize_filename(pattern, COMMAND_USERS_HOME);
    const char *at = path + strspn(path, "/");

    g_string_append(command, *at == '\0' ? " ." : " ");
    for (; *at != '\0'; at++) {
        if (*at == '\n') {
            g_string_append(command, "'\n'");
        } else {
            g_string_append_printf(command, "%s%c",
                                   strchr("*?[]!-", *at) ? "" : "\\", *at);
        }
    }
}

static bool
on_output(void *user, int fd, Slice bytes, GError **error)
{
    Copy *copy = user;

    if (fd == 1) {
        return untar_add(copy->untar, bytes.data, bytes.size, error);
    }
    g_string_append_len(copy->problems, (const char *)bytes.data,
                        (gssize)bytes.size);
    return true;
}

int
node_files_copy(const Visit *where, char *const *patterns, const char *target,
                GString *problems, GError **error)
{
    g_autoptr(GString) command = g_string_new(TAR);
    g_autoptr(Untar) untar = untar_new(target, error);
    Visit visit = {where->world,
                   where->host,
                   where->at,
                   where->limit,
                   .alone = true,
                   .output = on_output,
                   .user = &(Copy){untar, problems}};
    int status;

    g_assert(patterns[0] != NULL);
    if (untar == NULL) {
        return RUN_INTERNAL;
    }
    for (; *patterns != NULL; patterns++) {
        append_pattern(command, *patterns);
    }
    visit.command = command->str;
    status = visit_run(&visit, error);
    g_string_replace(problems,
                     "/bin/tar: Exiting with failure status due to "
                     "previous errors\n",
                     "", 0);
    g_string_replace(problems, "/bin/tar: ", "/", 0);
    return status;
}

bool
node_files_keep(World *world, const Scenario *scenario, SimTime at,
                const char *folder, GError **error)
{
    for (NodeId id = 1; id <= command_settings_host_count(scenario); id++) {
        const ScenarioCommand *command = scenario_command_of(scenario, id);
        g_autoptr(GString) problems = g_string_new(NULL);
        g_autoptr(GError) wrong = NULL;
        g_autofree char *target = NULL, *list = NULL;

        if (command == NULL || command->keep == NULL || !command->keep[0]) {
            continue;
        }
        target = g_strdup_printf("%s/" NODE_FILES_FOLDER "/%c%u", folder,
                                 id <= scenario->node_count ? 'n' : 'c', id);
        list = g_strconcat(target, ".txt", NULL);
        node_files_copy(&(Visit){world, id, at, .limit = VISIT_LIMIT},
                        command->keep, target, problems, &wrong);
        if (wrong != NULL) {
            g_string_append_printf(problems, "%s\n", wrong->message);
        }
        if (problems->len > 0 &&
            !g_file_set_contents(list, problems->str, -1, error)) {
            return false;
        }
    }
    return true;
}
