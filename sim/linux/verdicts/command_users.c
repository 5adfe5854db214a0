/* SPDX-License-Identifier: Apache-2.0 */
/* Takes the accounts that packages have made from this machine. It reads only
 * files that every user can read, and leaves out people and passwords. */
#include "sim/linux/verdicts/command_users.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>

#include "sim/linux/kernel/mailbox.h"
#include "sim/linux/verdicts/kernel_settings.h"

/* The fields of passwd(5) and group(5). */
enum { NAME, PASSWORD, ID, GROUP, MEMBERS = GROUP, HOME = 5 };

static bool
is_id(const char *text)
{
    return g_ascii_string_to_unsigned(text, 10, 0, UINT32_MAX - 1, NULL, NULL);
}

static char **
read_lines(const char *path)
{
    g_autofree char *text = NULL;

    return g_strsplit(g_file_get_contents(path, &text, NULL, NULL) ? text : "",
                      "\n", -1);
}

/* Returns the row whose name or id is @key, or NULL. */
static char **
find(const GPtrArray *rows, const char *key)
{
    for (unsigned i = 0; i < rows->len; i++) {
        char **row = rows->pdata[i];

        if (strcmp(row[NAME], key) == 0 || strcmp(row[ID], key) == 0) {
            return row;
        }
    }
    return NULL;
}

/* Returns the lines @root and @node, and the system's accounts in @path, each
 * split into its fields. */
static GPtrArray *
read_table(const char *path, const char *root, const char *node)
{
    GPtrArray *rows =
        g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    g_auto(GStrv) lines = read_lines(path);

    g_ptr_array_add(rows, g_strsplit(root, ":", -1));
    g_ptr_array_add(rows, g_strsplit(node, ":", -1));
    for (char **line = lines; *line != NULL; line++) {
        g_auto(GStrv) row = g_strsplit(*line, ":", -1);
        guint64 id;

        if (g_strv_length(row) == g_strv_length(rows->pdata[0]) &&
            g_ascii_string_to_unsigned(row[ID], 10, 1, UINT16_MAX, &id, NULL) &&
            MAILBOX_IS_SYSTEM_ID(id) && find(rows, row[NAME]) == NULL) {
            g_ptr_array_add(rows, g_steal_pointer(&row));
        }
    }
    return rows;
}

/* Adds the lines of /etc/group, and the groups of which @user is a member. */
static void
add_groups(GPtrArray *settings, const GPtrArray *users, const GPtrArray *groups,
           char **user)
{
    for (unsigned i = 0; i < groups->len; i++) {
        char **row = groups->pdata[i];
        g_auto(GStrv) names = g_strsplit(row[MEMBERS], ",", -1);
        g_autoptr(GString) members = g_string_new(NULL);

        for (char **name = names; *name != NULL; name++) {
            char **member = find(users, *name);

            if (member == NULL || member == find(users, "node")) {
                continue;
            }
            g_string_append_printf(members, "%s%s", members->len > 0 ? "," : "",
                                   *name);
            if (member == user && strcmp(row[ID], user[GROUP]) != 0) {
                kernel_settings_user_group(settings, "%s", row[ID]);
            }
        }
        kernel_settings_group(settings, "%s:x:%s:%s", row[NAME], row[ID],
                              members->str);
    }
}

/* Adds the folders in /run that packages want at each boot: tmpfiles.d(5). */
static void
add_folders(GPtrArray *settings, const GPtrArray *users,
            const GPtrArray *groups)
{
    glob_t files = {0};

    glob("/usr/lib/tmpfiles.d/*.conf", 0, NULL, &files);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        g_auto(GStrv) lines = read_lines(files.gl_pathv[i]);

        for (char **line = lines; *line != NULL; line++) {
            char path[200], mode[8] = "-", user[40] = "-", group[40] = "-";

            if (sscanf(*line, " %*[dDvqQ!=-] %199s %7s %39s %39s", path, mode,
                       user, group) > 0 &&
                g_regex_match_simple("^(/var)?/run/(?!systemd|shm)"
                                     "\\w[\\w.-]*(/\\w[\\w.-]*)*/?$",
                                     path, G_REGEX_RAW, 0)) {
                kernel_settings_folder(
                    settings, "%u %s %s %s",
                    (unsigned)g_ascii_strtoull(mode + strspn(mode, "~:"), NULL,
                                               8)
                        ?: 0755,
                    (find(users, user) ?: find(users, "root"))[ID],
                    (find(groups, group) ?: find(groups, "root"))[ID], path);
            }
        }
    }
    globfree(&files);
}

