/* SPDX-License-Identifier: Apache-2.0 */
/* Tries one fault at each request between services, and judges it against the
 * run without it. seedbed-sweep(5) describes the tables and files. */
#ifndef SEEDBED_TRIES_H
#define SEEDBED_TRIES_H

#include <json-glib/json-glib.h>

#include "sim/sweep/sweep_job.h"

/* In each run folder below SWEEP_FINDINGS_FOLDER. */
#define TRIES_FINDING_FILE "finding.json"
/* The member of a finding that says why its run did not repeat. */
#define TRIES_UNREPEATED "unrepeated"
#define TRIES_OTHER_DIGEST                                                     \
    "the run did not repeat, so a replay may not show this; `seedbed verify` " \
    "finds the first difference"
/* In the table `sweep`: an object about the run without faults. */
#define TRIES_BASELINE "test_baseline"

typedef struct TriesProgress {
    uint64_t done, total;    /* tries */
    unsigned bugs, suspects; /* findings */
} TriesProgress;

/* Is called every 100 ms or so. Returns false to stop the tries. */
typedef bool (*TriesGoOn)(void *user, const TriesProgress *progress);

/* Makes the tries of this shard that @results lacks, and the folders of their
 * findings. It aims to end at @deadline, a real_clock_now(). Returns 0, or an
 * exit code with one line in @error. */
int tries_run(const SweepWork *work, Results *results, uint64_t deadline,
              TriesGoOn go_on, void *user, GError **error);

typedef struct TriesAgain {
    unsigned struck;   /* faults at the request, and at its neighbours */
    char still[1024];  /* the finding, if it is still there; else "" */
    char unknown[512]; /* why nothing can be said, or "" */
} TriesAgain;

/* Looks for @finding, the content of a TRIES_FINDING_FILE, in the code of
 * @run->scenario_given. If it is still there and @out is not NULL, makes its
 * run folder there. Returns like tries_run(). */
int tries_again(const RunOptions *run, JsonNode *finding, const char *out,
                TriesAgain *again, GError **error);

#endif
