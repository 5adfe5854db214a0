/* SPDX-License-Identifier: Apache-2.0 */
/* Whenever something has happened, the executor compares all its executions
 * with the board and the time. It has one timer. */
#include "nodes/scheduler/executor/executor.h"

#include <inttypes.h>

#include "nodes/scheduler/executor/executor_attempt.h"
#include "nodes/scheduler/executor/result_file.h"
#include "nodes/scheduler/executor/unsent_results.h"
#include "nodes/service/service_protocol.h"

/* How long a node that stops tries to report, after its last process. */
#define FAREWELL (400 * SIM_MS)
/* The most executions that executor_inspect() shows. */
#define ROWS_MAX 100u

struct Executor {
    const MemberProtocol *services;
    const bool *enabled;
    ExecutionSite site;
    GPtrArray *executions; /* by token */
    uint64_t last_token;   /* the highest one so far */
    CourierErrand renewal;
    Inbox inbox;
    Outbox outbox;
    SimTime timer; /* its deadline, or SIM_NEVER */
    SimTime halt_at;
};

static int
compare_tokens(gconstpointer one, gconstpointer other)
{
    Execution *const *left = one, *const *right = other;

    return ((*left)->token > (*right)->token) -
           ((*left)->token < (*right)->token);
}

static void
add_new(Executor *executor, const Desk *desk)
{
    uint64_t known = executor->last_token;
    unsigned first = executor->executions->len;

    BOARD_EACH (at, desk->attempts) {
        const Task *task = ((const Card *)g_tree_node_value(at))->task;
        uint64_t token = task_wire_current(task, desk->worker->node)->token;

        if (token > known) {
            g_ptr_array_add(executor->executions,
                            execution_new(&executor->site, task, token));
            executor->last_token = MAX(executor->last_token, token);
        }
    }
    if (executor->last_token > known) {
        g_ptr_array_sort(executor->executions, compare_tokens);
    }
    for (unsigned i = first; i < executor->executions->len; i++) {
        outbox_restore(&executor->outbox, executor->executions->pdata[i]);
    }
}

static void
follow(Executor *executor)
{
    ExecutionSite *site = &executor->site;
    const Desk *desk = &site->board->desks[site->courier.self];
    TaskRequest renewal = task_wire_ask(TASK_RENEW, 0);

    site->worker = desk->worker;
    if (desk->worker == NULL || executor->outbox.busy) {
        return;
    }
    add_new(executor, desk);
    site->renews = false;
    for (unsigned i = 0; i < executor->executions->len; i++) {
        if (!execution_follow(executor->executions->pdata[i], site)) {
            g_ptr_array_remove_index(executor->executions, i--);
        }
    }
    if (site->renews) {
        renewal.life = site->life;
        renewal.stamp = site->courier.now;
        /* A lease may be short, so the pauses do not grow. */
        executor->renewal.pause = 0;
        courier_send(&site->courier, &executor->renewal, renewal);
    } else {
        executor->renewal = (CourierErrand){0};
    }
    if (!site->stopping) {
        inbox_follow(&executor->inbox, desk, &site->courier);
    }
}

static void
on_child(Executor *executor, const Input *input)
{
    for (unsigned i = 0; i < executor->executions->len; i++) {
        Execution *execution = executor->executions->pdata[i];

        if (execution->token == input->child.token) {
            execution_child(execution, &executor->site, input);
        }
    }
}

static bool
may_halt(Executor *executor)
{
    Courier *courier = &executor->site.courier;

    if (executor->site.used.slots == 0) {
        executor->halt_at = MIN(executor->halt_at, courier->now + FAREWELL);
    }
    return !executor->outbox.busy && executor->inbox.phase == INBOX_IDLE &&
           (executor->executions->len == 0 ||
            courier_reached(courier, executor->halt_at));
}

static void
halt(Executor *executor, Effects *fx)
{
    if (executor->executions->len > 0) {
        outbox_store(&executor->outbox, executor->executions,
                     executor->site.courier.self, fx);
    } else {
        effects_halt(fx, "stopped");
    }
}

/* Raft halts first when the node stops, so the leader is unknown then. */
static void
begin_step(Executor *executor, const Input *input, Effects *fx)
{
    ExecutionSite *site = &executor->site;

    site->board = service_protocol_state(executor->services, SERVICE_SCHEDULER);
    site->enabled = *executor->enabled;
    site->stopping |= input->kind == INPUT_STOP;
    site->courier.fx = fx;
    site->courier.now = input->now;
    site->courier.wake = SIM_NEVER;
    site->courier.leader =
        site->stopping ? 0 : service_protocol_leader(executor->services);
    site->courier.everyone = site->stopping ? site->board->head : NULL;
}

