/* SPDX-License-Identifier: Apache-2.0 */
/* Adds up how often links lost, duplicated, corrupted, reordered and delayed
 * packets in all rows, and how often they should have (netmodel/rates.h). */
#include <math.h>
#include <string.h>

#include "sim/sweep/database/results_private.h"
#include "sim/util/statistics.h"

#define PPB 1e9

static void add_variant(ResultsRate *rate, sqlite3_stmt *row);

bool
results_add_rates(Results *results, const ResultsRow *row, GError **error)
{
    if (results->add_rate == NULL) {
        results->add_rate = results_prepare(
            results,
            "INSERT INTO rates VALUES (?1, ?6, ?2, ?3, ?4, ?5)"
            "  ON CONFLICT(name, variant) DO UPDATE SET trials = trials + ?2,"
            "  expected = expected + ?3, observed = observed + ?4,"
            "  variance = variance + ?5",
            error);
        if (results->add_rate == NULL) {
            return false;
        }
    }
    for (unsigned i = 0; i < RATES_COUNT; i++) {
        const RatesTally *tally = &row->rates.of[i];
        sqlite3_stmt *add = results->add_rate;

        if (tally->trials == 0) {
            continue;
        }
        sqlite3_bind_text(add, 1, rates_name((RatesKind)i), -1, SQLITE_STATIC);
        sqlite3_bind_int64(add, 2, (sqlite3_int64)tally->trials);
        sqlite3_bind_double(add, 3, (double)tally->expected_ppb / PPB);
        sqlite3_bind_int64(add, 4, (sqlite3_int64)tally->observed);
        sqlite3_bind_double(add, 5, (double)tally->variance_ppb / PPB);
        sqlite3_bind_int64(add, 6, row->variant);
        if (!results_step(results, add, error)) {
            return false;
        }
    }
    return true;
}

bool
results_rates(Results *results, ResultsRate rates[RATES_COUNT], GError **error)
{
    sqlite3_stmt *list =
        results_prepare(results,
                        "SELECT name, trials, expected, observed, variance,"
                        "  (SELECT count(*) FROM variants) FROM rates",
                        error);

    memset(rates, 0, RATES_COUNT * sizeof(*rates));
    for (unsigned i = 0; i < RATES_COUNT; i++) {
        rates[i].chance = 1;
    }
    while (list != NULL && sqlite3_step(list) == SQLITE_ROW) {
        for (unsigned i = 0; i < RATES_COUNT; i++) {
            if (strcmp(results_column(list, 0), rates_name((RatesKind)i)) ==
                0) {
                add_variant(&rates[i], list);
            }
        }
    }
    return results_end(results, list, error);
}

/* Bonferroni's correction: the chance that any variant or rate is wrongly
 * called out of band is limited. */
static void
add_variant(ResultsRate *rate, sqlite3_stmt *row)
{
    double expected = sqlite3_column_double(row, 2);
    uint64_t observed = (uint64_t)sqlite3_column_int64(row, 3);
    double variance = sqlite3_column_double(row, 4);
    double variants = MAX(sqlite3_column_double(row, 5), 1);
    double deviation = sqrt(rate->variance) + sqrt(variance);
    double chance =
        variants * statistics_deviation((double)observed - expected, variance);

    rate->variance = rate->trials == 0 ? variance : deviation * deviation;
    rate->trials += (uint64_t)sqlite3_column_int64(row, 1);
    rate->expected += expected;
    rate->observed += observed;
    rate->chance = MIN(rate->chance, chance);
    rate->out_of_band =
        rate->chance < RESULTS_RATES_ERROR / (double)RATES_COUNT;
}
