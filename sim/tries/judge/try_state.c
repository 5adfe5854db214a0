/* SPDX-License-Identifier: Apache-2.0 */
/* A retry takes another number from a sequence, and other random numbers. So
 * rows cannot be matched between two runs. What is compared is the number of
 * rows, and the values that each column gains and loses, without ids. */
#include "sim/tries/judge/try_state.h"

#include <string.h>

#include "sim/requests/reader.h"

#define ROWS_SHOWN 20u

/* These are about names of tables. */
#define WORDS(words) "(?i)(?<![a-z])(" words ")s?(?![a-z])"
#define INCIDENTAL                                                             \
    WORDS("log|logging|login|event|audit|histor(y|ie)|feed|action|activit(y|"  \
          "ie)|"                                                               \
          "notice|notification|session|metric|stat|statistic|trace|span|"      \
          "analytic|attempt|error|failure")
#define CACHE    "(?i)cache"
#define SEQUENCE "(?i)(?<![a-z])(next|seq|sequences?|id$)(?![a-z])"
#define QUEUE    "(?i)job|queue|outbox|task|pending|retr(y|ies)"
#define GIVEN_UP "(?i)dead|fail"
/* Columns in which an application counts its own attempts. */
#define BOOKKEEPING                                                            \
    "(?i)attempt|retry|(?<![a-z])(re)?tries|error|fail|duration|elapsed|"      \
    "(?<![a-z])(version|revision|serial|_v)$"
/* Its numbers are no ids, even if they equal one. */
#define AMOUNT                                                                 \
    "(?i)^[^=]*((?<!ac)count|quantity|qty|amount|total|balance|stock|price|"   \
    "credit|point)s?(=|$)"
#define CONFESSION "(?i)=[^\t]*(fail|error|cancel|abort)"
/* A token or a measured time, or else any word. */
#define TOKEN_LETTER "[\\w+/$.-]"
#define TOKEN                                                                  \
    "((?<!" TOKEN_LETTER ")(?=" TOKEN_LETTER                                   \
    "*(?:\\d[a-zA-Z]|(?:[a-z][A-Z]\\w*){4}))" TOKEN_LETTER                     \
    "{8,}|\\d+\\.\\d{9,})|[[:alnum:]]+"

/* How a table has changed. One that is too large has its sums as its row. */
typedef struct Change {
    int64_t gain;
    size_t size; /* rows that were added or removed; an update is both */
    size_t n_rows;
    char **rows; /* each begins with "+ " or "- " */
    bool summed, messages;
} Change;

typedef struct Comparison {
    Arena *arena;
    const TryEvidence *evidence;
    const TryStates *states;
    GRegex *token;
    GTree *ids; /* words of keys that only one run has made */
    bool shifted;
} Comparison;

/* @pattern is a constant. */
static bool
matches(const char *pattern, const char *text)
{
    static GData *compiled;
    GRegex *regex = g_datalist_get_data(&compiled, pattern);

    if (regex == NULL) {
        regex = g_regex_new(pattern, G_REGEX_RAW, 0, NULL);
        g_datalist_set_data(&compiled, pattern, regex);
    }
    return g_regex_match(regex, text, 0, NULL);
}

static const TryTable *
table_of(const TryState *state, const char *name)
{
    static const TryTable empty = {.listed = true, .sums = (char *)""};

    return try_record_table(state, name) ?: &empty;
}

bool
try_state_differs(const TryState *one, const TryState *other, const char *table)
{
    const TryTable *a = table_of(one, table), *b = table_of(other, table);
    bool differs = a->count != b->count || a->n_rows != b->n_rows ||
                   (!a->listed && strcmp(a->sums, b->sums) != 0);

    for (size_t i = 0; a != b && !differs && !a->messages && i < a->n_rows;
         i++) {
        differs = strcmp(a->rows[i], b->rows[i]) != 0;
    }
    return differs;
}

