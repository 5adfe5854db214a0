/* SPDX-License-Identifier: Apache-2.0 */
/* The messages of proto/scheduler.proto, and the numbers in them. The numbers
 * are stored in logs, so they must not change. */
#ifndef SEEDBED_TASK_WIRE_H
#define SEEDBED_TASK_WIRE_H

#include <glib.h>

#include "nodes/node.h"
#include "nodes/service/service_message.h"
#include "proto/scheduler.pb-c.h"

#define TASK_REQUEST_MAX   (48u * 1024) /* bytes; it fits into a datagram */
#define TASK_REPLY_MAX     (1024u * 1024)
#define TASK_SPEC_MAX      (32u * 1024)
#define TASK_OUTPUT_MAX    (32u * 1024) /* of output_max, and of a request */
#define TASK_OUTPUT_FACTOR 8u    /* on output_max, for Spec.long_output */
#define TASK_LINE_MAX      1000u /* a longer line becomes several */
#define TASK_LINE_HEAD     24u   /* bytes that a line counts besides its text */
#define TASK_NAME_MAX      200u
#define TASK_ATTEMPTS_KEPT 10u
#define TASK_PRIORITY_MAX  9u
#define TASK_RETRIES_MAX   1000u
#define TASK_COUNT_MAX     1000000u /* CPUs or GPUs */
#define TASK_MEMORY_MAX    (UINT64_C(1) << 50)
#define TASK_LEASE_MIN     (100 * SIM_MS)
#define TASK_DURATION_MAX  (SIM_S * 3600 * 24 * 366)
#define TASK_BACKOFF_MAX   (SIM_S * 3600)
#define TASK_EXIT_UNKNOWN  (-1)

typedef Seedbed__Scheduler__Resources TaskResources;
typedef Seedbed__Scheduler__Parent TaskParent;
typedef Seedbed__Scheduler__Zone TaskZone;
typedef Seedbed__Scheduler__Spec TaskSpec;
typedef Seedbed__Scheduler__Line TaskLine;
typedef Seedbed__Scheduler__Attempt TaskAttempt;
typedef Seedbed__Scheduler__Task Task;
typedef Seedbed__Scheduler__Worker TaskWorker;
typedef Seedbed__Scheduler__Rules TaskRules;
typedef Seedbed__Scheduler__Head TaskHead;
typedef Seedbed__Scheduler__Listing TaskListing;
typedef Seedbed__Scheduler__Request TaskRequest;
typedef Seedbed__Scheduler__Receipt TaskReceipt;
typedef Seedbed__Scheduler__Event TaskEvent;

typedef enum TaskVerb {
    /* From clients. The value of SERVICE_MISMATCH is the reason. */
    TASK_LIST, /* without output */
    TASK_GET,
    TASK_NEXT, /* a subscriber asks for an event */
    TASK_OPEN, /* a session */
    TASK_SUBMIT,
    TASK_CANCEL,
    /* From executors. */
    TASK_START, /* may I run this attempt? */
    TASK_RENEW, /* the leases of all my attempts */
    TASK_OUTPUT,
    TASK_FINISH,
    TASK_DELIVER,
    /* Only from the leader's step. */
    TASK_RULES,
    TASK_WORKER,
    TASK_ASSIGN,
    TASK_DUE, /* a wait, a time-out or a lease of the task has ended */
    TASK_VERBS
} TaskVerb;

typedef enum TaskState {
    TASK_WAITING, /* for parents, a time or a retry */
    TASK_QUEUED,
    TASK_ASSIGNED,
    TASK_RUNNING,
    TASK_RECURRING, /* it has a cron, and only makes other tasks */
    /* These are final. */
    TASK_COMPLETED,
    TASK_FAILED,      /* it had no retries, or did not start in time */
    TASK_DEAD_LETTER, /* its last retry has failed */
    TASK_CANCELLED,
    TASK_SKIPPED, /* a parent did not meet its condition */
    TASK_STATES
} TaskState;

