/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed pack`: writes an archive of a run, or of each failure of a sweep. */
#include <sys/stat.h>
#include <unistd.h>

#include "sim/cmd/command.h"
#include "sim/cmd/output_file.h"
#include "sim/nights/subfolders.h"
#include "sim/run/run_archive.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/sweep/database/results.h"
#include "sim/util/build_id.h"
#include "sim/util/git_ignore.h"
#include "sim/util/own_files.h"
#include "sim/util/whole_dir.h"

static gboolean no_secrets = TRUE;

static bool
may_write(const char *file, const char *folder)
{
    g_autofree char *whole = g_canonicalize_filename(file, NULL);
    g_autoptr(GMappedFile) old = g_file_test(file, G_FILE_TEST_IS_REGULAR)
                                     ? g_mapped_file_new(file, FALSE, NULL)
                                     : NULL;
    const char *bytes = old != NULL ? g_mapped_file_get_contents(old) : NULL;

    return !(g_str_has_prefix(whole, folder) && whole[strlen(folder)] == '/') &&
           (bytes == NULL || *bytes == '\x1f'); /* gzip begins so */
}

/* Names the secrets that have the bit @place, and clears it. */
static void
name_secrets(const char *file, unsigned place, const char *what)
{
    g_autoptr(GString) names = g_string_new(NULL);

    for (const GSList *at = scenario_secrets; at != NULL; at = at->next) {
        ScenarioSecret *one = at->data;

        if (one->places & place) {
            g_string_append_printf(names, " %s", one->name);
            one->places &= ~place;
        }
    }
    if (names->len > 0) {
        command_complain("pack", "%s %s:%s", file, what, names->str);
    }
}

/* The archive is @file, or else in the folder @into, or else beside @path. */
static bool
pack(const char *path, bool images, const char *file, const char *into)
{
    g_autoptr(GError) error = NULL;
    g_autoptr(RunFolder) folder = run_folder_read(path, &error);
    g_autofree char *whole = g_canonicalize_filename(path, NULL);
    g_autofree char *usual =
        g_strconcat(into ?: "", into ? strrchr(whole, '/') : whole,
                    RUN_ARCHIVE_SUFFIX, NULL);
    struct stat status;
    g_autofree char *earlier = NULL;
    bool history = false, good;

    file = file ?: usual;
    if (folder != NULL && !may_write(file, whole)) {
        command_complain("pack",
                         "--out: found %s, expected a new file or an archive, "
                         "outside the run folder",
                         file);
        return false;
    }
    if (folder != NULL) {
        scenario_secrets_mask_run(path);
        output_file_make_folder(file);
    }
    /* The earlier archive may be all that is left of another failure. */
    if (folder != NULL && file == usual &&
        g_file_test(file, G_FILE_TEST_IS_REGULAR)) {
        earlier = whole_dir_number(file, file);
    }
    good = folder != NULL && run_archive_write(folder, images, no_secrets, file,
                                               &history, &error);
    if (earlier != NULL &&
        (!good || build_id_file(earlier) == build_id_file(file))) {
        (void)(good ? unlink(earlier) : rename(earlier, file));
    } else if (earlier != NULL) {
        own_files_tell(earlier);
    }
    if (!good) {
        command_complain("pack", "%s", error->message);
        return false;
    }
    name_secrets(file, SECRET_IN_TEXT,
                 no_secrets ? "lacks the secrets that were guessed, but others "
                              "may stay; a replay needs the variables"
                            : "holds secrets");
    name_secrets(file, SECRET_STAYS,
                 "holds secrets that are common words or in binary files");
    for (char **at = scenario_secrets_declared; at && *at; at++) {
        if (no_secrets && strchr(*at, '=')[1] == '\0') {
            command_complain("pack",
                             "warning: %s was not searched for the secret "
                             "%.*s, because that variable is unset",
                             file, (int)strcspn(*at, "="), *at);
        }
    }
    if (no_secrets && folder->scenario_edited) {
        command_complain("pack",
                         "warning: %s may hold secrets, because scenario.yaml "
                         "has changed since the run",
                         file);
    }
    if (history) {
        command_complain("pack", "%s holds objects of your Git history", file);
    }
    if (!git_ignore_file(file)) {
        command_complain("pack",
                         "warning: Git does not ignore %s, which holds the "
                         "values of your variables",
                         file);
    }
    if (stat(file, &status) == 0 && status.st_mode == (S_IFREG | 0600)) {
        command_complain("pack",
                         "%s is private (mode 600): it may hold values "
                         "of private files, such as .env",
                         file);
    }
    return puts(file) >= 0;
}

int
cmd_pack(int argc, char **argv)
{
    gboolean images = FALSE;
    g_autofree char *out = NULL;
    const GOptionEntry entries[] = {
        {"images", 0, 0, G_OPTION_ARG_NONE, &images,
         "also pack the container images", NULL},
        {"no-secrets", 0, 0, G_OPTION_ARG_NONE, &no_secrets,
         "leave out known secrets, as by default; a replay needs variables",
         NULL},
        {"with-secrets", 0, G_OPTION_FLAG_REVERSE, G_OPTION_ARG_NONE,
         &no_secrets, "also pack undeclared secrets, traces and captures",
         NULL},
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &out,
         "the archive (default DIR.tar.gz); of a sweep or a test: a folder",
         "FILE"},
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    char *path;
    bool good = true;
    int status;

    if (!command_parse(&argc, &argv, "DIR",
                       "seedbed pack out/compose/test --out failures", entries,
                       NULL, 1, 1, &path, &status)) {
        return status;
    }
    if (!subfolders_has(path, RESULTS_FILE)) {
        return pack(path, images, out, NULL) ? 0 : RUN_BAD_ARGUMENTS;
    }
    for (unsigned i = 0; i < 2; i++) {
        g_autofree char *place =
            g_build_filename(path, i == 0 ? "findings" : "failures", NULL);
        g_autoptr(GPtrArray) runs = subfolders_list(place);

        for (unsigned k = 0; k < runs->len; k++) {
            good &= pack(runs->pdata[k], images, NULL, out ?: path);
        }
    }
    return good ? 0 : RUN_BAD_ARGUMENTS;
}
