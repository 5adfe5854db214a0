/* SPDX-License-Identifier: Apache-2.0 */
/* Twins may leave any state that the application also reaches without overlap.
 * A request that has failed may count as never sent. */
#include "sim/tries/judge/try_case.h"

#include <string.h>

#include "nodes/node.h"
#include "sim/protocols/commands/test_wording.h"
#include "sim/requests/reader.h"

/* Both twins may miss a cache, count that, and fetch what it lacks. */
#define LOGINS                                                                 \
    "(?i) POST .*(token|login|auth(enticate)?|(?<!checkout/)sessions?)$"
#define MISSES "(?i)(?<![a-z])miss(es)?$"
#define HITS   "(?i)(?<![a-z])hits?$"
/* Tables in which an application notes the requests that it has had. */
#define RECEIPTS "(?i)event|hook|idempot|seen|processed|inbox|deliver"

static TryDifferences
compare(TryCase *self, const TryObservation *without,
        const TryObservation *with)
{
    TryStates states = self->states;
    TryDifferences all, weighty = {0};
    const char *refills = LOGINS;

    if (try_case_is_blind(self, without) || try_case_is_blind(self, with)) {
        return weighty;
    }
    states.without = without->state;
    states.with = with->state;
    all = try_case_compare(self, &states);
    for (size_t i = 0; i < all.n_all; i++) {
        if (test_wording_matches(all.all[i]->shown.table, MISSES)) {
            refills = LOGINS "|" MISSES "|" HITS;
        }
    }
    for (size_t i = 0; i < all.n_all; i++) {
        TryDifference *one = all.all[i];

        /* The loser of a race may note that it has failed. */
        if ((one->shown.doubt < TRY_STATE_INCIDENTAL ||
             (one->fate == TRY_DONE &&
              test_wording_matches(one->word, RECEIPTS))) &&
            !test_wording_matches(one->shown.table, refills) &&
            !(one->confesses && one->got > one->wanted)) {
            TRY_RECORD_ADD(self->arena, &weighty, all, one);
        }
    }
    return weighty;
}

/* Returns true if two runs agree on @table, or on all if that is NULL. */
static bool
agree(TryCase *self, const TryObservation *one, const TryObservation *other,
      const TryDifference *table)
{
    TryDifferences found = compare(self, one, other);
    bool same = true;

    for (size_t i = 0; i < found.n_all; i++) {
        same &= found.all[i]->fate == TRY_DONE ||
                (table != NULL &&
                 strcmp(found.all[i]->shown.table, table->shown.table) != 0);
    }
    return same;
}

/* Returns the table to report, or NULL. Of doubled ones, those with more
 * rows or a longer name mostly follow from the others. */
static const TryDifference *
culprit(const TryCase *self, unsigned other_fates)
{
    const TryDifferences *found = &self->ruling.tables;
    const TryDifference *best = NULL;
    int64_t least = INT64_MAX;

    for (size_t i = 0; i < found->n_all; i++) {
        const TryDifference *one = found->all[i];
        int64_t distance =
            (strcasestr(self->evidence->route, one->word) == NULL) *
            (1000 * one->wanted + (int64_t)strlen(one->word));

        if (one->fate == TRY_DOUBLED && distance < least) {
            best = one;
            least = distance;
        }
    }
    return best ?: try_state_clearest(found, other_fates);
}

/* Returns true if a table that grows in the reference is right. Its name must
 * match @names. */
static bool
creates(const TryDifferences *found, const char *names)
{
    bool grows = false;

    for (size_t i = 0; i < found->n_all; i++) {
        grows |= found->all[i]->fate == TRY_DONE && found->all[i]->wanted > 0 &&
                 !found->all[i]->queue &&
                 test_wording_matches(found->all[i]->shown.table, names);
    }
    return grows;
}

static bool
has_both(const TryObservation *seen)
{
    return seen->answer != NULL && seen->retry != NULL && !seen->moved;
}

/* Returns the run with a pause between the two, and with other luck, or NULL if
 * the tests do not allow that. */
