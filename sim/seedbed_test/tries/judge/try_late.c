/* SPDX-License-Identifier: Apache-2.0 */
/* Any job may start late, and tests may be impatient. So a result is wrong only
 * if the run on time agrees on another with the runs that start late. */
#include "sim/seedbed_test/tries/judge/try_late.h"

#include <string.h>

#include "nodes/hash.h"

#define WORD G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "-:."

/* Returns a hash of the words in any order, without times and tokens. */
static uint64_t
words_of(const char *text)
{
    uint64_t sum = 0;

    for (size_t size; *(text += strcspn(text, WORD)) != '\0'; text += size) {
        size = strspn(text, WORD);
        sum += size < 8 ||
                       (size < 11 &&
                        strspn(text + 1, G_CSET_DIGITS ".") == size - 1) ||
                       strspn(text, G_CSET_a_2_z G_CSET_A_2_Z "-:.") == size
                   ? hash_bytes(text, size, 0)
                   : 0;
    }
    return sum;
}

static bool
differs(const TryCase *self, const TryAsked *got, const TryAsked *usual)
{
    return got != NULL && usual != NULL && !got->waits && !usual->waits &&
           (strcmp(got->status, usual->status) != 0 ||
            (try_case_differs(self, got, usual) &&
             words_of(got->content) != words_of(usual->content)));
}

static const TryAsked *
probe_of(const TryObservation *seen, size_t index)
{
    return index < seen->n_probes ? seen->probes[index] : NULL;
}

static const TryObservation *
started_late(TryCase *self, unsigned start)
{
    return try_case_see(self, TRY_EXPERIMENT__LATE_START, start);
}

/* Counts the requests during the hold of @seen that are like the held one. */
static unsigned
copies(const TryCase *self, const TryObservation *seen)
{
    unsigned count = 0;

    for (size_t i = 0; i < seen->n_passing; i++) {
        count += words_of(seen->passing[i]) == words_of(self->tried->held);
    }
    return count;
}

/* Returns true if a reference has delayed the right job. */
static bool
has_reference(TryCase *self)
{
    bool has = false;

    for (unsigned i = 0; i < self->evidence->starts; i++) {
        has |= started_late(self, i)->struck &&
               copies(self, started_late(self, i)) <= copies(self, self->tried);
    }
    return has;
}

/* Returns true if the first failed test passes after each late start. Further
 * failures may only follow from the first. */
static bool
fails_test(TryCase *self)
{
    const TryObservation *whole = TRY_CASE_SEE(self, WHOLE, TRIED);
    bool fails = whole->n_failures > 0;

    for (unsigned i = 0; fails && i < self->evidence->starts; i++) {
        const TryObservation *late =
            try_case_see(self, TRY_EXPERIMENT__LATE_WHOLE, i);

        for (size_t k = 0; k < late->n_failures; k++) {
            fails &=
                strcmp(late->failures[k]->name, whole->failures[0]->name) != 0;
        }
    }
    return fails;
}

static TrySymptom *
add(TryCase *self, const char *subject, const char *harm, TryProof proof)
{
    const TryEvidence *evidence = self->evidence;
    TrySymptom *symptom = try_case_add(self, NULL, subject, proof ? 85 : 55);

    symptom->proof = proof;
    symptom->doubtful =
        evidence->guessed || (!evidence->background && self->tried->unawaited);
    symptom->what = TRY_CASE_TEXT(self, "after %s, %s", evidence->route, harm);
    (void)TRY_CASE_SEE(self, LATE_HOLD, AFTER); /* for its story */
    symptom->tried = TRY_CASE_TEXT(self, "held for %.3g s",
                                   (double)self->tried->lasted_ns / SIM_S);
    TRY_CASE_ADD(self, symptom, notes, "%.160s overtakes %.160s",
                 self->tried->overtaker, self->tried->held);
    return symptom;
}

