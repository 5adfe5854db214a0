/* SPDX-License-Identifier: Apache-2.0 */
/* Tests may end before a system has had time to recover. So the requests of
 * tolerated tests are sent again after the run, which changes no digest. */
#include "sim/engine/world_sender.h"
#include "sim/engine/world_work.h"
#include "sim/protocols/commands/command_checks.h"
#include "sim/protocols/commands/test_wording.h"
#include "sim/run/run_aftermath.h"

#define ROUTES_MAX 8u
#define BROKEN                                                                 \
    "(?i)(internal|server|unexpected|database).error|went "                    \
    "wrong|(connection|client|pool) (is |already )?closed|not "                \
    "(connected|queryable)"
#define BAD_DATA "(?i)duplicate|unique|constraint|invalid input|out of range"

/* GraphQL has the status 200 for its errors, and some servers have 400. */
static bool
has_failed(const Exchange *one)
{
    Answer answer = exchange_log_answer(one);

    return exchange_log_failed(one) ||
           ((one->answer[0] == '4' || answer_admits(&answer, NULL)) &&
            (test_wording_read(answer.content).wrapped ||
             test_wording_matches(answer.content, BROKEN)));
}

static bool
can_repeat(const RunObserver *observer, const Exchange *one)
{
    return one->of_tests && one->request.size > 0 &&
           one->service <= observer->scenario->node_count;
}

/* Repeats @like, with growing pauses, for at least @time. Returns the first
 * attempt that has not failed, or NULL. */
static const Exchange *
ask(RunObserver *observer, World *world, const Exchange *like, SimTime time)
{
    const GPtrArray *all = world_requests_all(world);
    g_autoptr(WorldVisit) visit = world_visit_watch(world);

    for (SimTime gone = 0, pause = SIM_S; gone < time; gone += pause) {
        SimTime now = world_visit_now(world);
        const Exchange *sent;
        bool failed = false;

        pause = CLAMP(gone, SIM_S, 30 * SIM_S);
        world_sender_send(world, like, like->request);
        sent = all->pdata[all->len - 1];
        while ((sent->end == EXCHANGE_WAITS ||
                (failed = failed || has_failed(sent))) &&
               run_aftermath_next(observer, visit, now + pause) != NULL) {
        }
        if (!has_failed(sent) || observer->interrupted) {
            return sent;
        }
        world_visit_pass(world, now + pause);
    }
    return NULL;
}

/* Returns true if the latest attempt at @like has got at most a 500, and its
 * data may be the cause: a store rejects it, or it may build on a write that
 * has failed, and that works now. */
static bool
has_bad_data(RunObserver *observer, World *world, const Exchange *like)
{
    const GPtrArray *all = world_requests_all(world);
    const Exchange *one;
    bool rejected = false;

    for (unsigned i = all->len; !(one = all->pdata[--i])->resent;) {
        g_assert(i > like->number);
        rejected |= one->parent != NULL && one->status == READER_REJECTED &&
                    test_wording_matches(one->answer_content, BAD_DATA);
    }
    if (one->end != EXCHANGE_ANSWERED || strcmp(one->answer, "500") > 0) {
        return false;
    }
    for (unsigned i = like->number, count = 0;
         !rejected && i-- > 0 && count < ROUTES_MAX;) {
        one = all->pdata[i];
        if (can_repeat(observer, one) && one->writes &&
            one->service == like->service && has_failed(one)) {
            count++;
            rejected = ask(observer, world, one, 10 * SIM_S) != NULL;
        }
    }
    return rejected;
}

/* A request may fail for its data, such as a duplicate key. That is ruled out
 * if the tests have repeated it with success, or if a restart cures it. */
static void
judge(RunObserver *observer, World *world, const Exchange *like)
{
    const Scenario *scenario = observer->scenario;
    const GPtrArray *all = world_requests_all(world);
    g_autofree char *text = g_strdup_printf(
        "%.80s still fails after expect.back_within", like->name);
    unsigned successes = 0;
    NodeId behind = like->service;

    world_visit_restart(world, like->service);
    world_visit_restart_callers(world);
    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        if (one->caller <= scenario->node_count) {
            behind = one->parent && one->parent->resent &&
                             one->parent->hash == like->hash
                         ? one->service
                         : behind;
        } else if (one->resent) {
            continue;
        } else if (one->hash == like->hash && one->service == like->service) {
            successes += !has_failed(one) && one->status == READER_OK;
        } else if (one->writes) {
            successes = 0;
        }
    }
    for (unsigned i = 0; i < 2 && successes < 2; i++) {
        const Exchange *cured = ask(observer, world, like, 60 * SIM_S);

        if (!cured && i == 0 && !has_bad_data(observer, world, like)) {
            g_autofree char *why = g_strconcat(
                text, ", and after a restart; see the log of its service",
                NULL);

            checks_doubt(observer->checks, why);
            return;
        }
        if (!cured || observer->interrupted ||
            (i == 0 && cured->status != READER_OK)) {
            checks_omit(observer->checks, "its data may be the cause", text);
            return;
        }
    }
    checks_tell(observer->checks, text);
    run_aftermath_blame(observer, like->service,
                        behind != like->service ? behind : 0);
}