static const TryObservation *
with_pause(TryCase *self)
{
    const TryObservation *seen = TRY_CASE_SEE(self, RETRY, AFTER);

    return has_both(seen) && !try_case_is_refused(self, seen->answer) ? seen
                                                                      : NULL;
}

/* Returns false if the runs of @depth cannot be compared. */
static bool
begin(TryCase *self, TryExperiment depth)
{
    const TryObservation *before = TRY_CASE_SEE(self, QUICK, BEFORE);

    self->ruling.depth = depth;
    self->ruling.n_symptoms = 0;
    self->states.before = before->state;
    self->tried = try_case_see(self, depth, TRY_SIDE__TRIED);
    self->moved =
        before->moved || !has_both(self->tried) ||
        self->evidence->usual == NULL ||
        (self->after = try_case_see(self, depth, TRY_SIDE__AFTER))->moved;
    return !self->ruling.wants && !self->moved &&
           !try_case_is_blind(self, before);
}

/* Creating and deleting a row have different races. Paths may have names. */
static TrySymptom *
add(TryCase *self, const TryDifference *table, const char *words, int rank)
{
    static const char *const names[][3] = {
        [TRY_METHOD__TWINS] = {"twins", "twice in a row", "twice at once"},
        [TRY_METHOD__AGAIN] = {"again", "once", "sent again"},
        [TRY_METHOD__PAIRS] = {"pairs", "in a row", "at once"}};
    const char *const *own = names[self->evidence->method];
    const char *route = self->evidence->route;
    TrySymptom *symptom = try_case_add(
        self, own[0],
        table != NULL && table->fate == TRY_DOUBLED ? table->shown.table
        : table != NULL && self->evidence->method != TRY_METHOD__PAIRS
            ? TRY_CASE_TEXT(self, "%s, by %.*s", table->shown.table,
                            (int)strcspn(route, " "), route)
            : route,
        rank);

    symptom->reference = (char *)own[1];
    symptom->tried = (char *)own[2];
    if (self->evidence->method == TRY_METHOD__PAIRS) {
        route =
            TRY_CASE_TEXT(self, "%s and %s", route, self->tried->retry->name);
    }
    symptom->what =
        TRY_CASE_TEXT(self, "%s %s: %s", route, symptom->tried, words);
    if (table != NULL) {
        TRY_RECORD_ADD(self->arena, symptom, tables, table->shown.table);
        symptom->part = table->part;
    }
    for (size_t i = 0; i < self->ruling.tables.n_all; i++) {
        TryDifference *one = self->ruling.tables.all[i];

        one->shown.verdict = (char *)(one->fate == TRY_DONE      ? ""
                                      : one->fate == TRY_DOUBLED ? "doubled"
                                      : one->fate == TRY_VALUES  ? "wrong-value"
                                                                 : "other");
    }
    return symptom;
}

static const char *
answers_of(TryCase *self, const TryObservation *seen)
{
    const char *first = seen->answer->status, *second = seen->retry->status;

    return TRY_CASE_TEXT(self, "%s and %s", *first != '\0' ? first : "none",
                         *second != '\0' ? second : "none");
}

/* Returns true unless a periodic job repairs the @table. */
static bool
lasts(TryCase *self, const TryDifference *table)
{
    const TryObservation *late = TRY_CASE_SEE(self, TWINS_LONG, TRIED);

    return late->state == NULL ||
           !try_state_differs(self->tried->state, late->state,
                              table->shown.table) ||
           !agree(self, TRY_CASE_SEE(self, TWINS_LONG, AFTER), late, table);
}

/* Returns true if the request stores nothing, and only fills a cache with what
 * it asks of other services. */
static bool
fills_cache(const TryCase *self)
{
    bool only = strcasestr(self->evidence->usual->touches, "cache") != NULL;

    for (size_t i = 0; i < self->ruling.tables.n_all; i++) {
        only &= self->ruling.tables.all[i]->shown.messages != 0;
    }
    return only;
}

/* It is a bug if the application keeps a second request from having this
 * effect, unless that overlaps the first. */
