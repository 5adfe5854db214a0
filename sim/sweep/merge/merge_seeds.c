/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the seeds that the parts were to run with those that they have. The
 * whole sweep goes from the smallest first seed to the largest last one. Parts
 * without a last seed end wherever their time is over, so they are left out of
 * the search for missing seeds. */
#include <inttypes.h>
#include <string.h>

#include "sim/sweep/merge/merge_private.h"
#include "sim/util/arguments.h"
#include "sim/util/shell_word.h"

/* The seeds that a sweep with --for was to run. They may be missing without a
 * gap, because its time was over. */
typedef struct TimedShard {
    MergeRange seeds; /* of all shards; without an end, up to UINT64_MAX */
    uint64_t shard, shards;
} TimedShard;

/* The seeds that all parts together were to run. */
typedef struct Wanted {
    MergeRange seeds;
    /* The same for the parts that have a last seed; may be empty. Only these
     * seeds can be missing. */
    MergeRange bounded;
    bool endless;
    const char *duration;     /* of a part with --for, or NULL */
    const MergePart *sharded; /* a part with the most shards */
    GArray *timed_shards;     /* of TimedShard */
} Wanted;

static Wanted find_wanted(const Merge *merge);
static MergeRange seeds_of(const MergePart *part);
static MergeRange bounded_seeds_of(const MergePart *part);
static void widen(MergeRange *range, MergeRange other);
static void add_timed_shards(GArray *timed_shards, const MergePart *part);
static void add_timed_shard(GArray *timed_shards, TimedShard timed);
static char *timed_shards_text(const GArray *timed_shards);
static bool covers(const GArray *timed_shards, const TimedShard *endless,
                   MergeRange seeds, uint64_t step);
static bool least_common_multiple(uint64_t *number, uint64_t other);
static const TimedShard *timed_shard_with(const GArray *timed_shards,
                                          const TimedShard *endless,
                                          uint64_t seed);
static void find_endless_shards(Merge *merge, const GArray *timed_shards);
static bool find_shards(Merge *merge, const MergePart *sharded, Results *all,
                        GError **error);
static bool find_gaps(Merge *merge, const Wanted *wanted, Results *all,
                      GError **error);
static void add_gap(Merge *merge, const Wanted *wanted, uint64_t first,
                    uint64_t last);
static bool write_values(const Merge *merge, const Wanted *wanted, Results *all,
                         const char *into, GError **error);
static char *range_text(MergeRange range);
static char *whole_command(const Merge *merge, const Wanted *wanted,
                           const char *into);
static bool any_part(const Merge *merge, bool (*is)(const MergePart *part));

bool
merge_seeds(Merge *merge, Results *all, const char *into, GError **error)
{
    Wanted wanted = find_wanted(merge);
    const Wanted bounded = {.seeds = wanted.bounded};
    g_autoptr(GArray) timed_shards =
        g_array_new(FALSE, FALSE, sizeof(TimedShard));

    for (unsigned i = 0; i < merge->parts->len; i++) {
        add_timed_shards(timed_shards, merge->parts->pdata[i]);
    }
    wanted.timed_shards = timed_shards;
    merge->timed = wanted.endless || wanted.duration != NULL;
    merge->bounded = wanted.bounded;
    merge->gap_command = whole_command(merge, &bounded, into);
    merge->shards = wanted.sharded->options.shards;
    if (!find_gaps(merge, &wanted, all, error) ||
        !find_shards(merge, wanted.sharded, all, error)) {
        return false;
    }
    find_endless_shards(merge, timed_shards);
    if (merge->timed) {
        const Wanted shard = {.seeds = merge->shard_seeds,
                              .endless = merge->shard_seeds.last == UINT64_MAX,
                              .duration = wanted.duration};

        merge->shard_command = whole_command(merge, &shard, NULL);
    }
    return write_values(merge, &wanted, all, into, error);
}

