/* SPDX-License-Identifier: Apache-2.0 */
/* Faults of a host: it loses power, its process is killed, paused or crashes by
 * itself; its clock and its network change. */
#include "sim/engine/cell_private.h"

#include <string.h>

#include "nodes/host/printed.h"
#include "sim/engine/tcp.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/util/streams.h"

static void kill_process(Cell *cell, FactCrash how, const char *text);

/* The program returned an effect that is not allowed. That counts as a crash of
 * its own. */
void
cell_nonsense(Cell *cell, const char *format, ...)
{
    CarrierDeath death = {.nonsense = true};
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(death.text, sizeof(death.text), format, arguments);
    va_end(arguments);
    cell_die(cell, &death);
}

/* The program crashed by itself, and will not be started
 * again. The machine still runs: it resets the streams. */
void
cell_die(Cell *cell, const CarrierDeath *death)
{
    const char *printed = death->printed;

    cell->death = cell->death ?: g_new(CarrierDeath, 1);
    *cell->death = *death;
    cell->death->died = true;
    cell->failed = true;
    cell->out->record.death = cell->death;
    if (printed != NULL) {
        printed_probe(&cell->out->fx, slice_text(printed), 0);
        cell->out->record.absent_probes &= ~PROBE_BIT(PRINTED);
    }
    cell_end_process(cell);
}

/* Ends the process. The machine and its page cache survive. */
void
cell_end_process(Cell *cell)
{
    if (cell->carrier->has_kernel && !cell->failed) {
        cell->world->kernels->on_halt(cell);
    } else {
        tcp_kill(cell);
        cell_disk_abandon(cell);
        cell_stop_program(cell);
        if (cell->disk != NULL) {
            disk_kill(cell->disk);
        }
    }
    tcp_forget_blocked(cell);
    if ((cell->stopping || cell->start_waits) && !cell->held_down &&
        !cell->failed) {
        cell_restart(cell,
                     cell->now + 1); /* it stopped after the fault's end */
    }
}

static void
note_first_timer(Cell *cell)
{
    cell->missed_at = SIM_NEVER;
    for (unsigned i = 0; i < cell->timers->len; i++) {
        cell->missed_at =
            MIN(cell->missed_at, g_array_index(cell->timers, CellTimer, i).at);
    }
}

void
cell_note_end(Cell *cell)
{
    cell_block_forget(cell);
    if (!cell_runs(cell)) {
        return;
    }
    note_first_timer(cell);
    if (cell->is_client && (cell->held_down || cell->stopping)) {
        Event gone = {.kind = EVENT_GONE};

        cell_emit(cell, cell->id, EVENT_CLASS_START, cell->now + 1,
                  cell_seq(cell), 0, &gone);
    }
}

/* Marks the process as gone; the machine may still run. The carrier frees the
 * program only at the next start, because its last effects may point into its
 * memory. */
void
cell_stop_program(Cell *cell)
{
    Event *event;

    cell_note_end(cell);
    cell->processes = CELL_PROCESSES_RUNNING;
    cell->up = false;
    cell->paused = false;
    cell_forget_answers(cell);
    while ((event = g_queue_pop_head(cell->inbox)) != NULL) {
        cell->undone_count +=
            event->kind == EVENT_DATAGRAM || event->kind == EVENT_CHUNK;
        if (event->kind == EVENT_CHUNK) {
            tcp_unread(cell, event);
        }
        cell_event_drop(event);
        g_free(event);
    }
    for (unsigned i = 0; i < cell->waiting->len; i++) {
        cell_effects_waiting_clear(
            &g_array_index(cell->waiting, CellWaiting, i));
    }
    g_array_set_size(cell->waiting, 0);
    g_array_set_size(cell->operations, 0);
    g_array_set_size(cell->failed_tokens, 0);
    memset(cell->issued, 0, sizeof(cell->issued));
    g_array_set_size(cell->timers, 0);
    g_hash_table_remove_all(cell->timer_slots);
    g_clear_pointer(&cell->children, g_hash_table_unref);
}

void
cell_crash(Cell *cell)
{
    Fact *fact = cell_fact(cell, FACT_CRASH);

    fact->text = "power loss";
    cell->powered = false;
    tcp_crash(cell);
    cell_stop_program(cell);
    cell->carrier->ops->kill(cell->carrier);
    for (unsigned i = 0; i < cell->held->len; i++) {
        bytes_unref(g_array_index(cell->held, CellHeld, i).bytes);
    }
    g_array_set_size(cell->held, 0);
    if (cell->disk != NULL) {
        DiskLoss loss = {0};

        disk_age(cell->disk, cell->now);
        disk_crash(cell->disk, &loss);
        usage_cut(disk_usage(cell->disk), cell->now);
        cell_disk_tell_loss(cell, &loss);
        if (loss.lied) {
            cell_damaged(cell, FAULT_DISK_LOST_SYNC);
        }
        if (cell->wipe) {
            cell->wipe = false;
            if (disk_wipe(cell->disk)) {
                cell_damaged(cell, FAULT_DISK_WIPE);
            }
        }
    }
}

void
cell_kill(Cell *cell)
{
    kill_process(cell, FACT_CRASH_KILL, "kill");
}

static void
kill_process(Cell *cell, FactCrash how, const char *text)
{
    Fact *fact = cell_fact(cell, FACT_CRASH);

    fact->text = text;
    fact->value = how;
    if (cell->carrier->has_kernel) {
        cell->world->kernels->signal(cell, CELL_PROCESSES_DYING);
        return;
    }
    cell_end_process(cell);
    cell->carrier->ops->kill(cell->carrier);
}

