/* SPDX-License-Identifier: Apache-2.0 */
/* One request is under way at a time, so the jobs keep their order. A request
 * without an answer is repeated with the same serial number. */
#include "nodes/scheduler/jobs/job_client.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/scheduler/jobs/job_trace.h"
#include "nodes/probes.h"
#include "nodes/scheduler/fit.h"
#include "nodes/scheduler/task_client.h"

#define DUE_TIMER (CLIENT_LOOP_TIMER + 1)
#define PAUSE_MAX (60 * SIM_S)
/* A step has at most 65,536 effects. Further jobs come due in the next one. */
#define DUE_MAX 65000u
/* Later times are cut to this one, which no run reaches. */
#define MS_MAX ((int64_t)(10 * TASK_DURATION_MAX / SIM_MS))
/* Begins the variable that has the client's id and the index of the job. */
#define MARK "SEEDBED_JOB="

typedef struct Client {
    TaskClient task;
    NodeId self;
    JobTrace *trace;
    int64_t priority_min, priority_max;
    SimTime skip;              /* a setting */
    SimTime start, now;        /* the first is when the trace begins */
    SimTime pause;             /* after the last refusal, or 0 */
    unsigned current, not_due; /* the first job without a fate, or JOB_DUE */
    TaskListing *listing;      /* the last one, for its workers; or NULL */
    TaskVerb verb;             /* of the last call */
    uint64_t call;             /* its id; 0: it is answered */
    uint64_t answered;         /* the last serial number that has an answer */
    uint64_t session;          /* of a submission without an answer, or 0 */
    char cpus[24]; /* JobTrace.cpus as the payload of a probe, or "" */
} Client;

static const Job *
job_at(const Client *client, unsigned index)
{
    return &g_array_index(client->trace->jobs, Job, index);
}

static SimTime
time_of(const Client *client, unsigned index)
{
    int64_t ms;

    if (index == client->trace->jobs->len) {
        return SIM_NEVER;
    }
    ms = job_at(client, index)->submit_ms - (int64_t)(client->skip / SIM_MS);
    return client->start + (SimTime)MIN(ms, MS_MAX) * SIM_MS;
}

static void
state_fate(const Client *client, unsigned index, JobFate fate, Effects *fx)
{
    const Job *job = job_at(client, index);
    uint64_t values[] = {job->line,
                         (uint64_t)job->cpus,
                         (uint64_t)job->memory,
                         (uint64_t)job->gpus,
                         client->now - time_of(client, index),
                         fate};

    effects_probe(fx, PROBE_JOB, values, 6, slice_of(NULL, 0));
}

/* Returns the spec of the current job, without texts. Priorities that the
 * scheduler does not have are scaled to its range. */
static TaskSpec
spec_of(const Client *client)
{
    const Job *job = job_at(client, client->current);
    uint64_t span = (uint64_t)(client->priority_max - client->priority_min);
    TaskSpec spec = task_wire_spec();

    spec.cpus = (uint64_t)job->cpus;
    spec.memory = (uint64_t)job->memory;
    spec.gpus = (uint64_t)job->gpus;
    spec.estimate =
        SIM_MS * (SimTime)MIN(job_trace_estimate_ms(job),
                              (int64_t)(TASK_DURATION_MAX / SIM_MS));
    spec.retries = job->exit_code != 0 ? 0 : spec.retries;
    if (span > 0 && client->priority_min >= 0 &&
        client->priority_max <= TASK_PRIORITY_MAX) {
        spec.priority = (uint32_t)job->priority;
    } else if (span > 0) {
        spec.priority =
            (uint32_t)((uint64_t)(job->priority - client->priority_min) /
                       (span / (TASK_PRIORITY_MAX + 1) + 1));
    }
    return spec;
}

/* Returns true if the known workers could run @spec when they are idle. */
static bool
fits(const Client *client, TaskSpec spec)
{
    return client->listing != NULL &&
           job_client_spread(&spec, client->listing->head);
}

bool
job_client_identify(const TaskSpec *spec, uint64_t *client, uint64_t *index)
{
    char *rest;

    if (spec->n_environment != 1 ||
        !g_str_has_prefix(spec->environment[0], MARK)) {
        return false;
    }
    *client = g_ascii_strtoull(spec->environment[0] + strlen(MARK), &rest, 10);
    *index = g_ascii_strtoull(rest, NULL, 10);
    return true;
}

