/* SPDX-License-Identifier: Apache-2.0 */
/* Handles an event of a host: makes the program's input, steps it, and keeps
 * the order of events while the CPU is slow or paused. */
#include "sim/engine/cell_private.h"

#include <string.h>

#include "nodes/host/inspector.h"
#include "nodes/probes.h"
#include "sim/carriers/crash_box.h"
#include "sim/engine/cell_cpu.h"
#include "sim/engine/flow.h"
#include "sim/engine/tcp.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/util/streams.h"

/* The most inputs of one node in a virtual millisecond. A busy node has a
 * thousandth of that. */
#define BURST_MAX 500000u

/* The disk of a client that has a command. */
static const DiskConfig client_disk = {.write = 10 * SIM_US,
                                       .sync = SIM_MS,
                                       .read = 100 * SIM_US,
                                       .size = SCENARIO_COMMAND_CLIENT_DISK,
                                       .model = DISK_MODEL_EXT4};

COLD static void on_segment(Cell *cell, Event event);
static bool deliver(Cell *cell, const Event *event);
static bool must_wait(Cell *cell, const Event *event);
static void run_inbox(Cell *cell);
static bool start(Cell *cell, bool idle);
static bool make_node(Cell *cell, NodeSetup *setup);
static bool on_datagram(Cell *cell, const Event *event);
static bool timer_due(Cell *cell, const Event *event);
static bool on_timer(Cell *cell, const Event *event);
static bool on_memory(Cell *cell, const Event *event);
static bool on_visit(Cell *cell, const Event *event);
static bool never_ends(Cell *cell);
COLD static void take_state(Cell *cell);
COLD static void refuse_wiped(Effects *fx);
static uint64_t shuffled(const Cell *cell, uint64_t order1, uint64_t seq,
                         unsigned copy);

Cell *
cell_sender(const Cell *cell, LinkId link)
{
    for (const GSList *at = cell->senders; at != NULL; at = at->next) {
        if (((Cell *)at->data)->only_link == link) {
            return at->data;
        }
    }
    return NULL;
}

/* Returns the sender that @event is for, or else @cell. */
COLD static Cell *
receiver_of(Cell *cell, const Event *event)
{
    Cell *own = cell_sender(
        cell, event->kind == EVENT_SEGMENT || event->kind == EVENT_CHUNK
                  ? ((const Chunk *)event->data)->link
              : event->kind == EVENT_STREAM_RETRY ||
                      event->kind == EVENT_STREAM_RESET ||
                      event->kind == EVENT_BURST_PASSED ||
                      event->kind == EVENT_STREAM_ROOM
                  ? event->stream.link
              : event->kind == EVENT_VISIT ? event->local.link
                                           : 0);

    if (own == NULL) {
        return cell;
    }
    cell->now = MAX(cell->now, event_at(event));
    own->queue = cell->queue;
    own->outbox = cell->outbox;
    own->out = cell->out;
    cell_links_changed(own);
    return own;
}

