/* SPDX-License-Identifier: Apache-2.0 */
/* Aims faults at rare steps of the nodes, for faults.guided. Two steps are of
 * one kind if they have the same kinds of input, disk operations and facts. The
 * less often a run has seen a kind, the more likely a fault follows it.
 *
 * An aimed fault becomes an ordinary line of the plan. So a run with the
 * finished plan takes the same course without this file. docs/validation.md has
 * the measurement to repeat if one of the numbers here changes. */
#include <string.h>

#include "nodes/hash.h"
#include "sim/engine/world_private.h"
#include "sim/scenario/plan_draw.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/selector.h"
#include "sim/util/streams.h"

/* Kinds of steps are hashed into this many counters. */
#define KINDS      4096u
#define KIND_WORDS 8u
/* A fault follows the n-th step of a kind with the probability
 * (RARE_STEPS / (RARE_STEPS + n))^2, until n reaches COMMON_STEPS. */
#define RARE_STEPS   UINT64_C(10)
#define COMMON_STEPS 500u
/* Steps are only counted in at most the first of this many parts of a run. */
#define WARM_UP_PARTS 8u
/* If rare steps have caused too few faults, one of this many steps gets one. */
#define OVERDUE_ONE_IN 8u
/* After a change on a disk, faults that may lose it weigh this much more. */
#define DISK_WEIGHT 6u
/* One of this many faults may have any duration of its range. The others take
 * it from the lowest part, so that more of them fit into the budget. */
#define LONG_ONE_IN 10u
#define SHORT_PARTS 8u
/* No fault is added while this many of its kind are in force or about to be.
 * Delays add up, and dozens of them would stall a node beyond faults.stop. */
#define STACKED_MAX 3u
/* A fault begins network.floor after its step, and up to DELAY_UNIT times 2^k
 * later, with k below DELAY_SCALES. */
#define DELAY_UNIT   (20 * SIM_US)
#define DELAY_SCALES 8u
/* The weight of an entry of faults.random is its number of faults in this time,
 * which is three days. */
#define WEIGHT_TIME (UINT64_C(1) << 48)

struct WorldGuide {
    Stream stream;
    SimTime start, stop; /* aimed faults begin between these times */
    SimTime gap; /* mean time between the faults that the plan left out */
    SimTime due; /* from this time on, the run has fewer faults than usual */
    uint16_t seen[KINDS];
    unsigned left[]; /* by entry: faults that may still be added */
};

static unsigned step_kind(const World *world, const Record *record,
                          bool *writes);
static uint64_t fact_detail(const Effect *probe);
static bool wants_fault(WorldGuide *guide, unsigned kind, SimTime now);
static const FaultRate *choose_rate(World *world, NodeId id, bool writes);
static void aim(World *world, unsigned entry, NodeId id, SimTime now);
static unsigned stacked(const Plan *plan, FaultKind kind, SimTime now);
static bool may_draw(const Scenario *scenario, const char *nodes, NodeId id);
static uint64_t weight_of(const FaultRate *rate);

void
world_guide_observe(World *world, const Record *record)
{
    const Scenario *scenario = world->shared->scenario;
    WorldGuide *guide = world->guide;
    NodeId id = event_cell(record->event);
    SimTime now = event_at(record->event);
    const FaultRate *rate;
    bool writes = false;
    unsigned kind;

    if (id == 0 || id > scenario->node_count || now >= guide->stop ||
        world->error != NULL) {
        return;
    }
    kind = step_kind(world, record, &writes);
    if (guide->seen[kind] < COMMON_STEPS) {
        guide->seen[kind]++;
    }
    if (now < guide->start || !wants_fault(guide, kind, now)) {
        return;
    }
    rate = choose_rate(world, id, writes);
    if (rate != NULL) {
        guide->due = MIN(guide->due + guide->gap, guide->stop);
        aim(world, (unsigned)(rate - scenario->rates), id, now);
    }
}

