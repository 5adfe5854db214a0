/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/engine/world_holds.h"

#include <string.h>

#include "nodes/quantity.h"
#include "sim/engine/tcp_private.h"
#include "sim/engine/world_private.h"

#define SLOWING   (NETEM_DELAY | NETEM_RATE)
#define RULES     8u
#define WORDS_MAX 100

typedef struct Search {
    const World *world;
    SimTime now;
    WorldHoldEach each;
    void *data;
} Search;

/* Returns how a fault that is not about links holds up its nodes. */
static WorldHoldKind
kind_of(FaultKind kind)
{
    return kind == FAULT_SLOW                  ? WORLD_HOLD_INPUTS
           : kind == FAULT_DISK_SLOW           ? WORLD_HOLD_DISK
           : fault_kind_is(kind, FAULT_CYCLES) ? WORLD_HOLD_BLOCKED
           : kind == FAULT_PAUSE               ? WORLD_HOLD_PAUSED
           : fault_kind_is(kind, FAULT_AWAY) && kind != FAULT_STALL
               ? WORLD_HOLD_DOWN
               : WORLD_HOLD_OTHER;
}

static bool
causes(const World *world, const Active *active, const WorldHold *hold)
{
    FaultKind kind = active->fault->kind;
    NodeId host = hold->host, peer = hold->peer;
    uint32_t rules[RULES], words = active->netem.words;
    bool found = false;

    if (active->rule != 0 && hold->kind == WORLD_HOLD_LINK_CUT) {
        unsigned count =
            partition_blame(world->shared->partition, host, peer, rules, RULES);

        for (unsigned i = 0; i < MIN(count, RULES); i++) {
            found |= rules[i] == active->rule;
        }
    } else if (kind == FAULT_LINK) {
        found = (hold->kind == WORLD_HOLD_LINK_SLOW
                     ? (words & SLOWING) != 0
                     : hold->kind == WORLD_HOLD_LINK_LOSS &&
                           words != NETEM_DELAY) &&
                ((active->nodes[host] && active->peers[peer]) ||
                 (active->nodes[peer] && active->peers[host])) &&
                !(world->core && world->core[host] && world->core[peer]);
    } else if (active->rule == 0) {
        found = active->nodes[host] && kind_of(kind) == hold->kind &&
                (kind == FAULT_CLOCK_STEP
                     ? ABS(active->fault->amount) >= (int64_t)SIM_S
                     : fault_kind_is(kind, FAULT_FOR | FAULT_DESTROYS));
    }
    return found;
}

WorldHold
world_holds_blame(const World *world, WorldHoldKind kind, NodeId host,
                  NodeId peer)
{
    WorldHold hold = {kind, host, peer, {0}};
    FaultKind kinds[WORLD_HOLD_FAULTS];

    for (unsigned i = 0, n = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        if (!active->in_force || !causes(world, active, &hold)) {
            continue;
        }
        /* If the list is full of one kind, another kind gets its last place. */
        n -= n == WORLD_HOLD_FAULTS && kinds[0] == kinds[n - 1];
        if (n < WORLD_HOLD_FAULTS) {
            kinds[n] = active->fault->kind;
            hold.faults[n++] = active->fault->number;
        }
    }
    return hold;
}

bool
world_holds_outside(const World *world, NodeId id)
{
    bool hit = false;

    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        hit |= active->in_force && (active->nodes[id] || active->peers[id]) &&
               !fault_kind_is(active->fault->kind, FAULT_STEERS);
    }
    return hit && world->core != NULL && !world->core[id];
}

static void
report(const Search *search, WorldHoldKind kind, NodeId host, NodeId peer,
       SimTime delay)
{
    WorldHold hold = world_holds_blame(search->world, kind, host, peer);

    if (kind != WORLD_HOLD_OTHER || hold.faults[0] != 0) {
        search->each(search->data, &hold, delay);
    }
}

