/* SPDX-License-Identifier: Apache-2.0 */
/* A fault without a duration, such as a reset, is in force for an instant. */
#include "sim/linux/verdicts/test_faults.h"

#include "sim/linux/verdicts/command_settings.h"
#include "sim/scenario/scenario_container.h"

/* After an outage, TCP may wait as long again before it retries, up to this. */
#define BACK_OFF_MAX (120 * SIM_S)
/* Correct programs keep an address for 30 s, and may wait a minute between two
 * heartbeats. */
#define CACHE_TIME     (60 * SIM_S)
#define HEARTBEAT_TIME (120 * SIM_S)

static void
clear_fault(void *fault)
{
    g_free(((TestFault *)fault)->hosts);
}

GArray *
test_faults_new(void)
{
    GArray *faults = g_array_new(FALSE, FALSE, sizeof(TestFault));

    g_array_set_clear_func(faults, clear_fault);
    return faults;
}

GArray *
test_faults_everywhere(void)
{
    TestFault fault = {1, FAULT_KILL, 0, SIM_NEVER,
                       .hosts = g_malloc(NODE_ID_MAX + 1)};

    memset(fault.hosts, 1, NODE_ID_MAX + 1);
    return g_array_append_val(test_faults_new(), fault);
}

/* A container may take longer to stop than its fault lasts. */
static void
count_stopping(TestFault *fault, const Scenario *scenario)
{
    for (NodeId id = 1; id <= scenario->node_count; id++) {
        const ScenarioCommand *command =
            &scenario_node_group(scenario, id)->command;
        SimTime grace = command->stop_grace
                            ?: command->like_docker * SCENARIO_CONTAINER_GRACE;

        if (fault->hosts[id] != 0) {
            fault->stopping++;
            fault->killed_by = MAX(fault->killed_by, fault->began + grace);
        }
    }
}

void
test_faults_fact(GArray *faults, const Fact *fact, const Scenario *scenario,
                 SimTime now)
{
    FaultKind kind = (FaultKind)fact->fault_kind;

    if (fact->kind == FACT_FAULT && kind != FAULT_NONE &&
        !fault_kind_is(kind, FAULT_STEERS)) {
        TestFault fault = {
            fact->value,
            kind,
            now,
            fault_kind_is(kind, FAULT_FOR) ? SIM_NEVER : now,
            g_memdup2(fact->hosts, command_settings_host_count(scenario) + 1),
            scenario->faults_extend,
            .lingers = kind == FAULT_DROP_IDLE ? HEARTBEAT_TIME
                       : kind == FAULT_MOVE || kind == FAULT_REPLACE ||
                               (kind == FAULT_UPGRADE && scenario->containers)
                           ? CACHE_TIME
                           : 0};

        g_assert(fault.hosts != NULL);
        if (fault_kind_is(kind, FAULT_STOPS)) {
            count_stopping(&fault, scenario);
        }
        g_array_append_val(faults, fault);
    } else if (fact->kind == FACT_DROP && fact->value != 0) {
        TestFault late = {
            fact->value, FAULT_DROP_IDLE, now, now,
            .hosts =
                g_new0(uint8_t, command_settings_host_count(scenario) + 1)};

        late.hosts[fact->node] = late.hosts[link_peer(fact->link)] = 1;
        g_array_append_val(faults, late);
    } else if (fact->kind == FACT_HEAL ||
               (fact->kind == FACT_RELEASE && kind == FAULT_NONE)) {
        for (unsigned i = 0; i < faults->len; i++) {
            TestFault *fault = &g_array_index(faults, TestFault, i);

            if (fault->number == fact->value) {
                fault->ended = MIN(fault->ended, MAX(now, fault->killed_by));
            }
        }
    }
    for (unsigned i = 0; fact->kind == FACT_RESTART && i < faults->len; i++) {
        TestFault *fault = &g_array_index(faults, TestFault, i);

        if (fault->stopping > 0 && fault->hosts[fact->node] != 0 &&
            --fault->stopping == 0) {
            fault->ended = MIN(fault->ended, now);
        }
    }
}

static SimTime
time_to_recover(const TestFault *fault, SimTime recovery)
{
    SimTime length = fault->ended - fault->began;
    bool grows =
        recovery == 0 || (fault->extends && recovery != TEST_FAULTS_IN_FORCE);

    return (recovery ?: TEST_FAULTS_RECOVERY) + (grows ? fault->lingers : 0) +
           (grows && length > TEST_FAULTS_RECOVERY ? MIN(length, BACK_OFF_MAX)
                                                   : 0);
}

const TestFault *
test_faults_near(const GArray *faults, SimTime from, SimTime to,
                 SimTime recovery, NodeId peer)
{
    const TestFault *best = NULL;
    unsigned best_rank = 0;

    g_assert(from <= to);
    for (unsigned i = 0; i < faults->len; i++) {
        const TestFault *fault = &g_array_index(faults, TestFault, i);
        SimTime since = from - MIN(from, fault->ended);
        unsigned rank =
            16u * !fault_kind_is(fault->kind, FAULT_SHIFT | FAULT_PPM) +
            8u * (since == 0) + 2u * (fault->ended >= to) +
            4u * (peer != 0 && fault->hosts[peer] != 0) +
            fault_kind_is(fault->kind, FAULT_AWAY);

        if (fault->began <= to && rank >= best_rank &&
            since <= time_to_recover(fault, recovery)) {
            best = fault;
            best_rank = rank;
        }
    }
    return best;
}
