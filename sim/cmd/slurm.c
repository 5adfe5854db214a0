/* SPDX-License-Identifier: Apache-2.0 */
/* Uses only the commands, because Slurm's library must have the version of the
 * cluster. */
#include "sim/cmd/slurm.h"

#include <string.h>
#include <sys/wait.h>

#include "sim/cmd/command.h"
#include "sim/sweep/sweep.h"

#define SLURM_ERROR (g_quark_from_static_string("seedbed-slurm"))

static char *call(const char *const *words, int *status, GError **error);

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
    g_autofree char *job = NULL;

    words[0] = "sbatch";
    words[1] = "--parsable";
    for (unsigned i = 0; i < options->len; i++) {
        words[2 + i] = options->pdata[i];
    }
    words[2 + options->len] = script;
    job = call(words, status, error);
    if (job != NULL && *status != 0 && !g_ascii_isdigit(job[0])) {
        g_set_error(error, SLURM_ERROR, 0, "sbatch did not accept the job");
        return NULL;
    }
    return g_steal_pointer(&job);
}

void
slurm_cancel(const char *job)
{
    g_auto(GStrv) names = g_strsplit(job, ";", 2);
    const char *const words[] = {"scancel", names[0],
                                 names[1] != NULL ? "--clusters" : NULL,
                                 names[1], NULL};
    int status;

    g_free(call(words, &status, NULL));
}

/* A job on a dead node can stay in the state COMPLETING for long, so this state
 * does not count. */
char *
slurm_jobs_in(const char *folder, GError **error)
{
    const char *const words[] = {
        "squeue",
        "--noheader",
        "--all",
        "--format=%F %o",
        "--states=PENDING,CONFIGURING,RUNNING,SUSPENDED",
        NULL};
    int status;
    g_autofree char *queue = call(words, &status, error);
    g_autofree char *prefix = g_strconcat(" ", folder, "/", NULL);
    g_auto(GStrv) lines = g_strsplit(queue != NULL ? queue : "", "\n", 0);
    GString *jobs;

    if (queue == NULL) {
        return NULL;
    }
    if (status != 0) {
        g_set_error(error, SLURM_ERROR, 0, "squeue cannot list the jobs");
        return NULL;
    }
    jobs = g_string_new(" ");
    for (char **line = lines; *line != NULL; line++) {
        int length = (int)strcspn(*line, " ");
        g_autofree char *job = g_strdup_printf(" %.*s ", length, *line);

        if (g_str_has_prefix(*line + length, prefix) &&
            strstr(jobs->str, job) == NULL) {
            g_string_append(jobs, job + 1);
        }
    }
    return g_strchomp(g_string_free(jobs, FALSE));
}

/* Returns the output without its last line break, or NULL if the command cannot
 * be started. */
static char *
call(const char *const *words, int *status, GError **error)
{
    char *output = NULL;

    if (!g_spawn_sync(NULL, (char **)(uintptr_t)words, NULL,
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
