/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the top of the page. A sentence holds the other keys at one value, so
 * a grid follows, with the deciding metrics of every variant. */
#include <math.h>
#include <string.h>

#include "sim/sweep/report/sweep_report_private.h"
#include "sim/sweep/summary/sweep_key_words.h"

#define CELLS_MAX   20u /* more do not fit side by side */
#define CELLS_ROOMY 9u  /* these have room for what a median hides */
#define ROWS_MAX    12u

typedef enum Round {
    ROUND_TOLD,
    ROUND_CHANGES,
    ROUND_SIDE,
    ROUND_SAME,
    ROUND_NEVER
} Round;

static void
put_text(GString *out, const char *text)
{
    g_autoptr(GString) plain = g_string_new(text);

    g_string_replace(plain, ">=", "≥", 0);
    html_text(out, plain->str);
}

/* A rare event needs none: the row of its metric has the counts in brackets. */
static bool
has_row(const SweepAnswerLine *line)
{
    return line->spread > 0 && (g_str_equal(line->kind, "harm") ||
                                g_str_equal(line->kind, "limit"));
}

/* Returns in which round @choice gets a row. Those of the sentences come first,
 * and then those that change. */
static Round
round_of(const SweepChoice *choice, const GArray *lines,
         const SweepDesign *design)
{
    bool changes = choice->change == SWEEP_CHANGE_CLEAR, told = false,
         counted = false;
    unsigned valued = 0;

    for (unsigned i = 0; i < design->cells; i++) {
        valued += choice->estimates[i].runs > 0;
    }
    EACH (SweepAnswerLine, line, lines) {
        if (g_strcmp0(line->metric, choice->metric.name) == 0) {
            counted |= has_row(line);
            told |=
                !has_row(line) && (line->counts == NULL || line->spread > 0);
        }
    }
    /* The count of seeds says enough about a few events. */
    if (choice->metric.yes_or_no || choice->worst == 0 ||
        (counted && choice->sample.step > 0 && choice->most.value <= 1)) {
        return ROUND_NEVER;
    }
    if (told || (choice->asked && (changes || !choice->extra))) {
        return ROUND_TOLD;
    }
    if (choice->side) {
        return changes && choice->most.value > 1.1 * choice->least.value
                   ? ROUND_SIDE
                   : ROUND_NEVER;
    }
    return 2 * valued < design->cells ? ROUND_NEVER
           : changes || counted       ? ROUND_CHANGES
           : (choice->extra && !sweep_choice_leads(choice)) ||
                   g_str_equal(choice->metric.name, "elections")
               ? ROUND_NEVER
               : ROUND_SAME;
}

/* Appends the choices that get one of the @room rows to @rows. */
static void
choose_rows(const SweepReport *report, const SweepDesign *design, unsigned room,
            GPtrArray *rows)
{
    static const unsigned most_alike[] = {[ROUND_TOLD] = 4,
                                          [ROUND_CHANGES] = 4,
                                          [ROUND_SIDE] = 1,
                                          [ROUND_SAME] = 2};

    for (Round round = 0; round < ROUND_NEVER; round++) {
        /* The use of resources always gets a row. */
        unsigned end = round == ROUND_SIDE
                           ? CLAMP(room, rows->len + 1, rows->len + 3)
                           : room;

        EACH (SweepChoice, one, report->choices) {
            unsigned alike = 0, at = rows->len;

            for (unsigned i = 0; i < rows->len; i++) {
                if (sweep_choice_related(one, rows->pdata[i])) {
                    alike += sweep_choice_repeats(one, rows->pdata[i],
                                                  design->cells) &&
                                     !sweep_choice_leads(one)
                                 ? ROWS_MAX
                                 : 1;
                    at = i + 1;
                }
            }
            if (rows->len < end && alike < most_alike[round] &&
                round_of(one, report->summary->answer, design) == round) {
                g_ptr_array_insert(rows, (gint)at, (void *)one);
            }
        }
    }
}