static Change
change_of(const Comparison *self, const TryState *state, const char *name)
{
    const TryStates *states = self->states;
    TryTable old = *table_of(states->before, name),
             now = *table_of(state, name);
    Change change = {now.count - old.count, .messages = now.messages,
                     .summed = !old.listed ||
                               !table_of(states->without, name)->listed ||
                               !table_of(states->with, name)->listed};

    if (change.summed) {
        old.rows = &old.sums;
        now.rows = &now.sums;
        old.n_rows = now.n_rows = 1;
    }
    for (size_t a = 0, b = 0; a < old.n_rows || b < now.n_rows;) {
        int order = a == old.n_rows   ? 1
                    : b == now.n_rows ? -1
                                      : strcmp(old.rows[a], now.rows[b]);

        if (order != 0) {
            TRY_RECORD_ADD(
                self->arena, &change, rows,
                try_record_text(self->arena, "%c %s", order < 0 ? '-' : '+',
                                order < 0 ? old.rows[a] : now.rows[b]));
        }
        a += order <= 0;
        b += order >= 0;
    }
    change.size = now.messages || (change.summed && change.gain != 0)
                      ? (size_t)ABS(change.gain)
                      : change.n_rows;
    return change;
}

static int
by_text(gconstpointer one, gconstpointer other, G_GNUC_UNUSED gpointer unused)
{
    return strcmp(one, other);
}

/* A tally counts texts, and has none whose count is 0. */
static GTree *
tally_new(void)
{
    return g_tree_new_full(by_text, NULL, g_free, NULL);
}

static void
tally_add(GTree *tally, const char *text, int count)
{
    count += GPOINTER_TO_INT(g_tree_lookup(tally, text));
    if (count == 0) {
        g_tree_remove(tally, text);
    } else {
        g_tree_insert(tally, g_strdup(text), GINT_TO_POINTER(count));
    }
}

#define EACH(at, tree)                                                         \
    for (GTreeNode * (at) = g_tree_node_first(tree); (at) != NULL;             \
         (at) = g_tree_node_next(at))

/* Returns true if the table only hands out numbers, and @change has done so. */
static bool
is_sequence(const char *name, const Change *change)
{
    bool counts =
        change->n_rows - 1 < 2 && !change->summed && matches(SEQUENCE, name);

    for (size_t i = 0; counts && i < change->n_rows; i++) {
        counts = matches("^([^\t]*\t)?[^\t]*=\\d+$", change->rows[i]);
    }
    return counts;
}

/* The first field of a row is its key. */
static void
find_ids(Comparison *self, const char *name)
{
    Change pair[] = {change_of(self, self->states->without, name),
                     change_of(self, self->states->with, name)};
    bool counts = is_sequence(name, &pair[1]);
    bool replaces = pair[0].n_rows > 0 && !pair[0].summed &&
                    pair[0].gain == 0 && matches("^. _?id=", pair[0].rows[0]);
    g_autoptr(GTree) words = tally_new();

    if (pair[0].gain != pair[1].gain ||
        (pair[0].gain <= 0 && !counts && !replaces) ||
        table_of(self->states->with, name)->messages) {
        return;
    }
    for (size_t k = 0; k < G_N_ELEMENTS(pair); k++) {
        for (size_t i = 0; i < pair[k].n_rows; i++) {
            const char *row = pair[k].rows[i];
            g_autofree char *key =
                g_strndup(row, strcspn(row, counts ? "" : "\t"));
            g_auto(GStrv) parts =
                g_regex_split_simple("[^[:alnum:]]+", key, G_REGEX_RAW, 0);

            for (char **part = parts; *part != NULL; part++) {
                tally_add(words, *part, (row[0] == '+') == k ? 1 : -1);
            }
        }
    }
    EACH (at, words) {
        tally_add(self->ids, g_tree_node_key(at), 1);
        self->shifted = true;
    }
}

static gboolean
mask(const GMatchInfo *match, GString *out, void *ids)
{
    g_autofree char *word = g_match_info_fetch(match, 0);

    g_string_append(out, g_match_info_get_match_count(match) > 1 ||
                                 g_tree_lookup(ids, word)
                             ? "#"
                             : word);
    return FALSE;
}

/* Adds the fields that @change adds and removes to @tally, @sign times. The
 * fields that an update leaves alone cancel out. */
