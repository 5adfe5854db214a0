/* SPDX-License-Identifier: Apache-2.0 */
/* Unpacks messages and checks them, so that other code can trust them. */
#include "nodes/scheduler/task_wire.h"

#include <string.h>

#include "nodes/hash.h"
#include "nodes/node_set.h"
#include "nodes/scheduler/cron.h"
#include "nodes/tags.h"

const char *const task_wire_verbs[] = {"list",   "get",    "next",    "open",
                                       "submit", "cancel", "start",   "renew",
                                       "output", "finish", "deliver", "rules",
                                       "worker", "assign", "due",     NULL};
const char *const task_wire_states[] = {
    "waiting", "queued",      "assigned",  "running", "recurring", "completed",
    "failed",  "dead-letter", "cancelled", "skipped", NULL};
const char *const task_wire_causes[] = {
    "none",      "exit",    "timeout",   "start-timeout", "lease",
    "drained",   "stopped", "restarted", "busy",          "offline",
    "cancelled", "parent",  "late",      "unique",        NULL};
const char *const task_wire_kinds[] = {
    "none",     "submitted", "fired", "missed",   "ready",
    "assigned", "started",   "retry", "requeued", "ended",
    "refused",  "delivered", NULL};
const char *const task_wire_modes[] = {"gone",     "open",    "suspect",
                                       "draining", "offline", NULL};
const char *const task_wire_missed[] = {"once", "skip", "all", NULL};
const char *const task_wire_policies[] = {"first-fit", "fcfs", "easy", NULL};

TaskAttempt *
task_wire_current(const Task *task, NodeId node)
{
    unsigned count;
    TaskAttempt **parts = task_wire_parts(task, &count);

    for (unsigned i = 0; i < count; i++) {
        if (parts[i]->cause == TASK_CAUSE_NONE &&
            (node == 0 || parts[i]->node == node)) {
            return parts[i];
        }
    }
    return NULL;
}

TaskAttempt *
task_wire_attempt(const Task *task, uint64_t token)
{
    for (size_t i = 0; i < task->n_attempts; i++) {
        if (task->attempts[i]->token == token) {
            return task->attempts[i];
        }
    }
    return NULL;
}

TaskRequest
task_wire_ask(TaskVerb verb, uint64_t task)
{
    TaskRequest request = SEEDBED__SCHEDULER__REQUEST__INIT;

    request.verb = verb;
    request.task = task;
    return request;
}

void
task_wire_attach(TaskRequest *request, TaskSpec *spec)
{
    *(task_wire_is_recent(spec) ? &request->recent_spec : &request->spec) =
        spec;
}

TaskSpec
task_wire_spec(void)
{
    TaskSpec spec = SEEDBED__SCHEDULER__SPEC__INIT;

    spec.cpus = 1;
    spec.priority = 5;
    spec.retries = 3;
    return spec;
}

static bool
name_valid(const char *name)
{
    for (const char *at = name; *at != '\0'; at++) {
        if (g_ascii_iscntrl(*at)) {
            return false;
        }
    }
    return strlen(name) <= TASK_NAME_MAX && g_utf8_validate(name, -1, NULL);
}

