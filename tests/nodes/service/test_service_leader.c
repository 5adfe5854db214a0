/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the step that only the leader runs, with a counter beside the key-value
 * store. */
#include <check.h>
#include <stdlib.h>

#include "nodes/services/counter/raft_counter.h"
#include "nodes/probes.h"
#include "nodes/service/service_lead.h"
#include "tests/nodes/raft/raft_net_kv.h"

/* It has the size of the counter's state, whose pictures it uses. */
typedef struct Ticks {
    uint64_t count;
    SimTime last, unused;
} Ticks;

static RaftNet *net;
static Service ticker;
static struct {
    SimTime period;
    NodeId node;
    ServiceRole role;
    /* What the last step saw. */
    ServiceStatus status;
    ServiceLead lead;
    Ticks ticks;
    unsigned runs;
} test;

/* A step that saw an old state would propose a count twice. */
static void
apply(void *state, const ServiceCommand *command, ServiceReply *reply)
{
    Ticks *ticks = state;

    ck_assert_mem_eq(command->request.data, &ticks->count, 8);
    ck_assert_uint_ge(command->time, ticks->last + test.period);
    ticks->count++;
    ticks->last = command->time;
    reply->absent = true;
}

static SimTime
tick(const void *state, ServiceLead *lead)
{
    const Ticks *ticks = state;

    ck_assert_ptr_eq(service_lead_state(lead, SERVICE_COUNTER), state);
    ck_assert_ptr_null(service_lead_state(lead, SERVICE_OWN));
    ck_assert_uint_ge(lead->time, ticks->last);
    test.runs++;
    test.lead = *lead;
    test.ticks = *ticks;
    if (lead->time >= ticks->last + test.period) {
        service_lead_propose(lead, slice_of(&ticks->count, 8));
    }
    return ticks->last + test.period;
}

static SimTime
move(G_GNUC_UNUSED const void *state, ServiceLead *lead)
{
    test.status = service_lead_member(lead, test.node, test.role);
    return SIM_NEVER;
}

static SimTime
hurry(G_GNUC_UNUSED const void *state, G_GNUC_UNUSED ServiceLead *lead)
{
    test.runs++;
    return 0;
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    const Service *services[] = {&raft_kv_service, &ticker};

    return service_make_all(services, 2, setup, error, error_size);
}

static const NodeProgram program = {
    .make = make, .step = service_step, .free = service_free};

static void
finish(void)
{
    ck_assert_pstr_eq(raft_net_violation(net), NULL);
    raft_net_free(net);
}

static void
begin(SimTime (*lead)(const void *, ServiceLead *), SimTime period,
      unsigned count, const char *config)
{
    memset(&test, 0, sizeof(test));
    test.period = period;
    ticker = raft_counter_service;
    ticker.apply = apply;
    ticker.lead = lead;
    ticker.rewind = NULL;
    net = raft_net_new(&program, count, config);
    raft_net_run(net, SIM_S);
}

START_TEST(on_time)
{
    begin(tick, 15 * SIM_S, 1 + 2 * (unsigned)_i, "");
    test.runs = 0;
    raft_net_run(net, 30 * SIM_S);
    ck_assert_uint_eq(test.ticks.last, 30 * SIM_S);
    ck_assert_uint_eq(test.runs, 4); /* before and after each command */
    ck_assert_uint_lt(test.lead.since, SIM_S);
    ck_assert_uint_eq(raft_net_probes(net, test.lead.self, PROBE_RAFT_STRANGE),
                      0);
    finish();
}
END_TEST

START_TEST(clocks_jump)
{
    NodeId old;

    begin(tick, 15 * SIM_S, 3, "");
    old = raft_net_leader(net);
    for (NodeId id = old; id <= old + 1; id++) { /* one clock is outvoted */
        ck_assert_uint_eq(test.ticks.count, 0);
        raft_net_clock(net, (id - 1) % 3 + 1, 20 * SIM_S);
        raft_net_run(net, 100 * SIM_MS);
    }
    ck_assert_uint_eq(test.ticks.count, 1);
    /* The clock of the next leader is behind the log. */
    raft_net_clock(net, old % 3 + 1, 0);
    raft_net_crash(net, old);
    raft_net_run(net, 34 * SIM_S);
    ck_assert_uint_eq(test.lead.self, raft_net_leader(net));
    ck_assert_uint_eq(test.lead.since, test.ticks.last);
    ck_assert_uint_eq(test.ticks.count, 1);
    raft_net_run(net, 2 * SIM_S);
    ck_assert_uint_eq(test.ticks.count, 2);
    finish();
}
END_TEST

