/* SPDX-License-Identifier: Apache-2.0 */
/* Aims faults at rare steps of the nodes, for faults.guided. Two steps are of
 * one kind if they have the same kinds of input, effects and facts. Each kind
 * gets about as many faults as any other, however often it happens.
 *
 * An aimed fault becomes an ordinary line of the plan. So a run with the
 * finished plan takes the same course without this file. tests/bugs/results.md
 * has the measurement to repeat if one of the numbers here changes. */
#include <inttypes.h>
#include <string.h>

#include "nodes/hash.h"
#include "sim/engine/world_private.h"
#include "sim/scenario/plan_draw.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/streams.h"

/* Kinds of steps are hashed into this many counters. */
#define KINDS      4096u
#define KIND_WORDS 8u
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
/* After this time, a node that was interrupted starts again. */
#define RESTART_TIME (100 * SIM_US)
/* With a shared start, starts cost much. So restarts are this much rarer. */
#define SLOW_START 6u
/* Packets are made late during one of this many parts of a fault's time. */
#define LATE_PARTS 128u
/* A fault's time is halved at random, less often than this. */
#define HALVINGS 4u

/* The first two disturb the nodes only briefly, so a run can have many. */
typedef enum Tactic {
    TACTIC_INTERRUPT, /* a change on a disk, by a crash or kill and a restart */
    TACTIC_LATE,      /* a few packets, in place of a fault of the network */
    TACTIC_PLAIN,     /* a fault as its entry describes it */
    TACTIC_COUNT
} Tactic;

static const struct {
    unsigned percent; /* of the seeds use the tactic */
    /* A seed aims at one of this many kinds. Otherwise a fault would always end
     * a rare sequence of steps at its beginning. */
    unsigned kinds;
    uint64_t faults; /* in a run, for a kind that is common */
} tactics[TACTIC_COUNT] = {{80, 2, 3}, {90, 2, 12}, {25, 3, 2}};

struct WorldGuide {
    Stream stream;
    SimTime stop; /* aimed faults begin before this time */
    bool uses[TACTIC_COUNT];
    uint32_t seen[KINDS];
    unsigned left[]; /* by entry: faults that may still be added */
};

static unsigned step_kind(const World *world, const Record *record,
                          bool *writes);
static uint64_t fact_detail(const Effect *probe);
static bool wants_fault(WorldGuide *guide, Tactic tactic, unsigned kind,
                        SimTime now);
static const FaultRate *choose_rate(World *world, Tactic tactic, NodeId id);
static bool suits(const Scenario *scenario, const FaultRate *rate,
                  Tactic tactic);
static void aim(World *world, Tactic tactic, const FaultRate *entry, NodeId id,
                SimTime now);
static char *late_words(const Scenario *scenario, SimTime most);
static unsigned stacked(const Plan *plan, FaultKind kind, SimTime now);

static void
observe(World *world, const Record *record)
{
    const Scenario *scenario = world->shared->scenario;
    WorldGuide *guide = world->guide;
    NodeId id = event_cell(record->event);
    SimTime now = world_plan_time(world, event_at(record->event));
    bool writes = false;
    unsigned kind;

    if (id == 0 || id > scenario->node_count || now >= guide->stop) {
        return;
    }
    kind = step_kind(world, record, &writes);
    guide->seen[kind]++;
    for (Tactic tactic = 0; tactic < TACTIC_COUNT; tactic++) {
        if (guide->uses[tactic] && (writes || tactic != TACTIC_INTERRUPT) &&
            event_at(record->event) >= world->origin &&
            now >= scenario->fault_start && world->error == NULL &&
            wants_fault(guide, tactic, kind, now)) {
            const FaultRate *entry = choose_rate(world, tactic, id);

            if (entry != NULL) {
                aim(world, tactic, entry, id, now);
            }
        }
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
            words[1] |= words[0] & 1u << kind; /* more than one */
            words[0] |= 1u << kind;
            *writes |= kind != FACT_DURABLE;
        }
    }
    for (unsigned i = 0; record->fx != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];
        uint64_t bit;

        if (effect->kind != EFFECT_PROBE && effect->kind != EFFECT_TIMER) {
            words[0] |= UINT64_C(1) << (40 + effect->kind);
        }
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
        text = record_payload(probe);
        return probe->probe.values[0] == PROBE_SOMETIMES_HAPPENED
                   ? hash_bytes(text.data, text.size, 0)
                   : probe->probe.values[0];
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

/* At first every step is new. So the probability depends on how many steps of
 * @kind the whole run would have at their rate so far. */
static bool
wants_fault(WorldGuide *guide, Tactic tactic, unsigned kind, SimTime now)
{
    uint64_t faults = tactics[tactic].faults;
    uint64_t expected =
        guide->seen[kind] * MIN(guide->stop / (now + 1), INT_MAX);

    return hash_pair(guide->stream.key + tactic, kind) %
                   tactics[tactic].kinds ==
               0 &&
           stream_below(&guide->stream, faults + expected) < faults;
}

/* Returns NULL if no entry for node @id has faults left. */
static const FaultRate *
choose_rate(World *world, Tactic tactic, NodeId id)
{
    const Scenario *scenario = world->shared->scenario;
    const FaultRate *chosen = NULL;
    uint64_t sum = 0;

    for (unsigned i = 0; i < scenario->rate_count; i++) {
        const FaultRate *rate = &scenario->rates[i];
        uint64_t weight = WEIGHT_TIME / rate->mean_between + 1;

        if (world->guide->left[i] == 0 || !suits(scenario, rate, tactic) ||
            (g_strcmp0(rate->nodes, "leader") == 0 &&
             world_leader(world) != id)) {
            continue;
        }
        sum += weight;
        if (stream_below(&world->guide->stream, sum) < weight) {
            chosen = rate;
        }
    }
    return chosen;
}

