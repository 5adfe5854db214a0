/* SPDX-License-Identifier: Apache-2.0 */
/* The questions that several rules ask. */
#include "sim/seedbed_test/tries/judge/try_case.h"

#include <string.h>

#include "sim/linux/verdicts/test_wording.h"

/* The application has passed the error of its driver on to the test. */
#define PASSED_ON                                                              \
    "(?i)connect|socket|internal server|"                                      \
    "(Operational|Interface|Database|SQL|PDO|Mongo|Redis)\\w*(Error|"          \
    "Exception)"
/* Any word with a digit, but for a short number that JSON calls no id. */
#define MAY_BE_ID                                                              \
    "(?i)(?<!id|pk|key|number)\"\\s*:\\s*-?\\d{1,6}\\b(*SKIP)(*FAIL)|\\b\\w*"  \
    "\\d\\w*"

const TryObservation *
try_case_see(TryCase *self, TryExperiment experiment, TrySide side)
{
    static const TryObservation empty = TRY_OBSERVATION__INIT;
    const TryObservation *seen =
        try_record_find(self->evidence, experiment, side);

    if (seen == NULL && !self->ruling.wants) {
        self->ruling.wants = true;
        self->ruling.experiment = experiment;
        self->ruling.side = side;
    }
    return seen ?: &empty;
}

bool
try_case_is_blind(TryCase *self, const TryObservation *seen)
{
    const TryState *state = seen->state;

    for (size_t i = 0; state != NULL && i < state->n_unread; i++) {
        g_assert(state->n_reasons == state->n_unread);
        if (!try_record_has(self->evidence->unread, self->evidence->n_unread,
                            state->unread[i])) {
            self->ruling.error =
                TRY_CASE_TEXT(self, "the state of %s could not be read: %s",
                              state->unread[i], state->reasons[i]);
            return true;
        }
    }
    return state == NULL;
}

TryDifferences
try_case_compare(TryCase *self, const TryStates *states)
{
    TryDifferences raw = self->ruling.wants
                             ? (TryDifferences){0}
                             : try_state_compare(self->arena, states);

    return try_excuses_apply(self, states, &raw);
}

TryDifferences
try_case_between(TryCase *self, const TryObservation *allowed,
                 const TryObservation *tried)
{
    TryStates states = self->states;

    if (self->races &&
        (try_case_is_blind(self, allowed) || try_case_is_blind(self, tried))) {
        return (TryDifferences){0};
    }
    states.without = allowed->state;
    states.with = tried->state;
    return try_case_compare(self, &states);
}

const TryDifference *
try_case_unlike(TryCase *self, const TryObservation *allowed,
                const TryObservation *tried, const TryDifference *table)
{
    TryDifferences found = try_case_between(self, allowed, tried);

    for (size_t i = 0; table != NULL && i < found.n_all; i++) {
        if (found.all[i]->fate != TRY_DONE &&
            g_str_equal(found.all[i]->shown.table, table->shown.table)) {
            return found.all[i];
        }
    }
    return table == NULL ? try_state_weighty(&found, TRY_WRONG) : NULL;
}

const char *
try_case_statuses(TryCase *self, const TryObservation *seen)
{
    const TryAsked *both[] = {seen->answer, seen->retry};
    const char *words[2];

    for (size_t i = 0; i < G_N_ELEMENTS(both); i++) {
        const TryAsked *one = both[i];

        words[i] =
            one == NULL || one->status[0] == '\0' ? "none"
            : one->status[0] != '3'
                ? one->status
                : TRY_CASE_TEXT(self, "%s to %.*s", one->status,
                                (int)MIN(strcspn(one->location, "?#"), 60),
                                one->location);
    }
    return TRY_CASE_TEXT(self, "%s and %s", words[0], words[1]);
}

bool
try_case_reads(const TryCase *self, const TryAsked *answer, const char *table)
{
    for (size_t i = 0; answer != NULL && i < self->ruling.tables.n_all; i++) {
        const TryDifference *one = self->ruling.tables.all[i];

        if (one->fate != TRY_DONE && !one->harmless &&
            (table == NULL || strcmp(one->shown.table, table) == 0) &&
            strcasestr(answer->touches, strrchr(one->word, ' ') ?: one->word) !=
                NULL) {
            return true;
        }
    }
    return false;
}

/* Returns true if the state is right, apart from other ids. */
static bool
is_shifted(const TryCase *self)
{
    return self->ruling.tables.shifted &&
           !try_state_clearest(&self->ruling.tables, TRY_WRONG);
}

bool
try_case_differs(const TryCase *self, const TryAsked *got,
                 const TryAsked *usual)
{
    AnswerClaim claim = try_record_claim(got, usual);
    const GRegex *ids = pattern_of(MAY_BE_ID);
    g_autofree char *one = NULL, *other = NULL;

    if (claim != ANSWER_ALIKE || !is_shifted(self)) {
        return claim != ANSWER_SAME && claim <= ANSWER_OTHER_STATUS;
    }
    one = g_regex_replace_literal(ids, got->content, -1, 0, "", 0, NULL);
    other = g_regex_replace_literal(ids, usual->content, -1, 0, "", 0, NULL);
    return g_strcmp0(one, other) != 0;
}

