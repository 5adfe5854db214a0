/* SPDX-License-Identifier: Apache-2.0 */
/* Any text is refused in one line, or gives jobs that are sorted by time. */
#include <string.h>

#include "nodes/scheduler/jobs/job_trace.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void
try_text(const char *head, const char *rest)
{
    g_autofree char *text = g_strconcat(head, rest, NULL);
    char error[256] = "";
    JobTrace *trace = job_trace_read(text, error, sizeof(error));
    int64_t last = 0;

    if (trace == NULL) {
        g_assert(g_str_has_prefix(error, "input:") &&
                 strchr(error, '\n') == NULL);
        return;
    }
    for (unsigned i = 0; i < trace->jobs->len; i++) {
        const Job *job = &g_array_index(trace->jobs, Job, i);

        g_assert(job->submit_ms >= last && job->run_ms >= 0);
        g_assert(job->cpus >= 0 && job->gpus >= 0 && job->memory >= 0);
        last = job->submit_ms;
    }
    job_trace_free(trace);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree char *text = g_strndup((const char *)data, size);

    try_text("", text);
    try_text("submit,run,cpus,mem,worker_num,exit\n", text);
    return 0;
}