static const char *
answer_words(TryCase *self, const TryAsked *got, const TryAsked *usual,
             const char *verb)
{
    bool same = g_str_equal(got->status, usual->status);

    return same && strlen(got->content) + strlen(usual->content) > 120
               ? TRY_CASE_TEXT(self, "%s %s with other content", got->name,
                               verb)
               : TRY_CASE_TEXT(self, "%s %s `%s` instead of `%s`", got->name,
                               verb, same ? got->content : got->status,
                               same ? usual->content : usual->status);
}

/* Returns true if @table is also wrong in @with, compared with @without. What
 * differs between the latter and the run on time is left out. */
static bool
stays_wrong(TryCase *self, const TryDifference *table,
            const TryObservation *with, const TryObservation *without)
{
    const TryDifference *late;

    self->states.references[0] = self->after->state;
    self->states.references[1] = without->state;
    late = try_case_unlike(self, without, with, table);
    return late != NULL && late->wanted == table->wanted;
}

/* A late start is no excuse if two workers have done one job. Equal rows show
 * that. In a retest, any surplus row in the table of the finding does. */
static bool
is_done_twice(const TryCase *self, const TryDifference *table)
{
    const GRegex *id = pattern_of("(?i)\\b_?id=[^,]*");
    g_autoptr(GHashTable) rows =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    bool equal = false;

    for (size_t i = 0; table != NULL && i < table->shown.n_with_rows; i++) {
        equal |= !g_hash_table_add(
            rows, g_regex_replace_literal(id, table->shown.with_rows[i], -1, 0,
                                          "", 0, NULL));
    }
    return table != NULL && table->fate == TRY_DOUBLED &&
           ((equal && self->tried->shared &&
             table->shown.doubt < TRY_STATE_INCIDENTAL) ||
            g_str_equal(table->shown.table, self->evidence->doubled));
}

/* A late start is no excuse for lost work either, unless a write of the tests
 * may have made that work needless. */
static bool
is_lost(const TryCase *self, const TryDifference *table)
{
    bool lost = table->got < table->wanted && table->wanted > 0 &&
                !table->excuse && self->evidence->partner == NULL;

    for (size_t i = 0; i < self->tried->n_later; i++) {
        lost &= !(self->tried->later[i]->writes &&
                  self->tried->later[i]->overtakes);
    }
    return lost;
}

/* Returns the clearest table that stays wrong, or NULL. Tests that wait longer
 * send more reads, so the tables that reads change do not count. */
static TryDifference *
wrong_table(TryCase *self)
{
    TryDifference *one;

    self->states = (TryStates){TRY_CASE_SEE(self, QUICK, BEFORE)->state,
                               self->after->state, .with = self->tried->state};
    self->ruling.tables = try_case_compare(self, &self->states);
    while ((one = try_state_clearest(&self->ruling.tables, TRY_WRONG))) {
        g_autofree char *word = g_regex_escape_string(one->word, -1);
        bool twice = is_done_twice(self, one);
        bool wrong = !g_regex_match_simple(
            TRY_CASE_TEXT(self, "(?i)(?<!\\w)%s(?!\\w)", word),
            self->tried->read_writes, G_REGEX_RAW, 0);

        one->harmless =
            !twice &&
            (try_excuses_grant(self, TRY_EXCUSE_QUEUE, one->queue, one) ||
             (one->shown.messages && one->fate == TRY_DOUBLED &&
              one->excuse != TRY_EXCUSE_NONE));
        if (one->harmless) {
            continue;
        }
        for (unsigned i = 0; wrong && i < self->evidence->starts; i++) {
            wrong = twice || is_lost(self, one) ||
                    stays_wrong(self, one, self->tried, started_late(self, i));
        }
        if (!try_excuses_grant(self, TRY_EXCUSE_DELAY, !wrong, one) &&
            TRY_CASE_SEE(self, LATE_LONG, TRIED)->struck &&
            !try_excuses_grant(
                self, TRY_EXCUSE_REPAIRED,
                !stays_wrong(self, one, TRY_CASE_SEE(self, LATE_LONG, TRIED),
                             TRY_CASE_SEE(self, LATE_LONG, AFTER)),
                one)) {
            break;
        }
        one->harmless = true;
    }
    return one;
}

