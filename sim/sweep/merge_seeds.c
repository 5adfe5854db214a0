/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the seeds that the parts were to run with those that they have. The
 * whole sweep goes from the smallest first seed to the largest last one. Parts
 * without a last seed end wherever their time is over, so only a shard without
 * any run is a gap there. */
#include <inttypes.h>

#include "sim/sweep/merge_private.h"
#include "sim/util/arguments.h"
#include "sim/util/shell_word.h"

/* The seeds of all parts. */
typedef struct Wanted {
    MergeRange seeds;
    bool endless;
    const char *duration;     /* of a part with --for, or NULL */
    const MergePart *sharded; /* a part with the most shards */
} Wanted;

static Wanted find_wanted(const Merge *merge);
static bool find_gaps(Merge *merge, const Wanted *wanted, Results *all,
                      GError **error);
static void add_gap(Merge *merge, uint64_t first, uint64_t last);
static bool write_values(const Merge *merge, const Wanted *wanted, Results *all,
                         const char *into, GError **error);
static char *whole_command(const Merge *merge, const Wanted *wanted,
                           const char *into);
static bool are_finished(const Merge *merge);

bool
merge_seeds(Merge *merge, Results *all, const char *into, GError **error)
{
    Wanted wanted = find_wanted(merge);

    merge->timed = wanted.endless || wanted.duration != NULL;
    merge->shards = wanted.sharded->options.shards;
    return find_gaps(merge, &wanted, all, error) &&
           write_values(merge, &wanted, all, into, error);
}

static Wanted
find_wanted(const Merge *merge)
{
    Wanted wanted = {.seeds = {UINT64_MAX, 0},
                     .sharded = merge->parts->pdata[0]};

    for (unsigned i = 0; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];
        uint64_t first = part->run.seed, count = part->options.seed_count;

        wanted.seeds.first = MIN(wanted.seeds.first, first);
        wanted.seeds.last =
            MAX(wanted.seeds.last, first + MIN(count - 1, UINT64_MAX - first));
        wanted.endless = wanted.endless || count == UINT64_MAX;
        if (part->duration != NULL) {
            wanted.duration = part->duration;
        }
        if (part->options.shards > wanted.sharded->options.shards) {
            wanted.sharded = part;
        }
    }
    return wanted;
}

static bool
find_gaps(Merge *merge, const Wanted *wanted, Results *all, GError **error)
{
    sqlite3_stmt *seeds = results_prepare(
        all,
        "SELECT seed, count(*) = (SELECT count(*) FROM variants)"
        "  FROM runs GROUP BY seed ORDER BY seed < 0, seed",
        error);
    const SweepOptions *sharded = &wanted->sharded->options;
    g_autofree bool *present = g_new0(bool, merge->shards);
    uint64_t next = wanted->seeds.first;
    bool ended = wanted->endless;

    while (seeds != NULL && sqlite3_step(seeds) == SQLITE_ROW) {
        uint64_t seed = (uint64_t)sqlite3_column_int64(seeds, 0);

        present[(seed - sharded->run->seed) % merge->shards] = true;
        if (!ended && sqlite3_column_int(seeds, 1) && seed >= next &&
            seed <= wanted->seeds.last) {
            if (seed > next) {
                add_gap(merge, next, seed - 1);
            }
            next = seed + 1;
            ended = seed == wanted->seeds.last;
        }
    }
    if (!ended) {
        add_gap(merge, next, wanted->seeds.last);
    }
    for (unsigned shard = 1;
         merge->shards > 1 && shard <= MIN(merge->shards, sharded->seed_count);
         shard++) {
        if (!present[shard - 1]) {
            g_array_append_val(merge->missing_shards, shard);
        }
    }
    return results_end(all, seeds, error);
}

static void
add_gap(Merge *merge, uint64_t first, uint64_t last)
{
    MergeRange gap = {first, last};

    merge->missing += last - first + 1;
    if (merge->gaps->len < MERGE_GAPS_MAX) {
        g_array_append_val(merge->gaps, gap);
    }
}

static bool
write_values(const Merge *merge, const Wanted *wanted, Results *all,
             const char *into, GError **error)
{
    g_autofree char *first = g_strdup_printf("%" PRIu64, wanted->seeds.first);
    g_autofree char *count = g_strdup_printf(
        "%" PRIu64, wanted->seeds.last - wanted->seeds.first + 1);
    g_autofree char *shards = g_strdup_printf("%u", merge->shards);
    g_autofree char *command = whole_command(merge, wanted, into);
    const char *const values[][2] = {
        {"first_seed", first},
        {"seed_count", wanted->endless ? "" : count},
        {"shards", shards},
        {"command", command},
        {"shard_finished", are_finished(merge) ? "yes" : "no"},
        {"finished", merge_is_complete(merge) ? "yes" : "no"}};
    bool good = true;

    for (unsigned i = 0; good && i < G_N_ELEMENTS(values); i++) {
        good = results_set_value(all, values[i][0], values[i][1], error);
    }
    return good;
}

/* Returns the command of one sweep over all seeds. */
static char *
whole_command(const Merge *merge, const Wanted *wanted, const char *into)
{
    const MergePart *part = merge->parts->pdata[0];
    g_autofree char *words = arguments_text(part->words);
    GString *text = g_string_new(words);

    g_string_append_printf(text, " --seed%s %" PRIu64,
                           wanted->endless ? "" : "s", wanted->seeds.first);
    if (!wanted->endless) {
        g_string_append_printf(text, "..%" PRIu64, wanted->seeds.last);
    }
    if (wanted->duration != NULL) {
        shell_word(text, "--for");
        shell_word(text, wanted->duration);
    }
    shell_word(text, "--out");
    shell_word(text, into);
    return g_string_free(text, FALSE);
}

static bool
are_finished(const Merge *merge)
{
    for (unsigned i = 0; i < merge->parts->len; i++) {
        if (merge_part_is_unfinished(merge->parts->pdata[i])) {
            return false;
        }
    }
    return true;
}

bool
merge_is_complete(const Merge *merge)
{
    return merge->left_out->len == 0 && merge->missing_shards->len == 0 &&
           (merge->timed ? are_finished(merge) : merge->missing == 0);
}
