/* SPDX-License-Identifier: Apache-2.0 */
/* Builds each sentence from left to right. */
#include "sim/sweep/ask/question_words.h"

#include <math.h>
#include <string.h>

#define SAY(out, ...) g_string_append_printf(out, __VA_ARGS__)

/* The wording is cautious, because an unconfirmed value may keep the limits. */
#define SHOWN_TO_GIVE " shown to give "

#define COSTS_MAX  3u
#define MISSES_MAX 3u /* lines about values that miss */

char *
question_words_value(CriterionUnit unit, double value, double apart)
{
    static const struct {
        CriterionUnit unit;
        double from, size;
        const char *name;
    } units[] = {{CRITERION_DURATION, 600e9, 60e9, " min"},
                 {CRITERION_DURATION, 999.5e6, 1e9, " s"},
                 {CRITERION_DURATION, 999.5e3, 1e6, " ms"},
                 {CRITERION_DURATION, 0, 1e3, " µs"},
                 {CRITERION_SIZE, 0x1p30, 0x1p30, " GiB"},
                 {CRITERION_SIZE, 0x1p20, 0x1p20, " MiB"},
                 {CRITERION_SIZE, 0x1p12, 0x1p10, " KiB"},
                 {CRITERION_SIZE, 0, 1, " B"},
                 {CRITERION_FRACTION, 0, 1e7, " %"},
                 {CRITERION_RATE, 0, 1e3, "/s"},
                 {CRITERION_DECIMAL, 0, 1e3, ""}};
    const char *name = "";
    double size = 1, step;

    if (value == 0) {
        return g_strdup("0");
    }
    if (!isfinite(value)) {
        return g_strdup(isnan(value) ? "none" : "never");
    }
    for (unsigned i = G_N_ELEMENTS(units); i-- > 0;) {
        if (units[i].unit == unit && fabs(value) >= units[i].from) {
            size = units[i].size;
            name = units[i].name;
        }
    }
    /* An availability of 99.996 % must not look perfect. */
    if (unit == CRITERION_FRACTION && (isnan(apart) || apart == value)) {
        apart = 1e9;
    }
    step = MIN(pow(10, floor(log10(fabs(value) / size)) - 2), 1);
    while (value != apart && fabs(value - apart) / size < 5 * step &&
           step > 1e-6) {
        step /= 10;
    }
    return g_strdup_printf("%.12g%s", rint(value / size / step) * step, name);
}

char *
question_words_exact(CriterionUnit unit, double value)
{
    return question_words_value(unit, value, value * (1 + 1e-9));
}

static void
say_value(GString *out, CriterionUnit unit, double value, bool at_least,
          double apart)
{
    g_autofree char *text = question_words_value(unit, value, apart);

    SAY(out, "%s%s", at_least && isfinite(value) ? "at least " : "", text);
}

/* Appends what stands before item @at of @count. */
static void
say_glue(GString *out, unsigned at, unsigned count, const char *last)
{
    if (at > 0) {
        g_string_append(out, at + 1 == count ? last : ", ");
    }
}

char *
question_words_limit(const QuestionAnswer *answer, unsigned number)
{
    const QuestionMeasure *measure = &answer->measures[number];
    const Criterion *limit = &measure->criterion;
    const char *name = question_name(
        answer->question, answer->question->keys->limits.lines[number]);
    g_autofree char *bound = NULL;

    if (name != NULL) {
        return g_strdup(name);
    }
    if (limit->event != CRITERION_WHOLE_RUN ||
        limit->subject < CRITERION_AVAILABILITY) {
        return criterion_text(limit);
    }
    bound = question_words_exact(limit->unit, measure->bound);
    if (!limit->at_least && limit->bound == 0) {
        return g_strconcat("no ", measure->title, NULL);
    }
    return g_strconcat(measure->title, limit->at_least ? " ≥ " : " ≤ ", bound,
                       NULL);
}

static void
say_limits(GString *out, const QuestionAnswer *answer)
{
    unsigned count = answer->question->limit_count;

    for (unsigned i = 0; i < count; i++) {
        g_autofree char *limit = question_words_limit(answer, i);

        say_glue(out, i, count, " and ");
        g_string_append(out, limit);
    }
}

