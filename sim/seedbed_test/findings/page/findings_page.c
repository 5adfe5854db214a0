/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the verdict, the list of findings, and each finding in full. */
#include "sim/seedbed_test/findings/page/findings_page.h"

#include <string.h>

#include "sim/linux/requests/reader.h"
#include "sim/report/report.h"
#include "sim/report/report_assets.h"
#include "sim/seedbed_test/findings/page/findings_overview.h"
#include "sim/seedbed_test/findings/page/sequence.h"
#include "sim/seedbed_test/tries/run/try_lines.h"
#include "sim/seedbed_test/tries/tries.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/database/results_symptoms.h"
#include "sim/util/html.h"
#include "sim/util/shell_word.h"
#include "sim/util/whole_file.h"

#define FOLDED_ROWS 5000u /* of all diagrams on a page */
#define STYLE       "<style>" REPORT_ASSETS_FINDINGS "</style>\n"
/* The arguments for "%u word%s". */
#define COUNT(number) (unsigned)(number), (number) == 1 ? "" : "s"

static JsonNode *
item(JsonNode *object, const char *name, unsigned index)
{
    return json_read_item(json_read_member(object, name), index);
}

/* Marks the columns of @row that its twin among the @others lacks. The twin is
 * an equal row, or else one with the same first column. Older builds put
 * commas between columns. */
static void
put_columns(GString *out, const char *row, char **others)
{
    const char *gap = strchr(row, '\t') != NULL ? "\t" : ", ";
    g_auto(GStrv) columns = g_strsplit(row, gap, 0), twin = NULL;
    const char *like = g_strv_contains((const char **)others, row) ? row : "";

    for (; *like == '\0' && *others != NULL; others++) {
        like =
            strncmp(*others, row, strlen(columns[0] ?: "") + 1) ? "" : *others;
    }
    twin = g_strsplit(like, gap, 0);
    for (char **at = columns; *at != NULL; at++) {
        bool same = g_strv_contains((const char **)twin, *at);

        html_markup(out, same ? "%s%s" : "<mark>%s</mark>%s", *at,
                    at[1] != NULL ? ", " : "\n");
    }
}

static void
put_rows(GString *out, JsonNode *detail, JsonNode *table, bool with)
{
    g_auto(GStrv) rows =
        json_read_texts(table, with ? "with_rows" : "without_rows");
    g_auto(GStrv) others =
        json_read_texts(table, with ? "without_rows" : "with_rows");

    html_markup(out,
                "<div><p class=\"note\">%s: %u → <b>%u row%s</b></p><pre>%s",
                sequence_caption(detail, with),
                (unsigned)json_read_number(table, "before"),
                COUNT(json_read_number(table, with ? "with" : "without")),
                rows[0] == NULL ? "no change" : "");
    for (char **row = rows; *row != NULL; row++) {
        put_columns(out, *row, others);
    }
    g_string_append(out, "</pre></div>");
}

static void
put_table(GString *out, JsonNode *detail, JsonNode *table)
{
    static const char *const words[][2] = {
        {"done", "changed alike in both runs"},
        {"undone", "not changed"},
        {"other", "changed in another way"},
        {"wrong-value", "has other values"},
        {"left-behind", "keeps a change that the other run lacks"}};
    const char *verdict = json_read_text(table, "verdict");
    g_auto(GStrv) names = json_read_texts(table, "columns");
    g_autofree char *columns = g_strjoinv(", ", names);

    for (unsigned i = 0; i < G_N_ELEMENTS(words); i++) {
        verdict = g_str_equal(verdict, words[i][0]) ? words[i][1] : verdict;
    }
    html_markup(out,
                "<details class=\"rows\"%s><summary>%s: %s%s%s</summary><div "
                "class=\"halves\">",
                sequence_is(table, "verdict", "done") ? "" : " open",
                json_read_text(table, "table"), verdict,
                names[0] != NULL ? ", in " : "", columns);
    put_rows(out, detail, table, false);
    put_rows(out, detail, table, true);
    g_string_append(out, "</div></details>\n");
}

