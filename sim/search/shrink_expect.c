/* SPDX-License-Identifier: Apache-2.0 */
/* Knows which check belongs to which key of `expect`. */
#include "sim/search/shrink_expect.h"

#include <string.h>

#include "sim/search/trials.h"

bool
shrink_expect_at_end(const char *check)
{
    static const char *const checks[] = {
        "elections",     "operations",   "availability",
        "leader-within", "recovery",     "caught-up",
        "criterion",     TRIALS_UNKNOWN, NULL};

    return g_strv_contains(checks, check);
}

bool
shrink_expect_has_deadline(const char *check)
{
    return strcmp(check, "liveness") == 0 || strcmp(check, "unanswered") == 0 ||
           strcmp(check, "view-wrong") == 0;
}

/* Keeps only the line @text, if @criteria has it. */
static void
keep_criterion(ScenarioLines *criteria, const char *text)
{
    unsigned kept = 0;

    if (criteria->lines == NULL ||
        !g_strv_contains((const char *const *)criteria->lines, text)) {
        return;
    }
    for (unsigned i = 0; criteria->lines[i] != NULL; i++) {
        if (strcmp(criteria->lines[i], text) == 0) {
            criteria->lines[kept] = criteria->lines[i];
            criteria->places[kept++] = criteria->places[i];
        } else {
            g_free(criteria->lines[i]);
            g_free(criteria->places[i]);
        }
    }
    criteria->lines[kept] = criteria->places[kept] = NULL;
}

void
shrink_expect_narrow(Expect *expect, const RunFolder *folder, bool loosely)
{
    const struct {
        const char *check;
        uint64_t *bound, none;
    } keys[] = {
        {"elections", &expect->elections_min, 0},
        {"elections", &expect->elections_max, UINT64_MAX},
        {"operations", &expect->operations_min, 0},
        {"availability", &expect->availability_ppb_min, 0},
        {"leader-within", &expect->leader_within, 0},
        {"recovery", &expect->recovery_within, 0},
        {"caught-up", &expect->caught_up_within, 0},
        {"unanswered", &expect->answer_within, 0},
        {"view-wrong", &expect->views_within, 0},
        {"drained", &expect->drained_within, 0},
        /* `lasting` needs this time, and also changes other checks. */
        {"liveness", &expect->liveness_within,
         expect->liveness_lasting ? expect->liveness_within : 0},
    };
    const char *colon = strstr(folder->signature, ": ");

    if (folder->verdict == RUN_UNKNOWN) {
        return; /* any of them may be the reason */
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(keys); i++) {
        if (strcmp(keys[i].check, folder->check) != 0) {
            *keys[i].bound = keys[i].none;
        }
    }
    /* The small run ends with the failure, so it may not reach other parts. */
    g_strfreev(expect->may_idle);
    expect->may_idle = g_strsplit(
        "nodes clients faults network expect duration end_when mutation", " ",
        -1);
    if (expect->liveness_within == 0) {
        /* The core may name nodes that a smaller run does not have. */
        g_free(expect->liveness_core);
        expect->liveness_core = g_strdup("majority");
    }
    if (strcmp(folder->check, "criterion") != 0) {
        g_clear_pointer(&expect->criteria.lines, g_strfreev);
        g_clear_pointer(&expect->criteria.places, g_strfreev);
    } else if (!loosely && colon != NULL) {
        keep_criterion(&expect->criteria, colon + 2);
    }
    /* These two are on by default, so only `false` needs a key. */
    expect->safety_asked = !expect->safety;
    if (strcmp(folder->check, "linearizability") != 0 &&
        strcmp(folder->check, "anomaly") != 0) {
        expect->linearizable_asked = !expect->linearizable;
    }
}
