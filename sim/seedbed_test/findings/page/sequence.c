/* SPDX-License-Identifier: Apache-2.0 */
/* The rows are the heaviest common subsequence of both sides, and the rest. */
#include "sim/seedbed_test/findings/page/sequence.h"

#include <string.h>

#include "sim/util/html.h"

#define EXCHANGES_MAX  1100u /* of a side; aligning takes quadratic time */
#define TWIN_STEPS     5u /* other reads, and other writes, that a twin shows */
#define QUOTED_SIZE    70u
#define WORD           G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "_.-"
#define STEP(steps, i) (&g_array_index(steps, SequenceStep, i))
#define ROW(rows, i)   (&g_array_index(rows, SequenceRow, i))

bool
sequence_is(JsonNode *object, const char *name, const char *value)
{
    return strcmp(json_read_text(object, name), value) == 0;
}

const char *
sequence_caption(JsonNode *finding, bool with)
{
    const char *own = json_read_text(finding, with ? "tried" : "reference");

    return *own != '\0' ? own : with ? "with the fault" : "without the fault";
}

static bool
is_of(JsonNode *finding, const char *experiment)
{
    return g_str_has_prefix(json_read_text(finding, "fault"), experiment);
}

/* Moves @text to its next word, and returns the size. "10:15" is one word. */
static size_t
next_word(const char **text)
{
    *text += strcspn(*text, WORD);
    return strspn(*text, g_ascii_isdigit(**text) ? WORD ":" : WORD);
}

/* Returns the first word of @text that @other lacks, or NULL. */
static const char *
new_word(const char *text, const char *other, size_t *size)
{
    for (; (*size = next_word(&text)) > 0; text += *size) {
        size_t digits = 0, length;
        const char *at = other;

        for (size_t i = 0; i < *size; i++) {
            digits += g_ascii_isdigit(text[i]);
        }
        while ((length = next_word(&at)) > 0 &&
               (length != *size || memcmp(at, text, length) != 0)) {
            at += length;
        }
        if (length == 0 && (digits < 6 || *size < 8)) {
            return text;
        }
    }
    return NULL;
}

bool
sequence_differ(JsonNode *one, JsonNode *other, const char *name)
{
    const char *left = json_read_text(one, name);
    const char *right = json_read_text(other, name);
    size_t size;

    return strcmp(left, right) != 0 &&
           (new_word(left, right, &size) || new_word(right, left, &size));
}

void
sequence_words(GString *out, JsonNode *one, JsonNode *other, const char *name)
{
    const char *text = json_read_text(one, name), *word;
    size_t size;

    while (other != NULL &&
           (word = new_word(text, json_read_text(other, name), &size))) {
        html_text_size(out, text, (size_t)(word - text));
        /* A word has no character that needs an escape. */
        g_string_append_printf(out, "<mark>%.*s</mark>", (int)size, word);
        text = word + size;
    }
    html_printf(out, "%s ", text);
}

static JsonNode *
exchange_of(JsonNode *finding, bool with, unsigned index)
{
    JsonNode *side = json_read_member(finding, with ? "with" : "without");

    return index < EXCHANGES_MAX
               ? json_read_item(json_read_member(side, "exchanges"), index)
               : NULL;
}

static unsigned
host_of(GPtrArray *hosts, JsonNode *exchange, const char *end)
{
    const char *name = json_read_text(exchange, end);
    unsigned index = hosts->len;

    if (!g_ptr_array_find_with_equal_func(hosts, name, g_str_equal, &index)) {
        g_ptr_array_add(hosts, (char *)name);
    }
    return index;
}

static void
add_step(GArray *steps, SequenceStep step, bool at_end)
{
    int64_t ns =
        json_read_number(step.exchange, at_end ? "ended_ns" : "began_ns");
    g_autofree char *key =
        g_strdup_printf("%u %u %d %s", step.caller, step.service, step.asks,
                        json_read_text(step.exchange, "name"));
    unsigned index = steps->len;

    step.at_ns = ns < 0 ? INT64_MAX : ns;
    step.key = step.event != NULL ? 0 : g_quark_from_string(key);
    while (index > 0 && STEP(steps, index - 1)->at_ns > step.at_ns) {
        index--;
    }
    g_array_insert_val(steps, index, step);
}