static Wanted
find_wanted(const Merge *merge)
{
    Wanted wanted = {.seeds = {UINT64_MAX, 0},
                     .bounded = {UINT64_MAX, 0},
                     .sharded = merge->parts->pdata[0]};

    for (unsigned i = 0; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];

        widen(&wanted.seeds, seeds_of(part));
        widen(&wanted.bounded, bounded_seeds_of(part));
        wanted.endless =
            wanted.endless || part->options.seed_count == UINT64_MAX;
        if (part->duration != NULL) {
            wanted.duration = part->duration;
        }
        if (part->options.shards > wanted.sharded->options.shards) {
            wanted.sharded = part;
        }
    }
    return wanted;
}

static MergeRange
seeds_of(const MergePart *part)
{
    uint64_t first = part->run.seed, count = part->options.seed_count;

    return (MergeRange){first,
                        count == UINT64_MAX
                            ? UINT64_MAX
                            : first + MIN(count - 1, UINT64_MAX - first)};
}

/* Returns an empty range for a sweep without a last seed. A merge with such a
 * part has stored the seeds of its other parts. */
static MergeRange
bounded_seeds_of(const MergePart *part)
{
    const char *text = merge_part_value(part, "due_seeds");
    const char *dots = strstr(text, "..");

    if (part->options.seed_count != UINT64_MAX) {
        return seeds_of(part);
    }
    return dots == NULL ? (MergeRange){UINT64_MAX, 0}
                        : (MergeRange){g_ascii_strtoull(text, NULL, 10),
                                       g_ascii_strtoull(dots + 2, NULL, 10)};
}

static void
widen(MergeRange *range, MergeRange other)
{
    range->first = MIN(range->first, other.first);
    range->last = MAX(range->last, other.last);
}

/* A folder of several shards, or of an earlier merge, has stored its timed
 * shards. The command that a merge has written never ran, so it adds none. */
static void
add_timed_shards(GArray *timed_shards, const MergePart *part)
{
    g_auto(GStrv) stored =
        g_strsplit(merge_part_value(part, "timed_seeds"), " ", 0);

    if (part->runs == 0 || part->is_test) {
        return;
    }
    for (char **text = stored; *text != NULL; text++) {
        g_auto(GStrv) words = g_strsplit_set(*text, "-:/", 0);
        uint64_t numbers[4] = {0};

        for (unsigned i = 0; i < G_N_ELEMENTS(numbers) && words[i] != NULL;
             i++) {
            numbers[i] = g_ascii_strtoull(words[i], NULL, 10);
        }
        /* If the named parts have all runs of the target, ignores its shards
         * without an end: the parts say which shards there are. */
        if (numbers[1] != UINT64_MAX || !part->is_unnamed_target ||
            !part->is_redundant) {
            add_timed_shard(
                timed_shards,
                (TimedShard){{numbers[0], numbers[1]}, numbers[2], numbers[3]});
        }
    }
    if (part->duration != NULL &&
        strcmp(part->options.command,
               merge_part_value(part, "merge_command")) != 0) {
        add_timed_shard(
            timed_shards,
            (TimedShard){seeds_of(part), part->own_shard, part->own_shards});
    }
}

static void
add_timed_shard(GArray *timed_shards, TimedShard timed)
{
    for (unsigned i = 0; i < timed_shards->len; i++) {
        if (memcmp(&g_array_index(timed_shards, TimedShard, i), &timed,
                   sizeof timed) == 0) {
            return;
        }
    }
    if (timed.shards >= 1 && timed.shards <= SWEEP_SHARDS_MAX) {
        g_array_append_val(timed_shards, timed);
    }
}

static char *
timed_shards_text(const GArray *timed_shards)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < timed_shards->len; i++) {
        const TimedShard *timed = &g_array_index(timed_shards, TimedShard, i);

        g_string_append_printf(text,
                               "%s%" PRIu64 "-%" PRIu64 ":%" PRIu64 "/%" PRIu64,
                               i > 0 ? " " : "", timed->seeds.first,
                               timed->seeds.last, timed->shard, timed->shards);
    }
    return g_string_free(text, FALSE);
}

/* Returns true if timed_shard_with() finds every @step-th seed of @seeds. There
 * may be too many seeds to try. But the pattern repeats after a period: the
 * least common multiple of @step and of the numbers of shards that were used.
 * So after one period, this skips to where the first of these shards ends. */
