/* SPDX-License-Identifier: Apache-2.0 */
/* Uses only the commands, because Slurm's library must have the version of the
 * cluster. */
#include "sim/cmd/slurm.h"

#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "sim/cmd/command.h"
#include "sim/cmd/sweep_output.h"
#include "sim/sweep/sweep.h"
#include "sim/util/shell_word.h"

#define SLURM_ERROR (g_quark_from_static_string("seedbed-slurm"))

static char *job_of(const char *output);
static char *jobs_on(const char *cluster, const char *folder, GError **error);
static bool is_in(const char *script, const char *folder);
static char **without_filters(void);
static char *call(const char *const *words, char **variables, int *status,
                  GError **error);

bool
slurm_parse_array(const char *text, SlurmArray *array)
{
    g_auto(GStrv) numbers = g_strsplit_set(text, "-%", 0);
    uint64_t first, last;

    if (!g_regex_match_simple("^\\d+-\\d+(%\\d+)?$", text, 0, 0) ||
        !command_number(numbers[0], 0, UINT32_MAX, &first) ||
        !command_number(numbers[1], first, first + SWEEP_SHARDS_MAX - 1,
                        &last)) {
        return false;
    }
    *array = (SlurmArray){(unsigned)first, (unsigned)(last - first + 1)};
    return true;
}

bool
slurm_parse_time(const char *text, uint64_t *minutes)
{
    static const unsigned units[] = {86400, 3600, 60, 1};
    g_auto(GStrv) numbers = g_strsplit_set(text, "-:", 0);
    unsigned count = g_strv_length(numbers);
    unsigned unit = strchr(text, '-') != NULL ? 0 : count == 3 ? 1 : 2;
    uint64_t seconds = 0;

    *minutes = 0;
    if (!g_regex_match_simple("^(\\d{1,5}-)?\\d{1,6}(:\\d{1,6}){0,2}$", text, 0,
                              0)) {
        return g_ascii_strcasecmp(text, "UNLIMITED") == 0 ||
               g_ascii_strcasecmp(text, "INFINITE") == 0;
    }
    for (unsigned i = 0; i < count && unit + i < G_N_ELEMENTS(units); i++) {
        seconds += g_ascii_strtoull(numbers[i], NULL, 10) * units[unit + i];
    }
    *minutes = (seconds + 59) / 60;
    return true;
}

char *
slurm_output_option(const char *folder, const char *pattern)
{
    g_autoptr(GString) plain = g_string_new(folder);

    g_string_replace(plain, "%", "%%", 0);
    return g_strdup_printf("--output=%s/%s", plain->str, pattern);
}

char *
slurm_submit(const GPtrArray *options, const char *script, int *status,
             GError **error)
{
    g_autofree const char **words = g_new0(const char *, options->len + 4);
    g_autofree char *output = NULL, *job = NULL;

    words[0] = "sbatch";
    words[1] = "--parsable";
    for (unsigned i = 0; i < options->len; i++) {
        words[2 + i] = options->pdata[i];
    }
    words[2 + options->len] = script;
    output = call(words, NULL, status, error);
    if (output == NULL) {
        return NULL;
    }
    job = job_of(output);
    if (*status != 0 && job[0] == '\0') {
        g_set_error(error, SLURM_ERROR, 0, "sbatch did not accept the job");
        return NULL;
    }
    return g_steal_pointer(&job);
}

/* Returns "" if no line names a job. A site's wrapper of sbatch may print other
 * lines. */
static char *
job_of(const char *output)
{
    g_auto(GStrv) lines = g_strsplit(output, "\n", 0);
    const char *job = "";

    for (char **line = lines; *line != NULL; line++) {
        if (g_regex_match_simple("^\\d+(;\\S+)?$", g_strstrip(*line), 0, 0)) {
            job = *line;
        }
    }
    return g_strdup(job);
}

char *
slurm_clusters(const GPtrArray *options)
{
    const char *names = g_getenv("SBATCH_CLUSTERS");

    names = names != NULL ? names : g_getenv("SLURM_CLUSTERS");
    for (unsigned i = 0; i < options->len; i++) {
        if (g_regex_match_simple("^--clusters?=", options->pdata[i], 0, 0)) {
            names = strchr(options->pdata[i], '=') + 1;
        }
    }
    return g_strdup(names != NULL ? names : "");
}

char *
slurm_cancel_command(const char *jobs)
{
    g_auto(GStrv) names = g_strsplit(jobs, ";", 2);
    GString *command = g_string_new("scancel");

    g_assert(jobs[0] != '\0');
    if (names[1] != NULL) {
        shell_word(command, "--clusters");
        shell_word(command, names[1]);
    }
    g_string_append_printf(command, " %s", names[0]);
    return g_string_free(command, FALSE);
}

