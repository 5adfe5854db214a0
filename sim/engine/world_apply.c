/* SPDX-License-Identifier: Apache-2.0 */
/* Applies a line of the plan to processes, partitions and disks. */
#include <string.h>

#include "sim/engine/cell_private.h"
#include "sim/engine/tcp.h"
#include "sim/engine/world_private.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_programs.h"
#include "sim/util/streams.h"

static const Active *latest_upgrade(const World *world, NodeId id);
static const char *program_of(const World *world, const Fault *fault);
static bool hurt_disk(World *world, const Fault *fault, Cell *cell);

static void
end_process(World *world, Active *active, Cell *cell)
{
    if (active->fault->kind == FAULT_CRASH && cell->powered) {
        /* The fault that ends a shared start is a seed's own. */
        if (world->shares && cell->disk != NULL) {
            disk_redraw(cell->disk,
                        streams_key(active->fault->salt, "disk", cell->id, 0));
        }
        cell_crash(cell);
    } else if (cell_runs(cell)) {
        cell_kill(cell);
    }
    world->roles[cell->id].role = 0;
}

static void
reroute(World *world, G_GNUC_UNUSED Active *active)
{
    if (world->multi_hop) {
        world_network_changed(world);
    }
}

static void
stop(G_GNUC_UNUSED World *world, Active *active, Cell *cell)
{
    cell_stop(cell, (SimTime)active->fault->amount);
}

static void
begin_pause(World *world, G_GNUC_UNUSED Active *active, Cell *cell)
{
    world->still[cell->id]++;
    cell_pause(cell, true, world->now);
}

static void
end_pause(World *world, G_GNUC_UNUSED Active *active, Cell *cell)
{
    if (--world->still[cell->id] == 0) {
        cell_pause(cell, false, world->now);
    }
}

/* A kernel gets an input, so that it ends waits for the skipped times. */
static void
step_clock(World *world, Active *active, Cell *cell)
{
    clock_step(&cell->clock, world->now, active->fault->amount);
    cell_tell_clock(cell);
    if (cell_runs(cell) && cell->carrier->has_kernel &&
        cell->processes == CELL_PROCESSES_RUNNING) {
        cell->world->kernels->signal(cell, CELL_PROCESSES_RUNNING);
    }
}

static void
recompute(World *world, G_GNUC_UNUSED Active *active)
{
    world_state_recompute(world);
}

static void
change_links(World *world, G_GNUC_UNUSED Active *active)
{
    world_state_links(world);
}

/* The salt is hashed. Otherwise two lines with the same salt would cancel each
 * other, and one seed could get the random numbers of its neighbour. */
static void
change_salt(World *world, const char *purpose, uint64_t salt, SimTime more)
{
    world->shared->salt = streams_key(world->shared->salt, purpose, salt, more);
    for (unsigned id = 1; id <= world->shared->host_count; id++) {
        cell_redraw(world->shared->cells[id]);
    }
}

/* All streams begin anew. So futures with one salt from different times would
 * be alike from here on, if the time did not count. */
void
world_end_shared_start(World *world)
{
    change_salt(world, "seed", world->shared->own_seed, world->redrawn_at);
}

static void
redraw(World *world, Active *active)
{
    change_salt(world, "redraw", active->fault->salt, 0);
    world->redrawn_at = world->now;
    active->mattered = true;
}

void
world_apply_block(World *world, Active *active)
{
    SimTime period = active->fault->period;
    SimTime amount = (SimTime)active->fault->amount;

    active->blocks = !active->blocks;
    world_state_blocks(world, active);
    if (period > 0) {
        world_continue_line(world, (unsigned)(active - world->actives),
                            world->now +
                                (active->blocks ? amount : period - amount));
    }
}

/* The program gets the smallest budget of all lines in force, or else that of
 * the scenario, now or at its next start. */
static void
set_memory(World *world, G_GNUC_UNUSED Active *changed, Cell *cell)
{
    uint64_t budget = UINT64_MAX;

    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        if (active->in_force && active->nodes[cell->id] &&
            active->fault->kind == FAULT_MEMORY) {
            budget = MIN(budget, (uint64_t)active->fault->amount);
        }
    }
    cell->memory_budget =
        budget != UINT64_MAX ? budget : cell->group->memory_budget;
    if (cell_runs(cell)) {
        /* If the scenario has no budget, memory is unlimited again. */
        cell_memory(cell,
                    cell->memory_budget > 0 ? cell->memory_budget : budget,
                    world->now + 1);
    }
}

/* The latest line in force counts. Each of them was checked alone, without the
 * others. */
static void
set_config(World *world, G_GNUC_UNUSED Active *changed, Cell *cell)
{
    const char *more = NULL;

    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        if (active->in_force && active->nodes[cell->id] &&
            active->fault->kind == FAULT_CONFIG) {
            more = active->fault->config;
        }
    }
    cell_configure(cell, plan_settings(cell->group->config, more));
}

