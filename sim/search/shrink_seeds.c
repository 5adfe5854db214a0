/* SPDX-License-Identifier: Apache-2.0 */
/* Tries other seeds when the original seed does not allow a smaller run.
 * Another one may fail sooner, with fewer faults, or with fewer nodes. */
#include <string.h>

#include "sim/search/shrink_knob.h"
#include "sim/search/shrink_removal.h"
#include "sim/search/shrink_private.h"
#include "sim/util/ddmin.h"

/* The most events of one search with other seeds, roughly, and of all of them.
 * More would take much time and rarely help. The limit is no time, because the
 * result must not depend on the machine. */
#define SEEDS_EVENTS     8000000u
#define SEEDS_EVENTS_ALL 24000000u

/* A run with fewer events is short enough. */
#define SHORT_EVENTS 500u
#define SHORT_SEEDS  32u

/* The trials that a step offers. */
typedef struct SeedOffer {
    Shrink *shrink;
    const Trial *base;
    const uint8_t *const *sets; /* from ddmin_reduce() */
    unsigned set_count, seeds;  /* each set is tried with this many seeds */
} SeedOffer;

/* The run is shortened by these factors. */
static const unsigned short_parts[] = {8, 2};

static bool try_seeds(Shrink *shrink, unsigned seeds);
static int test_seeds(void *user, const uint8_t *const *sets, unsigned count);
static Trial *make_short(void *user, unsigned index);
static Trial *make_lines(void *user, unsigned index);
static Trial *make_nodes(void *user, unsigned index);

bool
shrink_seeds_shorter(Shrink *shrink)
{
    g_autoptr(Trial) base = trials_one_copy(shrink->best);
    SeedOffer offer = {.shrink = shrink, .base = base};

    return !shrink->at_end && shrink->answer.events > SHORT_EVENTS &&
           shrink_try(shrink, &offer,
                      2 * SHORT_SEEDS * G_N_ELEMENTS(short_parts),
                      make_short) >= 0;
}

/* The first half of the trials has no faults, the second half has all of them
 * in quick succession. */
static Trial *
make_short(void *user, unsigned index)
{
    const SeedOffer *offer = user;
    Trial *trial = trials_one_copy(offer->base);
    Scenario *scenario = trial->scenario;
    unsigned count = scenario->timed->count;
    unsigned place = index % (SHORT_SEEDS * G_N_ELEMENTS(short_parts));
    unsigned part = short_parts[place / SHORT_SEEDS];
    SimTime failed_at = offer->shrink->answer.failed_at;
    SimTime origin = MIN(offer->shrink->answer.plan_origin, failed_at);
    g_autofree uint8_t *keep = g_malloc(count + 1);

    memset(keep, place != index, count + 1);
    for (unsigned i = 0; i < count; i++) {
        scenario->timed->faults[i].at /= part;
    }
    shrink_keep_lines(scenario, keep);
    scenario->duration =
        ((origin + (failed_at - origin) / part) / SIM_MS + 1) * SIM_MS;
    trial->seed = place % SHORT_SEEDS + 1;
    return trials_one_settle(trial);
}

/* Tries to remove lines or a node with a few other seeds, then with more. The
 * number of events is limited, because more lines need more trials. */
bool
shrink_seeds_fewer(Shrink *shrink)
{
    static const unsigned levels[] = {4, 16, 64};
    bool changed = false;

    for (unsigned i = 0; !changed && i < G_N_ELEMENTS(levels); i++) {
        unsigned lines = shrink->best->scenario->timed->count;
        uint64_t sets = 3 * (uint64_t)lines + 1;

        if ((i > 0 &&
             sets * levels[i] * shrink->answer.events > SEEDS_EVENTS) ||
            shrink->seeds_events > SEEDS_EVENTS_ALL) {
            break;
        }
        changed = try_seeds(shrink, levels[i]);
    }
    return changed;
}

static bool
try_seeds(Shrink *shrink, unsigned seeds)
{
    unsigned lines = shrink->best->scenario->timed->count;
    const Scenario *best = shrink->best->scenario;
    bool spare = best->node_count > best->group_count;
    g_autofree uint8_t *keep = g_malloc(lines + 1);
    g_autoptr(Trial) base = trials_one_copy(shrink->best);
    SeedOffer offer = {.shrink = shrink, .base = base, .seeds = seeds};

    shrink_give_slack(shrink, base->scenario);
    memset(keep, 1, lines + 1);
    ddmin_reduce(lines, keep, test_seeds, &offer);
    if (shrink->best->scenario->timed->count < lines) {
        return true;
    }
    return spare && !shrink->same_hosts &&
           shrink_try(shrink, &offer, seeds, make_nodes) >= 0;
}

static int
test_seeds(void *user, const uint8_t *const *sets, unsigned count)
{
    SeedOffer *offer = user;
    uint64_t events = offer->shrink->answer.events;
    int found;

    offer->sets = sets;
    offer->set_count = count;
    found = shrink_try(offer->shrink, offer, count * offer->seeds, make_lines);
    offer->shrink->seeds_events +=
        events * (found < 0 ? count * offer->seeds : (unsigned)found + 1);
    return found < 0 ? -1 : found % (int)count;
}

/* Tries all sets with the first seed, then with the next, because no set is
 * more likely than another. Every other trial keeps the original seed, so its
 * past up to the first removed line is the same. A removed line may have
 * delayed the rest of the run. To make up for that, the later lines are moved.
 * They are not moved for a bound on the whole run, because a fault just before
 * the end can break it easily. */
static Trial *
make_lines(void *user, unsigned index)
{
    const SeedOffer *offer = user;
    const uint8_t *set = offer->sets[index % offer->set_count];
    unsigned number = index / offer->set_count;
    bool still = offer->shrink->at_end;
    Trial *trial = trials_one_copy(offer->base);
    unsigned gone = 0;

    while (gone < trial->scenario->timed->count && set[gone]) {
        gone++;
    }
    if (still || number % 2 == 0) {
        trial->seed = (still ? number : number / 2) + 1;
    } else {
        shrink_move_lines(trial->scenario, gone, number / 2);
    }
    shrink_keep_lines(trial->scenario, set);
    return trials_one_settle(trial);
}

/* Removes a node and tries one seed after the other. The groups that have
 * several nodes take turns. */
static Trial *
make_nodes(void *user, unsigned index)
{
    const SeedOffer *offer = user;
    Trial *trial = trials_one_copy(offer->base);
    GArray *knobs = shrink_knob_list(trial->scenario, SHRINK_KNOBS_NODES);
    const ScenarioGroup *groups = trial->scenario->groups;
    unsigned at = index % knobs->len;

    while (groups[at].count == 1) {
        at = (at + 1) % knobs->len;
    }
    trial->seed = index + 1;
    shrink_knob_set(trial->scenario, &g_array_index(knobs, ShrinkKnob, at),
                    groups[at].count - 1);
    g_array_unref(knobs);
    return trials_one_settle(trial);
}
