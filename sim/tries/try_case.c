/* SPDX-License-Identifier: Apache-2.0 */
/* The questions that several rules ask. */
#include "sim/tries/try_case.h"

#include <string.h>

#include "sim/protocols/commands/test_wording.h"

/* A test may run out of time because of an answer that comes this much
 * later. */
#define SLOW (500 * SIM_MS)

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

/* With other ids and a right state, other numbers are no mistake. */
TryWrong
try_case_wrong(TryCase *self, TryExperiment experiment)
{
    const TryObservation *tried =
        try_case_see(self, experiment, TRY_SIDE__TRIED);
    const TryObservation *after =
        try_case_see(self, experiment, TRY_SIDE__AFTER);
    bool shifted = self->ruling.tables.shifted &&
                   !try_state_clearest(&self->ruling.tables, TRY_WRONG);
    TryWrong wrong = {.fails = tried->tests_failed && after->tests_passed &&
                               !shifted};

    for (size_t i = 0; i < tried->n_later && wrong.answer == NULL; i++) {
        const TryAsked *got = tried->later[i];
        const TryAsked *usual = try_record_twin(tried, i, after);
        AnswerClaim claim;

        if (usual == NULL || usual->trouble) {
            wrong.spoilt |= usual != NULL && !usual->waits;
            wrong.troubled |= usual == NULL && got->trouble;
            continue;
        }
        claim = try_record_claim(got, usual);
        wrong.troubled |= claim == ANSWER_ADMITS;
        if (claim <= ANSWER_OTHER_STATUS &&
            claim > (shifted ? ANSWER_ALIKE : ANSWER_SAME)) {
            wrong.answer = got;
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

TrySymptom *
try_case_add(TryCase *self, const char *class, const char *subject, int rank)
{
    TrySymptom *symptom = TRY_RECORD_NEW(self->arena, try_symptom);

    g_assert(rank >= 0);
    symptom->level = (char *)"suspect";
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
    if (wrong.troubled ||
        (test_wording_read(whole->failures[0]->message).gave_up &&
         self->tried->waited_ns > self->evidence->usual_wait_ns + SLOW)) {
        return false;
    }
    symptom->fails_tests = true;
    symptom->level = (char *)(doubtful ? "suspect" : "bug");
    return true;
}
