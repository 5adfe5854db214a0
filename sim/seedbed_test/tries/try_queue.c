/* SPDX-License-Identifier: Apache-2.0 */
/* A try that can be postponed has two turns. The first is skipped if other
 * tries predict its result. So the turns of a stretch, sorted by their depth,
 * bisect it.
 *
 * In a long suite, each wave is one pass through the tests, and the survey is
 * the first. A try that leaves a question open gets a sequel in a later one. */
#include "sim/seedbed_test/tries/try_queue.h"

#include <string.h>

#include "nodes/hash.h"
#include "sim/scenario/scenario_experiments.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/database/results_symptoms.h"
#include "sim/seedbed_test/tries/tries.h"
#include "sim/seedbed_test/tries/try_history.h"
#include "sim/seedbed_test/tries/run/try_trial.h"
#include "sim/seedbed_test/tries/try_rows.h"
#include "sim/util/real_clock.h"

/* The steps of the first wave. A long suite adds its length divided by this. */
#define WAVE_STEPS 32u
/* A try costs about as much as a replay of so many exchanges. */
#define TRY_EXCHANGES 100u
/* The cost of a try is estimated from at least so many. */
#define SAMPLE 8u

/* The keys of the order, and the values of the first. */
enum { RANK, WAVE, PLACE, STAGE, TRIED, ROUND, SPREAD, TIME, DEPTH, KEYS };
enum { UNSEEN, STILL_NEW, CHANGED, NEW_RARE, FINDING, OLD };
/* Waves have even numbers. A sequel adds one of these to that of its try. */
enum { AFTER_THIS = 1, IN_NEXT = 2, AFTER_TWO_MORE = 5 };

typedef struct Turn {
    const Try *try;
    TryRound round;
    bool skipped, is_sequel;
    bool put_off;   /* the present pass has no time for it */
    unsigned worth; /* if time is short, the highest of a wave are made */
    uint64_t job;   /* that makes it now, or 0 */
    uint64_t keys[KEYS];
} Turn;

/* A request of the tests. The numbers are keys in the record. */
typedef struct Route {
    uint64_t name, requests;
    uint64_t shape; /* its method and statements, without its path */
    bool renamed;
} Route;

struct TryQueue {
    const TryRuns *runs;
    const SweepOptions *options;
    Results *results;
    const char *record;
    bool had_record, thorough;
    GArray *turns;
    GHashTable *open;  /* the tries that have neither ended nor a job */
    GHashTable *names; /* TryRequest.test_request -> its Route */
    GPtrArray *routes;
    unsigned tried[TRY_LAST + 1]; /* of the latest turn in each round */
    unsigned *running;            /* tries in each stretch */
    GPtrArray *copies;            /* of tries, with their efforts */
    GString *proofs;              /* SQL: the rows that have got a long proof */
    unsigned length;              /* of a long suite, in exchanges; else 0 */
    uint64_t began;               /* in real time */
    uint64_t made, way;           /* tries and replayed exchanges since then */
    unsigned at;                  /* the exchange of the latest try */
};

/* The bounds of the turns. */
#define FIRST (&g_array_index(self->turns, Turn, 0))
#define END   (FIRST + self->turns->len)
/* SQL, for try_rows_has(). */
#define STRUCK "outcome NOT IN ('missed', 'error', 'unconfirmed')"

static Route *
route_of(const TryQueue *self, const TryRequest *request)
{
    return g_hash_table_lookup(self->names, request->test_request);
}

static uint64_t
text_key(uint64_t seed, const char *text)
{
    return hash_bytes(text, strlen(text), seed);
}

/* Each of the two turns of a try waits on its own. */
static TryHistoryEntry *
entry_of(TryHistory *history, const Try *try, TryRound round)
{
    return try_history_entry(history,
                             text_key(try->request->key, try->fault->name) +
                                 (round != try->round));
}

/* @key is that of @request, or of its route. */
static bool
is_new(const TryQueue *self, TryHistory *history, const TryRequest *request,
       uint64_t key)
{
    const TryHistoryEntry *entry = try_history_entry(history, key);

    return entry->urgent || (self->had_record && entry->seen == 0 &&
                             !route_of(self, request)->renamed);
}

