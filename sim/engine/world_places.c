/* SPDX-License-Identifier: Apache-2.0 */
/* Merges the requests of a run with the points that its kernels have stated. */
#include "sim/engine/world_places.h"

#include "sim/engine/world_private.h"

void
world_places_add(World *world, WorldPlace place, const char *point)
{
    if (place.at <= world->origin || place.at == SIM_NEVER) {
        return;
    }
    /* The beginning of a statement is a point, too. */
    for (size_t i = 0; i < sizeof place.point - 1 && g_ascii_isprint(point[i]);
         i++) {
        place.point[i] = point[i];
    }
    g_strchomp(place.point);
    place.at = world_plan_time(world, place.at);
    world->places = world->places ?: g_array_new(FALSE, FALSE, sizeof place);
    g_array_append_val(world->places, place);
}

void
world_places_note(World *world, SimTime at, NodeId host, const char *point)
{
    if (world->places == NULL || world->places->len < WORLD_PLACES_MAX) {
        world_places_add(world, (WorldPlace){at, host, .before = true}, point);
        world_places_add(world, (WorldPlace){at, host, .before = false}, point);
    }
}

static WorldStrike
strike_of(const World *world, const Active *active)
{
    WorldStrike strike = {active->fault->number, active->fault->at,
                          .reached_by = active->reached_by,
                          .leader = active->leader, .lasts = active->in_force};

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

static int
by_time(gconstpointer one, gconstpointer other)
{
    const WorldPlace *a = one, *b = other;

    return (a->at > b->at) - (a->at < b->at);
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
    if (world->points == NULL) {
        return;
    }
    if (world->exchanges != NULL) {
        world_plugin.list_places(world);
    }
    if (world->places != NULL) {
        g_array_sort(world->places, by_time); /* stable */
        places->count = MIN(world->places->len, WORLD_PLACES_MAX);
        memcpy(places->items, world->places->data,
               places->count * sizeof(WorldPlace));
    }
}
