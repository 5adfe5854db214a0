/* SPDX-License-Identifier: Apache-2.0 */
/* Says what a merge found out about its parts. The screen shows the first few
 * entries of each list. */
#include <inttypes.h>
#include <string.h>

#include "sim/sweep/merge/merge.h"
#include "sim/sweep/database/sweep_conditions.h"
#include "sim/util/json_text.h"
#include "sim/util/shell_word.h"

#define SHOWN             4u
#define DIFFERENCES_SHOWN 12u
/* No command is offered for a gap of this many seeds for each run. */
#define FAR_APART 1000u
/* Begins another line of the same subject. */
#define MORE "\n              "

static void print_overlap(FILE *stream, const Merge *merge);
static void print_gaps(FILE *stream, const Merge *merge);
static bool can_continue(const Merge *merge);
static bool are_far_apart(const Merge *merge);
static void print_shards(FILE *stream, const Merge *merge);
static char *shard_line(const Merge *merge, unsigned shard);
static bool print_first_seeds(FILE *stream, const Merge *merge);
static void print_builds(FILE *stream, const Merge *merge);
static void print_differences(FILE *stream, const Merge *merge);
static GArray *differences_of(const Merge *merge, const MergePart *part);
static void print_unfinished(FILE *stream, const Merge *merge);
static void print_list(FILE *stream, const GPtrArray *texts,
                       const char *between);
static GPtrArray *texts_new(void);
static GPtrArray *gap_texts(const Merge *merge);
static GPtrArray *shard_texts(const Merge *merge);
static void add_texts(JsonBuilder *json, const char *name,
                      const GPtrArray *texts);

void
merge_print(FILE *stream, const Merge *merge)
{
    const MergePart *last = merge->parts->pdata[merge->parts->len - 1];
    unsigned given = merge->parts->len - last->is_unnamed_target;
    double seconds = (double)merge->whole->cpu_ns / 1e9;

    fprintf(stream, "  merged      %u part%s%s: %.1f %s of CPU\n", given,
            given == 1 ? "" : "s",
            last->is_unnamed_target && !last->is_redundant
                ? " and the folder's own runs"
                : "",
            seconds < 3600 ? seconds : seconds / 3600,
            seconds < 3600 ? "s" : "h");
    print_overlap(stream, merge);
    print_builds(stream, merge);
    print_unfinished(stream, merge);
    if (merge->left_out->len > 0) {
        fputs("  left out    ", stream);
        print_list(stream, merge->left_out, MORE);
    }
    if (merge->damaged->len > 0) {
        fputs("  damaged     these run folders are not used:" MORE, stream);
        print_list(stream, merge->damaged, MORE);
    }
    print_gaps(stream, merge);
}

static void
print_overlap(FILE *stream, const Merge *merge)
{
    g_autoptr(GPtrArray) texts = texts_new();

    for (unsigned i = 0; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];

        if (part->shared > 0) {
            g_ptr_array_add(
                texts, g_strdup_printf("%s (%" PRIu64 " of %" PRIu64 ")",
                                       part->folder, part->shared, part->runs));
        }
    }
    if (merge->overlap > 0) {
        fprintf(stream,
                "  overlap     %" PRIu64 " run%s in more than one part, and "
                "listed once:" MORE,
                merge->overlap, merge->overlap == 1 ? " is" : "s are");
        print_list(stream, texts, ", ");
    }
}

static void
print_builds(FILE *stream, const Merge *merge)
{
    g_autoptr(GPtrArray) texts = texts_new();

    if (merge_has_one_build(merge)) {
        return;
    }
    for (unsigned i = 0; i < merge->builds->len; i++) {
        const MergePart *first = NULL;
        unsigned count = 0;
        g_autofree char *more = NULL, *lines = NULL;
        g_autoptr(GArray) differences = NULL;

        for (unsigned j = 0; j < merge->parts->len; j++) {
            const MergePart *part = merge->parts->pdata[j];

            if (strcmp(part->build, merge->builds->pdata[i]) == 0 &&
                count++ == 0) {
                first = part;
            }
        }
        g_assert(first != NULL);
        more = g_strdup_printf(" and %u more", count - 1);
        differences = differences_of(merge, first);
        lines = conditions_text(differences, MORE "  ", DIFFERENCES_SHOWN);
        g_ptr_array_add(
            texts, g_strdup_printf("%s%s: %s%s%s", first->folder,
                                   count > 1 ? more : "", first->build,
                                   lines[0] != '\0' ? MORE "  " : "", lines));
    }
    fputs("  builds      differ, so a seed may replay only with the build of "
          "its part" MORE,
          stream);
    print_differences(stream, merge);
    print_list(stream, texts, MORE);
}

