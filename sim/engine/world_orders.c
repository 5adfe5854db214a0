/* SPDX-License-Identifier: Apache-2.0 */
/* Faults that clients order with PROBE_FAULT. They become lines of the world's
 * own plan. The plan of the run folder lacks them, because the client orders
 * them again in a replay. */
#include <string.h>

#include "sim/engine/world_private.h"

/* Returns 1001, 1002 and so on, or later thousands for a long plan. A redraw
 * must not change the events before it, so it does not count. */
static unsigned
next_number(World *world)
{
    if (world->order_number == 0) {
        unsigned most = 0;

        for (unsigned i = 0; i < world->plan->count; i++) {
            if (world->plan->faults[i].kind != FAULT_REDRAW) {
                most = MAX(most, world->plan->faults[i].number);
            }
        }
        world->order_number = (most + 1500) / 1000 * 1000;
    }
    return ++world->order_number;
}

static void
begin(World *world, NodeId node, Slice kind)
{
    g_autofree char *name = g_strndup((const char *)kind.data, kind.size);
    g_autofree char *nodes = g_strdup_printf("n%u", node);
    Fault fault = {
        .kind = fault_kind_find(name), .at = world->order_at, .nodes = nodes};

    if (fault.kind == FAULT_KILL || fault.kind == FAULT_CRASH ||
        fault.kind == FAULT_PAUSE) {
        fault.number = next_number(world);
        world_add_line(world, &fault);
        world->actives[world->plan->count - 1].ordered = node;
        world->counts[fault.kind].configured++;
    }
}

static void
end(World *world, NodeId node)
{
    for (unsigned i = 0; i < world->plan->count; i++) {
        if (world->actives[i].ordered == node) {
            world->actives[i].ordered = 0;
            world_end_line(world, i, world->order_at);
        }
    }
}

void
world_orders_take(World *world, const Record *record)
{
    /* Cells may have run up to this time, but no further. */
    SimTime earliest = event_at(record->event) + world_lookahead(world);
    const Effect *effect;
    unsigned at = 0;

    while ((effect = record_next_probe(record, PROBE_BIT(FAULT), &at)) !=
           NULL) {
        uint64_t node = effect->probe.count > 0 ? effect->probe.values[0] : 0;

        if (node < 1 || node > world->shared->scenario->node_count) {
            continue;
        }
        world->order_at = MAX(world->order_at, earliest);
        if (effects_parts_size(effect) > 0) {
            begin(world, (NodeId)node, effect->parts[0]);
        } else {
            end(world, (NodeId)node);
        }
    }
}
