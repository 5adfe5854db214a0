/* SPDX-License-Identifier: Apache-2.0 */
/* Runs jobs in parallel, each in a forked process. Used by sweep, shrink, why
 * and `bugs --measure`. A job sees the memory of its parent as it was at the
 * start of the job. It answers with bytes and leaves nothing else behind. */
#ifndef SEEDBED_POOL_H
#define SEEDBED_POOL_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

typedef struct Pool Pool;

/* Runs in the forked process and appends the answer to @reply. It may call
 * run_scenario(), which forks again for the engine. */
typedef void (*PoolWork)(void *data, GByteArray *reply);

typedef struct PoolAnswer {
    uint64_t id;
    bool good;         /* the job has returned, so @reply is complete */
    int status;        /* if not: the status of waitpid() */
    GByteArray *reply; /* the caller owns it */
    uint64_t cpu_ns;   /* of the job and its children */
    uint64_t wall_ns;  /* from start to end */
} PoolAnswer;

/* Returns the number of cores on which this thread may run. */
unsigned pool_cores(void);
/* Runs at most @jobs at the same time; 0: one for each core that this process
 * may use. */
Pool *pool_new(unsigned jobs);
/* Kills jobs that are still running. NULL is allowed. */
void pool_free(Pool *pool);
unsigned pool_jobs(const Pool *pool);
/* Returns the real time since pool_new(). */
uint64_t pool_age_ns(const Pool *pool);
/* Returns how many jobs have started but were not returned by pool_wait()
 * yet. */
unsigned pool_running(const Pool *pool);
/* Starts job @id. There must be room: pool_running() < pool_jobs(). @data is
 * borrowed for the call. Call this while the process has only one thread. */
void pool_start(Pool *pool, uint64_t id, PoolWork work, void *data);
/* Waits for the answer of any job. Returns false if there is none after
 * @timeout_ms (-1: no limit), if a signal arrived, or if no job is running. */
bool pool_wait(Pool *pool, int timeout_ms, PoolAnswer *answer);
/* Kills job @id. It will have no answer. */
void pool_cancel(Pool *pool, uint64_t id);

#endif