START_TEST(never_spins)
{
    begin(hurry, 0, 3, "");
    test.runs = 0;
    raft_net_run(net, SIM_S);
    ck_assert_uint_eq(test.runs, 1000);
    finish();
}
END_TEST

/* A command is nearly always under way when the leader fails. */
START_TEST(leaders_fail)
{
    begin(tick, 2 * SIM_MS, 3,
          "snapshot_threshold=50\nsnapshot_trailing=0\nsegment_size=2 KiB\n");
    raft_net_trouble(net, 30);
    for (unsigned round = 0; round < 9; round++) {
        uint64_t before = test.ticks.count;
        NodeId old;

        ck_assert(raft_net_write(net, "k", slice_text("v")));
        old = raft_net_leader(net);
        if (_i == 0) {
            raft_net_crash(net, old);
        } else if (_i == 1) {
            raft_net_isolate(net, old, true);
        } else {
            raft_net_tell(net, old, (Input){.kind = INPUT_STOP});
        }
        raft_net_run(net, 2 * SIM_S);
        ck_assert_uint_gt(test.ticks.count, before + 50);
        if (_i == 2) {
            ck_assert_pstr_eq(raft_net_halted(net, old), "stopped");
            raft_net_crash(net, old);
        }
        if (_i != 1) {
            raft_net_restart(net, old);
        }
        raft_net_isolate(net, old, false);
        raft_net_run(net, SIM_S);
        ck_assert_uint_gt(raft_net_probes(net, old, PROBE_RAFT_RESTORE), 0);
    }
    finish();
}
END_TEST

/* Lets the step ask for a role, and checks how many entries that takes. */
static void
want(NodeId node, ServiceRole role, ServiceStatus status, unsigned entries)
{
    uint64_t before = raft_net_commit(net, raft_net_leader(net));

    test.node = node;
    test.role = role;
    ck_assert(raft_net_write(net, "k", slice_text("v")));
    raft_net_run(net, 2 * SIM_S);
    ck_assert_int_eq(test.status, status);
    ck_assert_uint_eq(raft_net_commit(net, raft_net_leader(net)),
                      before + 1 + entries);
}

START_TEST(members)
{
    begin(move, 0, 5,
          "founders=1\nsnapshot_threshold=4\nsnapshot_trailing=0\n");
    want(6, SERVICE_VOTER, SERVICE_MISMATCH, 0);
    want(1, SERVICE_ABSENT, SERVICE_MISMATCH, 0);
    want(2, SERVICE_ABSENT, SERVICE_OK, 0);
    want(2, SERVICE_LEARNER, SERVICE_OK, 1);
    want(2, SERVICE_VOTER, SERVICE_OK, 2);
    want(2, SERVICE_LEARNER, SERVICE_MISMATCH, 0);
    /* A node that is down stays a learner, and does not hold up others. */
    raft_net_crash(net, 4);
    want(4, SERVICE_VOTER, SERVICE_BUSY, 1);
    want(3, SERVICE_VOTER, SERVICE_OK, 3);
    want(4, SERVICE_VOTER, SERVICE_BUSY, 0);
    /* The next leader goes on, without a command that wakes its step. */
    raft_net_crash(net, 1);
    raft_net_run(net, 2 * SIM_S);
    raft_net_restart(net, 4);
    raft_net_run(net, 5 * SIM_S);
    ck_assert_int_eq(test.status, SERVICE_OK);
    want(1, SERVICE_ABSENT, SERVICE_OK, 1);
    want(raft_net_leader(net), SERVICE_ABSENT, SERVICE_OK, 2);
    ck_assert_uint_ne(raft_net_leader(net), test.node);
    finish();
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_leader");
    TCase *tests = tcase_create("cluster");
    SRunner *runner;
    int failed;

    tcase_add_loop_test(tests, on_time, 0, 2);
    tcase_add_test(tests, clocks_jump);
    tcase_add_test(tests, never_spins);
    tcase_add_loop_test(tests, leaders_fail, 0, 3);
    tcase_add_test(tests, members);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