/* Sets *@writes if the step changed the disk or began a sync. Output, logs and
 * system calls do not count, because the options of a run may change them. */
static unsigned
step_kind(const World *world, const Record *record, bool *writes)
{
    uint64_t words[1 + KIND_WORDS] = {0};

    if (record->input != NULL) {
        words[0] = (uint64_t)record->input->kind << 32;
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        FactKind kind = record->facts[i].kind;

        if (kind >= FACT_WRITE && kind <= FACT_DURABLE) {
            words[0] |= 1u << kind;
            *writes |= kind != FACT_DURABLE;
        }
    }
    for (unsigned i = 0; record->fx != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];
        uint64_t bit;

        if (effect->kind != EFFECT_PROBE || effect->probe.id == PROBE_PRINTED ||
            effect->probe.id == PROBE_LOG ||
            effect->probe.id == PROBE_BUGGIFY ||
            (effect->probe.id >= PROBE_COUNT &&
             scenario_command_of(world->shared->scenario,
                                 event_cell(record->event)) != NULL)) {
            continue;
        }
        bit = hash_pair(effect->probe.id, fact_detail(effect));
        words[1 + bit / 64 % KIND_WORDS] |= UINT64_C(1) << bit % 64;
    }
    return (unsigned)(hash_words(words, G_N_ELEMENTS(words), 0) % KINDS);
}

/* Returns the role or the name in @probe as a number, or 0 if it has none. */
static uint64_t
fact_detail(const Effect *probe)
{
    Slice text;
    const uint8_t *blank;

    switch (probe->probe.id) {
    case PROBE_SOMETIMES:
    case PROBE_RAFT_ROLE:
    case PROBE_ROLE:
        return probe->probe.count > 0 ? probe->probe.values[0] : 0;
    case PROBE_FACT:
        text = record_payload(probe);
        blank = text.size > 0 ? memchr(text.data, ' ', text.size) : NULL;
        return hash_bytes(
            text.data, blank != NULL ? (size_t)(blank - text.data) : text.size,
            0);
    default:
        return 0;
    }
}

/* Each seed spares half of the kinds. Otherwise a fault would always interrupt
 * a rare sequence of steps at its beginning. */
static bool
wants_fault(WorldGuide *guide, unsigned kind, SimTime now)
{
    uint64_t odds = RARE_STEPS + guide->seen[kind];

    if (guide->seen[kind] < COMMON_STEPS &&
        hash_pair(guide->stream.key, kind) % 2 == 0 &&
        stream_below(&guide->stream, odds * odds) < RARE_STEPS * RARE_STEPS) {
        return true;
    }
    return now >= guide->due &&
           stream_below(&guide->stream, OVERDUE_ONE_IN) == 0;
}

/* Returns NULL if no entry for node @id has faults left. */
static const FaultRate *
choose_rate(World *world, NodeId id, bool writes)
{
    const Scenario *scenario = world->shared->scenario;
    const FaultRate *chosen = NULL;
    uint64_t sum = 0;

    for (unsigned i = 0; i < scenario->rate_count; i++) {
        const FaultRate *rate = &scenario->rates[i];
        uint64_t weight = weight_of(rate);

        if (world->guide->left[i] == 0 ||
            (g_strcmp0(rate->nodes, "leader") == 0 &&
             world_leader(world) != id)) {
            continue;
        }
        if (writes && (rate->kind == FAULT_CRASH ||
                       fault_kind_is(rate->kind, FAULT_SYNC_FAILS))) {
            weight *= DISK_WEIGHT;
        }
        sum += weight;
        if (stream_below(&world->guide->stream, sum) < weight) {
            chosen = rate;
        }
    }
    return chosen;
}

