/* SPDX-License-Identifier: Apache-2.0 */
/* heal-core: frees a connected core from all faults, while the other nodes keep
 * theirs for good. If the core makes no progress then, it never will. This is
 * the liveness mode of TigerBeetle's VOPR. */
#include "sim/engine/world_private.h"

static void release(World *world, Active *active, NodeId id);
static void tell(World *world, const Active *active, const uint8_t *core);
static bool is_of_links(FaultKind kind);

/* A clock that jumps this far stays wrong. */
#define WRONG_CLOCK ((int64_t)(60 * SIM_S))

static unsigned
count_nodes(const World *world, const uint8_t *set)
{
    unsigned count = 0;

    for (unsigned id = 1; id <= world->shared->scenario->cluster_count; id++) {
        count += set[id] != 0;
    }
    return count;
}

/* Marks the nodes whose faults have no end, as long as a majority is left. Of a
 * fault of links, only a side that is a minority counts. */
static void
mark_lasting(const World *world, uint8_t *unfit)
{
    unsigned nodes = world->shared->scenario->cluster_count;
    unsigned most = (nodes - 1) / 2;

    for (NodeId id = 1; id <= nodes && count_nodes(world, unfit) < most; id++) {
        for (unsigned i = 0; i < world->plan->count; i++) {
            const Active *active = &world->actives[i];
            const Fault *fault = active->fault;
            const uint8_t *side = active->nodes;

            if (!active->applied ||
                (fault->kind == FAULT_CLOCK_STEP
                     ? ABS(fault->amount) < WRONG_CLOCK
                     : !active->in_force || fault->duration > 0 ||
                           fault->kind == FAULT_UPGRADE)) {
                continue;
            }
            if (!side[id] && is_of_links(fault->kind)) {
                side = active->peers;
            }
            unfit[id] |= side[id] && count_nodes(world, side) <= most;
        }
    }
}

/* Marks the nodes that a quorum must not need: those that may have forgotten
 * acknowledged data, refuse their disk, or crashed by themselves. */
void
world_core_unfit(const World *world, uint8_t *unfit)
{
    unsigned nodes = world->shared->scenario->node_count;

    for (unsigned id = 1; id <= nodes; id++) {
        unfit[id] = world->shared->cells[id]->failed;
    }
    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        if (active->applied &&
            fault_kind_is(active->fault->kind, FAULT_DESTROYS)) {
            for (unsigned id = 1; id <= nodes; id++) {
                unfit[id] |= active->nodes[id];
            }
        }
    }
    if (world->shared->scenario->expect.liveness_lasting) {
        mark_lasting(world, unfit);
    }
}

bool
world_core_is_quorum(const World *world, const Active *active)
{
    return count_nodes(world, active->nodes) >
           world->shared->scenario->cluster_count / 2;
}

void
world_core_heal(World *world, Active *heal)
{
    CellWorld *shared = world->shared;
    unsigned nodes = shared->scenario->node_count;

    world->core = g_new(uint8_t, shared->host_count + 1);
    for (unsigned id = 0; id <= shared->host_count; id++) {
        world->core[id] = id > nodes || heal->nodes[id];
    }
    for (unsigned i = 0; i < world->plan->count; i++) {
        Active *active = &world->actives[i];
        bool freed;

        if (active->applied && active->fault->kind == FAULT_DISK_SLOW) {
            for (unsigned id = 1; id <= nodes; id++) {
                if (active->nodes[id] && heal->nodes[id]) {
                    cell_heal_disk(shared->cells[id], world->now);
                }
            }
        }
        if (active == heal || !active->in_force) {
            continue;
        }
        world_account_settle(world, active);
        active->for_good = true;
        if (active->fault->kind == FAULT_UPGRADE) {
            continue; /* each node keeps its program */
        }
        freed = is_of_links(active->fault->kind);
        for (unsigned id = 1;
             id <= shared->host_count && !is_of_links(active->fault->kind);
             id++) {
            if (active->nodes[id] && world->core[id]) {
                release(world, active, id);
                heal->mattered = true;
                freed = true;
            }
        }
        active->cost_before = world_account_cost(world, active);
        if (freed) {
            tell(world, active, heal->nodes);
        }
    }
    for (unsigned id = 1; id <= nodes; id++) {
        Cell *cell = shared->cells[id];

        /* The node was down because of a fault that has ended, or because it
         * halted. */
        if (heal->nodes[id] && !cell_runs(cell) && !cell->held_down) {
            heal->mattered = true;
            cell_restart(cell, world->now + 1);
        }
    }
    if (partition_join(shared->partition, world->core)) {
        heal->mattered = true;
    }
    world_network_changed(world);
    world_state_recompute(world);
    world_state_links(world);
}

/* Frees @id from @active. */
static void
release(World *world, Active *active, NodeId id)
{
    Cell *cell = world->shared->cells[id];

    active->nodes[id] = 0;
    if (world_apply_end(world, active, cell) && cell->is_client) {
        cell_restart(cell, world->now + 1);
    }
}

/* Records what remains of @active, so that observers no longer show it at the
 * healed nodes. */
static void
tell(World *world, const Active *active, const uint8_t *core)
{
    unsigned nodes = world->shared->scenario->node_count;
    bool links = is_of_links(active->fault->kind);
    Active rest = *active;
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GString) healed = g_string_new(NULL);

    if ((fault_kind_needs(active->fault->kind) & FAULT_FOR) == 0) {
        return; /* it ended at once */
    }
    rest.applied = false;
    for (unsigned id = 1; id <= nodes; id++) {
        bool hit = active->nodes[id] || (links && active->peers[id]);

        rest.applied = rest.applied || (hit && !core[id]);
        if (core[id]) {
            g_string_append_printf(healed, " n%u", id);
        }
    }
    if (rest.applied) {
        g_autofree char *words = world_text(world, &rest);

        g_string_append(text, words);
    } else {
        g_string_append(text, fault_kind_name(active->fault->kind));
    }
    if (rest.applied && links) {
        g_string_append_printf(text, " (not among%s)", healed->str);
    }
    world_say(world, FACT_RELEASE, &rest, text->str);
}

void
world_core_spare(const World *world, Active *active)
{
    bool anybody = false;

    if (world->core == NULL || is_of_links(active->fault->kind) ||
        active->fault->kind == FAULT_REDRAW) {
        return;
    }
    for (unsigned id = 1; id <= world->shared->host_count; id++) {
        active->nodes[id] = world->core[id] ? 0 : active->nodes[id];
        anybody = anybody || active->nodes[id];
    }
    active->applied = active->applied && anybody;
}

/* Returns true for link faults. They keep their targets but don't affect links
 * inside the core. */
static bool
is_of_links(FaultKind kind)
{
    return fault_kind_is(kind, FAULT_PEERS | FAULT_CUTS);
}