static void
add_to_route(TryQueue *self, const TryRequest *request)
{
    const char *name = request->test_request;
    Route *route = route_of(self, request);

    if (route == NULL) {
        route = g_new(Route, 1);
        *route = (Route){text_key(0, name),
                         .shape = hash_bytes(name, strcspn(name, " "), 1)};
        g_hash_table_insert(self->names, (char *)name, route);
        g_ptr_array_add(self->routes, route);
    }
    if (request->role != READER_PREPARES && name[0] != '\0') {
        route->requests += text_key(request->key, "");
        route->shape += text_key(request->role, request->statement);
    }
}

/* Tests put random names into paths. So an unseen route takes the place of a
 * missing one with its shape. The first pass finds out how many are missing. */
static void
find_renamed(TryQueue *self, TryHistory *history)
{
    unsigned count = self->routes->len;

    for (unsigned i = 0; i < 2 * count; i++) {
        Route *route = self->routes->pdata[i < count ? i : i - count];
        TryHistoryEntry *shape = try_history_entry(history, route->shape);
        bool unseen = try_history_entry(history, route->name)->seen == 0;

        if (shape->tried > 0 && unseen == (i >= count)) {
            shape->tried--;
            route->renamed = unseen;
        }
    }
}

/* Seed 1 begins with the tests. The golden ratio spreads the next ones. */
static SimTime
start_of(const TryRuns *runs)
{
    uint64_t share = (runs->options.seed - 1) * 0x9e3779b97f4a7c15u >> 32;
    const TryMoment *moments = g_array_index(runs->requests, TryRequest,
                                             share * runs->requests->len >> 32)
                                   .moments;

    return share == 0 ? 0 : moments[moments[0].at == 0].before;
}

/* The turns of one rank follow the tests from the start on, and then from their
 * beginning, because going back costs a replay. */
static void
add_turn(TryQueue *self, TryHistory *history, Try *try, TryRound round)
{
    uint64_t key = try->request->key;
    unsigned rank = OLD, stage = MAX(round, TRY_COMMON);

    if (round != TRY_LAST && is_new(self, history, try->request, key)) {
        rank = round >= TRY_SECOND                          ? NEW_RARE
               : try_history_entry(history, key)->seen == 0 ? UNSEEN
                                                            : STILL_NEW;
        /* Each new request is tried before any gets a rare fault. */
        stage = try->depth > 0 ? TRY_COMMON : stage;
    } else if (round < TRY_SECOND &&
               is_new(self, history, try->request,
                      route_of(self, try->request)->requests)) {
        rank = CHANGED;
    } else if (round == try->postponed &&
               entry_of(history, try, try->round)->urgent) {
        rank = FINDING;
    }
    try->effort = self->length > 0 && rank == OLD && !self->thorough
                      ? TRY_GLANCE
                      : TRY_CONFIRM;
    /* A renamed route has waited as long as its neighbour. */
    if (self->had_record && !route_of(self, try->request)->renamed) {
        self->tried[round] = entry_of(history, try, round)->tried;
    }
    g_array_append_vals(
        self->turns,
        &(Turn){
            try, round,
            .keys = {rank, 0, 0, stage, rank == OLD ? self->tried[round] : 0,
                     self->length > 0 && try->surveys && round != TRY_LAST
                         ? 0
                         : 1 + round,
                     self->length > 0
                         ? (uint64_t)try->staleness << 32 |
                               (uint32_t)text_key(self->runs->options.seed,
                                                  try->request->test_request)
                         : 0,
                     try->moment->before - start_of(self->runs), try->depth}},
        1);
}

static int
by_keys(gconstpointer one, gconstpointer other)
{
    const Turn *a = one, *b = other;
    int order = 0;

    for (unsigned i = 0; order == 0 && i < G_N_ELEMENTS(a->keys); i++) {
        order = (a->keys[i] > b->keys[i]) - (a->keys[i] < b->keys[i]);
    }
    return order;
}

/* A large suite never ends its first round of faults. So the other methods run
 * ahead, each at a pace that fits what it finds and costs. Going back in the
 * suite costs a replay, so each wave is twice as large as the last. */