static void
count_fields(const Comparison *self, const Change *change, GTree *tally,
             int sign)
{
    g_autoptr(GTree) raw = tally_new();

    for (size_t i = 0; i < change->n_rows; i++) {
        g_auto(GStrv) fields = g_strsplit(change->rows[i] + 2, "\t", -1);

        for (char **field = fields + change->messages; *field != NULL;
             field++) {
            tally_add(raw, *field, change->rows[i][0] == '+' ? 1 : -1);
        }
    }
    EACH (at, raw) {
        const char *field = g_tree_node_key(at);
        g_autofree char *masked =
            change->summed || matches(AMOUNT, field)
                ? g_strdup(field)
                : g_regex_replace_eval(self->token, field, -1, 0, 0, mask,
                                       self->ids, NULL);

        tally_add(tally, masked, sign * GPOINTER_TO_INT(g_tree_node_value(at)));
    }
}

/* Returns a tally of the columns in which two changes differ. */
static GTree *
columns_of(const Comparison *self, Change one, Change other)
{
    g_autoptr(GTree) fields = tally_new();
    GTree *columns = tally_new();

    count_fields(self, &one, fields, 1);
    count_fields(self, &other, fields, -1);
    EACH (at, fields) {
        const char *field = g_tree_node_key(at);
        g_autofree char *column = g_strndup(field, strcspn(field, "="));

        tally_add(columns, strchr(field, '=') != NULL ? column : "value", 1);
    }
    return columns;
}

static void
add_columns(const Comparison *self, TryShown *shown, Change wanted, Change got)
{
    const TryState *const *references = self->states->references;
    g_autoptr(GTree) columns = columns_of(self, wanted, got);
    g_autoptr(GTree) varying =
        references[1] != NULL
            ? columns_of(self, change_of(self, references[0], shown->table),
                         change_of(self, references[1], shown->table))
            : tally_new();

    EACH (at, columns) {
        const char *column = g_tree_node_key(at);

        /* Sums cannot leave out new ids. */
        if (got.summed && self->shifted && !matches(AMOUNT, column) &&
            (got.gain != 0 || matches("(?i)id$", column))) {
            continue;
        }
        if (!g_tree_lookup(varying, column) && !matches(BOOKKEEPING, column)) {
            TRY_RECORD_ADD(self->arena, shown, columns,
                           try_record_text(self->arena, "%s", column));
        }
    }
}

static TryFate
fate_of(const Change *wanted, const Change *got, bool values)
{
    if (wanted->size == 0 || got->size == 0) {
        return got->size == 0 ? TRY_UNDONE : TRY_EXTRA;
    }
    if (wanted->gain > 0 && got->gain > wanted->gain) {
        return TRY_DOUBLED;
    }
    if (got->size < wanted->size ||
        (wanted->gain >= 0 && got->gain < wanted->gain)) {
        return TRY_FEWER;
    }
    return got->gain != wanted->gain ? TRY_OTHER
           : values                  ? TRY_VALUES
                                     : TRY_DONE;
}

static unsigned
confessions_of(const Change *change)
{
    unsigned count = 0;

    for (size_t i = 0; i < MIN(change->n_rows, ROWS_SHOWN); i++) {
        count +=
            change->rows[i][0] == '+' && matches(CONFESSION, change->rows[i]);
    }
    return count;
}

/* Says how unlikely it is that anybody minds the difference. A table is not
 * incidental to a route of its name, and queues may deliver twice. */
