/* SPDX-License-Identifier: Apache-2.0 */
/* The cost of placing one task while many are queued: the choice, and the
 * command that assigns it. The peer is a plain scan for the first task that
 * fits. */
#include "nodes/scheduler/fit.h"
#include "nodes/scheduler/lifecycle.h"
#include "nodes/scheduler/dispatch.h"
#include "nodes/scheduler/scheduler.h"
#include "tests/bench/bench.h"

#define WORKERS 10u
#define MEMORY  (UINT64_C(1) << 30)
#define PLACED  bench_size(20000)

static void
apply(Board *board, TaskRequest request)
{
    ServiceReply reply = {0};

    lifecycle_apply(board, &request,
                    &(ServiceCommand){.steady = board->head->last_task * SIM_S},
                    &reply);
    g_assert(reply.status == SERVICE_OK);
    slice_drop(&reply.value);
    bytes_unref(reply.event);
}

/* A @large task needs more than half of a node's memory. */
static void
submit(Board *board, bool large, Stream *dice)
{
    TaskRequest request = task_wire_ask(TASK_SUBMIT, 0);
    TaskSpec spec = task_wire_spec();

    spec.n_command = 1;
    spec.command = (char *[]){(char *)"true"};
    spec.cpus = 1 + stream_below(dice, 8);
    spec.priority = (uint32_t)stream_below(dice, TASK_PRIORITY_MAX + 1);
    spec.memory = large * MEMORY / 2 + 1 + stream_below(dice, MEMORY / 2);
    request.spec = &spec;
    apply(board, request);
}

/* Half of each node's memory is in use. If @blocked, only the last of the
 * @queued tasks fits. */
static void
prepare(Board *board, unsigned queued, bool blocked, Stream *dice)
{
    ConfigKey keys[SCHEDULER_KEYS];

    board_init(board, NULL);
    scheduler_keys(board->head->rules, keys);
    board->head->rules->queue_max = queued;
    board->head->rules->tasks_kept = 1;
    board->head->rules->reserve_after = TASK_DURATION_MAX;
    for (NodeId node = 1; node <= WORKERS; node++) {
        TaskWorker *worker = board_worker(board, node);

        worker->mode = TASK_MODE_OPEN;
        worker->capacity->cpus = worker->capacity->slots = 16;
        worker->capacity->memory = MEMORY;
        worker->used->memory = MEMORY / 2;
    }
    for (unsigned i = 1; i <= queued; i++) {
        submit(board, blocked && i < queued, dice);
    }
}

/* Returns nanoseconds for each task. The queue keeps its length. */
static double
place(Board *board, Stream *dice)
{
    const unsigned count = PLACED;
    double seconds = 0;

    for (unsigned i = 0; i < count; i++) {
        TaskRequest request = task_wire_ask(TASK_ASSIGN, 0);
        double start = bench_seconds();
        Dispatch dispatch;

        dispatch_begin(&dispatch, board, board->head->last_task * SIM_S);
        request.task = dispatch_next(&dispatch, &request.node)->task->id;
        apply(board, request);
        seconds += bench_seconds() - start;
        apply(board, task_wire_ask(TASK_CANCEL, request.task));
        submit(board, false, dice);
    }
    return seconds * 1e9 / count;
}

/* Returns the nanoseconds of one scan. */
static double
scan(const Board *board)
{
    const TaskWorker *worker = board->desks[1].worker;
    TaskResources room = fit_free(worker, worker->used);
    double start = bench_seconds();

    BOARD_EACH (at, board->cards) {
        const Task *task = ((const Card *)g_tree_node_value(at))->task;

        if (task->state == TASK_QUEUED && fit_into(task->spec, &room)) {
            break;
        }
    }
    return (bench_seconds() - start) * 1e9;
}

static void
measure(BenchReport *report, unsigned queued, bool blocked)
{
    g_autofree char *name =
        g_strdup_printf("ns_%u_%s", queued, blocked ? "last_fits" : "all_fit");
    BenchSamples ours = {0}, theirs = {0};
    Stream dice = {.key = 1};
    Board board;

    prepare(&board, queued, blocked, &dice);
    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        bench_samples_add(&ours, place(&board, &dice));
        bench_samples_add(&theirs, scan(&board));
    }
    board_clear(&board);
    bench_report_metric(report, name, bench_samples_median(&ours));
    if (blocked) {
        bench_report_peer_metric(report, name, bench_samples_median(&theirs));
        bench_report_ratio(report, name, bench_samples_median(&ours),
                           bench_samples_median(&theirs));
    }
}

int
main(void)
{
    BenchReport report;

    bench_report_init(&report, "placing");
    for (unsigned queued = 1000; queued <= bench_size(100000); queued *= 10) {
        measure(&report, queued, false);
        measure(&report, queued, true);
    }
    bench_report_peer(&report, "scan");
    bench_report_print(&report);
    return 0;
}
