/* SPDX-License-Identifier: Apache-2.0 */
/* The tests know best whether the application works, but they need not bear
 * their own data. So a failure counts if a restart of the application cures it
 * for two runs in a row. */
#include <inttypes.h>

#include "sim/engine/world_work.h"
#include "sim/linux/mailbox.h"
#include "sim/protocols/commands/command_checks.h"
#include "sim/protocols/commands/command_settings.h"
#include "sim/protocols/commands/test_client.h"
#include "sim/protocols/commands/test_faults.h"
#include "sim/run/run_aftermath.h"

#define RERUNS_MAX 32u

struct Reruns {
    RunObserver *observer;
    World *world;
    NodeId client;
    GPtrArray *failing; /* names of tests; NULL before the first rerun */
    WorldSpan broken;   /* the reruns before any restart */
    /* Of the latest rerun. */
    TestClient latest;
    SimTime began;
    uint64_t passed;
    bool succeeded;
};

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
    bool ended = false, explained = false;

    test_client_clear(&self->latest);
    *report = test_report_make();
    self->began = world_visit_now(self->world);
    self->succeeded = false;
    world_visit_rerun(self->world, self->client);
    while (!ended &&
           (record = run_aftermath_next(observer, visit, self->began + time))) {
        if (event_cell(record->event) != self->client || !record->input ||
            (!self->latest.requests && record->input->kind != INPUT_START)) {
            continue;
        }
        test_client_step(&self->latest, record,
                         command_settings_host_count(scenario), NULL);
        for (unsigned i = 0; i < record->fx->count; i++) {
            const Effect *effect = &record->fx->items[i];

            if (effect->kind == EFFECT_PROBE &&
                effect->probe.id == MAILBOX_PROBE_EXIT &&
                mailbox_fields(effect)->exit.is_command) {
                ended = true;
                self->succeeded = mailbox_is_success(effect);
            }
        }
    }
    test_client_end(&self->latest, scenario, self->client, faults);
    self->passed = report->unnamed;
    for (unsigned i = 0; i < report->cases->len; i++) {
        TestOutcome outcome = g_array_index(report->cases, TestCase, i).outcome;

        self->passed += outcome == TEST_PASSED;
        explained |= ended && outcome == TEST_FAILED;
    }
    if (!self->succeeded && !explained) {
        test_report_add(report, TEST_REPORT_ITSELF, TEST_FAILED, self->began)
            ->tolerated = true;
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

/* Reruns the tests. Returns true if one has failed each time so far. */
static bool
keeps_failing(Reruns *self)
{
    g_autoptr(GPtrArray) before = self->failing;
    const GArray *cases;

    rerun(self);
    cases = self->latest.junit.cases;
    self->failing = g_ptr_array_new_with_free_func(g_free);
    for (unsigned i = 0; i < cases->len; i++) {
        const TestCase *one = &g_array_index(cases, TestCase, i);

        if (one->tolerated &&
            (before == NULL || g_ptr_array_find_with_equal_func(
                                   before, one->name, g_str_equal, NULL))) {
            g_ptr_array_add(self->failing, g_strdup(one->name));
        }
    }
    return self->failing->len > 0 && !self->observer->interrupted;
}

/* Returns true if tests still fail after the time to recover. Each stale
 * connection of a pool may fail one more rerun. */
static bool
stays_broken(Reruns *self)
{
    RunObserver *observer = self->observer;
    SimTime healed = self->broken.from = world_visit_now(self->world);
    bool waited = false;

    run_aftermath_wait(observer, self->world, TEST_FAULTS_RECOVERY);
    for (unsigned i = 0; i < RERUNS_MAX; i++) {
        unsigned stale = world_work_connections(self->world, healed);

        if (!keeps_failing(self)) {
            return false;
        }
        if (world_work_connections(self->world, healed) < stale) {
            waited = false;
        } else if (waited) {
            self->broken.to = world_visit_now(self->world);
            return true;
        } else {
            run_aftermath_wait(observer, self->world,
                               observer->scenario->expect.back_within);
            waited = true;
        }
    }
    return false;
}

static void
free_reruns(Reruns *self)
{
    test_client_clear(&self->latest);
    g_ptr_array_unref(self->failing);
    g_free(self);
}

Reruns *
run_reruns_begin(RunObserver *observer, World *world)
{
    NodeId client =
        command_tests_client(command_checks_tests(observer->checks));
    Reruns *self;

    if (client == 0 || !world_visit_can_rerun(world)) {
        return NULL;
    }
    self = g_new(Reruns, 1);
    *self =
        (Reruns){observer, world, client, .latest.junit = test_report_make()};
    if (stays_broken(self)) {
        return self;
    }
    if (self->passed > 0) {
        g_autofree char *text = g_strdup_printf(
            "the tests run again after the faults: %" PRIu64 " passed",
            self->passed);

        checks_tell(observer->checks, text);
    }
    free_reruns(self);
    return NULL;
}

/* No restart has helped the test @name. It may well fail for its old data,
 * unless nothing works, or it waits for a job that is no longer done. */
static void
doubt(const Reruns *self, const char *name)
{
    Checks *checks = self->observer->checks;
    const CommandTests *tests = command_checks_tests(checks);
    const TestCase *one = failure_of(self, name);
    WorldSpan run = {0, self->observer->now},
              later = {self->broken.from, SIM_NEVER};
    g_autofree char *why = g_strdup_printf(
        RUN_UNPROVEN
        "a test still fails in reruns, also after a restart; look "
        "for a lost job or a lasting lock, or let it use new data: %.100s",
        name);

    if (one != NULL && one->reason != NULL && one->tolerated &&
        command_tests_excused(tests, name) &&
        ((self->passed == 0 && !command_tests_have_passed(tests)) ||
         (one->waited &&
          (world_work_missing(self->world, run, later, true) ||
           !world_work_missing(self->world, later, (WorldSpan){0}, true))))) {
        checks_doubt(checks, why);
    }
}

/* Blames the service whose work has come back with the restart. */
static void
violate(const Reruns *self)
{
    const Scenario *scenario = self->observer->scenario;
    const Exchange *back = world_work_missing(
        self->world, (WorldSpan){self->began, SIM_NEVER}, self->broken, false);
    g_autofree char *text = g_strdup_printf(
        "in reruns, `%.80s` fails until the application is restarted%s%.60s",
        (char *)self->failing->pdata[0], back ? "; that brings back " : "",
        back ? back->name : "");

    checks_tell(self->observer->checks, text);
    run_aftermath_blame(self->observer, back ? back->caller : self->client,
                        back ? exchange_log_host(scenario, back->caller)
                             : "the application",
                        back ? back->service : 0);
}

void
run_reruns_end(Reruns *self)
{
    RunObserver *observer = self->observer;
    g_autofree char *first = g_strdup(self->failing->pdata[0]);
    uint64_t passed = self->passed;

    if (checks_violations(observer->checks)->len > 0) {
        free_reruns(self);
        return;
    }
    world_visit_restart_callers(self->world);
    run_aftermath_wait(observer, self->world,
                       60 * SIM_S +
                           MIN(world_origin(self->world), observer->now));
    for (unsigned turn = 0; turn < 2 && self->failing->len > 0; turn++) {
        rerun(self);
        for (unsigned i = self->failing->len; i-- > 0;) {
            /* A runner may name no passes, and stop at its first failure. */
            if (failure_of(self, self->failing->pdata[i]) == NULL &&
                (self->succeeded || self->passed > passed)) {
                continue;
            }
            if (turn == 0) {
                doubt(self, self->failing->pdata[i]);
            }
            g_ptr_array_remove_index(self->failing, i);
        }
    }
    if (self->failing->len > 0 && !observer->interrupted) {
        violate(self);
    } else {
        checks_omit(observer->checks,
                    "a rerun fails also after a restart, perhaps for old data",
                    first);
    }
    free_reruns(self);
}
