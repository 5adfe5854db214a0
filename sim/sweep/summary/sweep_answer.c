/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the sentences about each key. Variants are never pooled: the numbers
 * are those of the table, with the other keys held at one value each. */
#include "sim/sweep/summary/sweep_answer.h"

#include <math.h>
#include <string.h>

#include "sim/sweep/summary/sweep_key_words.h"

#define LIST_MAX   5u   /* metrics in one sentence */
#define VALUES_MAX 8u   /* of a key with more, only the main ones are listed */
#define NOTABLE    0.15 /* a relative difference that is worth mentioning */
#define FAR        0.66 /* that of a factor of 2 */

/* The key whose sentences are being written. */
typedef struct Work {
    const SweepTable *table;
    const GArray *choices;
    const SweepDesign *design;
    const SweepKey *key;
    unsigned number, context; /* of the key; the context of most sentences */
    bool ordered;             /* its values are quantities */
    GArray *lines;
    GPtrArray *named; /* the choices that its sentences have had */
    unsigned (*dependent)[SWEEP_PAIRS_KEYS]; /* lines, by key and other key */
} Work;

/* How a metric depends on the key in one context. */
typedef struct Shape {
    const SweepChoice *choice;
    unsigned context;
    unsigned from, to; /* the values between which it changes; equal: none */
    SweepPair pair;    /* of these */
    const char *kind;
    bool told;
} Shape;

void
sweep_answer_title(GString *out, const char *label)
{
    const char *unit =
        g_str_has_suffix(label, ")") ? g_strrstr(label, " (") : NULL;
    size_t start = out->len;

    g_string_append_len(out, label, unit != NULL ? unit - label : -1);
    if (g_str_has_suffix(out->str, " in a run")) {
        g_string_truncate(out, out->len - strlen(" in a run"));
    }
    if (start > 0 && label[0] != '\0' && !g_ascii_isupper(label[1])) {
        out->str[start] = g_ascii_tolower(label[0]);
    }
}

static const char *
name_of(const Work *work, unsigned value)
{
    return sweep_key_words_cell(work->table, work->key,
                                value * work->key->stride);
}

static const SweepEstimate *
estimate_of(const Work *work, const Shape *shape, unsigned value)
{
    return &shape->choice
                ->estimates[shape->context + value * work->key->stride];
}

/* Returns the relative change of the numbers that are shown, or NAN. */
static double
change(const Work *work, const Shape *shape, unsigned a, unsigned b)
{
    const SweepEstimate *one = estimate_of(work, shape, a);
    const SweepEstimate *two = estimate_of(work, shape, b);

    return one->runs == 0 || two->runs == 0
               ? (double)NAN
               : sweep_pairs_change(&shape->choice->sample, one->value,
                                    two->value);
}

static SweepPair
pair_of(const Work *work, const Shape *shape, unsigned a, unsigned b, int shift)
{
    return sweep_pairs_compare(&shape->choice->sample,
                               shape->context + a * work->key->stride,
                               shape->context + b * work->key->stride, shift);
}

/* The effect has passed its corrected test, so its details need none. */
static bool
differ(const Work *work, const Shape *shape, unsigned a, unsigned b)
{
    double size = change(work, shape, a, b);
    SweepPair pair;

    if (!(fabs(size) >= SWEEP_PAIRS_TINY)) {
        return false;
    }
    pair = pair_of(work, shape, a, b, 0);
    return size * pair.mean > 0 &&
           (pair.chance <= 0.05 || MAX(pair.higher, pair.lower) == pair.seeds);
}

/* Returns true if all values from @first to @last are like @value. */
static bool
alike(const Work *work, const Shape *shape, unsigned value, unsigned first,
      unsigned last)
{
    while (first <= last && fabs(change(work, shape, value, first)) < NOTABLE &&
           !differ(work, shape, value, first)) {
        first++;
    }
    return first > last;
}

/* Returns the value with the highest number, or with @sign -1 the lowest. */
static unsigned
extreme(const Work *work, const Shape *shape, int sign)
{
    unsigned found = shape->from;

    for (unsigned i = 0; i < work->key->count; i++) {
        found = sign * change(work, shape, found, i) > 0 ? i : found;
    }
    return found;
}

