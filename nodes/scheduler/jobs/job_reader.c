/* SPDX-License-Identifier: Apache-2.0 */
/* Counts lines, whether they end with LF, CR or both, and collects jobs. */
#include "nodes/scheduler/jobs/job_reader.h"

#include <string.h>

void
job_reader_end_line(JobReader *reader)
{
    reader->at += strcspn(reader->at, "\r\n");
    reader->at += *reader->at == '\r';
    reader->at += *reader->at == '\n';
    reader->ended++;
}

void
job_reader_add(JobReader *reader, Job job)
{
    JobTrace *trace = reader->trace;

    if (job.run_ms < 0) {
        trace->never_ran++;
    } else if (job.submit_ms < 0 || (job.cpus < 0 && job.gpus <= 0)) {
        trace->incomplete++;
    } else {
        job.cpus = MAX(job.cpus, 0);
        job.gpus = MAX(job.gpus, 0);
        job.memory = MAX(job.memory, 0);
        job.name = g_string_chunk_insert(trace->names, job.name);
        job.line = reader->line;
        g_array_append_val(trace->jobs, job);
    }
}

bool
job_reader_fail(JobReader *reader, const char *format, ...)
{
    g_autofree char *text = NULL, *valid = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    valid = g_utf8_make_valid(text, -1);
    g_snprintf(reader->error, reader->error_size, "input:%u: %s", reader->line,
               g_strdelimit(valid, "\r\n", ' '));
    return false;
}

bool
job_reader_refuse(JobReader *reader, const char *field, const char *found,
                  const char *expected)
{
    return job_reader_fail(reader, "%.30s: found \"%.40s\", expected %s", field,
                           found, expected);
}
