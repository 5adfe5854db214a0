/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the format by the text, and puts the jobs in order. */
#include "nodes/scheduler/jobs/job_trace.h"

#include <string.h>

#include "nodes/scheduler/jobs/job_reader.h"

/* Returns true if the first line that is no comment begins with two numbers and
 * blanks between them, or if there is no such line. */
static bool
is_swf(const char *at)
{
    at += strspn(at, " \t\r\n");
    while (*at == ';' || *at == '#') {
        at += strcspn(at, "\r\n");
        at += strspn(at, " \t\r\n");
    }
    at += strspn(at, "0123456789.");
    return *at == '\0' ||
           (g_ascii_isspace(*at) && g_ascii_isdigit(at[strspn(at, " \t-")]));
}

uint64_t
job_trace_cpus(const char *text)
{
    static const char label[] = "MaxProcs:";
    const char *at = text + strspn(text, " \t\r\n");

    while (*at == ';' || *at == '#') {
        at += strspn(at, ";# \t");
        if (g_ascii_strncasecmp(at, label, strlen(label)) == 0) {
            at += strlen(label);
            at += strspn(at, " \t");
            return g_ascii_isdigit(*at) ? g_ascii_strtoull(at, NULL, 10) : 0;
        }
        at += strcspn(at, "\r\n");
        at += strspn(at, " \t\r\n");
    }
    return 0;
}

static int
compare_jobs(const void *left, const void *right)
{
    const Job *a = left, *b = right;

    if (a->submit_ms != b->submit_ms) {
        return a->submit_ms < b->submit_ms ? -1 : 1;
    }
    return (a->line > b->line) - (a->line < b->line);
}

JobTrace *
job_trace_read(const char *text, char *error, size_t error_size)
{
    JobTrace *trace = g_new0(JobTrace, 1);
    JobReader reader = {
        .trace = trace, .at = text, .error = error, .error_size = error_size};
    int64_t first;
    bool good;

    trace->jobs = g_array_new(FALSE, FALSE, sizeof(Job));
    trace->names = g_string_chunk_new(4096);
    trace->cpus = job_trace_cpus(text);
    good = is_swf(text) ? job_swf_read(&reader) : job_csv_read(&reader);
    if (good && trace->jobs->len == 0) {
        reader.line = 0;
        good =
            job_reader_fail(&reader, "found no job with a submit time, a run "
                                     "time and a size, expected at least one");
    }
    if (!good) {
        job_trace_free(trace);
        return NULL;
    }
    g_array_sort(trace->jobs, compare_jobs);
    first = g_array_index(trace->jobs, Job, 0).submit_ms;
    for (unsigned i = 0; i < trace->jobs->len; i++) {
        g_array_index(trace->jobs, Job, i).submit_ms -= first;
    }
    return trace;
}

void
job_trace_free(JobTrace *trace)
{
    g_array_unref(trace->jobs);
    g_string_chunk_free(trace->names);
    g_free(trace);
}