/* Says in words which of merge_part_build_values differ. */
static void
print_differences(FILE *stream, const Merge *merge)
{
    static const char *const words[] = {
        "seedbed itself differs",
        "your program, or a library, input or .dist file, differs (\"files\")",
        "the program of --against differs"};

    for (unsigned i = 0; i < G_N_ELEMENTS(words); i++) {
        if (strstr(merge_part_value(merge->whole, merge_part_build_values[i]),
                   MERGE_PART_BUILDS) != NULL) {
            fprintf(stream, "%s" MORE, words[i]);
        }
    }
}

/* Compares the first part with @part. The caller owns the array. */
static GArray *
differences_of(const Merge *merge, const MergePart *part)
{
    const MergePart *first = merge->parts->pdata[0];
    g_autoptr(Conditions) a = sweep_conditions_new(first->values);
    g_autoptr(Conditions) b = sweep_conditions_new(part->values);

    return conditions_compare(a, b);
}

static void
print_unfinished(FILE *stream, const Merge *merge)
{
    g_autoptr(GPtrArray) queued = texts_new();
    g_autoptr(GPtrArray) texts = texts_new();

    for (unsigned i = 0; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];

        if (merge_part_is_queued(part)) {
            g_ptr_array_add(queued, g_strdup(part->folder));
        } else if (merge_part_is_unfinished(part)) {
            g_ptr_array_add(texts, g_strdup_printf("%s (%" PRIu64 " run%s)",
                                                   part->folder, part->runs,
                                                   part->runs == 1 ? "" : "s"));
        }
    }
    if (queued->len > 0) {
        fputs("  not run     these parts have only the runs of an earlier "
              "submission:" MORE,
              stream);
        print_list(stream, queued, ", ");
    }
    if (texts->len > 0) {
        fputs("  unfinished  ", stream);
        print_list(stream, texts, ", ");
    }
}

static void
print_gaps(FILE *stream, const Merge *merge)
{
    g_autoptr(GPtrArray) gaps = gap_texts(merge);

    if (merge->missing_shards->len > 0 && !print_first_seeds(stream, merge)) {
        print_shards(stream, merge);
    }
    if (merge->missing == 0) {
        return;
    }
    fprintf(stream,
            "  gap         %" PRIu64 " of %" PRIu64 " seeds %s missing: ",
            merge->missing, merge->bounded.last - merge->bounded.first + 1,
            merge->missing == 1 ? "is" : "are");
    print_list(stream, gaps, ", ");
    if (are_far_apart(merge)) {
        fputs("              the parts have seeds that are far apart; if you "
              "meant that, ignore the gap\n",
              stream);
    } else if (can_continue(merge)) {
        fprintf(stream, "              to run them: %s --resume\n",
                merge->gap_command);
    }
}

/* Returns false if the parts show that the files have changed. A sweep would
 * then refuse to continue. */
static bool
can_continue(const Merge *merge)
{
    return merge_has_one_build(merge) && !merge->has_odd_part;
}

/* Returns true if the gap is much too large to be a forgotten part. */
static bool
are_far_apart(const Merge *merge)
{
    return merge->missing / FAR_APART > merge->whole->runs &&
           merge->whole->finished && merge->missing_shards->len == 0;
}

/* Without a time limit, the command for all missing seeds follows later. */
static void
print_shards(FILE *stream, const Merge *merge)
{
    const GArray *shards = merge->missing_shards;
    unsigned first = g_array_index(shards, unsigned, 0);
    const char *into = merge->whole->folder;
    g_autoptr(GPtrArray) texts = texts_new();
    g_autofree char *folder = g_strdup_printf("%s/parts/%u", into, first);
    g_autoptr(GString) command = g_string_new(merge->shard_command);

    for (unsigned i = 0; i < MIN(shards->len, SHOWN + 1); i++) {
        g_ptr_array_add(texts,
                        shard_line(merge, g_array_index(shards, unsigned, i)));
    }
    fputs("  gap         ", stream);
    print_list(stream, texts, MORE);
    fprintf(stream, "              if %s run, add its folder to the merge\n",
            shards->len == 1 ? "it has" : "one of them has");
    if (merge->shard_command == NULL || !can_continue(merge)) {
        return;
    }
    g_string_append_printf(command, " --shard %u/%u --resume --out", first,
                           merge->shards);
    shell_word(command, folder);
    g_string_append_c(command, ';');
    shell_word(command, merge->whole->words->pdata[0]);
    shell_word(command, "merge");
    shell_word(command, into);
    shell_word(command, folder);
    fprintf(stream, "              to run %u/%u: %s\n", first, merge->shards,
            command->str);
}

