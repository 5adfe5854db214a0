/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the plan, the cut and the look for a script. Each add_*() writes the
 * plan of the try if @tried, else that of its reference. It completes @look,
 * and returns the time of the cut. */
#include "sim/scenario/plan_read.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/scenario/scenario_container.h"
#include "sim/scenario/scenario_experiments.h"
#include "sim/seedbed_test/tries/run/try_runs.h"

/* How often a failed request is sent again. After an outage, each connection
 * of a pool may be stale. */
#define SENDS        3u
#define SENDS_OUTAGE 12u
/* In a quick run, and in a patient one: the time to settle before a restart,
 * and the time after the start. */
static const SimTime settling[] = {SIM_S, 10 * SIM_S};
static const SimTime resting[] = {5 * SIM_S, 130 * SIM_S};
#define QUICK_START_MAX (30 * SIM_S)
#define REFUSAL         (2 * SIM_S)
/* A retest has more faults, so that a larger pool does not pass as a fix. */
#define FAULTS        12u
#define FAULTS_RETEST 120u

/* Adds @line at a request. The @caller 0 is all clients; @service 0 is any. */
static void
aim(Plan *plan, const TryRuns *runs, Fault line, NodeId caller, NodeId service,
    const char *name, bool after)
{
    g_autofree char *host = g_strdup_printf(
        "%c%u", caller > runs->scenario->node_count ? 'c' : 'n', caller);
    g_autofree char *point = g_strdup_printf(
        "request %s %s",
        service != 0 ? scenario_host_name(runs->scenario, service) : "*", name);

    line.at -= runs->baseline.plan_origin;
    line.nodes = caller != 0 ? host : (char *)"clients";
    *(after ? &line.after : &line.before) = point;
    plan_add(plan, &line);
}

/* Work that the last test has left behind may begin a little later. */
static SimTime
until_of(const TryRuns *runs, const Try *try, SimTime at)
{
    return at == runs->baseline.virtual_ns
               ? MAX(at + WORLD_REQUESTS_LATE, try->moment->struck)
               : at;
}

/* Returns a value for Fault.send, which the caller owns. */
static char *
bytes_of(const TryRuns *runs, unsigned partner)
{
    ProtobufCBinaryData bytes = runs->seen->partners[partner - 1]->write;

    return g_uri_escape_bytes(bytes.data, bytes.len, NULL);
}

static SimTime
add_fault(Plan *plan, const TryRuns *runs, const Try *try, bool tried,
          TryLook *look)
{
    const TryRequest *request = try->request;
    const TryMoment *moment = try->moment;
    Fault line = {0, try->fault->kind, moment->at, .duration = look->duration};

    g_assert(tried && moment->at > runs->baseline.plan_origin);
    line.lag = try->fault->lag;
    if (try->partner != 0) {
        line.send = bytes_of(runs, try->partner);
    } else if (try->fault->method == TRY_METHOD__THROTTLE) {
        line.send = g_strdup("HTTP/1.1 429 Too Many Requests%0D%0ARetry-After: "
                             "35%0D%0AConnection: close%0D%0A%0D%0A");
    }
    if (line.kind == FAULT_REQUEST_TWIN && try->fault->after) {
        line.at = moment->before;
        aim(plan, runs, line, moment->asker, 0, request->test_request, true);
    } else if (moment->partner != 0) {
        aim(plan, runs, line, request->caller, 0, "*", false);
    } else {
        aim(plan, runs, line, request->caller, request->service,
            request->statement, try->fault->after);
    }
    g_free(line.send);
    look->asked = moment->asked;
    look->gate = look->script.cut == TRY_CUT_END ? look->gate : moment->gate;
    look->large = moment->large;
    look->regrets = moment->regrets;
    look->heals = moment->asked == moment->from &&
                  request->test_request[0] != '\0' && line.kind != FAULT_KILL;
    look->heals = (try->fault->heals ?: look->heals) & 0x1fu;
    look->lags = line.lag > 0;
    look->retests = runs->retests;
    look->sends = line.kind == FAULT_REQUEST_OUTAGE ? SENDS_OUTAGE : SENDS;
    look->until = until_of(runs, try, moment->after);
    return moment->struck;
}