static const char *
text_mistake(const TaskSpec *spec)
{
    if (spec->n_command == 0 || spec->command[0][0] == '\0') {
        return "the task has no command";
    }
    if (strchr(spec->command[0], '=') != NULL) {
        return "the program's name contains '='; set variables with --env";
    }
    for (size_t i = 0; i < spec->n_environment; i++) {
        const char *text = spec->environment[i];
        size_t size = strspn(text, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_");

        if (size == 0 || text[size] != '=' || g_ascii_isdigit(text[0])) {
            return "--env: expected NAME=VALUE";
        }
    }
    if (!name_valid(spec->name) || !name_valid(spec->unique)) {
        return "--name, --unique: expected one line of at most 200 bytes in "
               "UTF-8";
    }
    if (spec->zone != NULL && !name_valid(spec->zone->name)) {
        return "--cron: expected a time zone of at most 200 bytes in UTF-8";
    }
    if (!tags_valid(spec->require) || !tags_valid(spec->allow) ||
        !tags_valid(spec->exclude) || !tags_valid(spec->prefer) ||
        !tags_valid(spec->avoid)) {
        return "a list of tags is wrong: " TAGS_EXPECTED;
    }
    return NULL;
}

static bool
numbers_valid(const TaskSpec *spec)
{
    for (size_t i = 0; i < spec->n_parents; i++) {
        if (spec->parents[i]->condition >= TASK_CONDITIONS) {
            return false;
        }
    }
    return spec->submitter <= NODE_SET_MAX && spec->nodes <= NODE_SET_MAX &&
           spec->priority <= TASK_PRIORITY_MAX &&
           spec->cpus <= TASK_COUNT_MAX && spec->gpus <= TASK_COUNT_MAX &&
           spec->memory <= TASK_MEMORY_MAX &&
           spec->retries <= TASK_RETRIES_MAX &&
           spec->backoff <= TASK_BACKOFF_MAX &&
           (spec->lease == 0 || spec->lease >= TASK_LEASE_MIN) &&
           spec->lease <= TASK_DURATION_MAX &&
           spec->start_timeout <= TASK_DURATION_MAX &&
           spec->run_timeout <= TASK_DURATION_MAX &&
           spec->delay <= TASK_DURATION_MAX && spec->at <= INT64_MAX &&
           spec->missed < TASK_MISSED_RULES;
}

/* The size is not judged, because the scheduler adds its defaults. */
static const char *
content_mistake(const TaskSpec *spec)
{
    bool recurs = spec->cron[0] != '\0' || spec->zone != NULL;
    const char *wrong = text_mistake(spec);
    Cron cron;

    if (wrong != NULL) {
        return wrong;
    }
    if (!numbers_valid(spec)) {
        return "a number of the task is out of range";
    }
    if ((spec->delay != 0) + (spec->at != 0) + recurs > 1) {
        return "expected at most one of --delay, --at and --cron";
    }
    if (recurs && spec->n_parents > 0) {
        return "a task with --cron cannot wait for other tasks";
    }
    return recurs ? cron_parse(&cron, spec->cron, spec->zone) : NULL;
}

const char *
task_wire_mistake(const TaskSpec *spec)
{
    return protobuf_c_message_get_packed_size(&spec->base) > TASK_SPEC_MAX
               ? "the task is larger than 32 KiB"
               : content_mistake(spec);
}

static bool
is_node(uint32_t node)
{
    return node >= 1 && node <= NODE_SET_MAX;
}

static bool
worker_valid(const TaskWorker *worker)
{
    return worker != NULL && is_node(worker->node) &&
           worker->mode < TASK_MODES && worker->capacity != NULL;
}

static bool
request_valid(const TaskRequest *request)
{
    switch (request->verb) {
    case TASK_SUBMIT:
        return request->spec != NULL;
    case TASK_START:
    case TASK_RENEW:
        return is_node(request->node) && request->life != 0;
    case TASK_FINISH:
        return is_node(request->node) && request->cause >= TASK_CAUSE_EXIT &&
               request->cause <= TASK_CAUSE_BUSY &&
               request->exit >= TASK_EXIT_UNKNOWN && request->exit <= 255;
    case TASK_OUTPUT:
    case TASK_DELIVER:
        return is_node(request->node);
    case TASK_ASSIGN:
        for (size_t i = 0; i < request->n_others; i++) {
            if (!is_node(request->others[i]) ||
                request->others[i] <=
                    (i > 0 ? request->others[i - 1] : request->node)) {
                return false;
            }
        }
        return is_node(request->node);
    case TASK_RULES:
        return request->rules != NULL;
    case TASK_WORKER:
        return worker_valid(request->worker);
    default:
        return request->verb < TASK_VERBS;
    }
}

TaskRequest *
task_wire_request(Slice bytes)
{
    g_autoptr(TaskRequest) request =
        service_message_unpack(&seedbed__scheduler__request__descriptor, bytes);

    if (request == NULL || task_wire_is_recent(request->spec)) {
        return NULL;
    }
    if (request->spec == NULL) {
        request->spec = g_steal_pointer(&request->recent_spec);
    }
    return request_valid(request) ? g_steal_pointer(&request) : NULL;
}

static bool
task_valid(const Task *task, const NodeSet *workers)
{
    bool placed = task->state == TASK_ASSIGNED || task->state == TASK_RUNNING;
    size_t parts =
        placed && task->spec != NULL ? task_wire_width(task->spec) : 0;

    for (size_t i = 0; i < task->n_attempts; i++) {
        if (!node_set_has(workers, task->attempts[i]->node) ||
            (task->attempts[i]->cause == TASK_CAUSE_NONE &&
             i + parts < task->n_attempts) ||
            task->attempts[i]->cause >= TASK_CAUSES ||
            task->attempts[i]->rank >= NODE_SET_MAX) {
            return false;
        }
    }
    for (size_t i = 0; i < task->n_output; i++) {
        if (task->output[i]->rank >= NODE_SET_MAX) {
            return false;
        }
    }
    return task->state < TASK_STATES && task->cause < TASK_CAUSES &&
           task->spec != NULL && content_mistake(task->spec) == NULL &&
           (task->spec->submitter == 0 ||
            node_set_has(workers, task->spec->submitter)) &&
           (!placed ||
            (task->n_attempts >= parts && task_wire_current(task, 0) != NULL));
}

TaskListing *
task_wire_listing(Slice bytes)
{
    g_autoptr(TaskListing) listing =
        service_message_unpack(&seedbed__scheduler__listing__descriptor, bytes);
    const TaskHead *head = listing != NULL ? listing->head : NULL;
    NodeSet workers = {0};

    if (head == NULL || head->rules == NULL || head->n_counts != TASK_STATES) {
        return NULL;
    }
    for (size_t i = 0; i < head->n_workers; i++) {
        const TaskWorker *worker = head->workers[i];

        if (!worker_valid(worker) || worker->used == NULL ||
            node_set_has(&workers, worker->node)) {
            return NULL;
        }
        node_set_add(&workers, worker->node);
    }
    for (size_t i = 0; i < listing->n_tasks; i++) {
        if (!task_valid(listing->tasks[i], &workers) ||
            (i > 0 && listing->tasks[i]->id <= listing->tasks[i - 1]->id)) {
            return NULL;
        }
    }
    return g_steal_pointer(&listing);
}

TaskReceipt *
task_wire_receipt(Slice bytes)
{
    g_autoptr(TaskReceipt) receipt =
        service_message_unpack(&seedbed__scheduler__receipt__descriptor, bytes);

    return receipt != NULL && receipt->task != 0 ? g_steal_pointer(&receipt)
                                                 : NULL;
}

TaskEvent *
task_wire_event(Slice bytes)
{
    g_autoptr(TaskEvent) event =
        service_message_unpack(&seedbed__scheduler__event__descriptor, bytes);

    for (size_t i = 0; event != NULL && i < event->n_nodes; i++) {
        if (!is_node(event->nodes[i])) {
            return NULL;
        }
    }
    return event != NULL && event->kind != TASK_EVENT_NONE &&
                   event->kind < TASK_KINDS && event->state < TASK_STATES &&
                   event->cause < TASK_CAUSES && event->node <= NODE_SET_MAX &&
                   event->n_counts == TASK_STATES
               ? g_steal_pointer(&event)
               : NULL;
}

Bytes *
task_wire_seal(Slice request)
{
    Seedbed__Scheduler__Datagram datagram = SEEDBED__SCHEDULER__DATAGRAM__INIT;

    datagram.request =
        (ProtobufCBinaryData){request.size, (uint8_t *)request.data};
    datagram.checksum = hash_bytes(request.data, request.size, 0);
    return service_message_pack(&datagram);
}

TaskRequest *
task_wire_unseal(Slice datagram)
{
    Seedbed__Scheduler__Datagram *sealed = service_message_unpack(
        &seedbed__scheduler__datagram__descriptor, datagram);
    TaskRequest *request = NULL;

    if (sealed != NULL &&
        sealed->checksum ==
            hash_bytes(sealed->request.data, sealed->request.len, 0)) {
        request = task_wire_request(
            slice_of(sealed->request.data, sealed->request.len));
    }
    service_message_free(sealed);
    return request;
}