void
cell_stop(Cell *cell, SimTime time)
{
    Event told = {.kind = EVENT_STOP, .process.incarnation = cell->incarnation};
    Event late = {.kind = EVENT_STOP_LATE,
                  .process.incarnation = cell->incarnation};

    if (!cell_runs(cell) || cell->stopping) {
        return;
    }
    cell->stopping = true;
    if (cell->group != NULL) {
        time = cell->group->command.stop_grace ?: time;
    }
    cell_emit(cell, cell->id, EVENT_CLASS_LINK, cell->now + 1, cell_seq(cell),
              0, &told);
    cell_emit(cell, cell->id, EVENT_CLASS_TIMER, cell->now + 1 + time,
              cell_seq(cell), 0, &late);
}

bool
cell_on_stop(Cell *cell, const Event *event)
{
    if (!cell_runs(cell) || event->process.incarnation != cell->incarnation) {
        return false;
    }
    cell->out->input.kind = INPUT_STOP;
    cell_step(cell);
    return true;
}

void
cell_on_late(Cell *cell, const Event *event)
{
    if (cell_runs(cell) && event->process.incarnation == cell->incarnation) {
        kill_process(cell, FACT_CRASH_LATE, "did not stop in time");
    }
}

void
cell_configure(Cell *cell, char *config)
{
    Event event = {.kind = EVENT_CONFIG,
                   .process.incarnation = cell->incarnation};

    g_free(cell->config);
    cell->config = scenario_secrets_fill(config);
    if (cell_runs(cell)) {
        cell_emit(cell, cell->id, EVENT_CLASS_LINK, cell->now + 1,
                  cell_seq(cell), 0, &event);
    }
}

/* A program that was paused gets only the latest settings, as if it had read
 * its file now. */
bool
cell_on_config(Cell *cell, const Event *event)
{
    Bytes *bytes;

    if (!cell_runs(cell) || event->process.incarnation != cell->incarnation) {
        return false;
    }
    bytes = bytes_copy(cell->config, strlen(cell->config));
    cell_scrap(cell, bytes);
    cell->out->input.kind = INPUT_CONFIG;
    cell->out->input.config.bytes = slice_bytes(bytes);
    cell->told_count++;
    cell_step(cell);
    return true;
}

bool
cell_on_obeyed(Cell *cell, const Event *event)
{
    if (!cell->up || cell->booted_at > event->obeyed.asked_at) {
        return false;
    }
    cell->out->input.kind = INPUT_TIMER;
    cell->out->input.timer.id = event->obeyed.timer;
    cell_step(cell);
    return true;
}

void
cell_restart(Cell *cell, SimTime at)
{
    Event event = {.kind = EVENT_START};

    /* After EVENT_GONE, also with --explore-order. */
    at += cell->is_client && cell->incarnation > 0;
    cell_emit(cell, cell->id, EVENT_CLASS_START, at, cell_seq(cell), 0, &event);
}

void
cell_pause(Cell *cell, bool paused, SimTime at)
{
    bool has_kernel = cell->carrier->has_kernel;
    bool was_paused =
        has_kernel ? cell->processes == CELL_PROCESSES_PAUSED : cell->paused;

    cell->starts_paused =
        paused && (cell->incarnation == 0 || cell->start_waits);
    if (!cell_runs(cell) || was_paused == paused) {
        return;
    }
    cell_fact(cell, paused ? FACT_PAUSE : FACT_RESUME);
    if (has_kernel && paused) {
        note_first_timer(cell); /* the kernel may cancel it until the end */
    }
    if (has_kernel) {
        cell->world->kernels->signal(cell, paused ? CELL_PROCESSES_PAUSED
                                                  : CELL_PROCESSES_RUNNING);
        return;
    }
    cell->paused = paused;
    cell->cpu_free_at = at;
    cell_wake(cell);
}

void
cell_memory(Cell *cell, uint64_t budget, SimTime at)
{
    Event event = {.kind = EVENT_MEMORY, .budget = budget};

    cell_emit(cell, cell->id, EVENT_CLASS_LINK, at, cell_seq(cell), 0, &event);
}

void
cell_clock_changed(Cell *cell, SimTime at)
{
    for (unsigned i = 0; i < cell->timers->len; i++) {
        CellTimer *timer = &g_array_index(cell->timers, CellTimer, i);
        Event event = {
            .kind = EVENT_TIMER, .timer.slot = i, .timer.boot = cell->boot};
        SimTime before;

        if (timer->mono_at == SIM_NEVER) {
            continue;
        }
        before = timer->at;
        timer->at = MAX(clock_when(&cell->clock, timer->mono_at), at + 1);
        timer->retimed |= timer->at != before;
        if (timer->at < timer->queued_at) {
            timer->queued_at = timer->at;
            cell_emit(cell, cell->id, EVENT_CLASS_TIMER, timer->at, timer->seq,
                      0, &event);
        }
    }
}

void
cell_network_changed(Cell *cell, SimTime at)
{
    cell->now = at;
    if (cell->held->len > 0) {
        GArray *held = cell->held;

        cell->held = g_array_new(FALSE, FALSE, sizeof(CellHeld));
        for (unsigned i = 0; i < held->len; i++) {
            CellHeld *one = &g_array_index(held, CellHeld, i);

            cell_effects_datagram(cell, one->peer, one->channel, one->seq,
                                  one->bytes);
        }
        g_array_free(held, TRUE);
    }
    tcp_network_changed(cell, at);
}

void
cell_redraw(Cell *cell)
{
    const CellWorld *world = cell->world;
    uint64_t seed = world->seed ^ world->salt;

    cell->dice_key = streams_key(seed, "dice", cell->id, 0);
    cell_links_redraw(cell);
    if (cell->disk != NULL) {
        disk_redraw(cell->disk, streams_key(seed, "disk", cell->id, 0));
    }
}