static void
search_link(const Search *search, const Cell *cell, NodeId peer,
            const CellLink *way)
{
    const Link *link = &way->link;
    const World *world = search->world;
    SimTime free_at = MAX(link->busy_until, cell->uplink.busy_until);
    SimTime delay = free_at - MIN(free_at, search->now);
    uint64_t rate = MIN(link_rate(link) ?: UINT64_MAX,
                        8 * (way->downlink ?: UINT64_MAX / 8));
    bool repeats = false;

    if (partition_check(world->shared->partition, cell->id, peer) !=
        PARTITION_OPEN) {
        report(search, WORLD_HOLD_LINK_CUT, cell->id, peer, 0);
        return;
    }
    for (unsigned i = 0; i < cell->streams->len; i++) {
        const StreamEnd *end = cell->streams->pdata[i];

        if (link_peer(end->link) == peer && !end->held) {
            repeats |= end->retry_ns != 0 && end->unsent->length > 0;
            delay += end->unsent_bytes * 8 * 1000 / rate * SIM_MS;
        }
    }
    if (way->downlink != 0) {
        delay += cell_downlink_wait(world->shared->cells[peer], cell->id);
    }
    if (world_holds_blame(world, WORLD_HOLD_LINK_SLOW, cell->id, peer)
            .faults[0] != 0) {
        delay += link->config->delay + link->config->jitter;
    }
    if (repeats && world->shared->cells[peer]->powered) {
        report(search, WORLD_HOLD_LINK_LOSS, cell->id, peer, 0);
    } else if (delay > 0) {
        report(search, WORLD_HOLD_LINK_SLOW, cell->id, peer, delay);
    }
}

static void
search_host(const Search *search, const Cell *cell)
{
    SimTime now = search->now, disk = 0;

    if (!cell_runs(cell)) {
        report(search, WORLD_HOLD_DOWN, cell->id, 0, 0);
        return;
    }
    if (cell->paused || cell->processes == CELL_PROCESSES_PAUSED) {
        report(search, WORLD_HOLD_PAUSED, cell->id, 0, 0);
    } else if (cell->inbox->length > 0) {
        report(search, WORLD_HOLD_INPUTS, cell->id, 0,
               MAX(now - MIN(now, event_at(cell->inbox->head->data)),
                   cell->service_time));
    }
    if (cell->block != FACT_BLOCK_NONE) {
        report(search, WORLD_HOLD_BLOCKED, cell->id, 0, 0);
    }
    for (unsigned i = 0; i < cell->operations->len; i++) {
        const CellDiskOperation *one =
            &g_array_index(cell->operations, CellDiskOperation, i);

        disk = MAX(disk, MAX(one->due - MIN(one->due, now), one->extra));
    }
    if (disk > 0) {
        report(search, WORLD_HOLD_DISK, cell->id, 0, disk);
    }
    report(search, WORLD_HOLD_OTHER, cell->id, 0, 0);
}

void
world_holds_each(const World *world, SimTime now, WorldHoldEach each,
                 void *data)
{
    const Search search = {world, now, each, data};

    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        search_host(&search, world->shared->cells[id]);
    }
    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        const Cell *cell = world->shared->cells[id];
        const CellLink *way;

        for (unsigned at = 0;
             cell_runs(cell) && (way = cell_link_next(cell, &at)) != NULL;) {
            search_link(&search, cell, way->peer, way);
        }
    }
}

static void
add_fault(GString *out, const World *world, const Active *active)
{
    const Fault *fault = active->fault;
    g_autofree char *words = world_text(world, active), *amount = NULL;

    g_string_append_printf(out, "%sfault %u (%.*s%s", out->len > 0 ? ", " : "",
                           fault->number, WORDS_MAX, words,
                           strlen(words) > WORDS_MAX ? "..." : "");
    if (fault->peers != NULL) {
        g_string_append_printf(out, ", to %.40s", fault->peers);
    }
    if (fault_kind_is(fault->kind, FAULT_SIZE)) {
        amount = quantity_text_size((uint64_t)fault->amount);
    } else if (fault_kind_is(fault->kind, FAULT_TIME | FAULT_SHIFT) &&
               !fault_kind_is(fault->kind, FAULT_SCARCE | FAULT_CYCLES)) {
        amount = ABS(fault->amount) < (int64_t)SIM_S
                     ? g_strdup_printf("%.4g ms", (double)fault->amount / 1e6)
                     : g_strdup_printf("%.3f s", (double)fault->amount / 1e9);
    }
    g_string_append_printf(out, "%s%s%s)", amount ? ": " : "", amount ?: "",
                           active->for_good ? "; heal-core keeps it" : "");
}

char *
world_holds_text(const World *world, const WorldHold *hold)
{
    GString *out = g_string_new(NULL);

    for (unsigned n = 0; n < WORLD_HOLD_FAULTS && hold->faults[n] != 0; n++) {
        for (unsigned i = 0; i < world->plan->count; i++) {
            if (world->actives[i].fault->number == hold->faults[n]) {
                add_fault(out, world, &world->actives[i]);
            }
        }
    }
    return g_string_free(out, FALSE);
}