bool
cell_handle(Cell *cell, const Event *event)
{
    Cell *host = cell;

    if (RARE(cell->senders != NULL)) {
        cell = receiver_of(cell, event);
    }
    g_assert(event_cell(event) == cell->id);
    g_assert(event_at(event) >= cell->now);
    g_assert(cell->up ? cell->powered && !cell->failed
                      : cell->timers->len == 0 && cell->waiting->len == 0 &&
                            cell->processes == CELL_PROCESSES_RUNNING);
    cell->now = event_at(event);
    if (RARE(cell->links.crowded)) {
        cell_links_trim(cell);
    }
    if (event != &cell->out->event) {
        cell->out->event = *event;
    }
    cell->out->has_input = false;
    /* Only some members are cleared. Clearing the whole record or input would
     * take longer than handling many events. */
    cell->out->record.event = &cell->out->event;
    cell->out->record.message = 0;
    cell->out->record.peer = 0;
    cell->out->record.death = NULL;
    cell->out->record.state.data = NULL;
    cell->out->record.absent_probes = UINT64_MAX;

    switch (RARE(host->downlink != NULL) && cell_downlink_takes(host, event)
                ? EVENT_BURST
                : event->kind) {
    case EVENT_BURST:
        break;
    case EVENT_BURST_PASSED:
        cell_downlink_passed(cell, event);
        break;
    case EVENT_CPU:
        if (cell->cpu_queued_at == cell->now) {
            cell->cpu_queued_at = 0;
            run_inbox(cell);
        }
        break;
    case EVENT_STREAM_RETRY:
        tcp_retry(cell, event->stream.link, event->stream.instance);
        break;
    case EVENT_STREAM_DEAD:
        tcp_dead(cell, event);
        break;
    case EVENT_STREAM_WINDOW:
        tcp_window(cell, event);
        break;
    case EVENT_SEGMENT:
        on_segment(cell, *event);
        break;
    case EVENT_BLOCK:
        cell_on_block(cell);
        break;
    case EVENT_CHILD_WAKE:
        cell_child_wake(cell, event);
        break;
    case EVENT_STOP_LATE:
        cell_on_late(cell, event);
        break;
    case EVENT_SIGNAL:
        cell->world->kernels->on_signal(cell);
        break;
    case EVENT_HOST:
        cell->hosts[event->host.id - 1] = (char)event->host.state;
        break;
    case EVENT_GONE:
        break; /* sim/engine/statements.c fills in the record */
    case EVENT_TIMER:
        if (!timer_due(cell, event)) {
            return false;
        }
        /* fall through */
    default:
        if (!must_wait(cell, event)) {
            deliver(cell, event);
        }
        break;
    }
    cell->out->record.input = cell->out->has_input ? &cell->out->input : NULL;
    cell->out->record.fx = &cell->out->fx;
    cell->out->record.facts = cell->out->facts.items;
    cell->out->record.fact_count = cell->out->facts.count;
    cell->out->record.plain_facts = !cell->out->facts.odd;
    return cell->out->has_input || cell->out->facts.count > 0 ||
           event->kind == EVENT_GONE;
}

/* The machine acknowledges a segment at once. The program may get it later. */
static void
on_segment(Cell *cell, Event event)
{
    event.kind = EVENT_CHUNK;
    if (cell->world->flows->segment(cell, event.data) &&
        !must_wait(cell, &event)) {
        deliver(cell, &event);
    }
}

/* Makes the input of an event. Releases what the event carries. */
static bool
deliver(Cell *cell, const Event *event)
{
    if (RARE(cell->block != FACT_BLOCK_NONE) && cell_block_holds(cell, event)) {
        return false;
    }
    switch (event->kind) {
    case EVENT_START:
        cell->waits &= event->ends_wait == 0;
        return start(cell, false);
    case EVENT_SYNCED:
        return cell_disk_synced(cell, event);
    case EVENT_READ:
        return cell_disk_read(cell, event);
    case EVENT_DATAGRAM:
        return on_datagram(cell, event);
    case EVENT_CHUNK:
        return tcp_chunk(cell, event);
    case EVENT_STREAM_RESET:
        return tcp_reset(cell, event);
    case EVENT_STREAM_ROOM:
        return tcp_room(cell, event);
    case EVENT_SOCKET:
        return cell->world->flows->socket_input(cell, event);
    case EVENT_TIMER:
        return on_timer(cell, event);
    case EVENT_MEMORY:
        return on_memory(cell, event);
    case EVENT_STOP:
        return cell_on_stop(cell, event);
    case EVENT_CHILD:
        return cell_child_input(cell, event);
    case EVENT_CONFIG:
        return cell_on_config(cell, event);
    case EVENT_OBEYED:
        return cell_on_obeyed(cell, event);
    case EVENT_VISIT:
    case EVENT_VOLUME:
        return on_visit(cell, event);
    default:
        g_assert_not_reached();
    }
}

static inline bool
continues(const Event *event)
{
    return event->kind == EVENT_CHUNK &&
           ((const Chunk *)event->data)->continues;
}

/* Only the program's work takes time. A write counts once, however the network
 * cuts it. A kernel has more timers with more threads, so only a fault slows
 * these. */
static inline SimTime
service_time(const Cell *cell, const Event *event)
{
    bool is_free = cell->service_time == 0 ||
                   cell->processes != CELL_PROCESSES_RUNNING ||
                   event->kind == EVENT_SOCKET || event->kind == EVENT_VISIT ||
                   continues(event);

    return is_free ? 0
           : event->kind == EVENT_TIMER && cell->carrier->has_kernel
               ? cell->slow_time
               : cell->service_time;
}