bool
slurm_cancel(const char *jobs)
{
    g_autofree char *command = slurm_cancel_command(jobs);
    g_autofree char *output = NULL;
    g_auto(GStrv) words = NULL;
    int status;

    if (g_shell_parse_argv(command, NULL, &words, NULL)) {
        output = call((const char *const *)words, NULL, &status, NULL);
    }
    return output != NULL && status == 0;
}

char *
slurm_jobs_in(const char *folder, const char *clusters, GError **error)
{
    g_auto(GStrv) names = g_strsplit_set(clusters, ",\n", 0);
    char *jobs = jobs_on(NULL, folder, error);

    for (char **name = names; *name != NULL; name++) {
        if (jobs != NULL && jobs[0] == '\0' && (*name)[0] != '\0') {
            g_free(jobs);
            jobs = jobs_on(*name, folder, error);
        }
    }
    return jobs;
}

/* @cluster is NULL for the local one. A job on a dead node can stay in the
 * state COMPLETING for long, so this state does not count. */
static char *
jobs_on(const char *cluster, const char *folder, GError **error)
{
    const char *const words[] = {
        "squeue",
        "--noheader",
        "--all",
        "--format=%F %o",
        "--states=PENDING,CONFIGURING,RUNNING,SUSPENDED",
        cluster != NULL ? "--clusters" : NULL,
        cluster,
        NULL};
    int status;
    g_auto(GStrv) variables = without_filters();
    g_autofree char *queue = call(words, variables, &status, error);
    g_auto(GStrv) lines = g_strsplit(queue != NULL ? queue : "", "\n", 0);
    g_autoptr(GString) jobs = g_string_new(" ");

    if (queue == NULL) {
        return NULL;
    }
    if (status != 0) {
        g_set_error(error, SLURM_ERROR, 0, "squeue cannot list the jobs%s%s",
                    cluster != NULL ? " of the cluster " : "",
                    cluster != NULL ? cluster : "");
        return NULL;
    }
    for (char **line = lines; *line != NULL; line++) {
        int length = (int)strspn(*line, "0123456789");
        g_autofree char *job = g_strdup_printf(" %.*s ", length, *line);

        if (length > 0 && (*line)[length] == ' ' &&
            is_in(*line + length + 1, folder) &&
            strstr(jobs->str, job) == NULL) {
            g_string_append(jobs, job + 1);
        }
    }
    g_strstrip(jobs->str);
    return g_strjoin(";", jobs->str, jobs->str[0] != '\0' ? cluster : NULL,
                     NULL);
}

/* A job may have been submitted through a symbolic link to @folder. Other
 * people's scripts are not looked up, because their file systems may hang. */
static bool
is_in(const char *script, const char *folder)
{
    g_autofree char *path = g_path_get_dirname(script);
    struct stat one, other;

    return strcmp(path, folder) == 0 ||
           (g_str_has_suffix(path, "/" SWEEP_OUTPUT_SCRIPTS) &&
            stat(path, &one) == 0 && stat(folder, &other) == 0 &&
            one.st_dev == other.st_dev && one.st_ino == other.st_ino);
}

/* Returns the environment without the variables that make squeue hide jobs,
 * which they do even with --all. */
static char **
without_filters(void)
{
    g_auto(GStrv) names = g_listenv();
    char **variables = g_environ_unsetenv(g_get_environ(), "SLURM_CLUSTERS");

    for (char **name = names; *name != NULL; name++) {
        if (g_str_has_prefix(*name, "SQUEUE_")) {
            variables = g_environ_unsetenv(variables, *name);
        }
    }
    return variables;
}

/* Returns the output without its last line break, or NULL if the command cannot
 * be started. If @variables is NULL, it gets the user's environment. */
static char *
call(const char *const *words, char **variables, int *status, GError **error)
{
    char *output = NULL;

    if (!g_spawn_sync(NULL, (char **)(uintptr_t)words, variables,
                      G_SPAWN_SEARCH_PATH, NULL, NULL, &output, NULL, status,
                      NULL)) {
        g_set_error(error, SLURM_ERROR, 0,
                    "cannot start %s; run this on a machine that can submit "
                    "jobs to Slurm",
                    words[0]);
        return NULL;
    }
    *status = WIFEXITED(*status) ? WEXITSTATUS(*status) : RUN_INTERNAL;
    return g_strchomp(output);
}
