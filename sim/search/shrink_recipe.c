/* SPDX-License-Identifier: Apache-2.0 */
/* Says in one sentence how to cause the failure. Any fault is next to some
 * call, so a call is named only if the failure goes away when the last fault is
 * moved past it. */
#include "sim/scenario/plan_point.h"
#include "sim/scenario/plans/plan_words.h"
#include "sim/search/shrink_private.h"
#include "sim/search/shrink_removal.h"

#define COST_MAX  (4 * SIM_S) /* of a run in which the fault is moved */
#define REACH_MAX 64          /* moments by which the fault is moved */

/* The search for the times at which the last fault causes the failure. */
typedef struct Window {
    Shrink *shrink;
    unsigned line; /* the index of that fault in the plan */
    SimTime at;    /* its next time; SIM_NEVER: it is left out */
    /* Of WorldPlace: one for each time at which a target does something in the
     * run without the fault. Gap i lies before moment i. */
    GPtrArray *moments;
} Window;

static Trial *
make_moved(void *user, G_GNUC_UNUSED unsigned index)
{
    const Window *window = user;
    Trial *trial = trials_one_copy(window->shrink->best);
    Plan *plan = trial->scenario->timed;
    g_autofree uint8_t *keep = memset(g_malloc(plan->count), 1, plan->count);

    plan->faults[window->line].at = window->at;
    keep[window->line] = window->at != SIM_NEVER;
    shrink_keep_lines(trial->scenario, keep);
    return trials_one_settle(trial);
}

/* Of the places at one time, the one with the most weight names the moment. */
static unsigned
weight_of(const WorldPlace *place)
{
    static const char *const verbs[] = {"print ", "request ", "write ",
                                        "sync ",  "remove ",  "rename "};
    unsigned weight = G_N_ELEMENTS(verbs);

    while (weight > 0 && !g_str_has_prefix(place->point, verbs[weight - 1])) {
        weight--;
    }
    return weight;
}

static GPtrArray *
moments_of(const WorldPlaces *places, uint64_t targets, SimTime from)
{
    GPtrArray *moments = g_ptr_array_new();
    const WorldPlace *last = NULL;

    for (const WorldPlace *place = places->items;
         place < places->items + places->count; place++) {
        if (place->at <= from ||
            !((targets >> place->host % 64 & 1) ||
              (place->peer && (targets >> place->peer % 64 & 1)))) {
            continue;
        }
        if (last == NULL || last->at < place->at) {
            g_ptr_array_add(moments, (void *)(last = place));
        } else if (weight_of(place) > weight_of(last)) {
            moments->pdata[moments->len - 1] = (void *)(last = place);
        }
    }
    return moments;
}

/* Moves the fault from @gap in the direction of @step. Returns the moment
 * behind which the run no longer fails alike, or NULL if none is near. */
static const WorldPlace *
edge_of(Window *window, int gap, int step)
{
    const WorldPlace **moments = (const WorldPlace **)window->moments->pdata;
    int reach =
        MIN(step < 0 ? gap : (int)window->moments->len - gap, REACH_MAX);
    int fails = 0, passes = 0;

    g_assert(ABS(step) == 1 && reach >= 0);
    while (passes > 0 ? fails + 1 < passes : fails < reach) {
        int far = passes > 0 ? (fails + passes) / 2 : MIN(2 * fails + 1, reach);
        int to = gap + step * far;
        TrialAnswer answer = {0};

        window->at = to > 0 ? moments[to - 1]->at + 1 : moments[0]->at - 1;
        (void)trials_all(window->shrink->trials, 1, make_moved, window,
                         &answer);
        *(answer.alike ? &fails : &passes) = far;
    }
    return passes > 0 ? moments[step < 0 ? gap - passes : gap + fails] : NULL;
}

/* Returns the latest request to a target of @strike, unless a response has
 * come since. */
static const WorldPlace *
request_at(const WorldPlaces *places, const WorldStrike *strike)
{
    for (unsigned i = places->count; i-- > 0;) {
        const WorldPlace *place = &places->items[i];

        if (place->at < strike->at && place->peer != 0 &&
            (strike->targets >> place->peer % 64 & 1)) {
            return place->before ? place : NULL;
        }
    }
    return NULL;
}

static void
put_edge(GString *out, const char *word, const WorldPlace *edge,
         const WorldStrike *strike, const Scenario *scenario)
{
    if (edge == NULL) {
        return;
    }
    g_string_append_printf(
        out, "%s %s\"%s\"", word,
        edge->peer && !edge->before ? "the response to " : "", edge->point);
    if (edge->host != strike->only) {
        g_string_append_printf(out, " by %c%u",
                               edge->host <= scenario->node_count ? 'n' : 'c',
                               edge->host);
    }
}