/* Returns when the program gets @event, if no other one waits before it. */
static SimTime
due_at(const Cell *cell, const Event *event)
{
    SimTime service = service_time(cell, event);
    SimTime at = MAX(event_at(event), cell->cpu_free_at) + service;

    if (cell->cpu != NULL) {
        at += cell_cpu_foresee(cell, event);
        at -= service == 0 ? MIN(cell->cpu->slack, at) : 0;
    }
    return at;
}

/* A paused or busy CPU takes events in the order in which they arrived. The
 * program gets an input at the end of its CPU time, so its answer is late. */
static bool
must_wait(Cell *cell, const Event *event)
{
    bool idle = !cell->paused && cell->inbox->length == 0 &&
                service_time(cell, event) == 0;

    if (idle && cell->cpu != NULL) {
        idle = due_at(cell, event) <= cell->now;
        cell->cpu->continues = continues(event);
    }
    if (idle || !cell->up) {
        return false;
    }
    if (event->kind == EVENT_DATAGRAM &&
        cell->inbox->length >= cell->inbox_max + !cell->paused) {
        cell_drop_datagram(cell, event, "inbox full");
        return true;
    }
    cell->paused_count += cell->paused;
    cell->slowed_count += !cell->paused && cell->slow_time > 0;
    cell->spare = cell->spare ?: g_list_prepend(NULL, g_new(Event, 1));
    *(Event *)cell->spare->data = *event;
    g_queue_push_tail_link(cell->inbox, g_steal_pointer(&cell->spare));
    cell_wake(cell);
    return true;
}

/* Handles the oldest waiting event that is still valid. */
static void
run_inbox(Cell *cell)
{
    /* An event of an earlier incarnation gives no input, so the loop goes
     * on. */
    while (!cell->paused && cell->inbox->length > 0 && !cell->out->has_input &&
           due_at(cell, cell->inbox->head->data) <= cell->now) {
        GList *item = g_queue_pop_head_link(cell->inbox);
        Event *event = item->data;
        SimTime service = service_time(cell, event);

        if (cell->cpu != NULL) {
            cell->cpu->arrived = event_at(event);
            cell->cpu->service = service;
            cell->cpu->continues = continues(event);
        }
        event->at = cell->now;
        deliver(cell, event);
        if (cell->cpu != NULL && !cell->out->has_input) {
            cell->cpu->arrived = cell->cpu->service = 0;
        } else if (cell->cpu == NULL && cell->out->has_input) {
            usage_add(&cell->cpu_usage, cell->now - service, cell->now);
            cell->cpu_free_at = cell->now;
        }
        if (cell->spare == NULL) {
            cell->spare = item;
        } else {
            g_list_free_full(item, g_free);
        }
    }
    cell_wake(cell);
}

void
cell_wake(Cell *cell)
{
    SimTime at;

    if (cell->paused || !cell->up || cell->inbox->length == 0) {
        return;
    }
    at = MAX(due_at(cell, cell->inbox->head->data), cell->now + 1);
    if (cell->cpu_queued_at == 0 || at < cell->cpu_queued_at) {
        cell->cpu_queued_at = at;
        /* Observers tell a duplicate by its copy. */
        cell_emit(cell, cell->id, EVENT_CLASS_TIMER, at, cell_seq(cell),
                  event_copy(cell->inbox->head->data),
                  &(Event){.kind = EVENT_CPU});
    }
}

/* Prepares a start of a host that is not up. Returns false if the cell is
 * condemned now. */