static void
make_waves(TryQueue *self)
{
    static const unsigned steps[SCENARIO_EXPERIMENTS] = {

#define EXPERIMENT(name, judge, pace, ...) pace,
#include "sim/scenario/experiments.def"
#undef EXPERIMENT
    };
    unsigned gone[SCENARIO_EXPERIMENTS] = {0};
    /* Right after the survey, each route meets each kind of partner once. */
    g_autoptr(GHashTable) paired = g_hash_table_new(NULL, NULL);
    /* The survey gets no pass of its own if that costs more than all tries. */
    bool splits = self->runs->tries->len > self->length / TRY_EXCHANGES;

    g_array_sort(self->turns, by_keys); /* it is stable */
    for (Turn *turn = FIRST, *head = turn; turn < END; turn++) {
        TryMethod method = turn->try->fault->method;
        TryRound best = method == TRY_METHOD__REPEAT ? TRY_RARE : TRY_SECOND;
        unsigned place;

        if (turn->keys[RANK] != head->keys[RANK]) {
            head = turn;
            memset(gone, 0, sizeof gone);
        }
        turn->worth = (unsigned)(END - turn);
        turn->keys[PLACE] = self->length > 0 ? turn->try->moment->before : 0;
        if (splits && turn->keys[ROUND] == 0 && turn->keys[RANK] == OLD &&
            turn->keys[TRIED] <= head->keys[TRIED]) {
            continue; /* the survey is wave 0 */
        }
        if (splits && self->length > 0 && method == TRY_METHOD__PAIRS &&
            turn->round <= best && turn->keys[RANK] == OLD &&
            turn->keys[TRIED] <= head->keys[TRIED] &&
            g_hash_table_add(paired, GSIZE_TO_POINTER(text_key(
                                         turn->try->fault->partner,
                                         turn->try->request->route)))) {
            turn->keys[WAVE] = AFTER_THIS;
            continue;
        }
        g_assert(steps[method] > 0);
        gone[method] += turn->round == turn->try->postponed ? steps[method] : 0;
        place = gone[TRY_METHOD__FAULTS];
        if (turn->round <= best && turn->keys[TRIED] <= head->keys[TRIED]) {
            place = MIN(place, gone[method]);
        }
        turn->worth = UINT_MAX - place;
        turn->keys[WAVE] =
            (uint64_t)2 *
            g_bit_storage(1 + place / (WAVE_STEPS + self->length / WAVE_STEPS));
    }
    g_array_sort(self->turns, by_keys);
}

/* Adds a sequel if the result of @turn needs one. Where the tests have passed
 * up to the horizon, a long proof seldom tells more. Where they have not run,
 * a finding's first proof is urgent. Those at its other routes come last. */
static void
add_sequel(TryQueue *self, Turn turn)
{
    Try try = *turn.try;

    if (self->length == 0 || try.effort == TRY_PROVE) {
        return;
    }
    try.effort = TRY_PROVE;
    turn.worth = 0;
    turn.keys[WAVE] -= turn.keys[WAVE] % 2;
    if (try_rows_has(self->results, &try, "what = '" TRY_TRIAL_ALIKE "'")) {
        try.effort = TRY_CONFIRM;
        turn.keys[WAVE] += IN_NEXT;
        turn.worth = UINT_MAX - WAVE_STEPS - 4 * self->copies->len;
    } else if (try.surveys && turn.try->effort == TRY_GLANCE &&
               try_rows_has(self->results, &try, "rank < 0")) {
        try.effort = TRY_CONFIRM;
        turn.keys[WAVE] += IN_NEXT;
    } else if (try_rows_has(self->results, &try, TRIES_UNPROVEN)) {
        g_autofree char *is_first = g_strdup_printf(
            TRIES_UNACCEPTED
            " AND kind NOT IN (SELECT kind FROM request_tries WHERE "
            "(request, fault) IN (VALUES %s))",
            self->proofs->str);
        bool defers = try_runs_defers(self->runs, turn.try);

        if (try_rows_has(self->results, &try, is_first)) {
            g_string_append_printf(self->proofs, ", (%lld, '%s')",
                                   (long long)try.request->key,
                                   try.fault->name);
            turn.keys[RANK] = defers ? turn.keys[RANK] : OLD;
            turn.keys[WAVE] += defers ? AFTER_THIS : AFTER_TWO_MORE;
        } else if (try_rows_has(self->results, &try, "kind = ''")) {
            turn.keys[WAVE] +=
                turn.keys[RANK] < OLD ? AFTER_THIS : AFTER_TWO_MORE;
        } else {
            turn.keys[RANK] = OLD + 1;
        }
    } else {
        return;
    }
    turn.round = try.round = try.postponed = TRY_LAST;
    turn.try = g_memdup2(&try, sizeof try);
    turn.is_sequel = true;
    g_ptr_array_add(self->copies, (Try *)turn.try);
    g_hash_table_add(self->open, (Try *)turn.try);
    g_array_append_val(self->turns, turn);
}