static void
by_state(TryCase *self, unsigned failures)
{
    bool quick = self->ruling.depth == TRY_EXPERIMENT__TWINS_QUICK;
    const TryObservation *once =
        try_case_see(self, self->ruling.depth, TRY_SIDE__BEFORE);
    const TryObservation *paused = quick ? NULL : with_pause(self);
    const TryDifference *wrong;
    TrySymptom *symptom;

    if (paused != NULL) {
        self->states.references[0] = self->after->state;
        self->states.references[1] = paused->state;
        self->ruling.tables = compare(self, self->after, self->tried);
    }
    wrong = culprit(self, TRY_WRONG);
    if (wrong == NULL ||
        (paused != NULL && agree(self, paused, self->tried, NULL)) ||
        (failures > 0 && agree(self, once, self->tried, NULL)) ||
        (failures > 1 &&
         agree(self, TRY_CASE_SEE(self, QUICK, BEFORE), self->tried, NULL)) ||
        (!quick && !self->evidence->lasting && !lasts(self, wrong))) {
        return;
    }
    symptom = add(self, wrong, try_state_words(self->arena, wrong),
                  failures > 0 ? 45 : 70);
    if (!quick && self->tried->lasted_ns > SIM_S / 20 &&
        has_both(TRY_CASE_SEE(self, TWINS_ALONE, TRIED)) &&
        agree(self, TRY_CASE_SEE(self, TWINS_ALONE, TRIED), self->tried,
              wrong)) {
        /* A slow request alone does this, which is a matter for `late`. */
        self->ruling.n_symptoms = 0;
    } else if (fills_cache(self)) {
        symptom->rank = 20;
    } else if (once->state != NULL &&
               (wrong->got != wrong->wanted || paused != NULL) &&
               (failures == 0 || wrong->fate != TRY_EXTRA) &&
               agree(self, once, self->after,
                     wrong->fate == TRY_DOUBLED && failures == 0 ? wrong
                                                                 : NULL)) {
        symptom->level = (char *)"bug";
        symptom->rank = 88;
    }
}

/* Returns true if a service has ended. */
static bool
by_exit(TryCase *self)
{
    const TryExit *crash =
        self->tried->n_exits > 0 ? self->tried->exits[0] : NULL;
    TrySymptom *symptom;

    if (crash == NULL || self->after->n_exits > 0) {
        return false;
    }
    symptom =
        add(self, NULL,
            TRY_CASE_TEXT(self, "%s exits%s%.200s", crash->service,
                          crash->what[0] != '\0' ? ": " : "", crash->what),
            crash->stays ? 100 : 59);
    symptom->service = crash->service;
    symptom->error = crash->error;
    symptom->part = symptom->frame = crash->frame;
    symptom->level = (char *)(crash->stays ? "bug" : "suspect");
    return true;
}

/* Returns true if the second request fails only for its old cookie, as after a
 * login. A client would have sent the new one. */
static bool
is_renewed(const TryObservation *seen)
{
    return reader_is_among(seen->retry->status, "401 403 419") &&
           strcasestr(seen->answer->headers, "set-cookie") != NULL;
}

static void
judge_twins(TryCase *self, TryExperiment depth)
{
    const TryAsked *first, *second, *in_turn;
    unsigned failures;

    if (!begin(self, depth) || (self->moved = !has_both(self->after))) {
        return;
    }
    first = self->tried->answer;
    second = self->tried->retry;
    in_turn = self->after->retry;
    failures = (unsigned)try_case_is_refused(self, first) +
               try_case_is_refused(self, second);
    self->failed = (first->status[0] == '5' || second->status[0] == '5') &&
                   !in_turn->trouble;
    self->ruling.tables = compare(self, self->after, self->tried);
    if (by_exit(self)) {
        return;
    }
    if ((first->waits || second->waits) && !in_turn->waits) {
        /* One thread may still wait on the connection of the held tests. */
        if (first->waits || self->tried->overlapped ||
            TRY_CASE_SEE(self, TWINS_SERVED, TRIED)->overlapped) {
            add(self, NULL, "a request is never answered", 62)->part =
                (char *)"no-answer";
        }
    } else if (is_renewed(self->after)) {
        return;
    } else if (try_state_clearest(&self->ruling.tables, TRY_WRONG) != NULL) {
        by_state(self, failures);
    } else if (failures == 0 && !in_turn->trouble &&
               try_case_is_refused(self, in_turn) &&
               !g_str_has_prefix(first->name, "DELETE ") &&
               (creates(&self->ruling.tables, ".") ||
                g_str_equal(first->status, "201"))) {
        (void)add(self, NULL, "both succeed, but only one takes effect", 35);
    }
    if (self->ruling.n_symptoms > 0) {
        TRY_CASE_ADD(self, self->ruling.symptoms[0], notes,
                     "the answers are %s; twice in a row, they are %s",
                     answers_of(self, self->tried),
                     answers_of(self, self->after));
    }
}

