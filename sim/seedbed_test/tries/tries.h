/* SPDX-License-Identifier: Apache-2.0 */
/* Tries faults, races and restarts at the requests between services, and
 * judges them. seedbed-sweep(5) describes the tables and files. */
#ifndef SEEDBED_TRIES_H
#define SEEDBED_TRIES_H

#include <json-glib/json-glib.h>

#include "sim/seedbed_test/tries/run/try_files.h"
#include "sim/sweep/sweep_job.h"

/* In the table `sweep`: an object about the run without faults. */
#define TRIES_BASELINE "test_baseline"
/* The cause of a failure of the run without faults. */
#define TRIES_NO_FAULT "when there is no fault at all"

/* SQL about `own`, a row of request_order: the request has no try, and losing
 * the nearest tried requests on both sides has given equal results. */
#define TRIES_INFERRED                                                         \
    "NOT EXISTS(SELECT 1 FROM request_tries WHERE request = own.request"       \
    "  AND fault = 'lost-request') AND " TRIES_BESIDE(                         \
        "<", "DESC") " = " TRIES_BESIDE(">", "")
#define TRIES_BESIDE(side, order)                                              \
    "(SELECT iif(outcome IN ('missed', 'error', 'unconfirmed'), NULL,"         \
    "  outcome) || (SELECT"                                                    \
    "  json_group_array(kind) FROM try_symptoms WHERE request = try.request"   \
    "  AND fault = try.fault) FROM request_order JOIN request_tries AS try"    \
    "  USING(request) WHERE fault = 'lost-request' AND stretch = own.stretch"  \
    "  AND place " side " own.place ORDER BY place " order " LIMIT 1)"

/* SQL about `own`, a row of request_tries: it has a symptom that is not
 * accepted, or a rough edge, whose entry may accept nothing worse; a longer
 * try could still change the verdict. */
#define TRIES_UNACCEPTED                                                       \
    "EXISTS(SELECT 1 FROM try_symptoms WHERE (entry = 0 OR rank < 0)"          \
    "  AND (request, fault) = (own.request, own.fault))"
#define TRIES_UNPROVEN                                                         \
    "(outcome = 'unconfirmed' OR iif(json_valid(detail),"                      \
    "  json_extract(detail, '$.unproven'), 0) >= 2 - " TRIES_UNACCEPTED        \
    "  AND NOT EXISTS(SELECT 1 FROM try_symptoms WHERE kind = own.kind"        \
    "    AND entry = 0 AND level = 'bug'))"

/* SQL for a table with a row for each writing route. The survey lists the
 * requests that get `closed`, as negative numbers those that get twins, and as
 * strings those that get `lost-request`. */
#define TRIES_ROUTES                                                           \
    "(SELECT test_request AS route, "                                          \
    "  sum(planned.value > 0 AND planned.type <> 'text') AS commits,"          \
    "  total(fault = 'closed' AND outcome NOT IN ('missed', 'error'))"         \
    "    AS struck,"                                                           \
    "  max(iif(planned.value < 0, ifnull(outcome, 'not tried'), ''))"          \
    "    AS twins, count(nullif(outcome, 'error')) = count(*) AND"             \
    "    min(outcome <> 'missed' OR fault = 'twins') AS surveyed"              \
    "  FROM sweep, json_each(iif(json_valid(sweep.value), sweep.value,"        \
    "    '{}'), '$.survey') AS planned"                                        \
    "  CROSS JOIN requests ON requests.request = abs(planned.value)"           \
    "  LEFT JOIN request_tries AS try ON try.request = requests.request"       \
    "    AND fault = iif(planned.value < 0, 'twins',"                          \
    "      iif(planned.type = 'text', 'lost-request', 'closed'))"              \
    "  WHERE name = '" TRIES_BASELINE "' GROUP BY 1)"

typedef struct TriesProgress {
    uint64_t baseline_ns;    /* its real time so far; 0 once it has ended */
    bool thorough;           /* tries that have found nothing are made again */
    uint64_t done, total;    /* tries */
    unsigned bugs, suspects; /* findings */
    uint64_t routes[2];      /* that write: those that are surveyed, and all */
    const char *news;        /* a line about the first finding, once; or NULL */
} TriesProgress;

/* Is called every 100 ms or so. Returns false to stop the tries. */
typedef bool (*TriesGoOn)(void *user, const TriesProgress *progress);

/* Makes the tries of this shard that @results lacks, and the folders of their
 * findings. It aims to end at @deadline, a real_clock_now(). @record is a path,
 * or NULL for the usual one. Returns 0, or an exit code with one line in
 * @error. */
int tries_run(const SweepWork *work, Results *results, const char *record,
              uint64_t deadline, TriesGoOn go_on, void *user, GError **error);

/* Returns the TRIES_RECORD_FILE for the run @folder of the finding @kind, or
 * NULL if the database of its test is not there. The caller owns the text. */
char *tries_record_text(const char *folder, const char *kind);
/* Reads that file, or makes up for it in the @folder of an older build. Returns
 * NULL if it is damaged. The caller owns the result. */
JsonNode *tries_record_read(const char *folder, JsonNode *finding);

typedef struct TryRuns TryRuns;

/* TRIES_FAILURE is a bug, a suspect in place of a bug, or a new hang, crash or
 * loss. */
typedef enum TriesHarm { TRIES_ROUGH, TRIES_SUSPECT, TRIES_FAILURE } TriesHarm;

typedef struct TriesAgain {
    unsigned struck;             /* faults */
    char still[1024], kind[512]; /* a symptom that is no fix, or "" */
    bool differs;                /* that symptom is not the finding's */
    TriesHarm harm;              /* of the worst symptom that is no fix */
    char unknown[512];           /* why nothing can be said, or "" */
    char others[2048]; /* lines for failing routes and other symptoms */
} TriesAgain;

/* Looks for @finding, the content of a TRIES_FINDING_FILE, in the code of
 * @runs, and adds its tries to @progress, which other processes may share. If a
 * symptom counts and @out is not NULL, makes its run folder there. Returns
 * false on an error. */
bool tries_again(TryRuns *runs, JsonNode *finding, JsonNode *record,
                 const char *out, TriesProgress *progress, TriesAgain *again,
                 GError **error);

#endif