static SimTime
add_late(Plan *plan, const TryRuns *runs, const Try *try, bool tried,
         TryLook *look)
{
    const TryLate *late = try->late;
    const TryPoint *points[] = {&late->second, &late->points[try->point]};
    const SimTime holds[] = {late->gap, tried ? look->duration : 0};

    for (size_t i = 0; i < G_N_ELEMENTS(points); i++) {
        Fault line = {0, try->fault->kind, points[i]->at, .duration = holds[i]};

        if (i == 0 && late->rival != 0) {
            line = (Fault){0, FAULT_REQUEST_TWIN, line.at, .lag = late->gap,
                           .send = bytes_of(runs, late->rival)};
        }
        if (holds[i] > 0) {
            aim(plan, runs, line, points[i]->caller, points[i]->service,
                points[i]->name, try->fault->after && try->point == 0);
        }
        g_free(line.send);
    }
    look->duration = holds[1];
    look->asked = try->writes;
    look->sends = (uint8_t)MIN(tried ? late->writes : try->writes, UINT8_MAX);
    return late->rival == 0 && (late->gap > 0 || !tried)
               ? try->moment->before + late->gap
               : points[1]->at + try->moment->struck - try->moment->at;
}

static void
hold_tests(Plan *plan, SimTime at, SimTime duration)
{
    Fault line = {0, FAULT_PAUSE, at, duration, .nodes = (char *)"clients"};

    plan_add(plan, &line);
    line.kind = FAULT_CLOCK_DRIFT;
    line.amount = PLAN_READ_STILL;
    plan_add(plan, &line);
}

/* A service may take as long to start as the whole system did. */
static SimTime
add_restart(Plan *plan, const TryRuns *runs, const Try *try, bool tried,
            TryLook *look)
{
    NodeId id = try_order_host(try->request, try->fault);
    const ScenarioGroup *group = scenario_node_group(runs->scenario, id);
    bool patient = try_look_does(look, TRY_TELL);
    SimTime time = try_order_time(try), at = time - runs->baseline.plan_origin;
    /* An application must not lose the work that it has put off. */
    SimTime calm =
        settling[patient && try->fault->method == TRY_METHOD__RESTART_STORE];
    SimTime grace = MAX(group->command.stop_grace, SCENARIO_CONTAINER_GRACE);
    SimTime hold = calm + resting[patient] + grace +
                   MIN(runs->base, patient ? SIM_NEVER : QUICK_START_MAX);
    char *host = (char *)scenario_host_name(runs->scenario, id);
    Fault line = {0, FAULT_STOP, at + calm, try->fault->duration,
                  .nodes = host};

    g_assert(time > runs->baseline.plan_origin);
    hold_tests(plan, at, hold);
    line.amount = SCENARIO_CONTAINER_GRACE;
    if (tried && try->fault->refuses) {
        /* The old process must have ended when the refusal begins to wait. */
        calm += line.duration += grace;
        look->refuses = true;
        plan_add(plan, &line);
        aim(plan, runs,
            (Fault){0, FAULT_REQUEST_OUTAGE, time + calm, .duration = REFUSAL},
            id, try->request->service, "*", false);
    } else if (tried) {
        plan_add(plan, &line);
    } else if (look->script.cut == TRY_CUT_END) {
        /* A test that only loses its own connection proves nothing. */
        plan_add(plan, &(Fault){0, FAULT_RESET, line.at, .nodes = host,
                                .peers = (char *)"clients"});
    }
    look->until = time + hold;
    look->duration = runs->baseline.virtual_ns - time;
    look->sends = FAULTS;
    return time + calm + 1;
}