static bool
boot(Cell *cell)
{
    cell->carrier->ops->kill(cell->carrier);
    /* Nothing of the previous process is left. */
    g_assert(cell->timers->len == 0 && cell->waiting->len == 0);
    g_assert(cell->operations->len == 0 && cell->inbox->length == 0);
    cell->boot = cell->incarnation;
    cell->booted_at = cell->now;
    if (cell->cpu != NULL) {
        cell->cpu->arrived = cell->cpu->service = 0; /* of a step that died */
    }
    if (cell->disk != NULL && cell->powered && cell->incarnation > 1) {
        /* The files that START lists are durable. */
        if (disk_reopen(cell->disk)) {
            cell_damaged(cell, FAULT_DISK_LOST_SYNC);
        }
        if (cell->condemned) {
            return false;
        }
    }
    cell->powered = true;
    /* The times `start` and `stop` of a client count from its first start. */
    if (!cell->is_client || cell->incarnation == 1) {
        clock_restart(&cell->clock, cell->now, 0);
    }
    return true;
}

/* With @idle, boots a kernel without its command, whatever keeps it down. */
static bool
start(Cell *cell, bool idle)
{
    NodeSetup setup = scenario_setup(cell->world->scenario, cell->id,
                                     idle ? NULL : cell->config);
    NodeInput given = {
        .text = scenario_input_text(cell->world->scenario, cell->id)};
    FileInfo *files = NULL;
    unsigned file_count = 0;
    Fact *fact;

    cell->start_waits = cell->processes == CELL_PROCESSES_DYING;
    if (cell_runs(cell) || cell->start_waits || cell->failed ||
        (!idle && (cell->held_down || cell->waits ||
                   cell->now < scenario_command_start(cell->world->scenario,
                                                      cell->id)))) {
        return false;
    }
    if (cell->condemned) {
        disk_give_up(cell->disk);
        fact = cell_fact(cell, FACT_HALT);
        fact->text =
            "its disk lost what it had acknowledged: not started again";
        return true;
    }
    setup.input = given.text != NULL ? &given : NULL;
    if (cell->world->scenario->buggify && !cell->is_client) {
        setup.buggify = streams_key(cell->world->seed, "buggify", 0, 0) | 1;
    }
    if (cell->world->kernels != NULL) {
        cell->world->kernels->renew(cell);
    }
    cell->incarnation++;
    if (!cell->up && !boot(cell)) {
        return start(cell, idle);
    }
    fact = cell_fact(cell, FACT_RESTART);
    fact->value = cell->incarnation;
    if (cell->incarnation == 1 &&
        ((SimTime)clock_ahead(&cell->clock, cell->now) > SCENARIO_CLOCK_SKEW ||
         cell->clock.drift_ppb != 0)) {
        cell_tell_clock(cell);
    }
    if (!make_node(cell, &setup)) {
        return true;
    }
    cell->up = true;
    cell->processes = idle ? CELL_PROCESSES_GONE : CELL_PROCESSES_RUNNING;
    cell->stopping = false;
    if (cell->disk != NULL) {
        file_count = disk_files(cell->disk, NULL, 0);
        cell->out->files = g_renew(FileInfo, cell->out->files, file_count + 1);
        files = cell->out->files;
        disk_files(cell->disk, files, file_count);
    }
    cell->out->record.program =
        cell->group != NULL ? cell->group->program : NULL;
    cell->out->record.config = cell->config;
    cell->out->input.kind = INPUT_START;
    cell->out->input.start.incarnation = cell->incarnation - cell->forgotten;
    cell->out->input.start.files = files;
    cell->out->input.start.file_count = file_count;
    cell_step(cell);
    if (cell->up && cell->memory_budget > 0) {
        /* The program gets it with its configuration, in an input of its
         * own. */
        cell_memory(cell, cell->memory_budget, cell->now + 1);
    }
    if (cell->starts_paused) {
        cell_pause(cell, true, cell->now);
    }
    return true;
}

/* Returns false if the program died in make(). Its first input counts as the
 * one that killed it. */
static bool
make_node(Cell *cell, NodeSetup *setup)
{
    const CellWorld *world = cell->world;
    uint64_t first = cell->input_count + 1;
    GError *error = NULL;

    crash_box_event(cell->now, first);
    if (world->fatal_node == cell->id && world->fatal_input == first &&
        world->fatal_death->unborn) {
        cell_die(cell, world->fatal_death);
        return false;
    }
    if (world->inspects) {
        inspector_free(cell->inspector);
        setup->inspector = cell->inspector = inspector_new();
    }
    if (!cell->carrier->ops->start(cell->carrier, setup, &error)) {
        cell_nonsense(cell, "did not start: %s", error->message);
        g_clear_error(&error);
        return false;
    }
    return true;
}