static void
put_lines(GString *out, JsonNode *side, double fault_ns)
{
    JsonNode *line;

    html_markup(
        out, "<details open><summary>Output of the services</summary><pre>%s",
        item(side, "lines", 0) ? "" : "nothing");
    for (unsigned i = 0; (line = item(side, "lines", i)) != NULL; i++) {
        html_markup(out, "<span>%+.3f s %s</span> %s\n",
                    ((double)json_read_number(line, "at_ns") - fault_ns) / 1e9,
                    json_read_text(line, "host"), json_read_text(line, "text"));
    }
    g_string_append(out, "</pre></details>\n");
}

/* Shows the first of the tests' later requests that gets another answer. */
static void
put_later(GString *out, JsonNode *detail, JsonNode *with)
{
    JsonNode *without = json_read_member(detail, "without");

    for (unsigned i = 0; item(with, "later", i) != NULL; i++) {
        JsonNode *pair[] = {item(without, "later", i), item(with, "later", i)};
        const char *name = json_read_text(pair[1], "name");

        if (!sequence_is(pair[0], "name", name) ||
            sequence_is(pair[0], "status", "")) {
            return;
        }
        if (sequence_differ(pair[0], pair[1], "status") ||
            sequence_differ(pair[0], pair[1], "content")) {
            html_markup(out,
                        "<details class=\"later\" open><summary>Later, %s gets "
                        "another answer</summary><div class=\"halves\">",
                        name);
            for (unsigned k = 0; k < 2; k++) {
                html_markup(out, "<pre><span>%s:</span> %s",
                            sequence_caption(detail, k),
                            sequence_is(pair[k], "status", "") ? "none" : "");
                sequence_words(out, pair[k], pair[!k], "status");
                sequence_words(out, pair[k], pair[!k], "content");
                g_string_append(out, "</pre>");
            }
            g_string_append(out, "</div></details>\n");
            return;
        }
    }
}

/* Each frame of the user opens to its source. Those of libraries are folded. */
static void
put_stack(GString *out, JsonNode *detail, const char *stack, const char *place)
{
    JsonNode *frame;

    for (unsigned i = 0, folded = 0; (frame = item(detail, stack, i)); i++) {
        g_auto(GStrv) lines =
            g_strsplit(json_read_text(frame, "text"), "\n", 0);
        unsigned line = (unsigned)json_read_number(frame, "line");
        unsigned at = (unsigned)json_read_number(frame, "first_line");
        bool own = json_read_number(frame, "own");
        JsonNode *next = item(detail, stack, i + 1);

        if (i == 0) {
            html_markup(out,
                        "<div class=\"stack\"><p class=\"note\">The stack at "
                        "%s, innermost call first:</p>",
                        place);
        }
        g_string_append(
            out,
            json_read_number(frame, "is_source") ? "<details open><summary>"
            : own                                ? "<details><summary>"
            : folded++ > 0
                ? ""
                : "<details class=\"note\"><summary>libraries</summary><pre>");
        html_markup(out, own ? "%s:%u <i>%s</i></summary><pre>" : "%s:%u %s\n",
                    json_read_text(frame, json_read_member(frame, "path")
                                              ? "path"
                                              : "file"),
                    line, json_read_text(frame, "function"));
        for (char **text = lines; *text && (**text || text[1]); text++, at++) {
            html_markup(out,
                        at == line ? "<mark>%4u  %s</mark>\n"
                                   : "<span>%4u</span>  %s\n",
                        at, *text);
        }
        if (own || next == NULL || json_read_number(next, "own")) {
            html_markup(
                out, next ? "%s</pre></details>" : "%s</pre></details></div>\n",
                own && !*lines ? "The source was not found." : "");
            folded = 0;
        }
    }
}

