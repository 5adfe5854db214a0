/* SPDX-License-Identifier: Apache-2.0 */
/* Counts how often the runs of a sweep reached each *sometimes* fact and each
 * buggify site fired. The counts are written once for each transaction, because
 * a transaction has many rows. */
#include <string.h>

#include "sim/sweep/database/results_private.h"

static const ReachedRow *catalogue_row(ResultsReachedKind kind,
                                       unsigned number);
static bool write_one(Results *results, const char *kind, const char *name,
                      const ResultsReached *sum, GError **error);

static const char *const kind_names[] = {"sometimes", "buggify"};

bool
results_add_reached(Results *results, const ResultsRow *row, GError **error)
{
    g_auto(GStrv) names = g_strsplit(row->reached.operations, " ", -1);
    bool good = true;

    for (unsigned i = 0; i < SOMETIMES_COUNT; i++) {
        ResultsReached *sum = &results->reached[RESULTS_SOMETIMES][i];

        sum->runs += row->reached.sometimes[i] > 0;
        sum->times += row->reached.sometimes[i];
    }
    for (unsigned i = 0; i < BUGGIFY_COUNT; i++) {
        ResultsReached *sum = &results->reached[RESULTS_BUGGIFY][i];

        sum->runs += row->reached.buggify[i] > 0;
        sum->times += row->reached.buggify[i];
    }
    for (char **name = names; good && *name != NULL; name++) {
        good = **name == '\0' || write_one(results, "operation", *name,
                                           &(ResultsReached){1, 1}, error);
    }
    for (unsigned i = 0; good && i < row->reached.event_count; i++) {
        const ReachedEvent *event = &row->reached.events[i];

        good =
            write_one(results, "event", event->name,
                      &(ResultsReached){event->count > 0, event->count}, error);
    }
    return good;
}

bool
results_write_reached(Results *results, GError **error)
{
    const ReachedRow *row;
    bool good = true;

    for (unsigned kind = 0; kind < G_N_ELEMENTS(kind_names); kind++) {
        for (unsigned i = 0;
             good && (row = catalogue_row((ResultsReachedKind)kind, i)) != NULL;
             i++) {
            const ResultsReached *sum = &results->reached[kind][i];

            good = sum->runs == 0 ||
                   write_one(results, kind_names[kind], row->name, sum, error);
        }
    }
    memset(results->reached, 0, sizeof(results->reached));
    return good;
}

static bool
write_one(Results *results, const char *kind, const char *name,
          const ResultsReached *sum, GError **error)
{
    sqlite3_stmt *add;

    if (results->add_reached == NULL) {
        results->add_reached =
            results_prepare(results,
                            "INSERT INTO reached(kind, name, runs, times)"
                            "  VALUES (?, ?, ?, ?)"
                            "  ON CONFLICT(kind, name) DO UPDATE SET"
                            "  runs = runs + excluded.runs,"
                            "  times = times + excluded.times",
                            error);
    }
    if (results->add_reached == NULL) {
        return false;
    }
    add = results->add_reached;
    sqlite3_bind_text(add, 1, kind, -1, SQLITE_STATIC);
    sqlite3_bind_text(add, 2, name, -1, SQLITE_STATIC);
    sqlite3_bind_int64(add, 3, (sqlite3_int64)sum->runs);
    sqlite3_bind_int64(add, 4, (sqlite3_int64)sum->times);
    return results_step(results, add, error);
}

static const ReachedRow *
catalogue_row(ResultsReachedKind kind, unsigned number)
{
    return kind == RESULTS_SOMETIMES ? reached_sometimes(number)
                                     : reached_buggify(number);
}

bool
results_reached(Results *results, ResultsReachedKind kind, unsigned number,
                const char **name, ResultsReached *reached, GError **error)
{
    const ReachedRow *row = catalogue_row(kind, number);
    sqlite3_stmt *find;

    *name = NULL;
    *reached = (ResultsReached){0};
    if (row == NULL) {
        return true;
    }
    find = results_prepare(
        results, "SELECT runs, times FROM reached WHERE kind = ? AND name = ?",
        error);
    if (find == NULL) {
        return false;
    }
    *name = row->name;
    sqlite3_bind_text(find, 1, kind_names[kind], -1, SQLITE_STATIC);
    sqlite3_bind_text(find, 2, row->name, -1, SQLITE_STATIC);
    if (sqlite3_step(find) == SQLITE_ROW) {
        reached->runs = (uint64_t)sqlite3_column_int64(find, 0);
        reached->times = (uint64_t)sqlite3_column_int64(find, 1);
    }
    return results_end(results, find, error);
}