static Shape
shape_of(const Work *work, const SweepChoice *choice, unsigned context)
{
    Shape shape = {.choice = choice, .context = context, .kind = "change"};
    unsigned last = work->key->count - 1, best;
    int better = choice->metric.better;
    double largest = 0;

    for (unsigned a = 0; a < last; a++) {
        for (unsigned b = a + 1; b <= last; b++) {
            double size = fabs(change(work, &shape, a, b));

            /* From 0, all changes are equal; then the last one counts. */
            if ((size > largest || (size == largest && a == shape.from)) &&
                differ(work, &shape, a, b)) {
                largest = size;
                shape.from = a;
                shape.to = b;
            }
        }
    }
    for (unsigned end = shape.to;
         work->ordered && shape.to > shape.from + 1 &&
         alike(work, &shape, shape.to - 1, shape.to, end) &&
         differ(work, &shape, shape.from, shape.to - 1);) {
        shape.to--;
    }
    shape.pair = pair_of(work, &shape, shape.from, shape.to, 0);
    best = extreme(work, &shape, better);
    if (better != 0) {
        shape.kind = work->ordered && differ(work, &shape, best, 0) &&
                             differ(work, &shape, best, last)
                         ? "optimum"
                     : better * shape.pair.mean > 0 ? "gain"
                                                    : "cost";
    }
    return shape;
}

/* Returns the shape in the usual context, or else in the clearest one. */
static Shape
find_shape(const Work *work, const SweepChoice *choice)
{
    Shape best = shape_of(work, choice, work->context);
    bool usual = best.from != best.to;

    for (unsigned cell = 0; !usual && cell < work->design->cells; cell++) {
        if (sweep_pairs_value(work->key, cell) == 0) {
            Shape shape = shape_of(work, choice, cell);

            best =
                shape.from != shape.to && shape.pair.chance <= best.pair.chance
                    ? shape
                    : best;
        }
    }
    return best;
}

/* Appends the values that the other keys have in @cell, unless they have them
 * in @known, too. */
static void
put_context(GString *out, const Work *work, unsigned cell,
            const unsigned *known)
{
    const char *glue = " with ";

    for (unsigned i = 0; i < work->design->key_count; i++) {
        const SweepKey *key = &work->design->keys[i];
        g_autofree char *words = sweep_key_words_brief(work->table, key);

        if (key != work->key &&
            (known == NULL ||
             sweep_pairs_value(key, cell) != sweep_pairs_value(key, *known))) {
            g_string_append_printf(
                out, "%s%s = %s", glue, words,
                sweep_key_words_cell(work->table, key, cell));
            glue = " and ";
        }
    }
}

/* The mean of a rare event comes with its number of seeds. */
static void
put_number(GString *out, const Work *work, const Shape *shape, unsigned value)
{
    const SweepEstimate *one = estimate_of(work, shape, value);
    g_autofree char *text = sweep_estimate_brief(&shape->choice->metric, one);

    g_string_append(out, text);
    if (shape->choice->rare && one->hits > 0 && one->hits < one->runs) {
        g_string_append_printf(out, " (%u of %u seeds)", one->hits, one->runs);
    }
}

/* Appends "9 ms with 1, 14 ms with 2 to 8"; without @all only the change. */
static void
put_values(GString *out, const Work *work, const Shape *shape, bool all)
{
    g_autoptr(GString) before = g_string_new(NULL);
    g_autoptr(GString) text = g_string_new(NULL);
    size_t end = 0; /* of the first value that has the number `before` */

    for (unsigned i = 0; i < work->key->count; i++) {
        if ((all && work->key->count <= VALUES_MAX) || i == shape->from ||
            i == shape->to) {
            put_number(g_string_truncate(text, 0), work, shape, i);
            if (!g_string_equal(text, before)) {
                g_string_append_printf(out, "%s%s with ", end > 0 ? ", " : "",
                                       text->str);
                end = out->len + strlen(name_of(work, i));
            } else if (work->ordered && out->len > end) {
                g_string_append(g_string_truncate(out, end), " to ");
            } else {
                g_string_append(out, " or ");
            }
            g_string_append(out, name_of(work, i));
            g_string_assign(before, text->str);
        }
    }
}

