/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the sweeps of one night. A run counts once, although both a part and
 * its merge have it. Parts that were never merged may lack a shard. */
#include <string.h>

#include "nodes/hash.h"
#include "sim/nights/trend_private.h"
#include "sim/sweep/database/results_private.h"

static bool may_contain(const MergePart *whole, const MergePart *part);
static bool note_merged(Results *results, const MergePart *whole,
                        GError **error);
static bool are_siblings(const MergePart *one, const MergePart *other);

gint
trend_by_size(gconstpointer left, gconstpointer right)
{
    const MergePart *one = *(MergePart *const *)left;
    const MergePart *other = *(MergePart *const *)right;

    if (!merge_part_is_merge(one) || !merge_part_is_merge(other)) {
        return merge_part_is_merge(other) - merge_part_is_merge(one);
    }
    return (other->runs > one->runs) - (other->runs < one->runs);
}

/* A temporary view hides the table `runs` from all later queries. */
bool
trend_hide_merged(Results *results, const GPtrArray *parts, unsigned at,
                  bool *hidden, GError **error)
{
    bool any = false;
    uint64_t left;

    *hidden = false;
    for (unsigned i = 0; i < at; i++) {
        if (!may_contain(parts->pdata[i], parts->pdata[at])) {
            continue;
        }
        any = true;
        if (!results_execute(
                results,
                "CREATE TEMP TABLE IF NOT EXISTS merged(variant INTEGER,"
                "  seed INTEGER, PRIMARY KEY(variant, seed)) WITHOUT ROWID;"
                "CREATE TEMP VIEW IF NOT EXISTS runs AS"
                "  SELECT * FROM main.runs AS own WHERE NOT EXISTS (SELECT 1"
                "  FROM merged WHERE variant = own.variant AND seed = "
                "own.seed);"
                "BEGIN",
                error) ||
            !note_merged(results, parts->pdata[i], error) ||
            !results_execute(results, "COMMIT", error) ||
            !results_numbers(results, "SELECT count(*) FROM runs", &left, 1,
                             error)) {
            return false;
        }
    }
    *hidden = any && left == 0;
    return true;
}

static bool
may_contain(const MergePart *whole, const MergePart *part)
{
    return merge_part_is_merge(whole) &&
           (!part->is_test ||
            g_str_equal(merge_part_value(whole, "finished"), "yes")) &&
           merge_part_fits(part, whole, NULL) &&
           merge_part_has_build(whole, part);
}

/* Lists the runs that @whole has, too. A failure is listed only if it is one in
 * @whole as well. */
static bool
note_merged(Results *results, const MergePart *whole, GError **error)
{
    Results *merge = merge_part_open(whole, NULL);
    sqlite3_stmt *own, *find, *note;
    bool good;

    if (merge == NULL) {
        return true; /* reading @whole has reported it */
    }
    find =
        results_prepare(merge,
                        "SELECT 1 FROM runs WHERE variant = ?1 AND seed = ?2"
                        "  AND (verdict IN (?3, 'violated') OR ?3 = 'error')",
                        NULL);
    own = results_prepare(results, "SELECT variant, seed, verdict FROM runs",
                          NULL);
    note = results_prepare(results, "INSERT INTO merged VALUES (?, ?)", NULL);
    good = own != NULL && note != NULL;
    while (good && find != NULL && sqlite3_step(own) == SQLITE_ROW) {
        for (int i = 0; i < 3; i++) {
            sqlite3_bind_value(find, i + 1, sqlite3_column_value(own, i));
        }
        if (sqlite3_step(find) == SQLITE_ROW) {
            sqlite3_bind_int64(note, 1, sqlite3_column_int64(own, 0));
            sqlite3_bind_int64(note, 2, sqlite3_column_int64(own, 1));
            good = sqlite3_step(note) == SQLITE_DONE;
            sqlite3_reset(note);
        }
        sqlite3_reset(find);
    }
    good = good || results_fail(results, error);
    sqlite3_finalize(own);
    sqlite3_finalize(note);
    sqlite3_finalize(find);
    results_close(merge);
    return good;
}

/* A night may have millions of seeds, so the table has one entry for 64 of
 * them: a hash of the sweep's settings, the variant and the seeds -> bits. */
bool
trend_count_fresh(TrendScenario *scenario, const MergePart *part,
                  Results *results, TrendWork *work, GError **error)
{
    sqlite3_stmt *rows = results_prepare(
        results, "SELECT variant, seed, verdict = 'pass' FROM runs", error);
    uint64_t settings = merge_part_hash(part);

    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        uint64_t seed = (uint64_t)sqlite3_column_int64(rows, 1);
        uint64_t block[] = {(uint64_t)sqlite3_column_int64(rows, 0), seed / 64};
        gpointer key =
            GSIZE_TO_POINTER(hash_bytes(block, sizeof(block), settings));
        gsize bits =
            GPOINTER_TO_SIZE(g_hash_table_lookup(scenario->seeds, key));
        gsize bit = (gsize)1 << (seed % 64);

        if ((bits & bit) == 0) {
            work->fresh_runs++;
            work->fresh_passed += (uint64_t)sqlite3_column_int(rows, 2);
        }
        g_hash_table_insert(scenario->seeds, key, GSIZE_TO_POINTER(bits | bit));
    }
    return results_end(results, rows, error);
}

/* Only the first part of a sweep reports. If there is a merge, that is the
 * first one, and it knows what it lacks. */
void
trend_check_parts(TrendNight *night, const GPtrArray *parts, unsigned at,
                  const char *name)
{
    const MergePart *part = parts->pdata[at];
    unsigned wanted =
        (unsigned)MIN(part->options.shards, part->options.seed_count);
    g_autoptr(GHashTable) shards = g_hash_table_new(NULL, NULL);
    bool mixed = strstr(part->build, MERGE_PART_BUILDS) != NULL;

    if (!merge_part_is_merge(part) && part->options.shards > 1) {
        for (unsigned i = 0; i < parts->len; i++) {
            const MergePart *other = parts->pdata[i];

            if (!are_siblings(part, other)) {
                continue;
            }
            if (i < at) {
                return;
            }
            g_hash_table_add(shards, GUINT_TO_POINTER(other->own_shard));
            mixed = mixed || strcmp(part->build, other->build) != 0;
        }
        if (g_hash_table_size(shards) < wanted) {
            trend_trouble(night, NULL,
                          "%s: found only %u of %u parts, and no merge", name,
                          g_hash_table_size(shards), wanted);
        }
    }
    if (mixed) {
        trend_trouble(night, NULL, "%s: the parts are of different builds",
                      name);
    }
}

/* Returns true if both are shards of one sweep, or merges of them. */
static bool
are_siblings(const MergePart *one, const MergePart *other)
{
    return one->options.shards == other->options.shards &&
           one->run.seed == other->run.seed &&
           merge_part_fits(one, other, NULL);
}