bool
try_queue_is_long(const TryQueue *self)
{
    return self->length > 0;
}

TryQueue *
try_queue_new(const TryRuns *runs, const SweepOptions *options,
              Results *results, const char *record, bool thorough,
              GError **error)
{
    TryHistory history =
        try_history_open(record, options->run->scenario, !thorough);
    const TryRequest *all = (const void *)runs->requests->data;
    g_autoptr(GString) rows = g_string_new("BEGIN IMMEDIATE;");
    TryQueue *self = g_new(TryQueue, 1);
    unsigned fresh = 0;

    *self = (TryQueue){runs,
                       options,
                       results,
                       record,
                       history.now > 1,
                       thorough,
                       g_array_sized_new(FALSE, FALSE, sizeof(Turn), 1),
                       g_hash_table_new(NULL, NULL),
                       g_hash_table_new(g_str_hash, g_str_equal),
                       g_ptr_array_new_with_free_func(g_free),
                       .running = g_new0(unsigned, runs->requests->len),
                       g_ptr_array_new_with_free_func(g_free),
                       g_string_new("(0, '')"),
                       .began = real_clock_now()};
    for (unsigned i = 0; i < runs->requests->len; i++) {
        add_to_route(self, &all[i]);
        if (all[i].moments[0].horizon != 0) {
            g_assert(runs->seen->n_later > 0);
            self->length = runs->seen->later[runs->seen->n_later - 1]->number;
        }
    }
    find_renamed(self, &history);
    for (unsigned i = 0; self->length > 0 && i < runs->requests->len; i++) {
        fresh += is_new(self, &history, &all[i], all[i].key);
    }
    /* The record of a few tests must not cost the whole suite its survey. */
    self->had_record &= 2 * fresh <= runs->requests->len;
    for (unsigned i = 0; i < runs->tries->len; i++) {
        Try *try = &g_array_index(runs->tries, Try, i);

        if (try->stretch % options->shards + 1 != options->shard) {
            continue;
        }
        if (thorough
                ? try->round < TRY_SECOND &&
                      try->request->forerunners < TRY_ORDER_FORERUNNERS &&
                      !try->request->own &&
                      try->fault->method == TRY_METHOD__FAULTS &&
                      try_rows_has(results, try, "kind = '' AND detail = ''")
                : !try_rows_has(results, try, "outcome <> 'error'")) {
            g_hash_table_add(self->open, try);
        }
        add_turn(self, &history, try, try->round);
        if (try->postponed != try->round) {
            add_turn(self, &history, try, try->postponed);
        }
        g_string_append_printf(
            rows,
            "INSERT OR IGNORE INTO request_order VALUES (%lld, %u, %td, "
            "nullif(%d, -1));",
            (long long)try->request->key, try->stretch, try->request - all,
            self->had_record
                ? is_new(self, &history, try->request, try->request->key)
                : -1);
    }
    try_history_close(&history, false);
    make_waves(self);
    for (unsigned i = thorough ? 0 : self->turns->len; i-- > 0;) {
        if (FIRST[i].round == FIRST[i].try->round &&
            !g_hash_table_contains(self->open, FIRST[i].try)) {
            add_sequel(self, FIRST[i]);
        }
    }
    g_array_sort(self->turns, by_keys);
    if (!results_execute(results, g_string_append(rows, "COMMIT")->str,
                         error)) {
        results_rollback(results);
    }
    return self;
}

void
try_queue_free(TryQueue *self)
{
    g_array_unref(self->turns);
    g_hash_table_unref(self->open);
    g_hash_table_unref(self->names);
    g_ptr_array_unref(self->routes);
    g_free(self->running);
    g_ptr_array_unref(self->copies);
    g_string_free(self->proofs, TRUE);
    g_free(self);
}

