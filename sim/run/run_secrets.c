/* SPDX-License-Identifier: Apache-2.0 */
/* A mark has a variable, one byte of its hash, a line of its value, and the
 * form of that line. So a file gets the same bytes back, and the same hash. */
#include <sys/stat.h>

#include "sim/run/run_archive.h"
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

void
run_secrets_restore(const char *path, char **env, GString *missing)
{
    struct stat status;
    mode_t mode = lstat(path, &status) == 0 ? status.st_mode : 0;
    g_autoptr(GDir) folder = S_ISDIR(mode) ? g_dir_open(path, 0, NULL) : NULL;
    g_autofree char *old = NULL;
    gsize size;

    for (const char *name; folder && (name = g_dir_read_name(folder));) {
        g_autofree char *below = g_build_filename(path, name, NULL);

        run_secrets_restore(below, env, missing);
    }
    if (S_ISREG(mode) && g_file_get_contents(path, &old, &size, NULL) &&
        strlen(old) == size && strstr(old, MARK) != NULL) {
        g_autoptr(GString) text = g_string_new(old);
        g_auto(GStrv) parts = g_regex_split_simple(MARKS, old, G_REGEX_RAW, 0);

        for (char **at = parts; at[0] && at[1]; at += 3) {
            g_autofree char *own = g_strdup(g_environ_getenv(env, at[2]) ?: "");
            g_autofree char *word = g_strconcat(" ", at[2], " ", NULL);

            if (strstr(text->str, at[1]) && !strstr(missing->str, word) &&
                !swap(text, at[2], g_strstrip(own), true)) {
                g_string_append(missing, word + 1);
            }
        }
        (void)g_file_set_contents_full(path, text->str, -1,
                                       G_FILE_SET_CONTENTS_CONSISTENT,
                                       (int)(mode & 0777), NULL);
    }
}
