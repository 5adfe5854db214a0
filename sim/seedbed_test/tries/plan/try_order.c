/* SPDX-License-Identifier: Apache-2.0 */
/* Gives each try a round. Within a round, tries follow the tests. */
#include "sim/seedbed_test/tries/plan/try_order.h"

#include "nodes/hash.h"
#include "sim/scenario/scenario_experiments.h"

enum { CLOSED, LOST_REQUEST, OUTAGE, REFUSED, DEAD, SILENCE, LOST_ANSWER };

#define LATE(stream, words)                                                    \
    FAULT_REQUEST_DELAY, stream, TRY_TIMES_HOLD, words,                        \
        .method = TRY_METHOD__LATE
#define HELD(method)                                                           \
    FAULT_REQUEST_TWIN, false, 5 * SIM_S,                                      \
        "serves the second while the first waits for", TRY_METHOD__##method,   \
        .heals = TRY_HEALS_PASSED

static const TryFault faults[] = {
    [CLOSED] = {"closed", FAULT_REQUEST_CLOSE, true, 0,
                .words = "loses the answer to"},
    [LOST_REQUEST] = {"lost-request", FAULT_REQUEST_RESET, false, 0,
                      .words = "loses its connection before"},
    [OUTAGE] = {"outage", FAULT_REQUEST_OUTAGE, false, 10 * SIM_S,
                .words = "meets an outage at"},
    [REFUSED] = {"503", FAULT_REQUEST_503, false, 0, .words = "gets a 503 for"},
    [DEAD] = {"dead-caller", FAULT_KILL, true, 100 * SIM_MS,
              .words = "is killed and restarted after"},
    [SILENCE] = {"silence", FAULT_REQUEST_SILENCE, true, 35 * SIM_S,
                 .words = "waits in vain for the answer to"},
    [LOST_ANSWER] = {"lost-answer", FAULT_REQUEST_RESET, true, 0,
                     .words = "gets a reset in place of the answer to"},
    {"restart-app", FAULT_STOP, true, SIM_S, "after",
     .method = TRY_METHOD__RESTART_APP},
    {"restart-app-first", FAULT_STOP, false, SIM_S, "before",
     .method = TRY_METHOD__RESTART_APP},
    {"restart-app-refused", FAULT_STOP, false, SIM_S, "before",
     .method = TRY_METHOD__RESTART_APP, .refuses = true},
    {"restart-store", FAULT_STOP, true, 3 * SIM_S, "after",
     .method = TRY_METHOD__RESTART_STORE},
    {"restart-store-first", FAULT_STOP, false, 3 * SIM_S, "before",
     .method = TRY_METHOD__RESTART_STORE},
    {"repeat", FAULT_REQUEST_RESET, false, 0,
     "keeps losing its connection before", .method = TRY_METHOD__REPEAT},
    {"repeat-503", FAULT_REQUEST_503, false, 0, "keeps getting a 503 for",
     .method = TRY_METHOD__REPEAT},
    {"twins", FAULT_REQUEST_TWIN, false, 5 * SIM_S, "serves both in step from",
     TRY_METHOD__TWINS, .heals = TRY_HEALS_LEVEL},
    {"twins-held", HELD(TWINS)},
    {"twins-last", HELD(TWINS)},
    {"again", FAULT_REQUEST_TWIN, true, 0, "gets the request again after",
     .method = TRY_METHOD__AGAIN},
    {"pairs", HELD(PAIRS), .partner = TRY_NEIGHBOUR},
    {"pairs-body", HELD(PAIRS), .partner = TRY_OTHER_BODY},
    {"pairs-read", HELD(PAIRS), .partner = TRY_READER},
    {"pairs-delete", HELD(PAIRS), .partner = TRY_DELETER},
    {"pairs-update", HELD(PAIRS), .partner = TRY_UPDATER},
    {"twins-later", FAULT_REQUEST_TWIN, false, 5 * SIM_S,
     "serves a later second one while the first waits up to 4.7 s for",
     TRY_METHOD__TWINS, TRY_HEALS_PASSED, .lag = 1500 * SIM_MS},
    {"again-later", FAULT_REQUEST_TWIN, true, 0,
     "gets the request again long after", TRY_METHOD__AGAIN, .lag = 30 * SIM_S},
    {"throttle", FAULT_REQUEST_OUTAGE, false, 35 * SIM_S,
     "keeps getting a 429 for", .method = TRY_METHOD__THROTTLE},
    {"reorder", FAULT_REQUEST_TWIN, false, 5 * SIM_S,
     "gets the newer event before", TRY_METHOD__REORDER,
     .heals = TRY_HEALS_PASSED},
    {"reorder-again", FAULT_REQUEST_TWIN, true, 0,
     "gets the older event again after", .method = TRY_METHOD__REORDER},
    /* The last rows are for the values of TryLate.slot. */
    {"late", LATE(false, "is overtaken at")},
    {"late-2", LATE(false, "is overtaken at")},
    {"late-3", LATE(false, "is overtaken at")},
    {"late-replica", LATE(true, "meets a replica that lags behind")},
    {"late-replica-2", LATE(true, "meets a replica that lags behind")},
    {"late-spread", LATE(false, "is overtaken at")},
    {"late-write", LATE(false, "is overtaken by the tests' next write at")},
    {"late-delete",
     LATE(false, "is overtaken by a later DELETE of the tests at")},
};

