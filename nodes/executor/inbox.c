/* SPDX-License-Identifier: Apache-2.0 */
/* One sync is under way at a time. Its token is the last result in it. */
#include "nodes/executor/inbox.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/bugs.h"

static void
format_line(char *line, const Task *task)
{
    static const TaskAttempt none = {.exit = TASK_EXIT_UNKNOWN};
    const TaskAttempt *last = task_wire_last(task);
    char code[12] = "null";
    int size;

    last = last != NULL ? last : &none;
    /* A late result must not change the line. */
    if (last->exit != TASK_EXIT_UNKNOWN && !last->late) {
        g_snprintf(code, sizeof(code), "%d", last->exit);
    }
    size = g_snprintf(
        line, INBOX_LINE,
        "{\"task\":%" PRIu64 ",\"state\":\"%s\",\"cause\":\"%s\",\"exit\":%s,"
        "\"node\":%u,\"attempt\":%u}",
        task->id, task_wire_states[task->state], task_wire_causes[task->cause],
        code, last->node, last->number);
    g_assert((unsigned)size < INBOX_LINE);
    memset(line + size, ' ', INBOX_LINE - (unsigned)size);
    line[INBOX_LINE - 1] = '\n';
}

static void
write_new(Inbox *inbox, const Desk *desk, Effects *fx)
{
    BacklogKey after = {MAX(inbox->written, desk->worker->delivered),
                        UINT64_MAX};
    size_t size = (desk->worker->results - after.rank) * INBOX_LINE;
    char *lines = effects_alloc(fx, size);
    Slice part = slice_of(lines, 0);
    uint64_t place = BUG(TASK_RESULT_OVERWRITES) ? inbox->written : after.rank;

    for (GTreeNode *at = g_tree_upper_bound(desk->results, &after);
         at != NULL && part.size < size; at = g_tree_node_next(at)) {
        const Card *card = g_tree_node_value(at);

        format_line(lines + part.size, card->task);
        part.size += INBOX_LINE;
    }
    inbox->written = desk->worker->results;
    effects_write(fx, INBOX_FILE, place * INBOX_LINE, &part, 1);
    effects_sync(fx, inbox->written, (const char *[]){INBOX_FILE}, 1);
}

void
inbox_follow(Inbox *inbox, const Desk *desk, Courier *courier)
{
    const TaskWorker *worker = desk->worker;

    if (inbox->durable == inbox->written &&
        worker->results > MAX(inbox->written, worker->delivered)) {
        write_new(inbox, desk, courier->fx);
    }
    if (inbox->durable > worker->delivered) {
        TaskRequest request = task_wire_ask(TASK_DELIVER, 0);

        request.result =
            BUG(TASK_RESULT_UNSYNCED) ? inbox->written : inbox->durable;
        courier_send(courier, &inbox->errand, request);
    }
}

void
inbox_synced(Inbox *inbox, const Input *input, Effects *fx)
{
    if (input->synced.error != 0) {
        effects_halt(fx,
                     "executor: the disk cannot make " INBOX_FILE " durable");
        return;
    }
    inbox->durable = input->synced.token;
    inbox->errand = (CourierErrand){0};
}