static void
weigh(const Comparison *self, TryDifference *one, const TryTable *table)
{
    const char *name = strchr(table->name, ' ') + 1;
    const char *last =
        strrchr(name, '.') != NULL ? strrchr(name, '.') + 1 : name;
    bool named = strcasestr(self->evidence->route, last) != NULL;
    bool cache = !named && matches(CACHE, name);
    bool routine = !named && reader_is_among(last, self->evidence->routine);
    bool incidental = cache || routine || (!named && matches(INCIDENTAL, last));

    one->word =
        try_record_text(self->arena, "%.*s", (int)strcspn(last, "#"), last);
    one->doubt_was =
        table->recent || one->fate == TRY_VALUES ||
                (one->got == one->wanted &&
                 (!table->listed || one->fate == TRY_EXTRA))
            ? INT_MAX
        : matches(INCIDENTAL "|" WORDS("cache"), one->was) || routine
            ? TRY_STATE_INCIDENTAL
            : one->wanted == 0 && one->got == 0;
    one->queue = !table->messages && (table->queue || matches(QUEUE, last)) &&
                 !matches(GIVEN_UP, name);
    /* A worker cannot publish and note that in one step. */
    one->harmless |= self->evidence->background && one->fate == TRY_DOUBLED &&
                     table->queue &&
                     (table->messages ||
                      (one->shown.n_with_rows > 0 &&
                       strstr(one->shown.with_rows[0], ", id=TIME, ") != NULL));
    one->harmless |=
        (cache && (one->wanted > 0 || one->got < one->wanted)) ||
        (routine && one->wanted == 0) ||
        (incidental && (one->fate & (TRY_EXTRA | TRY_VALUES)) != 0);
    one->shown.doubt = one->harmless ? TRY_STATE_INCIDENTAL + 1
                       : incidental || (table->messages && table->queue &&
                                        one->got > one->wanted)
                           ? TRY_STATE_INCIDENTAL
                       : one->wanted == 0 && one->got == 0 ? 15
                                                           : 0;
}

static size_t
shown_rows(Arena *arena, const Change *change, char ***rows)
{
    size_t count = 0;

    while (!change->summed && count < MIN(change->n_rows, ROWS_SHOWN)) {
        g_autoptr(GString) row = g_string_new(change->rows[count]);

        g_string_truncate(row, strcspn(row->str, change->messages ? "\t" : ""));
        g_string_replace(row, "\t", ", ", 0);
        *rows = try_record_add(arena, (void *)*rows, &count,
                               try_record_text(arena, "%s", row->str));
    }
    return count;
}

/* Returns the value of @column if only one row with @sign has it, or NULL. */
static const char *
value_of(Arena *arena, const Change *change, char sign, const char *column)
{
    const char *field = try_record_text(arena, "\t%s=", column), *value = NULL;
    unsigned count = 0;

    for (size_t i = 0; !change->summed && i < change->n_rows; i++) {
        const char *at = strstr(change->rows[i], field);

        if (at != NULL && change->rows[i][0] == sign) {
            value = at + strlen(field);
            count++;
        }
    }
    return count == 1 && strcspn(value, "\t") <= 40
               ? try_record_text(arena, "%.*s", (int)strcspn(value, "\t"),
                                 value)
               : NULL;
}

/* Returns NULL if the table is of no interest. */
static TryDifference *
compare_table(const Comparison *self, const TryTable *table)
{
    const TryStates *states = self->states;
    Change wanted = change_of(self, states->without, table->name);
    Change got = change_of(self, states->with, table->name);
    TryDifference *one = arena_alloc(self->arena, sizeof *one);
    TryShown *shown = &one->shown;

    try_shown__init(shown);
    shown->table = table->name;
    if (wanted.gain == got.gain) {
        add_columns(self, shown, wanted, got);
    }
    if (wanted.size == 0 && got.gain == 0 && shown->n_columns == 0) {
        return NULL;
    }
    shown->messages = table->messages != 0;
    shown->before = table_of(states->before, table->name)->count;
    shown->without = shown->before + wanted.gain;
    shown->with = shown->before + got.gain;
    shown->n_without_rows =
        shown_rows(self->arena, &wanted, &shown->without_rows);
    shown->n_with_rows = shown_rows(self->arena, &got, &shown->with_rows);
    one->was = table->was[0] != '\0' ? table->was : table->name;
    one->fate = fate_of(&wanted, &got, shown->n_columns > 0);
    if (shown->n_columns > 0) {
        one->values[0] =
            value_of(self->arena, wanted.size > 0 ? &wanted : &got,
                     wanted.size > 0 ? '+' : '-', shown->columns[0]);
        one->values[1] = value_of(self->arena, &got, '+', shown->columns[0]);
    }
    one->part = (char *)"";
    for (size_t i = 0; i < MIN(shown->n_columns, ROWS_SHOWN); i++) {
        one->part = try_record_text(self->arena, "%s%s%s", one->part,
                                    i > 0 ? ", " : "", shown->columns[i]);
    }
    one->wanted = wanted.gain;
    one->got = got.gain;
    one->adds_more =
        (int64_t)got.size + got.gain > (int64_t)wanted.size + wanted.gain;
    one->confesses = confessions_of(&got) > confessions_of(&wanted);
    one->harmless =
        is_sequence(table->name, &got) ||
        (table->messages && one->fate == TRY_VALUES && one->confesses);
    weigh(self, one, table);
    return one;
}

