/* SPDX-License-Identifier: Apache-2.0 */
/* Gives the jobs of a trace to the scheduler's state machine and its policy,
 * with commands that take no time.
 *
 *     replay_jobs TRACE POLICY NODES SIZE
 *
 * Each node has SIZE CPUs and SIZE GPUs; memory, priorities and failures are
 * left out. Prints a line for each job: submit time, run time, estimate, size
 * and wait. Times are in milliseconds. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "nodes/scheduler/dispatch.h"
#include "nodes/scheduler/fit.h"
#include "nodes/scheduler/jobs/job_client.h"
#include "nodes/scheduler/jobs/job_trace.h"
#include "nodes/scheduler/lifecycle.h"
#include "nodes/scheduler/scheduler.h"

static Board board;
static const Job *jobs; /* the task with the id n is jobs[n - 1] */
static int64_t now, *starts;
static GPtrArray *running; /* Task */

static void
apply(TaskRequest request)
{
    ServiceReply reply = {0};

    lifecycle_apply(&board, &request,
                    &(ServiceCommand){.steady = (SimTime)now * SIM_MS}, &reply);
    g_assert(reply.status == SERVICE_OK);
    slice_drop(&reply.value);
    bytes_unref(reply.event);
}

/* Sends @verb for each part of @task. */
static void
report(const Task *task, TaskVerb verb)
{
    TaskRequest request = task_wire_ask(verb, task->id);
    unsigned count;
    TaskAttempt **parts = task_wire_parts(task, &count);

    request.life = 1;
    request.cause = TASK_CAUSE_EXIT;
    for (unsigned i = 0; i < count; i++) {
        request.node = parts[i]->node;
        request.token = parts[i]->token;
        apply(request);
    }
}

static void
submit(const Job *job)
{
    TaskRequest request = task_wire_ask(TASK_SUBMIT, 0);
    TaskSpec spec = task_wire_spec();

    spec.n_command = 1;
    spec.command = (char *[]){(char *)"true"};
    spec.cpus = (uint64_t)job->cpus;
    spec.gpus = (uint64_t)job->gpus;
    spec.estimate = (SimTime)job_trace_estimate_ms(job) * SIM_MS;
    if (!job_client_spread(&spec, board.head)) {
        g_error("the job in line %u is too large", job->line);
    }
    request.spec = &spec;
    apply(request);
}

/* Returns false if no task can start. */
static bool
start_one(void)
{
    TaskRequest request = task_wire_ask(TASK_ASSIGN, 0);
    uint32_t others[NODE_SET_MAX];
    Dispatch dispatch;
    const Card *card;

    dispatch_begin(&dispatch, &board, (SimTime)now * SIM_MS);
    if ((card = dispatch_next(&dispatch, &request.node)) == NULL) {
        return false;
    }
    request.task = card->task->id;
    request.others = others;
    for (NodeId id = request.node;
         (id = node_set_next(&dispatch.chosen, id)) != 0;) {
        others[request.n_others++] = id;
    }
    apply(request);
    report(card->task, TASK_START);
    starts[request.task - 1] = now;
    g_ptr_array_add(running, card->task);
    return true;
}

static int64_t
end_of(unsigned place)
{
    uint64_t index = ((const Task *)running->pdata[place])->id - 1;

    return starts[index] + jobs[index].run_ms;
}

static void
replay(unsigned count)
{
    for (unsigned next = 0; next < count || running->len > 0;) {
        now = next < count ? jobs[next].submit_ms : INT64_MAX;
        for (unsigned i = 0; i < running->len; i++) {
            now = MIN(now, end_of(i));
        }
        for (unsigned i = running->len; i-- > 0;) {
            if (end_of(i) == now) {
                report(g_ptr_array_remove_index_fast(running, i), TASK_FINISH);
            }
        }
        while (next < count && jobs[next].submit_ms == now) {
            submit(&jobs[next++]);
        }
        while (start_one()) {
        }
    }
}

int
main(int argc, char **argv)
{
    g_autofree char *text = NULL;
    ConfigKey keys[SCHEDULER_KEYS];
    JobTrace *trace = NULL;
    char error[256] = "expected TRACE POLICY NODES SIZE";

    if (argc != 5 || !g_file_get_contents(argv[1], &text, NULL, NULL) ||
        (trace = job_trace_read(text, error, sizeof(error))) == NULL) {
        fprintf(stderr, "replay_jobs: %s\n", error);
        return 2;
    }
    board_init(&board, NULL);
    scheduler_keys(board.head->rules, keys);
    board.head->rules->queue_max = trace->jobs->len;
    board.policy = strcmp(argv[2], "easy") == 0 ? TASK_EASY : TASK_FCFS;
    for (NodeId node = 1; node <= g_ascii_strtoull(argv[3], NULL, 10); node++) {
        TaskWorker *worker = board_worker(&board, node);

        worker->mode = TASK_MODE_OPEN;
        worker->capacity->cpus = worker->capacity->gpus =
            worker->capacity->slots = g_ascii_strtoull(argv[4], NULL, 10);
    }
    jobs = &g_array_index(trace->jobs, Job, 0);
    starts = g_new0(int64_t, trace->jobs->len);
    running = g_ptr_array_new();
    replay(trace->jobs->len);
    for (unsigned i = 0; i < trace->jobs->len; i++) {
        printf("%" PRId64 " %" PRId64 " %" PRId64 " %" PRId64 " %" PRId64 "\n",
               jobs[i].submit_ms, jobs[i].run_ms,
               job_trace_estimate_ms(&jobs[i]), MAX(jobs[i].cpus, jobs[i].gpus),
               starts[i] - jobs[i].submit_ms);
    }
    board_clear(&board);
    job_trace_free(trace);
    return 0;
}