static bool
on_datagram(Cell *cell, const Event *event)
{
    Bytes *bytes = event->data;
    const char *dropped = cell->up ? NULL : "node down";

    if (RARE(cell->processes != CELL_PROCESSES_RUNNING)) {
        dropped =
            cell->world->kernels->drops(cell, (Channel)event->datagram.channel);
    }
    if (dropped != NULL) {
        cell_drop_datagram(cell, event, dropped);
        return true;
    }
    cell_scrap(cell, bytes);
    cell->out->input.kind = INPUT_MESSAGE;
    cell->out->input.message.link = link_datagram(event->flags);
    cell->out->input.message.channel = (Channel)event->datagram.channel;
    cell->out->input.message.bytes = slice_bytes(bytes);
    cell->out->record.message = event->datagram.message;
    cell->out->record.peer = event->flags;
    cell_step(cell);
    return true;
}

/* Returns true if the deadline of the timer has come. The deadline may have
 * been replaced since the event was queued: then nothing happens. If it has
 * moved to a later time, the event is queued again. */
static bool
timer_due(Cell *cell, const Event *event)
{
    CellTimer *timer;
    Event again;

    if (event->timer.boot != cell->boot || !cell->up) {
        return false;
    }
    g_assert(event->timer.slot < cell->timers->len);
    timer = &g_array_index(cell->timers, CellTimer, event->timer.slot);
    if (timer->queued_at != event_at(event)) {
        return false;
    }
    timer->queued_at = SIM_NEVER;
    if (timer->at <= cell->now) {
        return true;
    }
    if (timer->at != SIM_NEVER) {
        again = (Event){.kind = EVENT_TIMER,
                        .timer.slot = event->timer.slot,
                        .timer.boot = cell->boot};
        timer->queued_at = timer->at;
        cell_emit(cell, cell->id, EVENT_CLASS_TIMER, timer->at, timer->seq, 0,
                  &again);
    }
    return false;
}

static bool
on_timer(Cell *cell, const Event *event)
{
    CellTimer *timer;

    if (event->timer.boot != cell->boot || !cell->up) {
        return false;
    }
    timer = &g_array_index(cell->timers, CellTimer, event->timer.slot);
    if (timer->at > cell->now) {
        return false; /* the deadline moved while the event waited */
    }
    timer->at = SIM_NEVER;
    timer->mono_at = SIM_NEVER;
    cell->retimed_count += timer->retimed;
    cell->out->input.kind = INPUT_TIMER;
    cell->out->input.timer.id = timer->id;
    cell_step(cell);
    return true;
}

static bool
on_memory(Cell *cell, const Event *event)
{
    if (!cell->up) {
        return false;
    }
    cell->out->input.kind = INPUT_MEMORY;
    cell->out->input.memory.budget = event->budget;
    cell->told_count++;
    cell_step(cell);
    return true;
}

static bool
on_visit(Cell *cell, const Event *event)
{
    if (event->data == NULL) {
        return !cell->up && start(cell, true);
    }
    cell_scrap(cell, event->data);
    if (event->kind == EVENT_VOLUME && event->local.boot != cell->boot) {
        return false;
    }
    if (cell->up) {
        cell->out->input.kind = INPUT_LOCAL;
        cell->out->input.local.from = (Channel)event->local.channel;
        cell->out->input.local.bytes = slice_bytes(event->data);
        cell_step(cell);
    }
    return cell->up;
}