static void
submit(Client *client, ClientCall *call)
{
    const Job *job = job_at(client, client->current);
    int64_t ms = MIN(job->run_ms, MS_MAX);
    TaskRequest request = task_wire_ask(TASK_SUBMIT, 0);
    TaskSpec spec = spec_of(client);
    char seconds[32], script[64], line[24], mark[40];
    char *environment[] = {mark};
    char *sleeps[] = {(char *)"sleep", seconds};
    char *fails[] = {(char *)"sh", (char *)"-c", script};

    g_snprintf(seconds, sizeof(seconds), "%" PRId64 ".%03" PRId64, ms / 1000,
               ms % 1000);
    g_snprintf(script, sizeof(script), "sleep %s; exit %u", seconds,
               job->exit_code);
    g_snprintf(line, sizeof(line), "line %u", job->line);
    g_snprintf(mark, sizeof(mark), MARK "%u %u", client->self, client->current);
    spec.environment = environment;
    spec.n_environment = 1;
    spec.command = job->exit_code != 0 ? fails : sleeps;
    spec.n_command = job->exit_code != 0 ? 3 : 2;
    spec.name = (char *)job->name;
    job_client_spread(&spec, client->listing->head);
    if (spec.name[0] == '\0' || task_wire_mistake(&spec) != NULL) {
        spec.name = line;
    }
    task_wire_attach(&request, &spec);
    /* In a new session, a repetition would make a second task. */
    if (client->session == 0) {
        client->session = client->task.service.session.id;
    }
    request.session = client->session;
    request.acknowledged = client->answered;
    request.serial = client->answered + 1;
    call->exact = true;
    task_client_ask(&client->task, call, request);
}

/* If the job fits no known worker, asks whether there are new ones. */
static void
next(void *self, ClientCall *call, G_GNUC_UNUSED Stream *dice)
{
    Client *client = self;

    client->call = call->id;
    client->verb = fits(client, spec_of(client)) ? TASK_SUBMIT : TASK_LIST;
    if (client->verb == TASK_SUBMIT) {
        submit(client, call);
    } else {
        call->operation = CLIENT_FILLER;
        task_client_ask(&client->task, call,
                        task_wire_ask(TASK_LIST, UINT64_MAX));
    }
}

/* The session may end during a pause, so a new one is opened after it. */
static void
go_on_at(Client *client, SimTime at)
{
    if (at > client->now) {
        client->task.service.session.id = 0;
    }
    client_loop_due(client->task.service.loop, at);
}

static void
try_later(Client *client)
{
    client->pause = CLAMP(2 * client->pause, SIM_S, PAUSE_MAX);
    go_on_at(client, client->now + client->pause);
}

static void
end_job(Client *client, JobFate fate, Effects *fx)
{
    state_fate(client, client->current++, fate, fx);
    client->pause = 0;
    go_on_at(client, time_of(client, client->current));
}

static void
take_workers(Client *client, Slice listing, Effects *fx)
{
    g_clear_pointer(&client->listing, service_message_free);
    client->listing = task_wire_listing(listing);
    if (!fits(client, (TaskSpec)SEEDBED__SCHEDULER__SPEC__INIT)) {
        try_later(client); /* no node runs tasks yet */
    } else if (!fits(client, spec_of(client))) {
        end_job(client, JOB_TOO_LARGE, fx);
    }
}

static void
answer(void *self, const ServiceReply *reply, Effects *fx)
{
    Client *client = self;
    bool ok = reply->status == SERVICE_OK;

    if (reply->id != client->call ||
        !(ok || reply->status == SERVICE_MISMATCH ||
          reply->status == SERVICE_EXPIRED)) {
        return;
    }
    client->call = client->session = 0;
    client->answered++;
    if (reply->status == SERVICE_MISMATCH) {
        try_later(client); /* the queue is full */
    } else if (client->verb == TASK_LIST) {
        take_workers(client, reply->value, fx);
    } else {
        end_job(client, ok ? JOB_SUBMITTED : JOB_UNSURE, fx);
    }
}

static void
start(Client *client, Effects *fx)
{
    const JobTrace *trace = client->trace;
    unsigned count = trace->jobs->len;
    uint64_t values[] = {count,
                         client->current,
                         trace->never_ran,
                         trace->incomplete,
                         trace->parts,
                         (uint64_t)job_at(client, count - 1)->submit_ms};

    if (trace->cpus > 0) {
        g_snprintf(client->cpus, sizeof(client->cpus), "%" PRIu64, trace->cpus);
    }
    client->start += client->now;
    effects_probe(fx, PROBE_JOB_TRACE, values, 6, slice_text(client->cpus));
    client->not_due = client->current;
    go_on_at(client, time_of(client, client->current));
}

