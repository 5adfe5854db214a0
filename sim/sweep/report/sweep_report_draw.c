/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the pictures of the answer: one of harm, then the first effect of
 * each key, then the second, and so on. No two look alike. */
#include <math.h>

#include "sim/sweep/report/sweep_report_private.h"

#define PICTURES_MIN 2u
#define PICTURES_MAX 4u
#define FEW          3   /* events in a run, whose number says little */
#define SPREAD       0.2 /* the least difference of two shares that shows */
#define VISIBLE      1.1 /* the least ratio of two bars that shows */

/* What a picture must have. Each level includes those before it. */
typedef enum Demand {
    DEMAND_VALUES, /* half the variants have one, and the shape is new */
    DEMAND_EFFECT, /* the variants visibly differ */
    DEMAND_SUBJECT /* no picture is about the same subject */
} Demand;

typedef struct Drawing {
    const SweepReport *report;
    SweepPlotOptions options;
    GPtrArray *files;
    GPtrArray *drawn; /* SweepChoice */
    GError *error;
} Drawing;

static void
plot(Drawing *self, SweepPlotOptions options, const char *metric)
{
    unsigned before = self->files->len;

    g_assert(before < PICTURES_MAX);
    options.metrics = (char *[]){(char *)metric, NULL};
    if (self->error == NULL) {
        (void)sweep_plot(&options, self->files, &self->error);
    }
    /* sweep_plot() adds a picture of the failed runs. */
    g_ptr_array_set_size(self->files, (gint)MIN(self->files->len, before + 1));
}

/* Any two rising bars look alike, so with two variants the numbers decide. */
static bool
same_shape(const SweepChoice *one, const SweepChoice *two, unsigned cells)
{
    bool same = cells > 2 && one->metric.better == two->metric.better;

    for (unsigned i = 0; i < cells; i++) {
        same &= fabs(one->estimates[i].value / one->most.value -
                     two->estimates[i].value / two->most.value) <= 0.15;
    }
    return same || sweep_choice_repeats(one, two, cells);
}

static bool
suits(const Drawing *self, const SweepChoice *choice, Demand demand)
{
    unsigned cells = self->report->table->variants->len, valued = 0;
    bool good =
        self->files->len < PICTURES_MAX && choice->worst > 0 &&
        !choice->metric.yes_or_no &&
        !(choice->side && g_str_has_suffix(choice->metric.name, "_ns")) &&
        (demand < DEMAND_EFFECT ||
         choice->most.value > VISIBLE * choice->least.value);

    for (unsigned i = 0; i < cells; i++) {
        valued += choice->estimates[i].runs > 0;
        good &= !choice->flatters[i];
    }
    for (unsigned i = 0; i < self->drawn->len; i++) {
        const SweepChoice *other = self->drawn->pdata[i];

        good &=
            !same_shape(choice, other, cells) &&
            (demand < DEMAND_SUBJECT || !sweep_choice_related(choice, other));
    }
    return good && 2 * valued >= cells;
}

/* @choice may be NULL. */
static void
draw(Drawing *self, const SweepChoice *choice, Demand demand)
{
    SweepPlotOptions options = self->options;

    if (choice != NULL && suits(self, choice, demand)) {
        g_ptr_array_add(self->drawn, (void *)choice);
        options.mean = choice->statistic == SWEEP_STATISTIC_MEAN;
        plot(self, options, choice->metric.name);
    }
}

/* Returns the choice of @line, or NULL. */
static const SweepChoice *
choice_of(const Drawing *self, const SweepAnswerLine *line)
{
    EACH (SweepChoice, choice, self->report->choices) {
        if (g_strcmp0(choice->metric.name, line->metric) == 0) {
            return choice;
        }
    }
    return NULL;
}

static bool
is_shown_harm(const SweepAnswerLine *line)
{
    return line->spread >= SPREAD && g_str_equal(line->kind, "harm");
}

/* Draws the share of the seeds with the harm of @line, unless the number of its
 * events says more. If each variant has an outage in all seeds or in none,
 * only its length is drawn, later. */
static void
draw_harm(Drawing *self, const SweepAnswerLine *line)
{
    const SweepChoice *choice = choice_of(self, line);
    bool events = choice != NULL && choice->metric.harm;
    bool failed = g_strcmp0(line->metric, "failed") == 0;
    g_autoptr(GString) title = g_string_new("Seeds with ");
    SweepPlotOptions options = self->options;

    if (events && !choice->rare && choice->most.value > FEW) {
        draw(self, choice, DEMAND_SUBJECT);
    } else if (events || failed || line->partly) {
        sweep_answer_title(title, failed ? "a violation" : line->words);
        options.title = title->str;
        options.condition = failed ? "verdict = 'violated'" : line->condition;
        plot(self, options, "seeds");
        if (events) {
            g_ptr_array_add(self->drawn, (void *)choice);
        }
        draw(self, choice, DEMAND_SUBJECT);
    }
}

/* Draws the largest change that has no picture, or else a time that stays. */
static void
fill_up(Drawing *self)
{
    const SweepChoice *best = NULL;
    double largest = -1;

    EACH (SweepChoice, one, self->report->choices) {
        double size =
            one->change == SWEEP_CHANGE_CLEAR && suits(self, one, DEMAND_EFFECT)
                ? 2 - one->least.value / fmin(one->most.value, G_MAXDOUBLE)
            : one->extra || !suits(self, one, DEMAND_VALUES) ? -1
            : g_str_has_suffix(one->metric.name, "_ns")      ? 1
            : self->files->len == 0                          ? 0
                                                             : -1;

        best = size > largest ? one : best;
        largest = fmax(largest, size);
    }
    draw(self, best, DEMAND_VALUES);
}

void
sweep_report_draw(const SweepReport *report, SweepPlotOptions options,
                  GPtrArray *files, GError **error)
{
    const GArray *lines = report->summary->answer;
    g_autoptr(GPtrArray) drawn = g_ptr_array_new();
    Drawing self = {report, options, files, drawn, NULL};

    g_assert(lines != NULL && files->len == 0);
    EACH (SweepAnswerLine, line, lines) {
        if (is_shown_harm(line)) {
            draw_harm(&self, line);
            break;
        }
    }
    /* The sizes of further harm come after two effects of each key. */
    for (unsigned rank = 0; rank < PICTURES_MAX; rank++) {
        EACH (SweepAnswerLine, line, lines) {
            const SweepChoice *choice = choice_of(&self, line);

            if (line->counts == NULL ? line->rank == rank && !line->slight
                                     : rank == 2 && is_shown_harm(line) &&
                                           choice != NULL && !choice->rare) {
                draw(&self, choice, DEMAND_SUBJECT);
            }
        }
    }
    for (unsigned i = files->len; i < PICTURES_MIN; i++) {
        fill_up(&self);
    }
    if (self.error != NULL) {
        g_propagate_error(error, self.error);
    }
}
