/* SPDX-License-Identifier: Apache-2.0 */
/* The loop of engine.c once more, without windows and observers. */
#include "sim/linux/containers/world_visit.h"

#include "sim/linux/containers/containers.h"
#include "sim/linux/kernel/mailbox.h"
#include "sim/util/streams.h"

struct WorldVisit {
    World *world;
    Cell *cell;
    SimTime now;
    GArray *postponed; /* Event of other cells; NULL unless it is alone */
    Event event;       /* the latest one of the world */
    Record record;     /* of `event` */
};

/* Each event has its own time, so that --explore-order keeps their order. */
static void
emit(WorldVisit *visit, Bytes *bytes)
{
    Cell *cell = visit->cell;

    visit->now = MAX(visit->now, cell->now) + 1;
    cell_emit(cell, cell->id, EVENT_CLASS_LINK, visit->now, cell_seq(cell), 0,
              &(Event){.kind = EVENT_VISIT,
                       .local.channel = MAILBOX_CHANNEL_VISIT,
                       .data = bytes});
}

bool
world_visit_runs(const World *world, NodeId host)
{
    return cell_runs(world->shared->cells[host]);
}

void
world_visit_set_points(World *world, NodeId host, const char *text)
{
    world->shared->cells[host]->carrier->points = g_intern_string(text);
}

SimTime
world_visit_send(WorldVisit *visit, Slice bytes)
{
    emit(visit, bytes_copy(bytes.data, bytes.size));
    return visit->now;
}

const Record *
world_visit_next(WorldVisit *visit, SimTime until)
{
    World *world = visit->world;
    Event event;

    cell_output_reset(world->shared->output);
    while (queue_pop_before(world->queue, until, &event)) {
        Cell *cell = world->shared->cells[event_cell(&event)];

        if (visit->postponed != NULL && cell != visit->cell) {
            g_array_append_val(visit->postponed, event);
            continue;
        }
        visit->now = MAX(visit->now, event_at(&event));
        if (cell == NULL && (event.kind != EVENT_FAULT ||
                             (event.line.reached_by != 0 &&
                              world->plugin_state->holds_clients))) {
            visit->event = event;
            world_handle(world, &visit->event, &visit->record);
            return &visit->record;
        }
        if (cell != NULL && cell_handle(cell, &event)) {
            world_observe(world, &cell->out->record); /* for orders */
            return &cell->out->record;
        }
        cell_output_reset(world->shared->output);
    }
    return NULL;
}

char *
world_visit_faults(const World *world)
{
    GString *all = g_string_new(NULL);

    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        if (active->in_force && fault_kind_is(active->fault->kind, FAULT_FOR)) {
            g_autofree char *text = world_text(world, active);

            g_string_append_printf(all, "%s%s", all->len > 0 ? ", " : "", text);
        }
    }
    return g_string_free(all, FALSE);
}

WorldVisit *
world_visit_new(World *world, NodeId host, SimTime at, bool alone)
{
    WorldVisit *visit = g_new0(WorldVisit, 1);

    g_assert(host >= 1 && host <= world->shared->host_count);
    visit->world = world;
    visit->cell = world->shared->cells[host];
    visit->now = at;
    visit->postponed = alone ? g_array_new(FALSE, FALSE, sizeof(Event)) : NULL;
    emit(visit, NULL);
    return visit;
}

WorldVisit *
world_visit_watch(World *world)
{
    return g_memdup2(&(WorldVisit){.world = world}, sizeof(WorldVisit));
}

bool
world_visit_is_failing(const World *world, NodeId host)
{
    return waits_is_failing(world->waits, host);
}

SimTime
world_visit_now(const World *world)
{
    SimTime now = world->now;

    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        now = MAX(now, world->shared->cells[id]->now);
    }
    return now;
}

