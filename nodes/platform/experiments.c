/* SPDX-License-Identifier: Apache-2.0 */
/* The service "experiments" of proto/experiments.proto. Every change of state
 * goes through enter(). Each state but the last has a deadline, so an
 * experiment ends even if the generator or a collector has failed. */
#include "nodes/bugs.h"
#include "nodes/platform/analysis.h"
#include "nodes/platform/platform.h"
#include "proto/registry.pb-c.h"

#define STATE(name) EXPERIMENTS__STATE__##name
#define TO(name)    (1u << STATE(name))
#define BASELINE    EXPERIMENTS__VARIANT__BASELINE
#define CANDIDATE   EXPERIMENTS__VARIANT__CANDIDATE
#define LIST_MAX    500u

typedef Experiments__Experiment Experiment;
typedef Experiments__Deployment Deployment;
typedef Experiments__Report Report;
typedef Experiments__Statistics Statistics;
typedef Experiments__Id Id;

TIMED_TABLE(experiments, Experiment, experiments__experiment, time_is_up,
            .shape.key = "id", .shape.indexes = {"tenant id", "state hold"});
TABLE(deployments, Deployment, experiments__deployment,
      .shape.key = "experiment variant",
      .shape.indexes = {"nodes experiment variant", "outdated experiment"});
TABLE(reports, Report, experiments__report,
      .shape.key = "experiment variant node");
TABLE(statistics, Statistics, experiments__statistics,
      .shape.key = "experiment variant node");

static const unsigned transitions[STATE(CANCELLED) + 1] = {
    [STATE(PENDING)] = TO(INITIALIZING) | TO(CANCELLED),
    [STATE(INITIALIZING)] = TO(RUNNING) | TO(FAILED) | TO(CANCELLED),
    [STATE(RUNNING)] = TO(ANALYZING) | TO(FAILED) | TO(CANCELLED),
    [STATE(ANALYZING)] = TO(COMPLETED) | TO(FAILED)};

static bool
has_ended(const Experiment *experiment)
{
    return transitions[experiment->state] == 0;
}

static Experiment *
need(Call *call, uint64_t id)
{
    Experiment *experiment = NEED(experiments, .id = id);

    REQUIRE(*call->tenant == '\0' ||
                strcmp(call->tenant, experiment->tenant) == 0,
            "forbidden", "this experiment belongs to another tenant");
    return experiment;
}

/* Events and new rows belong to the experiment's tenant from here on. */
static void
act_for(Call *call, const Experiment *experiment)
{
    if (!BUG(EXPERIMENTS_EVENT_OF_CALLER)) {
        call->tenant = experiment->tenant;
    }
}

static void
save(Call *call, Experiment *experiment)
{
    act_for(call, experiment);
    PUT(experiments, experiment);
    PUBLISH(updated, experiment);
}

static void
enter(Call *call, Experiment *experiment, Experiments__State state,
      SimTime limit, char *reason)
{
    REQUIRE(transitions[experiment->state] >> state & 1, "illegal_transition",
            "the experiment's state does not allow this");
    experiment->state = state;
    experiment->deadline = has_ended(experiment) ? 0 : call->now + limit;
    APPEND(experiment, conditions,
           NEW(Experiments__Condition, .state = state, .reason = reason,
               .time = call->wall));
    save(call, experiment);
}

static bool
has_room(Call *call)
{
    return call_count(call, &deployments) / 2 <
           call_setting(call, "active_max");
}