/* An application that admits a lost request mostly admits an outage, too. */
static bool
is_predicted(const TryQueue *self, const Try *try)
{
    g_autofree char *query = g_strdup_printf(
        "SELECT %s AND own.request = %lld",
        try->fault->kind == FAULT_REQUEST_OUTAGE
            ? "count(*) = 0 FROM request_tries AS own WHERE fault = "
              "'lost-request' AND outcome <> 'admitted'"
            : "1 FROM request_order AS own WHERE " TRIES_INFERRED,
        (long long)try->request->key);
    uint64_t found = 0;

    (void)results_numbers(self->results, query, &found, 1, NULL);
    return found != 0;
}

static bool
is_left(const TryQueue *self, const Turn *turn)
{
    return turn->job != 0 ||
           (!turn->skipped && g_hash_table_contains(self->open, turn->try));
}

static bool
is_in_wave(const Turn *one, const Turn *other)
{
    return one->keys[RANK] == other->keys[RANK] &&
           one->keys[WAVE] == other->keys[WAVE];
}

/* Returns the real time for so many exchanges of a long suite. */
static uint64_t
time_of(const TryQueue *self, uint64_t exchanges)
{
    return self->runs->baseline.wall_ns / self->length * exchanges;
}

/* Returns true if the time @left is enough for @turn and all better ones of its
 * pass. The way to these may take two thirds of it. */
static bool
has_time(const TryQueue *self, const Turn *turn, uint64_t left)
{
    uint64_t spent = real_clock_now() - self->began, better = 0;
    unsigned last = self->at;

    if (self->length == 0 || self->made < SAMPLE) {
        return true;
    }
    for (const Turn *one = turn; one < END && is_in_wave(one, turn); one++) {
        if (one->worth > turn->worth && one->round == one->try->postponed &&
            is_left(self, one) &&
            time_of(self, one->try->moment->from) <=
                time_of(self, turn->try->moment->from) + left / 3 * 2) {
            better++;
            last = MAX(last, one->try->moment->from);
        }
    }
    spent -= MIN(time_of(self, self->way), spent / 3 * 2);
    return better * (spent / self->made) <=
           left - MIN(time_of(self, last - self->at), left / 3 * 2);
}

/* Begins another pass if the first wave has only turns that were put off. */
static void
turn_back(TryQueue *self)
{
    const Turn *head = NULL;

    for (const Turn *turn = FIRST; turn < END; turn++) {
        if (turn->job == 0 && is_left(self, turn)) {
            head = head ?: turn;
            if (!turn->put_off && is_in_wave(turn, head)) {
                return;
            }
        }
    }
    for (Turn *turn = FIRST; turn < END; turn++) {
        turn->put_off = false;
    }
}

/* A long proof needs time for the whole suite, and so does its folder. */
static bool
is_needless(const TryQueue *self, const Turn *turn, uint64_t left)
{
    return turn->try->effort == TRY_PROVE
               ? left < 2 * self->runs->baseline.wall_ns ||
                     !try_rows_has(self->results, turn->try, TRIES_UNPROVEN)
               : turn->round != turn->try->postponed &&
                     is_predicted(self, turn->try);
}

unsigned
try_queue_next(TryQueue *self, uint64_t job, uint64_t left,
               const Try *batch[TRY_QUEUE_BATCH])
{
    const Turn *first = NULL;
    unsigned count = 0;

    g_assert(job != 0);
    turn_back(self);
    for (Turn *turn = FIRST; turn < END && count < TRY_QUEUE_BATCH; turn++) {
        const Try *try = turn->try;

        if (turn->job != 0 || turn->put_off || !is_left(self, turn)) {
            continue;
        }
        if (first != NULL &&
            (try->moment->before != first->try->moment->before ||
             (self->length > 0 ? !is_in_wave(turn, first)
                               : turn->round != first->round))) {
            break;
        }
        if (try->round != try->postponed && self->running[try->stretch] > 0) {
            continue;
        }
        turn->skipped = is_needless(self, turn, left);
        turn->put_off = !turn->skipped && !has_time(self, turn, left);
        if (!turn->skipped && !turn->put_off) {
            self->way += try->moment->from -
                         (try->moment->from >= self->at ? self->at : 0);
            self->at = try->moment->from;
            g_hash_table_remove(self->open, try);
            self->running[try->stretch] += turn->round < TRY_SECOND;
            turn->job = job;
            first = first ?: turn;
            batch[count++] = try;
        }
    }
    return count;
}