typedef enum TaskCause {
    TASK_CAUSE_NONE,
    /* Executors report these. */
    TASK_CAUSE_EXIT, /* the process ended by itself */
    TASK_CAUSE_TIMEOUT,
    TASK_CAUSE_START_TIMEOUT,
    TASK_CAUSE_LEASE,
    TASK_CAUSE_DRAINED, /* does not count as a failure */
    /* The node was told to stop, or had no leader for a whole lease. It does
     * not count as a failure. */
    TASK_CAUSE_STOPPED,
    TASK_CAUSE_RESTARTED, /* the node lost the process */
    TASK_CAUSE_BUSY,      /* processes of ended attempts still take the room */
    /* Only the scheduler finds these. */
    TASK_CAUSE_OFFLINE,
    TASK_CAUSE_CANCELLED,
    TASK_CAUSE_PARENT,
    TASK_CAUSE_LATE,   /* for a missed time of a cron */
    TASK_CAUSE_UNIQUE, /* likewise: another task has the key */
    TASK_CAUSES
} TaskCause;

typedef enum TaskKind {
    TASK_EVENT_NONE,
    TASK_EVENT_SUBMITTED,
    TASK_EVENT_FIRED,  /* a cron has made the task */
    TASK_EVENT_MISSED, /* it has made none */
    TASK_EVENT_READY,  /* a waiting task is queued */
    TASK_EVENT_ASSIGNED,
    TASK_EVENT_STARTED,
    TASK_EVENT_RETRY,    /* an attempt has failed, and the task waits */
    TASK_EVENT_REQUEUED, /* an attempt has ended, and does not count */
    TASK_EVENT_ENDED,    /* the state is final */
    TASK_EVENT_REFUSED,  /* a late result */
    TASK_EVENT_DELIVERED,
    TASK_KINDS
} TaskKind;

typedef enum TaskMode {
    TASK_MODE_GONE, /* no member, or offline after a drain */
    TASK_MODE_OPEN,
    TASK_MODE_SUSPECT,  /* it keeps running tasks, but gets no new ones */
    TASK_MODE_DRAINING, /* its executor stops all tasks */
    TASK_MODE_OFFLINE,
    TASK_MODES
} TaskMode;

typedef enum TaskCondition {
    TASK_IF_COMPLETED,
    TASK_IF_FAILED, /* or a dead letter */
    TASK_IF_ENDED,
    TASK_CONDITIONS
} TaskCondition;

/* How many tasks a cron makes for a row of missed times. */
typedef enum TaskMissed {
    TASK_MISSED_ONCE,
    TASK_MISSED_SKIP,
    TASK_MISSED_ALL,
    TASK_MISSED_RULES
} TaskMissed;

/* How the leader chooses the next task. The log does not have this number. */
typedef enum TaskPolicy {
    TASK_FIRST_FIT,
    TASK_FCFS,
    TASK_EASY,
    TASK_POLICIES
} TaskPolicy;

/* The names of the numbers, each ended by NULL. */
extern const char *const task_wire_verbs[TASK_VERBS + 1];
extern const char *const task_wire_states[TASK_STATES + 1];
extern const char *const task_wire_causes[TASK_CAUSES + 1];
extern const char *const task_wire_kinds[TASK_KINDS + 1];
extern const char *const task_wire_modes[TASK_MODES + 1];
extern const char *const task_wire_missed[TASK_MISSED_RULES + 1];
extern const char *const task_wire_policies[TASK_POLICIES + 1];

static inline bool
task_wire_is_final(TaskState state)
{
    return state >= TASK_COMPLETED;
}

/* Returns the number of nodes, which is that of the parts of each attempt. */
static inline unsigned
task_wire_width(const TaskSpec *spec)
{
    return MAX(spec->nodes, 1);
}

/* Returns true if @worker takes tasks, or probably does so again soon. */
static inline bool
task_wire_is_available(const TaskWorker *worker)
{
    return worker->mode == TASK_MODE_OPEN ||
           (worker->mode == TASK_MODE_SUSPECT && !worker->cordoned);
}