/* Deploys both variants, unless too many experiments are under way. */
static void
initialize(Call *call, Experiment *experiment)
{
    Deployment one = {.experiment = experiment->id,
                      .pipeline = experiment->baseline,
                      .n_nodes = experiment->n_nodes,
                      .nodes = experiment->nodes,
                      .share = 100 - experiment->candidate_share,
                      .wanted = 1,
                      .outdated = true};

    g_assert(experiment->state == STATE(PENDING) && !experiment->hold);
    act_for(call, experiment);
    if (!has_room(call)) {
        experiment->deadline = 0;
        PUT(experiments, experiment);
        return;
    }
    PUT(deployments, &one);
    one.variant = CANDIDATE;
    one.pipeline = experiment->candidate;
    one.share = experiment->candidate_share;
    one.n_filter = experiment->n_filter;
    one.filter = experiment->filter;
    PUT(deployments, &one);
    enter(call, experiment, STATE(INITIALIZING),
          call_setting(call, "deploy_timeout"), "deploying");
}

static void
finish(Call *call, Experiment *experiment, Experiments__State state,
       char *reason)
{
    enter(call, experiment, state, 0, reason);
    if (state == STATE(COMPLETED)) {
        PUBLISH(completed, experiment);
    } else if (state == STATE(FAILED)) {
        PUBLISH(failed, experiment);
    }
    REMOVE_ALL(statistics, "experiment", .experiment = experiment->id);
    if (state != STATE(CANCELLED) || !BUG(EXPERIMENTS_CANCEL_LEAKS)) {
        REMOVE_ALL(deployments, "experiment", .experiment = experiment->id);
    }
    EACH (next, experiments, "state hold", .state = STATE(PENDING)) {
        if (!has_room(call)) {
            break;
        }
        initialize(call, next);
    }
}

static void
analyze(Call *call, Experiment *experiment)
{
    AnalysisHost *hosts =
        call_alloc(call, experiment->n_nodes * sizeof(*hosts));
    Experiments__Results *results;

    for (size_t i = 0; i < 2 * experiment->n_nodes; i++) {
        hosts[i / 2].variants[i % 2] =
            GET_OR_NEW(statistics, .experiment = experiment->id,
                       .variant = i % 2 ? CANDIDATE : BASELINE,
                       .node = experiment->nodes[i / 2]);
    }
    results =
        analysis_judge(call, hosts, experiment->n_nodes, experiment->criteria);
    experiment->results = results;
    experiment->promoted =
        results->recommendation == EXPERIMENTS__RECOMMENDATION__PROMOTE &&
        results->confidence > 0.9;
    if (results->recommendation == EXPERIMENTS__RECOMMENDATION__REJECT) {
        finish(call, experiment, STATE(FAILED), "the candidate is worse");
    } else {
        finish(call, experiment, STATE(COMPLETED), "analyzed");
    }
}

static void
time_is_up(Call *call, Experiment *experiment)
{
    if (experiment->state == STATE(PENDING)) {
        initialize(call, experiment);
    } else if (experiment->state == STATE(INITIALIZING)) {
        finish(call, experiment, STATE(FAILED), "not deployed in time");
    } else if (experiment->state == STATE(RUNNING)) {
        enter(call, experiment, STATE(ANALYZING), call_setting(call, "delay"),
              "waiting for the last reports");
    } else {
        analyze(call, experiment);
    }
}

/* Operations of users */

static void
require_small(Call *call, const void *request)
{
    REQUIRE(protobuf_c_message_get_packed_size(request) <= 65536, "too_large",
            "the request has more than 64 KiB");
}

static void
validate(Call *call, const Experiment *in)
{
    const double percents[] = {in->criteria->cardinality_reduction,
                               in->criteria->latency_increase,
                               in->criteria->critical_coverage};
    size_t text =
        strlen(in->name) + strlen(in->baseline) + strlen(in->candidate);

    REQUIRE(*in->name != '\0' && text <= 1000, "invalid",
            "it needs a name; with the pipelines, that has up to 1,000 bytes");
    REQUIRE(in->n_nodes >= 1, "invalid",
            "it needs 1 to 1,000 nodes, or collectors in the registry");
    platform_names(call, in->nodes, in->n_nodes, 1000);
    REQUIRE(in->duration <= PLATFORM_YEAR && in->candidate_share < 100,
            "invalid", "the duration is at most a year, the share below 100");
    for (size_t i = 0; i < G_N_ELEMENTS(percents); i++) {
        REQUIRE(percents[i] >= 0 && percents[i] <= 100, "invalid",
                "a criterion is from 0 to 100");
    }
}

