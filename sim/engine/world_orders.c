/* SPDX-License-Identifier: Apache-2.0 */
/* Faults that programs order with PROBE_FAULT. They become further lines of the
 * world's plan. Orders are taken from the records, so their numbers and times
 * do not depend on windows. */
#include <inttypes.h>
#include <string.h>

#include "sim/companion/trace_words.h"
#include "sim/engine/world_private.h"
#include "sim/scenario/plans/plan_order.h"
#include "sim/scenario/plan_point.h"

/* The work for each fault grows with the number of lines. */
#define ORDERS_MAX 10000u
/* A restart or a block begins up to 2 ns after its fault or healing. */
#define OBEYED_AFTER 3u

static void take(World *world, const Record *record, const Effect *effect);
static void take_short(World *world, NodeId client, const Effect *effect);
static void begin(World *world, Fault *fault, NodeId orderer, uint64_t handle);
static void end(World *world, NodeId orderer, uint64_t handle);
static void begin_quiet(World *world, SimTime time);
static unsigned last_number(const Plan *plan);
static char *host_words(const World *world, NodeId id, uint64_t line);
static void refuse(World *world, const Fault *fault, const char *reason);
static bool exceeds(const World *world, const Active *next, unsigned flags,
                    bool orders_only);
static bool hits_cluster(const World *world, const Active *active);

void
world_orders_take(World *world, const Record *record)
{
    /* Cells may have run up to this time, but no further. */
    SimTime earliest = event_at(record->event) + world_lookahead(world);
    const Effect *effect;
    unsigned at = 0;

    while (world->error == NULL &&
           (effect = record_next_probe(record, PROBE_BIT(FAULT), &at)) !=
               NULL) {
        world->order_at = MAX(world->order_at, earliest);
        if (effect->probe.count >= 2 && effect->probe.values[0] == 0) {
            take(world, record, effect);
        } else {
            take_short(world, event_cell(record->event), effect);
        }
    }
}

static void
take(World *world, const Record *record, const Effect *effect)
{
    NodeId id = event_cell(record->event);
    const uint64_t *values = effect->probe.values;
    g_autoptr(GError) error = NULL;
    SimTime grace = 0;
    Fault fault;

    /* A fifth value is the length of a quiet period. */
    if (effect->probe.count > 4 && effects_parts_size(effect) == 0) {
        grace = world_orders_grace(world, world->order_at);
        begin_quiet(world, MIN(values[4], SIM_NEVER - grace) + grace);
    } else if (effects_parts_size(effect) == 0) {
        end(world, id, values[1]);
    } else {
        bool good = plan_order_read(world->shared->scenario,
                                    record_payload(effect), &fault, &error);

        if (fault.ordered == NULL) {
            fault.ordered =
                host_words(world, id, effect->probe.count > 2 ? values[2] : 0);
        }
        if (good && world->judge != NULL) {
            good = world->judge(world->judge_user, &fault, &error);
        }
        if (good) {
            begin(world, &fault, id, values[1]);
        } else {
            refuse(world, &fault, error->message);
        }
        plan_fault_clear(&fault);
    }
    if (effect->probe.count > 3) {
        world_orders_answer(world, id, world->order_at + grace + OBEYED_AFTER,
                            values[3], event_at(record->event));
    }
}

void
world_orders_answer(World *world, NodeId id, SimTime at, uint64_t timer,
                    SimTime asked_at)
{
    Event event =
        event_key(at, id, EVENT_CLASS_TIMER, 0, world->obeyed_count++, 0);

    event.kind = EVENT_OBEYED;
    event.obeyed.timer = timer;
    event.obeyed.asked_at = asked_at;
    queue_push(world->queue, &event);
}

/* The world may not have handled all lines before the order yet. So the plan
 * tells which of them are in force then. */
static void
begin_quiet(World *world, SimTime time)
{
    WorldQuiet quiet = {
        world->order_at,
        world->order_at + MAX(MIN(time, world->shared->scenario->duration), 1)};
    GArray *all = world->quiets =
        world->quiets ?: g_array_new(FALSE, FALSE, sizeof quiet);
    bool again =
        all->len > 0 &&
        g_array_index(all, WorldQuiet, all->len - 1).from == quiet.from;

    g_array_append_val(all, quiet);
    for (unsigned i = 0; !again && i < world->plan->count; i++) {
        Active *active = &world->actives[i];
        const Fault *fault = active->fault;
        SimTime at = world_line_at(world, fault);

        if (at < quiet.from && fault_kind_is(fault->kind, FAULT_FOR) &&
            active->ended_at != quiet.from &&
            (fault->duration == 0 || plan_point(fault) != NULL ||
             quiet.from < at + fault->duration)) {
            active->ordered = false;
            world_end_line(world, i, quiet.from);
        }
    }
}