static void
step(void *self, const Input *input, Effects *fx)
{
    Client *client = self;
    unsigned before;

    if (input->kind == INPUT_START && input->start.incarnation > 1) {
        effects_halt(fx, "it does not know which jobs it has submitted");
        return;
    }
    client->now = input->now;
    if (input->kind == INPUT_START) {
        start(client, fx);
    }
    before = client->not_due;
    while (time_of(client, client->not_due) <= client->now &&
           client->not_due - before < DUE_MAX) {
        state_fate(client, client->not_due++, JOB_DUE, fx);
    }
    if (input->kind == INPUT_START || client->not_due != before) {
        effects_timer(fx, DUE_TIMER, time_of(client, client->not_due));
    }
    service_client_step(self, input, fx);
}

/* Looks at two settings of the loop. */
static bool
read_pace(Client *client, const NodeSetup *setup, char *error,
          size_t error_size)
{
    g_autoptr(GString) rest = g_string_new(NULL);
    uint64_t outstanding = 0;
    const ConfigKey keys[] = {
        {"start", CONFIG_DURATION, &client->start, 0, UINT64_MAX, ""},
        {"outstanding", CONFIG_COUNT, &outstanding, 0, UINT64_MAX, ""}};

    if (!config_take(setup->config, keys, 2, rest, error, error_size)) {
        return false;
    }
    if (outstanding != 1) {
        g_strlcpy(error,
                  "cluster-jobs follows the times of its trace; remove the "
                  "keys rate and outstanding",
                  error_size);
    }
    return outstanding == 1;
}

static bool
read_trace(Client *client, NodeInput *input, char *error, size_t error_size)
{
    if (input == NULL) {
        g_strlcpy(error,
                  "input:0: found nothing, expected a job trace here or in "
                  "input_file",
                  error_size);
        return false;
    }
    input->taken = true;
    client->trace = job_trace_read(input->text, error, error_size);
    if (client->trace == NULL) {
        return false;
    }
    client->priority_min = client->priority_max = job_at(client, 0)->priority;
    for (unsigned i = 0; i < client->trace->jobs->len; i++) {
        const Job *job = job_at(client, i);

        client->priority_min = MIN(client->priority_min, job->priority);
        client->priority_max = MAX(client->priority_max, job->priority);
        client->current += (uint64_t)job->submit_ms < client->skip / SIM_MS;
    }
    if (client->current == client->trace->jobs->len) {
        g_strlcpy(error, "skip: found a time after the last job, expected less",
                  error_size);
        return false;
    }
    return true;
}

static void
destroy(void *self)
{
    Client *client = self;

    task_client_clear(&client->task);
    g_clear_pointer(&client->trace, job_trace_free);
    g_clear_pointer(&client->listing, service_message_free);
    g_free(client);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Client *client = g_new0(Client, 1);
    const ConfigKey key = {"skip",
                           CONFIG_DURATION,
                           &client->skip,
                           0,
                           100 * TASK_DURATION_MAX,
                           "The run begins this long after the first job."};

    client->self = setup->self;
    client->task.next = next;
    client->task.answer = answer;
    if (!task_client_init(&client->task, setup, &key, 1, error, error_size)) {
        g_free(client);
        return NULL;
    }
    if (!read_pace(client, setup, error, error_size) ||
        !read_trace(client, setup->input, error, error_size)) {
        destroy(client);
        return NULL;
    }
    return client;
}

const NodeProgram job_client_program = {
    .abi = NODE_ABI,
    .name = "cluster-jobs",
    .summary = "submits the jobs of a trace to cluster",
    .make = make,
    .step = step,
    .free = destroy,
};

bool
job_client_spread(TaskSpec *spec, const TaskHead *head)
{
    TaskSpec part = *spec;

    for (uint32_t width = 1; width <= head->n_workers; width++) {
        uint32_t count = 0;

        part.nodes = width > 1 ? width : 0;
        part.cpus = (spec->cpus + width - 1) / width;
        part.memory = (spec->memory + width - 1) / width;
        part.gpus = (spec->gpus + width - 1) / width;
        for (size_t i = 0; i < head->n_workers && count < width; i++) {
            count += fit_into(&part, head->workers[i]->capacity);
        }
        if (count == width) {
            *spec = part;
            return true;
        }
    }
    return false;
}
