/* SPDX-License-Identifier: Apache-2.0 */
/* Judges what an outside service may do: limit the rate of calls, and deliver
 * webhooks in another order. Its contract is unknown, so nothing is a bug. */
#include "sim/seedbed_test/tries/judge/try_case.h"

/* Returns a wrong table, or NULL. After an error, a sender tries again. */
static TryDifference *
compare(TryCase *self, TryExperiment depth)
{
    const TryObservation *before = TRY_CASE_SEE(self, QUICK, BEFORE);
    const TryObservation *tried = try_case_see(self, depth, TRY_SIDE__TRIED);

    self->tried = tried;
    self->states.before = before->state;
    self->after = try_case_see(self, depth, TRY_SIDE__AFTER);
    self->moved = tried->moved || self->after->moved ||
                  (self->races && !(self->evidence->after || tried->passed));
    self->failed =
        (self->evidence->waited && try_case_is_refused(self, tried->answer)) ||
        (self->races && try_case_is_refused(self, tried->retry));
    if (self->moved || self->failed || try_case_is_blind(self, before) ||
        try_case_is_blind(self, tried) ||
        try_case_is_blind(self, self->after)) {
        return NULL;
    }
    self->ruling.tables = try_case_between(self, self->after, tried);
    return try_state_weighty(&self->ruling.tables, TRY_WRONG);
}

static void
add(TryCase *self, const char *when, TryDifference *table)
{
    TrySymptom *symptom = try_case_add(self, NULL, table->shown.table, 40);
    const char *who = *symptom->route ? symptom->route : symptom->service;

    symptom->what = TRY_CASE_TEXT(self, "%s %s: %s", who, when,
                                  try_state_words(self->arena, table));
    table->shown.verdict = (char *)"other";
    TRY_RECORD_ADD(self->arena, symptom, tables, table->shown.table);
}

void
try_outside_throttle(TryCase *self)
{
    TryDifference *wrong,
        *early = compare(self, self->ruling.depth = TRY_EXPERIMENT__PATIENT);

    if (early != NULL) {
        self->states.references[0] = self->after->state;
        self->states.references[1] = TRY_CASE_SEE(self, RETRY, BEFORE)->state;
        if ((wrong = compare(self, TRY_EXPERIMENT__LONG)) != NULL) {
            add(self, "under a rate limit", wrong);
        }
        (void)try_excuses_grant(self, TRY_EXCUSE_REPAIRED,
                                wrong == NULL && !self->moved, early);
    }
}

/* A right handler may skip the older event, or log both. So a table counts only
 * if it ends as if the newer event had never come. */
void
try_outside_reorder(TryCase *self)
{
    bool again = self->evidence->after;

    self->races = true;
    self->ruling.depth =
        again ? TRY_EXPERIMENT__AGAIN_PATIENT : TRY_EXPERIMENT__TWINS_PATIENT;
    (void)compare(self, self->ruling.depth);
    for (size_t i = 0; i < self->ruling.tables.n_all; i++) {
        TryDifference *one = self->ruling.tables.all[i];

        if (one->fate != TRY_DONE && !one->shown.messages && !one->excuse &&
            !try_case_unlike(self,
                             again ? TRY_CASE_SEE(self, PATIENT, BEFORE)
                                   : TRY_CASE_SEE(self, TWINS_PATIENT, BEFORE),
                             again ? TRY_CASE_SEE(self, TWINS_LONG, AFTER)
                                   : TRY_CASE_SEE(self, TWINS_LONG, TRIED),
                             one) &&
            !self->ruling.error &&
            try_case_see(self, TRY_EXPERIMENT__TWINS_LONG,
                         again ? TRY_SIDE__AFTER : TRY_SIDE__TRIED)
                    ->state != NULL) {
            add(self, "lets an older event win", one);
        }
    }
}