/* A store that only the tests use belongs to an application inside them. That
 * has ended with them, so only their own later results tell about it. */
static void
judge_inside(RunObserver *observer, const GPtrArray *all)
{
    const CommandTests *tests = command_checks_tests(observer->checks);
    const Scenario *scenario = observer->scenario;
    const TestCase *good = command_tests_last(tests, TEST_PASSED);

    if (scenario->rate_count > 0 && scenario->clients[0].command.exec != NULL &&
        command_tests_keep_failing(tests, good ? good->began : 0, 0, false)) {
        checks_doubt(observer->checks, RUN_UNPROVEN
                     "the last tests fail after the faults, and their service "
                     "ends with them; use --run instead of --exec");
    }
    for (NodeId store = 1; store <= scenario->node_count; store++) {
        const char *name = exchange_log_host(scenario, store);
        SimTime reached = 0, dialed = 0;
        bool shared = false;

        for (unsigned i = 0; i < all->len && !shared; i++) {
            const Exchange *one = all->pdata[i];

            shared = one->service == store &&
                     (one->caller <= scenario->node_count ||
                      g_str_has_prefix(one->protocol, "http"));
            if (one->service == store && one->end == EXCHANGE_ANSWERED &&
                !exchange_log_failed(one)) {
                reached = one->ended;
            }
            dialed = one->service == store ? MAX(dialed, one->opened) : dialed;
        }
        if (!shared && reached > 0 &&
            command_tests_keep_failing(tests, reached, 0, true)) {
            g_autofree char *why = g_strdup_printf(
                "the application in the tests keeps failing after the faults, "
                "and never reaches %s again; let it reconnect, or raise "
                "clients.0.tests.recovery",
                name);

            checks_doubt(observer->checks, why);
        } else if (!shared && scenario->rate_count > 0 &&
                   (dialed > 0 || all->len == 0) &&
                   command_tests_keep_failing(tests, MAX(reached, dialed),
                                              store, false)) {
            g_autofree char *why = g_strdup_printf(
                RUN_UNPROVEN "the tests keep failing after the faults, and "
                             "never connect to %s again; let their fixtures "
                             "and the application in them reconnect",
                name);

            checks_doubt(observer->checks, why);
        }
    }
}

void
run_stuck_check(RunObserver *observer)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GPtrArray) broken = g_ptr_array_new();
    const CommandTests *tests = command_checks_tests(observer->checks);
    SimTime fault = command_tests_last_fault(tests);
    Reruns *reruns = NULL;
    World *world = engine_leave(observer->engine);
    const GPtrArray *all = world_requests_all(world);

    g_assert(observer->scenario->expect.back_within > 0);
    if (!command_tests_tolerated(tests, 0, SIM_NEVER) &&
        !(fault != 0 && command_tests_client(tests) != 0 &&
          world_work_is_unproven(world, fault))) {
        return;
    }
    judge_inside(observer, all);
    world_visit_heal(world);
    for (unsigned i = all->len, count = 0; i-- > 0 && count < ROUTES_MAX;) {
        const Exchange *one = all->pdata[i];
        /* The last request also stands for later ones that found no server. */
        bool last = g_hash_table_size(seen) == 0;

        if (can_repeat(observer, one) &&
            g_hash_table_add(seen, (char *)one->name) &&
            (last || has_failed(one)) &&
            command_tests_tolerated(tests, one->began,
                                    last ? SIM_NEVER : one->ended)) {
            count++;
            if (!ask(observer, world, one,
                     observer->scenario->expect.back_within)) {
                g_ptr_array_add(broken, (void *)one);
            }
        }
    }
    if (world_work_is_unproven(world, fault) || world_work_is_hidden(world) ||
        !command_tests_have_passed(tests)) {
        reruns = run_reruns_begin(observer, world);
    }
    /* A rerun may have removed the data that was in the way. */
    for (unsigned i = broken->len; i-- > 0;) {
        if (ask(observer, world, broken->pdata[i], 10 * SIM_S) != NULL) {
            g_ptr_array_remove_index(broken, i);
        }
    }
    if (broken->len == 0) {
        run_workers_check(observer, world);
    }
    /* Only now, because a restart may cure them all. */
    for (unsigned i = 0;
         i < broken->len && checks_violations(observer->checks)->len == 0;
         i++) {
        judge(observer, world, broken->pdata[i]);
    }
    if (reruns != NULL) {
        run_reruns_end(reruns);
    }
}
