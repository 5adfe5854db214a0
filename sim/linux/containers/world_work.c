/* SPDX-License-Identifier: Apache-2.0 */
/* Work is a statement of a node that has not failed, after its start-up. */
#include "sim/linux/containers/world_work.h"

#include <string.h>

#include "sim/linux/containers/containers.h"

/* Each statement of the background counts by itself. All statements that one
 * host sends to another for requests count as one. */
static int
by_work(const void *left, const void *right)
{
    const Exchange *one = left, *other = right;

    return (int)one->caller - (int)other->caller
               ?: (int)one->service - (int)other->service
               ?: strcmp(one->parent ? "" : one->name,
                         other->parent ? "" : other->name);
}

static bool
is_work(const World *world, const Exchange *one)
{
    return one->caller <= world->shared->scenario->node_count &&
           one->began > world_origin(world) && one->role != READER_PREPARES &&
           !exchange_log_failed(one);
}

bool
world_work_is_unproven(const World *world, SimTime fault)
{
    const GPtrArray *all = world_requests_all(world);
    g_autoptr(GTree) seen = g_tree_new(by_work);
    SimTime trouble[NODE_ID_MAX + 1] = {0};

    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];
        SimTime at = one->end != EXCHANGE_WAITS && exchange_log_failed(one)
                         ? one->ended
                         : 0;

        at = MAX(at, world->shared->cells[one->service]->held_down
                         ? SIM_NEVER
                         : exchange_log_started(world->plugin_state->exchanges,
                                                one->service));
        trouble[one->caller] = MAX(trouble[one->caller], at);
    }
    for (unsigned i = all->len; i-- > 0;) {
        Exchange *one = all->pdata[i];

        if (is_work(world, one) && g_tree_lookup(seen, one) == NULL) {
            if (one->began <= MAX(fault, trouble[one->caller])) {
                return true;
            }
            g_tree_insert(seen, one, one);
        }
    }
    return false;
}

bool
world_work_is_hidden(const World *world)
{
    const GPtrArray *all = world_requests_all(world);
    bool calls = false, hidden = false;

    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];
        bool own = one->caller <= world->shared->scenario->node_count;

        calls |= own;
        hidden |= own ? one->parent == NULL
                      : one->hash != 0 && one->request.size == 0;
    }
    return calls && hidden;
}

static int
by_statement(const void *left, const void *right, void *scenario)
{
    const Exchange *one = left, *other = right;

    return strcmp(one->name, other->name)
               ?: strcmp(scenario_host_name(scenario, one->caller),
                         scenario_host_name(scenario, other->caller));
}

static bool
works_during(const World *world, const Exchange *one, WorldSpan span)
{
    return is_work(world, one) && one->status != READER_REJECTED &&
           !one->idle && one->ended >= span.from && one->ended < span.to;
}

GPtrArray *
world_work_missing(const World *world, WorldSpan has, WorldSpan lacks,
                   bool jobs)
{
    const GPtrArray *all = world_requests_all(world);
    g_autoptr(GTree) seen =
        g_tree_new_with_data(by_statement, (void *)world->shared->scenario);
    GPtrArray *missing = g_ptr_array_new();
    bool begun = false;

    g_assert(has.from <= has.to && lacks.from <= lacks.to);
    for (unsigned i = 0; i < all->len; i++) {
        Exchange *one = all->pdata[i];

        if (works_during(world, one, lacks)) {
            g_tree_insert(seen, one, one);
        }
    }
    for (unsigned i = 0; i < all->len; i++) {
        Exchange *one = all->pdata[i];

        begun |= one->caller > world->shared->scenario->node_count &&
                 one->role <= READER_WRITES;
        if (jobs && !begun && !one->idle) {
            g_tree_insert(seen, one, one); /* each start may send it */
        } else if (works_during(world, one, has) && !g_tree_lookup(seen, one) &&
                   (!jobs ||
                    (begun && !one->parent && one->role <= READER_WRITES))) {
            g_tree_insert(seen, one, one);
            g_ptr_array_add(missing, one);
        }
    }
    return missing;
}

unsigned
world_work_connections(const World *world, SimTime before)
{
    return exchange_log_unclosed(world->plugin_state->exchanges, before);
}
