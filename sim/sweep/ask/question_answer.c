/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the runs of a question, and counts and compares them. */
#include "sim/sweep/ask/question_answer.h"

#include <math.h>
#include <string.h>

#include "sim/sweep/database/results_private.h"
#include "sim/sweep/summary/sweep_choice.h"
#include "sim/sweep/summary/sweep_key_words.h"

/* No search gets to a seed so far from the first. */
#define SEEDS_MAX 10000000u
/* A change is clear only if all of its interval exceeds this share. */
#define TINY 0.01
/* Many metrics may be a cost, so a change must be clearer than the goal's. Its
 * size must exceed COST_CERTAINTY times half of its interval. */
#define COST_MIN       0.05
#define COST_CERTAINTY 1.6

static bool read_runs(QuestionAnswer *answer, Results *results, GError **error);
static bool read_measure(QuestionAnswer *answer, const SweepTable *table,
                         unsigned number, GError **error);
static bool read_values(QuestionAnswer *answer, const SweepTable *table,
                        const SweepTableMetric *metric, unsigned number,
                        GError **error);

static char *
words_of(const Question *question, const SweepTable *table, const char *key)
{
    if (key == NULL) {
        return NULL;
    }
    return g_strdup(question_name(question, key))
               ?: sweep_key_words(table, key);
}

/* Returns "3 nodes" for a @value of `each`. */
static char *
words_of_case(const Question *question, const SweepTable *table,
              const QuestionValue *value)
{
    const char *key = question->each.key;
    const char *name = question_name(question, value->text);
    g_autofree char *words = words_of(question, table, key);
    char *count = NULL;

    if (key == NULL || name != NULL) {
        return g_strdup(name ?: value->label);
    }
    if (question_name(question, key) == NULL) {
        count = sweep_key_words_count(table, key, value->label);
    }
    return count ?: g_strconcat(words, " = ", value->label, NULL);
}

static void
clear_cost(void *cost)
{
    g_free(((QuestionCost *)cost)->measure.title);
}

QuestionAnswer *
question_answer_new(const SweepOptions *options, const SweepTable *table,
                    GError **error)
{
    const Question *question = options->question;
    g_autoptr(QuestionAnswer) answer = g_new0(QuestionAnswer, 1);
    bool good;

    g_assert(question != NULL);
    answer->question = question;
    answer->first_seed = options->run->seed;
    answer->key_words = words_of(question, table, question->vary.key);
    answer->case_count = question->each.values->len;
    answer->value_count = question->vary.values->len;
    answer->cases = g_new0(QuestionCase, answer->case_count);
    answer->points = g_new0(QuestionPoint, question->variants->len);
    answer->points_end = answer->points + question->variants->len;
    for (unsigned i = 0; i < answer->case_count; i++) {
        QuestionCase *one = &answer->cases[i];

        one->value = &g_array_index(question->each.values, QuestionValue, i);
        one->words = words_of_case(question, table, one->value);
        one->points = answer->points + (size_t)i * answer->value_count;
        one->costs = g_array_new(FALSE, FALSE, sizeof(QuestionCost));
        g_array_set_clear_func(one->costs, clear_cost);
        for (unsigned k = 0; k < answer->value_count; k++) {
            const QuestionValue *value =
                &g_array_index(question->vary.values, QuestionValue, k);

            one->points[k] = (QuestionPoint){
                .answer = answer,
                .value = value,
                .label = question_name(question, value->text) ?: value->label,
                .index = k,
                .variant = k * answer->case_count + i + 1,
                .runs = g_array_new(FALSE, TRUE, sizeof(QuestionRun))};
        }
    }
    good = read_runs(answer, table->results, error);
    for (unsigned i = 0; good && i < question->limit_count; i++) {
        good = read_measure(answer, table, i, error);
    }
    good = good && (question->goal == NULL ||
                    read_measure(answer, table, QUESTION_GOAL, error));
    return good ? g_steal_pointer(&answer) : NULL;
}

QuestionRun *
question_answer_run(QuestionPoint *point, unsigned seed)
{
    g_assert(seed < SEEDS_MAX);
    if (seed >= point->runs->len) {
        g_array_set_size(point->runs, seed + 1);
    }
    return &g_array_index(point->runs, QuestionRun, seed);
}

/* Returns NULL for a row that is not of this question. */
static QuestionRun *
find_run(QuestionAnswer *answer, uint64_t variant, uint64_t seed)
{
    uint64_t at = variant - 1;

    if (at >= (uint64_t)answer->case_count * answer->value_count ||
        seed - answer->first_seed >= SEEDS_MAX) {
        return NULL;
    }
    return question_answer_run(
        &answer->cases[at % answer->case_count].points[at / answer->case_count],
        (unsigned)(seed - answer->first_seed));
}