void
cell_step(Cell *cell)
{
    /* It is too large for each cell, and too large to clear in each step. */
    static _Thread_local CarrierDeath death;
    unsigned done = 0;
    Input *input = &cell->out->input;

    g_assert(cell->powered && !cell->paused && !cell->failed);
    g_assert(cell->up && !cell->out->has_input);
    input->now = clock_mono(&cell->clock, cell->now);
    input->wall = clock_wall(&cell->clock, cell->now);
    input->dice = (Dice){cell->dice_key, cell->input_count++};
    cell->out->has_input = true;
    if (RARE(cell->processes != CELL_PROCESSES_RUNNING)) {
        cell->world->kernels->count_input(cell);
    }
    crash_box_event(cell->now, cell->input_count);
    if (cell->world->fatal_node == cell->id &&
        cell->world->fatal_input == cell->input_count) {
        cell_die(cell, cell->world->fatal_death);
        return;
    }
    if (never_ends(cell)) {
        return;
    }
    if (cell_knows_answer(cell)
            ? !cell_take_answer(cell, &death)
            : cell->carrier->ops->step(cell->carrier, input, 1, &cell->out->fx,
                                       &done, &death) == 0) {
        effects_reset(&cell->out->fx); /* incomplete effects */
        cell_die(cell, &death);
        memset(&death, 0, sizeof death);
        return;
    }
    if (RARE(cell->inspector != NULL)) {
        take_state(cell);
    }
    if (RARE(cell->forgotten > 0) && cell->world->scenario->node_count > 1) {
        refuse_wiped(&cell->out->fx);
    }
    if (cell->cpu == NULL) {
        cell_effects_apply(cell);
        return;
    }
    cell_cpu_take(cell);
    cell_effects_apply(cell);
    cell_cpu_pay(cell);
}

/* A live host halts a node whose files are gone when it meets a peer, before
 * that peer hears from the program. */
static void
refuse_wiped(Effects *fx)
{
    unsigned kept = 0;

    for (unsigned i = 0; i < fx->count; i++) {
        if (fx->items[i].kind == EFFECT_PROBE &&
            fx->items[i].probe.id == PROBE_PRINTED) {
            fx->items[kept++] = fx->items[i];
        }
    }
    fx->count = kept;
    effects_halt(fx, "it has lost its files, and a live host refuses such a "
                     "node");
}

/* Moves the state of the program from its effects to the record. A program in
 * another process has added the probe itself. */
static void
take_state(Cell *cell)
{
    Effects *fx = &cell->out->fx;

    if (cell->now >= cell->world->inspects_from) {
        crash_box_enter(cell->id, &cell->out->input);
        inspector_take(cell->inspector, fx);
        crash_box_leave();
    }
    for (unsigned i = fx->count; i-- > 0;) {
        const Effect *effect = &fx->items[i];

        if (effect->kind == EFFECT_PROBE &&
            effect->probe.id == INSPECTOR_PROBE) {
            Slice state = record_payload(effect);
            uint8_t *copy = effects_alloc(fx, state.size + 1);

            if (state.size > 0) {
                memcpy(copy, state.data, state.size);
            }
            cell->out->record.state = slice_of(copy, state.size);
            memmove(&fx->items[i], &fx->items[i + 1],
                    (--fx->count - i) * sizeof(Effect));
            return;
        }
    }
}

/* A program whose next timer is always due a nanosecond later would keep the
 * run from ending. It counts as hanging. */
static bool
never_ends(Cell *cell)
{
    if (cell->now - cell->burst_at >= SIM_MS) {
        cell->burst_at = cell->now;
        cell->burst_count = 0;
    }
    if (cell->burst_count++ < BURST_MAX) {
        return false;
    }
    cell_nonsense(cell, "took %u inputs within a millisecond: it never rests",
                  BURST_MAX);
    cell->death->hang = true;
    return true;
}

void
cell_input_link(Cell *cell, LinkId link, LinkState state)
{
    if (state == LINK_UP && (link & LINK_ACCEPTED) != 0) {
        cell_effects_drop_stream(cell, link);
    }
    cell->out->input.kind = INPUT_LINK;
    cell->out->input.link.link = link;
    cell->out->input.link.state = state;
    cell->out->record.peer = link_peer(link);
    cell_step(cell);
}

void
cell_damaged(Cell *cell, FaultKind kind)
{
    Fact *fact = cell_fact(cell, FACT_DAMAGE);

    fact->fault_kind = kind;
    fact->text = fault_kind_name(kind);
    cell->carrier->disk_damaged = true;
    /* Acknowledged data now reads as if it had never been written. A program
     * that starts with this disk would vote again, and lacks entries that
     * others count on. */
    if ((kind == FAULT_DISK_LOST_SYNC || kind == FAULT_DISK_MISDIRECT) &&
        !cell->world->scenario->beyond_budget) {
        cell->condemned = true;
    }
    /* A live host counts the starts on the disk, so a wipe resets the count.
     * The other seeds keep it, and thus test a program's own recovery. */
    if (kind == FAULT_DISK_WIPE && strchr(cell->group->program, '/') != NULL &&
        streams_key(cell->world->seed, "wipe", cell->id, 0) % 2 == 0) {
        cell->forgotten = cell->incarnation;
    }
}

