/* SPDX-License-Identifier: Apache-2.0 */
/* Counts how many runs judged and met each criterion, lists the runs that did
 * not, and counts missing evidence and the invariants that judged nothing. */
#include "sim/sweep/database/results_private.h"

#include "sim/run/run_expect.h"

static bool add_idle(Results *results, const char *text, GError **error);
static void clear_criterion(void *criterion);
static void clear_idle(void *idle);

bool
results_add_criteria(Results *results, const ResultsRow *row, GError **error)
{
    if (results->add_criterion == NULL) {
        results->add_criterion =
            results_prepare(results,
                            "INSERT INTO criteria VALUES (?1, 1, ?2, ?3, ?4)"
                            "  ON CONFLICT(criterion) DO UPDATE SET"
                            "  runs = runs + 1, judged = judged + ?2,"
                            "  held = held + ?3,"
                            "  reason = min(coalesce(reason, ?4),"
                            "               coalesce(?4, reason))",
                            error);
        if (results->add_criterion == NULL) {
            return false;
        }
    }
    for (unsigned i = 0; i < row->criterion_count; i++) {
        sqlite3_stmt *add = results->add_criterion;
        bool judged = row->criteria[i].judged;

        sqlite3_bind_text(add, 1, row->criteria[i].text, -1, SQLITE_STATIC);
        sqlite3_bind_int(add, 2, judged);
        sqlite3_bind_int(add, 3, judged && row->criteria[i].holds);
        if (!judged && row->criteria[i].lacks[0] != '\0') {
            sqlite3_bind_text(add, 4, row->criteria[i].lacks, -1,
                              SQLITE_STATIC);
        } else {
            sqlite3_bind_null(add, 4);
        }
        if (!results_step(results, add, error) ||
            (!(judged && row->criteria[i].holds) &&
             !results_run(
                 results, error,
                 "REPLACE INTO unmet_criteria VALUES (%u, %lld, %Q, %d)",
                 row->variant, (long long)row->seed, row->criteria[i].text,
                 judged))) {
            return false;
        }
    }
    for (unsigned i = 0; i < row->evidence.count + !row->evidence.examined;
         i++) {
        static const EvidenceLack unexamined = {};
        const EvidenceLack *lack =
            i < row->evidence.count ? &row->evidence.lacks[i] : &unexamined;

        if (!results_run(results, error,
                         "INSERT INTO lacks VALUES (%Q, %Q, 1, %u)"
                         "  ON CONFLICT(key) DO UPDATE SET runs = runs + 1,"
                         "  reason = min(reason, excluded.reason),"
                         "  least = max(least, excluded.least)",
                         lack->key, lack->why, MAX(lack->need, 1u))) {
            return false;
        }
    }
    g_auto(GStrv) lines = g_strsplit(row->omitted, "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        /* A service's last line, and its time, may differ in each seed. */
        g_auto(GStrv) parts = g_regex_split_simple(
            "(?:; its last line| and printed): .*?(?=\\)(?:, \\S+ \\(|$)|$)"
            "|(?<=every start) since [0-9.]+ s",
            *line, G_REGEX_RAW, 0);
        g_autofree char *text = g_strjoinv("", parts);

        if (!add_idle(results, text, error)) {
            return false;
        }
    }
    return row->idle[0] == '\0' || add_idle(results, row->idle, error);
}

static bool
add_idle(Results *results, const char *text, GError **error)
{

    if (results->add_idle == NULL) {
        results->add_idle =
            results_prepare(results,
                            "INSERT INTO idle VALUES (?, 1)"
                            "  ON CONFLICT(text) DO UPDATE SET runs = runs + 1",
                            error);
        if (results->add_idle == NULL) {
            return false;
        }
    }
    sqlite3_bind_text(results->add_idle, 1, text, -1, SQLITE_STATIC);
    return results_step(results, results->add_idle, error);
}

/* The first release has no reasons, and no table `idle`. */
static bool
has_column(const Results *results, const char *table, const char *column)
{
    return sqlite3_table_column_metadata(results->database, NULL, table, column,
                                         NULL, NULL, NULL, NULL,
                                         NULL) != SQLITE_ERROR;
}

