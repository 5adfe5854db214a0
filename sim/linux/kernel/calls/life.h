/* SPDX-License-Identifier: Apache-2.0 */
/* The beginning and the end of processes. */
#ifndef SEEDBED_LIFE_H
#define SEEDBED_LIFE_H

#include "sim/linux/kernel/base/descriptor.h"

/* Returns a new id for a process or a thread. */
int life_new_id(void);
/* Lets the ids begin anew, unless a process is left. */
void life_renew_ids(void);
/* Returns a process without threads and without a space. It is a copy of
 * @parent, or has the defaults if that is NULL. */
Process *life_begin(Process *parent, int id);
/* Moves @process to a new space, whose real process is still to be forked. */
Space *life_new_space(Process *process);
/* Returns the process @id, which may have ended, or NULL. 0 is the current
 * one, and the id of a thread stands for its process. */
Process *life_find(int id);
/* Returns true if the current thread has @capability, or if @process has no
 * other user and group than the thread's real ones. */
bool life_may_control(const Process *process, unsigned capability);
/* Frees a process that has ended. */
void life_reap(Process *process);
/* Gives each signal that is not ignored its default action. */
void life_clear_handlers(Process *process);
#define LIFE_STACK_MAX ((rlim_t)256 << 20)
/* Gives the first stack of the current process the size of RLIMIT_STACK. It
 * shrinks only if the current thread is on it. */
void life_fit_stack(void);
/* Lets the parent go on, if it waits in vfork(). */
void life_end_vfork(Process *process);
/* Tells those who wait for robust mutexes of @thread that their owner died. */
void life_abandon_mutexes(Thread *thread);
/* Ends all threads of the current process but the current one. */
void life_end_other_threads(void);
/* Ends the current thread, and with the last one the process. */
_Noreturn void life_end_thread(int status);
_Noreturn void life_end_process(int status);

/* Is called at the end of each process, when it has no files and threads. */
extern void (*life_ended)(const Process *process);

/* Sums over all processes since the boot. */
typedef struct LifeTotals {
    SimTime used;
    long waits;
    unsigned threads; /* that are alive */
    int last_id;
} LifeTotals;
LifeTotals life_totals(void);

#endif
