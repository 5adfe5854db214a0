/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-sweep(5) lists the types. Their names never change. */
#include "sim/seedbed_test/tries/try_limits.h"

#include "sim/linux/util/suite_progress.h"
#include "sim/linux/verdicts/command_checks.h"
#include "sim/scenario/scenario_experiments.h"
#include "sim/seedbed_test/stores/store_client.h"
#include "sim/util/json_text.h"

#define REDIS_PORT 6379
#define UNJUDGED   "no request of the tests was judged, because "
#define HOST(id)   scenario_host_name(runs->scenario, id)

JsonObject *
try_limits_add(JsonArray *limits, const char *type, const char *service,
               const char *format, ...)
{
    JsonObject *one = json_object_new();
    g_autofree char *text = NULL, *valid = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    valid = g_utf8_make_valid(text, -1);
    g_assert(type[0] != '\0' && service != NULL);
    json_object_set_string_member(one, "type", type);
    json_object_set_string_member(one, "service", service);
    json_object_set_string_member(one, "text", valid);
    json_array_add_object_element(limits, one);
    return one;
}

/* Returns the client that reads a service with unread traffic, or NULL. */
static const StoreClient *
client_of(const TryRuns *runs, const ScenarioGroup *group)
{
    g_autoptr(GPtrArray) none = g_ptr_array_new();

    for (size_t i = 0; group != NULL && group->command.text != NULL &&
                       i < G_N_ELEMENTS(store_clients);
         i++) {
        g_autofree char *script =
            store_client_script(&store_clients[i], group, none);

        for (unsigned k = 0; k < runs->unseen->len; k++) {
            const TryUnseen *one = &g_array_index(runs->unseen, TryUnseen, k);

            if (scenario_node_group(runs->scenario, one->service) == group &&
                (script != NULL || one->port == store_clients[i].port)) {
                return &store_clients[i];
            }
        }
    }
    return NULL;
}

static void
add_traffic(JsonArray *limits, const TryRuns *runs, const TryUnseen *one)
{
    const StoreClient *client =
        client_of(runs, scenario_node_group(runs->scenario, one->service));
    const char *caller = HOST(one->caller), *service = HOST(one->service);
    JsonObject *limit =
        one->encrypted ? try_limits_add(limits, "encrypted", service,
                                        "the traffic from %s to %s: it is "
                                        "encrypted; switch TLS off %s",
                                        caller, service,
                                        client != NULL ? client->without_tls
                                                       : "for this test")
        : one->caller > runs->scenario->node_count
            ? try_limits_add(
                  limits, "unread-answers", service,
                  "some answers of %s to %s, so errors in them may be missed",
                  service, caller)
            : try_limits_add(limits, "unknown-protocol", service,
                             "the traffic from %s to %s:%u: its protocol is "
                             "unknown, so some requests may get no fault",
                             caller, service, one->port);

    json_object_set_string_member(limit, "caller", caller);
}

/* The files in a volume do not show what a server keeps in them. */
static void
add_store(JsonArray *limits, JsonObject *unread, const TryRuns *runs,
          const ScenarioGroup *group)
{
    const char *name = HOST(group->first), *type = TRY_LIMITS_UNREAD_STORE;
    const char *why = try_record_unread(runs->seen->state, name);
    bool unknown = false, written = false, calls = false;
    bool settled = group->state_command != NULL ||
                   (group->state_ignore != NULL &&
                    g_strv_contains((const char **)group->state_ignore, "*"));

    for (unsigned i = 0; !settled && i < runs->requests->len; i++) {
        const TryRequest *one = &g_array_index(runs->requests, TryRequest, i);
        bool asked = scenario_node_group(runs->scenario, one->service) == group;

        unknown |= asked && one->is_unknown;
        written |= asked && one->is_http && one->role == READER_COMMITS;
        calls |=
            !asked && scenario_node_group(runs->scenario, one->caller) == group;
    }
    if (why == NULL) {
        type =
            unknown && client_of(runs, group) == NULL ? "unknown-store" : NULL;
        why = "its protocol is unknown; give it a state.command";
    }
    if (type != NULL) {
        try_limits_add(limits, type, name, TRY_LIMITS_STATE_OF, name, why);
        json_object_set_string_member(unread, name, why);
    } else if (written && !calls) {
        try_limits_add(
            limits, "http-store", name, TRY_LIMITS_STATE_OF, name,
            "it is judged only by its requests; a state.command shows more");
    }
}