/* Returns NULL unless @program is a name in nodes.images of @cell. */
static const char *
image_of(const Cell *cell, const char *program)
{
    return scenario_command_find(cell->group->command.images, program ?: "");
}

bool
world_apply_program(World *world, const Active *active, Cell *cell)
{
    const Active *latest = latest_upgrade(world, cell->id);
    const char *program = latest != NULL ? program_of(world, latest->fault)
                                         : cell->group->program;
    const char *old = image_of(cell, cell->carrier->program);

    if (!active->in_force &&
        program == (cell->carrier->program ?: cell->group->program)) {
        return false; /* a later upgrade has replaced this one */
    }
    if (image_of(cell, program) != old) {
        world_plugin.leave_image(world, cell, old);
    }
    cell->carrier->program = program;
    if (cell_runs(cell)) {
        cell_stop(cell, (SimTime)active->fault->amount);
    } else if (cell->incarnation > 0) {
        cell_restart(cell, world->now + 1); /* unless it is held down */
    }
    return true;
}

void
world_apply_upgrade(World *world, Active *active)
{
    for (NodeId id = 1; id <= world->shared->scenario->node_count; id++) {
        Cell *cell = world->shared->cells[id];

        if (active->nodes[id] &&
            image_of(cell, program_of(world, active->fault))) {
            active->queued =
                active->queued
                    ?: g_new0(uint8_t, world->shared->host_count + 1);
            active->queued[id] = true;
        } else if (active->nodes[id]) {
            (void)world_apply_program(world, active, cell);
        }
    }
    if (active->queued != NULL) {
        active->replaces = 0; /* going back does not wait for a broken image */
        (void)world_plugin.replace_images(world, active);
    }
}

void
world_apply_upgraded(const World *world, const Fault *fault, uint8_t *nodes)
{
    for (unsigned id = 1; id <= world->shared->scenario->node_count; id++) {
        const Active *latest = latest_upgrade(world, id);

        nodes[id] = latest != NULL && strcmp(program_of(world, latest->fault),
                                             program_of(world, fault)) == 0;
    }
}

/* Orders are at the end of the plan, so the index does not tell the order. */
static const Active *
latest_upgrade(const World *world, NodeId id)
{
    const Active *latest = NULL;

    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        if (active->in_force && active->nodes[id] &&
            active->fault->kind == FAULT_UPGRADE &&
            (latest == NULL || world_line_at(world, active->fault) >=
                                   world_line_at(world, latest->fault))) {
            latest = active;
        }
    }
    return latest;
}

static const char *
program_of(const World *world, const Fault *fault)
{
    const char *program =
        scenario_programs_find(world->shared->scenario, fault->program);

    g_assert(program != NULL); /* the engine has checked it */
    return program;
}

static void
add_rule(World *world, Active *active)
{
    const Fault *fault = active->fault;
    CellWorld *shared = world->shared;
    unsigned hosts = shared->host_count;
    g_autofree uint16_t *group = g_new0(uint16_t, hosts + 1);
    g_autofree uint16_t *back = g_new0(uint16_t, hosts + 1);
    g_autofree NodeId *list = g_new0(NodeId, hosts + 1);
    Stream stream = streams_make(shared->seed ^ fault->salt, "fault.shape",
                                 fault->number, 0);
    PartitionRule rule = {
        .kind = PARTITION_GROUPS, .group = group, .start = world->now};
    unsigned count = 0;

    for (unsigned id = 1; id <= hosts; id++) {
        if (active->nodes[id] == 1) {
            list[count++] = id;
        }
        /* The selector has numbered the groups: 1 is `nodes`, 2 is `to`. */
        group[id] = active->nodes[id]   ? active->nodes[id]
                    : active->peers[id] ? 2
                                        : 0;
    }
    switch (fault->kind) {
    case FAULT_PARTITION_ONE_WAY:
        rule.kind = PARTITION_ONE_WAY;
        break;
    case FAULT_CLOG:
        rule.kind = PARTITION_ONE_WAY;
        rule.hold = true;
        break;
    case FAULT_FLAP:
        rule.on_ns = MAX(fault->period / 2, 1);
        rule.off_ns = MAX(fault->period / 2, 1);
        break;
    case FAULT_PARTITION_BRIDGE: {
        unsigned others = 0;
        g_autofree uint16_t *order = g_new0(uint16_t, hosts + 1);
        g_autofree NodeId *all = g_new0(NodeId, hosts + 1);

        /* The bridge comes first, then the other nodes in random order. */
        for (unsigned id = 1; id <= shared->scenario->cluster_count; id++) {
            if (id != list[0]) {
                all[1 + others++] = id;
            }
        }
        all[0] = list[0];
        partition_shuffle(order, all + 1, others, &stream);
        for (unsigned id = 1; id <= shared->scenario->cluster_count; id++) {
            if (order[id] > 0) {
                all[order[id]] = id;
            }
        }
        memset(group, 0, (hosts + 1) * sizeof(*group));
        partition_bridge(group, all, others + 1);
        break;
    }
    case FAULT_PARTITION_RING:
        rule.kind = PARTITION_RING;
        memset(group, 0, (hosts + 1) * sizeof(*group));
        partition_shuffle(group, list, count, &stream);
        break;
    case FAULT_CLOG_SWIZZLE:
        rule.kind = PARTITION_SWIZZLE;
        rule.hold = true;
        rule.back = back;
        rule.step_ns = MAX(fault->duration / (2 * count + 1), 1);
        memset(group, 0, (hosts + 1) * sizeof(*group));
        partition_shuffle(group, list, count, &stream);
        partition_shuffle(back, list, count, &stream);
        break;
    default:
        break;
    }
    active->rule = partition_add(shared->partition, &rule);
    world_network_changed(world);
    world_queue_step(world);
}

