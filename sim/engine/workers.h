/* SPDX-License-Identifier: Apache-2.0 */
/* The only threads of the simulator: a pool that runs a function and waits
 * until all are done. A thread starts when it first gets work. */
#ifndef SEEDBED_WORKERS_H
#define SEEDBED_WORKERS_H

#include <stdbool.h>
#include <stdint.h>

typedef struct Workers Workers;
typedef void (*WorkersFunction)(void *user, unsigned worker);
/* Each new thread calls this with its number, from 1, before any work. */
typedef void (*WorkersBegin)(void *user, unsigned number);

/* Makes 1 to 64 workers. The caller's thread is the first of them. With
 * @pin, each one stays on one core, the caller's until workers_free(). Then the
 * processes that a worker starts share its core, where a hand-off takes a tenth
 * of the time of one to another core. @begin may be NULL. */
Workers *workers_new(unsigned count, bool pin, WorkersBegin begin, void *user);
void workers_free(Workers *workers);
/* Returns the core of worker @number, or -1 if it is not pinned. */
int workers_cpu(const Workers *workers, unsigned number);
/* Returns the number of cores that the caller might use, or 0 if it is not
 * pinned. Workers with numbers below it have different cores. */
unsigned workers_cpu_count(const Workers *workers);
unsigned workers_count(const Workers *workers);
/* Calls @function on each worker whose bit is set in @chosen. */
void workers_run(Workers *workers, WorkersFunction function, void *user,
                 uint64_t chosen);
/* Calls @function on the first worker, and on others that wake up before this
 * call has returned: on at most @most workers. So the caller does not wait for
 * a thread that got no core. */
void workers_share(Workers *workers, WorkersFunction function, void *user,
                   unsigned most);

#endif