/* Appends the limits after @verb, and the share that the user has given. */
static void
say_demand(GString *out, const QuestionAnswer *answer, const char *verb)
{
    const Question *question = answer->question;

    if (question->limit_count > 0) {
        g_string_append(out, verb);
        say_limits(out, answer);
        if (question->share_given) {
            SAY(out, " in %g %% of the seeds", 100 * question->share);
        }
    }
}

/* Appends "all 80 new seeds", for the weakest of the confirmed values in @count
 * cases from @first on. */
static void
say_seeds(GString *out, const QuestionAnswer *answer, const QuestionCase *first,
          unsigned count)
{
    QuestionTally weakest = {.judged = G_MAXUINT};
    unsigned values = 0;

    for (const QuestionPoint *point = first->points;
         point < first->points + (size_t)count * answer->value_count; point++) {
        QuestionTally tally =
            question_answer_tally(point, point->first_new, QUESTION_ANY);

        values += point->chosen;
        if (point->chosen && (tally.missed > weakest.missed ||
                              (tally.missed == weakest.missed &&
                               tally.judged < weakest.judged))) {
            weakest = tally;
        }
    }
    g_assert(values > 0);
    if (weakest.missed > 0) {
        SAY(out, "%s%u of ", values > 1 ? "at least " : "",
            weakest.judged - weakest.missed);
    } else if (answer->question->limit_count > 0) {
        g_string_append(out, "all ");
    }
    SAY(out, "%u new seeds%s", weakest.judged,
        weakest.judged < weakest.runs ? " with such an event" : "");
}

/* Appends @verb, the limits, and their seeds. */
static void
say_kept(GString *out, const QuestionAnswer *answer, const QuestionCase *one,
         const char *verb)
{
    if (answer->question->limit_count > 0) {
        g_string_append(out, verb);
        say_limits(out, answer);
    }
    g_string_append(out, " in ");
    say_seeds(out, answer, one, 1);
    if (answer->question->share_given && answer->question->limit_count > 0) {
        SAY(out, ", where %g %% are needed", 100 * answer->question->share);
    }
}

static const char *
noun_of(const QuestionAnswer *answer)
{
    const char *noun = answer->question->builds ? "build" : "design";

    return answer->key_words ?: question_name(answer->question, noun) ?: noun;
}

/* Values that are no numbers have only the order of their list. */
static const char *
end_of(const QuestionAnswer *answer)
{
    bool numbers = true, up = answer->question->sign > 0;

    for (unsigned i = 0; i < answer->value_count; i++) {
        numbers &= answer->points[i].value->number >= 0;
    }
    if (numbers) {
        return up ? "highest" : "lowest";
    }
    return up ? "last" : "first";
}

static unsigned
count_chosen(const QuestionAnswer *answer, const QuestionCase *one)
{
    unsigned count = 0;

    for (const QuestionPoint *point = one->points;
         point < one->points + answer->value_count; point++) {
        count += point->chosen;
    }
    return count;
}

/* Returns true if a better value may lie beyond @point. */
static bool
is_at_end(const QuestionAnswer *answer, const QuestionPoint *point)
{
    const Question *question = answer->question;
    bool low = point->index == 0 && point->value->number != 0;
    bool high = point->index + 1 == answer->value_count;

    if (question->goal != NULL) {
        return question->vary.is_scale && (low || high);
    }
    return question->sign != 0 && (question->sign > 0 ? high : low);
}

/* Appends the values that are the answer. A range has one, and its equals. */
static void
say_choice(GString *out, const QuestionAnswer *answer, const QuestionCase *one)
{
    unsigned count = count_chosen(answer, one), at = 0;
    bool plateau = answer->question->vary.is_range && count > 1;

    if (plateau) {
        SAY(out, "%s (", one->best->label);
    }
    for (unsigned i = 0; i < answer->value_count; i++) {
        const QuestionPoint *point = &one->points[i];

        if (!point->chosen) {
            continue;
        }
        if (!plateau) {
            say_glue(out, at, count, " or ");
            g_string_append(out, point->label);
            if (is_at_end(answer, point)) {
                SAY(out, " (the %s tried)",
                    answer->question->goal == NULL ? end_of(answer)
                    : i == 0                       ? "lowest"
                                                   : "highest");
            }
        } else if (at == 0) {
            g_string_append(out, point->label);
        } else if (at + 1 == count) {
            SAY(out, " to %s are about as good)", point->label);
        }
        at++;
    }
}