static void
add_run(JsonArray *limits, const TryRuns *runs)
{
    const CommandOutcome *outcome = command_outcome(&runs->baseline);
    g_auto(GStrv) lines = g_strsplit(outcome->left_out, "\n", -1);
    unsigned skipped = (unsigned)outcome->tests_skipped;

    if (outcome->tests_passed == 0 && runs->baseline.verdict == RUN_PASS) {
        try_limits_add(limits, "unread-results", "",
                       "the results of single tests, so only the exit status "
                       "counts; let the runner print TAP");
    }
    if (runs->requests->len > 0 && runs->seen->outside > 0 &&
        !g_array_index(runs->requests, TryRequest, 0).own) {
        TRY_LIMITS_COUNT(
            limits, "outside-requests", runs->seen->outside,
            "%u statement%s outside requests got no fault: fixtures, "
            "direct calls, or work that a handler does not await",
            runs->seen->outside, runs->seen->outside == 1 ? "" : "s");
    }
    if (skipped > 0) {
        TRY_LIMITS_COUNT(limits, "skipped-tests", skipped, "%u test%s skipped",
                         skipped, skipped == 1 ? " was" : "s were");
    }
    for (unsigned i = 0; i < outcome->trouble_count; i++) {
        const CommandTrouble *one = &outcome->troubles[i];

        try_limits_add(limits,
                       one->started ? "unhealthy" : TRY_LIMITS_NOT_STARTED,
                       HOST(one->node), "%s: %s",
                       one->started ? COMMAND_CHECKS_UNHEALTHY
                                    : COMMAND_CHECKS_NOT_STARTED,
                       one->text);
    }
    if (runs->seen->overlaps > 0) {
        TRY_LIMITS_COUNT(limits, "parallel-tests", runs->seen->overlaps,
                         "%u request%s of the tests overlapped others; if "
                         "tests run in parallel, run them one by one: %s",
                         runs->seen->overlaps,
                         runs->seen->overlaps == 1 ? "" : "s",
                         suite_progress_serial_option());
    }
    for (char **line = lines; *line != NULL; line++) {
        try_limits_add(limits, "left-out", "", "%s", *line);
    }
}

/* seedbed-marks(7) has the notes. */
static void
add_hooks(JsonArray *limits, const TryRuns *runs)
{
    uint64_t passed = command_outcome(&runs->baseline)->tests_passed;
    unsigned lost = (unsigned)MAX(runs->hooked->len,
                                  MAX(runs->passed_plain, passed) - passed);
    g_autoptr(GString) names = g_string_new(NULL);
    bool open = false;

    for (size_t i = 0; i < runs->seen->n_notes; i++) {
        const char *note = runs->seen->notes[i];

        open |= g_str_has_prefix(note, "#transaction ");
        if (g_str_has_prefix(note, "#aside ")) {
            try_limits_add(
                limits, "hook-aside", "",
                "a hook has stepped aside, so requests may be missed:%.200s",
                strchr(note, ' '));
        } else if (g_str_equal(note, "#store sqlite")) {
            try_limits_add(limits, "sqlite", "",
                           "the tests use SQLite, which gets no "
                           "faults; " TRY_LIMITS_USE_SERVICES);
        }
    }
    if (open) {
        try_limits_add(limits, "open-transaction", "",
                       "requests inside an open transaction of a test were not "
                       "judged; let such tests commit");
    }
    if (runs->unhooked) {
        try_limits_add(
            limits, "hook-aside", "",
            "all hooks have stepped aside, because the suite fails with them");
    }
    for (unsigned i = 0; i < MIN(runs->hooked->len, 5); i++) {
        g_string_append_printf(
            names, "%s %s", i > 0 ? "," : ":",
            g_array_index(runs->hooked, RunViolation, i).name);
    }
    if (lost > 0) {
        TRY_LIMITS_COUNT(limits, "hook-tests", lost,
                         "left out %u test%s only with Seedbed's hooks%s%s",
                         lost, lost == 1 ? " that fails" : "s that fail",
                         names->str,
                         lost > MIN(runs->hooked->len, 5) ? ", and more" : "");
    }
}

/* In any language, this shows tests that replace only one of the stores. */
static void
add_unused(JsonArray *limits, const TryRuns *runs, const ScenarioGroup *group)
{
    g_autoptr(GPtrArray) none = g_ptr_array_new();
    bool unused = runs->requests->len > 0 && group->command.text != NULL &&
                  client_of(runs, group) == NULL;
    bool stores = false;

    for (unsigned i = 0; i < runs->requests->len; i++) {
        const TryRequest *one = &g_array_index(runs->requests, TryRequest, i);

        unused &= scenario_node_group(runs->scenario, one->service) != group;
        stores |= !one->is_http;
    }
    for (size_t i = 0; unused && i < G_N_ELEMENTS(store_clients); i++) {
        g_autofree char *script =
            store_client_script(&store_clients[i], group, none);

        if (script != NULL) {
            try_limits_add(limits, "unused-store", HOST(group->first),
                           "%s got no request to try%s", HOST(group->first),
                           stores && store_clients[i].port == REDIS_PORT
                               ? ""
                               : "; if the tests use SQLite or "
                                 "mocks, " TRY_LIMITS_USE_SERVICES);
        }
    }
}