static void
hold(World *world, bool held, NodeId spared)
{
    SimTime now = world_visit_now(world);

    for (NodeId id = world->shared->scenario->node_count + 1;
         id <= world->shared->host_count; id++) {
        Cell *cell = world->shared->cells[id];

        cell->now = now;
        cell->clock_held = held && id != spared;
        cell_pause(cell, cell->clock_held, now);
    }
    world->now = now;
    world->plugin_state->holds_clients = held;
    world->plugin_state->spared = spared;
    world_state_recompute(world);
}

void
world_visit_hold_clients(World *world, bool held)
{
    hold(world, held, 0);
}

void
world_visit_hold_all_but(World *world, NodeId spared)
{
    hold(world, true, spared);
}

const GPtrArray *
world_visit_remarks(const World *world)
{
    return exchange_log_remarks(world->plugin_state->exchanges);
}

bool
world_visit_is_open(const World *world, unsigned number)
{
    return exchange_log_is_open(world->plugin_state->exchanges,
                                world_requests_all(world)->pdata[number]);
}

void
world_visit_suspend(World *world, bool suspended)
{
    SimTime now = world_visit_now(world);

    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        if (!world->shared->cells[id]->is_client ||
            id == world->plugin_state->spared) {
            world->shared->cells[id]->now = now;
            cell_pause(world->shared->cells[id], suspended, now);
        }
    }
}

void
world_visit_pass(World *world, SimTime until)
{
    world->now = MAX(world->now, until - 1);
}

void
world_visit_restart(World *world, NodeId host)
{
    world->shared->cells[host]->now = world_visit_now(world);
    cell_stop(world->shared->cells[host], FAULT_STOP_TIME);
}

void
world_visit_restart_callers(World *world)
{
    const GPtrArray *all = world_requests_all(world);

    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        if (!world->shared->cells[one->caller]->is_client) {
            world_visit_restart(world, one->caller);
        }
    }
}

bool
world_visit_can_rerun(const World *world)
{
    return world->order_count == 0;
}

void
world_visit_rerun(World *world, NodeId client)
{
    Cell *cell = world->shared->cells[client];

    g_assert(cell->is_client);
    cell->carrier->reruns = true;
    world_visit_restart(world, client);
    if (!cell_runs(cell)) {
        cell_restart(cell, cell->now + 1);
    }
}

void
world_visit_exec(World *world, NodeId client)
{
    SimTime now = world_visit_now(world),
            at = now + MIN(world->origin, now) + SIM_S;

    if (scenario_client_group(world->shared->scenario, client)->command.exec) {
        world_orders_answer(world, client, at, MAILBOX_ORDER_EXEC, at);
    }
}

void
world_visit_heal(World *world)
{
    for (unsigned i = 0; i < world->plan->count; i++) {
        world_end_line(world, i, world_visit_now(world) + 1);
    }
}

void
world_visit_shift(World *world)
{
    for (NodeId id = 1; id <= world->shared->scenario->node_count; id++) {
        Cell *cell = world->shared->cells[id];

        cell->dice_key = streams_key(cell->dice_key, "shift", id, 0);
    }
}

static void
requeue(WorldVisit *visit)
{
    GArray *postponed = visit->postponed;

    for (unsigned i = 0; postponed != NULL && i < postponed->len; i++) {
        queue_push(visit->world->queue, &g_array_index(postponed, Event, i));
    }
    g_clear_pointer(&postponed, g_array_unref);
}

void
world_visit_free(WorldVisit *visit)
{
    requeue(visit);
    cell_output_reset(visit->world->shared->output);
    g_free(visit);
}

const Record *
world_visit_ask(World *world, NodeId host, SimTime at)
{
    WorldVisit visit = {world, world->shared->cells[host], .now = at};
    const Record *record;

    if (!visit.cell->up || !visit.cell->carrier->has_kernel) {
        return NULL;
    }
    visit.postponed = g_array_new(FALSE, FALSE, sizeof(Event));
    world_visit_send(&visit, slice_text(""));
    do {
        record = world_visit_next(&visit, visit.now + 1);
    } while (record != NULL && record->event->kind != EVENT_VISIT);
    requeue(&visit);
    return record != NULL ? &visit.cell->out->record : NULL;
}
