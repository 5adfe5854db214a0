/* SPDX-License-Identifier: Apache-2.0 */
/* Tests may fail a second time only for their own old data, or for a quota. So
 * a failure counts if a restart cures it twice in a row, and brings back a
 * statement that no rerun has had. */
#include <inttypes.h>
#include <string.h>

#include "sim/engine/world_work.h"
#include "sim/linux/mailbox.h"
#include "sim/protocols/commands/command_checks.h"
#include "sim/protocols/commands/command_settings.h"
#include "sim/protocols/commands/commands_companion.h"
#include "sim/protocols/commands/test_client.h"
#include "sim/protocols/commands/test_faults.h"
#include "sim/protocols/commands/test_wording.h"
#include "sim/run/run_aftermath.h"

#define RERUNS_MAX 32u

struct Reruns {
    RunObserver *observer;
    World *world;
    NodeId client;
    const TestCase *tolerated; /* the last one of the run, or NULL */
    GArray *failing;  /* of TestCase: the last rerun before any restart */
    bool stale;       /* stale connections may be left */
    WorldSpan broken; /* the reruns before any restart */
    /* The rest is about the latest rerun. */
    TestClient latest;
    SimTime began;
    uint64_t passed, failed;
};

/* Returns true if @test has failed for an answer with the HTTP @status. */
static bool
has_status(const Reruns *self, const TestCase *test, const char *status)
{
    const GPtrArray *all = world_requests_all(self->world);
    g_autofree char *got = g_strconcat(" got ", status, NULL);
    bool quoted = test_wording_quotes(test->message ?: "", status);

    for (unsigned i = 0; quoted && i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        if (one->began >= self->broken.from &&
            (one->encrypted || g_str_equal(one->answer, status))) {
            return true;
        }
    }
    return strstr(test->reason ?: "", got) != NULL;
}

/* Runs the tests. A failure is marked as tolerated if a fault could cause it,
 * unlike a wrong value. */
static void
rerun(Reruns *self)
{
    RunObserver *observer = self->observer;
    const Scenario *scenario = observer->scenario;
    g_autoptr(WorldVisit) visit = world_visit_watch(self->world);
    g_autoptr(GArray) faults = test_faults_everywhere();
    SimTime time = 2 * observer->now + scenario->expect.back_within;
    TestReport *report = &self->latest.junit;
    const Record *record;
    bool ended = false, succeeded = false;

    test_client_clear(&self->latest);
    *report = test_report_make();
    self->began = world_visit_now(self->world);
    world_visit_rerun(self->world, self->client);
    while (!ended &&
           (record = run_aftermath_next(observer, visit, self->began + time))) {
        if (event_cell(record->event) != self->client || !record->input ||
            (!self->latest.requests && record->input->kind != INPUT_START)) {
            continue;
        }
        if (self->latest.requests == NULL) {
            world_visit_exec(self->world, self->client);
        }
        test_client_step(&self->latest, record,
                         command_settings_host_count(scenario), NULL);
        for (unsigned i = 0; i < record->fx->count; i++) {
            const Effect *effect = &record->fx->items[i];

            if (effect->kind == EFFECT_PROBE &&
                effect->probe.id == MAILBOX_PROBE_EXIT &&
                mailbox_fields(effect)->exit.is_command) {
                ended = true;
                succeeded = mailbox_is_success(effect);
            }
        }
    }
    test_client_end(&self->latest, scenario, self->client, faults);
    self->passed = report->unnamed;
    self->failed = 0;
    for (unsigned i = 0; i < report->cases->len; i++) {
        TestCase *one = &g_array_index(report->cases, TestCase, i);

        self->passed += one->outcome == TEST_PASSED;
        self->failed += one->outcome == TEST_FAILED;
        /* The reruns themselves may exceed a rate limit. */
        one->tolerated = one->tolerated && !has_status(self, one, "429");
    }
    if (!ended ||
        (self->failed == 0 &&
         (!succeeded || (report->seen && self->passed == 0 &&
                         report->cases->len + report->says_skipped > 0)))) {
        test_report_add(report, TEST_REPORT_ITSELF, TEST_FAILED, self->began)
            ->tolerated = true;
        self->failed++;
    }
}