/* Without @user, a machine has only the accounts of every Debian system. So its
 * runs do not depend on which other packages are installed. */
char *
command_users_add(GPtrArray *settings, const char *user, const char *home)
{
    g_autoptr(GPtrArray) users = read_table(
        user != NULL ? "/etc/passwd" : "/usr/share/base-passwd/passwd.master",
        "root:x:0:0:root:/root:/bin/sh",
        "node:x:1000:1000:node:" COMMAND_USERS_HOME ":/bin/sh");
    g_autoptr(GPtrArray) groups = read_table(
        user != NULL ? "/etc/group" : "/usr/share/base-passwd/group.master",
        "root:x:0:", "node:x:1000:");
    char **own = find(users, user ?: "node");

    if (user != NULL) {
        if (own == NULL && !is_id(user)) {
            return NULL;
        }
        kernel_settings_user(
            settings, g_ascii_strtoull(own != NULL ? own[ID] : user, NULL, 10));
        kernel_settings_user_group(settings, "%s",
                                   own != NULL ? own[GROUP] : user);
        add_folders(settings, users, groups);
    }
    if (own != NULL && home != NULL) { /* Java does not read HOME */
        g_free(own[HOME]);
        own[HOME] = g_strdup(home);
    }
    add_groups(settings, users, groups, own);
    for (unsigned i = 0; i < users->len; i++) {
        char **row = users->pdata[i];
        g_autofree char *rest = g_strjoinv(":", row + ID);

        kernel_settings_passwd(settings, "%s:x:%s", row[NAME], rest);
        kernel_settings_shadow(settings, "%s:*:::::::", row[NAME]);
    }
    return g_strdup(own != NULL ? own[NAME] : user);
}

/* Returns the rows of the file @name in @folder with at least @count fields. */
static GPtrArray *
read_image_table(const char *folder, const char *name, unsigned count)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    g_auto(GStrv) lines = read_lines(path);
    GPtrArray *rows =
        g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);

    for (char **line = lines; *line != NULL; line++) {
        g_auto(GStrv) row = g_strsplit(g_strchomp(*line), ":", -1);

        if (g_strv_length(row) >= count && is_id(row[ID])) {
            g_ptr_array_add(rows, g_steal_pointer(&row));
        }
    }
    return rows;
}

char *
command_users_add_of_image(GPtrArray *settings, const char *folder,
                           const char *value)
{
    g_autoptr(GPtrArray) users = read_image_table(folder, "passwd", HOME + 1);
    g_autoptr(GPtrArray) groups =
        read_image_table(folder, "group", MEMBERS + 1);
    g_autofree char *name = g_strndup(value, strcspn(value, ":"));
    const char *wanted = value + strlen(name) + (value[strlen(name)] == ':');
    const char *key = name[0] == '\0' || strcmp(name, "root") == 0 ? "0" : name;
    char **user = find(users, key), **group = find(groups, wanted);
    const char *user_id = user != NULL ? user[ID] : key;
    const char *group_id = wanted[0] == '\0'
                               ? (user != NULL ? user[GROUP] : "0")
                           : group != NULL ? group[ID]
                                           : wanted;

    if (!is_id(user_id) || !is_id(group_id)) {
        return NULL;
    }
    kernel_settings_user(settings, g_ascii_strtoull(user_id, NULL, 10));
    kernel_settings_user_group(settings, "%s", group_id);
    for (unsigned i = 0; user != NULL && wanted[0] == '\0' && i < groups->len;
         i++) {
        char **row = groups->pdata[i];
        g_auto(GStrv) members = g_strsplit(row[MEMBERS], ",", -1);

        if (g_strv_contains((const char *const *)members, user[NAME]) &&
            strcmp(row[ID], group_id) != 0) {
            kernel_settings_user_group(settings, "%s", row[ID]);
        }
    }
    return g_strdup(user != NULL && user[HOME][0] != '\0' ? user[HOME] : "/");
}

char *
command_users_ids(const char *folder, const char *value)
{
    g_autoptr(GPtrArray) ids = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *home = command_users_add_of_image(ids, folder, value);

    return home != NULL ? g_strjoin(" ", strchr(ids->pdata[0], '=') + 1,
                                    strchr(ids->pdata[1], '=') + 1, NULL)
                        : NULL;
}