static void
put_detail(GString *out, JsonNode *detail, unsigned folded_max)
{
    const char *fault = json_read_text(detail, "fault");
    JsonNode *with = json_read_member(detail, "with"), *one;
    g_autoptr(GString) rest = g_string_new(NULL);

    html_markup(
        out,
        "<p class=\"note\">The try <b>%s</b>: %s<br>Click a fold or a cut "
        "text to open it. Routine means logins, set-up and idle polling.</p>\n",
        fault, findings_overview_fault(fault));
    sequence_draw(out, detail, folded_max);
    put_later(out, detail, with);
    for (unsigned i = 0; (one = item(detail, "tables", i)) != NULL; i++) {
        bool matters =
            !word_list_has(json_read_text(one, "verdict"), "done undone") ||
            strstr(json_read_text(detail, "what"),
                   json_read_text(one, "table"));

        put_table(matters ? out : rest, detail, one);
    }
    g_string_append_printf(
        out,
        rest->len == 0
            ? "%s"
            : "<details><summary>Other tables</summary>%s</details>\n",
        rest->str);
    put_lines(out, with, (double)json_read_number(detail, "at_ns"));
}

static void
put_badge(GString *out, const Finding *one)
{
    html_markup(out, "<span class=\"verdict %s\">%s</span>",
                one->known != NULL || one->rank < 0
                    ? "known"
                    : findings_outcomes[one->level],
                one->known != NULL ? "KNOWN" : findings_badge(one));
}

/* Leaves the section open. The finding is one of @count; @number may be 0. */
static void
begin_finding(GString *out, const Finding *one, unsigned number, unsigned count)
{
    g_auto(GStrv) notes = findings_notes(one);
    g_autofree char *headline = findings_headline(one);
    g_autofree char *cause = findings_cause(one);
    JsonNode *test;

    html_markup(out, "<section class=\"finding long\" id=\"f%u\"><h2>%.0u ",
                number, number);
    put_badge(out, one);
    html_markup(out, "%s</h2><p>%s</p>\n", headline, cause);
    for (char **note = notes; *note != NULL; note++) {
        html_markup(out, "<p>%s</p>\n", *note);
    }
    if (one->unrepeated[0] != '\0') {
        html_markup(out, "<p class=\"warning\">%s</p>\n", one->unrepeated);
    }
    if (one->known != NULL) {
        html_markup(out, "<p>Accepted: %s</p>\n", one->known->reason);
    }
    if (*findings_cure(one) != '\0') {
        html_markup(out, "<p><b>Usual cure:</b> %s</p>\n", findings_cure(one));
    }
    for (unsigned i = 0; (test = item(one->detail, "tests", i)); i++) {
        html_markup(out,
                    "<details%s><summary>Test failed: "
                    "%s</summary><pre>%s</pre></details>\n",
                    i == 0 ? " open" : "", json_read_text(test, "name"),
                    json_read_text(test, "message"));
    }
    put_stack(out, one->detail, "other_stack", "the read that both pass");
    put_stack(out, one->detail, "stack",
              json_read_member(one->detail, "write") ? "the write"
                                                     : "this statement");
    if (json_read_member(one->detail, "with") != NULL) {
        put_detail(out, one->detail, FOLDED_ROWS / count);
    }
}

static void
end_finding(GString *out, const Finding *one)
{
    static const char *const verbs[] = {"replay", "retest"};

    for (unsigned i = 0; one->path != NULL && i < G_N_ELEMENTS(verbs); i++) {
        g_autofree char *command = shell_word_command(verbs[i], one->path);

        html_markup(out, "<div class=\"command\"><code>%s</code></div>\n",
                    command);
    }
    if (one->entries != NULL && one->entries->len > 0 && one->known == NULL) {
        html_markup(out,
                    "<details><summary>To accept only this, add it to "
                    "your " KNOWN_FAILURES_FILE
                    "</summary><pre>%s</pre></details>\n",
                    one->entries->str);
    }
    html_markup(out,
                "<p class=\"note\">Kind: <code>%s</code>%s</p></section>\n",
                one->kind,
                one->path == NULL ? ". It has no run folder."
                : json_read_number(one->detail, "cut_ns") != 0
                    ? ". Its stored run is cut short, and may pass."
                    : "");
}

