/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the result of a test as JSON and as JUnit's XML. */
#include "sim/seedbed_test/findings/findings.h"
#include "sim/sweep/summary/sweep_junit_csv.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"

#define NAMED(name) json_builder_set_member_name(json, name)

static void
add_copy(JsonBuilder *json, const char *name, JsonNode *node)
{
    if (node != NULL) {
        json_builder_add_value(NAMED(name), json_node_copy(node));
    }
}

static void
add_finding(JsonBuilder *json, const Finding *one)
{
    g_autofree char *headline = findings_headline(one);
    g_autofree char *cause = findings_cause(one);

    json_builder_begin_object(json);
    json_text_member(json, "level", findings_outcomes[one->level]);
    json_text_member(json, "rough", findings_rough(one->rank));
    json_text_member(json, "kind", one->kind);
    json_text_member(json, "experiment",
                     scenario_experiments_names[one->experiment]);
    json_builder_add_boolean_value(NAMED("fails"), one->fails);
    json_text_member(json, "what", one->what);
    json_text_member(json, "headline", headline);
    add_copy(json, "source", findings_source(one));
    json_text_member(json, "cause", cause);
    json_text_member(json, "cure", findings_cure(one));
    json_text_number(json, "rank", one->rank);
    json_text_number(json, "tries", (gint64)one->tries);
    json_builder_add_boolean_value(NAMED("random"), one->random);
    json_text_member(json, "unrepeated", one->unrepeated);
    json_text_member(json, "folder", one->path);
    json_text_member(json, "known", one->known ? one->known->name : NULL);
    json_text_member(json, "entry", one->entries->str);
    json_text_number(json, "seeds", (gint64)one->seeds);
    json_builder_begin_array(NAMED("kinds"));
    for (unsigned i = 0; i < one->kinds->len; i++) {
        g_autofree char *kind = g_utf8_make_valid(one->kinds->pdata[i], -1);

        json_builder_add_string_value(json, kind);
    }
    json_builder_end_array(json);
    add_copy(json, "notes", json_read_member(one->detail, "notes"));
    add_copy(json, "request", json_read_member(one->detail, "request"));
    add_copy(json, "tests", json_read_member(one->detail, "tests"));
    json_builder_end_object(json);
}

char *
findings_json(const Findings *findings)
{
    g_autofree char *text = sweep_summary_json(findings->sweep);
    g_autoptr(JsonNode) sweep = json_read_parse(text);
    static const char *const shared[] = {
        "scenario", "first_seed",  "verdicts", "without_faults",
        "known",    "interrupted", "wall_ns",  "cpu_ns",
        "out",      "build",       "command",  "merge"};
    JsonBuilder *json = json_builder_begin_object(json_builder_new());

    json_text_member(json, "verdict",
                     results_verdict_text((ResultsVerdict)findings->verdict));
    json_text_member(json, "unknown", findings->unknown);
    json_builder_add_boolean_value(NAMED("strict"), findings->strict);
    json_text_number(json, "bugs", findings->broken ? 1 : findings->bugs);
    json_text_number(json, "suspects", findings->suspects);
    json_text_number(json, "rough_edges", findings->rough);
    json_text_number(json, "requests", findings->requests->len);
    json_text_number(json, "tries", (gint64)findings->tries);
    json_text_number(json, "routes", (gint64)findings->routes);
    json_text_number(json, "routes_surveyed", (gint64)findings->surveyed);
    json_text_number(json, "tries_left", (gint64)findings->left);
    json_builder_add_boolean_value(NAMED("partial"), findings->partial);
    json_text_number(json, "requests_inferred", (gint64)findings->inferred);
    json_text_number(json, "requests_new", (gint64)findings->fresh);
    json_text_member(json, "error", findings->error);
    add_copy(json, "limits", findings->limits);
    add_copy(json, "excused", findings->excused);
    add_copy(json, "baseline", findings->baseline);
    json_builder_begin_object(NAMED("experiments"));
    for (unsigned i = 0; i < SCENARIO_EXPERIMENTS; i++) {
        json_text_number(json, scenario_experiments_names[i],
                         (gint64)findings->experiments[i].struck);
    }
    json_builder_end_object(json);
    json_builder_begin_object(NAMED("outcomes"));
    for (unsigned i = 0; i < FINDINGS_OUTCOME_COUNT; i++) {
        json_text_number(json, findings_outcomes[i],
                         (gint64)findings->outcomes[i]);
    }
    json_builder_end_object(json);
    json_builder_begin_array(NAMED("findings"));
    for (unsigned i = 0; i < findings->all->len; i++) {
        add_finding(json, &g_array_index(findings->all, Finding, i));
    }
    json_builder_end_array(json);
    json_builder_begin_array(NAMED("untried"));
    for (unsigned i = 0; i < findings->requests->len; i++) {
        const FindingsRequest *one =
            &g_array_index(findings->requests, FindingsRequest, i);

        if (one->struck == 0) {
            json_builder_begin_object(json);
            json_text_member(json, "test_request", one->test_request);
            json_text_member(json, "caller", one->caller);
            json_text_member(json, "service", one->service);
            json_text_member(json, "statement", one->statement);
            json_builder_add_boolean_value(NAMED("inferred"), one->inferred);
            json_builder_add_boolean_value(NAMED("new"), one->is_new);
            json_builder_end_object(json);
        }
    }
    json_builder_end_array(json);
    for (unsigned i = 0; i < G_N_ELEMENTS(shared); i++) {
        add_copy(json, shared[i], json_read_member(sweep, shared[i]));
    }
    return json_text(json_builder_end_object(json));
}

