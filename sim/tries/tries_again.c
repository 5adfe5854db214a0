/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the place of an old finding by its names, because its time may have
 * moved. A fix may also change the statement, or move the mistake to the next
 * one. So the caller's other requests for the same request of the tests get
 * faults, too. */
#include <string.h>

#include "sim/tries/tries.h"
#include "sim/tries/try_judge.h"
#include "sim/tries/try_rows.h"
#include "sim/util/json_read.h"

/* For each degree of nearness. */
#define TRIES_MAX 12u

typedef enum Nearness {
    SAME_TRY,
    SAME_PLACE,
    SAME_STATEMENT,
    NEIGHBOUR,
    ELSEWHERE
} Nearness;

static bool
has(JsonNode *node, const char *name, const char *text)
{
    return strcmp(json_read_text(node, name), text) == 0;
}

static Nearness
nearness_of(const TryRuns *runs, const Try *try, JsonNode *finding)
{
    JsonNode *old = json_read_member(finding, "request");
    const TryRequest *request = try->request;
    bool inside = has(old, "test_request", request->test_request);
    bool fault = has(finding, "fault", try->fault->name);

    if (!has(old, "caller",
             exchange_log_host(runs->scenario, request->caller)) ||
        !has(old, "service",
             exchange_log_host(runs->scenario, request->service))) {
        return ELSEWHERE;
    }
    /* Only its write tells one COMMIT from another. */
    if (has(old, "statement", request->statement) &&
        g_str_has_suffix(json_read_text(finding, "cause"), request->write)) {
        return inside  ? (fault ? SAME_TRY : SAME_PLACE)
               : fault ? SAME_STATEMENT
                       : ELSEWHERE;
    }
    return inside && (fault || request->role == READER_COMMITS) &&
                   request->role != READER_PREPARES
               ? NEIGHBOUR
               : ELSEWHERE;
}

/* Returns why the finding could not be seen even if it were there, or "". */
static const char *
blindness(const TryRuns *runs, JsonNode *finding)
{
    JsonNode *unread = runs->unread, *one;
    JsonNode *test = json_read_item(json_read_member(finding, "tests"), 0);

    for (unsigned i = 0;
         i < MIN(runs->baseline.violation_count, RUN_VIOLATIONS_MAX); i++) {
        if (has(test, "name", runs->baseline.violations[i].name)) {
            return "its test now fails without faults";
        }
    }
    for (unsigned i = 0;
         (one = json_read_item(json_read_member(finding, "tables"), i)); i++) {
        const char *table = json_read_text(one, "table");
        g_autofree char *service = g_strndup(table, strcspn(table, " "));

        if (!json_read_number(one, "messages") &&
            json_read_member(unread, service) != NULL) {
            return "its store can no longer be read";
        }
    }
    return try_rows_obstacle(runs);
}

/* Returns true if both kinds are about lost or doubled rows of one table. */
static bool
shares_table(const char *one, const char *other)
{
    g_auto(GStrv) a = g_regex_split_simple("[:,] ", one, 0, 0);
    g_auto(GStrv) b = g_regex_split_simple("[:,] ", other, 0, 0);
    bool shares = false;

    for (unsigned i = 1; i < g_strv_length(a); i++) {
        shares |= g_strv_contains((const char *const *)b, a[i]);
    }
    return shares && reader_is_among(a[0], "lost doubled") &&
           reader_is_among(b[0], "lost doubled");
}

/* At the very place, other tables or another status are still the same mistake.
 * Nearby, so is another difference in the same tables, as when a retry doubles
 * what was lost. */
static bool
is_same(JsonNode *finding, JsonNode *row, Nearness nearness)
{
    const char *kind = json_read_text(finding, "kind");

    return has(row, "kind", kind) ||
           (nearness != SAME_STATEMENT &&
            shares_table(kind, json_read_text(row, "kind"))) ||
           (nearness == SAME_TRY && (has(row, "outcome", "bug") ||
                                     strncmp(json_read_text(row, "kind"), kind,
                                             strcspn(kind, ":") + 1) == 0));
}

int
tries_again(const RunOptions *run, JsonNode *finding, const char *out,
            TriesAgain *again, GError **error)
{
    g_autoptr(JsonObject) memory = json_object_new();
    int status;
    g_autoptr(TryRuns) runs = try_runs_new(run, 1, &status, error);
    bool is_there = false, renamed = true;

    *again = (TriesAgain){0};
    if (runs == NULL || g_strlcpy(again->unknown, blindness(runs, finding),
                                  sizeof again->unknown) > 0) {
        return status;
    }
    for (Nearness nearness = SAME_TRY; nearness < ELSEWHERE; nearness++) {
        for (unsigned i = 0, count = 0;
             i < runs->tries->len && count < TRIES_MAX; i++) {
            const Try *try = &g_array_index(runs->tries, Try, i);
            g_autoptr(JsonNode) row = NULL;

            if (nearness_of(runs, try, finding) != nearness) {
                continue;
            }
            count++;
            renamed &= nearness != SAME_TRY;
            row = try_judge_one(runs, try, nearness == SAME_TRY, memory);
            if (has(row, "outcome", "error")) {
                g_strlcpy(again->unknown, json_read_text(row, "what"),
                          sizeof again->unknown);
            } else if (!has(row, "outcome", "missed")) {
                again->struck++;
                is_there |= nearness != SAME_STATEMENT &&
                            (json_read_number(row, "back") ||
                             !g_str_has_prefix(json_read_text(finding, "kind"),
                                               "no-recovery"));
            }
            if (json_read_text(row, "kind")[0] != '\0' &&
                is_same(finding, row,
                        nearness == NEIGHBOUR && renamed ? SAME_TRY
                                                         : nearness)) {
                g_autoptr(JsonNode) detail =
                    json_read_parse(json_read_text(row, "detail"));

                again->unknown[0] = '\0';
                g_snprintf(again->still, sizeof again->still, "%s %s",
                           json_read_text(row, "what"),
                           json_read_text(row, "cause"));
                return out == NULL || try_runs_keep(runs, "", detail, out,
                                                    json_read_number(
                                                        detail, "cut_ns") != 0,
                                                    error)
                           ? 0
                           : RUN_INTERNAL;
            }
        }
    }
    if (!is_there && again->unknown[0] == '\0') {
        g_strlcpy(again->unknown,
                  "the place is gone: the tests no longer lead to that "
                  "request, or end too soon after it",
                  sizeof again->unknown);
    }
    return 0;
}
