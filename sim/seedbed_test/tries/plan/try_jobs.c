/* SPDX-License-Identifier: Apache-2.0 */
/* A worker ends up waiting for work, so its last statements show its polls. A
 * claim is a poll with another answer, or a pushed message. A job starts with
 * the next request, apart from the bookkeeping of its queue. */
#include "sim/seedbed_test/tries/plan/try_jobs.h"

#include <string.h>

#include "nodes/hash.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/requests/conversation.h"
#include "sim/linux/verdicts/test_wording.h"
#include "sim/seedbed_test/tries/plan/try_pairs.h"

#define OVERTAKERS 3u  /* writes of the tests during one hold */
#define NO_PAUSE   2u  /* a bit of closeness() */
#define SAME_URL   4u  /* a bit of closeness() */
#define RECENT     64u /* claims and starts that are searched */
/* The requests of jobs that start so close together may be mixed. */
#define TOGETHER (250 * SIM_MS)

/* What a statement was at its first occurrence. Later ones may lack a claim of
 * their own, as in a batch. */
enum { BOOKKEEPING = 1, START, WITHIN };

typedef struct Jobs {
    const World *world;
    const Scenario *scenario;
    SimTime end;
    GPtrArray *tests, *claims, *starts, *streams; /* of Exchange */
    GHashTable *last, *parts; /* a statement -> its last Exchange; its part */
    GHashTable *turns;  /* a job's statement -> its latest Exchange so far */
    GHashTable *places; /* key_of() -> its TryRequest's index, plus 1 */
    unsigned (*slots)[TRY_JOBS_SLOTS]; /* indexes in `found`, plus 1 */
    GArray *found;
    SimTime *lags; /* how long the work of each write in `tests` takes */
    unsigned next; /* the first of `tests` that is yet to come */
} Jobs;

static const Exchange *
nth(const GPtrArray *array, unsigned index)
{
    return index < array->len ? array->pdata[index] : NULL;
}

static void *
key_of(const Jobs *self, NodeId caller, NodeId service, const char *name,
       const char *write, const char *route)
{
    g_autofree char *text = g_strjoin(
        "\n", scenario_host_name(self->scenario, caller),
        scenario_host_name(self->scenario, service), name, write, route, NULL);

    return GSIZE_TO_POINTER(hash_bytes(text, strlen(text), 0));
}

static void *
statement_of(const Jobs *self, const Exchange *one, const Exchange *root)
{
    return key_of(self, one->caller, one->service, one->name,
                  one->write ? one->write->name : "", root ? root->name : "");
}

/* Returns the request of the tests that was open when the work of @one began.
 * Returns NULL in the background. */
static const Exchange *
served(const Exchange *one)
{
    const Exchange *root = try_requests_root(one->write ?: one);

    return root != NULL && (one->write ?: one)->began <= root->ended ? root
                                                                     : NULL;
}

/* Returns the index of the tests' next write from @index on, going by @step. */
static unsigned
write_from(const Jobs *self, unsigned index, int step)
{
    while (index < self->tests->len &&
           nth(self->tests, index)->role != READER_COMMITS) {
        index += (unsigned)step;
    }
    return index;
}

/* Says how likely the tests' request @later meets the work of @earlier. */
static unsigned
closeness(const Jobs *self, unsigned earlier, unsigned later)
{
    const Exchange *one = nth(self->tests, earlier),
                   *other = nth(self->tests, later);

    return one == NULL || other == NULL ||
                   other->began > one->began + TRY_TIMES_HOLD
               ? 0
               : 1u + NO_PAUSE * (other->began < one->ended + TRY_JOBS_PAUSE) +
                     SAME_URL * (g_str_has_prefix(one->target, other->target) ||
                                 g_str_has_prefix(other->target, one->target));
}

static TryPoint
point_of(const Exchange *one, SimTime at)
{
    TryPoint point = {at, one->caller, one->service, ""};

    g_strlcpy(point.name, one->name, sizeof point.name);
    return point;
}

/* Gives @late the weakest of @count slots from @first on, if it is better. */
static void
offer(Jobs *self, TryLate late, unsigned first, unsigned count)
{
    unsigned *slots = self->slots[late.request];
    TryLate *weakest = NULL;

    for (late.slot = first; late.slot < first + count; late.slot++) {
        TryLate *old;

        if (slots[late.slot] == 0) {
            slots[late.slot] = g_array_append_val(self->found, late)->len;
            return;
        }
        old = &g_array_index(self->found, TryLate, slots[late.slot] - 1);
        weakest =
            weakest == NULL || old->score <= weakest->score ? old : weakest;
    }
    g_assert(weakest != NULL);
    late.slot = weakest->slot;
    *weakest = late.score > weakest->score ? late : *weakest;
}

