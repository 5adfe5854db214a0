/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses what the picture of an answer shows: its panels, their scales, and
 * the marks of each value. */
#ifndef SEEDBED_QUESTION_PANELS_H
#define SEEDBED_QUESTION_PANELS_H

#include "sim/sweep/ask/question_answer.h"

/* The fourth panel is only for a limit that decides the answer. */
#define PANELS_MAX 4u

typedef enum PanelKind {
    PANEL_VALUES, /* of each seed */
    PANEL_SHARE,  /* of the seeds that miss a limit, or that have an event */
    PANEL_CHANGE, /* of the goal from `base`, for each seed */
} PanelKind;

typedef struct Panel {
    PanelKind kind;
    unsigned measure;
    CriterionUnit unit;
    double limit;     /* NAN: none */
    bool at_least;    /* values below the limit miss it */
    double low, high; /* of the scale */
    bool logarithmic, never;
    double left, right;
} Panel;

typedef struct Panels {
    const QuestionAnswer *answer;
    bool rows;     /* the values are rows, and not a scale */
    unsigned base; /* the value that PANEL_CHANGE compares with */
    Panel all[PANELS_MAX];
    unsigned count;
    bool drawn[QUESTION_MEASURES]; /* a panel has this limit */
} Panels;

/* What a panel shows of one point. */
typedef struct Marks {
    GArray *dots;                /* of QuestionReading */
    double middle;               /* NAN: none */
    StatisticsInterval interval; /* NAN: none */
    double relative;      /* the middle of a change, as a share; NAN: none */
    bool rough;           /* the change is one of lower bounds */
    unsigned hits, seeds; /* of a share */
} Marks;

/* Returns at least one panel. The caller sets their places. */
Panels question_panels_choose(const QuestionAnswer *answer);
/* Shares are in parts per billion. The caller clears the result. */
Marks question_panels_marks(const Panels *panels, const Panel *panel,
                            const QuestionPoint *point);
void question_panels_clear_marks(Marks *marks);
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(Marks, question_panels_clear_marks)

#endif
