/* SPDX-License-Identifier: Apache-2.0 */
/* A host with Linux programs, whose kernel outlives its processes. The kernel
 * keeps its timers, streams and disk operations, and takes inputs while the
 * program is paused or gone. */
#include "sim/engine/cell_private.h"

#include "nodes/ports.h"
#include "sim/engine/tcp.h"
#include "sim/linux/containers/containers.h"
#include "sim/linux/kernel/mailbox.h"
#include "sim/linux/requests/conversation.h"

/* All other inputs wait for the signal, so that the program takes no step after
 * the fault. */
static void
send_signal(Cell *cell, CellProcesses processes)
{
    Event event = {.kind = EVENT_SIGNAL};

    g_assert(cell_runs(cell) && cell->carrier->has_kernel);
    g_assert(processes != CELL_PROCESSES_GONE);
    if (processes == CELL_PROCESSES_DYING) {
        cell_note_end(cell);
    }
    cell->processes = processes;
    cell->paused = true;
    cell->plugin_state->paused_datagrams = 0;
    cell_emit(cell, cell->id, EVENT_CLASS_WORLD, cell->now + 1, cell_seq(cell),
              0, &event);
}

static void
on_signal(Cell *cell)
{
    static const MailboxOrderKind orders[] = {
        [CELL_PROCESSES_RUNNING] = MAILBOX_ORDER_RESUME,
        [CELL_PROCESSES_PAUSED] = MAILBOX_ORDER_PAUSE,
        [CELL_PROCESSES_DYING] = MAILBOX_ORDER_KILL};

    if (!cell->paused) {
        return; /* another event has told the kernel, or the power is lost */
    }
    g_assert(cell->processes < G_N_ELEMENTS(orders));
    cell->paused = false;
    cell->out->input.kind = INPUT_TIMER;
    cell->out->input.timer.id = mailbox_pack_order(orders[cell->processes], 0);
    cell_step(cell);
    cell_wake(cell);
}

static void
on_halt(Cell *cell)
{
    g_assert(cell->up && !cell->paused);
    cell_note_end(cell);
    cell->processes = CELL_PROCESSES_GONE;
    cell_wake(cell);
}

static void
renew(Cell *cell)
{
    CellPluginState *self = cell->plugin_state;

    g_assert(!cell_runs(cell));
    if (cell->hosts != NULL) {
        char *own = &cell->hosts[cell->id - 1];

        *own = (char)((*own & ~MAILBOX_HOST_MOVES) | (int)self->moves);
    }
    if (self->replaced && cell->up) {
        tcp_kill(cell);
        cell_disk_abandon(cell);
        cell_stop_program(cell);
        disk_kill(cell->disk);
    }
    if (self->replaced && self->stateless) {
        (void)disk_wipe(cell->disk);
    }
    cell->carrier->replacements +=
        self->replaced && cell->group->command.like_docker;
    self->replaced = false;
}

static void
count_input(Cell *cell)
{
    InputKind kind = cell->out->input.kind;

    g_assert(cell->processes != CELL_PROCESSES_RUNNING);
    if (cell->processes == CELL_PROCESSES_PAUSED) {
        cell->paused_count += cell->out->event.kind != EVENT_SIGNAL;
    } else {
        cell->down_count++;
        cell->undone_count += kind == INPUT_MESSAGE || kind == INPUT_LINK ||
                              ports_is_request(&cell->out->input, &(LinkId){0});
    }
}

static const char *
drops(Cell *cell, Channel channel)
{
    g_assert(cell->processes != CELL_PROCESSES_RUNNING);
    if (cell->processes == CELL_PROCESSES_PAUSED) {
        return cell->plugin_state->paused_datagrams++ < cell->inbox_max
                   ? NULL
                   : "inbox full";
    }
    return channel == CHANNEL_UDP || channel == CHANNEL_ETHERNET ? NULL
                                                                 : "node down";
}

static void
add_request(void *count, bool, const ReaderMessage *)
{
    ++*(unsigned *)count;
}

static unsigned
count_requests(Slice bytes)
{
    unsigned count = 0;
    Conversation *conversation = conversation_new(add_request, &count);

    conversation_feed(conversation, false, bytes);
    conversation_free(conversation);
    return count;
}

const CellKernelOps cell_kernel_ops = {
    send_signal, renew, on_signal, on_halt, count_input, drops, count_requests};