void
cell_tell_clock(Cell *cell)
{
    Fact *fact = cell_fact(cell, FACT_CLOCK);

    fact->ahead_ns = clock_ahead(&cell->clock, cell->now);
    fact->drift_ppb = cell->clock.drift_ppb;
}

uint64_t
cell_seq(Cell *cell)
{
    return cell->next_seq++;
}

void
cell_emit(Cell *cell, NodeId to, EventClass class, SimTime at, uint64_t seq,
          unsigned copy, Event *event)
{
    Event key = event_key(at, to, class, cell->id, seq, copy);

    g_assert(at > cell->now);
    g_assert(to == cell->id || at >= cell->now + cell->world->scenario->floor);
    event->at = key.at;
    event->order1 = key.order1;
    event->order2 = key.order2;
    event->flags = cell->id;
    if (cell->world->explore != 0) {
        event->order1 = shuffled(cell, event->order1, seq, copy);
    }
    if (to == cell->id || cell->outbox == NULL) {
        queue_push(cell->queue, event);
    } else {
        g_array_append_val(cell->outbox, *event);
    }
}

void
cell_scrap(Cell *cell, Bytes *bytes)
{
    CellOutput *out = cell->out;

    if (RARE(out->scrap_count == out->scrap_capacity)) {
        out->scrap_capacity = MAX(2 * out->scrap_capacity, 8);
        out->scraps = g_renew(Bytes *, out->scraps, out->scrap_capacity);
    }
    out->scraps[out->scrap_count++] = bytes;
}

Fact *
cell_fact(Cell *cell, FactKind kind)
{
    FactList *facts = &cell->out->facts;
    Fact *fact;

    if (RARE(facts->count == facts->capacity)) {
        facts->capacity = MAX(2 * facts->capacity, 8);
        facts->items = g_renew(Fact, facts->items, facts->capacity);
        memset(facts->items + facts->count, 0,
               (facts->capacity - facts->count) * sizeof(Fact));
    }
    fact = &facts->items[facts->count++];
    fact->kind = kind;
    fact->node = cell->id;
    facts->odd |= kind > FACT_DURABLE || kind == FACT_HELD;
    return fact;
}

void
cell_facts_clear(FactList *facts)
{
    /* A loop, because there are two facts on average and memset() is slow for
     * so few. */
    for (unsigned i = 0; i < facts->count; i++) {
        facts->items[i] = (Fact){0};
    }
    facts->count = 0;
    facts->odd = false;
}

void
cell_event_drop(const Event *event)
{
    if (event->kind == EVENT_DATAGRAM || event->kind == EVENT_VOLUME ||
        (event->kind == EVENT_VISIT && event->data != NULL)) {
        bytes_unref(event->data);
    } else if (event->kind == EVENT_CHUNK || event->kind == EVENT_SEGMENT) {
        tcp_chunk_free(event->data);
    }
}

/* For --explore-order: returns another valid time. It depends on a key and
 * draws from no random stream. */
SimTime
cell_explored(Cell *cell, SimTime at, uint64_t seq)
{
    const CellWorld *world = cell->world;
    uint64_t block[2];

    if (world->explore == 0 || world->scenario->explore_spread == 0) {
        return at;
    }
    dice_block(world->explore, cell->id, seq, block);
    return at + dice_below(block[0], world->scenario->explore_spread + 1);
}

/* For --explore-order: events at the same time are ordered by a keyed hash of
 * 40 bits instead of class and sender. The bits below it keep events with equal
 * hashes apart. */
static uint64_t
shuffled(const Cell *cell, uint64_t order1, uint64_t seq, unsigned copy)
{
    const uint64_t low = ((uint64_t)1 << 40) - 1;
    uint64_t block[2];

    dice_block(cell->world->explore ^ (order1 & low), seq, copy, block);
    return (order1 & ~low) | (block[0] & low);
}