/* Returns the test with @name if it has not passed in the latest rerun. */
static const TestCase *
failure_of(const Reruns *self, const char *name)
{
    const GArray *cases = self->latest.junit.cases;

    for (unsigned i = 0; i < cases->len; i++) {
        const TestCase *one = &g_array_index(cases, TestCase, i);

        if (one->outcome != TEST_PASSED && g_str_equal(one->name, name)) {
            return one;
        }
    }
    return NULL;
}

/* Reruns the tests. Returns true if one fails as it might in a fault. */
static bool
fails_again(Reruns *self)
{
    rerun(self);
    g_clear_pointer(&self->failing, g_array_unref);
    /* The next rerun gets a new array, so this one can be pruned. */
    self->failing = g_array_ref(self->latest.junit.cases);
    for (unsigned i = self->failing->len; i-- > 0;) {
        if (!g_array_index(self->failing, TestCase, i).tolerated) {
            g_array_remove_index(self->failing, i);
        }
    }
    return self->failing->len > 0 && !self->observer->interrupted;
}

/* Returns the end of the last tolerated test, or else of the run. */
static SimTime
last_trouble(const Reruns *self)
{
    return self->tolerated != NULL ? self->tolerated->ended
                                   : self->observer->now;
}

/* Counts the writes of jobs that are missing from last_trouble() to @until. */
static unsigned
lost_jobs(const Reruns *self, SimTime until)
{
    SimTime end = last_trouble(self);
    g_autoptr(GPtrArray) lost =
        world_work_missing(self->world, (WorldSpan){0, end},
                           (WorldSpan){end, MAX(end, until)}, true);

    return lost->len;
}

/* Returns true if tests or jobs still fail after the time to recover. Each
 * stale connection of a pool may fail one more rerun. */
static bool
stays_broken(Reruns *self)
{
    RunObserver *observer = self->observer;
    SimTime time = observer->scenario->expect.back_within;
    bool waited = false;

    run_aftermath_wait(observer, self->world, TEST_FAULTS_RECOVERY);
    for (unsigned i = 0; i < RERUNS_MAX; i++) {
        unsigned old = world_work_connections(self->world, self->broken.from);

        if (!fails_again(self)) {
            bool open = self->failed > 0 && self->tolerated != NULL;

            if (open && !waited && lost_jobs(self, SIM_NEVER) > 0) {
                run_aftermath_wait(observer, self->world, time);
            }
            return open && lost_jobs(self, SIM_NEVER) > 0;
        }
        if (world_work_connections(self->world, self->broken.from) < old) {
            waited = false;
        } else if (waited) {
            return true;
        } else {
            run_aftermath_wait(observer, self->world, time);
            waited = true;
        }
    }
    self->stale = true;
    return true;
}

static void
free_reruns(Reruns *self)
{
    test_client_clear(&self->latest);
    g_array_unref(self->failing);
    g_free(self);
}

Reruns *
run_reruns_begin(RunObserver *observer, World *world)
{
    const CommandTests *tests = command_checks_tests(observer->checks);
    g_autofree char *text = NULL;
    Reruns *self;
    bool broken;

    if (command_tests_client(tests) == 0 || !world_visit_can_rerun(world)) {
        return NULL;
    }
    self = g_new(Reruns, 1);
    *self = (Reruns){observer,
                     world,
                     command_tests_client(tests),
                     command_tests_last(tests, TEST_FAILED),
                     .broken.from = world_visit_now(world),
                     .latest.junit = test_report_make()};
    broken = stays_broken(self);
    self->broken.to = world_visit_now(world);
    text = self->failed == 0
               ? g_strdup("the tests run again after the faults, and pass")
               : g_strdup_printf(
                     "the tests run again after the faults: %" PRIu64
                     " passed, %" PRIu64 " failed%s",
                     self->passed, self->failed,
                     broken ? "" : ", perhaps because of their old data");
    if (!observer->interrupted) {
        checks_tell(observer->checks, text);
    }
    if (!broken) {
        free_reruns(g_steal_pointer(&self));
    }
    return self;
}

