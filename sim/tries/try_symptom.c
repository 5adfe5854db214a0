/* SPDX-License-Identifier: Apache-2.0 */
/* Each rule offers a symptom, and the one with the highest rank counts. */
#include "sim/tries/try_symptom.h"

#include <string.h>

#include "sim/protocols/commands/test_wording.h"
#include "sim/tries/try_state.h"
#include "sim/util/json_read.h"

/* So many errors in a row show that a service does not recover. After an
 * outage, each stale connection of a pool may cause one. */
#define ERRORS_MIN        3u
#define ERRORS_MIN_OUTAGE 12u

#define SAY(self, member, ...)                                                 \
    g_snprintf((self)->found.member, sizeof((self)->found.member), __VA_ARGS__)

typedef struct Case {
    const TryRuns *runs;
    const Try *try;
    JsonNode *without, *with;
    JsonNode *answer; /* NULL if the tests did not wait */
    const char *caller, *service, *asked, *status;
    TrySymptom found;
} Case;

/* Returns true if the caller should fill in the texts. */
static bool
offer(Case *self, int rank, TryProof proof)
{
    if (self->found.kind[0] != '\0' && rank <= self->found.rank) {
        return false;
    }
    self->found.rank = rank;
    self->found.proof = proof;
    return true;
}

static void
by_exit(Case *self)
{
    g_auto(GStrv) names = json_read_texts(self->with, "exits");

    for (char **name = names; *name != NULL; name++) {
        const char *how =
            json_read_text(json_read_member(self->with, "exits"), *name);
        bool stays = strcmp(how, "stays") == 0;
        bool killed = self->try->fault->kind == FAULT_KILL;

        if (!json_read_member(json_read_member(self->without, "exits"),
                              *name) &&
            offer(self, stays ? 100 : 59,
                  stays ? TRY_PROOF_FAILURE : TRY_PROOF_NONE)) {
            SAY(self, kind, "%s: %s, if %s fails", stays ? "exit" : "restart",
                *name, killed ? self->caller : self->service);
            SAY(self, what, "%s exits, and %s", *name,
                stays ? "stays down" : "is restarted");
        }
    }
}

static void
by_no_return(Case *self, TryDepth depth)
{
    g_autofree char *pair =
        g_strconcat(self->caller, " calls ", self->service, NULL);
    JsonNode *later = json_read_member(self->with, "later"), *one;
    bool retries = self->found.admitted &&
                   strcmp(json_read_text(json_read_item(later, 0), "name"),
                          self->asked) == 0;
    unsigned errors = 0, count = 0;
    unsigned needed = depth == TRY_QUICK ? 1
                      : self->try->fault->kind == FAULT_REQUEST_OUTAGE
                          ? ERRORS_MIN_OUTAGE
                          : ERRORS_MIN;

    if (json_read_number(self->with, "back") ||
        !(retries || json_read_number(self->without, pair))) {
        return;
    }
    for (; (one = json_read_item(later, count)) != NULL; count++) {
        JsonNode *usual =
            json_read_item(json_read_member(self->without, "later"), count);

        errors += json_read_number(one, "trouble") &&
                  !json_read_number(usual, "trouble");
    }
    if (errors >= needed ? offer(self, 95, TRY_PROOF_FAILURE)
        : errors > 0
            ? errors == count && needed == ERRORS_MIN &&
                  offer(self, 55, TRY_PROOF_NONE)
            : !self->found.admitted &&
                  self->try->request->test_request[0] == '\0' &&
                  json_read_item(json_read_member(self->without, "later"),
                                 count) == NULL &&
                  offer(self, 70, TRY_PROOF_SILENT)) {
        SAY(self, kind, "no-recovery: %s, if %s fails", self->caller,
            self->service);
        SAY(self, what, "%s never reaches %s again", self->caller,
            self->service);
    }
}

/* Returns true if the status is wrong. Then any state is right. */
static bool
by_answer(Case *self)
{
    const TryAnswer *wanted = &self->try->moment->answer;
    const char *front =
        exchange_log_host(self->runs->scenario,
                          (NodeId)json_read_number(self->answer, "service"));
    bool names_cause =
        test_wording_read(json_read_text(self->answer, "content")).wrapped;

    if (json_read_number(self->answer, "waits") &&
        offer(self, 62, TRY_PROOF_NONE)) {
        SAY(self, kind, "no-answer: %s, if %s fails", front, self->service);
        SAY(self, what, "%s is never answered", self->asked);
    }
    if (self->found.admitted) {
        return false;
    }
    if (strcmp(self->status, wanted->status) == 0) {
        if ((uint64_t)json_read_number(self->answer, "shape") !=
                wanted->shape >> 1 &&
            offer(self, 0, TRY_PROOF_SILENT)) {
            SAY(self, kind, "wrong-content: %s", self->asked);
            SAY(self, what, "%s answers %s with other content", self->asked,
                self->status);
        }
        return false;
    }
    if (offer(self, names_cause ? 50 : 80,
              names_cause ? TRY_PROOF_NONE : TRY_PROOF_ANSWER)) {
        SAY(self, kind, "wrong-status: %s answers %s, if %s fails", front,
            self->status, self->service);
        SAY(self, what, "%s answers %s instead of %s", self->asked,
            self->status, wanted->status);
    }
    return true;
}