static char *
shard_line(const Merge *merge, unsigned shard)
{
    uint64_t seed = merge->shard_seeds.first + (shard - 1);
    uint64_t more = (merge->shard_seeds.last - seed) / merge->shards;
    GString *line = g_string_new(NULL);

    g_string_printf(line, "shard %u/%u is missing: seed%s %" PRIu64, shard,
                    merge->shards, more > 0 ? "s" : "", seed);
    for (uint64_t i = 1; i <= MIN(more, 2); i++) {
        g_string_append_printf(line, ", %" PRIu64, seed + i * merge->shards);
    }
    g_string_append(line, more > 2 ? ", ..." : "");
    return g_string_free(line, FALSE);
}

/* Shards with different first seeds do not divide the same seeds. Returns false
 * without printing if there are none, or if a shard was not given at all. */
static bool
print_first_seeds(FILE *stream, const Merge *merge)
{
    const MergePart *first = NULL, *other = NULL;
    unsigned count = 0;

    for (unsigned i = 0; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];

        if (part->options.shards == merge->shards && !part->is_unnamed_target) {
            first = first != NULL ? first : part;
            other = part->run.seed != first->run.seed ? part : other;
            count++;
        }
    }
    if (other == NULL || count < merge->shards) {
        return false;
    }
    fprintf(stream,
            "  gap         the first seeds of the shards differ: %" PRIu64
            " in %s, %" PRIu64 " in %s;" MORE
            "give all shards the same seeds\n",
            first->run.seed, first->folder, other->run.seed, other->folder);
    return true;
}

/* Ends the line. */
static void
print_list(FILE *stream, const GPtrArray *texts, const char *between)
{
    for (unsigned i = 0; i < MIN(texts->len, SHOWN + 1); i++) {
        fprintf(stream, "%s%s", i > 0 ? between : "",
                i < SHOWN ? (const char *)texts->pdata[i]
                          : "... (see summary.json)");
    }
    fputc('\n', stream);
}

static GPtrArray *
texts_new(void)
{
    return g_ptr_array_new_with_free_func(g_free);
}

static GPtrArray *
gap_texts(const Merge *merge)
{
    GPtrArray *texts = texts_new();

    for (unsigned i = 0; i < merge->gaps->len; i++) {
        MergeRange gap = g_array_index(merge->gaps, MergeRange, i);

        g_ptr_array_add(texts, gap.first == gap.last
                                   ? g_strdup_printf("%" PRIu64, gap.first)
                                   : g_strdup_printf("%" PRIu64 "..%" PRIu64,
                                                     gap.first, gap.last));
    }
    return texts;
}

static GPtrArray *
shard_texts(const Merge *merge)
{
    GPtrArray *texts = texts_new();

    for (unsigned i = 0; i < merge->missing_shards->len; i++) {
        unsigned shard = g_array_index(merge->missing_shards, unsigned, i);

        g_ptr_array_add(texts, g_strdup_printf("%u/%u", shard, merge->shards));
    }
    return texts;
}

void
merge_print_json(JsonBuilder *json, const Merge *merge)
{
    g_autoptr(GPtrArray) shards = shard_texts(merge);
    g_autoptr(GPtrArray) gaps = gap_texts(merge);

    json_text_object(json, "merge");
    MEMBER("complete", boolean, merge_is_complete(merge));
    json_text_array(json, "parts");
    for (unsigned i = 0; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];
        g_autoptr(GArray) differences = differences_of(merge, part);

        if (part->is_unnamed_target && part->is_redundant) {
            continue;
        }
        json_builder_begin_object(json);
        MEMBER("folder", string, part->folder);
        MEMBER("build", string, part->build);
        MEMBER("runs", int, (gint64)part->runs);
        MEMBER("overlap", int, (gint64)part->shared);
        MEMBER("finished", boolean, part->finished);
        conditions_json(json, "differences", differences);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
    add_texts(json, "left_out", merge->left_out);
    add_texts(json, "damaged", merge->damaged);
    add_texts(json, "builds", merge->builds);
    MEMBER("overlap", int, (gint64)merge->overlap);
    MEMBER("missing_seeds", int, (gint64)MIN(merge->missing, INT64_MAX));
    add_texts(json, "gaps", gaps);
    add_texts(json, "missing_shards", shards);
    json_builder_end_object(json);
}

static void
add_texts(JsonBuilder *json, const char *name, const GPtrArray *texts)
{
    json_text_array(json, name);
    for (unsigned i = 0; i < texts->len; i++) {
        json_builder_add_string_value(json, texts->pdata[i]);
    }
    json_builder_end_array(json);
}
