/* SPDX-License-Identifier: Apache-2.0 */
/* A mark has a variable, one byte of its hash, a line of its value, and the
 * form of that line. So a file gets the same bytes back, and the same hash. */
#include <sys/stat.h>
#include <unistd.h>
#include <utime.h>

#include "sim/run/capsule.h"
#include "sim/run/run_archive.h"
#include "sim/run/run_host_files.h"
#include "sim/run/stored_code.h"
#include "sim/scenario/scenario_input.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/util/mask.h"

#define MARK  "{*secret/"
#define MARKS "(\\{\\*secret/(\\w+)/\\d+\\.\\d+})"
#define FORMS 5u /* escaped 0 to 3 times, or as in the kind of a failure */

/* Replaces the forms of @value in @text by marks, or @back. */
static bool
swap(GString *text, const char *name, const char *value, bool back)
{
    g_auto(GStrv) lines = g_strsplit(value, "\n", -1);
    unsigned count = 0, sum = g_str_hash(value) % 251;

    for (unsigned i = 0; lines[i / FORMS] != NULL; i++) {
        g_autoptr(GString) form = g_string_new(g_strstrip(lines[i / FORMS]));
        g_autofree char *mark = g_strdup_printf(MARK "%s/%u.%u}", name, sum, i);

        for (unsigned k = 0; k < i % FORMS % 4; k++) {
            g_string_replace(form, "\\", "\\\\", 0);
            g_string_replace(form, "\"", "\\\"", 0);
        }
        g_strdelimit(form->str, i % FORMS == 4 ? G_CSET_DIGITS : "", '#');
        while (i % FORMS == 4 && g_string_replace(form, "##", "#", 0) > 0) {
        }
        count +=
            form->len > 5 && g_string_replace(text, back ? mark : form->str,
                                              back ? form->str : mark, 0);
    }
    return count > 0;
}

GBytes *
run_secrets_take(GBytes *bytes, bool replace, bool is_output)
{
    g_autoptr(GBytes) old = bytes;
    gsize size;
    const char *data = g_bytes_get_data(old, &size) ?: "";
    bool is_text = memchr(data, '\0', size) == NULL;
    GString *text = g_string_new_len(data, is_text ? (gssize)size : 0);
    char *own;

    for (const GSList *at = scenario_secrets; at != NULL; at = at->next) {
        ScenarioSecret *one = at->data;

        if (is_text && !one->is_common) {
            one->places |= swap(text, one->name, one->value, false);
        } else if (memmem(data, size, one->value, strlen(one->value))) {
            one->places |= SECRET_STAYS;
        }
    }
    own = g_string_free(text, !replace || !is_text);
    own = own != NULL && is_output ? mask_text(own) : own;
    return own != NULL ? g_bytes_new_take(own, strlen(own)) : g_bytes_ref(old);
}

/* Calls @change for each file at or below @path, and stores the text if that
 * returns true. On an error, returns false and sets @error. */
static bool
rewrite(const char *path,
        bool (*change)(GString *text, const char *path, void *user), void *user,
        GError **error)
{
    struct stat status;
    mode_t mode = lstat(path, &status) == 0 ? status.st_mode : 0;
    g_autoptr(GDir) folder = S_ISDIR(mode) ? g_dir_open(path, 0, NULL) : NULL;
    g_autofree char *old = NULL;
    gsize size = 0;
    bool good = !S_ISREG(mode) || g_file_get_contents(path, &old, &size, error);
    g_autoptr(GString) text = g_string_new_len(old, (gssize)size);

    for (const char *name; folder && (name = g_dir_read_name(folder));) {
        g_autofree char *below = g_build_filename(path, name, NULL);

        good = rewrite(below, change, user, good ? error : NULL) && good;
    }
    if (good && old != NULL && change(text, path, user)) {
        good = g_file_set_contents_full(path, text->str, (gssize)text->len,
                                        G_FILE_SET_CONTENTS_CONSISTENT,
                                        (int)(mode & 0777), error);
        /* A newer file of an image would count as damaged. */
        (void)utime(path, &(struct utimbuf){status.st_atime, status.st_mtime});
    }
    return good;
}

static bool
restore(GString *text, G_GNUC_UNUSED const char *path, void *user)
{
    bool has_marks = strlen(text->str) == text->len && strstr(text->str, MARK);
    g_auto(GStrv) parts =
        g_regex_split_simple(MARKS, has_marks ? text->str : "", G_REGEX_RAW, 0);
    GString *missing = user;

    for (char **at = parts; at[0] && at[1]; at += 3) {
        g_autofree char *own = g_strdup(g_environ_getenv(environ, at[2]) ?: "");
        g_autofree char *word = g_strconcat(" ", at[2], " ", NULL);

        if (strstr(text->str, at[1]) && !strstr(missing->str, word) &&
            !swap(text, at[2], g_strstrip(own), true)) {
            g_string_append(missing, word + 1);
        }
    }
    return has_marks;
}

void
run_secrets_restore(const char *path, GString *missing)
{
    (void)rewrite(path, restore, missing, NULL);
}

static bool
names_output(const char *name)
{
    return capsule_made(name) && !scenario_input_is_copy(name) &&
           !stored_code_is_part(name) &&
           !g_regex_match_simple("^(" HOST_FILES_FOLDER "|" HOST_FILES_CACHES
                                 "|" HOST_FILES_NAMES "|" HOST_FILES_LIST
                                 "|" CAPSULE_SOURCE ")$|\\.(yaml|dist)$",
                                 name, G_REGEX_RAW, 0);
}

/* Masks a file that is output. A replay needs the others as they are. */
static bool
hide(GString *text, const char *path, void *is_output)
{
    Slice bytes = slice_of(text->str, text->len);
    g_autofree char *copy = NULL;

    if (*(bool *)is_output) {
        bytes = strlen(text->str) == text->len ? mask_bytes(bytes, &copy)
                                               : mask_message(bytes, &copy);
        return copy != NULL && g_string_append_len(g_string_truncate(text, 0),
                                                   copy, (gssize)bytes.size);
    }
    for (char **one = scenario_secrets_declared; *one != NULL; one++) {
        const char *value = strchr(*one, '=') + 1;

        if (*value && memmem(bytes.data, bytes.size, value, strlen(value))) {
            g_printerr("seedbed: warning: the run folder holds a secret, "
                       "because the run needs the file %s\n",
                       strrchr(path, '/') + 1);
            break;
        }
    }
    return false;
}

bool
run_secrets_hide(const char *folder, GError **error)
{
    g_autoptr(GDir) entries =
        scenario_secrets_declared ? g_dir_open(folder, 0, error) : NULL;
    bool good = entries != NULL || scenario_secrets_declared == NULL;

    for (const char *name;
         good && entries && (name = g_dir_read_name(entries));) {
        g_autofree char *path = g_build_filename(folder, name, NULL);

        good = rewrite(path, hide, &(bool){names_output(name)}, error);
    }
    return good;
}