static bool
covers(const GArray *timed_shards, const TimedShard *endless, MergeRange seeds,
       uint64_t step)
{
    uint64_t since = seeds.first, end = seeds.last, period = step;

    for (uint64_t seed = seeds.first;; seed += step) {
        const TimedShard *timed = timed_shard_with(timed_shards, endless, seed);

        if (timed == NULL || !least_common_multiple(&period, timed->shards)) {
            return false;
        }
        end = MIN(end, timed->seeds.last);
        if (seed - since >= period - step) {
            seed += end > seed ? (end - seed) / step * step : 0;
            since = seed + step;
            end = seeds.last;
            period = step;
        }
        if (seeds.last - seed < step) {
            return true;
        }
    }
}

/* Replaces *@number with its least common multiple with @other. Returns false
 * if that is too large. */
static bool
least_common_multiple(uint64_t *number, uint64_t other)
{
    uint64_t factor = 1;

    while (*number % other * factor % other != 0) {
        factor++;
    }
    return g_uint64_checked_mul(number, *number, factor);
}

/* Of the timed shards that have @seed, returns the largest, or NULL. Looks at
 * those with the seeds of @endless, or for NULL at those with an end. */
static const TimedShard *
timed_shard_with(const GArray *timed_shards, const TimedShard *endless,
                 uint64_t seed)
{
    const TimedShard *best = NULL;

    for (unsigned i = 0; i < timed_shards->len; i++) {
        const TimedShard *timed = &g_array_index(timed_shards, TimedShard, i);
        MergeRange own = timed->seeds;

        if ((best == NULL || timed->shards < best->shards) &&
            (endless != NULL
                 ? own.last == UINT64_MAX && own.first == endless->seeds.first
                 : own.last != UINT64_MAX) &&
            own.first <= seed && seed <= own.last &&
            (seed - own.first) % timed->shards + 1 == timed->shard) {
            best = timed;
        }
    }
    return best;
}

/* A sweep without an end has no gaps to find. Each of its shards needs parts
 * that begin at the same seed and have no end either. */
static void
find_endless_shards(Merge *merge, const GArray *timed_shards)
{
    const TimedShard *done = NULL;

    for (unsigned i = 0;
         i < timed_shards->len && merge->missing_shards->len == 0; i++) {
        const TimedShard *timed = &g_array_index(timed_shards, TimedShard, i);
        uint64_t first = timed->seeds.first;

        if (timed->seeds.last != UINT64_MAX ||
            (done != NULL && done->seeds.first == first &&
             done->shards == timed->shards)) {
            continue;
        }
        for (unsigned shard = 1;
             shard <= timed->shards && shard - 1 <= UINT64_MAX - first;
             shard++) {
            if (!covers(timed_shards, timed,
                        (MergeRange){first + shard - 1, UINT64_MAX},
                        timed->shards)) {
                g_array_append_val(merge->missing_shards, shard);
                merge->shards = (unsigned)timed->shards;
                merge->shard_seeds = timed->seeds;
            }
        }
        done = timed;
    }
}

/* A shard of a test may have no seeds, so it leaves a mark. */
static bool
has_tried(const Merge *merge, unsigned shard, unsigned shards)
{
    g_autofree char *mark = g_strdup_printf(RESULTS_TEST_SHARD, shard, shards);
    bool found = false;

    for (unsigned i = 0; !found && i < merge->parts->len; i++) {
        found = merge_part_value(merge->parts->pdata[i], mark)[0] != '\0';
    }
    return found;
}

/* A timed part that begins at a later seed is no substitute for a shard, so its
 * runs are not counted. */