/* Equal lines take turns. A look sends the request again by itself. */
static SimTime
add_repeat(Plan *plan, const TryRuns *runs, const Try *try, bool tried,
           TryLook *look)
{
    Fault line = {.kind = try->fault->kind, .at = try->moment->at};

    look->asked = try->moment->asked;
    look->sends = runs->retests ? FAULTS_RETEST : FAULTS;
    for (unsigned i = 0; i < (tried ? look->sends : 1u); i++) {
        aim(plan, runs, line, try->request->caller, try->request->service,
            try->request->statement, false);
    }
    if (look->script.cut == TRY_CUT_END) {
        hold_tests(plan, line.at - runs->baseline.plan_origin, look->duration);
        line.kind = FAULT_REQUEST_TWIN;
        for (unsigned i = 0; i < look->sends; i++) {
            aim(plan, runs, line, 0, 0, try->moment->cause, true);
        }
    }
    return try->moment->struck;
}

static SimTime (*const adds[])(Plan *, const TryRuns *, const Try *, bool,
                               TryLook *) = {
#define EXPERIMENT(name, judge, pace, plan, ...) plan,
#include "sim/scenario/experiments.def"
#undef EXPERIMENT
};

/* `late` compares the failures of runs whose tests go at different paces. */
static bool
can_end(const TryRuns *runs, const Try *try)
{
    return runs->ends && try->late == NULL;
}

bool
try_runs_defers(const TryRuns *runs, const Try *try)
{
    return try_order_has_horizon(try) && !can_end(runs, try);
}

/* The tests come to the horizon late by the time for which they were held. */
static void
end_tests(Plan *plan, const TryRuns *runs, const Try *try)
{
    SimTime delay = try->delay;

    for (unsigned i = 0; i < plan->count; i++) {
        if (plan->faults[i].kind == FAULT_PAUSE) {
            delay = plan->faults[i].duration;
        }
    }
    plan_add(plan,
             &(Fault){0, FAULT_END_TESTS,
                      try->moment->horizon + delay - runs->baseline.plan_origin,
                      .nodes = (char *)"clients"});
}

static char *
plan_of(const TryRuns *runs, const Try *try, bool tried, TryLook *look,
        SimTime *cut)
{
    TryMethod method = try->fault->method;
    Plan *plan = plan_new();
    char *text;

    *cut = adds[method](plan, runs, try, tried, look);
    if (look->script.cut == TRY_CUT_END && try_order_has_horizon(try) &&
        can_end(runs, try)) {
        end_tests(plan, runs, try);
    }
    text = plan_text(plan);
    plan_free(plan);
    return text;
}

char *
try_runs_plan(const TryRuns *runs, const Try *try, SimTime duration)
{
    TryLook look = {{TRY_CUT_END, {TRY_TELL}}, .duration = duration};

    return plan_of(runs, try, true, &look, &(SimTime){0});
}

static TryObservation *
look_with(TryRuns *runs, Arena *arena, const Try *try, bool tried, TryLook look,
          GError **error)
{
    SimTime cut;
    g_autofree char *plan = plan_of(runs, try, tried, &look, &cut);
    RunStops stops =
        try_runs_stops(runs, try, look.script.cut == TRY_CUT_END ? 0 : cut);

    if (adds[try->fault->method] != add_fault) {
        stops.close = stops.snapshot; /* the plan may begin there */
    }
    return try_runs_make(runs, arena, plan, stops, &look, error);
}

/* Leaves out the failures that the reference has, too. */
static TryObservation *
look_at_both(TryRuns *runs, Arena *arena, const Try *try, TryLook look,
             GError **error)
{
    TryObservation *usual = look_with(runs, arena, try, false, look, error);
    TryObservation *seen =
        usual != NULL ? look_with(runs, arena, try, true, look, error) : NULL;
    size_t count = 0;

    if (seen == NULL) {
        return NULL;
    }
    for (size_t i = 0; i < seen->n_failures; i++) {
        TryFailure *one = seen->failures[count] = seen->failures[i];
        bool is_new = true;

        for (size_t k = 0; k < usual->n_failures; k++) {
            is_new &= !g_str_equal(one->kind, usual->failures[k]->kind);
        }
        count += is_new;
    }
    seen->n_failures = count;
    return seen;
}

