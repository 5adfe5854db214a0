/* SPDX-License-Identifier: Apache-2.0 */
/* The goal and each limit may have a panel. */
#include "sim/sweep/ask/question_panels.h"

#include <math.h>

#define DOTS_MAX 400u /* of a point, besides those that miss */

void
question_panels_clear_marks(Marks *marks)
{
    g_array_unref(marks->dots);
}

Marks
question_panels_marks(const Panels *panels, const Panel *panel,
                      const QuestionPoint *point)
{
    const QuestionPoint *base = point - point->index + panels->base;
    bool goal = panel->measure == QUESTION_GOAL;
    unsigned from = question_answer_shown(point, panel->measure);
    QuestionFigures figures =
        question_answer_figures(point, from, panel->measure);
    Marks marks = {.dots = g_array_new(FALSE, FALSE, sizeof(QuestionReading)),
                   .middle = goal ? figures.mean : figures.quantile,
                   .interval = {NAN, NAN},
                   .relative = NAN};

    if (panel->kind == PANEL_SHARE) {
        unsigned hits = figures.above_zero, seeds = figures.count;

        if (!goal) {
            QuestionTally tally =
                question_answer_tally(point, from, panel->measure);

            hits = tally.missed;
            seeds = tally.judged;
        }
        marks.middle = seeds > 0 ? 1e9 * hits / seeds : (double)NAN;
        marks.hits = hits;
        marks.seeds = seeds;
        /* On a scale, more intervals would hide the lines. */
        if (panels->rows || (panels->answer->case_count == 1 &&
                             (hits > 0 || point->chosen ||
                              !panels->answer->question->vary.is_range))) {
            marks.interval = statistics_share(hits, seeds, STATISTICS_Z95);
            marks.interval.low *= 1e9;
            marks.interval.high *= 1e9;
        }
        return marks;
    }
    if (panel->kind == PANEL_CHANGE) {
        QuestionChange change =
            question_answer_compare(base, point, QUESTION_GOAL);

        from = base->first_new == point->first_new ? from : 0;
        marks.middle = NAN;
        if (point == base || change.seeds < 2) {
            return marks;
        }
        marks.middle = change.after - change.before;
        marks.rough = change.at_least_before || change.at_least_after;
        if (!marks.rough) {
            marks.relative = change.after / change.before - 1;
            marks.interval = change.interval;
        }
    }
    for (unsigned seed = from; seed < point->runs->len; seed++) {
        QuestionReading dot =
            question_answer_reading(point, seed, panel->measure);

        if (panel->kind == PANEL_CHANGE) {
            dot.value -=
                question_answer_reading(base, seed, QUESTION_GOAL).value;
            dot.value = isfinite(dot.value) ? dot.value : (double)NAN;
        }
        if (!isnan(dot.value) && (marks.dots->len < DOTS_MAX || dot.missed)) {
            g_array_append_val(marks.dots, dot);
        }
    }
    return marks;
}

/* Sets the scale of @panel. Returns false if it would show no difference. */
static bool
fit_scale(const Panels *panels, Panel *panel)
{
    const QuestionAnswer *answer = panels->answer;
    double least = INFINITY, most = -INFINITY, reach = 0, room;
    bool differs;

    for (const QuestionPoint *point = answer->points;
         point < answer->points_end; point++) {
        g_auto(Marks) marks = question_panels_marks(panels, panel, point);

        for (unsigned k = 0; k <= marks.dots->len; k++) {
            double value =
                k < marks.dots->len
                    ? g_array_index(marks.dots, QuestionReading, k).value
                    : marks.middle;

            panel->never |= isinf(value) != 0;
            least = isfinite(value) ? MIN(least, value) : least;
            most = isfinite(value) ? MAX(most, value) : most;
        }
        reach = fmax(reach, marks.seeds > 0 ? marks.interval.high : 0);
    }
    differs = least < most || panel->never ||
              (panel->kind != PANEL_VALUES && isfinite(most) && most != 0);
    least = fmin(least, panel->kind == PANEL_VALUES ? panel->limit : 0);
    most =
        fmax(most, panel->kind == PANEL_CHANGE ? 0 : fmax(panel->limit, reach));
    if (!(least < most)) {
        least = 0;
        if (!(most > 0)) {
            most = panel->kind == PANEL_VALUES ? 1 : 1e9;
        }
    }
    panel->logarithmic = least > 0 && most > 12 * least;
    room = panel->logarithmic ? pow(most / least, 0.07) : 0.07 * (most - least);
    /* A scale begins at 0, unless that would hide the differences. */
    least = !panel->logarithmic && least > 0 && least < 0.6 * most ? 0 : least;
    panel->low = panel->logarithmic ? least / room : least - room;
    panel->high = panel->logarithmic ? most * room : most + room;
    return differs;
}