/* Returns why the first rerun after the restart leaves a doubt, or NULL. */
static const char *
doubt_of(const Reruns *self)
{
    const TestCase *then = self->tolerated
                               ?: (const TestCase *)(void *)self->failing->data,
                   *now = failure_of(self, then->name);
    g_autoptr(GPtrArray) jobs = NULL;

    if (lost_jobs(self, SIM_NEVER) < lost_jobs(self, self->broken.to)) {
        return RUN_UNPROVEN
            "jobs are done only after a restart; see the log of the worker";
    }
    if (now == NULL || !now->tolerated || now->reason == NULL) {
        return NULL;
    }
    jobs = world_work_missing(self->world,
                              (WorldSpan){last_trouble(self), SIM_NEVER},
                              (WorldSpan){0}, true);
    return (now->waited &&
            (jobs->len == 0 || lost_jobs(self, SIM_NEVER) > 0)) ||
                   (self->passed == 0 &&
                    !command_tests_have_passed(
                        command_checks_tests(self->observer->checks)))
               ? RUN_UNPROVEN "a test fails even after a restart; look for a "
                              "worker that has ended, a lost job or a lasting "
                              "lock, or let the test use new data"
               : NULL;
}

/* A worker may have waited long for its job. */
static SimTime
moment_of(const Exchange *one)
{
    return one->parent != NULL ? one->began : one->ended;
}

/* Blames the service whose work has come back first with the restart. */
static void
judge_cure(const Reruns *self, const TestCase *cured)
{
    Checks *checks = self->observer->checks;
    g_autoptr(GPtrArray) all = world_work_missing(
        self->world, (WorldSpan){self->began, SIM_NEVER}, self->broken, false);
    g_autofree char *error = commands_companion_clean(
        slice_text(cured->message ?: "it fails or hangs"));
    g_autofree char *text = g_strdup_printf(
        "only a restart cures `%.80s`: %.120s", cured->name, error);
    g_autofree char *more = NULL;
    const Exchange *back = NULL;

    for (unsigned i = 0; i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        back = back == NULL || moment_of(one) < moment_of(back) ? one : back;
    }
    checks_tell(checks, text);
    /* A failed test may have left the application in a maintenance mode. */
    if (back == NULL || self->stale || has_status(self, cured, "503")) {
        checks_doubt(checks, RUN_UNPROVEN
                     "a test passes again only after a restart; look for a "
                     "leak, or a quota that the tests use up");
        return;
    }
    more = g_strconcat("the restart brings back ", back->name, NULL);
    checks_tell(checks, more);
    run_aftermath_blame(self->observer, back->caller, back->service);
}

void
run_reruns_end(Reruns *self)
{
    RunObserver *observer = self->observer;
    uint64_t passed = self->passed;
    const char *doubt;

    if (checks_violations(observer->checks)->len > 0 || observer->interrupted) {
        free_reruns(self);
        return;
    }
    g_assert(self->tolerated != NULL || self->failing->len > 0);
    world_visit_restart_callers(self->world);
    run_aftermath_wait(observer, self->world,
                       60 * SIM_S +
                           MIN(world_origin(self->world), observer->now));
    doubt = self->failing->len == 0 ? doubt_of(self) : NULL;
    for (unsigned turn = 0; turn < 2 && self->failing->len > 0; turn++) {
        rerun(self);
        doubt = turn == 0 ? doubt_of(self) : doubt;
        for (unsigned i = self->failing->len; i-- > 0;) {
            /* A runner may name no passes, and stop at its first failure. */
            if (failure_of(self,
                           g_array_index(self->failing, TestCase, i).name) ||
                (self->failed > 0 && self->passed <= passed)) {
                g_array_remove_index(self->failing, i);
            }
        }
    }
    if (self->failing->len > 0 && !observer->interrupted) {
        judge_cure(self, &g_array_index(self->failing, TestCase, 0));
    } else if (doubt != NULL) {
        checks_doubt(observer->checks, doubt);
    } else {
        checks_tell_idle(
            observer->checks,
            "a restart does not help, so old data may be the cause");
    }
    free_reruns(self);
}