static void
reset(World *world, Active *active)
{
    const uint8_t *core = world->core;

    for (NodeId a = 1; a <= world->shared->host_count; a++) {
        for (NodeId b = 1; b <= world->shared->host_count; b++) {
            if (a != b && !(core != NULL && core[a] && core[b]) &&
                ((active->nodes[a] && active->peers[b]) ||
                 (active->peers[a] && active->nodes[b]))) {
                active->mattered |= tcp_reset_all(world->shared->cells[a], b);
            }
        }
    }
}

bool
world_apply_disk(World *world, Active *active)
{
    bool any = false;

    if (active->damage == NULL) {
        active->damage = g_new0(uint64_t, world->shared->host_count + 1);
    }
    for (unsigned id = 1; id <= world->shared->scenario->node_count; id++) {
        if (active->nodes[id]) {
            active->nodes[id] =
                hurt_disk(world, active->fault, world->shared->cells[id]);
            any = any || active->nodes[id];
            if (active->nodes[id]) {
                active->damage[id] =
                    disk_last_damage(world->shared->cells[id]->disk);
            }
        }
    }
    return any;
}

/* Damages a disk with its own random stream. Returns false if it had nothing to
 * damage. */
static bool
hurt_disk(World *world, const Fault *fault, Cell *cell)
{
    const char *file = fault->file != NULL ? fault->file : "";
    uint64_t salt = streams_key(world->shared->seed ^ fault->salt, "fault.disk",
                                fault->number, cell->id);

    disk_age(cell->disk, world->now);
    switch (fault->kind) {
    case FAULT_DISK_BIT_FLIP:
        if (!disk_bit_flip(cell->disk, file, salt)) {
            return false;
        }
        cell_damaged(cell, FAULT_DISK_BIT_FLIP);
        return true;
    case FAULT_DISK_MISDIRECT:
        disk_misdirect_next(cell->disk, file, salt);
        return true; /* happens at the next write */
    default:
        if (cell->powered) {
            cell->wipe = true; /* happens at the next power loss */
            return true;
        }
        if (!disk_wipe(cell->disk)) {
            return false;
        }
        cell_damaged(cell, FAULT_DISK_WIPE);
        return true;
    }
}

static const WorldKind kinds[FAULT_KIND_COUNT] = {
#define KIND(name, hit, begin, end, cost)                                      \
    [FAULT_##name] = {hit, begin, end, NULL},
#include "sim/engine/world_kinds.def"
#undef KIND
};

void
world_apply_begin(World *world, Active *active)
{
    FaultKind kind = active->fault->kind;

    g_assert(active->in_force);
    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        Cell *cell = world->shared->cells[id];

        if (active->nodes[id] && fault_kind_is(kind, FAULT_DOWN)) {
            if (cell_runs(cell)) {
                world_account_stop(world, active, id);
            }
            world->down[id]++;
            cell->held_down = true;
        }
        if (active->nodes[id] && world_plugin.kinds[kind].hit != NULL) {
            world_plugin.kinds[kind].hit(world, active, cell);
        }
        if (active->nodes[id] && kinds[kind].hit != NULL) {
            kinds[kind].hit(world, active, cell);
        }
    }
    if (world_plugin.kinds[kind].begin != NULL) {
        world_plugin.kinds[kind].begin(world, active);
    }
    if (kinds[kind].begin != NULL) {
        kinds[kind].begin(world, active);
    }
}

bool
world_apply_end(World *world, Active *active, Cell *cell)
{
    FaultKind kind = active->fault->kind;

    if (world_plugin.kinds[kind].end != NULL) {
        world_plugin.kinds[kind].end(world, active, cell);
    }
    if (kinds[kind].end != NULL) {
        kinds[kind].end(world, active, cell);
    }
    if (!fault_kind_is(kind, FAULT_DOWN) || --world->down[cell->id] > 0) {
        return false;
    }
    cell->held_down = false;
    return true;
}