static bool
read_runs(QuestionAnswer *answer, Results *results, GError **error)
{
    enum { VARIANT, SEED, FAILURE, UNKNOWN, LINE, HOLDS, MEASURED, REASON };
    sqlite3_stmt *rows = results_prepare(
        results,
        "SELECT variant, seed, iif(verdict = 'violated', signature, NULL),"
        "  verdict = 'error' OR (verdict = 'unknown' AND message NOT GLOB"
        "  '" RUN_UNPROVEN "*'), line, holds, measured, reason"
        "  FROM runs LEFT JOIN limits USING(variant, seed)",
        error);

    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        QuestionRun *run =
            find_run(answer, (uint64_t)sqlite3_column_int64(rows, VARIANT),
                     (uint64_t)sqlite3_column_int64(rows, SEED));
        unsigned line = (unsigned)sqlite3_column_int(rows, LINE);
        QuestionReading reading = {
            .judged = sqlite3_column_type(rows, HOLDS) != SQLITE_NULL,
            .reason = g_intern_string(
                (const char *)sqlite3_column_text(rows, REASON))};

        if (run == NULL) {
            continue;
        }
        for (unsigned i = 0; !run->stored && i < QUESTION_MEASURES; i++) {
            run->readings[i].value = NAN;
        }
        run->stored = true;
        run->failure =
            g_intern_string((const char *)sqlite3_column_text(rows, FAILURE));
        run->unknown = sqlite3_column_int(rows, UNKNOWN) != 0;
        /* A run without a verdict need not have got to its measurement. */
        reading.judged &= !run->unknown || reading.reason == NULL;
        reading.missed = reading.judged && !sqlite3_column_int(rows, HOLDS);
        reading.value = sqlite3_column_type(rows, MEASURED) != SQLITE_NULL
                            ? sqlite3_column_double(rows, MEASURED)
                            : (double)INFINITY;
        reading.value = reading.reason == NULL ? reading.value : (double)NAN;
        if (line >= 1 && line <= CRITERIA_LIMITS_MAX) {
            run->readings[line - 1] = reading;
        }
    }
    return results_end(results, rows, error);
}

/* Returns true if most runs of each point have 0 for the goal. */
static bool
is_rare(const QuestionAnswer *answer)
{
    for (const QuestionPoint *point = answer->points;
         point < answer->points_end; point++) {
        unsigned count = 0, hits = 0;

        for (unsigned seed = 0; seed < point->runs->len; seed++) {
            const QuestionRun *run =
                &g_array_index(point->runs, QuestionRun, seed);

            count += run->stored;
            hits += run->stored && run->readings[QUESTION_GOAL].value > 0;
        }
        if (2 * hits > count) {
            return false;
        }
    }
    return true;
}

static bool
read_measure(QuestionAnswer *answer, const SweepTable *table, unsigned number,
             GError **error)
{
    const Question *question = answer->question;
    QuestionMeasure *measure = &answer->measures[number];
    Criterion *criterion = &measure->criterion;
    bool goal = number == QUESTION_GOAL;
    const char *line =
        goal ? question->goal : question->keys->limits.lines[number];
    g_autofree char *word = g_strndup(line, strcspn(line, " \t"));
    SweepTableMetric metric = {0};
    bool good = goal ? criterion_read_measure(word, true, criterion)
                     : criterion_parse_any(line, criterion, NULL);
    bool timed = criterion->event != CRITERION_WHOLE_RUN;
    g_autofree char *text = good && timed ? criterion_text(criterion) : NULL;
    const char *title;

    if (!good) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: found the unknown metric %s in its question",
                    table->folder, word);
        return false;
    }
    measure->unit = timed ? CRITERION_DURATION : criterion->unit;
    measure->bound = (double)(timed ? criterion->within : criterion->bound);
    measure->at_least = criterion->at_least && !timed;
    measure->share = question->share;
    if (!question->share_given && measure->bound == 0) {
        measure->share = 1;
    }
    /* The criterion messages-per-operation is in thousandths, but its metric is
     * not. */
    if (goal && measure->unit == CRITERION_DECIMAL) {
        measure->unit = CRITERION_COUNT;
    }
    /* The metric is missing until some run has measured it. */
    if (!timed && sweep_table_metric(table, word, &metric, NULL)) {
        good = read_values(answer, table, &metric, number, error);
    }
    /* The metrics of the latency leave out what such a limit counts. */
    if (!goal && criterion->subject == CRITERION_LATENCY &&
        !criterion->served) {
        g_clear_pointer(&metric.title, g_free);
    }
    title = question_name(question, word) ?: metric.title ?: word;
    /* The last word of such a limit is its event. */
    measure->title = timed ? g_strdup_printf("time from%s until %s",
                                             strrchr(text, ' '), title)
                           : g_strdup(title);
    measure->metric = g_intern_string(metric.title);
    measure->rare = measure->yes_or_no = metric.yes_or_no;
    if (goal) {
        measure->rare |= measure->unit == CRITERION_COUNT && is_rare(answer);
    } else if (measure->unit == CRITERION_COUNT) {
        measure->rare |= !criterion->at_least && criterion->bound <= 2;
    }
    sweep_table_metric_clear(&metric);
    return good;
}