/* Returns true if the GET with @index stays wrong. */
static bool
is_wrong_probe(TryCase *self, size_t index)
{
    const TryAsked *got = probe_of(self->tried, index),
                   *usual = probe_of(self->after, index);
    bool wrong = differs(self, got, usual) && !got->polls && !usual->polls;

    for (unsigned i = 0; wrong && i < self->evidence->starts; i++) {
        const TryAsked *late = probe_of(started_late(self, i), index);

        wrong = differs(self, got, late) && !differs(self, late, usual);
    }
    return wrong &&
           !differs(self, probe_of(TRY_CASE_SEE(self, LATE_LONG, TRIED), index),
                    got);
}

static void
by_lasting(TryCase *self)
{
    const TryObservation *tried = self->tried;
    TryDifference *table = wrong_table(self);
    const TryAsked *got = NULL, *usual = NULL;
    bool undone = false, twice = is_done_twice(self, table), shows = false,
         fails;
    TrySymptom *symptom;

    for (size_t i = 0; i < tried->n_probes && !undone; i++) {
        shows |= differs(self, tried->probes[i], probe_of(self->after, i)) &&
                 !tried->probes[i]->polls;
        if (!is_wrong_probe(self, i)) {
            continue;
        }
        got = tried->probes[i];
        usual = self->after->probes[i];
        /* Has a test seen the right answer during the hold? */
        for (size_t k = 0; k < tried->n_later; k++) {
            undone |= tried->later[k]->hash == got->hash &&
                      tried->later[k]->overtakes &&
                      !differs(self, tried->later[k], usual);
        }
    }
    if ((table == NULL && got == NULL) || !has_reference(self)) {
        return;
    }
    fails = twice ? shows && TRY_CASE_SEE(self, WHOLE, TRIED)->n_failures > 0
                  : !undone && fails_test(self);
    /* A version check refuses the late write. */
    if (!fails && !twice &&
        ((tried->unawaited && !self->evidence->background) ||
         (!undone && (tried->declined ||
                      (table == NULL &&
                       strcmp(got->service, self->evidence->service) != 0))))) {
        return;
    }
    symptom = add(self,
                  table ? table->shown.table
                        : TRY_CASE_TEXT(self, "%s %s", got->service, got->name),
                  table ? try_state_words(self->arena, table)
                        : answer_words(self, got, usual, "keeps answering"),
                  fails    ? TRY_PROOF__FAILED_TEST
                  : undone ? TRY_PROOF__REVERTED
                           : TRY_PROOF__UNPROVEN);
    symptom->fails_tests = fails;
    if (twice && tried->shared) {
        TRY_CASE_ADD(self, symptom, notes, "two polls have found the same job");
    }
    if (table != NULL) {
        table->shown.verdict =
            (char *)(twice                       ? "doubled"
                     : table->fate == TRY_VALUES ? "wrong-value"
                                                 : "other");
        symptom->rank -= table->shown.doubt;
        TRY_RECORD_ADD(self->arena, symptom, tables, table->shown.table);
    }
}

/* A wrong answer that heals counts only if the service has just said that the
 * work is done. A test that pauses or polls knows that it may not be. But a
 * write that a replica's lag has turned away does not heal. */