/* Twins name a read and a write. A note quotes the messages that are out of
 * order, or an error after a restart. */
static bool
is_named(JsonNode *finding, JsonNode *exchange)
{
    const char *name = json_read_text(exchange, "name");
    g_auto(GStrv) notes = json_read_texts(finding, "notes");
    bool late = is_of(finding, "late");
    char quoted[QUOTED_SIZE];

    g_snprintf(quoted, sizeof quoted, late ? "%s`" : ": %s",
               json_read_text(exchange, late ? "content" : "answer_content"));
    return late || is_of(finding, "restart")
               ? strlen(quoted) > 5 && strstr(notes[0] ?: "", quoted) != NULL
               : *name != '\0' && (sequence_is(finding, "read", name) ||
                                   sequence_is(finding, "write", name));
}

/* The first @callers of the @hosts send requests. */
static GArray *
steps_of(JsonNode *finding, bool with, GPtrArray *hosts, unsigned callers)
{
    GArray *steps = g_array_new(FALSE, FALSE, sizeof(SequenceStep));
    JsonNode *one;

    for (unsigned i = 0; (one = exchange_of(finding, with, i)) != NULL; i++) {
        bool answered = sequence_is(one, "end", "answered");
        const char *name = json_read_text(one, "name");
        bool held = sequence_is(one, "fault", "request-delay") ||
                    sequence_is(one, "fault", "request-twin");
        bool struck = !held && !sequence_is(one, "fault", "");
        SequenceStep step = {
            .exchange = one,
            .caller = host_of(hosts, one, "caller"),
            .service = host_of(hosts, one, "service"),
            .content_hash = g_str_hash(json_read_text(one, "content")),
            .asks = true,
            .answers = answered || sequence_is(one, "end", "waits") ||
                       sequence_is(one, "end", "broken"),
            .struck = struck,
            .held = held && !is_of(finding, "again"),
            .twin = (unsigned)json_read_number(one, "twin") % 3,
            .races = is_named(finding, one),
            .writes = sequence_is(one, "role", "commits") ||
                      sequence_is(one, "role", "writes"),
            .routine = !held && !json_read_number(one, "trouble") &&
                       (sequence_is(one, "role", "prepares") ||
                        (json_read_number(one, "background") &&
                         (json_read_number(one, "idle") ||
                          sequence_is(one, "end", "waits"))))};

        step.outer = json_read_number(one, "of_test") && step.service < callers;
        if (step.held) {
            add_step(steps,
                     (SequenceStep){one, "is held from here on", name,
                                    .twin = step.twin, .held = true},
                     false);
        }
        if (step.answers && step.service < callers) {
            step.answers = false;
            step.struck = struck && json_read_number(one, "fault_before");
            add_step(steps, step, false);
            step.asks = false;
            step.answers = true;
            step.struck = struck && !step.struck;
        }
        /* A read that blocks belongs after the write that ends it. */
        add_step(steps, step, answered || !step.asks);
    }
    if (with && (is_of(finding, "restart") || is_of(finding, "late-replica"))) {
        bool held = is_of(finding, "late");
        const char *host = json_read_text(
            json_read_member(finding, "request"),
            is_of(finding, "restart-app") ? "caller" : "service");

        add_step(steps,
                 (SequenceStep){
                     json_read_member(finding, "with"),
                     held ? "has its stream to a replica held from here on"
                          : "is stopped, and starts again",
                     host, .held = held},
                 false);
    }
    return steps;
}

static unsigned
weight(const SequenceStep *without, const SequenceStep *with)
{
    return without->key != with->key ? 0
           : with->struck ? 100000u + 100000u * (without->content_hash ==
                                                 with->content_hash)
           : with->outer  ? 50000
           : with->routine || without->routine || with->held
               ? 1
               : 50u + (without->content_hash == with->content_hash);
}