/* Adds a fault of @entry soon after @now, if the scenario allows it. */
static void
aim(World *world, unsigned entry, NodeId id, SimTime now)
{
    const Scenario *scenario = world->shared->scenario;
    WorldGuide *guide = world->guide;
    FaultRate rate = scenario->rates[entry];
    SimTime delay = DELAY_UNIT << stream_below(&guide->stream, DELAY_SCALES);
    Fault fault = {.at = now + world_window(world) +
                         stream_below(&guide->stream, delay)};
    g_autofree char *name = g_strdup_printf("n%u", id);
    g_autoptr(GError) error = NULL;

    if (may_draw(scenario, rate.nodes, id)) {
        rate.nodes = name;
    }
    if (stream_below(&guide->stream, LONG_ONE_IN) != 0) {
        rate.duration_max =
            rate.duration_min +
            (rate.duration_max - rate.duration_min) / SHORT_PARTS;
    }
    if (fault.at < guide->stop &&
        stacked(world->plan, rate.kind, now) < STACKED_MAX &&
        plan_draw_one(scenario, world->plan, &rate, stream_u64(&guide->stream),
                      &fault)) {
        fault.number = world->plan->number_max + 1;
        if (world->judge == NULL ||
            world->judge(world->judge_user, &fault, &error)) {
            world_insert_line(world, &fault);
            guide->left[entry]--;
        } else {
            world->error = g_strdup(error->message);
        }
    }
    g_free(fault.nodes);
}

/* Returns how many faults of @kind are in force at @now, or begin within the
 * longest delay of an aimed fault. */
static unsigned
stacked(const Plan *plan, FaultKind kind, SimTime now)
{
    unsigned count = 0;

    for (unsigned i = 0; i < plan->count; i++) {
        const Fault *fault = &plan->faults[i];

        count += fault->kind == kind && fault->at + fault->duration > now &&
                 fault->at < now + (DELAY_UNIT << DELAY_SCALES);
    }
    return count;
}

/* Returns true if the selector @nodes draws a single node, which may be @id. */
static bool
may_draw(const Scenario *scenario, const char *nodes, NodeId id)
{
    Selector selector;
    SelectorRange range;
    bool single;

    if (nodes == NULL || !selector_parse(nodes, NULL, &selector, NULL)) {
        return false;
    }
    range = selector_range(selector.terms, scenario);
    single = selector.count == 1 && range.drawn && range.most == 1;
    selector_clear(&selector);
    return single && id >= range.first && id < range.first + range.count;
}

static uint64_t
weight_of(const FaultRate *rate)
{
    return WEIGHT_TIME / rate->mean_between + 1;
}

WorldGuide *
world_guide_new(const Scenario *scenario, const Plan *plan, uint64_t seed)
{
    WorldGuide *guide;
    uint64_t sum = 0;

    if (plan->aimed_max == 0) {
        return NULL;
    }
    guide = g_malloc0(sizeof(*guide) +
                      scenario->rate_count * sizeof(guide->left[0]));
    for (unsigned i = 0; i < scenario->rate_count; i++) {
        guide->left[i] = plan_draw_aimed_max(scenario, &scenario->rates[i]);
        sum += guide->left[i] > 0 ? weight_of(&scenario->rates[i]) : 0;
    }
    g_assert(sum > 0);
    guide->stream = streams_make(seed, "fault.guide", 0, 0);
    guide->gap = WEIGHT_TIME / sum * PLAN_DRAW_BLIND_ONE_IN /
                 (PLAN_DRAW_BLIND_ONE_IN - 1);
    guide->due = scenario->fault_start + guide->gap;
    guide->stop = MIN(scenario->fault_stop, scenario->duration);
    /* At first every step is new. Faults there would keep the nodes from ever
     * starting. */
    guide->start = MAX(scenario->fault_start,
                       MIN(guide->gap, guide->stop / WARM_UP_PARTS));
    /* A drawn heal-core comes at least 1 ms after the last fault. */
    for (unsigned i = 0; i < plan->count; i++) {
        if (plan->faults[i].kind == FAULT_HEAL_CORE) {
            SimTime at = MAX(plan->faults[i].at, SIM_MS) - SIM_MS;

            guide->stop = MIN(guide->stop, at);
        }
    }
    return guide;
}