/* Reads @metric into the readings @number. The runs have already measured the
 * limits, so these only learn which values are lower bounds or "never". */
static bool
read_values(QuestionAnswer *answer, const SweepTable *table,
            const SweepTableMetric *metric, unsigned number, GError **error)
{
    for (QuestionPoint *point = answer->points; point < answer->points_end;
         point++) {
        g_autoptr(GArray) values = NULL;

        if (point->runs->len == 0) {
            continue;
        }
        values = sweep_table_values(table, metric, point->variant, error);
        if (values == NULL) {
            return false;
        }
        for (unsigned k = 0; number == QUESTION_COST && k < point->runs->len;
             k++) {
            question_answer_run(point, k)->readings[number].value = NAN;
        }
        for (unsigned k = 0; k < values->len; k++) {
            SweepTableValue one = g_array_index(values, SweepTableValue, k);
            QuestionRun *run = find_run(answer, point->variant, one.seed);
            QuestionReading *reading = run ? &run->readings[number] : NULL;

            if (reading != NULL &&
                (number >= QUESTION_GOAL || isinf(one.value) ||
                 (one.at_least && isnan(reading->value)))) {
                reading->value = one.value / metric->scale;
            }
            if (reading != NULL) {
                reading->at_least = one.at_least;
            }
        }
    }
    return true;
}

QuestionReading
question_answer_reading(const QuestionPoint *point, unsigned seed,
                        unsigned measure)
{
    const QuestionRun *runs = (const void *)point->runs->data;
    unsigned end = point->first_new + point->answer->question->confirm_seeds;

    if (seed >= point->runs->len || !runs[seed].used ||
        (measure >= QUESTION_GOAL && point->first_new > 0 && seed >= end)) {
        return (QuestionReading){.value = NAN};
    }
    return runs[seed].readings[measure];
}

QuestionTally
question_answer_tally(const QuestionPoint *point, unsigned from, unsigned limit)
{
    QuestionTally tally = {0};

    g_assert(limit < CRITERIA_LIMITS_MAX || limit == QUESTION_ANY);
    for (unsigned seed = from; seed < point->runs->len; seed++) {
        const QuestionRun *run = &g_array_index(point->runs, QuestionRun, seed);
        bool any = limit == QUESTION_ANY;
        bool missed = false, beyond = false, barred = run->failure != NULL;
        bool judged = any || run->readings[limit].judged;

        if (!run->used) {
            continue;
        }
        for (unsigned i = 0; i < point->answer->question->limit_count; i++) {
            const QuestionReading *reading = &run->readings[i];

            if ((any || i == limit) && reading->missed) {
                missed = true;
                beyond |= reading->reason == NULL;
                barred |= point->answer->measures[i].share == 1;
            }
            judged &= !any || reading->judged;
        }
        tally.runs++;
        tally.crossed += missed;
        tally.open += missed && !beyond;
        missed |= any && (run->failure != NULL || run->unknown);
        tally.judged += judged || missed;
        tally.missed += missed;
        tally.failed += run->failure != NULL;
        tally.unknown += run->unknown;
        tally.barred += barred;
    }
    return tally;
}

QuestionTally
question_answer_total(const QuestionPoint *point)
{
    return question_answer_tally(point, 0, QUESTION_ANY);
}

bool
question_answer_keeps(QuestionTally tally, double share)
{
    return tally.judged - tally.missed >= share * tally.judged - 1e-9;
}

