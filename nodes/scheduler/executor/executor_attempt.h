/* SPDX-License-Identifier: Apache-2.0 */
/* One attempt on this node, from its assignment until the board has its result.
 *
 *     offered -> claimed -> running -> terminated -> killed -> over
 *
 * The process starts only when the board shows that this life of the node has
 * claimed the attempt. So neither a restart nor a replayed log runs it twice.
 */
#ifndef SEEDBED_EXECUTOR_ATTEMPT_H
#define SEEDBED_EXECUTOR_ATTEMPT_H

#include "nodes/scheduler/executor/executor_requests.h"
#include "nodes/scheduler/executor/task_output.h"
#include "nodes/scheduler/board.h"

typedef enum ExecutionPhase {
    EXECUTION_OFFERED, /* it waits until other processes have ended */
    EXECUTION_CLAIMED, /* TASK_START is under way */
    EXECUTION_RUNNING,
    EXECUTION_TERMINATED, /* it has got SIGTERM */
    EXECUTION_KILLED,
    EXECUTION_OVER, /* TASK_FINISH is under way */
} ExecutionPhase;

/* What the executions of a node share. */
typedef struct ExecutionSite {
    Courier courier;
    const Board *board;
    const TaskWorker *worker; /* this node */
    uint64_t life;
    bool enabled, stopping;
    TaskResources used; /* by executions from claimed to killed */
    bool renews;        /* a third of some lease has passed */
} ExecutionSite;

/* Its times are on the monotonic clock. */
typedef struct Execution {
    uint64_t token; /* of the attempt, and of its SPAWN */
    uint64_t task;
    TaskSpec *spec; /* a copy, because the board may forget the task */
    ExecutionPhase phase;
    TaskCause cause;
    TaskCause expiry; /* the cause if the node sees the lease end first */
    int exit;
    SimTime deadline; /* for the next signal, or SIM_NEVER */
    SimTime next_output;
    CourierErrand errand;
    Transcript transcript;
} Execution;

/* Returns the execution of the current attempt of @task. */
Execution *execution_new(const ExecutionSite *site, const Task *task,
                         uint64_t token);
void execution_free(Execution *execution);

/* Returns a request about the attempt, which borrows its lines. */
TaskRequest execution_request(const Execution *execution, TaskVerb verb);
/* Ends a new @execution with the @report of an earlier life. */
void execution_restore(Execution *execution, const TaskRequest *report);

/* Does what the board and the time demand. Returns false if nothing is left to
 * do; the caller then frees @execution. */
bool execution_follow(Execution *execution, ExecutionSite *site);
/* Handles an INPUT_CHILD of its process. */
void execution_child(Execution *execution, ExecutionSite *site,
                     const Input *input);

#endif