GArray *
results_criteria(Results *results, GError **error)
{
    sqlite3_stmt *list = results_prepare(
        results,
        has_column(results, "criteria", "reason")
            ? "SELECT criterion, runs, judged, held, reason FROM criteria"
              "  ORDER BY rowid"
            : "SELECT *, NULL FROM criteria ORDER BY rowid",
        error);
    g_autoptr(GArray) criteria =
        g_array_new(FALSE, FALSE, sizeof(ResultsCriterion));

    g_array_set_clear_func(criteria, clear_criterion);
    while (list != NULL && sqlite3_step(list) == SQLITE_ROW) {
        ResultsCriterion criterion = {
            .text = g_strdup(results_column(list, 0)),
            .runs = (uint64_t)sqlite3_column_int64(list, 1),
            .judged = (uint64_t)sqlite3_column_int64(list, 2),
            .held = (uint64_t)sqlite3_column_int64(list, 3),
            .reason = g_strdup(results_column(list, 4))};

        g_array_append_val(criteria, criterion);
    }
    return results_end(results, list, error) ? g_steal_pointer(&criteria)
                                             : NULL;
}

/* If a scenario asks for linearizability, each run that lacks it is unknown.
 * Otherwise its row is there by default. */
const ResultsCriterion *
results_unjudged(const GArray *criteria)
{
    for (unsigned i = 0; i < criteria->len; i++) {
        const ResultsCriterion *one =
            &g_array_index(criteria, ResultsCriterion, i);

        if (one->judged == 0 && strcmp(one->text, "linearizable") != 0 &&
            !g_str_has_prefix(one->text, RUN_EXPECT_VALID)) {
            return one;
        }
    }
    return NULL;
}

bool
results_lack(Results *results, bool each_variant, char **doubt, GError **error)
{
    sqlite3_stmt *row = results_prepare(
        results,
        "SELECT count(*),"
        "  (SELECT count(*) FROM runs WHERE variant = own.variant)"
        "  AS total, (SELECT name FROM variants WHERE variant = own.variant),"
        "  min(message) FROM runs AS own WHERE verdict <> 'pass' "
        "AND " RESULTS_UNPROVEN
        "  GROUP BY variant HAVING 2 * count(*) > total",
        error);

    *doubt = NULL;
    if (row != NULL && each_variant && sqlite3_step(row) == SQLITE_ROW) {
        const char *name = results_column(row, 2);

        *doubt = g_strdup_printf(
            "%s of %s seeds%s%s left a part of the test undone: %s",
            results_column(row, 0), results_column(row, 1),
            name[0] != '\0' ? " with " : "", name, results_column(row, 3));
    }
    if (!results_end(results, row, error)) {
        return false;
    }
    if (*doubt != NULL || !results_has_table(results, "lacks")) {
        return true;
    }
    /* The empty key counts the runs that were not examined. */
    row =
        results_prepare(results,
                        "SELECT key, reason FROM lacks WHERE key <> ''"
                        "  AND runs >="
                        "  (SELECT count(*) FROM runs) -"
                        "  (SELECT total(runs) FROM lacks WHERE key = '')"
                        "  AND least <= (SELECT count(DISTINCT seed) FROM runs)"
                        "  ORDER BY key",
                        error);
    if (row != NULL && sqlite3_step(row) == SQLITE_ROW) {
        g_autofree char *text =
            evidence_text(results_column(row, 0), results_column(row, 1));

        *doubt = g_strconcat("in every run, ", text, NULL);
    }
    return results_end(results, row, error);
}

static void
clear_criterion(void *criterion)
{
    g_free(((ResultsCriterion *)criterion)->text);
    g_free(((ResultsCriterion *)criterion)->reason);
}

GArray *
results_idle(Results *results, GError **error)
{
    sqlite3_stmt *list = results_prepare(
        results,
        has_column(results, "idle", "text")
            ? "SELECT text, runs FROM idle ORDER BY runs DESC, text"
            : "SELECT 1 WHERE 0",
        error);
    g_autoptr(GArray) all = g_array_new(FALSE, FALSE, sizeof(ResultsIdle));

    g_array_set_clear_func(all, clear_idle);
    while (list != NULL && sqlite3_step(list) == SQLITE_ROW) {
        ResultsIdle idle = {.text = g_strdup(results_column(list, 0)),
                            .runs = (uint64_t)sqlite3_column_int64(list, 1)};

        g_array_append_val(all, idle);
    }
    return results_end(results, list, error) ? g_steal_pointer(&all) : NULL;
}

static void
clear_idle(void *idle)
{
    g_free(((ResultsIdle *)idle)->text);
}

bool
results_beyond_limits(Results *results, uint64_t *runs, GError **error)
{
    sqlite3_stmt *count = results_prepare(
        results,
        has_column(results, "limits", "holds")
            ? "SELECT count(*) FROM"
              "  (SELECT DISTINCT variant, seed FROM limits WHERE holds = 0)"
            : "SELECT 0",
        error);

    while (count != NULL && sqlite3_step(count) == SQLITE_ROW) {
        *runs = (uint64_t)sqlite3_column_int64(count, 0);
    }
    return results_end(results, count, error);
}
