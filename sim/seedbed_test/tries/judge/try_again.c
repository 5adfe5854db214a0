/* SPDX-License-Identifier: Apache-2.0 */
/* A request that comes again must do all of its work once, or all twice. */
#include <string.h>

#include "sim/seedbed_test/tries/judge/try_races.h"

/* Returns a table that gains its rows only once, or NULL. One that is named
 * like a record of requests comes first, and one with an excuse last. */
static const TryDifference *
stored_once(const TryDifferences *found)
{
    const TryDifference *best = NULL;

    for (size_t i = 0; i < found->n_all; i++) {
        const TryDifference *one = found->all[i];

        if (one->fate != TRY_DONE || one->wanted <= 0) {
            continue;
        }
        if (!one->queue &&
            !try_excuses_match(TRY_EXCUSE_NO_RECEIPT, one->shown.table)) {
            return one;
        }
        best = best == NULL || best->excuse || best->queue ? one : best;
    }
    return best;
}

/* The application has recognised the request if it gives the same answer, and
 * does not store it again. Then it should not do the rest again either. */
void
try_again_judge(TryCase *self)
{
    TryDifferences *found = &self->ruling.tables;
    const TryObservation *paused;
    const TryDifference *wrong, *receipt = NULL;

    for (TryExperiment depth = TRY_EXPERIMENT__AGAIN_QUICK;
         depth <= TRY_EXPERIMENT__AGAIN_PATIENT; depth++) {
        const TryAsked *first, *second;

        if (!try_races_begin(self, depth)) {
            return;
        }
        if (self->evidence->lag_ns > 0 &&
            (paused = try_races_paused(self)) != NULL) {
            self->tried = paused;
            self->after = TRY_CASE_SEE(self, AGAIN_PATIENT, AFTER);
        }
        if (try_races_exit(self)) {
            self->ruling.symptoms[0]->doubtful = true;
            continue;
        }
        first = self->tried->answer;
        second = self->tried->retry;
        *found = try_case_between(self, self->after, self->tried);
        if (!second->may_repeat &&
            (try_record_claim(second, first) != ANSWER_SAME ||
             !g_str_equal(first->content, second->content) ||
             !g_str_equal(first->location, second->location) ||
             !(receipt = stored_once(found)))) {
            *found = (TryDifferences){0};
            return;
        }
    }
    if (self->ruling.n_symptoms > 0) {
        return;
    }
    if (try_state_clearest(found, TRY_VALUES) != NULL) {
        self->states.references[0] = self->after->state;
        self->states.references[1] = TRY_CASE_SEE(self, RETRY, BEFORE)->state;
        *found = try_case_between(self, self->after, self->tried);
    }
    /* A receiver may keep a record of each delivery. */
    for (size_t i = 0; receipt == NULL && i < found->n_all; i++) {
        TryDifference *one = found->all[i];

        one->harmless |=
            one->fate == TRY_DOUBLED && found->n_all > 1 &&
            !one->shown.messages &&
            EXCUSED(self, LOG,
                    !try_excuses_match(TRY_EXCUSE_NO_RECEIPT, one->word), one);
    }
    wrong = try_races_culprit(self, TRY_VALUES);
    /* A route may well add what it is named after, and a missing parent. */
    if (wrong != NULL && !wrong->excuse &&
        (wrong->fate == TRY_DOUBLED || wrong->wanted == 0) &&
        !EXCUSED(self, NO_RECEIPT,
                 receipt != NULL &&
                     (receipt->queue ||
                      (try_excuses_match(TRY_EXCUSE_NO_RECEIPT,
                                         receipt->shown.table) &&
                       (receipt->excuse ||
                        strcasestr(self->evidence->route, wrong->word)))),
                 wrong) &&
        ((paused = try_races_paused(self)) == NULL ||
         try_case_unlike(self, self->after, paused, wrong))) {
        TrySymptom *symptom =
            try_races_add(self, wrong, try_state_words(self->arena, wrong), 40);

        TRY_CASE_ADD(self, symptom, notes,
                     receipt != NULL ? "it gets the same response, and only a "
                                       "part of its work is repeated"
                                     : "its sender may repeat it: it is a "
                                       "webhook, or has an idempotency key");
    }
}