/* Appends the mean, or how many seeds have a rare event. */
static void
say_figures(GString *out, const QuestionMeasure *measure,
            const QuestionFigures *figures)
{
    if (figures->never > 0) {
        SAY(out, "never in %u of %u seeds", figures->never, figures->count);
    } else if (measure->rare && figures->most <= 1) {
        SAY(out, "in %u of %u seeds", figures->above_zero, figures->count);
    } else {
        say_value(out, measure->unit, figures->mean, figures->at_least, NAN);
        g_string_append(out, " on average");
        if (measure->rare) {
            SAY(out, ", in %u of %u seeds", figures->above_zero,
                figures->count);
        }
    }
}

static void
say_goal(GString *out, const QuestionAnswer *answer, const QuestionPoint *point)
{
    QuestionFigures figures =
        question_answer_figures(point, point->first_new, QUESTION_GOAL);

    say_figures(out, &answer->measures[QUESTION_GOAL], &figures);
    if (figures.count < answer->question->confirm_seeds &&
        point->first_new > 0) {
        SAY(out, "; only %u seeds have a value", figures.count);
    }
}

/* Appends " by 8 %, from 45 s to 41 s". */
static void
say_change(GString *out, CriterionUnit unit, const QuestionChange *change)
{
    double share = fabs(change->after / change->before - 1) * 100;

    if (share < 99.5 && unit != CRITERION_FRACTION &&
        !change->at_least_before && !change->at_least_after) {
        SAY(out, " by %.0f %%,", share);
    }
    g_string_append(out, " from ");
    say_value(out, unit, change->before, change->at_least_before,
              change->after);
    g_string_append(out, " to ");
    say_value(out, unit, change->after, change->at_least_after, change->before);
}

/* Returns true if the rejected @point has the share in its seeds. */
static bool
is_unproven(const QuestionPoint *point)
{
    QuestionTally tally = question_answer_total(point);

    return tally.barred == 0 && tally.missed > 0 &&
           question_answer_keeps(tally, point->answer->question->share);
}

/* Appends "misses in 3 of 20 seeds". */
static void
say_misses(GString *out, const QuestionPoint *point)
{
    QuestionTally tally = question_answer_total(point);

    if (tally.failed > 0) {
        SAY(out, "violates a check in %u of %u seeds", tally.failed,
            tally.runs);
    } else if (tally.crossed > 0) {
        SAY(out,
            is_unproven(point)
                ? "is too close to call (it misses in %u of %u seeds)"
                : "misses in %u of %u seeds",
            tally.crossed, tally.judged);
        if (tally.open > 0) {
            SAY(out, ", of which %u could not be measured", tally.open);
        }
    } else if (tally.unknown > 0) {
        SAY(out, "has no verdict in %u of %u seeds", tally.unknown, tally.runs);
    } else {
        SAY(out, "has nothing to measure in %u seeds", tally.runs);
    }
}

/* Appends the misses of the value after the highest or lowest one. */
static void
say_next(GString *out, const QuestionAnswer *answer, const QuestionCase *one)
{
    const Question *question = answer->question;
    int last = question->sign > 0 ? (int)answer->value_count - 1 : 0;
    const QuestionPoint *next = one->best + question->sign;
    const QuestionPoint *far = &one->points[last];

    g_assert(one->best != far && next->rejected);
    SAY(out, ", while %s ", next->label);
    say_misses(out, next);
    /* In a range, values near the boundary may pass a few seeds by chance. */
    while (!question->vary.is_range && far != next && far->rejected) {
        far -= question->sign;
    }
    if (!far->rejected) {
        SAY(out, " (beyond that gap, %s passes again)", far->label);
    }
}

