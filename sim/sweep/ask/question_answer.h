/* SPDX-License-Identifier: Apache-2.0 */
/* The runs of a question, and the answer that the search draws from them. All
 * of it is data; question_words.h and question_picture.h present it. Values are
 * in the smallest unit of their metric, such as nanoseconds. */
#ifndef SEEDBED_QUESTION_ANSWER_H
#define SEEDBED_QUESTION_ANSWER_H

#include "sim/sweep/question.h"
#include "sim/sweep/summary/sweep_table.h"
#include "sim/util/statistics.h"

/* Indexes of measures. Those of the limits come first. */
#define QUESTION_GOAL     CRITERIA_LIMITS_MAX
#define QUESTION_COST     (QUESTION_GOAL + 1) /* each further metric in turn */
#define QUESTION_MEASURES (QUESTION_COST + 1)
#define QUESTION_ANY      QUESTION_MEASURES /* stands for all limits */

/* A limit, or a metric. */
typedef struct QuestionMeasure {
    char *title;         /* "p99 latency"; NULL: there is no such measure */
    const char *metric;  /* the title of its metric; interned, or NULL */
    Criterion criterion; /* a metric has only the subject */
    CriterionUnit unit;
    double bound;   /* a limit's value, or its time after an event */
    bool at_least;  /* values below the bound miss the limit */
    double share;   /* of the seeds, in which a limit must hold */
    bool yes_or_no; /* the title is about seeds, such as those with an outage */
    bool rare;      /* the share of the seeds says more than their values */
} QuestionMeasure;

typedef struct QuestionReading {
    double value;  /* NAN: none; infinite: never */
    bool at_least; /* the value is only a lower bound */
    bool judged;   /* false if the event of a limit did not happen */
    bool missed;
    const char *reason; /* why a limit has no value; interned, or NULL */
} QuestionReading;

typedef struct QuestionRun {
    bool stored;         /* the database has the run */
    bool used;           /* the search has asked for it */
    const char *failure; /* the signature of a violation; interned, or NULL */
    bool unknown;        /* the run has no verdict */
    QuestionReading readings[QUESTION_MEASURES];
} QuestionRun;

/* One value in one case. Its seeds are counted from the first seed. */
typedef struct QuestionPoint {
    const struct QuestionAnswer *answer;
    const QuestionValue *value;
    const char *label; /* the words for the value; borrowed */
    unsigned index;    /* of the value */
    unsigned variant;
    GArray *runs; /* of QuestionRun, by seed */
    bool tried;
    bool rejected; /* it misses a limit too often, or a run has failed */
    bool eligible; /* it may be recommended */
    bool chosen;   /* it is the answer, or is confirmed to be as good */
    const struct QuestionPoint *beaten_by; /* on new seeds; or NULL */
    unsigned first_new; /* the first seed of its confirmation, or 0 */
} QuestionPoint;

/* Counts of the runs of a point. */
typedef struct QuestionTally {
    unsigned runs, judged;
    unsigned crossed; /* runs that miss a limit */
    unsigned open;    /* those of them that have no value beyond a limit */
    unsigned failed, unknown;
    unsigned barred; /* runs that fail, or miss a limit that must always hold */
    unsigned missed; /* `crossed`; for QUESTION_ANY, also failed or unknown */
} QuestionTally;

/* The values of a measure in the runs of a point. */
typedef struct QuestionFigures {
    unsigned count, never, above_zero;
    double mean, median, least, most; /* NAN if there is no value */
    double quantile; /* the value that the share of the seeds keeps */
    bool at_least;   /* some value is only a lower bound */
} QuestionFigures;

/* The change of a measure from one point to another, in the same seeds. */
typedef struct QuestionChange {
    unsigned seeds;
    double before, after;        /* means, without the pairs with a "never" */
    StatisticsInterval interval; /* of their difference, 95 % */
    bool at_least_before, at_least_after;
    int direction; /* 1: it clearly rises; -1: it clearly falls; else 0 */
    /* The difference, as a share of the higher mean. Near 100 %, it is a share
     * of what the lower one lacks. */
    double size;
    bool by_never; /* the direction is that of the number of "never" */
} QuestionChange;