static bool
is_unread(const TryState *state, const TryTable *table)
{
    g_autofree char *service =
        g_strndup(table->name, strcspn(table->name, " "));

    return state != NULL && !table->messages &&
           (try_record_has(state->unread, state->n_unread, service) ||
            try_record_has(state->skipped, state->n_skipped, table->name));
}

TryDifferences
try_state_compare(Arena *arena, const TryEvidence *evidence,
                  const TryStates *states)
{
    const TryState *all[] = {states->before, states->without, states->with};
    g_autoptr(GTree) changed = g_tree_new((GCompareFunc)strcmp);
    g_autoptr(GTree) ids = tally_new();
    g_autoptr(GRegex) token = g_regex_new(TOKEN, G_REGEX_RAW, 0, NULL);
    Comparison self = {arena, evidence, states, token, ids, false};
    TryDifferences found = {0};

    g_assert(token != NULL &&
             (!states->references[1] || states->references[0]));
    for (size_t k = 0; k < G_N_ELEMENTS(all); k++) {
        for (size_t i = 0; all[k] != NULL && i < all[k]->n_tables; i++) {
            TryTable *table = all[k]->tables[i];

            g_assert(strchr(table->name, ' ') != NULL);
            if ((try_state_differs(all[0], all[1], table->name) ||
                 try_state_differs(all[0], all[2], table->name)) &&
                !is_unread(all[0], table) && !is_unread(all[1], table) &&
                !is_unread(all[2], table) &&
                !try_record_has(evidence->restless, evidence->n_restless,
                                table->name)) {
                g_tree_insert(changed, table->name, table);
            }
        }
    }
    EACH (at, changed) {
        find_ids(&self, g_tree_node_key(at));
    }
    EACH (at, changed) {
        TryDifference *one = compare_table(&self, g_tree_node_value(at));

        if (one != NULL) {
            TRY_RECORD_ADD(arena, &found, all, one);
        }
    }
    found.shifted = self.shifted;
    return found;
}

TryDifference *
try_state_clearest(const TryDifferences *found, unsigned fates)
{
    TryDifference *best = NULL;

    for (size_t i = 0; i < found->n_all; i++) {
        TryDifference *one = found->all[i];

        if ((one->fate & fates) != 0 && !one->harmless &&
            (best == NULL || one->shown.doubt < best->shown.doubt ||
             (one->shown.doubt == best->shown.doubt &&
              ABS(one->wanted) > ABS(best->wanted)))) {
            best = one;
        }
    }
    return best;
}

char *
try_state_words(Arena *arena, const TryDifference *one)
{
    const TryShown *shown = &one->shown;
    long wanted = one->wanted, got = one->got;
    bool shrinks = got < 0 || (got == 0 && wanted < 0);
    const char *opposite = shrinks ? "gaining " : "losing ";

    g_assert(one->fate != TRY_DONE);
    if (got == wanted && (one->fate & (TRY_VALUES | TRY_EXTRA)) != 0) {
        g_assert(shown->n_columns > 0);
        return one->values[0] != NULL && one->values[1] != NULL
                   ? try_record_text(arena, "%s has %s=%s instead of %s",
                                     shown->table, shown->columns[0],
                                     one->values[1], one->values[0])
                   : try_record_text(arena, "%s has another `%s`", shown->table,
                                     shown->columns[0]);
    }
    if (got == wanted && shown->n_columns > 0) {
        return try_record_text(arena, "%s misses an update of `%s`",
                               shown->table, shown->columns[0]);
    }
    return try_record_text(arena,
                           got == wanted ? "%s misses an update"
                                         : "%s %s %ld %s%s instead of %s%ld",
                           shown->table,
                           shown->messages ? "arrives"
                           : shrinks       ? "loses"
                                           : "gains",
                           ABS(got), shown->messages ? "time" : "row",
                           ABS(got) == 1 ? "" : "s",
                           got * wanted < 0 ? opposite : "", ABS(wanted));
}