/* Counts the words of @rival that are values in the requests of the job of
 * @held, or in their answers. */
static unsigned
shared_values(const Jobs *self, const Exchange *cause, const Exchange *held,
              const Exchange *rival)
{
    g_autofree char *text =
        g_strndup(strchrnul(rival->content, ' '), READER_CONTENT_SIZE);
    g_auto(GStrv) words = g_strsplit_set(text, " /?&=\"{}[]:,", -1);
    unsigned count = 0;

    for (unsigned i = held->number;
         i > cause->number && i + RECENT > held->number; i--) {
        const Exchange *one = nth(world_requests_all(self->world), i);

        for (char **word = words;
             *word && one->caller == held->caller && !served(one); word++) {
            count += !test_wording_quotes(one->name, *word) &&
                     (test_wording_quotes(one->content, *word) ||
                      test_wording_quotes(one->answer_content, *word));
        }
    }
    return count;
}

/* A test that waits for its job never races with it. So the tests are held, and
 * their next write comes early, or one of their next deletions. */
static void
add_rivals(Jobs *self, TryLate late, const Exchange *cause,
           const Exchange *held)
{
    unsigned next = write_from(self, self->next, 1);
    const Exchange *rival;

    late.second = point_of(cause, cause->began);
    late.gap = held->began - cause->began + TRY_TIMES_HOLD / 4;
    late.writes = 1;
    for (unsigned i = next; i < next + RECENT && (rival = nth(self->tests, i));
         i++) {
        bool deletes = g_str_has_prefix(rival->name, "DELETE ");

        if ((deletes ||
             (i == next && (i > self->next ||
                            rival->began > held->began + TRY_TIMES_HOLD))) &&
            rival->service == cause->service && rival->answer[0] < '4' &&
            (late.score = shared_values(self, cause, held, rival)) > 0) {
            late.rival = rival->number; /* until the list is complete */
            offer(self, late, deletes ? TRY_JOBS_DELETE : TRY_JOBS_WRITE, 1);
        }
    }
}

/* Completes @late, which has its starts, and offers it for @one. */
static void
add(Jobs *self, TryLate late, const Exchange *one)
{
    unsigned last = write_from(self, self->next - 1, -1), from = self->next - 1;
    unsigned next = write_from(self, self->next, 1);
    unsigned earlier = write_from(self, last - 1, -1);
    unsigned near = closeness(self, last, self->next);
    const Exchange *cause,
        *turn = g_hash_table_lookup(self->turns, statement_of(self, one, NULL));

    while ((cause = nth(self->tests, from)) != NULL &&
           (cause->began > late.points[late.starts].at ||
            (late.job && cause->role != READER_COMMITS))) {
        from--;
    }
    late.request = GPOINTER_TO_UINT(g_hash_table_lookup(
        self->places, statement_of(self, one, try_requests_root(one))));
    if (late.request-- == 0 || cause == NULL ||
        cause->began <= world_origin(self->world)) {
        return;
    }
    late.moment = (TryMoment){one->began,
                              one->began + world_lookahead(self->world) + 1,
                              .from = cause->number,
                              .before = cause->began,
                              .after = self->next < self->tests->len
                                           ? nth(self->tests, self->next)->began
                                           : self->end,
                              .asked = TRY_REQUESTS_NONE};
    g_strlcpy(late.moment.cause, cause->name, READER_NAME_SIZE);
    for (unsigned more = 0; more < OVERTAKERS; from++) {
        const Exchange *write =
            nth(self->tests, from = write_from(self, from, 1));

        if (more > 0 && write != NULL &&
            exchange_log_does(write, "DELETE " TRY_REQUESTS_CLEARS)) {
            break;
        }
        more += from >= self->next;
        late.writes++;
        late.lag = MAX(late.lag, write != NULL ? self->lags[from] : 0);
    }
    late.points[0] = point_of(one, one->began);
    late.score *=
        1 + 2 * closeness(self, last, next) + closeness(self, earlier, last);
    offer(self, late, 0, late.score == 0 ? 1 : TRY_JOBS_TURNS - !late.job);
    /* The rival must also come during the hold of a late start. */
    if (late.job && late.score > 0 && cause == nth(self->tests, last) &&
        cause->request.size > 0 &&
        one->began < late.points[late.starts].at + TRY_TIMES_HOLD / 2) {
        add_rivals(self, late, cause, one);
    }
    if (late.job && cause == nth(self->tests, last) &&
        (closeness(self, earlier, last) & SAME_URL) != 0 &&
        (turn == NULL || turn->began < nth(self->tests, earlier)->began)) {
        late.second = point_of(cause, cause->began);
        late.gap = one->began - cause->began + TOGETHER;
        late.points[1] = late.points[late.starts];
        late.points[0].at = late.points[1].at = cause->began;
        late.starts = 1;
        offer(self, late, TRY_JOBS_SPREAD, 1);
    }
    /* A read shows a replica's lag best. After a pause, only writes count. */
    late.score =
        1 + near * ((next != self->next) == ((near & NO_PAUSE) != 0) ? 2 : 1);
    for (unsigned i = self->streams->len, slot = TRY_JOBS_TURNS;
         i-- > 0 && slot < TRY_JOBS_SPREAD && !late.job;) {
        if (one->role == READER_COMMITS &&
            nth(self->streams, i)->service == one->service) {
            late.points[0] = point_of(nth(self->streams, i), one->began);
            offer(self, late, slot++, 1);
        }
    }
}

