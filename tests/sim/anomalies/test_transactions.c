/* SPDX-License-Identifier: Apache-2.0 */
/* Compares list-append and rw-register with a checker that knows no graph. It
 * tries every order of commits, and every snapshot for each transaction. */
#include "nodes/dice.h"
#include "tests/sim/anomalies/judge_text.h"

enum { KEYS = 2, PARTS = 3, TXNS = 6, PROCESSES = 3 };

/* A list is a number whose digits to the base 16 are its values. A register is
 * its last value. 0 is empty. */
typedef struct State {
    uint64_t keys[KEYS];
} State;

typedef struct Part {
    bool writes;
    unsigned key;
    uint64_t value;
} Part;

typedef struct Txn {
    Part parts[PARTS];
    unsigned count, process, began, ended;
    HistoryType outcome;
} Txn;

/* Which reads must show a transaction once one read has shown it. */
typedef enum View { VIEW_NONE, VIEW_LATER, VIEW_ALL } View;

typedef struct World {
    bool lists;
    Txn txns[TXNS];
    unsigned count;
    AnomalyIsolation isolation;
    AnomalyOrder order;
    View view;
    State states[TXNS + 1]; /* after so many commits */
    const Txn *commits[TXNS];
} World;

static void
apply(const World *world, State *state, const Part *part)
{
    if (part->writes) {
        uint64_t *key = &state->keys[part->key];

        *key = (world->lists ? *key * 16 : 0) + part->value;
    }
}

static bool
must_precede(const World *world, const Txn *a, const Txn *b)
{
    return a->outcome == HISTORY_OK && a->ended < b->began &&
           (world->order == ORDER_REALTIME ||
            (world->order == ORDER_PROCESS && a->process == b->process));
}

static bool
conflict(const Txn *a, const Txn *b)
{
    for (unsigned i = 0; i < a->count * b->count; i++) {
        const Part *x = &a->parts[i / b->count], *y = &b->parts[i % b->count];

        if (x->writes && y->writes && x->key == y->key) {
            return true;
        }
    }
    return false;
}

/* Each read returns an earlier committed state, or one of its own writes. */
static bool
reads_committed(const World *world, const Txn *txn, unsigned place)
{
    for (unsigned i = 0; i < txn->count; i++) {
        const Part *part = &txn->parts[i];
        State own = world->states[place];
        bool found = part->writes;

        for (unsigned k = 0; k <= place; k++) {
            found |= world->states[k].keys[part->key] == part->value;
        }
        for (unsigned k = 0; k < i; k++) {
            apply(world, &own, &txn->parts[k]);
            found |= own.keys[part->key] == part->value;
        }
        if (!found) {
            return false;
        }
    }
    return true;
}

/* Returns the first state up to @place that @read fits, else @place + 1. */
static unsigned
first_state(const World *world, const Part *read, unsigned place)
{
    unsigned k = 0;

    while (k <= place && world->states[k].keys[read->key] != read->value) {
        k++;
    }
    return k;
}

/* No read is older than a write of a transaction that another read saw. */
static bool
sees_whole(const World *world, const Txn *txn, unsigned place)
{
    for (unsigned i = 0; i < txn->count * txn->count; i++) {
        const Part *a = &txn->parts[i / txn->count],
                   *b = &txn->parts[i % txn->count];
        unsigned seen = first_state(world, a, place);

        if (!a->writes && !b->writes && (a < b || world->view == VIEW_ALL) &&
            seen <= place && first_state(world, b, place) < seen &&
            world->states[seen].keys[b->key] !=
                world->states[seen - 1].keys[b->key]) {
            return false;
        }
    }
    return true;
}

/* All reads of a key fit one state, followed by the transaction's writes. */
static bool
repeats_reads(const World *world, const Txn *txn, unsigned place)
{
    unsigned never = ~0u; /* one bit for each key */

    for (unsigned k = 0; k <= place; k++) {
        State state = world->states[k];
        unsigned wrong = 0;

        for (const Part *part = txn->parts; part < txn->parts + txn->count;
             part++) {
            if (!part->writes && state.keys[part->key] != part->value) {
                wrong |= 1u << part->key;
            }
            apply(world, &state, part);
        }
        never &= wrong;
    }
    return never == 0;
}

