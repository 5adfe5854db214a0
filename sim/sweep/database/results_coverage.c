/* SPDX-License-Identifier: Apache-2.0 */
/* Stores the abstract states that the runs of a sweep passed through. For each
 * state, it keeps the first run, and whether there was another one. That is
 * enough to estimate the chance of new states, and takes at most two writes for
 * each state and sweep. */
#include "sim/sweep/database/results_private.h"

/* How often this process has written a state. */
#define WRITTEN_TWICE 2u

bool
results_add_states(Results *results, const ResultsRow *row, GError **error)
{
    char words[COVERAGE_TEXT_SIZE];

    if (results->add_state == NULL) {
        results->add_state =
            results_prepare(results,
                            "INSERT INTO"
                            "  states(state, words, variant, seed, again)"
                            "  VALUES (?, ?, ?, ?, 0)"
                            "  ON CONFLICT(state) DO UPDATE SET again = 1",
                            error);
        if (results->add_state == NULL) {
            return false;
        }
    }
    for (unsigned i = 0; i < row->state_count; i++) {
        gpointer key = GUINT_TO_POINTER(row->states[i]);
        unsigned written =
            GPOINTER_TO_UINT(g_hash_table_lookup(results->states, key));

        if (written == WRITTEN_TWICE) {
            continue;
        }
        coverage_text(row->states[i], words);
        sqlite3_bind_int64(results->add_state, 1, row->states[i]);
        sqlite3_bind_text(results->add_state, 2, words, -1, SQLITE_STATIC);
        sqlite3_bind_int64(results->add_state, 3, row->variant);
        sqlite3_bind_int64(results->add_state, 4, (sqlite3_int64)row->seed);
        if (!results_step(results, results->add_state, error)) {
            return false;
        }
        g_hash_table_insert(results->states, key,
                            GUINT_TO_POINTER(written + 1));
    }
    return true;
}

bool
results_coverage(Results *results, ResultsCoverage *coverage, GError **error)
{
    sqlite3_stmt *count = results_prepare(
        results,
        "SELECT (SELECT count(*) FROM states),"
        /* Runs of another build have no states. */
        "  (SELECT count(*) FROM runs WHERE variant NOT IN"
        "    (SELECT variant FROM variants WHERE build = 'B')),"
        "  (SELECT count(*) FROM (SELECT DISTINCT variant, seed FROM states"
        "                         WHERE again = 0)),"
        "  EXISTS (SELECT 1 FROM states WHERE state & ?)",
        error);

    *coverage = (ResultsCoverage){0};
    if (count != NULL) {
        sqlite3_bind_int64(count, 1, coverage_program_bits());
    }
    if (count != NULL && sqlite3_step(count) == SQLITE_ROW) {
        coverage->states = (uint64_t)sqlite3_column_int64(count, 0);
        coverage->visible = sqlite3_column_int(count, 3) != 0;
    }
    if (coverage->visible) {
        coverage->runs = (uint64_t)sqlite3_column_int64(count, 1);
        coverage->lonely = (uint64_t)sqlite3_column_int64(count, 2);
        /* A user may have deleted rows of runs. */
        coverage->lonely = MIN(coverage->lonely, coverage->runs);
    }
    return results_end(results, count, error);
}
