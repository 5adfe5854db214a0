/* SPDX-License-Identifier: Apache-2.0 */
/* Each request of the tests has a table of its own. Long ones are closed. */
#include "sim/seedbed_test/findings/page/findings_overview.h"

#include "sim/seedbed_test/tries/tries.h"
#include "sim/sweep/database/results_private.h"
#include "sim/util/html.h"
#include "sim/util/json_read.h"

#define OPEN_ROWS 150

/* Each stands for the tries whose names begin with it. */
static const char *const faults[][2] = {
    {"lost-request",
     "The connection is reset before the service gets the request."},
    {"lost-answer",
     "The service acts, but the caller gets a reset instead of the answer."},
    {"closed", "The service acts, but the connection is closed gracefully "
               "before the answer."},
    {"outage", "For a while, the caller's connections to the service are "
               "reset, and new ones are refused."},
    {"503", "The service does not get the request, and the caller gets the "
            "status 503."},
    {"silence",
     "The service acts, but the caller hears nothing for a long time."},
    {"dead-caller",
     "The service acts; then the caller is killed and started again."},
    {"twins", "The test's request is sent twice at once."},
    {"pairs", "Two different requests of the tests come at once."},
    {"throttle", "For a while, the service answers the caller with 429."},
    {"reorder", "An older delivery of a webhook comes after a newer one."},
    {"late", "One message is held, while all else goes on."},
    {"restart-app", "The caller is stopped gracefully and started again."},
    {"restart-store", "The store is stopped gracefully and started again."},
    {"repeat", "The request meets the same fault twelve times."},
    {"again", "The test's request is sent again after its answer."}};

static const char *const signs[FINDINGS_OUTCOME_COUNT][2] = {
    {"✗", "The number leads to the finding."},
    {"?", "It may be a bug; the number leads to the finding."},
    {"✓", "The try did no harm."},
    {"○", "The test got an error, and the state that was read is sound."},
    {"…", "Something looked unusual, and there was no time to confirm it."},
    {"–", "The try did not strike, or the twins did not overlap."},
    {"!", "Seedbed could not judge the try; point at the sign to see why."}};

const char *
findings_overview_fault(const char *fault)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(faults); i++) {
        if (g_str_has_prefix(fault, faults[i][0])) {
            return faults[i][1];
        }
    }
    return "";
}

static void
put_legend(GString *out, const Findings *findings)
{
    g_string_append(
        out, "<section id=\"overview\"><h2>Statements and tries</h2><div "
             "class=\"halves\"><dl class=\"facts\">");
    for (unsigned i = 0; i < G_N_ELEMENTS(faults); i++) {
        html_markup(out, "<dt>%s<dd>%s", faults[i][0], faults[i][1]);
    }
    g_string_append(out, "</dl><dl class=\"facts\">");
    for (unsigned i = 0; i < FINDINGS_OUTCOME_COUNT; i++) {
        html_markup(out, "<dt>%s %s (%u)<dd>%s", signs[i][0],
                    findings_outcomes[i], (unsigned)findings->outcomes[i],
                    signs[i][1]);
    }
    g_string_append(out,
                    "<dt>≈ inferred<dd>Not tried; the requests around it have "
                    "equal results."
                    "<dt>· not tried<dd>The try was not planned for this "
                    "request, or there was no time for it.</dl></div>\n");
}

/* Links to the findings with the kinds in the lines of @text. */
static void
put_links(GString *out, const Findings *findings, const char *text,
          const char *sign)
{
    g_auto(GStrv) kinds = g_strsplit(text, "\n", -1);

    for (unsigned i = 0; i < findings->all->len; i++) {
        const Finding *one = &g_array_index(findings->all, Finding, i);

        for (unsigned k = 0; k < one->kinds->len; k++) {
            if (g_strv_contains((const char **)kinds, one->kinds->pdata[k])) {
                html_markup(out, "%s<a href=\"#f%u\">%s%u</a>",
                            *sign ? "" : " ", i + 1, sign, i + 1);
                sign = "";
                break;
            }
        }
    }
    g_string_append(out, sign);
}

static void
put_cell(GString *out, const Findings *findings, sqlite3_stmt *try)
{
    unsigned at = 0;

    while (at < FINDINGS_ERROR &&
           !g_str_equal(results_column(try, 0), findings_outcomes[at])) {
        at++;
    }
    html_markup(out, "<td class=\"%s\" title=\"%s\">", findings_outcomes[at],
                results_column(try, *results_column(try, 2) != '\0' ? 2 : 0));
    put_links(out, findings, results_column(try, 1), signs[at][0]);
}