static bool
put_places(GString *out, const Finding *one, Results *results, GError **error)
{
    sqlite3_stmt *row = results_prepare(
        results,
        RESULTS_SYMPTOMS
        "SELECT test_request, caller, requests.service, statement,"
        "  replace(group_concat(DISTINCT fault), ',', ', ')"
        "  FROM try_symptoms JOIN requests USING(request) WHERE kind IN"
        "  (SELECT other.kind FROM kinds JOIN kinds AS other USING(finding)"
        "    WHERE kinds.kind = ?) AND (entry = 0 OR ?)"
        "  GROUP BY request ORDER BY request",
        error);

    html_markup(out,
                "<details class=\"places\"><summary>All %u tries of this "
                "finding</summary><ul>",
                (unsigned)one->tries);
    sqlite3_bind_text(row, 1, one->kind, -1, SQLITE_STATIC);
    sqlite3_bind_int(row, 2, one->known != NULL);
    while (row != NULL && sqlite3_step(row) == SQLITE_ROW) {
        html_markup(out, "<li><b>%s</b> %s → %s <code>%s</code> (%s)\n",
                    results_column(row, 0), results_column(row, 1),
                    results_column(row, 2), results_column(row, 3),
                    results_column(row, 4));
    }
    g_string_append(out, "</ul></details>\n");
    return results_end(results, row, error);
}

static void
put_head(GString *out, const Findings *findings)
{
    static const char *const badges[][2] = {{"pass", "✓ PASS"},
                                            {"violated", "✗ VIOLATED"},
                                            {"unknown", "? UNKNOWN"}};
    JsonNode *limit;
    g_autofree char *coverage = findings_coverage(findings);
    g_autofree char *counts = findings_counts(findings);
    g_autofree char *title = g_strdup_printf(
        "%s: %s",
        report_name(findings->sweep->scenario,
                    conditions_value(findings->sweep->conditions, "title")),
        counts);

    g_assert((unsigned)findings->verdict < G_N_ELEMENTS(badges));
    report_begin_static(out, title);
    g_string_append(out, STYLE "</head>\n<body>\n");
    html_markup(out,
                "<header><p class=\"kicker\">%s</p><h1>%s</h1>\n<p><span "
                "class=\"verdict %s\">%s</span>",
                findings->part->options.command, title,
                badges[findings->verdict][0], badges[findings->verdict][1]);
    html_markup(
        out,
        "%s</p><p class=\"note\">Tried <a href=\"#overview\">%u fault%s at %u "
        "of %u statement%s</a>, and %u seed%s with random faults. Tries:",
        coverage, COUNT(findings->struck), (unsigned)findings->reached,
        COUNT(findings->requests->len),
        COUNT(sweep_summary_runs(findings->sweep)));
    for (unsigned i = 0; i < SCENARIO_EXPERIMENTS; i++) {
        const FindingsExperiment *one = &findings->experiments[i];

        html_markup(out,
                    one->struck < one->planned ? " %s %u of %u," : " %s %u,",
                    scenario_experiments_names[i], (unsigned)one->struck,
                    (unsigned)one->planned);
    }
    html_markup(out, " and %u left.</p></header>\n", (unsigned)findings->left);
    if (findings->unknown != NULL) {
        html_markup(out, "<p class=\"warning\">%s: %s</p>\n",
                    findings->verdict == RUN_UNKNOWN ? "Unknown" : "Partial",
                    findings->unknown);
    }
    if (findings->error != NULL) {
        html_markup(out,
                    "<p class=\"warning\">%u of the tries could not be judged: "
                    "%s</p>\n",
                    (unsigned)findings->outcomes[FINDINGS_ERROR],
                    findings->error);
    }
    for (unsigned i = 0; (limit = json_read_item(findings->limits, i)); i++) {
        g_string_append(out, i == 0 ? "<p class=\"warning\">" : "<br>");
        html_markup(out, "<b>%s:</b> %s\n", findings_limit_label(limit),
                    json_read_text(limit, "text"));
    }
}