static void
put_subject(GString *out, const Work *work, const Shape *shape)
{
    const char *statistic = sweep_choice_statistic(shape->choice);

    sweep_answer_title(out, shape->choice->metric.label);
    if (statistic != NULL) {
        g_string_append_printf(out, " (%s of seeds)", statistic);
    }
    put_context(out, work, shape->context, &work->context);
}

/* Appends "23 % lower in 12 of 12 seeds". */
static void
put_evidence(GString *out, const Work *work, const Shape *shape)
{
    double ratio = estimate_of(work, shape, shape->to)->value /
                   estimate_of(work, shape, shape->from)->value;
    bool higher = shape->pair.mean > 0;

    if (work->key->count > 2) {
        g_string_append_printf(out, "%s against %s: ", name_of(work, shape->to),
                               name_of(work, shape->from));
    }
    if (ratio > 0.01 && isfinite(ratio) && !shape->choice->metric.percent) {
        g_string_append_printf(out,
                               ratio < 2    ? "%+.0f %%, "
                               : ratio < 10 ? "%.1f times, "
                                            : "%.0f times, ",
                               ratio < 2 ? 100 * ratio - 100 : ratio);
    }
    g_string_append_printf(
        out, "%s in %u of %u seeds%s", higher ? "higher" : "lower",
        higher ? shape->pair.higher : shape->pair.lower, shape->pair.seeds,
        shape->pair.seeds < shape->choice->sample.seeds ? " with a value" : "");
}

/* Says which values are best, or else where the gain ends. */
static void
put_advice(GString *out, const Work *work, const Shape *shape)
{
    const SweepTableMetric *metric = &shape->choice->metric;
    unsigned last = work->key->count - 1;
    unsigned best = extreme(work, shape, metric->better);
    const char *glue = "; not clearly worse: ";

    if (last < 2 || metric->better == 0 ||
        (work->ordered && (alike(work, shape, best, 0, 0) ||
                           alike(work, shape, best, last, last)))) {
        if (work->ordered && shape->to < last &&
            g_str_equal(shape->kind, "gain") &&
            alike(work, shape, shape->to, shape->to, last)) {
            g_string_append_printf(out, " Values beyond %s gain nothing more.",
                                   name_of(work, shape->to));
        }
        return;
    }
    g_string_append_printf(out, " Best: %s", name_of(work, best));
    for (unsigned i = 0; i < MIN(work->key->count, VALUES_MAX); i++) {
        const SweepEstimate *one = estimate_of(work, shape, i);
        SweepEstimate worst = {.runs = 1, .value = one->range.high};
        g_autofree char *text = sweep_estimate_brief(metric, &worst);

        if (i == best || isnan(change(work, shape, best, i)) ||
            differ(work, shape, best, i)) {
            continue;
        }
        g_string_append_printf(out, "%s%s", glue, name_of(work, i));
        glue = ", ";
        if (metric->better < 0 &&
            worst.value > 2 * estimate_of(work, shape, best)->range.high) {
            g_string_append_printf(out, " (but %s in its worst seed)", text);
        }
    }
    g_string_append_c(out, '.');
}

/* Takes @text, and adds no line if it is empty. @shape may be NULL. */
static void
add_line(const Work *work, const char *kind, GString *text, const Shape *shape,
         unsigned rank)
{
    SweepAnswerLine line = {.kind = kind, .rank = rank};

    if (shape != NULL && work->key->axis < SWEEP_AXES_MAX) {
        line.key = g_intern_string(work->table->paths[work->key->axis]);
    }
    line.metric = shape != NULL ? shape->choice->metric.name : NULL;
    line.mean =
        shape != NULL && shape->choice->statistic == SWEEP_STATISTIC_MEAN;
    line.text = g_string_free(text, text->len == 0);
    g_array_append_vals(work->lines, &line, line.text != NULL);
}

