/* SPDX-License-Identifier: Apache-2.0 */
/* The steps of a try, and its finding. */
#include "sim/tries/try_judge.h"

#include <inttypes.h>
#include <string.h>

#include "sim/protocols/commands/test_wording.h"
#include "sim/run/signature.h"
#include "sim/tries/try_symptom.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"
#include "sim/util/real_clock.h"

/* A test may run out of time because of an answer that comes this much
 * later. */
#define SLOW (500 * SIM_MS)
/* The application has passed the error of its driver on to the test. */
#define PASSED_ON                                                              \
    "(?i)connect|socket|internal "                                             \
    "server|(Operational|Interface|Database|SQL|PDO|Mongo|Redis)\\w*(Error|"   \
    "Exception)"

typedef struct Trial {
    TryRuns *runs;
    const Try *try;
    JsonNode *without, *with;
    TrySymptom symptom;
    SimTime duration;
    GPtrArray *failures; /* of RunViolation; NULL until the tests have run on */
    char memo[1024];     /* the key in the memory, or "" */
    bool remembered;
    GError *error;
} Trial;

static void
forget_looks(Trial *self)
{
    g_clear_pointer(&self->without, json_node_unref);
    g_clear_pointer(&self->with, json_node_unref);
    g_clear_pointer(&self->symptom.tables, json_node_unref);
}

/* Returns true and sets the error if a look lacks a store that the baseline
 * has. */
static bool
is_blind(Trial *self, JsonNode *before)
{
    JsonNode *looks[] = {self->with, self->without, before};
    JsonNode *usual =
        json_read_member(json_read_member(self->runs->seen, "state"), "unread");

    for (unsigned i = 0; i < G_N_ELEMENTS(looks); i++) {
        JsonNode *state = json_read_member(looks[i], "state");
        g_auto(GStrv) names = json_read_texts(state, "unread");

        for (char **name = names; *name != NULL; name++) {
            if (json_read_member(usual, *name) == NULL) {
                g_set_error(
                    &self->error, RUN_ERROR, 0,
                    "the state of %s could not be read: %s", *name,
                    json_read_text(json_read_member(state, "unread"), *name));
                return true;
            }
        }
    }
    return false;
}

/* Returns an outcome, or NULL if there is a symptom or a doubt. The state
 * before must be exact only if it is a right result. */
static const char *
look(Trial *self, TryDepth depth)
{
    const TryMoment *moment = self->try->moment;
    g_autoptr(JsonNode) before = try_runs_without(
        self->runs, self->try,
        self->symptom.admitted || depth == TRY_THOROUGH ? TRY_PATIENT
                                                        : TRY_QUICK,
        moment->before, &self->error);

    forget_looks(self);
    if (before == NULL ||
        !(self->without = try_runs_without(self->runs, self->try, depth,
                                           moment->after, &self->error)) ||
        !(self->with = try_runs_with(self->runs, self->try, depth,
                                     self->duration, &self->error))) {
        return "error";
    }
    if (!json_read_number(self->with, "struck")) {
        return "missed";
    }
    self->symptom = try_symptom_find(self->runs, self->try, depth, before,
                                     self->without, self->with);
    if (self->symptom.kind[0] == '\0' && is_blind(self, before)) {
        if (depth != TRY_QUICK) {
            return "error";
        }
        g_clear_error(&self->error);
        return NULL;
    }
    return self->symptom.kind[0] != '\0' ? NULL
           : self->symptom.admitted      ? "admitted"
                                         : "survived";
}

static bool
is_new(const RunResult *baseline, const RunViolation *one)
{
    for (unsigned i = 0; i < MIN(baseline->violation_count, RUN_VIOLATIONS_MAX);
         i++) {
        if (strcmp(one->check, baseline->violations[i].check) == 0 &&
            strcmp(one->name, baseline->violations[i].name) == 0) {
            return false;
        }
    }
    return true;
}

/* Lets the tests run to their end. Returns the look, or NULL. */
static JsonNode *
run_on(Trial *self)
{
    JsonNode *seen = try_runs_with(self->runs, self->try, TRY_WHOLE,
                                   self->duration, &self->error);
    RunResult *result = &self->runs->result;

    self->failures = g_ptr_array_new();
    for (unsigned i = 0; i < MIN(result->violation_count, RUN_VIOLATIONS_MAX);
         i++) {
        if (is_new(&self->runs->baseline, &result->violations[i])) {
            g_ptr_array_add(self->failures, &result->violations[i]);
        }
    }
    return seen;
}