typedef struct Stretch {
    unsigned size, listed;
    bool distinct; /* one of its statements is not common */
    bool first;    /* one of them has no forerunner */
} Stretch;

static bool
is_on(TryMethod method, const Scenario *scenario)
{
    return !g_str_equal(scenario_experiments_setting(scenario, method), "off");
}

/* Twins, holds and restarts choose their places elsewhere. */
static bool
gets(const TryRequest *request, unsigned fault, const Scenario *scenario)
{
    const ScenarioGroup *group = scenario_node_group(scenario, request->caller);
    bool commits = request->role == READER_COMMITS;
    bool receives = request->moments[0].at == 0;

    if (faults[fault].method == TRY_METHOD__THROTTLE) {
        return !request->own && request->is_http;
    }
    if (faults[fault].method != TRY_METHOD__FAULTS) {
        return faults[fault].method == TRY_METHOD__REPEAT &&
               request->resendable && request->role != READER_PREPARES &&
               group != NULL &&
               request->moments[0].asked == request->moments[0].from &&
               (request->is_http || faults[fault].kind != FAULT_REQUEST_503);
    }
    switch (fault) {
    case CLOSED:
        return commits || receives;
    case LOST_REQUEST:
        return true;
    case OUTAGE:
        return request->role != READER_PREPARES;
    case REFUSED:
        return request->is_http;
    case DEAD:
        return (commits || receives) && group != NULL && !group->never_kill;
    default:
        /* A test would give up during the silence. */
        return commits && !(fault == SILENCE && request->moments[1].gate.timed);
    }
}

/* This includes a PREPARE, which nearly always fails as its statement does. */
static bool
is_common(const TryRequest *request)
{
    return request->role == READER_PREPARES ||
           request->forerunners >= TRY_ORDER_FORERUNNERS;
}

static void
choose_rounds(Try *try, unsigned fault, const Stretch *stretch)
{
    bool common = is_common(try->request);

    try->round = try->postponed = common ? TRY_RAREST : TRY_RARE;
    if (try->request->is_setup) {
        try->round = try->postponed = TRY_LAST;
    } else if (fault == CLOSED || fault == LOST_REQUEST) {
        try->round = stretch->distinct ? TRY_LIKELY : TRY_COMMON;
        try->postponed = try->depth == 0 ? try->round
                         : common        ? TRY_RAREST
                                         : TRY_INFERRED;
    } else if (!common && (fault == OUTAGE || fault == REFUSED ||
                           try->fault->method == TRY_METHOD__THROTTLE)) {
        try->round = TRY_SECOND;
        try->postponed = fault == OUTAGE ? TRY_RARE : TRY_SECOND;
    }
}

static unsigned
depth_of(unsigned place, unsigned size)
{
    unsigned low = 0, high = size - 1, depth = 0;

    g_assert(place < size);
    for (; place != low && place != high; depth++) {
        unsigned middle = (low + high) / 2;

        *(place < middle ? &high : &low) = middle;
    }
    return depth;
}

/* Numbers the stretches in @numbers. Work in the background may belong to
 * different jobs, so each of its requests stands alone. */