static void
step(void *self, const Input *input, Effects *fx)
{
    Executor *executor = self;
    Courier *courier = &executor->site.courier;

    begin_step(executor, input, fx);
    if (input->kind == INPUT_START) {
        executor->site.life = dice_u64(&input->dice, 0) | 1;
        inbox_start(&executor->inbox, input);
        outbox_start(&executor->outbox, input, fx);
    } else if (input->kind == INPUT_TIMER) {
        executor->timer = SIM_NEVER;
    } else if (input->kind == INPUT_CHILD) {
        on_child(executor, input);
    } else if (input->kind == INPUT_READ && input->read.token == OUTBOX_TOKEN) {
        outbox_read(&executor->outbox, input, fx);
    } else if (input->kind == INPUT_SYNCED &&
               input->synced.token == OUTBOX_TOKEN) {
        effects_halt(fx, input->synced.error == 0
                             ? "stopped"
                             : "executor: the disk cannot make " OUTBOX_FILE
                               " durable");
        return;
    } else if (input->kind == INPUT_READ) {
        inbox_read(&executor->inbox, input, fx);
    } else if (input->kind == INPUT_SYNCED) {
        inbox_synced(&executor->inbox, input, fx);
    }
    if (input->kind == INPUT_MESSAGE ||
        (input->kind == INPUT_LOCAL && input->local.bytes.size > 0)) {
        courier_receive(courier, input);
    } else {
        follow(executor);
    }
    courier_flush(courier, input);
    if (executor->site.stopping && may_halt(executor)) {
        halt(executor, fx);
    } else if (courier->wake < executor->timer) {
        executor->timer = courier->wake;
        effects_timer(fx, 0, executor->timer);
    }
}

void
executor_notice(Executor *executor, Effects *fx)
{
    Board *board =
        service_protocol_state(executor->services, SERVICE_SCHEDULER);
    const Courier *courier = &executor->site.courier;

    if (node_set_has(&board->news, courier->self) ||
        courier->leader != service_protocol_leader(executor->services)) {
        effects_local(fx, CHANNEL_EXECUTOR, slice_of("", 0));
    }
    service_protocol_hurry(executor->services, &board->news, fx);
}

void
executor_inspect(const void *data, NodeInspector *out)
{
    static const char *const phases[] = {"offered",    "claimed", "running",
                                         "terminated", "killed",  "over"};
    const Executor *executor = data;

    inspect_field(out, "executor",
                  "%" PRIu64 " slots used, %" PRIu64
                  " results stored%s, %u reports from before the restart%s",
                  executor->site.used.slots, executor->inbox.mark.result,
                  executor->inbox.phase != INBOX_IDLE ? " (stores more)" : "",
                  executor->outbox.reports.length,
                  executor->site.stopping ? ", stopping" : "");
    for (unsigned i = 0; i < MIN(executor->executions->len, ROWS_MAX); i++) {
        const Execution *execution = executor->executions->pdata[i];
        char name[64], detail[80] = "";

        if (execution->phase == EXECUTION_OVER) {
            g_snprintf(detail, sizeof detail,
                       ", result not yet applied: cause %s, exit %d",
                       task_wire_causes[execution->cause], execution->exit);
        } else if (execution->phase >= EXECUTION_RUNNING &&
                   execution->deadline != SIM_NEVER) {
            g_snprintf(detail, sizeof detail, ", next signal at %.6f s",
                       (double)execution->deadline / 1e9);
        }
        g_snprintf(name, sizeof name, "%" PRIu64 " with token %" PRIu64,
                   execution->task, execution->token);
        inspect_named_row(out, "process of task", name, "%s%s",
                          phases[execution->phase], detail);
    }
}

static void
destroy(void *self)
{
    Executor *executor = self;

    g_ptr_array_unref(executor->executions);
    outbox_clear(&executor->outbox);
    inbox_clear(&executor->inbox);
    courier_clear(&executor->site.courier);
    g_free(executor);
}

MemberProtocol
executor_new(NodeId self, const MemberProtocol *services, const bool *enabled)
{
    Executor *executor = g_new0(Executor, 1);

    executor->services = services;
    executor->enabled = enabled;
    executor->site.courier.self = self;
    executor->executions =
        g_ptr_array_new_with_free_func((GDestroyNotify)execution_free);
    inbox_init(&executor->inbox);
    executor->timer = executor->halt_at = SIM_NEVER;
    return (MemberProtocol){.name = "task",
                            .channel = CHANNEL_EXECUTOR,
                            .self = executor,
                            .step = step,
                            .free = destroy};
}