static void
align(GArray *rows, GArray *left, GArray *right)
{
    size_t width = right->len + 1;
    g_autofree unsigned *best = g_new0(unsigned, (left->len + 1) * width);

    for (size_t i = left->len; i-- > 0;) {
        for (size_t k = right->len; k-- > 0;) {
            unsigned *at = &best[i * width + k];
            unsigned paired =
                at[width + 1] + weight(STEP(left, i), STEP(right, k));

            *at = MAX(paired, MAX(at[1], at[width]));
        }
    }
    for (size_t i = 0, k = 0; i < left->len || k < right->len;) {
        const unsigned *at = &best[i * width + k];
        unsigned gain = i < left->len && k < right->len
                            ? weight(STEP(left, i), STEP(right, k))
                            : 0;
        bool paired = gain > 0 && *at == at[width + 1] + gain;
        SequenceRow row = {0};

        row.with = paired || (k < right->len && *at == at[1]) ? STEP(right, k++)
                                                              : NULL;
        row.without = paired || row.with == NULL ? STEP(left, i++) : NULL;
        g_assert(i <= left->len);
        g_array_append_val(rows, row);
    }
}

/* @counts has the reads and writes so far, for each twin. */
static bool
is_telling(const SequenceStep *step, const GArray *side, unsigned counts[3][3])
{
    unsigned *count = &counts[step->twin][step->races ? 2 : step->writes];

    return step->outer || step->held ||
           (step->twin != 0 && !step->routine &&
            (step->races || step->writes || side->len < 8 * TWIN_STEPS) &&
            (*count)++ < TWIN_STEPS);
}

/* Twins differ by their order, so aligning them would leave mostly gaps. Each
 * side keeps its own order, and waits only while the other one is folded. */
static void
zip(GArray *rows, GArray *const sides[2])
{
    unsigned counts[2][3][3] = {0}, at[2] = {0};
    const SequenceStep *next[2] = {0};

    for (;;) {
        const SequenceStep *folded[2] = {0};
        SequenceRow row = {.mark = SEQUENCE_MORE};

        for (unsigned k = 0; k < 2; k++) {
            if (next[k] == NULL && at[k] < sides[k]->len) {
                const SequenceStep *step = STEP(sides[k], at[k]++);

                (is_telling(step, sides[k], counts[k]) ? next : folded)[k] =
                    step;
            }
        }
        row.shown = folded[0] == NULL && folded[1] == NULL;
        row.without = row.shown ? g_steal_pointer(&next[0]) : folded[0];
        row.with = row.shown ? g_steal_pointer(&next[1]) : folded[1];
        if (row.without == NULL && row.with == NULL) {
            return;
        }
        g_array_append_val(rows, row);
    }
}

/* If the step of @row has only moved, also marks the row that lacks it. */
static SequenceMark
mark_of(GArray *rows, const SequenceRow *row)
{
    const SequenceStep *step = row->with;
    bool seen = false;

    if (step->event != NULL) {
        return step->held ? SEQUENCE_HELD : SEQUENCE_RESTART;
    }
    if (step->struck || sequence_is(step->exchange, "end", "refused")) {
        return step->struck ? SEQUENCE_FAULT : SEQUENCE_REFUSED;
    }
    if (step->routine && (row->without == NULL || row->without->routine)) {
        return SEQUENCE_ROUTINE;
    }
    if (row->without != NULL) {
        JsonNode *left = row->without->exchange, *right = step->exchange;

        return (step->asks && sequence_differ(left, right, "content")) ||
                       (step->answers &&
                        (sequence_differ(left, right, "end") ||
                         sequence_differ(left, right, "answer") ||
                         sequence_differ(left, right, "answer_content")))
                   ? SEQUENCE_DIFFERENT
                   : SEQUENCE_EQUAL;
    }
    for (SequenceRow *at = ROW(rows, 0); at < ROW(rows, rows->len); at++) {
        if (at->mark == SEQUENCE_MISSING && at->without != NULL &&
            at->without->key == step->key) {
            return at->mark = SEQUENCE_MOVED;
        }
        seen |= at != row && at->with != NULL && at->with->key == step->key &&
                (at < row || at->without != NULL);
    }
    return seen ? SEQUENCE_REPEATED : SEQUENCE_NEW;
}