/* A program may rely on a network that keeps the order of packets. */
static bool
suits(const Scenario *scenario, const FaultRate *rate, Tactic tactic)
{
    switch (tactic) {
    case TACTIC_INTERRUPT:
        return fault_kind_is(rate->kind, FAULT_KILLS);
    case TACTIC_LATE:
        return fault_kind_is(rate->kind, FAULT_LINKS) &&
               scenario->links.reorder > 0;
    default:
        return true;
    }
}

/* Adds a fault of @entry soon after @now, if the scenario allows it. */
static void
aim(World *world, Tactic tactic, const FaultRate *entry, NodeId id, SimTime now)
{
    const Scenario *scenario = world->shared->scenario;
    WorldGuide *guide = world->guide;
    FaultRate rate = *entry;
    SimTime delay = DELAY_UNIT << stream_below(&guide->stream, DELAY_SCALES);
    SimTime length =
        rate.duration_max >> stream_below(&guide->stream, HALVINGS);
    SimTime after = 0; /* how long the fault must begin before the stop */
    Fault fault = {.at = now + world_window(world)};
    g_autofree char *name = g_strdup_printf("n%u", id);
    g_autofree char *netem = NULL;
    g_autoptr(GError) error = NULL;

    if (plan_draw_may_choose(scenario, rate.nodes, id, tactic == TACTIC_LATE)) {
        rate.nodes = name;
    }
    if (tactic == TACTIC_LATE) {
        netem = late_words(scenario, length);
        rate = (FaultRate){.kind = FAULT_LINK,
                           .nodes = rate.nodes,
                           .peers = rate.peers,
                           .netem = netem};
        rate.duration_min = rate.duration_max =
            entry->duration_max / LATE_PARTS + 1;
        after = length;
    } else if (tactic == TACTIC_INTERRUPT) {
        fault.at += stream_below(&guide->stream, delay);
        rate.duration_min = rate.duration_max =
            MIN(RESTART_TIME, rate.duration_max);
    } else {
        fault.at += stream_below(&guide->stream, delay);
        rate.duration_max = MAX(length, rate.duration_min);
    }
    if (fault.at + after < guide->stop &&
        (!world->bursts.on || fault.at + after < world->bursts.aims_until) &&
        stacked(world->plan, rate.kind, now) < STACKED_MAX &&
        plan_draw_one(scenario, world->plan, &rate, stream_u64(&guide->stream),
                      &fault)) {
        fault.number = world->plan->number_max + 1;
        if (world->judge == NULL ||
            world->judge(world->judge_user, &fault, &error)) {
            world_insert_line(world, &fault);
            guide->left[entry - scenario->rates]--;
        } else {
            world->error = g_strdup(error->message);
        }
    }
    g_free(fault.nodes);
}

/* Returns words of netem that delay half of the packets by up to @most. If the
 * network duplicates packets anyway, each also gets a late copy. The caller
 * frees the text. */
static char *
late_words(const Scenario *scenario, SimTime most)
{
    uint64_t half = most / 2 / SIM_US;

    return g_strdup_printf(
        "delay +%" PRIu64 "us %" PRIu64 "us reorder 50%%%s", half, half,
        scenario->links.duplicate > 0 ? " duplicate 100%" : "");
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

WorldGuide *
world_guide_new(const Scenario *scenario, const Plan *plan, uint64_t seed,
                const WorldGuide *earlier)
{
    WorldGuide *guide;
    bool any = false;

    if (plan->aimed_max == 0 || !scenario->guided) {
        return NULL;
    }
    guide = g_malloc0(sizeof(*guide) +
                      scenario->rate_count * sizeof(guide->left[0]));
    for (unsigned i = 0; i < scenario->rate_count; i++) {
        const FaultRate *rate = &scenario->rates[i];

        guide->left[i] = plan_draw_aimed_max(scenario, rate);
        if (scenario->shared_until != 0 &&
            fault_kind_is(rate->kind, FAULT_DOWN)) {
            guide->left[i] = (guide->left[i] + SLOW_START - 1) / SLOW_START;
        }
    }
    if (earlier != NULL) {
        memcpy(guide->seen, earlier->seen, sizeof guide->seen);
    }
    guide->stream = streams_make(seed, "fault.guide", 0, 0);
    for (Tactic tactic = 0; tactic < TACTIC_COUNT; tactic++) {
        bool possible = false;

        for (unsigned i = 0; i < scenario->rate_count; i++) {
            possible |= guide->left[i] > 0 &&
                        suits(scenario, &scenario->rates[i], tactic);
        }
        guide->uses[tactic] = possible && stream_below(&guide->stream, 100) <
                                              tactics[tactic].percent;
        any |= guide->uses[tactic];
    }
    guide->uses[TACTIC_PLAIN] |= !any;
    guide->stop = MIN(scenario->fault_stop, scenario->duration);
    /* A drawn heal-core comes at least 1 ms after the last fault. */
    for (unsigned i = 0; i < plan->count; i++) {
        if (plan->faults[i].kind == FAULT_HEAL_CORE) {
            SimTime at = MAX(plan->faults[i].at, SIM_MS) - SIM_MS;

            guide->stop = MIN(guide->stop, at);
        }
    }
    return guide;
}

const WorldPart world_guide_part = {.rank = 90, .observe = observe};