/* The fault in @line stays behind the one before it, which strikes at @from. */
static void
put_window(GString *out, Shrink *shrink, unsigned line,
           const WorldStrike *strike, SimTime from)
{
    Window window = {shrink, line, .at = SIM_NEVER};
    g_autoptr(Trial) without = make_moved(&window, 0);
    g_autofree WorldPlaces *places = NULL;
    g_autoptr(GPtrArray) moments = NULL;
    const WorldPlace *first, *last;
    unsigned gap = 0;

    if (without == NULL) {
        return;
    }
    places = shrink_survey(shrink, without);
    window.moments = moments = moments_of(places, strike->targets, from);
    while (gap < moments->len &&
           ((WorldPlace *)moments->pdata[gap])->at < strike->at) {
        gap++;
    }
    first = edge_of(&window, (int)gap, -1);
    last = edge_of(&window, (int)gap, 1);
    if (trials_over(shrink->trials) || moments->len == 0) {
        return;
    }
    if (first && last && !first->peer && !last->peer) {
        put_edge(out, ", during", request_at(places, strike), strike,
                 without->scenario);
    }
    put_edge(out, ", after", first, strike, without->scenario);
    put_edge(out, first ? " and before" : ", before", last, strike,
             without->scenario);
    if (last != NULL && g_str_has_prefix(last->point, "sync ")) {
        g_string_append(out, " ends");
    }
    if (first && last && first->before == last->before &&
        g_str_equal(first->point, last->point)) {
        g_string_append(out, " again");
    }
    g_string_append(out, first || last ? "" : " (nearby times fail too)");
}

/* Appends @fault with the nodes that it hit. @strike may be NULL. */
static void
put_fault(GString *out, const Shrink *shrink, Fault fault,
          const WorldStrike *strike)
{
    const Scenario *scenario = shrink->best->scenario;
    SimTime origin = shrink->answer.plan_origin;
    g_autofree char *nodes = g_strdup(fault.nodes), *words = NULL;
    g_autofree char *peers = g_strdup(fault.peers);

    /* The name of a group says more than the number of a node. */
    if (strike && !plan_point(&fault) && !strchr(nodes ?: "", ':')) {
        shrink_pin(&nodes, strike->targets, scenario);
        shrink_pin(&peers, strike->peers, scenario);
    }
    fault.nodes = nodes;
    fault.peers = peers;
    words = plan_words(&fault, origin != SIM_NEVER ? origin : 0);
    g_string_append(out, words);
    if (strike != NULL && strike->leader != 0 && scenario->node_count > 1) {
        g_string_append_printf(out, " while n%u leads", strike->leader);
    }
}

char *
shrink_recipe(Shrink *shrink)
{
    const Plan *plan = shrink->best->scenario->timed;
    const char *cause = shrink->answer.cause, *joint = "";
    const TrialsConfig usual = shrink->config;
    Trials *search = shrink->trials;
    uint64_t limit = shrink->options->limit_ns, used = trials_wall_ns(search);
    GString *out = g_string_new("To make it fail: ");
    g_autofree WorldPlaces *places = NULL;
    g_autofree char *loss = story_loss(shrink->result->run.story);
    SimTime from = 0;

    /* One run is made even if the search has used all of its time. */
    shrink->config.fits = NULL;
    shrink->config.progress = NULL;
    shrink->config.wall_limit_ns = shrink->config.cpu_limit_ns = 0;
    shrink->trials = trials_new(&shrink->config);
    if (plan_fault_count(plan) > 0 &&
        shrink->result->after.faults <= SHRINK_GOAL_FAULTS) {
        places = shrink_survey(shrink, shrink->best);
    }
    shrink->config.wall_limit_ns = limit > used ? limit - used : MIN(limit, 1);
    for (unsigned i = 0, told = 0; i < plan->count; i++) {
        const Fault *fault = &plan->faults[i];
        const WorldStrike *strike =
            places ? shrink_strike(places, fault) : NULL;

        if (fault->kind == FAULT_HEAL_CORE) {
            continue;
        }
        g_string_append(out, joint);
        joint = "; then ";
        put_fault(out, shrink, *fault, strike);
        if (++told == plan_fault_count(plan) && strike != NULL &&
            shrink->answer.cost_ns > 0 && shrink->answer.cost_ns <= COST_MAX &&
            !plan_point(fault)) {
            put_window(out, shrink, i, strike, from);
        }
        from = strike != NULL ? strike->at : fault->at;
    }
    shrink->result->runs += trials_runs(shrink->trials);
    shrink->result->cpu_ns += trials_cpu_ns(shrink->trials);
    trials_free(shrink->trials);
    shrink->trials = search;
    shrink->config = usual;
    g_string_append_printf(
        out, "%s%s%s%s%s", *joint ? "" : "run it without faults",
        loss ? "; un-synced data is lost in " : "", loss ?: "",
        *cause ? "; cause of the stall: " : "", cause);
    g_string_append(out, g_str_has_suffix(out->str, ".") ? "" : ".");
    return g_string_free(out, FALSE);
}