static bool
is_proved(const Trial *self, JsonNode *whole)
{
    const RunViolation *first;
    TestWording says;

    if (self->failures->len == 0 || self->symptom.proof == TRY_PROOF_FAILURE) {
        return self->failures->len > 0;
    }
    first = self->failures->pdata[0];
    says = test_wording_read(first->message);
    /* The delay may fail the test, while the lost row is of no interest. */
    if ((says.gave_up || g_str_has_prefix(self->symptom.kind, "lost")) &&
        (SimTime)json_read_number(self->with, "waited") >
            self->try->moment->wait + SLOW) {
        return false;
    }
    return json_read_number(whole, "troubles") <=
               json_read_number(self->runs->seen, "troubles") ||
           (self->symptom.proof == TRY_PROOF_ANSWER && !says.wrapped &&
            !says.status);
}

/* Returns the outcome that the same symptom had before, or NULL. */
static const char *
recall(Trial *self, JsonObject *memory)
{
    const TrySymptom *symptom = &self->symptom;
    JsonNode *answer = json_read_member(self->with, "answer");
    const char *outcome;

    g_snprintf(self->memo, sizeof self->memo, "%s\n%d %u %d %s %" PRId64,
               symptom->kind, symptom->rank, symptom->proof, self->duration > 0,
               symptom->proof == TRY_PROOF_FAILURE ? ""
               : symptom->rank == 0 ? self->try->request->statement
                                    : self->try->moment->cause,
               symptom->proof == TRY_PROOF_SILENT
                   ? json_read_number(answer, "shape")
                   : 0);
    outcome =
        json_object_get_string_member_with_default(memory, self->memo, NULL);
    self->remembered = outcome != NULL;
    return outcome;
}

/* Returns true unless the state is right at once. If it is repaired later, a
 * test may fail only because it waits too briefly. */
static bool
is_late(const Trial *self)
{
    Trial quick = {self->runs, self->try, .duration = self->duration};
    bool late;

    look(&quick, TRY_QUICK);
    late = quick.error != NULL || quick.symptom.rank > 0;
    g_clear_error(&quick.error);
    forget_looks(&quick);
    return late;
}

static const char *
judge_service(Trial *self, bool thorough, JsonObject *memory)
{
    const TrySymptom *symptom = &self->symptom;
    g_autoptr(JsonNode) whole = NULL;

    for (TryDepth depth = thorough ? TRY_THOROUGH : TRY_QUICK;
         depth <= (thorough ? TRY_THOROUGH : TRY_PATIENT); depth++) {
        const char *outcome;

        self->memo[0] = '\0';
        outcome = look(self, depth)
                      ?: !symptom->guessed ? recall(self, memory)
                     : is_late(self)       ? "survived"
                                           : NULL;
        if (outcome != NULL) {
            return outcome;
        }
    }
    self->duration = (SimTime)json_read_number(self->with, "lasted");
    if (symptom->proof == TRY_PROOF_NONE) {
        return "suspect";
    }
    whole = run_on(self);
    return whole == NULL            ? "error"
           : is_proved(self, whole) ? "bug"
           : symptom->rank > 0      ? "suspect"
                                    : "survived";
}

/* With the application in the tests' process, only their messages show whether
 * it has admitted its trouble. */
static const char *
judge_own(Trial *self)
{
    const RunViolation *first;

    self->with = run_on(self);
    if (!json_read_number(self->with, "struck")) {
        return self->with == NULL ? "error" : "missed";
    }
    for (unsigned i = 0; i < self->failures->len; i++) {
        const RunViolation *one = self->failures->pdata[i];
        TestWording says = test_wording_read(one->message);

        if ((strcmp(one->check, PROPERTIES_TEST) != 0 &&
             !test_wording_matches(one->message, "(?i)assert")) ||
            says.connection || says.wrapped || says.status || says.gave_up ||
            test_wording_matches(one->message, PASSED_ON)) {
            return "admitted";
        }
    }
    if (self->failures->len == 0) {
        return self->runs->result.verdict == RUN_UNKNOWN ? "admitted"
                                                         : "survived";
    }
    first = self->failures->pdata[0];
    self->symptom.rank = 40;
    g_snprintf(self->symptom.kind, sizeof self->symptom.kind,
               "hidden-error: %s", first->name);
    g_snprintf(self->symptom.what, sizeof self->symptom.what,
               "%s fails, and not with the error that it met",
               strcmp(first->check, PROPERTIES_TEST) == 0 ? first->name
                                                          : "the test command");
    return "suspect";
}

static void
add_copy(JsonBuilder *json, const char *name, JsonNode *node)
{
    json_builder_add_value(json_builder_set_member_name(json, name),
                           node != NULL ? json_node_copy(node)
                                        : json_read_parse("[]"));
}

static void
add_side(JsonBuilder *json, const char *name, JsonNode *seen)
{
    json_builder_begin_object(json_builder_set_member_name(json, name));
    add_copy(json, "exchanges", json_read_member(seen, "exchanges"));
    add_copy(json, "lines", json_read_member(seen, "lines"));
    add_copy(json, "later", json_read_member(seen, "later"));
    json_builder_end_object(json);
}

