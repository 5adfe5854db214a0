/* SPDX-License-Identifier: Apache-2.0 */
/* Which symptoms are one finding, and which are left out. */
#include "sim/sweep/database/results_symptoms.h"

/* Each row has: kind, class, table, error, place, level, and its finding. */
static const char *const rows[][7] = {
    {"a", "lost", "t", "", "1", "", "a"},
    {"b", "lost", "t", "", "1", "", "a"},
    {"c", "lost", "t", "", "2", "", "c"},
    {"d", "doubled", "t", "", "1", "", "d"},
    {"e", "other", "u", "", "1", "", "a"},
    {"e", "other", "u", "", "2", "", "a"},
    {"f", "other", "v", "", "1", "", "f"},
    {"f", "other", "v", "", "3", "", "f"},
    {"g", "wrong-status", "", "302", "3", "", "g"},
    {"h", "wrong-status", "", "401", "3", "", "h"},
    {"i", "wrong-status", "", "404", "3", "", "i"},
    {"j", "wrong-status", "", "200", "4", "", "j"},
    {"k", "other", "v", "", "4", "", "j"},
    {"l", "no-recovery", "", "", "1", "", "l"},
    {"m", "restart-store", "", "", "1", "", NULL},
    {"n", "restart-store", "", "", "1", "bug", "n"},
    {"o", "restart-store", "", "NOSCRIPT", "1", "", "o"},
    {"p", "restart-app", "t", "", "1", "", "p"},
    {"q", "restart-app", "", "", "2", "", "q"},
    {"u", "lost", "t", "noted in jobs", "1", "", "u"},
    {"u2", "other", "x", "noted in jobs", "9", "", "u"},
    {"u3", "lost", "t", "noted in mails", "8", "", "u3"},
    {"v", "lost", "log", "", "5", "rough", "v"},
    {"w", "wrong-value", "t", "", "5", "", "w"},
    {"pairs: t", "pairs", "t", "", "1", "", "pairs: t"},
    {"twins: t", "twins", "t", "", "2", "bug", "pairs: t"},
    {"twins: t, by PUT", "twins", "t", "", "2", "", "twins: t, by PUT"},
    {"r: 5xx at a", "pairs", "", "", "1", "", "r: 5xx at a"},
    {"s: 5xx at a", "twins", "", "deadlock", "2", "", "r: 5xx at a"},
    {"s: 5xx at b", "twins", "", "deadlock", "2", "", "r: 5xx at a"},
    {"s: 5xx at c", "twins", "", "deadlock", "3", "", "s: 5xx at c"}};

int
main(void)
{
    ResultsSymptom all[G_N_ELEMENTS(rows)];
    g_autoptr(GHashTable) groups = NULL;

    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        const char *const *row = rows[i], *at = row[4];

        all[i] = (ResultsSymptom){
            row[0], row[1], row[2], row[3],         at, at,
            at,     at,     at,     *row[5] == 'b', 1,  *row[5] == 'r'};
    }
    groups = results_symptoms_group(all, G_N_ELEMENTS(all));
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        g_assert_cmpstr(results_symptoms_finding(groups, *rows[i]), ==,
                        rows[i][6]);
    }
}
