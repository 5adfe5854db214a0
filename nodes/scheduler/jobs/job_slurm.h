/* SPDX-License-Identifier: Apache-2.0 */
/* Notations of Slurm's sacct. */
#ifndef SEEDBED_JOB_SLURM_H
#define SEEDBED_JOB_SLURM_H

#include "nodes/scheduler/jobs/job_columns.h"

/* Stores the amounts of a @text like "cpu=8,gres/gpu=1,mem=4G,node=1" in
 * @values, which has JOB_UNKNOWN for each JobField before. Returns false if the
 * text is malformed. */
bool job_slurm_tres(const char *text, int64_t *values);
/* Returns JOB_CPUS for @memory like "4000Mc", JOB_NODES for "4Gn", and else
 * JOB_FIELDS. */
JobField job_slurm_memory_per(const char *memory);

#endif