/* The answer if the goal is a metric, and there are two values. */
static void
say_pair(GString *out, const QuestionAnswer *answer, const QuestionCase *one)
{
    const QuestionMeasure *goal = &answer->measures[QUESTION_GOAL];
    const char *best = one->best->label;
    const char *other = one->baseline->label;
    QuestionChange change =
        question_answer_compare(one->baseline, one->best, QUESTION_GOAL);

    if (one->baseline->rejected) {
        SAY(out, "the better %s is %s: it %s", noun_of(answer), best,
            answer->question->limit_count > 0 ? "" : "passes");
        say_kept(out, answer, one, "gives ");
        SAY(out, ", while %s ", other);
        say_misses(out, one->baseline);
        return;
    }
    if (one->baseline->chosen) {
        SAY(out, "neither %s is clearly better for %s (", noun_of(answer),
            goal->title);
    } else if (!goal->rare && change.seeds == answer->question->confirm_seeds) {
        SAY(out, "the better %s is %s: against %s, it %s %s", noun_of(answer),
            best, other, change.direction > 0 ? "raises" : "lowers",
            goal->title);
        say_change(out, goal->unit, &change);
        g_string_append(out, " on average");
        say_kept(out, answer, one, ", and gives ");
        return;
    } else {
        SAY(out, "the better %s for %s is %s (", noun_of(answer), goal->title,
            best);
    }
    for (unsigned i = 0; i < 2; i++) {
        SAY(out, "%s%s: ", i > 0 ? "; " : "", one->points[i].label);
        say_goal(out, answer, &one->points[i]);
    }
    g_string_append(out, ")");
    say_kept(out, answer, one,
             one->baseline->chosen ? ", and both give " : ", and it gives ");
}

static void
say_found(GString *out, const QuestionAnswer *answer, const QuestionCase *one)
{
    const Question *question = answer->question;
    const char *end = end_of(answer);
    const char *label = one->best->label;
    unsigned equal = question->vary.is_range ? 1 : count_chosen(answer, one);

    if (question->sign == 0 && equal == 1) {
        SAY(out, "the only %s", noun_of(answer));
        say_demand(out, answer, SHOWN_TO_GIVE);
        SAY(out, " is %s: it does so in ", label);
        say_seeds(out, answer, one, 1);
    } else if (question->sign == 0) {
        SAY(out, "the %s can be ", noun_of(answer));
        say_choice(out, answer, one);
        say_kept(out, answer, one,
                 equal < answer->value_count ? ": only these give "
                                             : ": each gives ");
    } else if (question->goal == NULL && is_at_end(answer, one->best)) {
        SAY(out, "even the %s %s %s, %s,", end, noun_of(answer),
            question->vary.is_range ? "of the range" : "in the list", label);
        say_kept(out, answer, one, " gives ");
    } else if (question->goal == NULL) {
        SAY(out, "the %s %s%s", end, noun_of(answer),
            question->vary.is_range ? "" : " in the list");
        say_demand(out, answer, SHOWN_TO_GIVE);
        SAY(out, " is %s: it does so in ", label);
        say_seeds(out, answer, one, 1);
        if (one->best->index != 0 || question->sign > 0) {
            say_next(out, answer, one);
        }
    } else if (answer->value_count == 2 && !question->vary.is_range) {
        say_pair(out, answer, one);
    } else {
        const QuestionPoint *quoted = equal > 1 ? one->points : one->best;

        while (!quoted->chosen) {
            quoted++;
        }
        SAY(out, "the best %s is ", noun_of(answer));
        say_choice(out, answer, one);
        SAY(out, ": %s %s%s %s (",
            equal > 1 ? "with no clear difference, these" : "it",
            question->sign > 0 ? "maximise" : "minimise", equal > 1 ? "" : "s",
            answer->measures[QUESTION_GOAL].title);
        say_goal(out, answer, quoted);
        SAY(out, "%s%s", equal > 1 ? " with " : "",
            equal > 1 ? quoted->label : "");
        g_string_append(out, ")");
        say_kept(out, answer, one, ", subject to ");
    }
}

/* Returns why some run of @point has no value of @measure, or NULL. With
 * @missed, only runs that count as a miss are asked. */