static void
put_row(GString *out, const SweepChoice *choice, unsigned cells)
{
    const SweepEstimate *all = choice->estimates;
    const char *statistic = sweep_choice_statistic(choice);
    g_autoptr(GString) label = g_string_new(NULL);
    double least = choice->least.value, most = 0;

    for (unsigned i = 0; i < cells; i++) {
        most = all[i].runs > 0 && isfinite(all[i].value)
                   ? fmax(most, all[i].value)
                   : most;
    }
    sweep_answer_title(label, choice->metric.label);
    g_string_append(out, "<tr><td>");
    html_text(out, label->str);
    if (statistic != NULL) {
        html_printf(out, " (%s)", statistic);
    }
    for (unsigned i = 0; i < cells; i++) {
        g_autofree char *text = sweep_estimate_brief(&choice->metric, &all[i]);
        g_autofree char *hidden = sweep_choice_hidden(choice, &all[i]);
        double shade = isinf(all[i].value) ? 1
                       : all[i].runs > 0 && most > 0
                           ? (all[i].value - least) / most
                           : 0;

        g_string_append_printf(out, "</td><td style=\"--shade: %.0f%%\">",
                               choice->change == SWEEP_CHANGE_CLEAR ? 25 * shade
                                                                    : 0);
        put_text(out, all[i].runs > 0 ? text : "–");
        if (choice->flatters[i]) {
            g_string_append(out, " <small>overloaded</small>");
        } else if (hidden != NULL && all[i].runs > 0 && cells <= CELLS_ROOMY) {
            html_markup(out, " <small>(%s)</small>", hidden);
        }
    }
    g_string_append(out, "</td></tr>\n");
}

static void
put_grid(const SweepReport *report, const SweepDesign *design)
{
    g_autoptr(GPtrArray) rows = g_ptr_array_new();
    GString *out = report->out;
    unsigned room = ROWS_MAX;

    g_string_append_printf(out, "<div class=\"scroll\"><table class=\"%s\">\n",
                           design->cells > 12 ? "many" : "");
    for (const SweepKey *key = design->keys;
         key < design->keys + design->key_count; key++) {
        g_autofree char *words = sweep_key_words_brief(report->table, key);

        html_markup(out, "<tr><th>%s</th>", words);
        for (unsigned cell = 0; cell < design->cells; cell += key->stride) {
            html_markup(out, "<th colspan=\"%u\">%s</th>", key->stride,
                        sweep_key_words_cell(report->table, key, cell));
        }
        g_string_append(out, "</tr>\n");
    }
    EACH (SweepAnswerLine, line, report->summary->answer) {
        if (has_row(line)) {
            html_markup(out, "<tr><td>%s (seeds)</td>", line->words);
            for (char **count = line->counts; *count != NULL; count++) {
                html_markup(out, "<td class=\"%s\">%s</td>",
                            **count == '0'                    ? ""
                            : g_str_equal(line->kind, "harm") ? "worst"
                                                              : "worse",
                            *count);
            }
            g_string_append(out, "</tr>\n");
            room = MAX(room - 1, ROWS_MAX - 4);
        }
    }
    choose_rows(report, design, room, rows);
    for (unsigned i = 0; i < rows->len; i++) {
        put_row(out, rows->pdata[i], design->cells);
    }
    g_string_append(out,
                    "</table></div>\n<p class=\"note\">Medians of the seeds; "
                    "larger ones are darker. In brackets: the worst seed if it "
                    "is far off, or how many seeds have a rare event.</p>\n");
}

void
sweep_report_answer(const SweepReport *report)
{
    const SweepDesign design = sweep_pairs_design(report->table, NULL);
    bool grid = report->metrics == NULL && design.key_count > 0 &&
                design.cells <= CELLS_MAX;
    GString *out = report->out;

    g_string_append(out, "<section class=\"answer long\">\n");
    /* The grid takes the place of lists of numbers, except for harm. */
    EACH (SweepAnswerLine, line, report->summary->answer) {
        if (g_str_equal(line->kind, "key")) {
            g_auto(GStrv) parts = g_regex_split_simple(
                " (?=\\(numbers with )", line->text, G_REGEX_RAW, 0);

            html_markup(out, "<h3>%s <span>%s</span></h3>\n", parts[0],
                        parts[1] ?: "");
        } else if (!grid ||
                   !(g_str_equal(line->kind, "also") ||
                     (line->spread > 0 && !g_str_equal(line->kind, "harm") &&
                      (has_row(line) || design.cells <= CELLS_ROOMY)))) {
            html_markup(out, "<p class=\"%s\"><b>%s</b> ", line->kind,
                        line->kind);
            put_text(out, line->text);
            g_string_append(out, "</p>\n");
        }
    }
    if (grid) {
        put_grid(report, &design);
    }
    g_string_append(out, "</section>\n");
}