/* Returns @list without the values of transactions that are not ok. */
static uint64_t
certain_values(const World *world, uint64_t list)
{
    uint64_t certain = 0;

    for (int shift = 60; shift >= 0; shift -= 4) {
        for (unsigned i = 0; i < world->count * PARTS; i++) {
            const Txn *txn = &world->txns[i / PARTS];
            const Part *part = &txn->parts[i % PARTS];

            if (txn->outcome == HISTORY_OK && part->writes &&
                part->value == (list >> shift & 15)) {
                certain = certain * 16 + part->value;
            }
        }
    }
    return certain;
}

/* A read may show any moment, but has committed appends in their order. */
static bool
keeps_write_order(const World *world, const Txn *txn, unsigned place)
{
    State state = world->states[place];

    for (unsigned i = 0; i < txn->count; i++) {
        apply(world, &state, &txn->parts[i]);
    }
    for (unsigned i = 0; world->lists && i < world->count * PARTS; i++) {
        const Txn *reader = &world->txns[i / PARTS];
        const Part *part = &reader->parts[i % PARTS];

        if (reader->outcome == HISTORY_OK && !part->writes) {
            uint64_t read = certain_values(world, part->value);
            uint64_t shorter = MIN(read, state.keys[part->key]);
            uint64_t longer = MAX(read, state.keys[part->key]);

            while (longer > shorter) {
                longer /= 16;
            }
            if (longer != shorter) {
                return false;
            }
        }
    }
    return true;
}

static bool
may_commit(const World *world, const Txn *txn, unsigned place)
{
    if (world->isolation == ISOLATION_UNCOMMITTED) {
        return txn->outcome == HISTORY_OK &&
               keeps_write_order(world, txn, place);
    }
    if (txn->outcome == HISTORY_INFO) { /* its reads are not known */
        return true;
    }
    if (world->isolation == ISOLATION_COMMITTED) {
        return reads_committed(world, txn, place) &&
               (world->view == VIEW_NONE || sees_whole(world, txn, place)) &&
               (world->view != VIEW_ALL || repeats_reads(world, txn, place));
    }
    for (unsigned snapshot = place;; snapshot--) {
        State state = world->states[snapshot];
        bool fits = true;

        for (const Part *part = txn->parts; part < txn->parts + txn->count;
             part++) {
            fits &= part->writes || state.keys[part->key] == part->value;
            apply(world, &state, part);
        }
        if (fits || snapshot == 0 || world->isolation == ISOLATION_SERIAL ||
            conflict(world->commits[snapshot - 1], txn) ||
            must_precede(world, world->commits[snapshot - 1], txn)) {
            return fits;
        }
    }
}

static bool
has_order(World *world, unsigned done, unsigned place)
{
    bool complete = true;

    for (unsigned i = 0; i < world->count; i++) {
        const Txn *txn = &world->txns[i];
        bool ready = !(done >> i & 1) && txn->outcome != HISTORY_FAIL;

        complete &= !ready || txn->outcome != HISTORY_OK;
        for (unsigned k = 0; k < world->count; k++) {
            ready &=
                done >> k & 1 || !must_precede(world, &world->txns[k], txn);
        }
        if (ready && may_commit(world, txn, place)) {
            world->commits[place] = txn;
            world->states[place + 1] = world->states[place];
            for (unsigned k = 0; k < txn->count; k++) {
                apply(world, &world->states[place + 1], &txn->parts[k]);
            }
            if (has_order(world, done | 1u << i, place + 1)) {
                return true;
            }
        }
    }
    return complete;
}