/* Shows the rows nearest to the fault, from @first in @direction. Writes and
 * differences have quotas of their own, so that reads cannot displace them. */
static void
choose(GArray *rows, unsigned first, int direction)
{
    int quotas[2][2] = {{1, direction < 0 ? 5 : 2}, {2, 7}}, outer = 4,
        races = 4;
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    for (int i = (int)first; i >= 0 && i < (int)rows->len; i += direction) {
        SequenceRow *row = ROW(rows, i);
        const SequenceStep *step = row->with ?: row->without;
        void *key = GUINT_TO_POINTER(step->key * SEQUENCE_MARKS + row->mark);

        row->shown |=
            step->held || (step->races && races-- > 0) || i == 0 ||
            i == (int)first || (step->outer && outer-- > 0) ||
            (row->mark != SEQUENCE_ROUTINE && g_hash_table_add(seen, key) &&
             quotas[row->mark >= SEQUENCE_MISSING]
                   [step->writes ||
                    json_read_number(step->exchange, "trouble")]-- > 0);
    }
}

/* Shows the rows around the first and the last fault, or what stands for it.
 * After a restart, the first wrong status may come much later. */
static void
choose_all(GArray *rows, bool restarts)
{
    unsigned first = 0, last = 0, faults = 0;
    bool found = false;

    for (unsigned i = 0; i < rows->len; i++) {
        SequenceRow *row = ROW(rows, i);

        if (!found && row->with != NULL &&
            (row->mark >= SEQUENCE_HELD || row->with->twin == 2)) {
            first = last = i;
            found = true;
        }
        if (row->mark == SEQUENCE_FAULT && ++faults > 1) {
            ROW(rows, first)->fault = 1;
            row->fault = faults;
            last = i;
        } else if ((row->with != NULL && row->with->held) ||
                   (restarts && last == first && row->mark > SEQUENCE_MISSING &&
                    row->with != NULL && row->with->outer &&
                    row->with->answers &&
                    (row->without == NULL ||
                     sequence_differ(row->with->exchange,
                                     row->without->exchange, "answer")))) {
            last = i;
        }
    }
    choose(rows, first, -1);
    choose(rows, first, 1);
    choose(rows, last, 1);
    choose(rows, restarts ? last : first, -1);
}

void
sequence_init(Sequence *sequence, JsonNode *finding)
{
    GArray *rows = g_array_new(FALSE, FALSE, sizeof(SequenceRow));
    GPtrArray *hosts = g_ptr_array_new();
    unsigned callers;
    JsonNode *one;

    for (int with = 0; with < 2; with++) {
        for (unsigned i = 0; (one = exchange_of(finding, with, i)); i++) {
            (void)host_of(hosts, one, "caller");
        }
    }
    callers = hosts->len;
    *sequence = (Sequence){.hosts = hosts, .rows = rows};
    sequence->without = steps_of(finding, false, hosts, callers);
    sequence->with = steps_of(finding, true, hosts, callers);
    if (is_of(finding, "twins") || is_of(finding, "pairs")) {
        zip(rows, (GArray *[]){sequence->without, sequence->with});
        return;
    }
    align(rows, sequence->without, sequence->with);
    for (unsigned i = rows->len; i-- > 0;) {
        SequenceRow *row = ROW(rows, i);

        if (row->with == NULL) {
            row->mark =
                row->without->routine ? SEQUENCE_ROUTINE : SEQUENCE_MISSING;
        }
    }
    for (unsigned i = 0; i < rows->len; i++) {
        if (ROW(rows, i)->with != NULL) {
            ROW(rows, i)->mark = mark_of(rows, ROW(rows, i));
        }
    }
    choose_all(rows, is_of(finding, "restart"));
}

void
sequence_clear(Sequence *sequence)
{
    g_ptr_array_unref(sequence->hosts);
    g_array_unref(sequence->without);
    g_array_unref(sequence->with);
    g_array_unref(sequence->rows);
}