/* Adds a line with the other values of @other, if it changes the effect. */
static bool
add_dependence(const Work *work, const Shape *shape, const SweepKey *other)
{
    unsigned own = sweep_pairs_value(other, shape->context);
    unsigned first = shape->context - own * other->stride;
    g_autofree char *words = sweep_key_words_brief(work->table, other);
    g_autoptr(GString) out = g_string_new("The effect on ");
    bool any = false;

    sweep_answer_title(out, shape->choice->metric.label);
    g_string_append_printf(out, " depends on %s.", words);
    for (unsigned i = 0; i < MIN(other->count, VALUES_MAX); i++) {
        unsigned context = first + i * other->stride;
        Shape there = shape_of(work, shape->choice, context);
        bool flat = there.from == there.to;

        if (i != own) {
            SweepPair pair = pair_of(work, shape, shape->from, shape->to,
                                     (int)context - (int)shape->context);

            any |=
                pair.chance * (other->count - 1) <= 0.01 &&
                fabs(pair.mean) >= NOTABLE &&
                fabs(change(work, shape, shape->from, shape->to) -
                     change(work, &there, shape->from, shape->to)) >= NOTABLE;
            there.from = flat ? shape->from : there.from;
            there.to = flat ? shape->to : there.to;
            g_string_append_printf(
                out, " If that is %s%s: ",
                sweep_key_words_cell(work->table, other, context),
                flat ? ", there is no clear one" : "");
            put_values(out, work, &there, other->count <= 3);
            g_string_append_c(out, '.');
        }
    }
    if (any) {
        add_line(work, "depends", g_steal_pointer(&out), NULL, 0);
    }
    return any;
}

static bool
same_subject(const SweepChoice *one, const SweepChoice *two)
{
    return one == two || (one->metric.subject != NULL &&
                          one->metric.subject == two->metric.subject);
}

static bool
is_main_time(const SweepChoice *choice)
{
    return !choice->extra && g_str_has_suffix(choice->metric.name, "_ns");
}

/* Adds the line of @shapes[0]. It also tells those among the @count that have
 * the same subject and kind, except for times that change far more or less. */
static void
add_effect(const Work *work, Shape *shapes, unsigned count, unsigned rank)
{
    GString *out = g_string_new(NULL);
    bool folded = false;

    put_subject(out, work, shapes);
    put_values(g_string_append(out, ": "), work, shapes, true);
    put_evidence(g_string_append(out, " ("), work, shapes);
    put_advice(g_string_append(out, ")."), work, shapes);
    for (Shape *one = shapes; one < shapes + count; one++) {
        if (!same_subject(one->choice, shapes->choice) ||
            one->kind != shapes->kind ||
            (is_main_time(one->choice) &&
             fabs(change(work, one, shapes->from, shapes->to) -
                  change(work, shapes, shapes->from, shapes->to)) > FAR)) {
            continue;
        }
        one->told = true;
        if (one != shapes && !folded && one->context == shapes->context &&
            differ(work, one, shapes->from, shapes->to)) {
            sweep_answer_title(g_string_append(out, " Likewise "),
                               one->choice->metric.label);
            put_number(g_string_append(out, ": "), work, one, shapes->from);
            put_number(g_string_append(out, " to "), work, one, shapes->to);
            g_string_append_c(out, '.');
            folded = true;
        }
    }
    add_line(work, shapes->choice->side ? "change" : shapes->kind, out, shapes,
             rank);
}

/* Adds a line if a far longer time of the same subject stays as it is. */
static bool
add_contrast(const Work *work, const Shape *shape)
{
    for (unsigned i = 0; i < work->choices->len; i++) {
        Shape same = {.choice = &g_array_index(work->choices, SweepChoice, i),
                      .context = shape->context};

        if (same_subject(same.choice, shape->choice) &&
            is_main_time(same.choice) &&
            same.choice->sample.effects[work->number] == SWEEP_EFFECT_TINY &&
            same.choice->least.value > 2 * shape->choice->most.value &&
            alike(work, &same, 0, 0, work->key->count - 1)) {
            GString *out = g_string_new("Hardly any change in ");

            put_subject(out, work, &same);
            put_values(g_string_append(out, ": "), work, &same, true);
            add_line(work, "same", g_string_append_c(out, '.'), &same, 0);
            g_ptr_array_add(work->named, (void *)same.choice);
            return true;
        }
    }
    return false;
}

/* Adds a line for the first @shapes of each kind, and for further ones while
 * there is room. A side metric gets one only if nothing else changes. */
