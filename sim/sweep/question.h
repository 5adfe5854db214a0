/* SPDX-License-Identifier: Apache-2.0 */
/* The key `question` of a scenario: what to vary, what is wanted, and within
 * which limits. */
#ifndef SEEDBED_QUESTION_H
#define SEEDBED_QUESTION_H

#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/sweep/sweep.h"

#define QUESTION_LIST_MAX 16u /* values of a list, or designs */
#define QUESTION_EACH_MAX 6u

/* A value of a key, a named design, or a build. */
typedef struct QuestionValue {
    char *text;    /* as YAML, or the name of the design */
    char *label;   /* the part that tells it from the other values */
    char **sets;   /* as for --set */
    double number; /* its place on a scale; NAN: it has none */
} QuestionValue;

typedef struct QuestionAxis {
    char *key;      /* NULL for designs and builds */
    GArray *values; /* of QuestionValue */
    unsigned first; /* the index of the value that was written first */
    bool is_range;  /* the search tries only some of the values */
    bool is_scale;  /* the values ascend by their numbers */
} QuestionAxis;

struct Question {
    /* A scenario in which only `tree` and the keys of `question` are set. */
    Scenario *keys;
    QuestionAxis vary;
    QuestionAxis each; /* without that key, one value that sets nothing */
    int sign;          /* 1: the highest is wanted; -1: the lowest; 0: any */
    const char *goal;  /* the metric of `want`; NULL: the varied key */
    unsigned limit_count;
    double share;     /* of the seeds, in which the limits must hold */
    bool share_given; /* if not, a limit of 0 must hold in every seed */
    unsigned search_seeds, confirm_seeds;
    unsigned confirm_seeds_max; /* for a value that misses in a few of them */
    bool varies_load;           /* the values are rates of clients */
    bool builds;                /* the choice is between two builds */
    /* Of SweepVariant: all combinations, in which `each` changes fastest. */
    GArray *variants;
};

/* Reads the question in the scenario @tree, which is taken. With @builds, the
 * choice is between two builds. Only runs check the limits and the metric. The
 * caller owns the result. On an error, returns NULL and sets @error. */
Question *question_new(YamlTree *tree, bool builds, GError **error);
/* NULL is allowed. */
void question_free(Question *question);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Question, question_free)

/* Returns the user's words for a key, a metric or a value, or NULL. */
const char *question_name(const Question *question, const char *word);
/* Returns the most of @seeds that may miss a limit. */
unsigned question_misses_max(const Question *question, unsigned seeds);

#endif