/* While the tests wait for @one, only work that an earlier commit has set off
 * can overtake it. */
static void
add_served(Jobs *self, const Exchange *one, const Exchange *root)
{
    TryLate late = {.score = one->ended > root->ended,
                    .starts = 1,
                    .points[1] = point_of(root, root->began)};

    for (unsigned i = root->number + 1;
         g_hash_table_size(self->last) > 0 && i < one->number && !late.score;
         i++) {
        const Exchange *other = nth(world_requests_all(self->world), i);

        late.score = other->role == READER_COMMITS && served(other) == root &&
                     other != one->parent;
    }
    add(self, late, one);
}

/* Returns the latest claim of the caller of @one, or NULL. */
static const Exchange *
claim_of(const Jobs *self, const Exchange *one)
{
    const Exchange *claim = NULL, *other;

    for (unsigned i = 1;
         i <= RECENT && (other = nth(self->claims, self->claims->len - i));
         i++) {
        if (other->caller == one->caller && other->ended <= one->began &&
            (claim == NULL || other->ended > claim->ended)) {
            claim = other;
        }
    }
    return claim;
}

static void
add_job(Jobs *self, const Exchange *one, void *statement)
{
    const Exchange *top = one, *claim, *start;
    const Exchange *write =
        nth(self->tests, write_from(self, self->next - 1, -1));
    unsigned part = WITHIN, first;
    TryLate late = {.job = true};
    bool queued;

    while (top->parent != NULL && !top->parent->of_tests &&
           top->parent->ended > top->began) {
        top = top->parent;
    }
    claim = claim_of(self, top);
    late.claimed = claim != NULL;
    for (unsigned i = 1; i <= RECENT && late.starts < TRY_JOBS_STARTS &&
                         (start = nth(self->starts, self->starts->len - i));
         i++) {
        if (start->caller == top->caller &&
            start->began + TOGETHER > late.points[1].at) {
            late.points[++late.starts] = point_of(start, start->began);
        }
    }
    if (top == one && late.points[1].at < (claim   ? claim->ended
                                           : write ? write->began
                                                   : 1)) {
        part = claim != NULL && claim->service == one->service &&
                       one->role != READER_READS &&
                       (word_list_has(one->protocol, "redis amqp") ||
                        g_str_equal((one->write ?: one)->target, claim->target))
                   ? BOOKKEEPING
                   : START;
    }
    first =
        GPOINTER_TO_UINT(g_hash_table_lookup(self->parts, statement)) ?: part;
    g_hash_table_insert(self->parts, statement, GUINT_TO_POINTER(first));
    if (first == START || part == START) {
        g_ptr_array_add(self->starts, (void *)one);
    }
    /* The commands within MULTI have no effect of their own. */
    queued = one->role == READER_WRITES && one->protocol == reader_redis.name;
    late.score = first == WITHIN && late.starts > 0 && !queued;
    if (late.score == 0) {
        late.points[late.starts = 1] = point_of(one, one->began);
        /* A claim that only reads leaves the job to other workers, too. */
        late.score = claim != NULL && claim->role == READER_READS && !queued;
    }
    add(self, late, one);
}

