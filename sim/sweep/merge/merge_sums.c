/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the parts whose sums are added. A part has only sums of its rates,
 * facts and criteria, so single runs cannot be taken out of them. Therefore the
 * chosen parts must have no run in common, and together as many as possible.
 *
 * The best choice is NP-hard. This takes the largest parts first, and then
 * tries each other part in place of those that it overlaps. */
#include <string.h>

#include "sim/sweep/merge/merge_private.h"

/* The most parts that are tried in place of others. */
#define TRIES_MAX 256u

typedef struct Choice {
    unsigned count;    /* of the parts */
    uint64_t *runs;    /* for each part, the runs that its sums count */
    GArray **overlaps; /* for each part, of unsigned: the parts it overlaps */
    GArray *order;     /* of unsigned: the parts, the largest first */
    bool *chosen;
} Choice;

static bool read_runs(Choice *choice, const Merge *merge, Results *all,
                      GError **error);
static bool read_overlaps(Choice *choice, Results *all, GError **error);
static uint64_t choose(Choice *choice, uint64_t wanted);
static uint64_t fill(const Choice *choice, bool *chosen);
static gint largest_first(gconstpointer one, gconstpointer other,
                          gpointer runs);

bool
merge_sums(Merge *merge, Results *all, GError **error)
{
    unsigned count = merge->parts->len;
    Choice choice = {count, g_new0(uint64_t, count), g_new(GArray *, count),
                     g_array_new(FALSE, FALSE, sizeof(unsigned)),
                     g_new0(bool, count)};
    uint64_t runs;
    bool good;

    for (unsigned i = 0; i < count; i++) {
        choice.overlaps[i] = g_array_new(FALSE, FALSE, sizeof(unsigned));
        g_array_append_val(choice.order, i);
    }
    good = read_runs(&choice, merge, all, error) &&
           read_overlaps(&choice, all, error) &&
           results_numbers(all,
                           "SELECT count(*) FROM"
                           "  (SELECT DISTINCT variant, seed FROM seen)",
                           &runs, 1, error);
    merge->unsummed = good ? runs - choose(&choice, runs) : 0;
    for (unsigned i = 0; i < count; i++) {
        ((MergePart *)merge->parts->pdata[i])->adds_sums = choice.chosen[i];
        g_array_unref(choice.overlaps[i]);
    }
    g_array_unref(choice.order);
    g_free(choice.overlaps);
    g_free(choice.runs);
    g_free(choice.chosen);
    return good;
}

/* The sums of an earlier merge may already lack runs. */
static bool
read_runs(Choice *choice, const Merge *merge, Results *all, GError **error)
{
    sqlite3_stmt *rows = results_prepare(
        all, "SELECT part, count(*) FROM seen GROUP BY part", error);

    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        int at = sqlite3_column_int(rows, 0);
        uint64_t runs = (uint64_t)sqlite3_column_int64(rows, 1);
        uint64_t lacking = g_ascii_strtoull(
            merge_part_value(merge->parts->pdata[at], MERGE_UNSUMMED), NULL,
            10);

        choice->runs[at] = runs - MIN(lacking, runs);
    }
    return results_end(all, rows, error);
}

static bool
read_overlaps(Choice *choice, Results *all, GError **error)
{
    sqlite3_stmt *rows =
        results_prepare(all,
                        "SELECT DISTINCT one.part, other.part FROM seen AS one"
                        "  JOIN seen AS other USING(variant, seed)"
                        "  WHERE one.part <> other.part",
                        error);

    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        unsigned other = (unsigned)sqlite3_column_int(rows, 1);

        g_array_append_val(choice->overlaps[sqlite3_column_int(rows, 0)],
                           other);
    }
    return results_end(all, rows, error);
}

/* Returns the number of runs in the chosen parts, which is at most @wanted. */
static uint64_t
choose(Choice *choice, uint64_t wanted)
{
    size_t size = choice->count * sizeof(bool);
    unsigned tries = 0;
    uint64_t best;

    g_array_sort_with_data(choice->order, largest_first, choice->runs);
    best = fill(choice, choice->chosen);
    for (unsigned i = 0; i < choice->count && best < wanted; i++) {
        unsigned at = g_array_index(choice->order, unsigned, i);
        const GArray *others = choice->overlaps[at];
        g_autofree bool *trial = NULL;
        uint64_t runs;

        if (choice->chosen[at] || tries++ >= TRIES_MAX) {
            continue;
        }
        trial = g_memdup2(choice->chosen, size);
        trial[at] = true;
        for (unsigned j = 0; j < others->len; j++) {
            trial[g_array_index(others, unsigned, j)] = false;
        }
        runs = fill(choice, trial);
        if (runs > best) {
            best = runs;
            memcpy(choice->chosen, trial, size);
        }
    }
    return best;
}

/* Adds each part that overlaps no chosen one. Returns the runs of all chosen
 * parts. */
static uint64_t
fill(const Choice *choice, bool *chosen)
{
    uint64_t runs = 0;

    for (unsigned i = 0; i < choice->count; i++) {
        unsigned at = g_array_index(choice->order, unsigned, i);
        const GArray *others = choice->overlaps[at];

        chosen[at] = true;
        for (unsigned j = 0; j < others->len && chosen[at]; j++) {
            chosen[at] = !chosen[g_array_index(others, unsigned, j)];
        }
        runs += chosen[at] ? choice->runs[at] : 0;
    }
    return runs;
}

/* GLib's sort is stable, so equal parts keep their order. */
static gint
largest_first(gconstpointer one, gconstpointer other, gpointer runs)
{
    uint64_t first = ((const uint64_t *)runs)[*(const unsigned *)one];
    uint64_t second = ((const uint64_t *)runs)[*(const unsigned *)other];

    return (first < second) - (first > second);
}