static void
add_effects(const Work *work, Shape *shapes, unsigned count)
{
    unsigned keys = work->design->key_count, rank = 0;
    g_autoptr(GPtrArray) kinds = g_ptr_array_new();
    unsigned *dependent = work->dependent[work->number];

    for (unsigned i = 0; i < count; i++) {
        Shape *shape = &shapes[i];

        if (shape->told || (shape->choice->side && rank > 0) ||
            (rank >= MAX(5 / keys, 2) &&
             g_ptr_array_find(kinds, shape->kind, NULL))) {
            continue;
        }
        g_ptr_array_add(kinds, (void *)shape->kind);
        rank += rank == 0 && add_contrast(work, shape);
        add_effect(work, shape, count - i, rank++);
        for (unsigned k = 0; !shape->choice->side && k < keys; k++) {
            dependent[k] += k != work->number &&
                            work->dependent[k][work->number] == 0 &&
                            dependent[k] < (keys > 2 ? 1 : 2) &&
                            add_dependence(work, shape, &work->design->keys[k]);
        }
    }
}

/* Adds one line for those @shapes that are not yet told, and are @side ones. */
static void
add_rest(const Work *work, Shape *shapes, unsigned count, bool side)
{
    GString *out = g_string_new(NULL);
    unsigned listed = 0;

    for (Shape *one = shapes; one < shapes + count && listed < 3; one++) {
        if (!one->told && one->choice->side == side &&
            (!side || fabs(one->pair.mean) >= NOTABLE)) {
            put_subject(g_string_append(out, listed++ > 0 ? "; " : ""), work,
                        one);
            put_values(g_string_append(out, ": "), work, one, false);
            for (Shape *two = one; two < shapes + count; two++) {
                two->told |= same_subject(two->choice, one->choice);
            }
        }
    }
    add_line(work, side ? "side" : "also",
             g_string_append(out, listed > 0 ? "." : ""), NULL, 0);
}

/* Lists the metrics with @effect whose subject has not been named. */
static void
add_list(const Work *work, SweepEffect effect)
{
    static const char *const kinds[][2] = {
        [SWEEP_EFFECT_TINY] = {"same", "Hardly any change in "},
        [SWEEP_EFFECT_UNCLEAR] = {"unclear", "No clear difference in "},
        [SWEEP_EFFECT_LIKELY] = {"open", "Too few seeds to tell for "}};
    bool likely = effect == SWEEP_EFFECT_LIKELY;
    const SweepChoice *all = (void *)work->choices->data;
    GPtrArray *named = work->named;
    GString *out = g_string_new(NULL);
    unsigned listed = 0;

    for (unsigned i = 0; i < work->choices->len; i++) {
        const SweepChoice *choice = &all[i];
        SweepEffect own = choice->sample.effects[work->number];
        Shape shape = own >= SWEEP_EFFECT_LIKELY
                          ? find_shape(work, choice)
                          : (Shape){.choice = choice, .context = work->context};
        unsigned low = extreme(work, &shape, -1),
                 top = extreme(work, &shape, 1);
        double spread = change(work, &shape, low, top);
        /* The numbers that are shown, or too few seeds, may belie the test. */
        bool belied = own == SWEEP_EFFECT_TINY
                          ? spread > 0.1
                          : own >= SWEEP_EFFECT_LIKELY &&
                                (shape.from == shape.to ||
                                 2 * shape.pair.seeds < choice->sample.seeds);
        bool skip = (belied ? SWEEP_EFFECT_UNCLEAR : own) != effect ||
                    choice->metric.harm || choice->side || isnan(spread) ||
                    choice->most.value == 0 ||
                    g_strcmp0(choice->metric.subject, "loss") == 0 ||
                    listed == (likely ? 2 : LIST_MAX);

        for (unsigned j = 0; !skip && j < named->len; j++) {
            skip = choice == named->pdata[j] ||
                   (same_subject(choice, named->pdata[j]) &&
                    (choice->extra || j + listed >= named->len));
        }
        if (skip) {
            continue;
        }
        g_ptr_array_add(named, (void *)choice);
        g_string_append(out, listed++ == 0 ? kinds[effect][1] : "; ");
        put_subject(out, work, &shape);
        g_string_append(out, " (");
        if (likely) {
            put_values(out, work, &shape, true);
            put_evidence(g_string_append(out, "; "), work, &shape);
        } else if (spread > 0.02) {
            put_number(out, work, &shape, low);
            put_number(g_string_append(out, " to "), work, &shape, top);
        } else {
            put_number(out, work, &shape, top);
        }
        g_string_append_c(out, ')');
    }
    g_string_append(out, listed > 0 ? "." : "");
    if (likely && listed > 0) {
        g_string_append_printf(out, " Run %u seeds or more.",
                               MAX(3 * all->sample.seeds, SWEEP_PAIRS_SEEDS));
    }
    add_line(work, kinds[effect][0], out, NULL, 0);
}