/* Returns true if earlier releases would misread @spec, which may be NULL. */
static inline bool
task_wire_is_recent(const TaskSpec *spec)
{
    return spec != NULL && (spec->zone != NULL || spec->nodes != 0);
}

/* Returns the last attempt of @task, or NULL. Of several parts that have ended,
 * it is the one whose end has ended the attempt. */
static inline TaskAttempt *
task_wire_last(const Task *task)
{
    return task->n_attempts > 0 ? task->attempts[task->n_attempts - 1] : NULL;
}

/* Returns the parts of the current attempt by rank, and stores their @count.
 * That is 0 unless @task is assigned or running. Some parts may have ended. */
static inline TaskAttempt **
task_wire_parts(const Task *task, unsigned *count)
{
    bool lasts = task->state == TASK_ASSIGNED || task->state == TASK_RUNNING;

    *count = lasts ? task_wire_width(task->spec) : 0;
    return lasts ? task->attempts + task->n_attempts - *count : NULL;
}

/* Returns the steady time at which a running @task has started. */
static inline SimTime
task_wire_began(const Task *task)
{
    return task->spec->nodes != 0 ? task->began : task_wire_last(task)->since;
}

/* Returns true if @part was cancelled, and its process may still run. */
static inline bool
task_wire_lingers(const TaskAttempt *part)
{
    return part->cause == TASK_CAUSE_CANCELLED && part->started != 0 &&
           !part->reported;
}

/* Returns how long an attempt is expected to run. */
static inline SimTime
task_wire_estimate(const TaskSpec *spec)
{
    SimTime time = spec->estimate != 0 ? spec->estimate : spec->run_timeout;

    return time != 0 ? MIN(time, TASK_DURATION_MAX) : TASK_DURATION_MAX;
}

/* Returns how much output a task keeps, as the setting output_max counts it. */
static inline size_t
task_wire_output_max(const TaskSpec *spec, const TaskRules *rules)
{
    return rules->output_max * (spec->long_output ? TASK_OUTPUT_FACTOR : 1);
}

/* Returns the part of @task on @node that has not ended, or NULL. If @node is
 * 0, returns the first such part on any node. */
TaskAttempt *task_wire_current(const Task *task, NodeId node);
/* Returns the attempt of @task that has @token, or NULL. */
TaskAttempt *task_wire_attempt(const Task *task, uint64_t token);

/* Returns a request that has only these two fields. */
TaskRequest task_wire_ask(TaskVerb verb, uint64_t task);
/* Puts @spec, which stays borrowed, into the right field of a @request. */
void task_wire_attach(TaskRequest *request, TaskSpec *spec);
/* Returns a spec with the defaults of seedbed-cluster(1), and no command. */
TaskSpec task_wire_spec(void);
/* Returns what is wrong with @spec, or NULL. */
const char *task_wire_mistake(const TaskSpec *spec);

/* Return a message that the caller frees, or NULL if @bytes are malformed or a
 * number is out of range. The spec of a request may still have a mistake;
 * it is always in the field `spec`. */
TaskRequest *task_wire_request(Slice bytes);
TaskListing *task_wire_listing(Slice bytes);
TaskReceipt *task_wire_receipt(Slice bytes);
TaskEvent *task_wire_event(Slice bytes);

/* Returns the datagram for a packed @request. The caller owns it. */
Bytes *task_wire_seal(Slice request);
/* Returns the request in a datagram, as task_wire_request() does. */
TaskRequest *task_wire_unseal(Slice datagram);

G_DEFINE_AUTOPTR_CLEANUP_FUNC(TaskZone, service_message_free)
G_DEFINE_AUTOPTR_CLEANUP_FUNC(TaskSpec, service_message_free)
G_DEFINE_AUTOPTR_CLEANUP_FUNC(TaskRequest, service_message_free)
G_DEFINE_AUTOPTR_CLEANUP_FUNC(TaskListing, service_message_free)
G_DEFINE_AUTOPTR_CLEANUP_FUNC(TaskReceipt, service_message_free)
G_DEFINE_AUTOPTR_CLEANUP_FUNC(TaskEvent, service_message_free)

#endif
