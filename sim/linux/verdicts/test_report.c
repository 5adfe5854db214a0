/* SPDX-License-Identifier: Apache-2.0 */
/* Joins reports, and stores their cases. */
#include "sim/linux/verdicts/test_report.h"

#include <string.h>

#include "sim/util/json_text.h"

static void
clear_case(void *data)
{
    TestCase *one = data;

    g_free(one->name);
    g_free(one->message);
    g_free(one->source);
    g_free(one->reason);
}

TestReport
test_report_make(void)
{
    GArray *cases = g_array_new(FALSE, FALSE, sizeof(TestCase));

    g_array_set_clear_func(cases, clear_case);
    return (TestReport){.cases = cases};
}

void
test_report_clear(TestReport *report)
{
    g_array_unref(report->cases);
    g_free(report->cut);
}

TestCase *
test_report_add(TestReport *report, const char *name, TestOutcome outcome,
                SimTime now)
{
    TestCase one = {.name = g_strdup(name),
                    .outcome = outcome,
                    .earliest = now,
                    .latest = now,
                    .ended = now};

    g_array_append_val(report->cases, one);
    return &g_array_index(report->cases, TestCase, report->cases->len - 1);
}

/* Runners separate the parts of a name differently in their files. This
 * returns only the letters and digits, of all parts or the last one. */
static char *
letters_of(const char *name, bool last_part)
{
    static const char *const separators[] = {"::", " › ", " > "};
    GString *letters = g_string_new(NULL);
    const char *end =
        last_part && g_str_has_suffix(name, ")") ? g_strrstr(name, " (") : NULL;

    for (const char *at = name; *at != '\0' && at != end; at++) {
        for (unsigned i = 0; i < G_N_ELEMENTS(separators); i++) {
            if (last_part && g_str_has_prefix(at, separators[i])) {
                at += strlen(separators[i]) - 1;
                g_string_truncate(letters, 0);
            }
        }
        if (g_ascii_isalnum(*at) || (guchar)*at >= 0x80) {
            g_string_append_c(letters, *at);
        }
    }
    return g_string_free(letters, FALSE);
}

/* @names has the letters of each failed case that is still to be found, and
 * else NULL. Returns the index of the one that was printed as @name, or -1. */
static int
take_twin(GPtrArray *names, const char *name)
{
    g_autofree char *letters = letters_of(name, true);

    for (unsigned i = 0; i < 2 * names->len; i++) {
        unsigned at = i < names->len ? i : i - names->len;
        const char *own = names->pdata[at];

        if (own != NULL && (i == at ? g_str_has_suffix(own, letters)
                                    : strstr(own, letters) != NULL)) {
            g_clear_pointer(&names->pdata[at], g_free);
            return (int)at;
        }
    }
    return -1;
}

void
test_report_join(TestReport *report, const TestReport *printed)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    bool has_failure = false, has_cases = report->cases->len > 0;

    for (unsigned i = 0; i < report->cases->len; i++) {
        const TestCase *one = &g_array_index(report->cases, TestCase, i);
        bool failed = one->outcome == TEST_FAILED;

        g_ptr_array_add(names, failed ? letters_of(one->name, false) : NULL);
        has_failure |= failed;
    }
    for (unsigned i = 0; printed->seen && i < printed->cases->len; i++) {
        TestCase one = g_array_index(printed->cases, TestCase, i);
        int at = one.outcome == TEST_FAILED ? take_twin(names, one.name) : -1;

        if (at >= 0) {
            TestCase *twin = &g_array_index(report->cases, TestCase, at);

            twin->source = g_strdup(one.source);
            if (one.timing == TEST_TIMING_EXACT) {
                twin->timing = one.timing;
                twin->began = one.began;
                twin->ended = one.ended;
            }
        } else if (one.outcome == TEST_FAILED || !has_cases) {
            one.name = g_strdup(one.name);
            one.message = g_strdup(one.message);
            one.source = g_strdup(one.source);
            g_array_append_val(report->cases, one);
        }
    }
    /* A runner that writes a file may print its failures without names. */
    if (report->cut == NULL && !has_failure) {
        report->cut = g_strdup(printed->cut);
    }
    report->unnamed = has_cases ? 0 : printed->unnamed;
    report->counts_passes = has_cases || printed->counts_passes;
    report->seen |= printed->seen;
    report->says_none = printed->says_none;
    report->says_skipped = printed->says_skipped;
    report->says_some = printed->says_some;
}

void
test_report_write(const TestCase *one, NodeId client, GString *out)
{
    static const char *const outcomes[] = {"passed", "failed", "skipped"};
    g_autoptr(JsonBuilder) json = json_builder_begin_object(json_builder_new());
    g_autoptr(JsonNode) root = NULL;
    g_autofree char *line = NULL;

    json_text_number(json, "client", (gint64)client);
    json_text_member(json, "name", one->name);
    json_text_member(json, "outcome",
                     one->tolerated ? "tolerated" : outcomes[one->outcome]);
    json_text_number(json, "begin_ns", (gint64)one->began);
    json_text_number(json, "end_ns", (gint64)one->ended);
    json_text_member(json, "message", one->message);
    if (one->reason != NULL) {
        json_text_member(json, "reason", one->reason);
    }
    if (one->fault != 0) {
        json_text_number(json, "fault", (gint64)one->fault);
    }
    root = json_builder_get_root(json_builder_end_object(json));
    line = json_to_string(root, FALSE);
    g_string_append_c(g_string_append(out, line), '\n');
}