/* Chooses the context in which the clear effects are largest. */
static void
choose_context(Work *work)
{
    double most = 0;

    for (unsigned cell = 0; cell < work->design->cells; cell++) {
        double sum = 0;

        for (unsigned i = 0;
             sweep_pairs_value(work->key, cell) == 0 && i < work->choices->len;
             i++) {
            const SweepChoice *choice =
                &g_array_index(work->choices, SweepChoice, i);

            if (choice->sample.effects[work->number] == SWEEP_EFFECT_CLEAR &&
                !choice->side) {
                Shape shape = shape_of(work, choice, cell);

                sum += shape.from != shape.to ? 1 + fabs(shape.pair.mean) : 0;
            }
        }
        work->context = sum > most ? cell : work->context;
        most = fmax(most, sum);
    }
}

static void
add_key(Work *work)
{
    g_autoptr(GArray) shapes = g_array_new(FALSE, FALSE, sizeof(Shape));
    g_autoptr(GPtrArray) named = g_ptr_array_new();
    g_autofree char *words = sweep_key_words_brief(work->table, work->key);
    GString *out = g_string_new(words);
    unsigned last = work->key->count - 1;
    unsigned first = 0; /* of the side metrics among the shapes */

    work->named = named;
    work->ordered = true;
    for (unsigned i = 0; i <= last; i++) {
        work->ordered &= strpbrk(name_of(work, i), G_CSET_DIGITS) != NULL;
    }
    choose_context(work);
    for (unsigned i = 0; i < work->choices->len; i++) {
        const SweepChoice *choice =
            &g_array_index(work->choices, SweepChoice, i);

        if (choice->sample.effects[work->number] == SWEEP_EFFECT_CLEAR &&
            !choice->metric.yes_or_no) {
            Shape shape = find_shape(work, choice);

            if (shape.from != shape.to) {
                g_array_insert_val(shapes, choice->side ? shapes->len : first++,
                                   shape);
                g_ptr_array_add(named, (void *)choice);
            }
        }
    }
    out->str[0] = g_ascii_toupper(out->str[0]);
    g_string_append_printf(out, ", from %s to %s", name_of(work, 0),
                           name_of(work, last));
    if (shapes->len == 0) {
        g_string_append(out, sweep_table_all_same(work->table)
                                 ? ": no effect, the runs are identical"
                                 : ": no clear effect on the metrics below");
    }
    if (work->design->key_count > 1) {
        put_context(g_string_append(out, " (numbers"), work, work->context,
                    NULL);
        g_string_append_c(out, ')');
    }
    add_line(work, "key", out, NULL, 0);
    add_effects(work, (Shape *)(void *)shapes->data, shapes->len);
    add_rest(work, (Shape *)(void *)shapes->data, first, false);
    add_list(work, SWEEP_EFFECT_LIKELY);
    add_list(work, SWEEP_EFFECT_TINY);
    add_list(work, SWEEP_EFFECT_UNCLEAR);
    add_rest(work, (Shape *)(void *)shapes->data, shapes->len, true);
}

static void
clear_line(void *line)
{
    g_free(((SweepAnswerLine *)line)->text);
}

GArray *
sweep_answer_new(const SweepTable *table, const GArray *choices)
{
    const SweepDesign design = sweep_pairs_design(table, NULL);
    GArray *lines = g_array_new(FALSE, FALSE, sizeof(SweepAnswerLine));
    unsigned dependent[SWEEP_PAIRS_KEYS][SWEEP_PAIRS_KEYS] = {0};

    g_array_set_clear_func(lines, clear_line);
    if (design.key_count > 0) {
        sweep_answer_harm(lines, table, choices);
    }
    for (unsigned i = 0; i < design.key_count; i++) {
        add_key(&(Work){.table = table,
                        .choices = choices,
                        .design = &design,
                        .key = &design.keys[i],
                        .number = i,
                        .lines = lines,
                        .dependent = dependent});
    }
    return lines;
}
