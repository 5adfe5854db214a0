/* SPDX-License-Identifier: Apache-2.0 */
/* The result of `seedbed test`. It is read only from the folder, so it is the
 * same after a merge or on another machine. */
#ifndef SEEDBED_FINDINGS_H
#define SEEDBED_FINDINGS_H

#include "sim/scenario/scenario_experiments.h"
#include "sim/sweep/merge/merge.h"
#include "sim/sweep/summary/sweep_summary.h"

typedef enum FindingsOutcome {
    FINDINGS_BUG,
    FINDINGS_SUSPECT,
    FINDINGS_SURVIVED,
    FINDINGS_ADMITTED,
    FINDINGS_UNCONFIRMED,
    FINDINGS_MISSED,
    FINDINGS_ERROR,
    FINDINGS_OUTCOME_COUNT,
} FindingsOutcome;

/* The words of the table request_tries: "bug" and so on. */
extern const char *const findings_outcomes[FINDINGS_OUTCOME_COUNT];

/* The symptoms of tries that have one cause (results_symptoms.h), or all random
 * seeds that have one kind. The texts are those of one example. */
typedef struct Finding {
    FindingsOutcome level; /* FINDINGS_BUG or FINDINGS_SUSPECT */
    const char *kind, *what, *cause;
    int64_t rank;         /* negative for a rough edge: a TryRough */
    unsigned experiment;  /* a TryMethod */
    unsigned experiments; /* a bit for each that has shown it */
    bool random;          /* found by random seeds, which `tries` then counts */
    bool red;             /* a test that fails without faults */
    bool fails;           /* the finding makes the verdict "violated" */
    uint64_t tries, seed;
    const char *folder; /* "findings/SLUG" or "failures/SLUG"; NULL: missing */
    const char *path;   /* `folder` behind the test's folder, or NULL */
    JsonNode *detail;   /* as in finding.json, or NULL */
    const ResultsKnown *known; /* the entry that accepts it, or NULL */
    const char *unrepeated;    /* says that its run did not repeat; else "" */
    GPtrArray *also;           /* the other headlines of its symptoms */
    GPtrArray *kinds;          /* of its symptoms; empty if it is random */
    GString *entries;          /* the lines that would accept it */
    GPtrArray *signatures;     /* of the failures in the runs of its tries */
    uint64_t seeds; /* random seeds that are counted with these tries */
} Finding;

typedef struct FindingsRequest {
    uint64_t number;
    const char *test_request, *caller, *service, *statement;
    uint64_t planned, tries; /* of all experiments */
    uint64_t struck;         /* faults */
    bool has_finding, inferred, is_new;
} FindingsRequest;

typedef struct FindingsExperiment {
    const char *setting; /* "" if the build of the test did not have it */
    uint64_t planned, tries, struck, errors;
} FindingsExperiment;

typedef struct Findings {
    /* Of Finding: bugs, suspects, rough edges, red tests and known ones. */
    GArray *all;
    unsigned bugs, suspects; /* findings that are not known */
    unsigned failing;        /* findings that fail the test */
    unsigned red;            /* the red tests among the bugs */
    unsigned rough;          /* the rough edges among the suspects */
    unsigned rough_failing;  /* the rough edges that fail the test */
    GPtrArray *edges;  /* a sentence with the routes for each sort of them */
    GArray *requests;  /* of FindingsRequest */
    uint64_t reached;  /* requests at which a fault struck */
    uint64_t inferred; /* other requests, whose result is inferred */
    uint64_t routes, surveyed; /* routes that write */
    uint64_t unconfirmed;      /* tries, also those whose tests were not run */
    uint64_t fresh, fresh_reached; /* new requests */
    bool partial; /* a try was not judged, or a request got no fault */
    uint64_t tries, struck, left, outcomes[FINDINGS_OUTCOME_COUNT];
    FindingsExperiment experiments[SCENARIO_EXPERIMENTS];
    const char *error;  /* the most frequent reason of errors, or NULL */
    JsonNode *baseline; /* TRIES_BASELINE, or NULL */
    bool strict, interrupted;
    bool broken;         /* the tests could not be run, so nothing was tried */
    int verdict;         /* RUN_PASS, RUN_VIOLATED or RUN_UNKNOWN */
    const char *unknown; /* why the test cannot pass, and what to do; or NULL */
    MergePart *part;     /* the folder and its options */
    SweepSummary *sweep; /* the random seeds; its `known` counts tries, too */
    GPtrArray *texts;    /* owns all texts */
    JsonNode *limits;    /* an array of all that a pass does not show */
    JsonNode *excused;   /* as in summary.json */
} Findings;

/* Returns true if `seedbed test` has made the database in @folder. */
bool findings_are_in(const char *folder);
/* Reads @folder. @outcome is of the test or merge that has just ended there, or
 * NULL. On an error, returns NULL and sets @error. */
Findings *findings_read(const char *folder, const SweepOutcome *outcome,
                        GError **error);
/* NULL is allowed. */
void findings_free(Findings *findings);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Findings, findings_free)

/* Returns the static words that go before the text of one of the `limits`. */
const char *findings_limit_label(JsonNode *limit);

/* These return texts that the caller owns: the numbers of findings, and the
 * sentences on what was tested, each behind a space. */
char *findings_counts(const Findings *findings);
char *findings_coverage(const Findings *findings);
/* Returns static words: the level in capitals, and the sort of a rough edge
 * with this @rank, or "". */
const char *findings_badge(const Finding *finding);
const char *findings_rough(int64_t rank);
/* Returns @text with its statements cut to their verb and table. The caller
 * owns the result. */
char *findings_brief(const char *text);
/* Returns the frame of the user's code that has sent the request, or NULL. */
JsonNode *findings_source(const Finding *finding);
/* Returns `what` with the place of that frame. The caller owns it. */
char *findings_headline(const Finding *finding);
/* Returns `cause`, or the read and the write of a race. The caller owns it. */
char *findings_cause(const Finding *finding);
/* Returns a static sentence on the usual cure, or "". */
const char *findings_cure(const Finding *finding);
/* Returns the notes of @finding, or the errors of a command that has failed
 * without faults. The caller owns the list. */
char **findings_notes(const Finding *finding);

void findings_print(FILE *stream, const Findings *findings);
/* These return texts that the caller owns: the lines of the summary about
 * @finding, the object for summary.json, and JUnit's XML. */
char *findings_describe(const Finding *finding);
char *findings_json(const Findings *findings);
char *findings_junit(const Findings *findings);

#endif