/* Adds a case for each request of the tests that has no finding. */
static void
add_requests(GArray *cases, const GArray *requests)
{
    const FindingsRequest *all = (const void *)requests->data;
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);

    for (unsigned i = 0; i < requests->len; i++) {
        const char *name = all[i].test_request;
        SweepCase one = {RESULTS_UNKNOWN, "requests",
                         name[0] != '\0' ? name : "other requests",
                         "no fault struck", ""};
        bool wanted = g_hash_table_add(seen, (char *)name);

        for (unsigned k = i; wanted && k < requests->len; k++) {
            if (g_str_equal(all[k].test_request, name)) {
                wanted = !all[k].has_finding;
                one.verdict = all[k].struck > 0 ? RESULTS_PASS : one.verdict;
            }
        }
        g_array_append_vals(cases, &one, wanted);
    }
}

char *
findings_junit(const Findings *findings)
{
    g_autoptr(GArray) cases = g_array_new(FALSE, FALSE, sizeof(SweepCase));
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    SweepCase whole = {RESULTS_ERROR, "test", "whole test", findings->unknown,
                       findings->unknown};

    g_array_append_vals(cases, &whole, findings->unknown != NULL);
    for (unsigned i = 0; i < findings->all->len; i++) {
        const Finding *one = &g_array_index(findings->all, Finding, i);
        char *headline = findings_headline(one);
        SweepCase own = {one->fails ? RESULTS_VIOLATED : RESULTS_UNKNOWN,
                         one->known ? "known" : findings_outcomes[one->level],
                         one->kind, one->known ? one->known->reason : headline,
                         findings_describe(one)};

        g_ptr_array_add(texts, headline);
        g_ptr_array_add(texts, (char *)own.text);
        g_array_append_val(cases, own);
    }
    for (unsigned i = 0; json_read_item(findings->limits, i) != NULL; i++) {
        JsonNode *one = json_read_item(findings->limits, i);
        char *text = g_strconcat(findings_limit_label(one), ": ",
                                 json_read_text(one, "text"), NULL);
        SweepCase own = {RESULTS_UNKNOWN, "limits", text,
                         json_read_text(one, "type"), ""};

        g_ptr_array_add(texts, text);
        g_array_append_val(cases, own);
    }
    add_requests(cases, findings->requests);
    return sweep_export_cases(findings->sweep, cases);
}