static TryObservation *
look_without(TryRuns *runs, Arena *arena, const Try *try, TryLook look,
             GError **error)
{
    const TryMoment *moment = try->moment;
    SimTime at = look.script.cut == TRY_CUT_BEFORE ? moment->before
                 : try->request->own               ? moment->at + 100 * SIM_MS
                                                   : moment->after;

    look.duration = 0;
    look.until = until_of(runs, try, at);
    look.gate = moment->gate;
    if (look.script.cut == TRY_CUT_ANSWER) {
        look.asked = moment->asked;
        look.large = moment->large;
        at = look.gate.tap != 0 ? at : moment->at + moment->wait;
    } else {
        /* What does not matter must not keep tries from sharing the look. */
        look.partner *= try_look_does(&look, TRY_RESEND);
        look.from *=
            try_look_does(&look, TRY_TELL) || try_look_does(&look, TRY_PROBE);
        look.script.cut = look.gate.tap != 0 ? look.script.cut : TRY_CUT_BEFORE;
        if (look.script.cut == TRY_CUT_AFTER) {
            look.asked = moment->asked;
        } else if (moment->asked != moment->from) {
            look.gate = (TryGate){.host = look.gate.timed ? 0 : look.gate.host};
        }
    }
    return try_runs_make(runs, arena, "", try_runs_stops(runs, try, at), &look,
                         error);
}

TryObservation *
try_runs_look(TryRuns *runs, Arena *arena, const Try *try, TryScript script,
              SimTime duration, GError **error)
{
    TryLook look = {script,     try->moment->from,    TRY_REQUESTS_NONE,
                    .sends = 1, .duration = duration, .partner = try->partner};
    TryRequest first = *try->request;
    Try early = {&first, try->fault, first.moments, .partner = try->partner};
    TryObservation *rest;

    if (try_order_has_horizon(try) && try_look_does(&look, TRY_FOLLOW)) {
        look.ahead = try->moment->ahead;
    } else if (try_order_has_horizon(try) &&
               try_look_does(&look, TRY_NEXT_ALL)) {
        look.ahead = try->moment->gate.host != 0
                         ? MAX(try->moment->ahead_http, 1)
                         : try->moment->ahead;
    }
    switch (script.cut) {
    case TRY_CUT_BEFORE:
    case TRY_CUT_AFTER:
    case TRY_CUT_ANSWER:
        return look_without(runs, arena, try, look, error);
    case TRY_CUT_FIRST:
        g_strlcpy(first.statement, "*", sizeof first.statement);
        first.caller = try->moment->asker;
        first.service = try->moment->gate.tap != 0 ? first.race.service : 0;
        if (try->moment->gate.tap == 0) { /* the request itself can be held */
            g_strlcpy(first.statement, first.test_request, READER_NAME_SIZE);
            first.race.begins = try->moment->before;
        }
        first.moments[0].at = first.race.begins;
        first.moments[0].struck -= try->moment->at - first.race.begins;
        look.script.cut = TRY_CUT_FAULT;
        return look_with(runs, arena, &early, true, look, error);
    case TRY_CUT_ALONE:
        look.script.cut = TRY_CUT_FAULT;
        return look_with(runs, arena,
                         &(Try){try->request,
                                &(TryFault){.kind = FAULT_REQUEST_DELAY},
                                .moment = try->moment},
                         true, look, error);
    case TRY_CUT_BASELINE:
        rest = TRY_RECORD_NEW(arena, try_observation);
        for (size_t i = 0; i < runs->seen->n_later; i++) {
            if (runs->seen->later[i]->number >= look.from &&
                rest->n_later / 2 < TRY_LOOK_LATER_MAX) {
                TRY_RECORD_ADD(arena, rest, later, runs->seen->later[i]);
            }
        }
        return rest;
    case TRY_CUT_END:
        /* These plans hold the tests, which may fail some by itself. */
        return adds[try->fault->method] == add_restart ||
                       adds[try->fault->method] == add_repeat
                   ? look_at_both(runs, arena, try, look, error)
                   : look_with(runs, arena, try, true, look, error);
    default:
        return look_with(runs, arena, try, script.cut != TRY_CUT_CONTROL, look,
                         error);
    }
}