static const char *
reason_of(const QuestionPoint *point, unsigned measure, bool missed)
{
    const char *reason = NULL;

    for (unsigned i = 0; reason == NULL && i < point->runs->len; i++) {
        const QuestionRun *run = &g_array_index(point->runs, QuestionRun, i);

        if (run->used && (run->readings[measure].missed || !missed)) {
            reason = run->readings[measure].reason;
        }
    }
    return reason;
}

static void
say_unmeasured(GString *out, const QuestionAnswer *answer,
               const QuestionCase *one)
{
    const char *reason = NULL;

    for (unsigned i = 0; reason == NULL && i < answer->value_count; i++) {
        reason = reason_of(&one->points[i], one->unmeasured, false);
    }
    SAY(out, "there is no answer, because no run has measured %s: %s",
        answer->measures[one->unmeasured].title,
        reason ?: "check its spelling, and that the scenario lets it happen");
}

/* Returns a limit that rules out all values by itself, or QUESTION_ANY. */
static unsigned
unmet_limit(const QuestionAnswer *answer, const QuestionCase *one)
{
    for (unsigned i = 0; i < answer->question->limit_count; i++) {
        bool all = true;

        for (unsigned k = 0; k < answer->value_count; k++) {
            QuestionTally tally = question_answer_tally(&one->points[k], 0, i);

            all &= !one->points[k].tried ||
                   !question_answer_keeps(tally, answer->measures[i].share);
        }
        if (all) {
            return i;
        }
    }
    return QUESTION_ANY;
}

/* Says that no value will do, and how often the values miss. A few seeds cannot
 * rank them, so it names none. */
static void
say_none(GString *out, const QuestionAnswer *answer, const QuestionCase *one)
{
    const Question *question = answer->question;
    unsigned unmet = unmet_limit(answer, one), least = 100, most = 0;

    SAY(out, "no %s", noun_of(answer));
    if (question->vary.is_range) {
        SAY(out, " from %s to %s", one->points->label,
            one->points[answer->value_count - 1].label);
    } else if (answer->key_words != NULL) {
        g_string_append(out, " in the list");
    }
    if (question->limit_count == 0) {
        g_string_append(out, " passes");
        return;
    }
    for (unsigned i = 0; i < answer->value_count; i++) {
        QuestionTally tally = question_answer_tally(&one->points[i], 0, unmet);

        if (tally.judged > 0) {
            unsigned share =
                (unsigned)ceil(100.0 * tally.missed / tally.judged);

            least = MIN(least, share);
            most = MAX(most, share);
        }
    }
    if (unmet != QUESTION_ANY) {
        g_autofree char *limit = question_words_limit(answer, unmet);

        SAY(out, " meets the demand for %s", limit);
    } else {
        g_string_append(out, " is shown to meet the demand for ");
        say_limits(out, answer);
    }
    if (question->share_given ||
        (unmet == QUESTION_ANY &&
         least <= 100 * (1 - question->share) + 1e-9)) {
        SAY(out, " in %g %% of the seeds", 100 * question->share);
    }
    if (least < most) {
        SAY(out, ": each one tried misses in %u to %u %% of its seeds", least,
            most);
    } else if (least == most) {
        SAY(out, ": each one tried misses in %u %% of its seeds", least);
    }
}

static void
say_decision(GString *out, const QuestionAnswer *answer,
             const QuestionCase *one)
{
    switch (one->outcome) {
    case QUESTION_UNFINISHED:
        g_string_append(out, "there is no answer yet, because the search has "
                             "not ended");
        break;
    case QUESTION_UNMEASURED:
        say_unmeasured(out, answer, one);
        break;
    case QUESTION_UNKNOWN:
        g_string_append(out, "there is no answer, because each value that may "
                             "do has runs without a verdict");
        break;
    case QUESTION_FREE_CPU:
        SAY(out, "there is no answer, because with %s " SCENARIO_CPU_ADVICE,
            one->best->label);
        break;
    case QUESTION_NONE:
        say_none(out, answer, one);
        break;
    case QUESTION_FOUND:
        say_found(out, answer, one);
        break;
    }
}