static void
print(GString *text, const World *world, const Txn *txn, HistoryType type)
{
    g_autoptr(GString) value = g_string_new("[");

    for (const Part *part = txn->parts; part < txn->parts + txn->count;
         part++) {
        bool list = world->lists && !part->writes;

        g_string_append_printf(value, "[:%s %u %s",
                               !part->writes  ? "r"
                               : world->lists ? "append"
                                              : "w",
                               part->key, list ? "[" : "");
        for (int shift = 60; shift >= 0; shift -= 4) {
            if (part->value >> shift != 0 &&
                (part->writes || type == HISTORY_OK)) {
                g_string_append_printf(value, "%u ",
                                       (unsigned)(part->value >> shift & 15));
            }
        }
        g_string_append(value, list ? "]]" : "]");
    }
    judge_text_line(text, txn->process, type, "txn",
                    g_string_append_c(value, ']')->str);
}

/* Ends @txn in a store that often reads an old state, and sometimes shows a
 * failed or an unfinished transaction. */
static void
execute(World *world, Txn *txn, Stream *dice, State *shown, unsigned *count)
{
    uint64_t fate = stream_below(dice, 12);
    bool happens = stream_below(dice, 3) == 0 || fate > 2;
    State state = shown[*count - 1], view = state;

    txn->outcome = fate == 0  ? HISTORY_FAIL
                   : fate < 3 ? HISTORY_INFO
                              : HISTORY_OK;
    for (unsigned i = 0; i < txn->count; i++) {
        Part *part = &txn->parts[i];

        if (stream_below(dice, i == 0 || world->view != VIEW_NONE ? 2 : 12) ==
            0) {
            view = shown[stream_below(dice, *count)];
        }
        part->value = part->writes ? part->value : view.keys[part->key];
        apply(world, &view, part);
        apply(world, &state, part);
        if (happens && (i + 1 == txn->count || stream_below(dice, 12) == 0)) {
            shown[(*count)++] = state;
        }
    }
}

/* With @final, a last transaction reads all keys. */
static GString *
make_history(World *world, Stream *dice, bool final)
{
    GString *text = g_string_new(NULL);
    State shown[TXNS * PARTS + 1] = {0};
    Txn *open[PROCESSES] = {0};
    unsigned count = 1, value = 0, place = 0;

    for (unsigned ended = 0; ended < TXNS - 1;) {
        unsigned process = (unsigned)stream_below(dice, PROCESSES);
        Txn *txn = open[process];

        if (txn != NULL) {
            execute(world, txn, dice, shown, &count);
            txn->ended = place++;
            print(text, world, txn, txn->outcome);
            open[process] = NULL;
            ended++;
        } else if (world->count < TXNS - 1) {
            txn = open[process] = &world->txns[world->count++];
            *txn = (Txn){.process = process, .began = place++};
            txn->count = 1 + (unsigned)stream_below(dice, PARTS);
            for (unsigned i = 0; i < txn->count; i++) {
                txn->parts[i].key = (unsigned)stream_below(dice, KEYS);
                txn->parts[i].writes = stream_below(dice, 5) < 2;
                txn->parts[i].value = ++value;
            }
            print(text, world, txn, HISTORY_INVOKE);
        }
    }
    if (final) {
        Txn *txn = &world->txns[world->count++];

        *txn = (Txn){.parts = {{false, 0, shown[count - 1].keys[0]},
                               {false, 1, shown[count - 1].keys[1]}},
                     .count = KEYS,
                     .began = place,
                     .ended = place + 1,
                     .outcome = HISTORY_OK};
        print(text, world, txn, HISTORY_INVOKE);
        print(text, world, txn, HISTORY_OK);
    }
    return text;
}

/* Writes @text again for a store without isolation. It interleaves the writes
 * of all transactions, and a read returns any of its states. */
static void
interleave(World *world, Stream *dice, GString *text)
{
    enum { STEPS = 2 * TXNS * PARTS };
    State shown[STEPS + 1] = {0};
    unsigned done[TXNS] = {0};

    for (unsigned step = 1; step <= STEPS; step++) {
        uint64_t i = stream_below(dice, world->count);

        shown[step] = shown[step - 1];
        if (done[i] < world->txns[i].count) {
            apply(world, &shown[step], &world->txns[i].parts[done[i]++]);
        }
    }
    g_string_truncate(text, 0);
    for (unsigned i = 0; i < 2 * TXNS * world->count; i++) {
        Txn *txn = &world->txns[i % world->count];

        if (txn->began == i / world->count) {
            print(text, world, txn, HISTORY_INVOKE);
        } else if (txn->ended == i / world->count) {
            for (Part *part = txn->parts; part < txn->parts + txn->count;
                 part++) {
                const State *view = &shown[stream_below(dice, STEPS + 1)];

                part->value =
                    part->writes ? part->value : view->keys[part->key];
            }
            print(text, world, txn, txn->outcome);
        }
    }
}

