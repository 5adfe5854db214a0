/* SPDX-License-Identifier: Apache-2.0 */
/* Combines sweeps of one scenario into one, as if one machine had run all their
 * seeds. The sweeps that are combined are called parts. They are only read.
 *
 * A sweep that is already in the target folder counts as another part, so a
 * merge never loses a run. If the process dies, the folder has its earlier
 * database or the complete new one. */
#ifndef SEEDBED_MERGE_H
#define SEEDBED_MERGE_H

#include <json-glib/json-glib.h>
#include <stdio.h>

#include "sim/sweep/merge/merge_part.h"

/* Seeds from @first to @last, both included. */
typedef struct MergeRange {
    uint64_t first, last;
} MergeRange;

/* The most ranges of missing seeds that are listed. */
#define MERGE_GAPS_MAX 100u

/* A value of the table `sweep`: the number of runs that the sums of rates,
 * facts and criteria lack, because parts overlapped. */
#define MERGE_UNSUMMED "runs_without_sums"
/* A value of the same table: the lines of Merge.left_out. */
#define MERGE_LEFT_OUT "left_out"

struct Merge {
    GPtrArray *parts;       /* of MergePart */
    GPtrArray *left_out;    /* a line for each folder that is not merged */
    bool has_odd_part;      /* one of these has other settings */
    GPtrArray *damaged;     /* a line for each run folder that is not used */
    GPtrArray *builds;      /* the different values of MergePart.build */
    uint64_t overlap;       /* runs that several of the given parts have */
    uint64_t unsummed;      /* see MERGE_UNSUMMED */
    MergeRange bounded;     /* the seeds of the parts that have a last one */
    uint64_t missing;       /* those of them that lack a run */
    bool lacks_seeds;       /* and not only because of a time limit */
    char *gap_command;      /* with --resume, it runs the missing seeds */
    GArray *gaps;           /* of MergeRange: the first of these seeds */
    unsigned shards;        /* the N of --shard K/N */
    GArray *missing_shards; /* of unsigned: each K that is missing */
    MergeRange shard_seeds; /* the seeds that these shards divide */
    char *shard_command;    /* with --shard and --out, it runs one; or NULL */
    bool timed;             /* a part has a time limit */
    MergePart *whole;       /* the result; its options are for a summary */
    SweepOutcome outcome;   /* likewise */
};

/* Reads @folders, which end with NULL, for a merge into the folder @into.
 * Writes nothing. If they cannot be merged, returns NULL and sets @error. With
 * @leave_out, parts with other settings than the oldest one are left out
 * instead. */
Merge *merge_new(const char *into, char *const *folders, bool leave_out,
                 GError **error);
/* Merges the parts. Returns 0, also if runs are missing. Otherwise returns
 * RUN_BAD_ARGUMENTS or RUN_INTERNAL, and sets @error to one line. */
int merge_run(Merge *merge, const char *into, GError **error);
/* Returns true if no part was left out, and no run is missing. */
bool merge_is_complete(const Merge *merge);
/* Returns true if all runs are of the same build. */
bool merge_has_one_build(const Merge *merge);
/* NULL is allowed. */
void merge_free(Merge *merge);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Merge, merge_free)

/* Prints the lines of a summary that are about the parts. */
void merge_print(FILE *stream, const Merge *merge);
/* Adds the same as the member "merge" of an open object. */
void merge_print_json(JsonBuilder *json, const Merge *merge);

#endif