/* Ends the sentence in @out, and returns it. */
static char *
sentence(GString *out)
{
    out->str[0] = g_ascii_toupper(out->str[0]);
    return g_string_free(g_string_append_c(out, '.'), FALSE);
}

/* Appends the choice of each case. One that repeats is said once. */
static void
say_cases(GString *out, const QuestionAnswer *answer)
{
    g_autoptr(GString) before = g_string_new(NULL);

    for (unsigned i = 0; i < answer->case_count; i++) {
        const QuestionCase *one = &answer->cases[i];
        const char *name = one->words;
        g_autoptr(GString) choice = g_string_new(NULL);

        if (one->outcome == QUESTION_FOUND) {
            say_choice(choice, answer, one);
            if (answer->question->goal != NULL &&
                !answer->question->vary.is_range &&
                count_chosen(answer, one) > 1) {
                g_string_append(choice, " (a tie)");
            }
        } else {
            g_string_append(choice,
                            one->outcome == QUESTION_NONE ? "none" : "unknown");
        }
        if (g_string_equal(choice, before)) {
            SAY(out, " and with %s", name);
        } else {
            say_glue(out, i, answer->case_count, ", and ");
            SAY(out, "%s with %s", choice->str, name);
        }
        g_string_assign(before, choice->str);
    }
}

char *
question_words_title(const QuestionAnswer *answer)
{
    const Question *question = answer->question;
    const char *end = end_of(answer);
    GString *out = g_string_new(NULL);
    unsigned found = 0, answered = 0;

    for (unsigned i = 0; i < answer->case_count; i++) {
        found += answer->cases[i].outcome == QUESTION_FOUND;
        answered += answer->cases[i].outcome >= QUESTION_NONE;
    }
    if (answer->case_count == 1 || answered == 0) {
        say_decision(out, answer, answer->cases);
        return sentence(out);
    }
    if (question->goal != NULL) {
        SAY(out, "the best %s is ", noun_of(answer));
        say_cases(out, answer);
        SAY(out, ", to %s %s", question->sign > 0 ? "maximise" : "minimise",
            answer->measures[QUESTION_GOAL].title);
        say_demand(out, answer, " subject to ");
    } else {
        SAY(out, "the %s%s%s", question->sign != 0 ? end : "",
            question->sign != 0 ? " " : "", noun_of(answer));
        say_demand(out, answer, SHOWN_TO_GIVE);
        g_string_append(out, " is ");
        say_cases(out, answer);
    }
    if (found > 0) {
        g_string_append(out, " (confirmed in ");
        say_seeds(out, answer, answer->cases, answer->case_count);
        g_string_append(out, ")");
    }
    return sentence(out);
}

char *
question_words_violations(const QuestionAnswer *answer)
{
    g_autoptr(GPtrArray) labels = g_ptr_array_new();
    const char *signature = NULL;
    unsigned failed = 0, runs = 0;
    GString *out;

    for (const QuestionPoint *point = answer->points;
         point < answer->points_end; point++) {
        const char *label = point->label;
        QuestionTally tally = question_answer_total(point);

        for (unsigned k = 0; signature == NULL && k < point->runs->len; k++) {
            signature = g_array_index(point->runs, QuestionRun, k).failure;
        }
        failed += tally.failed;
        runs += tally.failed > 0 ? tally.runs : 0;
        if (tally.failed > 0 && !g_ptr_array_find(labels, label, NULL)) {
            g_ptr_array_add(labels, (char *)label);
        }
    }
    if (failed == 0 || signature == NULL) {
        return NULL;
    }
    out = g_string_new(NULL);
    SAY(out, "VIOLATED: %u of %u runs with ", failed, runs);
    if (labels->len > 4) {
        SAY(out, "%u of the values", labels->len);
    }
    for (unsigned i = 0; labels->len <= 4 && i < labels->len; i++) {
        say_glue(out, i, labels->len, " or ");
        g_string_append(out, labels->pdata[i]);
    }
    SAY(out, " fail a check, such as %.*s", (int)strcspn(signature, ":"),
        signature);
    return sentence(out);
}