/* A further metric that is clearly worse with the answer, or harm that the
 * answer has. */
typedef struct QuestionCost {
    QuestionMeasure measure;
    QuestionChange change; /* from the baseline; its direction is 0 for harm */
    QuestionFigures figures;
} QuestionCost;

/* The outcomes before QUESTION_NONE are no answer. */
typedef enum QuestionOutcome {
    QUESTION_UNFINISHED, /* runs are missing */
    QUESTION_UNMEASURED, /* no run has a value of a limit or the goal */
    QUESTION_UNKNOWN,    /* a value might do, but its runs have no verdict */
    QUESTION_FREE_CPU,   /* the rate that was found may need a real CPU */
    QUESTION_NONE,       /* no value keeps the limits */
    QUESTION_FOUND,
} QuestionOutcome;

/* The answer for one value of `each`. */
typedef struct QuestionCase {
    const QuestionValue *value;
    char *words;           /* "3 nodes"; "" without `each` */
    QuestionPoint *points; /* one for each value; part of the answer's */
    QuestionOutcome outcome;
    QuestionPoint *best;     /* the answer, or the closest one; may be NULL */
    QuestionPoint *baseline; /* for the costs of `best`; or NULL */
    unsigned unmeasured;     /* the measure of QUESTION_UNMEASURED */
    unsigned piled_up;       /* new seeds of `best` in which work piles up */
    GArray *costs;           /* of QuestionCost */
} QuestionCase;

typedef struct QuestionAnswer {
    const Question *question; /* borrowed */
    uint64_t first_seed;
    char *key_words; /* NULL for designs and builds */
    QuestionMeasure measures[QUESTION_MEASURES];
    bool identical; /* the varied key has changed nothing in any run */
    QuestionCase *cases;
    QuestionPoint *points, *points_end; /* of all cases, one after another */
    unsigned case_count, value_count;
} QuestionAnswer;

/* Reads the runs of @options->question in @table, without judging them. The
 * caller owns the result. On an error, returns NULL and sets @error. */
QuestionAnswer *question_answer_new(const SweepOptions *options,
                                    const SweepTable *table, GError **error);
/* NULL is allowed. */
void question_answer_free(QuestionAnswer *answer);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(QuestionAnswer, question_answer_free)

/* Finds the costs of each case after the search. On an error, returns false and
 * sets @error. */
bool question_answer_costs(QuestionAnswer *answer, const SweepTable *table,
                           GError **error);

/* Returns a run of @point, which is not `stored` if it is missing. */
QuestionRun *question_answer_run(QuestionPoint *point, unsigned seed);
/* Returns the reading of a run of @point, with the value NAN if it does not
 * count. Metrics are compared in equally many new seeds, even if the limits of
 * a point have needed more. */
QuestionReading question_answer_reading(const QuestionPoint *point,
                                        unsigned seed, unsigned measure);
/* These look at the used runs of @point from the seed @from on. @limit is the
 * number of one, or QUESTION_ANY. */
QuestionTally question_answer_tally(const QuestionPoint *point, unsigned from,
                                    unsigned limit);
QuestionFigures question_answer_figures(const QuestionPoint *point,
                                        unsigned from, unsigned measure);
/* Returns the tally of all used runs of @point, for all limits. */
QuestionTally question_answer_total(const QuestionPoint *point);
/* Returns true if at least this @share of the judged runs of @tally hold. */
bool question_answer_keeps(QuestionTally tally, double share);
/* Returns the first seed of @point that counts for @measure: the first new one.
 * For a limit, a value that was not chosen counts all its seeds. */
unsigned question_answer_shown(const QuestionPoint *point, unsigned measure);
/* Compares the used runs of the seeds from @from to before @to. */
QuestionChange question_answer_change(const QuestionPoint *before,
                                      const QuestionPoint *after, unsigned from,
                                      unsigned to, unsigned measure);
/* Like question_answer_change(), in the new seeds if both points have the same,
 * and else in all. */
QuestionChange question_answer_compare(const QuestionPoint *before,
                                       const QuestionPoint *after,
                                       unsigned measure);

#endif
