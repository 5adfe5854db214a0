/* SPDX-License-Identifier: Apache-2.0 */
/* Work is a statement of a node that has not failed, after its start-up. */
#include "sim/engine/world_work.h"

#include <string.h>

#include "sim/engine/world_private.h"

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
world_work_is_unproven(const World *world)
{
    const GPtrArray *all = world_requests_all(world);
    g_autoptr(GTree) seen = g_tree_new(by_work);
    SimTime trouble[NODE_ID_MAX + 1] = {0};

    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];
        SimTime at = one->end != EXCHANGE_WAITS && exchange_log_failed(one)
                         ? one->ended
                         : 0;

        at =
            MAX(at, world->shared->cells[one->service]->held_down
                        ? SIM_NEVER
                        : exchange_log_started(world->exchanges, one->service));
        trouble[one->caller] = MAX(trouble[one->caller], at);
    }
    for (unsigned i = all->len; i-- > 0;) {
        Exchange *one = all->pdata[i];

        if (is_work(world, one) && g_tree_lookup(seen, one) == NULL) {
            if (one->began < trouble[one->caller]) {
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

const Exchange *
world_work_missing(const World *world, WorldSpan has, WorldSpan lacks,
                   bool jobs)
{
    const GPtrArray *all = world_requests_all(world);
    g_autoptr(GHashTable) done = g_hash_table_new(g_str_hash, g_str_equal);

    g_assert(has.from <= has.to && lacks.from <= lacks.to);
    for (unsigned i = 0; i < 2 * all->len; i++) {
        const Exchange *one = all->pdata[i % all->len],
                       *act = one->write ?: one;
        WorldSpan span = i < all->len ? lacks : has;

        if (!is_work(world, one) || one->status == READER_REJECTED ||
            one->idle || one->began < span.from || one->began >= span.to) {
            continue;
        }
        if (i < all->len) {
            g_hash_table_add(done, (char *)act->name);
        } else if (!g_hash_table_contains(done, act->name) &&
                   (!jobs ||
                    (one->parent == NULL && one->role == READER_COMMITS))) {
            return act;
        }
    }
    return NULL;
}

unsigned
world_work_connections(const World *world, SimTime before)
{
    return exchange_log_held(world->exchanges, before);
}