/* Appends what the limits measure with @point: those that it misses, or all if
 * it is the answer. */
static void
say_evidence(GString *out, const QuestionAnswer *answer,
             const QuestionPoint *point)
{
    unsigned from = question_answer_shown(point, 0);
    QuestionTally all = question_answer_tally(point, from, QUESTION_ANY);
    const char *glue = ", ";

    SAY(out, "with %s", point->label);
    for (unsigned i = 0; i < answer->question->limit_count; i++) {
        const QuestionMeasure *measure = &answer->measures[i];
        QuestionTally tally = question_answer_tally(point, from, i);
        QuestionFigures figures = question_answer_figures(point, from, i);
        g_autofree char *words = question_words_limit(answer, i);
        double bound = measure->bound;
        bool low = measure->at_least;

        if (!point->chosen && tally.missed == 0) {
            continue;
        }
        SAY(out, "%s%u of %u seeds ", glue,
            point->chosen ? tally.judged - tally.missed : tally.missed,
            tally.judged);
        if (point->chosen || (measure->bound == 0 && !measure->yes_or_no &&
                              measure->metric != NULL)) {
            SAY(out, "have %s", point->chosen ? words : measure->title);
        } else {
            SAY(out, "break the limit %s", words);
        }
        glue = "; ";
        if (tally.open > 0) {
            SAY(out, " (in %u of them, %s)", tally.open,
                reason_of(point, i, true));
        } else if (isfinite(figures.median) && bound > 0) {
            g_string_append(out, " (median ");
            say_value(out, measure->unit, figures.median,
                      figures.at_least && figures.median > bound, bound);
            g_string_append(out, ", worst ");
            say_value(out, measure->unit, low ? figures.least : figures.most,
                      figures.at_least && !low, bound);
            g_string_append(out, ")");
        }
    }
    if (all.unknown > 0) {
        SAY(out, "%s%u of %u seeds have no verdict", glue, all.unknown,
            all.runs);
    } else if (all.missed == 0 && !point->chosen) {
        SAY(out, "%stoo few seeds have what the question measures", glue);
    } else if (!point->chosen && is_unproven(point)) {
        SAY(out, "; that is too close to prove a share of %g %%",
            100 * answer->question->share);
    }
}

/* Appends the first few of the costs, or of the @harm. */
static void
say_costs(GString *out, const QuestionCase *one, bool harm)
{
    unsigned count = 0, seeds = 0;

    for (unsigned i = 0; i < one->costs->len; i++) {
        const QuestionCost *cost = &g_array_index(one->costs, QuestionCost, i);
        const QuestionChange *change = &cost->change;

        if (harm != (change->direction == 0) || ++count > COSTS_MAX) {
            continue;
        }
        seeds = MAX(seeds, change->seeds);
        if (count > 1) {
            g_string_append(out, ", ");
        } else if (harm) {
            SAY(out, "harm remains with %s: ", one->best->label);
        } else {
            g_assert(one->baseline != NULL);
            SAY(out, "against %s, %s is worse in ", one->baseline->label,
                one->best->label);
        }
        SAY(out, "%s (", cost->measure.title);
        if (harm) {
            SAY(out, cost->measure.yes_or_no ? "%u of %u" : "in %u of %u seeds",
                cost->figures.above_zero, cost->figures.count);
        } else if (change->by_never) {
            say_figures(out, &cost->measure, &cost->figures);
        } else {
            say_value(out, cost->measure.unit, change->after,
                      change->at_least_after, change->before);
            g_string_append(out, " against ");
            say_value(out, cost->measure.unit, change->before,
                      change->at_least_before, change->after);
        }
        g_string_append(out, ")");
    }
    if (count > COSTS_MAX) {
        g_string_append(out, ", and more");
    }
    if (count > 0 && !harm) {
        SAY(out, "; these are means of %u seeds", seeds);
    }
}

static void
add_line(GArray *lines, const char *kind, GString *text)
{
    if (text->len > 0) {
        SweepAnswerLine line = {.kind = kind,
                                .text = sentence(g_string_new(text->str))};

        g_array_append_val(lines, line);
        g_string_truncate(text, 0);
    }
}