static unsigned
stretch_of(GHashTable *numbers, const TryRequest *request)
{
    bool alone =
        request->test_request[0] == '\0' || request->moments[0].at == 0;
    const uint64_t facts[] = {request->caller, request->service,
                              request->commits, request->moments[0].from};
    void *key = GSIZE_TO_POINTER(alone ? request->key
                                       : hash_bytes(facts, sizeof facts, 0));

    if (!g_hash_table_contains(numbers, key)) {
        g_hash_table_insert(numbers, key,
                            GUINT_TO_POINTER(g_hash_table_size(numbers)));
    }
    return GPOINTER_TO_UINT(g_hash_table_lookup(numbers, key));
}

/* Returns true if the tests wait at @moment, and then get a success. */
static bool
succeeds(const TryMoment *moment)
{
    return moment->asker != 0 && moment->asked == moment->from && moment->alone;
}

static bool
is_awaited(const TryRequest *request)
{
    return request->role != READER_PREPARES &&
           request->test_request[0] != '\0' && succeeds(&request->moments[0]);
}

/* A request of the tests races at each hold that its route has not had before.
 * Twins also meet in step, at its first new statement. */
static void
add_races(GArray *tries, const GArray *requests, unsigned index,
          unsigned stretch, bool every, const Scenario *scenario)
{
    const TryRequest *all = (const void *)requests->data, *own = &all[index];
    const TryRace *race = &own->race;
    unsigned earlier = 0, commits = 0, commits_before = 0;
    /* A hold at the first statement mostly gives a serial order. */
    bool splits = every || race->begins < own->moments[0].at;
    bool is_commit = own->role == READER_COMMITS;
    /* A refused call may count its attempts. */
    bool counts = is_commit && !is_common(own) && own->moments[0].alone &&
                  own->moments[0].asked == own->moments[0].from;

    for (unsigned i = 0; is_awaited(own) && i < requests->len; i++) {
        if (all[i].moments[0].from == own->moments[0].from &&
            is_awaited(&all[i])) {
            earlier += i < index;
            commits += all[i].race.holds && all[i].role == READER_COMMITS;
            commits_before = i < index ? commits : commits_before;
        }
    }
    for (unsigned k = 0;
         (is_awaited(own) || counts) && k < G_N_ELEMENTS(faults); k++) {
        const TryFault *fault = &faults[k];
        Try try = {own, fault, own->moments, TRY_LIKELY, .stretch = stretch};
        bool fits = race->holds && (is_commit || splits);

        if (fault->method == TRY_METHOD__PAIRS) {
            try.partner = race->partners[fault->partner];
            fits =
                try.partner != 0 && (splits || fault->partner == TRY_NEIGHBOUR);
            try.round =
                fault->partner == TRY_NEIGHBOUR ? TRY_LIKELY : TRY_SECOND;
        } else if (fault->method == TRY_METHOD__AGAIN) {
            fits = is_commit && commits_before == 0 && try.moment->writes;
        } else if (fault->method == TRY_METHOD__REORDER) {
            try.moment = &own->deliveries[fault->after];
            fits = (try.partner = try.moment->partner) != 0;
        } else if (fault->heals == TRY_HEALS_LEVEL) {
            fits = commits > 0 && earlier == 0;
        } else if (g_str_equal(fault->name, "twins-last")) {
            try.moment = &own->later;
            try.round = own->at_limit ? TRY_LIKELY : TRY_RARE;
        } else {
            try.round = !is_commit || !is_awaited(own) ||
                                (is_common(own) && commits > 1)
                            ? TRY_SECOND
                            : TRY_COMMON;
        }
        try.round = try.postponed = own->is_setup ? TRY_LAST : try.round;
        g_array_append_vals(
            tries, &try,
            fits && fault->kind == FAULT_REQUEST_TWIN &&
                (is_awaited(own) ? succeeds(try.moment)
                                 : g_str_equal(fault->name, "twins-held")) &&
                (fault->lag == 0 || every) && is_on(fault->method, scenario));
    }
}

static int
by_round(gconstpointer one, gconstpointer other)
{
    const Try *a = one, *b = other;

    return (int)a->round - (int)b->round
               ?: (a->moment->before > b->moment->before) -
                      (a->moment->before < b->moment->before);
}

/* Each writing route loses each commit and its answer, and gets twins once.
 * Refused calls add only the commits that others lack. Routes with several
 * commits come first. */
