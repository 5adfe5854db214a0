/* SPDX-License-Identifier: Apache-2.0 */
/* A mark has a variable, one byte of its hash, a line of its value, and the
 * form of that line. So a file gets the same bytes back, and the same hash. */
#include <sys/stat.h>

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

bool
run_secrets_allow(const RunOptions *options, GError **error)
{
    bool good = scenario_secrets_declared == NULL ||
                !(options->trace_binary || options->trace_perfetto ||
                  options->capture_pcap || options->capture_pcapng);

    if (!good) {
        g_set_error(error, RUN_ERROR, 0,
                    "a binary trace or a capture would hold the scenario's "
                    "secrets; use --trace text");
    }
    return good;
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

/* A replay needs the files that are not @is_output as they are. */
static bool
hide_below(const char *path, bool is_output, GError **error)
{
    struct stat status;
    mode_t mode = lstat(path, &status) == 0 ? status.st_mode : 0;
    g_autoptr(GDir) folder = S_ISDIR(mode) ? g_dir_open(path, 0, NULL) : NULL;
    g_autofree char *bytes = NULL;
    gsize size = 0;
    bool good =
        !S_ISREG(mode) || g_file_get_contents(path, &bytes, &size, error);
    bool changed = false;

    for (const char *name;
         good && folder && (name = g_dir_read_name(folder));) {
        g_autofree char *below = g_build_filename(path, name, NULL);

        good = hide_below(below, is_output, error);
    }
    if (bytes != NULL && is_output && strlen(bytes) == size) {
        g_autofree char *old = bytes;

        bytes = mask_text(g_strdup(old));
        size = strlen(bytes);
        changed = strcmp(bytes, old) != 0;
    }
    for (char **one = scenario_secrets_declared; bytes && *one; one++) {
        const char *value = strchr(*one, '=') + 1;
        size_t length = strlen(value);

        for (char *at = bytes;
             length > 0 &&
             (at = memmem(at, size - (size_t)(at - bytes), value, length));) {
            memset(at, '*', length);
            changed = true;
        }
    }
    if (changed && !is_output) {
        g_printerr("seedbed: warning: the run folder holds a secret, because "
                   "the run needs the file %s\n",
                   strrchr(path, '/') + 1);
    }
    return good && (!changed || !is_output ||
                    g_file_set_contents_full(path, bytes, (gssize)size,
                                             G_FILE_SET_CONTENTS_CONSISTENT,
                                             (int)(mode & 0777), error));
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

        good = hide_below(path, names_output(name), error);
    }
    return good;
}
