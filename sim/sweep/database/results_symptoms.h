/* SPDX-License-Identifier: Apache-2.0 */
/* Groups the table try_symptoms into findings, as seedbed-sweep(5) says. */
#ifndef SEEDBED_RESULTS_SYMPTOMS_H
#define SEEDBED_RESULTS_SYMPTOMS_H

#include <glib.h>
#include <sqlite3.h>
#include <stdbool.h>

/* A row of try_symptoms, once for each of its tables. No text is NULL. */
typedef struct ResultsSymptom {
    const char *kind, *class, *table, *error, *route;
    const char *fault, *service, *peer, *cause;
    bool is_bug;
    gint64 request;
    bool is_rough;
} ResultsSymptom;

/* Returns the groups of @all, which the caller owns. */
GHashTable *results_symptoms_group(const ResultsSymptom *all, size_t count);
/* Returns the least kind in the finding of @kind, or NULL if it is left out. */
const char *results_symptoms_finding(GHashTable *groups, const char *kind);
/* SQL's finding_of(KIND, 0). A query keeps the groups with the constant. */
void results_symptoms_call(sqlite3_context *call, int count,
                           sqlite3_value **values);

/* Begins a query, which can then use three tables:
 *
 *   kinds     has the `finding` of each `kind`.
 *   symptoms  is try_symptoms with the column `finding`.
 *   examples  has the row of `symptoms` that each finding shows. Its `entry` is
 *             0 unless all symptoms of the finding are accepted.
 *
 * CROSS makes SQLite index `kinds`, of which red tests may give thousands. */
#define RESULTS_SYMPTOMS                                                       \
    "WITH kinds AS MATERIALIZED (SELECT kind, finding_of(kind, 0) AS finding"  \
    "  FROM try_symptoms GROUP BY kind HAVING finding NOT NULL),"              \
    "symptoms AS (SELECT * FROM try_symptoms CROSS JOIN kinds USING(kind)),"   \
    "examples AS (SELECT * FROM (SELECT request, fault, kind, route, finding," \
    "  row_number() OVER (PARTITION BY finding ORDER BY entry <> 0,"           \
    "    level <> 'bug', rank < 0, fault = 'throttle', detail = '',"           \
    "    rank DESC, request, fault, kind, route) AS place"                     \
    "  FROM try_symptoms CROSS JOIN kinds USING(kind))"                        \
    "  JOIN try_symptoms USING(request, fault, kind, route) WHERE place = 1) "

#endif