/* Adds the goal of the value to compare with, and the interval. */
static void
say_comparison(GString *out, const QuestionAnswer *answer,
               const QuestionCase *one)
{
    const QuestionMeasure *goal = &answer->measures[QUESTION_GOAL];
    QuestionChange change =
        question_answer_compare(one->baseline, one->best, QUESTION_GOAL);

    if (change.seeds > 1 && !change.at_least_before && !change.at_least_after) {
        SAY(out, "from %s to %s, %s changes on average by between ",
            one->baseline->label, one->best->label, goal->title);
        say_value(out, goal->unit, change.interval.low, false, NAN);
        g_string_append(out, " and ");
        say_value(out, goal->unit, change.interval.high, false, NAN);
        SAY(out, " (95 %% interval, %u seeds)", change.seeds);
    }
}

char *
question_words_pile_up(const QuestionAnswer *answer, const QuestionCase *one)
{
    if (one->piled_up == 0) {
        return NULL;
    }
    return g_strdup_printf(
        "With %s%s%s, work piles up in %u of %u seeds, so a longer load may "
        "give another answer.",
        one->best->label, answer->case_count > 1 ? " and " : "", one->words,
        one->piled_up, answer->question->confirm_seeds);
}

static void
add_case(GArray *lines, const QuestionAnswer *answer, const QuestionCase *one)
{
    g_autoptr(GString) text = g_string_new(NULL);
    SweepAnswerLine pile_up = {.kind = "harm",
                               .text = question_words_pile_up(answer, one)};
    unsigned misses = 0;

    if (answer->case_count > 1) {
        SAY(text, "with %s, ", one->words);
    }
    say_decision(text, answer, one);
    add_line(lines, "decision", text);
    if (pile_up.text != NULL) {
        g_array_append_val(lines, pile_up);
    }
    if (one->outcome < QUESTION_NONE) {
        return;
    }
    if (answer->question->limit_count > 0 &&
        question_answer_total(one->best).failed == 0) {
        g_string_append(text,
                        one->best->chosen ? "" : "closest in these runs: ");
        say_evidence(text, answer, one->best);
        add_line(lines, "evidence", text);
    }
    /* On a scale, only the neighbours of the answer are of interest. */
    for (int side = -1; side <= 1 && (one->outcome == QUESTION_FOUND ||
                                      !answer->question->vary.is_scale);
         side += 2) {
        for (int i = (int)(one->best - one->points) + side;
             i >= 0 && i < (int)answer->value_count && misses < MISSES_MAX;
             i += side) {
            const QuestionPoint *point = &one->points[i];

            if (point->rejected && question_answer_total(point).failed == 0) {
                say_evidence(text, answer, point);
                add_line(lines, "missed", text);
                misses++;
            }
            if (point->rejected && answer->question->vary.is_scale) {
                break;
            }
        }
    }
    if (answer->question->goal != NULL && one->baseline != NULL &&
        !answer->question->vary.is_range) {
        say_comparison(text, answer, one);
        add_line(lines, "evidence", text);
    }
    say_costs(text, one, false);
    add_line(lines, "cost", text);
    say_costs(text, one, true);
    add_line(lines, "harm", text);
}

static void
clear_line(void *line)
{
    g_free(((SweepAnswerLine *)line)->text);
}

GArray *
question_words_lines(const QuestionAnswer *answer)
{
    GArray *lines = g_array_new(FALSE, FALSE, sizeof(SweepAnswerLine));
    SweepAnswerLine first = {.kind = "violated",
                             .text = question_words_violations(answer)};

    g_array_set_clear_func(lines, clear_line);
    if (first.text != NULL) {
        g_array_append_val(lines, first);
    }
    for (unsigned i = 0; i < answer->case_count; i++) {
        add_case(lines, answer, &answer->cases[i]);
    }
    if (answer->identical && answer->cases->outcome >= QUESTION_NONE) {
        g_autoptr(GString) text = g_string_new(NULL);

        SAY(text,
            "the %s has changed nothing in any run; check that the program "
            "reads it",
            noun_of(answer));
        add_line(lines, "evidence", text);
    }
    return lines;
}
