/* SPDX-License-Identifier: Apache-2.0 */
/* Applies any commands to the scheduler. Each has a byte with its size before
 * it. A snapshot of the result has to give the same state. */
#include "nodes/scheduler/dispatch.h"
#include "nodes/scheduler/scheduler.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void
apply(Board *board, Slice request, SimTime now)
{
    ServiceReply reply = {0};

    scheduler_service.apply(
        board,
        &(ServiceCommand){.request = request, .time = now, .steady = now},
        &reply);
    slice_drop(&reply.value);
    bytes_unref(reply.event);
}

static void
lead(Board *board, TaskRequest request, SimTime now)
{
    Bytes *bytes = service_message_pack(&request);

    apply(board, slice_bytes(bytes), now);
    bytes_unref(bytes);
}

/* Returns a board with one worker and one task. */
static Board *
prepare(void)
{
    TaskRequest request = task_wire_ask(TASK_SUBMIT, 0);
    Board *board = scheduler_service.make();
    TaskWorker *worker = board_worker(board, 1);
    TaskSpec spec = task_wire_spec();
    ConfigKey keys[SCHEDULER_KEYS];

    scheduler_keys(board->head->rules, keys);
    board->head->rules->tasks_kept = 2;
    worker->mode = TASK_MODE_OPEN;
    worker->capacity->cpus = worker->capacity->slots = 2;
    spec.n_command = 1;
    spec.command = (char *[]){(char *)"true"};
    request.spec = &spec;
    lead(board, request, 0);
    return board;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static uint8_t picture[1 << 24];
    const Service *service = &scheduler_service;
    Slice rest = slice_of(data, MIN(size, 1024));
    Board *board = prepare();
    uint64_t digest;
    void *frozen;

    for (SimTime now = 0; rest.size > 0; now += 3 * SIM_S) {
        TaskRequest assign = task_wire_ask(TASK_ASSIGN, 0);
        Slice request = slice_sub(rest, 1, rest.data[0]);
        Dispatch dispatch;
        const Card *card;

        dispatch_begin(&dispatch, board, now);
        if ((card = dispatch_next(&dispatch, &assign.node)) != NULL) {
            assign.task = card->task->id;
            lead(board, assign, now);
        }
        for (BoardList list = BOARD_STEADY; list <= BOARD_CRON; list++) {
            if ((card = board_first(board->lists[list])) != NULL) {
                lead(board, task_wire_ask(TASK_DUE, card->task->id), now);
            }
        }
        if (service->decode(request, &(ServiceRequest){0})) {
            apply(board, request, now);
        }
        rest = slice_sub(rest, 1 + request.size, SIZE_MAX);
    }
    digest = service->digest(board);
    frozen = service->freeze(board);
    rest = slice_of(picture,
                    service->frozen_read(frozen, picture, sizeof(picture)));
    service->frozen_free(frozen);
    g_assert(service->restore(board, rest));
    g_assert(service->digest(board) == digest);
    service->restore(board, slice_of(data, size));
    service->free(board);
    return 0;
}