SimTime
world_orders_grace(const World *world, SimTime at)
{
    const Scenario *scenario = world->shared->scenario;
    SimTime longest = 0, end = at;

    for (unsigned i = 0; i < scenario->group_count; i++) {
        longest = MAX(longest, scenario->groups[i].command.stop_grace);
    }
    for (unsigned i = 0; i < world->plan->count; i++) {
        const Fault *fault = world->actives[i].fault;
        SimTime began = world_line_at(world, fault);

        if (fault_kind_is(fault->kind, FAULT_STOPS) && began < at &&
            (longest > 0 || scenario->groups->command.like_docker)) {
            end = MAX(end, began + MAX(longest, (SimTime)fault->amount));
        }
    }
    return end - at;
}

bool
world_orders_quiet(const World *world)
{
    for (unsigned i = 0; world->quiets != NULL && i < world->quiets->len; i++) {
        const WorldQuiet *quiet = &g_array_index(world->quiets, WorldQuiet, i);

        if (world->now >= quiet->from && world->now < quiet->until) {
            return true;
        }
    }
    return false;
}

/* The form with a node and a kind. The node is its handle. */
static void
take_short(World *world, NodeId client, const Effect *effect)
{
    uint64_t node = effect->probe.count > 0 ? effect->probe.values[0] : 0;
    Slice kind = record_payload(effect);
    g_autofree char *name = NULL;
    Fault fault = {0};

    if (!world->shared->cells[client]->is_client || node < 1 ||
        node > world->shared->scenario->node_count) {
        return;
    }
    if (kind.size == 0) {
        end(world, 0, node);
        return;
    }
    name = g_strndup((const char *)kind.data, kind.size);
    fault.kind = fault_kind_find(name);
    if (fault_kind_is(fault.kind, FAULT_KILLS) || fault.kind == FAULT_PAUSE) {
        fault.nodes = g_strdup_printf("n%" PRIu64, node);
        fault.ordered = host_words(world, client, 0);
        begin(world, &fault, 0, node);
        plan_fault_clear(&fault);
    }
}

/* An ignored order uses up its number, so that later ones keep theirs. */
static void
begin(World *world, Fault *fault, NodeId orderer, uint64_t handle)
{
    const Plan *ignored = world->given->ignored;
    Active *active;

    if (world->order_count == ORDERS_MAX) {
        refuse(world, fault, "found more than 10000 orders, expected fewer");
        return;
    }
    fault->number = last_number(world->given) + ++world->order_count;
    fault->at = world->order_at;
    for (unsigned i = 0; ignored != NULL && i < ignored->count; i++) {
        if (ignored->faults[i].number == fault->number &&
            ignored->faults[i].kind == fault->kind) {
            return;
        }
    }
    world_add_line(world, fault);
    world->counts[fault->kind].configured++;
    active = &world->actives[world->plan->count - 1];
    active->ordered = true;
    active->orderer = orderer;
    active->handle = handle;
}

static void
end(World *world, NodeId orderer, uint64_t handle)
{
    for (unsigned i = 0; i < world->plan->count; i++) {
        Active *active = &world->actives[i];
        const Fault *fault = active->fault;

        if (active->ordered && active->orderer == orderer &&
            active->handle == handle &&
            fault_kind_is(fault->kind, FAULT_FOR | FAULT_PROGRAM) &&
            (fault->duration == 0 || plan_point(fault) != NULL ||
             world->order_at < fault->at + fault->duration)) {
            active->ordered = false;
            active->ended_at = world->order_at;
            world_end_line(world, i, world->order_at);
        }
    }
}

/* Returns the number before that of the first order: 1000, or a later thousand
 * for a long plan. A redraw must not change the events before it, so it does
 * not count. A plan that has become shorter keeps the numbers of its orders. */
static unsigned
last_number(const Plan *plan)
{
    unsigned most =
        plan->aimed_max > 0 ? plan->number_max + plan->aimed_max : 0;
    unsigned first = UINT_MAX;

    for (const Plan *part = plan; part != NULL; part = part->ignored) {
        for (unsigned i = 0; i < part->count; i++) {
            const Fault *fault = &part->faults[i];

            if (fault->ordered != NULL) {
                first = MIN(first, fault->number);
            } else if (fault->kind != FAULT_REDRAW) {
                most = MAX(most, fault->number);
            }
        }
    }
    return MAX(most + 1500, first != UINT_MAX ? first - 1 : 0) / 1000 * 1000;
}

/* The caller owns the text. @line may be 0. */
static char *
host_words(const World *world, NodeId id, uint64_t line)
{
    const Scenario *scenario = world->shared->scenario;
    const char *host = trace_words_host(id, scenario->node_count);
    const char *member = trace_words_member(
        (TraceGroups){scenario->hosts, scenario->host_group_count}, id);

    return line > 0 ? g_strdup_printf("%s %u%s, line %" PRIu64, host, id,
                                      member, line)
                    : g_strdup_printf("%s %u%s", host, id, member);
}

static void
refuse(World *world, const Fault *fault, const char *reason)
{
    if (world->error == NULL) {
        world->error =
            g_strdup_printf("%s: fault ordered at %.3f s: %s", fault->ordered,
                            (double)world->order_at / 1e9, reason);
    }
}

/* Returns true if the time of @active was not known when the plan was drawn. */
static bool
is_sudden(const Active *active)
{
    return active->orderer != 0 || active->reached_by != 0;
}

