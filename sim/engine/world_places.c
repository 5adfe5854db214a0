/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the faults that have struck. A plugin adds the places. */
#include "sim/engine/world_places.h"

#include "sim/engine/world_private.h"

static WorldStrike
strike_of(const World *world, const Active *active)
{
    WorldStrike strike = {active->fault->number,
                          active->fault->at,
                          .reached_by = active->reached_by,
                          .waits = active->waits,
                          .leader = active->leader,
                          .lasts = active->in_force};

    if (active->reached_by != 0) {
        strike.at = world_plan_time(world, active->reached_at);
    }
    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        strike.peers |= (uint64_t)(active->peers[id] != 0) << id % 64;
        if (active->nodes[id]) {
            strike.only = strike.targets == 0 ? id : 0;
            strike.targets |= (uint64_t)1 << id % 64;
        }
    }
    return strike;
}

void
world_places_take(World *world, WorldPlaces *places)
{
    places->count = places->strike_count = 0;
    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        if (active->applied && active->fault->ordered == NULL &&
            places->strike_count++ < WORLD_PLACES_STRIKES) {
            places->strikes[places->strike_count - 1] =
                strike_of(world, active);
        }
    }
    if (world->plugin_state != NULL) {
        world_plugin.list_places(world, places);
    }
}