static void
put_group(GString *out, const Findings *findings, const char *name,
          sqlite3_stmt *try)
{
    g_autoptr(GString) rows = g_string_new(NULL);
    unsigned count = 0, found = 0, untried = 0;

    for (unsigned i = 0; i < findings->requests->len; i++) {
        const FindingsRequest *one =
            &g_array_index(findings->requests, FindingsRequest, i);

        if (!g_str_equal(one->test_request, name)) {
            continue;
        }
        count++;
        found += one->has_finding;
        untried += one->struck == 0;
        html_markup(rows,
                    "\n<tr><td><p tabindex=\"-1\">%s → %s <code>%s</code></p>",
                    one->caller, one->service, one->statement);
        for (unsigned k = 0; k < G_N_ELEMENTS(faults); k++) {
            sqlite3_bind_int64(try, 1, (int64_t)one->number);
            sqlite3_bind_text(try, 2, faults[k][0], -1, SQLITE_STATIC);
            if (sqlite3_step(try) == SQLITE_ROW) {
                put_cell(rows, findings, try);
            } else {
                g_string_append(rows, k == 0 && one->inferred
                                          ? "<td title=\"inferred\">≈"
                                          : "<td title=\"not tried\">·");
            }
            sqlite3_reset(try);
        }
    }
    html_markup(
        out,
        "<details%s><summary>%s <span class=\"note\">%u statement%s, %u with "
        "findings, %u without a fault</span></summary><table><tr><th>statement",
        findings->requests->len <= OPEN_ROWS ? " open" : "",
        *name != '\0' ? name : "Outside the tests' requests", count,
        count == 1 ? "" : "s", found, untried);
    for (unsigned k = 0; k < G_N_ELEMENTS(faults); k++) {
        html_markup(out, "<th title=\"%s\">%s", faults[k][1], faults[k][0]);
    }
    g_string_append_printf(out, "%s</table></details>\n", rows->str);
}

static void
put_routes(GString *out, const Findings *findings, Results *results)
{
    sqlite3_stmt *row = results_prepare(
        results,
        "SELECT route, printf('%d of %d', struck, commits),"
        "  CASE WHEN twins IN ('', 'not tried', 'missed', 'error') THEN 'no'"
        "  ELSE 'yes' END, count(fault),"
        "  count(*) FILTER (WHERE outcome = 'unconfirmed'),"
        "  (SELECT group_concat(kind, char(10)) FROM try_symptoms"
        "    WHERE route = test_request) FROM " TRIES_ROUTES
        "  JOIN requests ON test_request = route"
        "  LEFT JOIN request_tries USING(request) GROUP BY 1",
        NULL);

    html_markup(
        out,
        "<section id=\"routes\"><h2>Writing routes</h2><details%s><summary>%u "
        "of %u were surveyed</summary><table><tr><th>route<th>commits with a "
        "fault<th>sent twice at once<th>tries<th>unconfirmed<th>findings",
        findings->routes <= OPEN_ROWS ? " open" : "",
        (unsigned)findings->surveyed, (unsigned)findings->routes);
    while (row != NULL && sqlite3_step(row) == SQLITE_ROW) {
        g_string_append(out, "\n<tr>");
        for (int i = 0; i < 5; i++) {
            html_markup(out, "<td>%s", results_column(row, i));
        }
        put_links(g_string_append(out, "<td>"), findings,
                  results_column(row, 5), "");
    }
    sqlite3_finalize(row);
    g_string_append(out, "</table></details></section>\n");
}

static void
put_excused(GString *out, JsonNode *excused)
{
    JsonNode *one, *last = NULL;

    for (unsigned i = 0; (one = json_read_item(excused, i)); i++, last = one) {
        const char *reason = json_read_text(one, "reason");
        bool guessed = json_read_number(one, "guessed");

        if (i == 0 || !g_str_equal(reason, json_read_text(last, "reason"))) {
            g_string_append(out, i > 0
                                     ? "</table></details>\n"
                                     : "<section><h2>Excused differences</h2>");
            html_markup(out,
                        "<details%s><summary>%s%s: %s"
                        "</summary><table><tr><th>route<th>difference<th>tries",
                        guessed ? " open" : "", json_read_text(one, "excuse"),
                        guessed ? " (a guess)" : "", reason);
        }
        html_markup(out, "\n<tr><td>%s<td>%s<td>%u",
                    json_read_text(one, "route"), json_read_text(one, "what"),
                    (unsigned)json_read_number(one, "tries"));
    }
    g_string_append(out, last ? "</table></details></section>\n" : "");
}

bool
findings_overview(GString *out, const Findings *findings, Results *results,
                  GError **error)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    sqlite3_stmt *try = results_prepare(
        results,
        "SELECT outcome, (SELECT group_concat(kind, char(10)) FROM try_symptoms"
        "  WHERE request = ?1 AND instr(fault, ?2) = 1), what FROM "
        "request_tries"
        "  WHERE request = ?1 AND instr(fault, ?2) = 1 ORDER BY"
        "  instr('bug suspect unconfirmed error admitted survived missed',"
        "    outcome), fault",
        error);

    put_excused(out, findings->excused);
    if (findings->routes > 0) {
        put_routes(out, findings, results);
    }
    put_legend(out, findings);
    for (unsigned i = 0; try != NULL && i < findings->requests->len; i++) {
        const char *name =
            g_array_index(findings->requests, FindingsRequest, i).test_request;

        if (g_hash_table_add(seen, (char *)name)) {
            put_group(out, findings, name, try);
        }
    }
    g_string_append(out, "</section>\n");
    return results_end(results, try, error);
}