static void
require_quota(Call *call, const Experiment *in)
{
    uint64_t count = 1, nodes = in->n_nodes, ended = 0;

    EACH (other, experiments, "tenant", .tenant = in->tenant) {
        ended += has_ended(other);
        count += !has_ended(other);
        nodes += has_ended(other) ? 0 : other->n_nodes;
    }
    REQUIRE(ended < 100, "quota", "remove some of the 100 that have ended");
    REQUIRE(count <= call_setting(call, "tenant_experiments") &&
                2 * count <= call_setting(call, "tenant_pipelines") &&
                2 * nodes <= call_setting(call, "tenant_collectors"),
            "quota", "too many experiments, pipelines or collectors");
}

OPERATION(create, Experiments__Experiment, .role = ROLE_EXPERIMENTER)
{
    Experiment *own = NEW(
        Experiment, .id = call_next_id(call), .name = in->name,
        .baseline = *in->baseline ? in->baseline : "process-baseline-v1",
        .candidate = *in->candidate ? in->candidate : "process-aggregated-v1",
        .n_nodes = in->n_nodes, .nodes = in->nodes,
        .duration = in->duration ?: 300 * SIM_S,
        .candidate_share = in->candidate_share ?: 50,
        .criteria = analysis_criteria(call, in->criteria),
        .n_filter = in->n_filter, .filter = in->filter, .hold = in->hold,
        .tenant = (char *)call->tenant,
        .deadline = in->hold ? 0 : call->now + call_setting(call, "delay"));
    Registry__Names *all =
        in->n_nodes > 0 ? NULL
                        : TRY("registry.list",
                              &(Registry__Name){.namespace_ = "collectors"});

    for (size_t i = 0; all != NULL && i < all->n_names; i++) {
        APPEND(own, nodes, all->names[i]->name);
    }
    require_small(call, in);
    validate(call, own);
    if (*own->tenant != '\0') {
        require_quota(call, own);
    }
    APPEND(
        own, conditions,
        NEW(Experiments__Condition, .reason = "created", .time = call->wall));
    PUBLISH(created, own);
    save(call, own);
    ANSWER(own);
}

OPERATION(start, Experiments__Id)
{
    Experiment *experiment = need(call, in->id);

    REQUIRE(experiment->state == STATE(PENDING), "illegal_transition",
            "the experiment is not pending");
    experiment->hold = false;
    initialize(call, experiment);
    ANSWER(experiment);
}

OPERATION(stop, Experiments__Id)
{
    Experiment *experiment = need(call, in->id);

    finish(call, experiment, STATE(CANCELLED), "stopped");
    ANSWER(experiment);
}

OPERATION(update, Experiments__Update, .role = ROLE_EXPERIMENTER)
{
    Experiment *experiment = need(call, in->id);
    Deployment *one =
        GET(deployments, .experiment = in->id, .variant = CANDIDATE);

    REQUIRE(experiment->state <= STATE(RUNNING), "illegal_transition",
            "the experiment has run");
    require_small(call, in);
    experiment->n_filter = in->n_filter;
    experiment->filter = in->filter;
    if (one != NULL) {
        one->n_filter = in->n_filter;
        one->filter = in->filter;
        one->wanted++;
        one->outdated = true;
        PUT(deployments, one);
        REMOVE_ALL(statistics, "experiment", .experiment = in->id);
    }
    save(call, experiment);
    ANSWER(experiment);
}

OPERATION(promote, Experiments__Id, .role = ROLE_EXPERIMENTER)
{
    Experiment *experiment = need(call, in->id);

    REQUIRE(experiment->state == STATE(COMPLETED), "illegal_transition",
            "the experiment has not completed");
    experiment->promoted = true;
    save(call, experiment);
    ANSWER(experiment);
}