/* Returns the first limit of the metric that is the goal, or QUESTION_GOAL. */
static unsigned
limit_of_goal(const QuestionAnswer *answer)
{
    const QuestionMeasure *goal = &answer->measures[QUESTION_GOAL];
    unsigned number = 0;

    while (number < QUESTION_GOAL &&
           (goal->metric == NULL || goal->rare ||
            answer->measures[number].metric != goal->metric ||
            answer->measures[number].unit != goal->unit)) {
        number++;
    }
    return number;
}

static void
add_panel(Panels *panels, PanelKind kind, unsigned number, bool always)
{
    const QuestionMeasure *measure = &panels->answer->measures[number];
    unsigned bounded = number == QUESTION_GOAL && kind == PANEL_VALUES
                           ? limit_of_goal(panels->answer)
                           : number;
    const QuestionMeasure *limit = &panels->answer->measures[bounded];
    Panel panel = {.kind = kind,
                   .measure = number,
                   .unit =
                       kind == PANEL_SHARE ? CRITERION_FRACTION : measure->unit,
                   .limit = NAN};

    if (bounded != QUESTION_GOAL) {
        panel.at_least = kind == PANEL_VALUES && limit->at_least;
        panel.limit =
            kind == PANEL_SHARE ? rint(1e9 * (1 - limit->share)) : limit->bound;
    }
    if ((fit_scale(panels, &panel) || always) &&
        panels->count < G_N_ELEMENTS(panels->all)) {
        panels->all[panels->count++] = panel;
        panels->drawn[bounded] = true;
    }
}

/* Returns 0 if the limit @number is missed at or beside the answer, 1 if it is
 * missed elsewhere, and else 2. */
static unsigned
rank_of(const QuestionAnswer *answer, unsigned number)
{
    unsigned rank = 2;

    for (const QuestionPoint *point = answer->points;
         point < answer->points_end; point++) {
        const QuestionPoint *best =
            answer->cases[(point->variant - 1) % answer->case_count].best;

        if (question_answer_tally(point, 0, number).missed > 0) {
            rank = MIN(rank, best != NULL && ABS(point - best) <= 1 ? 0u : 1u);
        }
    }
    return rank;
}

/* The goal comes first, then the limits that decide, and the others if they
 * have room and show something. */
static void
add_panels(Panels *panels)
{
    const QuestionAnswer *answer = panels->answer;
    const Question *question = answer->question;
    bool rare = answer->measures[QUESTION_GOAL].rare;

    if (question->goal != NULL) {
        add_panel(panels, rare ? PANEL_SHARE : PANEL_VALUES, QUESTION_GOAL,
                  true);
        /* Among many designs, one that is ruled out is no baseline. */
        if (panels->rows && !rare &&
            (answer->value_count == 2 || answer->case_count > 1 ||
             !answer->points[panels->base].rejected)) {
            add_panel(panels, PANEL_CHANGE, QUESTION_GOAL, false);
        }
    }
    for (unsigned rank = 0; rank <= 2; rank++) {
        for (unsigned i = 0; i < question->limit_count; i++) {
            if (rank_of(answer, i) == rank && i != limit_of_goal(answer) &&
                (rank == 0 || panels->count < PANELS_MAX - 1)) {
                add_panel(panels,
                          answer->measures[i].rare ? PANEL_SHARE : PANEL_VALUES,
                          i, rank < 2 || panels->count == 0);
            }
        }
    }
}

Panels
question_panels_choose(const QuestionAnswer *answer)
{
    const QuestionPoint *baseline = answer->cases->baseline;
    Panels panels = {.answer = answer,
                     .rows = !answer->question->vary.is_scale,
                     .base = answer->question->vary.first};

    if (answer->case_count == 1 && baseline != NULL) {
        panels.base = baseline->index;
    }
    add_panels(&panels);
    g_assert(panels.count > 0);
    return panels;
}