QuestionFigures
question_answer_figures(const QuestionPoint *point, unsigned from,
                        unsigned measure)
{
    g_autofree double *values = g_new(double, point->runs->len + 1);
    QuestionFigures figures = {
        .median = NAN, .quantile = NAN, .least = NAN, .most = NAN};
    double sum = 0, share = point->answer->question->share;

    for (unsigned seed = from; seed < point->runs->len; seed++) {
        QuestionReading reading = question_answer_reading(point, seed, measure);

        if (!isnan(reading.value)) {
            values[figures.count++] = reading.value;
            sum += reading.value;
            figures.never += isinf(reading.value) != 0;
            figures.above_zero += reading.value > 0;
            figures.at_least |= reading.at_least;
        }
    }
    figures.mean = figures.count > 0 ? sum / figures.count : (double)NAN;
    if (figures.count > 0) {
        unsigned kept = (unsigned)ceil(share * figures.count - 1e-9);

        statistics_sort(values, figures.count);
        figures.least = values[0];
        figures.median =
            (values[(figures.count - 1) / 2] + values[figures.count / 2]) / 2;
        figures.most = values[figures.count - 1];
        figures.quantile = values[point->answer->measures[measure].at_least
                                      ? figures.count - kept
                                      : kept - 1];
    }
    return figures;
}

unsigned
question_answer_shown(const QuestionPoint *point, unsigned measure)
{
    return measure >= QUESTION_GOAL || point->chosen ? point->first_new : 0;
}

QuestionChange
question_answer_change(const QuestionPoint *before, const QuestionPoint *after,
                       unsigned from, unsigned to, unsigned measure)
{
    unsigned end = MIN(to, MIN(before->runs->len, after->runs->len));
    g_autofree double *differences = g_new(double, end + 1);
    unsigned pairs = 0, never_before = 0, never_after = 0;
    QuestionChange change = {.interval = {-INFINITY, INFINITY}};
    double mean = 0, whole = 0;

    for (unsigned seed = from; seed < end; seed++) {
        QuestionReading one = question_answer_reading(before, seed, measure);
        QuestionReading two = question_answer_reading(after, seed, measure);
        double a = one.value, b = two.value;

        if (isnan(a) || isnan(b)) {
            continue;
        }
        pairs++;
        never_before += isinf(a) != 0;
        never_after += isinf(b) != 0;
        if (isfinite(a) && isfinite(b)) {
            differences[change.seeds++] = b - a;
            change.before += a;
            change.after += b;
            change.at_least_before |= one.at_least;
            change.at_least_after |= two.at_least;
        }
    }
    if (change.seeds > 0) {
        change.before /= change.seeds;
        change.after /= change.seeds;
        change.interval = statistics_mean(differences, change.seeds, &mean);
        whole = MAX(change.before, change.after);
        if (after->answer->measures[measure].unit == CRITERION_FRACTION) {
            whole = MIN(whole, 1e9 - MIN(change.before, change.after));
        }
        change.size = mean != 0 ? fabs(mean) / whole : 0;
    }
    /* A wait that never ends weighs more than any other. */
    if (never_before != never_after) {
        double chance = statistics_fewer(MIN(never_before, never_after), pairs,
                                         MAX(never_before, never_after), pairs);

        change.by_never = true;
        if (chance <= 0.025) {
            change.direction = never_after > never_before ? 1 : -1;
        }
    } else {
        change.direction = (change.interval.low > TINY * whole) -
                           (change.interval.high < -TINY * whole);
    }
    return change;
}

QuestionChange
question_answer_compare(const QuestionPoint *before, const QuestionPoint *after,
                        unsigned measure)
{
    return question_answer_change(
        before, after,
        before->first_new == after->first_new ? after->first_new : 0, G_MAXUINT,
        measure);
}

static bool
is_asked(const QuestionAnswer *answer, const SweepTableMetric *metric)
{
    for (unsigned i = 0; i <= QUESTION_GOAL; i++) {
        if (answer->measures[i].metric == g_intern_string(metric->title)) {
            return true;
        }
    }
    return false;
}

static void
add_cost(QuestionCase *one, const SweepTableMetric *metric, CriterionUnit unit)
{
    QuestionCost cost = {
        .measure = {.unit = unit, .yes_or_no = metric->yes_or_no},
        .figures = question_answer_figures(one->best, one->best->first_new,
                                           QUESTION_COST)};
    QuestionChange *change = &cost.change;
    double size, doubt;
    bool clear;

    if (one->baseline != NULL && !one->baseline->chosen) {
        *change =
            question_answer_compare(one->baseline, one->best, QUESTION_COST);
    }
    size = fabs(change->after - change->before);
    doubt = (change->interval.high - change->interval.low) / 2;
    clear =
        change->by_never || (change->size >= COST_MIN &&
                             !(metric->better < 0 ? change->at_least_before
                                                  : change->at_least_after) &&
                             size >= COST_CERTAINTY * doubt);
    if (change->direction * metric->better >= 0 || metric->harm || !clear) {
        change->direction = 0;
    }
    if (change->direction != 0 ||
        (metric->harm && cost.figures.above_zero > 0)) {
        cost.measure.title = g_strdup(metric->title);
        g_array_append_val(one->costs, cost);
    }
}