bool
findings_page_write_to(const char *path, const Findings *findings,
                       GError **error)
{
    const Finding *all = (const void *)findings->all->data;
    Results *results = merge_part_open(findings->part, error);
    g_autoptr(GString) out = g_string_new(NULL);
    bool good = results != NULL;

    put_head(out, findings);
    g_string_append(out, "<ol id=\"findings\">");
    for (unsigned i = 0; i < findings->all->len; i++) {
        g_autofree char *headline = findings_headline(&all[i]);
        g_autofree char *cause = findings_cause(&all[i]);
        g_autofree char *brief = findings_brief(cause);

        g_string_append(out, "<li>");
        put_badge(out, &all[i]);
        html_markup(
            out,
            "<a href=\"#f%u\">%s</a><p class=\"note\">%s; seen %u time%s</p>\n",
            i + 1, headline, brief, COUNT(all[i].tries + all[i].seeds));
    }
    g_string_append(out, "</ol>\n");
    for (unsigned i = 0; good && i < findings->all->len; i++) {
        begin_finding(out, &all[i], i + 1, findings->all->len);
        good = all[i].random || all[i].tries < 2 ||
               put_places(out, &all[i], results, error);
        if (all[i].detail == NULL && all[i].folder != NULL) {
            html_markup(out,
                        "<p><a href=\"%s/" REPORT_FILE
                        "\">The page about this run</a></p>\n",
                        all[i].folder);
        }
        end_finding(out, &all[i]);
    }
    good = good && findings_overview(out, findings, results, error);
    results_close(results);
    g_string_append(out, "</body>\n</html>\n");
    return good && whole_file_write(path, out->str, out->len, error);
}

bool
findings_page_write(const char *folder, const Findings *findings,
                    GError **error)
{
    g_autofree char *path = g_build_filename(folder, REPORT_FILE, NULL);

    for (unsigned i = 0; i < findings->all->len; i++) {
        findings_page_complete(g_array_index(findings->all, Finding, i).path);
    }
    return findings_page_write_to(path, findings, error);
}

void
findings_page_complete(const char *folder)
{
    g_autofree char *path = g_build_filename(folder, REPORT_FILE, NULL);
    g_autofree char *finding = g_file_test(path, G_FILE_TEST_EXISTS)
                                   ? findings_page_of_run(folder)
                                   : NULL;

    if (finding != NULL) {
        g_autofree char *replay = shell_word_replay_anywhere(folder);

        (void)report_write_warned(folder, replay, (const char *const[]){NULL},
                                  finding, NULL);
    }
}

char *
findings_page_of_run(const char *folder)
{
    g_autofree char *path = g_build_filename(folder, TRIES_FINDING_FILE, NULL);
    g_autofree char *text = NULL;
    g_autoptr(JsonNode) detail = g_file_get_contents(path, &text, NULL, NULL)
                                     ? try_lines_parse(text)
                                     : NULL;
    Finding one = {sequence_is(detail, "level", "bug") ? FINDINGS_BUG
                                                       : FINDINGS_SUSPECT,
                   json_read_text(detail, "kind"),
                   json_read_text(detail, "what"),
                   json_read_text(detail, "cause"),
                   .rank = json_read_number(detail, "rank"),
                   .path = folder,
                   .detail = detail,
                   .unrepeated = json_read_text(detail, TRIES_UNREPEATED)};
    GString *out;

    if (one.what[0] == '\0') {
        return NULL;
    }
    out = g_string_new(STYLE);
    begin_finding(out, &one, 0, 1);
    end_finding(out, &one);
    return g_string_free(out, FALSE);
}
