/* SPDX-License-Identifier: Apache-2.0 */
/* What the readers of both formats share. */
#ifndef SEEDBED_JOB_READER_H
#define SEEDBED_JOB_READER_H

#include <stdbool.h>

#include "nodes/scheduler/jobs/job_trace.h"

typedef struct JobReader {
    JobTrace *trace;
    const char *at; /* the text that is not read yet */
    unsigned ended; /* number of lines before it */
    unsigned line;  /* where the current record begins */
    char *error;
    size_t error_size;
} JobReader;

/* Goes to the beginning of the next line. */
void job_reader_end_line(JobReader *reader);
/* Adds @job to the trace, or counts it as left out. Negative times and sizes
 * are unknown. Its name is borrowed. */
void job_reader_add(JobReader *reader, Job job);
/* Both write an error about the current record, and return false. */
bool job_reader_fail(JobReader *reader, const char *format, ...)
    G_GNUC_PRINTF(2, 3);
bool job_reader_refuse(JobReader *reader, const char *field, const char *found,
                       const char *expected);

/* Both read the whole text. They return false after an error. */
bool job_swf_read(JobReader *reader);
bool job_csv_read(JobReader *reader);

#endif