static void
add_experiments(JsonBuilder *json, JsonArray *limits, const TryRuns *runs)
{
    g_autoptr(GString) off = g_string_new(NULL);
    unsigned planned[SCENARIO_EXPERIMENTS] = {0};
    bool writes = false;

    for (unsigned i = 0; i < runs->tries->len; i++) {
        const TryFault *fault = g_array_index(runs->tries, Try, i).fault;

        g_assert(scenario_experiments_of(fault->name) == fault->method);
        planned[fault->method]++;
    }
    json_builder_begin_object(
        json_builder_set_member_name(json, "experiments"));
    for (unsigned i = 0; i < SCENARIO_EXPERIMENTS; i++) {
        const char *name = scenario_experiments_names[i];
        const char *setting = scenario_experiments_setting(runs->scenario, i);

        json_builder_begin_object(json_builder_set_member_name(json, name));
        json_text_member(json, "setting", setting);
        json_text_number(json, "planned", planned[i]);
        json_builder_end_object(json);
        if (g_str_equal(setting, "off")) {
            g_string_append_printf(off, ", %s", name);
        }
    }
    json_builder_end_object(json);
    for (unsigned i = 0; i < runs->requests->len; i++) {
        writes |=
            g_array_index(runs->requests, TryRequest, i).role == READER_COMMITS;
    }
    if (writes && planned[TRY_METHOD__TWINS] == 0 &&
        !strstr(off->str, "twins")) {
        try_limits_add(limits, "no-race", "",
                       "no race was tried: the tests wait for no writing "
                       "request that Seedbed can send twice");
    }
    if (off->len > 0) {
        try_limits_add(limits, "experiments-off", "",
                       "the key `experiments` switches off%s", off->str + 1);
    }
}

/* Returns "" if a request of the tests can be judged, or if they made none. */
static const char *
why_unjudged(const TryRuns *runs)
{
    bool served = false, open = false;

    for (unsigned i = 0; i < runs->requests->len; i++) {
        const TryRequest *one = &g_array_index(runs->requests, TryRequest, i);

        if (one->test_request[0] != '\0' && one->role != READER_PREPARES) {
            return "";
        }
        served |= one->own && one->served;
    }
    for (size_t i = 0; i < runs->seen->n_notes; i++) {
        open |= g_str_has_prefix(runs->seen->notes[i], "#transaction ");
    }
    /* Parallel tests may only seem to share a transaction. */
    return runs->seen->overlaps > 0 ? UNJUDGED
               "they overlapped; run the tests one by one"
           : open ? UNJUDGED
               "they ran inside open transactions; let the tests commit"
           : served ? UNJUDGED
               "their answers came before their work; let the handlers await it"
           : runs->unhooked && runs->requests->len > 0 ? UNJUDGED
               "the suite fails with hooks; mark its requests, see "
               "seedbed-marks(7)"
                                                       : "";
}

void
try_limits_write(JsonBuilder *json, const TryRuns *runs)
{
    g_autoptr(JsonArray) limits = json_array_new();
    g_autoptr(JsonObject) unread = json_object_new();
    const char *restless = "it changes all the time";

    json_text_member(json, "unjudged", why_unjudged(runs));
    add_experiments(json, limits, runs);
    add_run(limits, runs);
    add_hooks(limits, runs);
    for (unsigned i = 0; i < runs->unseen->len; i++) {
        add_traffic(limits, runs, &g_array_index(runs->unseen, TryUnseen, i));
    }
    for (unsigned i = 0; i < runs->scenario->group_count; i++) {
        add_store(limits, unread, runs, &runs->scenario->groups[i]);
        add_unused(limits, runs, &runs->scenario->groups[i]);
    }
    for (size_t i = 0; i < runs->seen->n_restless; i++) {
        const char *name = runs->seen->restless[i];

        json_object_set_string_member(try_limits_add(limits, "restless-table",
                                                     "", TRY_LIMITS_STATE_OF,
                                                     name, restless),
                                      "table", name);
        json_object_set_string_member(unread, name, restless);
    }
    json_builder_add_value(json_builder_set_member_name(json, "limits"),
                           json_node_init_array(json_node_alloc(), limits));
    json_builder_add_value(json_builder_set_member_name(json, "unread"),
                           json_node_init_object(json_node_alloc(), unread));
}
