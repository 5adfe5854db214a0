/* SPDX-License-Identifier: Apache-2.0 */
/* What all experiments have in common after their judge has spoken. */
#include <string.h>

#include "sim/seedbed_test/tries/judge/try_case.h"

static void (*const judges[])(TryCase *self) = {
#define EXPERIMENT(name, judge, ...) judge,
#include "sim/scenario/experiments.def"
#undef EXPERIMENT
};

static int
by_weight(const void *left, const void *right, G_GNUC_UNUSED void *unused)
{
    const TrySymptom *one = *(TrySymptom *const *)left,
                     *other = *(TrySymptom *const *)right;

    return strcmp(one->level, other->level) ?: other->rank - one->rank;
}

/* Tests may give their database another name with each seed. An accepted
 * finding must keep its kind. */
static void
mask_database(TryCase *self, TrySymptom *symptom)
{
    const GRegex *random =
        pattern_of("(?<= )(?=([a-zA-Z_-]*\\d){2})[\\w-]{12,}(?=\\.\\w)");
    char **texts[] = {&symptom->kind, &symptom->part, &symptom->what};

    if (g_regex_match(random, symptom->kind, 0, NULL)) {
        TRY_CASE_ADD(self, symptom, was, "%s", symptom->kind);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        g_autofree char *text =
            g_regex_replace_literal(random, *texts[i], -1, 0, "#", 0, NULL);

        if (texts[i] == &symptom->what && !g_str_equal(text, symptom->what)) {
            TRY_CASE_ADD(self, symptom, was, "%s\n%s", symptom->kind,
                         symptom->what);
        }
        *texts[i] = TRY_CASE_TEXT(self, "%s", text);
    }
}

/* Returns true if the harm of @symptom hits only logs and the like. */
static bool
is_side_data(const TryDifferences *found, const TrySymptom *symptom)
{
    const char *harm = NULL;
    bool side = !symptom->destroys && (symptom->proof == TRY_PROOF__UNPROVEN ||
                                       symptom->proof == TRY_PROOF__GUARD);

    for (size_t i = 0; i < found->n_all; i++) {
        if (try_record_has(symptom->tables, symptom->n_tables,
                           found->all[i]->shown.table)) {
            harm = found->all[i]->shown.verdict;
        }
    }
    for (size_t i = 0; harm != NULL && i < found->n_all; i++) {
        side &= found->all[i]->is_side || found->all[i]->harmless ||
                !g_str_equal(found->all[i]->shown.verdict, harm);
    }
    return harm != NULL && side;
}

static void
set_level(const TryRuling *ruling, TrySymptom *symptom)
{
    bool is_bug = symptom->rank >= 0 && !symptom->doubtful &&
                  symptom->proof != TRY_PROOF__UNPROVEN;

    symptom->level = (char *)(is_bug ? "bug" : "suspect");
    if (!is_bug && symptom->rank >= 0 &&
        is_side_data(&ruling->tables, symptom)) {
        symptom->rank = TRY_ROUGH_SIDE_DATA;
    }
}

/* Releases took each slug for a route, so other tables were routine, and a kind
 * could name other tables. Its accepted entry must still match. */
TryRuling
try_rules_judge(Arena *arena, const TryEvidence *evidence)
{
    TryRuling now = try_rules_judge_biased(arena, evidence, (TryBias){0}), was;
    TryEvidence older = *evidence;

    if (now.wants || now.n_symptoms == 0 || *evidence->routine_was == '\0') {
        return now;
    }
    older.routine = evidence->routine_was;
    was = try_rules_judge_biased(arena, &older, (TryBias){0});
    if (was.wants) {
        was.signs = NULL;
        return was;
    }
    for (size_t i = 0; i < now.n_symptoms * was.n_symptoms; i++) {
        TrySymptom *one = now.symptoms[i % now.n_symptoms];
        const TrySymptom *old = was.symptoms[i / now.n_symptoms];

        if (g_str_equal(one->class_, old->class_)) {
            TRY_RECORD_ADD(arena, one, was,
                           try_record_text(arena, "%s\n%s\n%s\n%s", old->kind,
                                           old->what, old->route, old->part));
            for (size_t k = 0; k < old->n_was; k++) {
                TRY_RECORD_ADD(arena, one, was, old->was[k]);
            }
        }
    }
    return now;
}

TryRuling
try_rules_judge_biased(Arena *arena, const TryEvidence *evidence, TryBias bias)
{
    TryCase self = {arena, evidence, .bias = bias};
    TryRuling *ruling = &self.ruling;

    g_assert(evidence->method < G_N_ELEMENTS(judges));
    judges[evidence->method](&self);
    try_excuses_list(&self, &ruling->tables, self.failed);
    for (size_t i = 0; i < ruling->n_symptoms; i++) {
        set_level(ruling, ruling->symptoms[i]);
        if (ruling->symptoms[i]->n_tables > 0) {
            mask_database(&self, ruling->symptoms[i]);
        }
    }
    if (ruling->n_symptoms > 0) {
        g_qsort_with_data(ruling->symptoms, (int)ruling->n_symptoms,
                          sizeof(void *), by_weight, NULL);
    }
    ruling->lasting &=
        ruling->n_symptoms > 0 &&
        (try_record_find(evidence, TRY_EXPERIMENT__LONG, TRY_SIDE__TRIED) ||
         try_record_find(evidence, TRY_EXPERIMENT__TWINS_LONG,
                         TRY_SIDE__TRIED) ||
         try_record_find(evidence, TRY_EXPERIMENT__REST, TRY_SIDE__TRIED));
    ruling->outcome = ruling->n_symptoms > 0  ? ruling->symptoms[0]->level
                      : ruling->error != NULL ? "error"
                      : !self.tried->struck || self.moved ? "missed"
                      : self.failed                       ? "admitted"
                                                          : "survived";
    g_assert(!ruling->wants ||
             !try_record_find(evidence, ruling->experiment, ruling->side));
    return *ruling;
}