/* An effect in the background that comes twice may also come late. So a test
 * that then fails proves nothing. After a lost answer, a half-done request is
 * harder to avoid. */
static void
by_state(Case *self, const TryDifference *difference)
{
    const TryMoment *moment = self->try->moment;
    bool half = strcmp(difference->verdict, "half-done") == 0;
    bool waited = moment->asked == moment->from;
    bool provable = !self->found.admitted &&
                    ((waited && self->try->request->test_request[0] != '\0') ||
                     strcmp(difference->verdict, "lost") == 0);

    if ((half && !(moment->alone && waited &&
                   json_read_number(self->with, "committed"))) ||
        !offer(self,
               difference->rank - (half && self->try->fault->after ? 10 : 0),
               provable ? TRY_PROOF_SILENT : TRY_PROOF_NONE)) {
        return;
    }
    SAY(self, kind, "%s: %s", difference->verdict,
        difference->tables[0] != '\0' ? difference->tables : moment->cause);
    if (!waited) {
        SAY(self, what, "after %s, %s",
            moment->cause[0] != '\0' ? moment->cause : "the start",
            difference->words);
    } else if (self->found.admitted) {
        SAY(self, what, "%s fails, and %s", self->asked, difference->words);
    } else {
        SAY(self, what, "%s answers %s, but %s", self->asked, self->status,
            difference->words);
    }
}

/* This finds state that cannot be read, and wrong values. A server may close an
 * idle connection while the tests are held. Then only their verdict tells. */
static void
by_later_answer(Case *self, TryDepth depth)
{
    for (unsigned i = 0; !self->found.admitted; i++) {
        JsonNode *wanted =
            json_read_item(json_read_member(self->without, "later"), i);
        JsonNode *got =
            json_read_item(json_read_member(self->with, "later"), i);
        const char *name = json_read_text(got, "name");

        if (depth != TRY_QUICK && got != NULL &&
            json_read_number(wanted, "trouble") && self->answer != NULL &&
            self->try->request->test_request[0] != '\0' &&
            offer(self, 0, TRY_PROOF_SILENT)) {
            self->found.guessed = true;
            SAY(self, kind, "wrong-later: %s", self->try->moment->cause);
            SAY(self, what, "%s answers %s, but a test then fails", self->asked,
                self->status);
        }
        if (got == NULL || strcmp(name, json_read_text(wanted, "name")) != 0 ||
            json_read_number(wanted, "trouble") ||
            json_read_number(got, "trouble")) {
            return;
        }
        if ((json_read_number(wanted, "shape") !=
                 json_read_number(got, "shape") ||
             strcmp(json_read_text(wanted, "status"),
                    json_read_text(got, "status")) != 0) &&
            offer(self, 0, TRY_PROOF_SILENT)) {
            SAY(self, kind, "wrong-later: %s", self->try->moment->cause);
            SAY(self, what, "after %s, the answer to %s differs",
                self->try->moment->cause, name);
        }
    }
}

/* An API may also report an error with the usual status, as GraphQL does. */
static bool
is_admitted(const Case *self)
{
    const TryAnswer *wanted = &self->try->moment->answer;

    return json_read_number(self->answer, "trouble") ||
           json_read_number(self->with, "others_failed") ||
           (json_read_number(self->answer, "unread") &&
            (uint64_t)json_read_number(self->answer, "shape") !=
                wanted->shape >> 1) ||
           (((unsigned)json_read_number(self->answer, "regrets") &
             ~wanted->regrets) != 0 &&
            strcmp(self->status, wanted->status) == 0);
}

TrySymptom
try_symptom_find(const TryRuns *runs, const Try *try, TryDepth depth,
                 JsonNode *before, JsonNode *without, JsonNode *with)
{
    JsonNode *answer = json_read_member(with, "answer");
    Case self = {runs,
                 try,
                 without,
                 with,
                 answer,
                 exchange_log_host(runs->scenario, try->request->caller),
                 exchange_log_host(runs->scenario, try->request->service),
                 json_read_text(answer, "name"),
                 .status = json_read_text(answer, "status")};
    TryStates states = {
        json_read_member(before, "state"), json_read_member(without, "state"),
        json_read_member(with, "state"), runs->restless, runs->routine};
    TryDifference difference;

    g_assert(states.before != NULL && states.without != NULL &&
             states.with != NULL);
    self.found.admitted = is_admitted(&self);
    difference = try_state_compare(&states, self.found.admitted);
    self.found.tables = difference.details;
    by_exit(&self);
    by_no_return(&self, depth);
    if (!(answer != NULL && by_answer(&self)) && difference.verdict != NULL) {
        by_state(&self, &difference);
    }
    by_later_answer(&self, depth);
    return self.found;
}