OPERATION(remove, Experiments__Id, .role = ROLE_EXPERIMENTER)
{
    Experiment *experiment = need(call, in->id);

    REQUIRE(has_ended(experiment), "illegal_transition", "stop it first");
    REMOVE_ALL(reports, "experiment", .experiment = in->id);
    REMOVE(experiments, .id = in->id);
    call->tenant = experiment->tenant;
    PUBLISH(removed, experiment);
}

OPERATION(get, Experiments__Id)
{
    ANSWER(need(call, in->id));
}

OPERATION(list, Experiments__Id)
{
    Experiments__Experiments out = {0};
    size_t bytes = 0;

    EACH (one, experiments, *call->tenant ? "tenant id>=" : "id>=",
          .tenant = (char *)call->tenant, .id = in->id) {
        if (out.n_experiments == LIST_MAX || bytes > DECLARED_REQUEST_MAX) {
            break;
        }
        if (one->id > in->id) {
            bytes += experiments__experiment__get_packed_size(one);
            APPEND(&out, experiments, one);
        }
    }
    ANSWER(&out);
}

OPERATION(wait_for, Experiments__Id)
{
    Experiment *experiment = need(call, in->id);

    for (size_t i = 0; i < experiment->n_conditions; i++) {
        if (experiment->conditions[i]->state == in->state) {
            ANSWER(experiment);
            return;
        }
    }
    REQUIRE(!has_ended(experiment), "ended", "%s",
            experiment->conditions[experiment->n_conditions - 1]->reason);
    call_wait(call, "experiments.updated");
}

OPERATION(deployments, Experiments__Id)
{
    Experiments__Deployments out = {0};

    COLLECT(&out, deployments, deployments, "experiment",
            .experiment = need(call, in->id)->id);
    ANSWER(&out);
}

OPERATION(metrics, Experiments__Id)
{
    Report sums[] = {{.experiment = in->id},
                     {.experiment = in->id, .variant = CANDIDATE}};
    Experiments__Metrics out = {.baseline = &sums[0], .candidate = &sums[1]};

    EACH (last, reports, "experiment", .experiment = need(call, in->id)->id) {
        Report *sum = &sums[last->variant];

        sum->series += last->series;
        sum->latency_p95 = MAX(sum->latency_p95, last->latency_p95);
        sum->cpu += last->cpu;
        sum->memory += last->memory;
        sum->error_rate = MAX(sum->error_rate, last->error_rate);
        sum->throughput += last->throughput;
        sum->processes += last->processes;
        sum->critical += last->critical;
        sum->critical_kept += last->critical_kept;
        APPEND(&out, reports, last);
    }
    ANSWER(&out);
}

/* Operations of the generator and the collectors */

OPERATION(work, Seedbed__Call__Nothing, .role = ROLE_ADMIN, .unaudited = true)
{
    Experiments__Deployments out = {0};
    Deployment *first = FIRST(deployments, "outdated", .outdated = true);

    WAIT_UNTIL(first != NULL, "experiments.updated");
    EACH (one, deployments, "outdated experiment", .outdated = true,
          .experiment = first->experiment) {
        one->config = NULL;
        APPEND(&out, deployments, one);
    }
    ANSWER(&out);
}

OPERATION(configure, Experiments__Deployment, .role = ROLE_ADMIN)
{
    Deployment *one =
        NEED(deployments, .experiment = in->experiment, .variant = in->variant);

    REQUIRE(one->outdated && in->wanted == one->wanted, "conflict",
            "the deployment has changed");
    if (*in->error != '\0') {
        finish(call, need(call, in->experiment), STATE(FAILED), in->error);
        return;
    }
    REQUIRE(in->config != NULL, "invalid", "it needs a config or an error");
    one->config = in->config;
    one->generation = one->wanted;
    one->outdated = false;
    PUT(deployments, one);
}

