/* SPDX-License-Identifier: Apache-2.0 */
/* Merges the requests of a run with the points that its kernels have stated. */
#include "sim/engine/world_places.h"

#include "sim/engine/world_private.h"

/* @place.at is still a time of the run. */
static void
add(World *world, WorldPlace place, const char *point)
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
        add(world, (WorldPlace){at, host, .before = true}, point);
        add(world, (WorldPlace){at, host, .before = false}, point);
    }
}

static void
add_request(World *world, const Exchange *exchange)
{
    g_autofree char *point = g_strdup_printf(
        "request %s %s",
        exchange_log_host(world->shared->scenario, exchange->service),
        exchange->name);
    WorldPlace place = {
        exchange->began, exchange->caller, exchange->service, true,
        .variant = (uint8_t)(exchange->idle + 2 * (exchange->write != NULL))};

    if (exchange->end != EXCHANGE_REFUSED && exchange->end != EXCHANGE_PUSHED) {
        add(world, place, point);
    }
    if (exchange->end == EXCHANGE_ANSWERED ||
        exchange->end == EXCHANGE_PUSHED) {
        place.at = exchange->ended;
        place.before = false;
        add(world, place, point);
    }
}

static WorldStrike
strike_of(const World *world, const Active *active)
{
    WorldStrike strike = {active->fault->number, active->fault->at,
                          .reached_by = active->reached_by,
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

static int
by_time(gconstpointer one, gconstpointer other)
{
    const WorldPlace *a = one, *b = other;

    return (a->at > b->at) - (a->at < b->at);
}

void
world_places_take(World *world, WorldPlaces *places)
{
    const GPtrArray *requests;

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
    requests = world_requests_all(world);
    for (unsigned i = 0; i < MIN(requests->len, WORLD_PLACES_MAX / 2); i++) {
        add_request(world, requests->pdata[i]);
    }
    if (world->places != NULL) {
        g_array_sort(world->places, by_time); /* stable */
        places->count = MIN(world->places->len, WORLD_PLACES_MAX);
        memcpy(places->items, world->places->data,
               places->count * sizeof(WorldPlace));
    }
}