static void
by_stale(TryCase *self, size_t index, const TryAsked *usual)
{
    TryAsked **later = self->tried->later;
    const TryAsked *got = later[index];
    bool job = self->evidence->background, waits = false;
    bool stale = (got->overtakes || self->evidence->after) &&
                 (!got->trouble || g_str_equal(got->status, "500"));

    for (size_t i = index; i > 0 && (i == index || !(job || later[i]->writes));
         i--) {
        waits |= later[i]->paused || later[i - 1]->polls;
        stale &= g_str_equal(later[i - 1]->service, got->service);
    }
    stale = stale &&
            !try_excuses_grant(self, TRY_EXCUSE_IMPATIENT,
                               waits && !(got->writes && self->evidence->after),
                               NULL);
    for (unsigned i = 0; stale && i < self->evidence->starts; i++) {
        stale = !differs(
            self, try_record_twin(self->tried, index, started_late(self, i)),
            usual);
    }
    if (stale && has_reference(self) && fails_test(self)) {
        add(self, TRY_CASE_TEXT(self, "%s %s", got->service, got->name),
            answer_words(self, got, usual, "answers"),
            job || waits ? TRY_PROOF__UNPROVEN : TRY_PROOF__FAILED_TEST)
            ->fails_tests = true;
    }
}

static void
apply_rules(TryCase *self)
{
    const TryObservation *tried = self->tried,
                         *baseline = TRY_CASE_SEE(self, WHOLE, AFTER);
    size_t wrong = SIZE_MAX, next = 0;
    /* States can be compared if the tests have made their usual writes. */
    bool alike = tried->state != NULL && !tried->cleared;

    for (size_t i = 0; i < tried->n_later; i++) {
        const TryAsked *one = tried->later[i], *usual = NULL;
        bool other = differs(self, one, try_record_twin(tried, i, baseline));

        while (one->writes && next < baseline->n_later &&
               !(usual = baseline->later[next++])->writes) {
        }
        alike &=
            !one->writes ||
            (usual != NULL && !(other && self->evidence->after) &&
             (!one->overtakes || g_str_equal(one->status, usual->status)) &&
             !one->trouble &&
             (one->hash == usual->hash ||
              (wrong == SIZE_MAX && g_str_equal(one->name, usual->name))));
        wrong = other ? MIN(wrong, i) : wrong;
    }
    self->after = alike ? TRY_CASE_SEE(self, LATE_HOLD, AFTER) : NULL;
    if (alike && !try_case_is_blind(self, tried) &&
        !try_case_is_blind(self, self->after)) {
        by_lasting(self);
    }
    if (self->ruling.n_symptoms == 0 && wrong != SIZE_MAX) {
        by_stale(self, wrong, try_record_twin(tried, wrong, baseline));
    }
}

void
try_late_judge(TryCase *self)
{
    const TryEvidence *evidence = self->evidence;
    const TryObservation *tried = self->tried =
        TRY_CASE_SEE(self, LATE_HOLD, TRIED);

    g_assert(evidence->starts > 0 && evidence->starts <= TRY_SIDE__AFTER + 1);
    self->ruling.depth = TRY_EXPERIMENT__LATE_HOLD;
    if (tried->waited_ns > 0) {
        /* A time-out is another fault, so the hold must end before it. */
        self->ruling.hold = tried->waited_ns > TRY_TIMES_DELAY
                                ? tried->waited_ns / 8 * 7 | 1
                                : 0;
        self->ruling.missed = "the caller times out too soon";
        self->moved = true;
        return;
    }
    if (tried->overtaker[0] != '\0') {
        apply_rules(self);
    }
    if (evidence->thorough && tried->lasted_ns == TRY_TIMES_HOLD &&
        self->ruling.n_symptoms == 0 && self->ruling.error == NULL) {
        self->ruling.hold =
            MAX(evidence->background || evidence->after ? TRY_TIMES_RETEST_JOB
                                                        : TRY_TIMES_RETEST,
                evidence->lag_ns + TRY_TIMES_HOLD);
    } else if (evidence->thorough && self->ruling.n_symptoms == 0 &&
               tried->lasted_ns < evidence->lag_ns) {
        self->ruling.error = TRY_LATE_TOO_SLOW;
    }
}
