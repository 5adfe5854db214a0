/* SPDX-License-Identifier: Apache-2.0 */
/* Resources other than CPUs, GPUs, memory and nodes are ignored. */
#include "nodes/scheduler/jobs/job_slurm.h"

#include <glib.h>
#include <string.h>

static bool
add_count(const char *text, int64_t *sum)
{
    gint64 count = 0;
    bool good = g_ascii_string_to_signed(text, 10, 0, INT32_MAX, &count, NULL);

    *sum = MAX(*sum, 0) + count;
    return good;
}

bool
job_slurm_tres(const char *text, int64_t *values)
{
    g_auto(GStrv) items = g_strsplit(text, ",", -1);
    JobColumn memory = {.field = JOB_MEMORY};
    int64_t typed = JOB_UNKNOWN;
    bool good = !g_str_has_suffix(text, "+"); /* sacct has shortened it */

    for (char **item = items; good && *item != NULL; item++) {
        const char *equals = strchr(g_strstrip(*item), '=');

        if (equals == NULL || !g_ascii_islower(**item)) {
            good = false;
        } else if (g_str_has_prefix(*item, "cpu=")) {
            good = add_count(equals + 1, &values[JOB_CPUS]);
        } else if (g_str_has_prefix(*item, "node=")) {
            good = add_count(equals + 1, &values[JOB_NODES]);
        } else if (g_str_has_prefix(*item, "gres/gpu=")) {
            good = add_count(equals + 1, &values[JOB_GPUS]);
        } else if (g_str_has_prefix(*item, "gres/gpu:")) {
            good = add_count(equals + 1, &typed);
        } else if (g_str_has_prefix(*item, "mem=")) {
            good = job_columns_read(&memory, equals + 1, &values[JOB_MEMORY]) ==
                   NULL;
        }
    }
    /* The total, if there is one, includes the GPUs that have a type. */
    values[JOB_GPUS] = MAX(values[JOB_GPUS], typed);
    return good;
}

JobField
job_slurm_memory_per(const char *memory)
{
    return !g_ascii_isdigit(memory[0])     ? JOB_FIELDS
           : g_str_has_suffix(memory, "c") ? JOB_CPUS
           : g_str_has_suffix(memory, "n") ? JOB_NODES
                                           : JOB_FIELDS;
}