static void
add_background(Jobs *self, const Exchange *one)
{
    void *statement = statement_of(self, one, NULL);
    const Exchange *last = g_hash_table_lookup(self->last, statement) ?: one;

    if (one->end != EXCHANGE_PUSHED && !last->idle &&
        last->ended <= self->end + EXCHANGE_LOG_IDLE) {
        if (self->next > 0) {
            add_job(self, one, statement);
            g_hash_table_insert(self->turns, statement, (void *)one);
        }
    } else if (one->end == EXCHANGE_PUSHED ||
               (!one->idle && !one->publishes &&
                one->answer_shape != last->answer_shape)) {
        g_ptr_array_add(self->claims, (void *)one);
    }
}

static bool
is_work(const Exchange *one)
{
    return !one->of_tests && one->role != READER_PREPARES &&
           one->protocol[0] != '\0';
}

/* Leaves out polls and heartbeats, which go on after the tests. */
static void
measure_lags(Jobs *self, const GPtrArray *all)
{
    const Exchange *one, *last, *write = NULL;

    for (unsigned i = 0, next = 0, at = 0; (one = nth(all, i)); i++) {
        if (one == nth(self->tests, next)) {
            if (one->role == READER_COMMITS && one->ended <= self->end) {
                write = one;
                self->lags[at = next] = one->ended - one->began;
            }
            next++;
        } else if (write != NULL && is_work(one) && served(one) == NULL &&
                   (last = g_hash_table_lookup(
                        self->last, statement_of(self, one, NULL))) &&
                   last->ended <= self->end + WORLD_REQUESTS_LATE) {
            self->lags[at] = MAX(self->lags[at], one->began - write->began);
        }
    }
}

GArray *
try_jobs_list(const World *world, const Scenario *scenario,
              const GArray *requests, SimTime end, Arena *arena,
              TryObservation *baseline)
{
    const GPtrArray *all = world_requests_all(world);
    g_autoptr(GPtrArray) tests = g_ptr_array_new(), claims = g_ptr_array_new(),
                         starts = g_ptr_array_new(),
                         streams = g_ptr_array_new();
    g_autoptr(GHashTable) last = g_hash_table_new(NULL, NULL),
                          parts = g_hash_table_new(NULL, NULL),
                          turns = g_hash_table_new(NULL, NULL),
                          places = g_hash_table_new(NULL, NULL);
    g_autofree void *slots =
        g_new0(unsigned, (requests->len + 1ul) * TRY_JOBS_SLOTS);
    GArray *found = g_array_new(FALSE, FALSE, sizeof(TryLate));
    g_autofree SimTime *lags = g_new0(SimTime, all->len + 1);
    Jobs self = {world, scenario, end,    tests, claims, starts, streams, last,
                 parts, turns,    places, slots, found,  lags,   0};
    const Exchange *one;

    for (unsigned i = requests->len; i > 0; i--) {
        const TryRequest *request = &g_array_index(requests, TryRequest, i - 1);

        if (request->caller > scenario->node_count) {
            return self.found; /* to freeze the tests stops the application */
        }
        if (!request->is_setup) {
            g_hash_table_insert(places,
                                key_of(&self, request->caller, request->service,
                                       request->statement, request->write,
                                       request->test_request),
                                GUINT_TO_POINTER(i));
        }
    }
    for (unsigned i = 0; (one = nth(all, i)) != NULL; i++) {
        if (try_requests_is_test(one)) {
            g_ptr_array_add(tests, (void *)one);
        } else if (is_work(one) && served(one) == NULL &&
                   tests->len + (one->end == EXCHANGE_WAITS) > 0) {
            g_hash_table_insert(last, statement_of(&self, one, NULL),
                                (void *)one);
        }
    }
    measure_lags(&self, all);
    for (unsigned i = 0;
         (one = nth(all, i)) != NULL && one->began < end + WORLD_REQUESTS_LATE;
         i++) {
        self.next += one == nth(tests, self.next);
        if (conversation_replicates(one->name) && one->end != EXCHANGE_BROKEN) {
            g_ptr_array_add(streams, (void *)one);
        } else if (!is_work(one) || try_requests_has_failed(one)) {
            continue;
        } else if (served(one) == NULL) {
            add_background(&self, one);
        } else if (one->role != READER_READS && one->end != EXCHANGE_PUSHED) {
            add_served(&self, one, served(one));
        }
    }
    for (unsigned i = found->len; i-- > 0;) {
        unsigned *rival = &g_array_index(found, TryLate, i).rival;

        if (*rival != 0 &&
            (*rival = try_pairs_add(arena, baseline, nth(all, *rival))) == 0) {
            g_array_remove_index(found, i);
        }
    }
    return self.found;
}