static void
add_words(const Trial *self, JsonBuilder *json)
{
    const TryRequest *request = self->try->request;
    const Scenario *scenario = self->runs->scenario;
    g_autofree char *cause = g_strconcat(
        "when ", exchange_log_host(scenario, request->caller), " ",
        self->try->fault->words, ": ",
        exchange_log_host(scenario, request->service), " ", request->statement,
        request->write[0] != '\0' ? " of " : "", request->write, NULL);

    json_text_member(json, "kind", self->symptom.kind);
    json_text_number(json, "rank", self->symptom.rank);
    json_text_member(json, "what", self->symptom.what);
    json_text_member(json, "cause", cause);
}

static void
add_failures(const Trial *self, JsonBuilder *json)
{
    char digest[DIGEST_TEXT_SIZE], signature[SIGNATURE_SIZE] = "";

    json_builder_begin_array(json_builder_set_member_name(json, "tests"));
    for (unsigned i = 0; i < self->failures->len; i++) {
        const RunViolation *one = self->failures->pdata[i];
        bool is_test = strcmp(one->check, PROPERTIES_TEST) == 0;
        const char *text =
            one->message + (is_test && g_str_has_prefix(one->message, one->name)
                                ? strlen(one->name)
                                : 0);

        if (i == 0) {
            signature_of_violation(one, signature);
        }
        json_builder_begin_object(json);
        json_text_member(
            json, "name",
            is_test ? one->name
                    : exchange_log_host(self->runs->scenario, one->node));
        json_text_member(json, "message", text + strspn(text, ": "));
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
    digest_text(self->runs->result.digest, digest);
    json_text_member(json, "digest", digest);
    json_text_member(json, "signature", signature);
}

/* Returns the text of the finding, which the caller owns. */
static char *
detail_of(Trial *self, const char *level)
{
    g_autoptr(JsonBuilder) json = json_builder_begin_object(json_builder_new());
    g_autofree char *plan =
        try_runs_plan(self->runs, self->try, self->duration);
    const TryRequest *request = self->try->request;
    g_autoptr(JsonNode) root = NULL;

    add_words(self, json);
    json_text_member(json, "level", level);
    json_text_member(json, "fault", self->try->fault->name);
    json_text_number(json, "at_ns", (gint64)self->try->moment->at);
    json_text_member(json, "plan", plan);
    if (strcmp(level, "suspect") == 0 && self->without != NULL) {
        json_text_number(json, "cut_ns",
                         json_read_number(self->with, "calm_ns"));
    }
    json_builder_begin_object(json_builder_set_member_name(json, "request"));
    json_text_member(json, "test_request", request->test_request);
    json_text_member(json, "caller",
                     exchange_log_host(self->runs->scenario, request->caller));
    json_text_member(json, "service",
                     exchange_log_host(self->runs->scenario, request->service));
    json_text_member(json, "statement", request->statement);
    json_builder_end_object(json);
    if (self->failures != NULL) {
        add_failures(self, json);
    }
    if (self->without == NULL) {
        self->without =
            try_runs_without(self->runs, self->try, TRY_WHOLE,
                             self->try->moment->at + 100 * SIM_MS, NULL);
    }
    add_side(json, "without", self->without);
    add_side(json, "with", self->with);
    add_copy(json, "tables", self->symptom.tables);
    root = json_builder_get_root(json_builder_end_object(json));
    return json_to_string(root, FALSE);
}

JsonNode *
try_judge_one(TryRuns *runs, const Try *try, bool thorough, JsonObject *memory)
{
    g_autoptr(JsonBuilder) json = json_builder_begin_object(json_builder_new());
    Trial self = {runs, try, .duration = try->fault->duration};
    uint64_t cpu_ns = real_clock_used();
    const char *outcome = try->request->caller > runs->scenario->node_count
                              ? judge_own(&self)
                              : judge_service(&self, thorough, memory);

    json_text_number(json, "request", (gint64)try->request->key);
    json_text_member(json, "fault", try->fault->name);
    json_text_member(json, "outcome", outcome);
    json_text_number(json, "back", json_read_number(self.with, "back"));
    if (self.error != NULL) {
        json_text_member(json, "what", self.error->message);
    } else {
        json_text_member(json, "memo", self.memo);
    }
    if (reader_is_among(outcome, "bug suspect")) {
        g_autofree char *detail =
            self.remembered ? NULL : detail_of(&self, outcome);

        add_words(&self, json);
        json_text_member(json, "detail", detail);
    }
    json_text_number(json, "cpu_ns", (gint64)(real_clock_used() - cpu_ns));
    forget_looks(&self);
    g_clear_pointer(&self.failures, g_ptr_array_unref);
    g_clear_error(&self.error);
    return json_builder_get_root(json_builder_end_object(json));
}

void
try_judge_remember(JsonObject *memory, JsonNode *row)
{
    json_object_set_string_member(memory, json_read_text(row, "memo"),
                                  json_read_text(row, "outcome"));
}