/* A try that has found nothing counts only if the two requests could race. */
static void
doubt_race(TryCase *self)
{
    const TryObservation *tried = self->tried;
    /* A token for one use keeps the second out. A lock only lets it wait. */
    bool refused = tried->retry != NULL &&
                   reader_is_among(tried->retry->status, "401 419");
    bool serial = false;

    if (self->ruling.n_symptoms == 0 && !self->moved) {
        self->moved =
            refused ||
            (serial = !tried->overlapped &&
                      !TRY_CASE_SEE(self, TWINS_SERVED, TRIED)->overlapped);
    }
    if (self->moved || !tried->struck) {
        self->ruling.missed =
            tried->moved && tried->retry != NULL
                ? "the tests share a session or a login with the application, "
                  "or have not waited"
            : !has_both(tried)
                ? "the request could not be sent twice; that needs plain "
                  "HTTP/1, or a hook that can do it"
            : refused
                ? "the second request was refused; its token may be for one use"
            : serial
                ? "the two requests did not overlap; the server may have only "
                  "one thread"
                : "the two requests could not be run in a row in both orders";
    }
}

void
try_races_judge(TryCase *self)
{
    TryRuling *ruling = &self->ruling;

    judge_twins(self, TRY_EXPERIMENT__TWINS_QUICK);
    if (!ruling->wants && ruling->n_symptoms > 0) {
        ruling->signs = TRY_CASE_TEXT(self, "%s %s", ruling->symptoms[0]->what,
                                      answers_of(self, self->tried));
        ruling->awaited = ruling->symptoms[0]->kind;
        judge_twins(self, TRY_EXPERIMENT__TWINS_PATIENT);
        ruling->lasting =
            ruling->n_symptoms > 0 &&
            g_str_equal(ruling->awaited, ruling->symptoms[0]->kind);
    }
    doubt_race(self);
}

/* Of two routes, only one may answer with a redirect. */
static bool
both_succeed(const TryCase *self, const TryObservation *seen)
{
    const TryAsked *second = seen->retry, *usual = self->evidence->usual;

    return has_both(seen) && !try_case_is_refused(self, seen->answer) &&
           (!try_case_is_refused(self, second) ||
            (try_record_claim(second, usual) == ANSWER_OTHER_STATUS &&
             !g_str_equal(second->name, usual->name) &&
             second->status[0] < '4' &&
             try_record_claim(second, self->after->retry) <= ANSWER_ALIKE));
}

static bool
is_conflict(const TryAsked *asked)
{
    return asked->status[0] == '4' &&
           !reader_is_among(asked->status, "401 404 429");
}

/* Only what both orders agree on counts. If one request depends on the other,
 * their race mostly leaves rows that nobody can reach. */