OPERATION(assignments, Experiments__Report, .role = ROLE_ADMIN,
          .unaudited = true)
{
    Experiments__Deployments out = {0};

    EACH (one, deployments, "nodes", .n_nodes = 1,
          .nodes = (char **)&in->node) {
        if (one->config != NULL) {
            one->n_nodes = 0;
            APPEND(&out, deployments, one);
        }
    }
    ANSWER(&out);
}

OPERATION(report, Experiments__Report, .role = ROLE_ADMIN, .unaudited = true)
{
    Experiment *experiment = need(call, in->experiment);
    Deployment *one =
        FIRST(deployments, "nodes experiment variant", .n_nodes = 1,
              .nodes = (char **)&in->node, .experiment = in->experiment,
              .variant = in->variant);
    size_t ready = 0;

    analysis_check(call, in);
    REQUIRE(one != NULL && one->config != NULL, "not_found",
            "%s has no such deployment", in->node);
    call->tenant = experiment->tenant;
    PUT(reports, (Report *)in);
    PUBLISH(metrics_updated, in);
    if (in->generation == one->wanted) {
        Statistics *all = GET_OR_NEW(statistics, .experiment = in->experiment,
                                     .variant = in->variant, .node = in->node);
        Report even = *in; /* as if each variant had half of the traffic */

        even.cpu *= 50.0 / one->share;
        even.throughput *= 50.0 / one->share;
        analysis_add(call, all, &even);
        PUT(statistics, all);
    }
    if (experiment->state == STATE(INITIALIZING)) {
        EACH (last, reports, "experiment", .experiment = in->experiment) {
            ready++;
        }
    }
    if (ready == 2 * experiment->n_nodes) {
        enter(call, experiment, STATE(RUNNING), experiment->duration, "ready");
        PUBLISH(started, experiment);
    }
}

static void
require_active_if_deployed(Call *call, uint64_t id)
{
    Experiment *experiment = GET(experiments, .id = id);
    unsigned count = 0;

    EACH (one, deployments, "experiment", .experiment = id) {
        count++;
    }
    REQUIRE(count % 2 == 0, "pairs", "one is missing");
    REQUIRE(count == 0 ||
                (experiment != NULL && experiment->state != STATE(PENDING) &&
                 !has_ended(experiment)),
            "leak", "an experiment is deployed, but not active");
}

static void
deployments_are_active(Call *call)
{
    EACH_CHANGE (before, after, deployments) {
        require_active_if_deployed(call, (after ?: before)->experiment);
    }
    EACH_CHANGE (before, after, experiments) {
        require_active_if_deployed(call, (after ?: before)->id);
    }
}

const Declared experiments_service = {
    DECLARED("experiments", experiments__),
    .tables = {&experiments, &deployments, &reports, &statistics},
    .settings = {{"delay", CONFIG_DURATION, "2 s", SIM_MS, PLATFORM_YEAR,
                  "Time that an experiment spends in each of the states "
                  "`pending` and `analyzing`."},
                 {"deploy_timeout", CONFIG_DURATION, "5 min", SIM_MS,
                  PLATFORM_YEAR,
                  "An experiment fails after this long in the state "
                  "`initializing`."},
                 {"active_max", CONFIG_COUNT, "100", 1, 10000,
                  "Maximum number of active experiments; further ones stay "
                  "pending."},
                 {"tenant_experiments", CONFIG_COUNT, "10", 0, 10000,
                  "Maximum number of unfinished experiments per tenant."},
                 {"tenant_pipelines", CONFIG_COUNT, "50", 0, 20000,
                  "Maximum number of pipelines per tenant; an experiment has "
                  "two."},
                 {"tenant_collectors", CONFIG_COUNT, "100", 0, 1000000,
                  "Maximum number of collectors per tenant; an experiment has "
                  "two on each node."}},
    .invariant = deployments_are_active,
    .tenants = true,
    .private_rows = true};