void
try_queue_end(TryQueue *self, uint64_t job, unsigned count)
{
    unsigned place = 0, size = self->turns->len;

    for (unsigned i = 0; i < size; i++) {
        Turn *turn = &FIRST[i];

        if (turn->job == job) {
            turn->job = 0;
            self->running[turn->try->stretch] -= turn->round < TRY_SECOND;
            if (place++ >= count) {
                g_hash_table_add(self->open, (Try *)turn->try);
            } else {
                add_sequel(self, *turn);
            }
        }
    }
    g_assert(count <= place);
    self->made += count;
    if (self->turns->len > size) {
        g_array_sort(self->turns, by_keys);
    }
}

unsigned
try_queue_left(const TryQueue *self, TryRound round)
{
    unsigned count = 0;

    for (const Turn *turn = FIRST; turn < END; turn++) {
        count += turn->round <= round && is_left(self, turn) &&
                 (turn->job != 0 || turn->round == turn->try->postponed ||
                  turn->try->postponed > round);
    }
    return count;
}

static void
see(const TryQueue *self, TryHistory *history, const TryRequest *request,
    uint64_t key)
{
    TryHistoryEntry *entry = try_history_entry(history, key);

    entry->urgent = is_new(self, history, request, key);
    entry->seen = history->now;
}

/* Reads the record again, because another shard may have written it. A request
 * stays new until a fault has struck it and it has had its likely tries. */
void
try_queue_save(TryQueue *self)
{
    TryHistory history =
        try_history_open(self->record, self->options->run->scenario, false);
    const TryRequest *all = (const void *)self->runs->requests->data;
    g_autoptr(GHashTable) waiting = g_hash_table_new(NULL, NULL);
    sqlite3_stmt *rows = results_prepare(
        self->results,
        RESULTS_SYMPTOMS "SELECT request, fault FROM examples WHERE entry = 0",
        NULL);

    for (unsigned i = 0; i < self->runs->requests->len; i++) {
        see(self, &history, &all[i], all[i].key);
        see(self, &history, &all[i], route_of(self, &all[i])->requests);
    }
    for (const Turn *turn = FIRST; turn < END; turn++) {
        const Try *try = turn->try;
        TryHistoryEntry *entry = entry_of(&history, try, turn->round);

        entry->seen = history.now;
        if (turn->is_sequel) {
            continue;
        }
        if (!is_left(self, turn) &&
            !try_rows_has(self->results, try, "outcome = 'unconfirmed'")) {
            entry->tried = history.now & INT32_MAX;
            entry->urgent =
                entry->urgent && !try_rows_has(self->results, try, STRUCK);
        } else if (turn->round < TRY_SECOND) {
            g_hash_table_add(waiting,
                             try_history_entry(&history, try->request->key));
            g_hash_table_add(
                waiting, try_history_entry(
                             &history, route_of(self, try->request)->requests));
        }
    }
    for (const Turn *turn = FIRST; turn < END; turn++) {
        TryHistoryEntry *request =
            try_history_entry(&history, turn->try->request->key);
        TryHistoryEntry *route = try_history_entry(
            &history, route_of(self, turn->try->request)->requests);

        route->urgent = route->urgent && g_hash_table_contains(waiting, route);
        request->urgent = request->urgent &&
                          (g_hash_table_contains(waiting, request) ||
                           !try_rows_has(self->results, turn->try, STRUCK));
    }
    for (unsigned i = 0; i < self->routes->len; i++) {
        const Route *route = self->routes->pdata[i];
        TryHistoryEntry *shape = try_history_entry(&history, route->shape);

        if (shape->seen != history.now) {
            *shape = (TryHistoryEntry){route->shape, .seen = history.now};
        }
        if (!try_history_entry(&history, route->requests)->urgent) {
            shape->tried++;
        }
        try_history_entry(&history, route->name)->seen = history.now;
    }
    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        try_history_entry(&history,
                          text_key((uint64_t)sqlite3_column_int64(rows, 0),
                                   results_column(rows, 1)))
            ->urgent = true;
    }
    sqlite3_finalize(rows);
    try_history_close(&history, true);
}