/* At a boundary, the limits may hold only because the load ends. */
static bool
count_pile_ups(QuestionAnswer *answer, const SweepTable *table, GError **error)
{
    SweepTableMetric metric = {0};
    bool good = true;

    /* The metric is missing if no run has it. */
    if (answer->question->goal == NULL &&
        sweep_table_metric(table, "waits_grew", &metric, NULL)) {
        good = read_values(answer, table, &metric, QUESTION_COST, error);
        for (QuestionCase *one = answer->cases;
             one < answer->cases + answer->case_count; one++) {
            if (one->outcome == QUESTION_FOUND) {
                one->piled_up =
                    question_answer_figures(one->best, one->best->first_new,
                                            QUESTION_COST)
                        .above_zero;
            }
        }
    }
    sweep_table_metric_clear(&metric);
    return good;
}

static bool
asks_for_rate(const QuestionAnswer *answer)
{
    bool rate = answer->question->varies_load;

    for (unsigned i = 0; i <= QUESTION_GOAL; i++) {
        const QuestionMeasure *one = &answer->measures[i];

        rate |= one->title != NULL && one->unit == CRITERION_RATE &&
                (i == QUESTION_GOAL ||
                 (one->at_least && one->bound > 1e3 * SCENARIO_CPU_SAFE_RATE));
    }
    return rate;
}

/* Withdraws an answer about a rate that a free CPU has served. */
static bool
doubt_free_cpus(QuestionAnswer *answer, const SweepTable *table, GError **error)
{
    SweepTableMetric metric = {};
    bool good = true;

    if (asks_for_rate(answer) &&
        sweep_table_metric(table, METRIC(cpu_unknown), &metric, NULL)) {
        good = read_values(answer, table, &metric, QUESTION_COST, error);
        for (QuestionCase *one = answer->cases;
             one < answer->cases + answer->case_count; one++) {
            if (one->outcome == QUESTION_FOUND &&
                question_answer_figures(one->best, 0, QUESTION_COST)
                        .above_zero > 0) {
                one->outcome = QUESTION_FREE_CPU;
                for (unsigned i = 0; i < answer->value_count; i++) {
                    one->points[i].chosen = false;
                }
            }
        }
    }
    sweep_table_metric_clear(&metric);
    return good;
}

bool
question_answer_costs(QuestionAnswer *answer, const SweepTable *table,
                      GError **error)
{
    g_autoptr(GArray) choices = sweep_choice_new(table, NULL, error);

    if (choices == NULL || !doubt_free_cpus(answer, table, error)) {
        return false;
    }
    answer->identical = true;
    for (unsigned i = 0; i < table->variants->len; i++) {
        const SweepTableVariant *one =
            &g_array_index(table->variants, SweepTableVariant, i);
        unsigned at = one->number - 1;

        answer->identical &=
            at < answer->case_count || one->same_as != 0 ||
            !answer->cases[at % answer->case_count]
                 .points[at / answer->case_count % answer->value_count]
                 .tried;
    }
    for (unsigned i = 0; i < choices->len; i++) {
        const SweepTableMetric *metric =
            &g_array_index(choices, SweepChoice, i).metric;
        Criterion subject;

        if (metric->better == 0 ||
            !criterion_read_measure(metric->name, true, &subject) ||
            subject.unit == CRITERION_DECIMAL || is_asked(answer, metric)) {
            continue;
        }
        answer->measures[QUESTION_COST].unit = subject.unit;
        if (!read_values(answer, table, metric, QUESTION_COST, error)) {
            return false;
        }
        for (unsigned k = 0; k < answer->case_count; k++) {
            if (answer->cases[k].outcome == QUESTION_FOUND) {
                add_cost(&answer->cases[k], metric, subject.unit);
            }
        }
    }
    return count_pile_ups(answer, table, error);
}

void
question_answer_free(QuestionAnswer *answer)
{
    if (answer == NULL) {
        return;
    }
    for (QuestionPoint *point = answer->points; point < answer->points_end;
         point++) {
        g_array_unref(point->runs);
    }
    for (unsigned i = 0; i < answer->case_count; i++) {
        g_array_unref(answer->cases[i].costs);
        g_free(answer->cases[i].words);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(answer->measures); i++) {
        g_free(answer->measures[i].title);
    }
    g_free(answer->cases);
    g_free(answer->points);
    g_free(answer->key_words);
    g_free(answer);
}