static void
choose_survey(GArray *tries)
{
    g_autoptr(GHashTable) commits = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) seen =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) raced = g_hash_table_new(g_str_hash, g_str_equal);

    for (unsigned i = 0; i < 3 * tries->len; i++) {
        Try *try = &g_array_index(tries, Try, i % tries->len);
        unsigned pass = i / tries->len;
        char *route = (char *)try->request->route;
        unsigned count = GPOINTER_TO_UINT(g_hash_table_lookup(commits, route));

        if (route[0] == '\0' || try->request->is_copy) {
            continue;
        }
        if (pass == 2) {
            try->surveys |= try->fault->heals == TRY_HEALS_LEVEL &&
                            g_hash_table_add(raced, route);
            try->staleness = try->surveys ? count < 2 : try->staleness;
        } else if (try->fault <= &faults[LOST_REQUEST] &&
                   try->request->role == READER_COMMITS &&
                   pass == (try->moment->asker == 0)) {
            try->surveys =
                g_hash_table_add(seen, g_strjoin("\n", route, try->fault->name,
                                                 try->request->statement,
                                                 try->request->write, NULL)) ||
                (pass == 0 && try->fault->after);
            try->postponed = try->surveys ? try->round : try->postponed;
            g_hash_table_insert(
                commits, route,
                GUINT_TO_POINTER(count + (try->surveys && try->fault->after)));
        }
    }
}

GArray *
try_order_list(const GArray *requests, const GArray *lates, bool every,
               const Scenario *scenario)
{
    const TryRequest *all = (const void *)requests->data;
    g_autoptr(GHashTable) numbers = g_hash_table_new(NULL, NULL);
    Stretch *stretches = g_new0(Stretch, requests->len + 1);
    GArray *tries = g_array_new(FALSE, FALSE, sizeof(Try));

    for (unsigned i = 0; i < requests->len; i++) {
        Stretch *stretch = &stretches[stretch_of(numbers, &all[i])];

        stretch->size++;
        stretch->distinct |= !is_common(&all[i]);
        stretch->first |= !is_common(&all[i]) && all[i].forerunners == 0;
    }
    for (unsigned i = 0; i < requests->len; i++) {
        unsigned number = stretch_of(numbers, &all[i]);
        Stretch *stretch = &stretches[number];
        unsigned depth = depth_of(stretch->listed++, stretch->size);

        add_races(tries, requests, i, number, every, scenario);
        for (unsigned k = 0; k < G_N_ELEMENTS(faults); k++) {
            Try try = {&all[i],
                       &faults[k],
                       &all[i].moments[faults[k].after],
                       .stretch = number,
                       .depth = k == LOST_REQUEST ? depth : 0,
                       .staleness = !stretch->first};

            choose_rounds(&try, k, stretch);
            g_array_append_vals(tries, &try,
                                is_on(faults[k].method, scenario) &&
                                    try.moment->at != 0 &&
                                    gets(&all[i], k, scenario));
        }
    }
    for (unsigned k = 0; k < G_N_ELEMENTS(faults); k++) {
        unsigned i = tries->len;

        if (faults[k].kind == FAULT_STOP && is_on(faults[k].method, scenario)) {
            try_order_restarts(tries, requests, &faults[k], scenario);
        }
        for (; i < tries->len; i++) {
            Try *try = &g_array_index(tries, Try, i);

            try->stretch = stretch_of(numbers, try->request);
        }
    }
    g_free(stretches);
    for (unsigned i = 0; is_on(TRY_METHOD__LATE, scenario) && i < lates->len;
         i++) {
        const TryLate *late = &g_array_index(lates, TryLate, i);
        const TryFault *hold =
            &faults[G_N_ELEMENTS(faults) - TRY_JOBS_SLOTS + late->slot];
        const TryRequest *request = &all[late->request];
        TryRound round = request->role == READER_COMMITS && !is_common(request)
                             ? TRY_SECOND
                             : TRY_RARE;
        Try try = {request,     hold,  &late->moment,
                   round,       round, stretch_of(numbers, request),
                   .late = late};

        g_assert(hold->method == TRY_METHOD__LATE);
        g_array_append_vals(tries, &try, every || late->score > 0);
    }
    for (unsigned i = 0; i < tries->len; i++) {
        Try *try = &g_array_index(tries, Try, i);

        if (try->request->is_copy && try->fault->kind != FAULT_STOP &&
            try->fault->method != TRY_METHOD__REORDER) {
            try->round = try->postponed = MAX(try->postponed, TRY_RAREST);
        }
    }
    g_array_sort(tries, by_round); /* it is stable */
    choose_survey(tries);
    return tries;
}