static bool
find_shards(Merge *merge, const MergePart *sharded, Results *all,
            GError **error)
{
    sqlite3_stmt *seeds = results_prepare(
        all, "SELECT seed FROM runs EXCEPT SELECT try FROM tries", error);
    g_autofree bool *present = g_new0(bool, merge->shards);
    MergeRange own = seeds_of(sharded);
    uint64_t count = MIN(merge->shards, sharded->options.seed_count);

    merge->shard_seeds = own;
    for (unsigned i = 0; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];

        if (part->duration != NULL && part->options.shards == 1 &&
            part->run.seed > own.first + (count - 1)) {
            own.last = MIN(own.last, part->run.seed - 1);
        }
    }
    while (seeds != NULL && sqlite3_step(seeds) == SQLITE_ROW) {
        uint64_t seed = (uint64_t)sqlite3_column_int64(seeds, 0);

        if (seed >= own.first && seed <= own.last) {
            present[(seed - own.first) % merge->shards] = true;
        }
    }
    for (unsigned shard = 1; merge->shards > 1 && shard <= count; shard++) {
        if (sharded->is_test ? !has_tried(merge, shard, merge->shards) &&
                                   !has_tried(merge, 1, 1)
                             : !present[shard - 1]) {
            g_array_append_val(merge->missing_shards, shard);
        }
    }
    return results_end(all, seeds, error);
}

static bool
find_gaps(Merge *merge, const Wanted *wanted, Results *all, GError **error)
{
    sqlite3_stmt *seeds =
        results_prepare(all,
                        "SELECT seed FROM runs GROUP BY seed"
                        "  HAVING count(*) = (SELECT count(*) FROM variants)"
                        "  ORDER BY seed < 0, seed",
                        error);
    uint64_t next = wanted->bounded.first;
    bool ended = next > wanted->bounded.last;

    while (seeds != NULL && !ended && sqlite3_step(seeds) == SQLITE_ROW) {
        uint64_t seed = (uint64_t)sqlite3_column_int64(seeds, 0);

        if (seed >= next && seed <= wanted->bounded.last) {
            if (seed > next) {
                add_gap(merge, wanted, next, seed - 1);
            }
            next = seed + 1;
            ended = seed == wanted->bounded.last;
        }
    }
    if (!ended) {
        add_gap(merge, wanted, next, wanted->bounded.last);
    }
    return results_end(all, seeds, error);
}

static void
add_gap(Merge *merge, const Wanted *wanted, uint64_t first, uint64_t last)
{
    MergeRange gap = {first, last};

    merge->missing += last - first + 1;
    merge->lacks_seeds =
        merge->lacks_seeds || !covers(wanted->timed_shards, NULL, gap, 1);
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
    const char *state = any_part(merge, merge_part_is_queued)
                            ? MERGE_PART_QUEUED
                        : any_part(merge, merge_part_is_unfinished) ? "no"
                                                                    : "yes";
    g_autofree char *bounded = range_text(wanted->bounded);
    g_autofree char *timed = timed_shards_text(wanted->timed_shards);
    const char *const values[][2] = {
        {"timed_seeds", timed},
        {"merge_command", command},
        {"due_seeds", bounded},
        {"first_seed", first},
        {"seed_count", wanted->endless ? "" : count},
        {"shards", shards},
        {"command", command},
        {"shard_finished", state},
        {"finished", merge_is_complete(merge) ? "yes" : "no"}};
    bool good = true;

    for (unsigned i = 0; good && i < G_N_ELEMENTS(values); i++) {
        good = results_set_value(all, values[i][0], values[i][1], error);
    }
    return good;
}

static char *
range_text(MergeRange range)
{
    return range.first > range.last ? g_strdup("")
                                    : g_strdup_printf("%" PRIu64 "..%" PRIu64,
                                                      range.first, range.last);
}

/* Returns the command of one sweep over all seeds. @into may be NULL. */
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
    if (into != NULL) {
        shell_word(text, "--out");
        shell_word(text, into);
    }
    return g_string_free(text, FALSE);
}

static bool
any_part(const Merge *merge, bool (*is)(const MergePart *part))
{
    for (unsigned i = 0; i < merge->parts->len; i++) {
        if (is(merge->parts->pdata[i])) {
            return true;
        }
    }
    return false;
}

bool
merge_is_complete(const Merge *merge)
{
    return merge->left_out->len == 0 && merge->missing_shards->len == 0 &&
           !merge->lacks_seeds &&
           !any_part(merge, merge->timed ? merge_part_is_unfinished
                                         : merge_part_is_queued);
}