Cell *
cell_new(CellWorld *world, NodeId id, Carrier *carrier, const char *config,
         bool is_client)
{
    Cell *cell = g_new0(Cell, 1);
    const ScenarioGroup *group = scenario_node_group(world->scenario, id);
    const ClientGroup *clients = scenario_client_group(world->scenario, id);

    g_assert(is_client || group != NULL);
    cell->id = id;
    cell->is_client = is_client;
    cell->world = world;
    cell->carrier = carrier;
    cell->config = scenario_secrets_fill(g_strdup(config ?: ""));
    cell->group = group;
    cell->inbox_max =
        (group != NULL ? group : world->scenario->groups)->inbox_max;
    cell->uplink.rate = 8 * (group != NULL     ? group->uplink
                             : clients != NULL ? clients->uplink
                                               : 0);
    cell->downlink = cell_downlink_new(cell_downlink_rate(world->scenario, id));
    cell->next_seq = 1;
    cell->next_disk_operation = 1;
    cell->timers = g_array_new(FALSE, FALSE, sizeof(CellTimer));
    cell->timer_slots = g_hash_table_new(NULL, NULL);
    cell->waiting = g_array_new(FALSE, FALSE, sizeof(CellWaiting));
    cell->operations = g_array_new(FALSE, FALSE, sizeof(CellDiskOperation));
    cell->failed_tokens = g_array_new(FALSE, FALSE, sizeof(Token));
    cell->held = g_array_new(FALSE, FALSE, sizeof(CellHeld));
    cell->unsent = g_array_new(FALSE, FALSE, sizeof(CellHeld));
    cell->out = world->output;
    cell->inbox = g_queue_new();
    cell->streams = g_ptr_array_new();
    if (!is_client) {
        DiskConfig disk = {.write = group->disk_write,
                           .sync = group->disk_sync,
                           .sync_p99 = group->disk_sync_p99,
                           .read = group->disk_read,
                           .jitter = group->disk_jitter,
                           .rate = group->disk_rate,
                           .size = group->disk_size};

        if (group->command.text != NULL) {
            disk.model = g_strcmp0(group->command.disk_model, "strict") == 0
                             ? DISK_MODEL_STRICT
                             : DISK_MODEL_EXT4;
        }
        cell->disk = disk_new(&disk, 0);
        cell->service_time = group->service_time;
        cell->cpu = cell_cpu_new(world->scenario, group);
        cell->memory_budget = group->memory_budget;
    } else if (scenario_command_of(world->scenario, id) != NULL) {
        cell->disk = disk_new(&client_disk, 0);
    }
    cell_links_init(cell);
    cell_redraw(cell);
    return cell;
}

void
cell_free(Cell *cell)
{
    Event *event;

    for (GSList *at = cell->senders; at != NULL; at = at->next) {
        ((Cell *)at->data)->out = cell->out;
    }
    g_slist_free_full(cell->senders, (GDestroyNotify)cell_free);
    inspector_free(cell->inspector);
    cell_forget(cell);
    cell_block_forget(cell);
    while ((event = g_queue_pop_head(cell->inbox)) != NULL) {
        cell_event_drop(event); /* the program is gone and never gets it */
        g_free(event);
    }
    cell_stop_program(cell);
    cell_ahead_free(cell);
    tcp_free(cell);
    for (unsigned i = 0; i < cell->held->len; i++) {
        bytes_unref(g_array_index(cell->held, CellHeld, i).bytes);
    }
    cell_links_free(cell);
    usage_clear(&cell->cpu_usage);
    g_free(cell->cpu);
    cell->carrier->ops->free(cell->carrier);
    g_clear_pointer(&cell->disk, disk_free);
    g_array_free(cell->timers, TRUE);
    g_hash_table_unref(cell->timer_slots);
    g_array_free(cell->waiting, TRUE);
    g_array_free(cell->operations, TRUE);
    g_array_free(cell->failed_tokens, TRUE);
    g_array_free(cell->held, TRUE);
    g_array_free(cell->unsent, TRUE);
    g_queue_free(cell->inbox);
    g_list_free_full(cell->spare, g_free);
    g_free(cell->death);
    g_free(cell->hosts);
    g_free(cell->config);
    g_free(cell);
}