/* The plan was drawn without the orders and the times of points. So its lines
 * give way to them here, as random faults give way to timed ones. */
bool
world_orders_admit(World *world, const Active *active)
{
    const Scenario *scenario = world->shared->scenario;
    const unsigned down = FAULT_AWAY | FAULT_SYNC_FAILS | FAULT_DESTROYS;

    if (!fault_kind_is(active->fault->kind, down) ||
        !hits_cluster(world, active)) {
        return true;
    }
    if (!scenario->beyond_budget &&
        fault_kind_is(active->fault->kind, FAULT_DESTROYS) &&
        exceeds(world, active, FAULT_DESTROYS, false)) {
        if (exceeds(world, active, FAULT_DESTROYS, true)) {
            refuse(world, active->fault,
                   "the orders destroy the data of more than a minority of the "
                   "nodes, which no correct system survives; --beyond-budget "
                   "allows more");
        }
        return false;
    }
    if (!scenario->quorum_budget || !is_sudden(active)) {
        return !scenario->quorum_budget || !exceeds(world, active, down, false);
    }
    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *other = &world->actives[i];

        if (other->in_force && other->fault->ordered == NULL &&
            other->fault->duration > 0 &&
            fault_kind_is(other->fault->kind, FAULT_AWAY) &&
            hits_cluster(world, other) && exceeds(world, active, down, false)) {
            world_heal_line(world, i);
        }
    }
    return true;
}

/* Returns true if @next and the lines with one of @flags take more than a
 * minority of the nodes, and an order is among them. A fault of a disk counts
 * for the rest of the run. */
static bool
exceeds(const World *world, const Active *next, unsigned flags,
        bool orders_only)
{
    unsigned nodes = world->shared->scenario->cluster_count, count = 0;
    g_autofree uint8_t *taken = g_new0(uint8_t, nodes + 1);
    bool by_order = false;

    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];
        FaultKind kind = active->fault->kind;

        if (!active->applied || !fault_kind_is(kind, flags) ||
            (orders_only && active->orderer == 0) ||
            (fault_kind_is(kind, FAULT_AWAY) && !active->in_force &&
             active != next)) {
            continue;
        }
        for (unsigned id = 1; id <= nodes; id++) {
            count += active->nodes[id] && !taken[id];
            taken[id] |= active->nodes[id];
            by_order |= active->nodes[id] && is_sudden(active);
        }
    }
    return by_order && count > (nodes - 1) / 2;
}

static bool
hits_cluster(const World *world, const Active *active)
{
    for (unsigned id = 1; id <= world->shared->scenario->cluster_count; id++) {
        if (active->nodes[id]) {
            return true;
        }
    }
    return false;
}

void
world_judge_orders(World *world, WorldJudge judge, void *user)
{
    world->judge = judge;
    world->judge_user = user;
}

const char *
world_error(const World *world)
{
    return world->error;
}

const Fault *
world_missed_order(const World *world)
{
    g_autoptr(GHashTable) hit = g_hash_table_new(g_str_hash, g_str_equal);
    SimTime healed_at = SIM_NEVER;

    for (unsigned i = 0; i < world->plan->count; i++) {
        const Fault *fault = world->actives[i].fault;

        if (world->actives[i].applied && fault->ordered != NULL) {
            g_hash_table_add(hit, fault->ordered);
        }
        if (world->actives[i].applied && fault->kind == FAULT_HEAL_CORE) {
            healed_at = world_line_at(world, fault);
        }
    }
    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];

        if (active->begun && active->orderer != 0 &&
            active->fault->at < healed_at &&
            !g_hash_table_contains(hit, active->fault->ordered)) {
            return active->fault;
        }
    }
    return NULL;
}

char *
world_plan_text(const World *world)
{
    const Plan *ignored = world->given->ignored;
    g_autoptr(GHashTable) numbers = NULL;
    Plan *plan;
    char *text;

    if (world->order_count == 0 && world->plan->count == world->given->count &&
        world->counts[FAULT_STALL].applied == 0) {
        return NULL;
    }
    plan = plan_new();
    numbers = g_hash_table_new(NULL, NULL);
    for (unsigned i = 0; i < world->plan->count; i++) {
        Fault fault = world->plan->faults[i];

        fault.hit = (char *)world->actives[i].hit;
        if (world->actives[i].ended_at != 0) {
            fault.duration = MAX(world->actives[i].ended_at - fault.at, 1);
        }
        if (fault.ordered != NULL && world->origin != SIM_NEVER) {
            fault.at = world_plan_time(world, fault.at);
        }
        plan_add(plan, &fault);
        g_hash_table_add(numbers, GUINT_TO_POINTER(fault.number));
    }
    /* An order of another kind may have taken the number. */
    for (unsigned i = 0; ignored != NULL && i < ignored->count; i++) {
        if (!g_hash_table_contains(
                numbers, GUINT_TO_POINTER(ignored->faults[i].number))) {
            plan_add(plan, &ignored->faults[i]);
        }
    }
    plan_sort(plan);
    text = plan_text(plan);
    plan_free(plan);
    return text;
}