static void
judge_pair(TryCase *self)
{
    TryDifferences *found = &self->ruling.tables;
    const TryObservation *swapped;
    const TryDifference *wrong;

    for (TryExperiment depth = TRY_EXPERIMENT__TWINS_QUICK;
         depth <= TRY_EXPERIMENT__TWINS_PATIENT; depth++) {
        if (!begin(self, depth) || (self->moved = !has_both(self->after))) {
            return;
        }
        if (by_exit(self)) {
            continue;
        }
        self->moved = !both_succeed(self, self->after) &&
                      !is_conflict(self->after->retry);
        *found = compare(self, self->after, self->tried);
        if (self->moved || !both_succeed(self, self->tried) ||
            (both_succeed(self, self->after) &&
             try_state_clearest(found, TRY_WRONG) == NULL)) {
            return;
        }
    }
    if (self->ruling.n_symptoms > 0) {
        return;
    }
    swapped = TRY_CASE_SEE(self, SWAPPED, TRIED);
    if (!swapped->passed) {
        self->moved = true; /* the other order is unknown */
        return;
    }
    if (has_both(swapped) && is_conflict(swapped->answer) &&
        is_conflict(self->after->retry) && !is_renewed(self->after) &&
        !g_str_has_prefix(self->evidence->route, "DELETE ")) {
        (void)add(self, NULL,
                  "both succeed, but in a row, the second is refused", 72);
    }
    if (!both_succeed(self, self->after) || !both_succeed(self, swapped) ||
        swapped->state == NULL) {
        return;
    }
    self->states.references[0] = self->after->state;
    self->states.references[1] = swapped->state;
    *found = compare(self, self->after, self->tried);
    wrong = try_state_clearest(found, TRY_WRONG);
    if (wrong != NULL && agree(self, self->after, swapped, wrong) &&
        !agree(self, swapped, self->tried, wrong) && lasts(self, wrong)) {
        TrySymptom *symptom =
            add(self, wrong, try_state_words(self->arena, wrong), 68);

        TRY_CASE_ADD(self, symptom, notes,
                     "both succeed, and neither order of the two gives this");
    }
}

void
try_races_judge_pair(TryCase *self)
{
    judge_pair(self);
    doubt_race(self);
}

/* The application has recognised the request if it gives the same answer, and
 * does not store it again. Then it should not do the rest again either. */
void
try_races_judge_again(TryCase *self)
{
    TryDifferences *found = &self->ruling.tables;
    const TryObservation *paused;
    const TryDifference *wrong;

    for (TryExperiment depth = TRY_EXPERIMENT__AGAIN_QUICK;
         depth <= TRY_EXPERIMENT__AGAIN_PATIENT; depth++) {
        const TryAsked *first, *second;

        if (!begin(self, depth)) {
            return;
        }
        if (self->evidence->lag_ns > 0 && (paused = with_pause(self)) != NULL) {
            self->tried = paused;
            self->after = TRY_CASE_SEE(self, AGAIN_PATIENT, AFTER);
        }
        if (by_exit(self)) {
            self->ruling.symptoms[0]->level = (char *)"suspect";
            continue;
        }
        first = self->tried->answer;
        second = self->tried->retry;
        *found = compare(self, self->after, self->tried);
        if (try_record_claim(second, first) != ANSWER_SAME ||
            !g_str_equal(first->content, second->content) ||
            !g_str_equal(first->location, second->location) ||
            !creates(found, ".")) {
            return;
        }
    }
    if (self->ruling.n_symptoms > 0) {
        return;
    }
    if (try_state_clearest(found, TRY_VALUES) != NULL) {
        self->states.references[0] = self->after->state;
        self->states.references[1] = TRY_CASE_SEE(self, RETRY, BEFORE)->state;
        *found = compare(self, self->after, self->tried);
    }
    wrong = culprit(self, TRY_VALUES);
    /* A route may well add what it is named after, and a missing parent. */
    if (wrong != NULL &&
        (strcasestr(self->evidence->route, wrong->word) == NULL ||
         creates(found, RECEIPTS)) &&
        (wrong->fate == TRY_DOUBLED || wrong->wanted == 0) &&
        ((paused = with_pause(self)) == NULL ||
         !agree(self, self->after, paused, wrong))) {
        TrySymptom *symptom =
            add(self, wrong, try_state_words(self->arena, wrong), 40);

        TRY_CASE_ADD(
            self, symptom, notes,
            "it gets the same answer, and only a part of its work is repeated");
    }
}