/* Registers do not show the order of their writes, so they always pass. */
START_TEST(uncommitted_as_every_order)
{
    static const char *const orders[] = {"", "strong-session-", "strong-"};
    bool lists = _i % 2 == 0;
    g_autofree char *model =
        g_strdup_printf("%s:%sread-uncommitted",
                        lists ? "list-append" : "rw-register", orders[_i / 2]);
    unsigned rounds = judge_text_rounds(500), bad = 0;
    Stream dice = {4712, (uint64_t)_i << 32};

    for (unsigned round = 0; round < rounds; round++) {
        World world = {.lists = lists,
                       .isolation = ISOLATION_UNCOMMITTED,
                       .order = (unsigned)_i / 2};
        g_autoptr(GString) text = make_history(&world, &dice, true);
        bool valid;

        interleave(&world, &dice, text);
        valid = has_order(&world, 0, 0);
        if (valid == judge_text_fails(model, text->str)) {
            ck_abort_msg("%s: %s:\n%s", model, valid ? "false alarm" : "missed",
                         text->str);
        }
        bad += !valid;
    }
    printf("%s: found all %u violations in %u histories\n", model, bad, rounds);
    ck_assert_uint_ge(bad, lists ? rounds / 50 : 0);
    ck_assert_uint_le(bad, rounds - rounds / 10);
}
END_TEST

/* There is never a false alarm. For lists, every violation is found, except
 * those of snapshot isolation that depend on the order of unread appends. */
START_TEST(as_every_order)
{
    static const char *const levels[] = {"read-committed",
                                         "snapshot-isolation",
                                         "serializable",
                                         "strong-session-read-committed",
                                         "strong-session-snapshot-isolation",
                                         "strong-session-serializable",
                                         "strong-read-committed",
                                         "strong-snapshot-isolation",
                                         "strict-serializable",
                                         "monotonic-atomic-view",
                                         "read-atomic"};
    bool lists = _i % 2 == 0;
    unsigned level = (unsigned)_i / 2, base = level < 9 ? level : 0;
    g_autofree char *model = g_strdup_printf(
        "%s:%s", lists ? "list-append" : "rw-register", levels[level]);
    unsigned rounds = judge_text_rounds(500), bad = 0, found = 0;
    Stream dice = {4711, (uint64_t)_i << 32};

    for (unsigned round = 0; round < rounds; round++) {
        World world = {.lists = lists,
                       .isolation = ISOLATION_COMMITTED + base % 3,
                       .order = base / 3,
                       .view = level < 9 ? VIEW_NONE : level - 8};
        bool final = round % 2 == 0;
        g_autoptr(GString) text = make_history(&world, &dice, final);
        bool valid = has_order(&world, 0, 0);
        bool fails = judge_text_fails(model, text->str);
        bool exact = lists && (final || world.isolation != ISOLATION_SNAPSHOT);

        if (valid ? fails : !fails && exact) {
            ck_abort_msg("%s: %s:\n%s", model, valid ? "false alarm" : "missed",
                         text->str);
        }
        bad += !valid;
        found += fails;
    }
    printf("%s: found %u of %u violations in %u histories\n", model, found, bad,
           rounds);
    ck_assert_uint_ge(bad, rounds / 50);
    ck_assert_uint_le(bad, rounds - rounds / 10);
    ck_assert_uint_ge(found, bad * 8 / 10);
}
END_TEST

int
main(void)
{
    TCase *tests = tcase_create("random");

    tcase_add_loop_test(tests, as_every_order, 0, 22);
    tcase_add_loop_test(tests, uncommitted_as_every_order, 0, 6);
    return judge_text_main("transactions", tests);
}