TryWrong
try_case_wrong(TryCase *self, TryExperiment experiment)
{
    const TryObservation *tried =
        try_case_see(self, experiment, TRY_SIDE__TRIED);
    const TryObservation *after =
        try_case_see(self, experiment, TRY_SIDE__AFTER);

    TryWrong wrong = {.fails = tried->tests_failed && after->tests_passed &&
                               !is_shifted(self)};

    for (size_t i = 0; i < tried->n_later && wrong.answer == NULL; i++) {
        const TryAsked *got = tried->later[i];
        const TryAsked *usual = try_record_twin(tried, i, after);

        if (usual == NULL || usual->trouble) {
            wrong.spoilt |= usual != NULL && !usual->waits;
            wrong.troubled |= usual == NULL && got->trouble;
            continue;
        }
        /* An error after reading the damage is its result, not the fault's. */
        if (try_case_differs(self, got, usual) ||
            (got->trouble && got->served > 0 && !self->failed &&
             !self->evidence->outage && !self->evidence->kills &&
             try_case_reads(self, got, NULL))) {
            wrong.answer = got;
        } else {
            wrong.troubled |= try_record_claim(got, usual) == ANSWER_ADMITS;
        }
    }
    return wrong;
}

bool
try_case_is_refused(const TryCase *self, const TryAsked *asked)
{
    AnswerClaim claim = asked != NULL && self->evidence->usual != NULL
                            ? try_record_claim(asked, self->evidence->usual)
                            : ANSWER_SAME;

    return claim == ANSWER_ADMITS ||
           (claim == ANSWER_OTHER_STATUS &&
            (asked->status[0] != '2' ||
             self->evidence->usual->status[0] == '3'));
}

bool
try_case_works_once(TryCase *self, const TryAsked *retry)
{
    const TryAsked *second = TRY_CASE_SEE(self, RETRY, AFTER)->retry;

    return try_excuses_grant(
        self, TRY_EXCUSE_NO_SECOND,
        second != NULL &&
            try_excuses_match(TRY_EXCUSE_NO_SECOND, second->status) &&
            g_str_equal(second->status, retry->status) &&
            second->served == retry->served,
        NULL);
}

bool
try_case_names_error(const TryFailure *failure)
{
    TestWording says = test_wording_read(failure->message);

    return says.connection || says.wrapped || says.status || says.gave_up ||
           test_wording_matches(failure->message, PASSED_ON);
}

TrySymptom *
try_case_add(TryCase *self, const char *class, const char *subject, int rank)
{
    static const char *const names[][3] = {
#define EXPERIMENT(name, judge, pace, plan, ...) {name, __VA_ARGS__},
#include "sim/scenario/experiments.def"
#undef EXPERIMENT
    };
    const char *const *own = names[self->evidence->method];
    TrySymptom *symptom = TRY_RECORD_NEW(self->arena, try_symptom);

    g_assert(rank >= TRY_ROUGH_BOTH_WIN);
    class = class ?: own[0];
    symptom->reference = (char *)own[1];
    symptom->tried = (char *)own[2];
    symptom->class_ = (char *)class;
    symptom->kind = TRY_CASE_TEXT(self, "%s: %.400s", class, subject);
    symptom->service = self->evidence->caller;
    symptom->peer = self->evidence->service;
    symptom->route = self->evidence->route;
    symptom->rank = rank;
    TRY_RECORD_ADD(self->arena, &self->ruling, symptoms, symptom);
    return symptom;
}

bool
try_case_prove(TryCase *self, TrySymptom *symptom, bool doubtful)
{
    const TryObservation *whole = TRY_CASE_SEE(self, WHOLE, TRIED);
    TryWrong wrong;

    if (whole->n_failures == 0) {
        return false;
    }
    wrong = try_case_wrong(self, TRY_EXPERIMENT__WHOLE);
    /* An outage also hits the caller's next requests, unless it ends with this
     * answer. Even then, their connections may be stale. */
    wrong.troubled |=
        self->evidence->outage && wrong.answer != NULL &&
        strcmp(wrong.answer->service, self->evidence->caller) == 0 &&
        (!self->evidence->waited || self->evidence->background ||
         (symptom->n_tables == 0 && self->claim != ANSWER_OTHER_STATUS));
    /* A fixture or an assertion may use the connection that was broken. */
    wrong.troubled |=
        self->evidence->inside && try_case_names_error(whole->failures[0]);
    if (wrong.troubled ||
        (test_wording_read(whole->failures[0]->message).gave_up &&
         self->tried->waited_ns >
             self->evidence->usual_wait_ns + TRY_TIMES_IMPATIENT)) {
        return false;
    }
    symptom->fails_tests = true;
    symptom->proof = TRY_PROOF__FAILED_TEST;
    symptom->doubtful = doubtful;
    return true;
}
