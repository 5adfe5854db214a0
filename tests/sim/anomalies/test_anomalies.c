/* SPDX-License-Identifier: Apache-2.0 */
/* A small history for each anomaly, the limits, and the models without
 * transactions against a checker that tries every order. */
#include "nodes/dice.h"
#include "tests/sim/anomalies/judge_text.h"

/* An event is "process type f value". The types are i (invoke), o, f and n
 * (info); in upper case, an invocation comes first. The result is the verdict
 * and the anomalies, or the beginning of an error. */
static const struct {
    const char *model, *events, *result;
} rows[] = {
#define A "list-append"
#define R "rw-register"
    {A, "0 O txn [[:append 1 1]];1 O txn [[:r 1 [1]]]", "pass"},
    {A, "0 O txn [[:append 1 1]];1 O txn [[:r 2 nil]]", "unknown"},
    {A, "0 N txn [[:append 1 1]];1 O txn [[:r 1 []]];1 O txn [[:r 1 [1]]]",
     "pass"},
    {A, "0 N txn [[:append 1 1]];1 O txn [[:r 1 [1]]];2 O txn [[:r 1 []]]",
     "fail G-single-realtime"},
    {A, "0 i txn [[:append 1 1]];1 O txn [[:r 1 [1]]]", "pass"},
    {A, "0 F txn [[:append 1 1]];1 O txn [[:r 1 [1]]]", "fail G1a"},
    {A, "0 F txn [[:append 1 1]];0 O txn [[:append 1 1]];1 O txn [[:r 1 [1]]]",
     "pass"},
    {A, "0 O txn [[:append 1 1]];1 i txn [[:r 1 nil]];1 o txn nil", "unknown"},
    {A, "0 O txn [[:append 1 1] [:append 1 2]];1 O txn [[:r 1 [1]]]",
     "fail G1b"},
    {A, "0 O txn [[:append 1 1]];1 O txn [[:r 1 [1 1]]]",
     "fail duplicate-elements"},
    {A, "0 O txn [[:r 1 [7]]]", "fail garbage-read"},
    {A, "0 O txn [[:r 1 [1]] [:append 1 1]]", "fail future-read"},
    {A ":read-committed", "0 O txn [[:append 1 1] [:r 1 []]]", "pass internal"},
    {A,
     "0 N txn [[:append 1 1]];1 N txn [[:append 1 2]];2 O txn [[:r 1 [1 2]]];2 "
     "O txn [[:r 1 [2 1]]]",
     "fail incompatible-order"},
    {A ":read-uncommitted",
     "0 O txn [[:append 1 1] [:append 2 1]];1 O txn [[:append 1 2] [:append 2 "
     "2]];2 O txn [[:r 1 [1 2]] [:r 2 [2 1]]]",
     "fail G0"},
    {A ":read-uncommitted",
     "0 N txn [[:append 1 1] [:append 2 1]];1 O txn [[:append 1 2] [:append 2 "
     "2]];2 O txn [[:r 1 [1 2]] [:r 2 [2 1]]]",
     "pass G1c"},
    {A,
     "0 O txn [[:append 1 1]];0 O txn [[:append 1 2]];1 O txn [[:r 1 [2 1]]]",
     "fail G0-process"},
    {A, "0 O txn [[:r 1 [1]]];1 O txn [[:append 1 1]]", "fail G1c-realtime"},
    {A ":serializable", "0 O txn [[:append 1 1]];0 O txn [[:r 1 []]]",
     "pass G-single-process"},
    {A ":snapshot-isolation",
     "0 O txn [[:append 1 1] [:append 2 1]];1 O txn [[:r 1 [1]] [:r 2 []]]",
     "fail G-single OTV"},
#define BOTH "0 N txn [[:w 1 1] [:w 2 1]];"
    {R ":monotonic-atomic-view", BOTH "1 O txn [[:r 1 nil] [:r 2 1]]",
     "pass G-single fractured-read"},
    {R ":PL-2,G-single-item", BOTH "1 O txn [[:r 1 nil] [:r 2 1]]",
     "fail G-single fractured-read"},
    {R ":PL-2,fractured-read", BOTH "1 O txn [[:r 2 1] [:r 1 nil]]",
     "fail G-single OTV"},
    {R, BOTH "1 N txn [[:w 1 2] [:w 2 2]];2 O txn [[:r 1 1] [:r 2 2]]",
     "fail fractured-read"},
    {R,
     BOTH "1 i txn [];2 O txn [[:r 1 1] [:w 2 2]];1 o txn [[:r 2 1] [:w 1 2]]",
     "fail G2-item"},
    {A ":snapshot-isolation",
     "0 O txn [[:append 1 1]];1 O txn [[:append 2 1]];2 O txn [[:r 1 [1]] [:r "
     "2 []]];3 O txn [[:r 1 []] [:r 2 [1]]]",
     "fail G-nonadjacent"},
#define SKEW                                                                   \
    "0 i txn [];1 O txn [[:r 1 nil] [:w 2 1]];0 o txn [[:r 2 nil] [:w 1 1]]"
    {R ":snapshot-isolation", SKEW, "pass G2-item"},
    {R ":snapshot-isolation,G2", SKEW, "fail G2-item"},
    {R ":snapshot-isolation,repeatable-read", SKEW, "fail G2-item"},
    {R,
     "0 i txn [];1 O txn [[:r 1 nil] [:w 1 1]];0 o txn [[:r 1 nil] [:w 1 2]]",
     "fail G2-item lost-update"},
    {R, "0 O txn [[:w 1 1]];1 O txn [[:w 1 2]];2 O txn [[:r 1 1]]",
     "fail G-single-realtime"},
    {R, "0 O txn [[:w 1 1]];0 O txn [[:w 1 2]];0 O txn [[:r 1 1]]",
     "fail G-single-process"},
    {R, "0 O txn [[:w 1 1]];0 O txn [[:w 1 1]]",
     "the transaction of line 1 also writes 1 to key 1"},
    {R, "0 O txn [[:append 1 1]]", "model rw-register expects a list"},
    {A, "0 O txn [[:r 1 5]]", "expected a list of values"},
    {A, "0 o txn []", "process 0 has nothing under way"},
    {A, "0 i txn [];0 i txn []",
     "process 0 invokes, and what it invoked on line 1"},
    {"bank", "0 O read {0 5 1 5};0 O transfer {};0 O read {0 4 1 6}", "pass"},
    {"bank", "0 O read [5 5];0 O read [5 6]", "fail wrong-total"},
    {"bank:total-amount=9", "0 O read [5 5]", "fail wrong-total"},
    {"bank", "0 O read [11 -1]", "fail negative-value"},
    {"bank:allow-negative-balances", "0 O read [11 -1]", "pass negative-value"},
    {"bank", "0 O read {0 5};0 O read {0 5 1 nil}",
     "fail nil-balance unexpected-key"},
    {"bank", "0 O transfer {};0 N read nil", "unknown"},
    {"bank", "0 O read [9223372036854775807 1]", "expected balances"},
#define LAGS "0 O add 1;1 O read [];1 O read #{1}"
    {"set-full", LAGS, "pass stale"},
    {"set-full:linearizable", LAGS, "fail stale"},
    {"set-full", "0 N add 1;1 O read [1];1 O read []", "fail lost stale"},
    {"set-full", "0 N add 1;1 O read []", "unknown"},
    {"set-full", "0 O broadcast 1;1 O read [1]", "pass"},
    {"set-full", "0 O broadcast 1;1 O read []", "fail lost stale"},
    {"set-full", "0 F add 1;1 O read [1 2 2]",
     "fail garbage-read duplicate-elements G1a"},
    {"set-full", "0 O add [\"a\\n\" 1];1 O read [[\"a\\n\" 1]]", "pass"},
#define FORK "0 O read [[:r 1 1] [:r 2 nil]];1 O read [[:r 2 1] [:r 1 nil]]"
    {"long-fork", FORK, "fail long-fork"},
    {"long-fork:group-size=3", FORK, "found a read of 2 keys"},
    {"long-fork", "0 O write [[:w 1 1]];0 O read [[:r 1 1] [:r 2 nil]]",
     "unknown"},
#define SENT "0 O send [[:send 1 [0 :a]] [:send 1 [2 :b]] [:send 1 [5 :c]]];"
    {"kafka", SENT "1 O poll [[:poll {\"1\" [[0 :a] [2 :b]]}]]", "pass unseen"},
    {"kafka:unseen", SENT "1 O poll [[:poll {1 [[0 :a]]}]]", "fail unseen"},
    {"kafka", SENT "1 O poll [[:poll {1 [[5 :c]]}]]", "fail lost-write"},
    {"kafka", SENT "2 N poll [[:poll]];1 O poll [[:poll {1 [[5 :c]]}]]",
     "pass unseen"},
    {"kafka", SENT "1 O poll [[:poll {1 [[0 :a] [5 :c]]}]]",
     "fail lost-write int-poll-skip"},
#define JUMPS                                                                  \
    "1 O poll [[:poll {1 [[0 :a]]}]];1 O poll [[:poll {1 [[5 :c]]}]];1 O "     \
    "poll [[:poll {1 [[2 :b]]}]]"
    {"kafka", SENT JUMPS, "fail poll-skip nonmonotonic-poll"},
    {"kafka", SENT "1 O subscribe [1];" JUMPS, "pass"},
    {"kafka",
     SENT "1 O poll [[:poll {1 [[0 :a]]}]];1 O assign [1];1 O poll [[:poll {1 "
          "[[0 :a]]}]]",
     "pass unseen"},
    {"kafka", SENT "1 O poll [[:poll {1 [[0 :b]]}]]",
     "fail inconsistent-offsets duplicate unseen"},
    {"kafka", SENT "0 O send [[:send 1 [4 :d]]]",
     "fail unseen nonmonotonic-send"},
    {"kafka", "0 F send [[:send 1 :a]];1 O poll [[:poll {1 [[0 :a] [1 :z]]}]]",
     "fail garbage-read G1a"},
    {"kafka", "0 O txn [[:send 1 [0 :a]] [:poll {1 [[0 :a]]}]]",
     "fail precommitted-read"},
    {"kafka",
     "0 i txn [];1 O txn [[:send 1 [0 :a]] [:poll {2 [[0 :b]]}]];0 o txn "
     "[[:send 2 [0 :b]] [:poll {1 [[0 :a]]}]]",
     "fail G1c"},
    {"kafka", "0 O poll [[:poll {1 [7]}]]", "model kafka expects a list"},
    {"fenced-lock",
     "0 O acquire {:fence 2 :node 1};0 O release nil;1 O acquire {:fence 2}",
     "fail"},
    {"fenced-lock", "0 O acquire nil",
     "model fenced-lock cannot give this answer"},
};

static GString *
expand(const char *events)
{
    g_auto(GStrv) all = g_strsplit(events, ";", -1);
    GString *text = g_string_new(NULL);

    for (char **event = all; *event != NULL; event++) {
        g_auto(GStrv) words = g_strsplit(*event, " ", 4);
        unsigned process = (unsigned)(words[0][0] - '0');
        char type = g_ascii_tolower(words[1][0]);

        if (type != words[1][0]) {
            judge_text_line(text, process, HISTORY_INVOKE, words[2], words[3]);
        }
        judge_text_line(text, process,
                        (HistoryType)strcspn("iofn", (char[]){type, 0}),
                        words[2], words[3]);
    }
    return text;
}

START_TEST(verdict_and_names)
{
    static const char *const verdicts[] = {"pass", "fail", "unknown"};
    g_autoptr(GString) text = expand(rows[_i].events);
    g_autoptr(GError) error = NULL;
    Linear *linear =
        judge_text(rows[_i].model, JUDGE_LIMITS, text->str, &error);
    const Anomalies *anomalies = linear_anomalies(linear);

    g_string_assign(text, verdicts[linear_finish(linear)]);
    for (unsigned kind = 0; anomalies != NULL && kind < ANOMALY_COUNT; kind++) {
        if (anomalies_result(anomalies)->found & ANOMALY_BIT(kind)) {
            g_string_append_printf(text, " %s", anomaly_kind_name(kind));
        }
    }
    if (error != NULL) {
        g_string_printf(text, "%.*s", (int)strlen(rows[_i].result),
                        error->message);
    }
    ck_assert_str_eq(text->str, rows[_i].result);
    linear_free(linear);
}
END_TEST

/* An element is not lost if the history goes on. */
START_TEST(cut)
{
    g_autoptr(GString) text = expand("0 O add 1;1 O read []");
    Linear *linear = judge_text("set-full", JUDGE_LIMITS, text->str, NULL);

    linear_cut(linear);
    ck_assert_int_eq(linear_finish(linear), LINEAR_UNKNOWN);
    linear_free(linear);
}
END_TEST

/* An unordered queue of different values needs no search. */
START_TEST(long_queue)
{
    g_autoptr(GString) events = g_string_new("0 O enqueue 0;0 O dequeue 0");
    g_autoptr(GString) text = NULL;
    LinearLimits limits = {.steps = 10000, .memory = SIZE_MAX};
    Linear *linear;

    for (unsigned i = 1; i < 40; i++) {
        g_string_append_printf(events, ";0 N enqueue %u;0 N dequeue nil", i);
    }
    text = expand(g_string_append(events, ";0 O dequeue 0")->str);
    linear = judge_text("unordered-queue", limits, text->str, NULL);
    ck_assert_int_eq(linear_finish(linear), LINEAR_BAD);
    linear_free(linear);
}
END_TEST

/* The search does not try unanswered acquires and releases that cancel out. */
START_TEST(unanswered_locks)
{
    g_autoptr(GString) events = g_string_new(NULL);
    g_autoptr(GString) text = NULL;
    LinearLimits limits = {.steps = 5000, .memory = SIZE_MAX};
    Linear *linear;

    for (unsigned i = 1; i < 200; i++) {
        g_string_append_printf(
            events,
            "0 N acquire nil;0 N release nil;1 O acquire %u;1 O release %u;", i,
            i);
    }
    text = expand(g_string_append(events, "1 O acquire 1")->str);
    linear = judge_text("fenced-lock", limits, text->str, NULL);
    ck_assert_int_eq(linear_finish(linear), LINEAR_BAD);
    linear_free(linear);
}
END_TEST

static bool
count_down(void *left)
{
    return (*(int *)left)-- <= 0;
}

/* Wherever a limit stops a check of stale reads, they do not pass. */
START_TEST(stopped)
{
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GString) stages = g_string_new(NULL);
    LinearVerdict verdict = LINEAR_UNKNOWN;

    for (unsigned i = 0; i < 300; i++) {
        g_autofree char *events =
            g_strdup_printf("0 O txn [[:w %u 1]];1 O txn [[:r %u nil]]", i, i);
        g_autoptr(GString) lines = expand(events);

        g_string_append(text, lines->str);
    }
    for (int round = 0; verdict == LINEAR_UNKNOWN; round++) {
        int left = _i == 0 ? round : INT_MAX;
        LinearLimits limits = {.memory =
                                   _i == 0 ? SIZE_MAX : (size_t)round * 20000,
                               .stop = count_down,
                               .stop_data = &left};
        Linear *linear = judge_text(R, limits, text->str, NULL);

        verdict = linear_finish(linear);
        g_string_append(stages, linear_why(linear) ?: "");
        linear_free(linear);
    }
    ck_assert_int_eq(verdict, LINEAR_BAD);
    ck_assert(
        strstr(stages->str, _i == 0 ? "the time limit" : "the memory limit"));
    ck_assert(strstr(stages->str, "operations, while reading the history"));
    ck_assert(strstr(stages->str, "after 600 operations, while looking for"));
}
END_TEST

enum { OPS = 7, PROCESSES = 3, IMPOSSIBLE = -1, NO_MESSAGE = 99 };
typedef enum Model {
    MUTEX,
    FENCED,
    QUEUE,
    SET,
    ELEMENT,
    FORKS,
    BANK,
    KAFKA
} Model;

typedef struct State {
    int held, number; /* `number`: a fence, a set of bits, money, or a length */
    int items[OPS], polled[PROCESSES];
} State;

typedef struct Op {
    bool first; /* acquire, enqueue, add, write, transfer or send */
    bool lags;  /* a read that may lack elements */
    int value, result;
    unsigned process, began, ended;
    HistoryType outcome;
} Op;

/* Returns the result of @op. @choice decides where the model has a choice. */
static int
apply(Model model, State *state, const Op *op, int choice)
{
    int *at = &state->polled[op->process];

    if (model <= FENCED) { /* fences that clients see are multiples of 8 */
        int fence = choice == 0 ? state->number + 1 : choice * 8;

        if (state->held == op->first ||
            (model == FENCED &&
             (op->first ? fence <= state->number
                        : op->value > 0 && op->value != state->number))) {
            return IMPOSSIBLE;
        }
        state->held = op->first;
        return model == FENCED && op->first ? state->number = fence : 0;
    }
    if (model == QUEUE && op->first) {
        state->items[op->value]++;
        state->number++;
    } else if (model == QUEUE && state->number > 0) {
        state->number--;
        return state->items[choice % 3]-- > 0 ? choice % 3 + 1 : IMPOSSIBLE;
    } else if (model == BANK) {
        state->number += op->first;
        return state->number > 3 ? IMPOSSIBLE
               : op->first       ? 0
                                 : 3 + state->number * 3;
    } else if (model == KAFKA && op->first) {
        state->items[state->number] = op->value;
        return state->number++;
    } else if (model == KAFKA) {
        *at += choice = *at < state->number;
        return choice ? (*at - 1) * 8 + state->items[*at - 1] : NO_MESSAGE;
    } else if (model != QUEUE) {
        state->number |= op->first << op->value;
        return op->first ? 0 : state->number;
    }
    return 0;
}

static bool
has_order(Model model, const Op *ops, State state, unsigned done)
{
    bool complete = true;

    for (unsigned i = 0; i < OPS; i++) {
        bool ready = !(done >> i & 1) && ops[i].outcome != HISTORY_FAIL;

        complete &= !ready || ops[i].outcome != HISTORY_OK;
        for (unsigned k = 0; model != FORKS && k < OPS; k++) {
            ready &= done >> k & 1 || ops[k].outcome != HISTORY_OK ||
                     ops[k].ended > ops[i].began;
        }
        for (int choice = 0;
             ready &&
             choice < (model == FENCED && ops[i].first ? 9
                       : model == QUEUE && !ops[i].first && state.number > 0
                           ? 3
                           : 1);
             choice++) {
            State next = state;
            int result = apply(model, &next, &ops[i], choice);

            if (result != IMPOSSIBLE &&
                (result == ops[i].result || ops[i].outcome == HISTORY_INFO ||
                 (ops[i].lags && (ops[i].result & ~result) == 0)) &&
                has_order(model, ops, next, done | 1u << i)) {
                return true;
            }
        }
    }
    return complete;
}

static void
print(GString *text, Model model, const Op *op, HistoryType type)
{
    static const char *const names[][2] = {
        {"release", "acquire"}, {"release", "acquire"}, {"dequeue", "enqueue"},
        {"read", "add"},        {"read", "add"},        {"read", "write"},
        {"read", "transfer"},   {"poll", "send"}};
    g_autoptr(GString) out = g_string_new("nil");
    int result = op->result, value = op->value;
    bool ok = type == HISTORY_OK;

    if (model == KAFKA && op->first && ok) {
        g_string_printf(out, "[[:send 0 [%d %d]]]", result, value);
    } else if (model == KAFKA && op->first) {
        g_string_printf(out, "[[:send 0 %d]]", value);
    } else if (model == KAFKA) {
        g_string_printf(out,
                        ok && result != NO_MESSAGE ? "[[:poll {0 [[%d %d]]}]]"
                                                   : "[[:poll]]",
                        result / 8, result % 8);
    } else if (model == FORKS && op->first) {
        g_string_printf(out, "[[:w %d 1]]", value);
    } else if (model == FORKS) {
        g_string_printf(out, "[[:r 0 %s] [:r 2 %s] [:r 1 %s]]",
                        result & 1 ? "1" : "nil", result & 4 ? "1" : "nil",
                        result & 2 ? "1" : "nil");
    } else if (model == BANK && ok) {
        g_string_printf(out, "[%d %d]", result / 4, result % 4);
    } else if (model > QUEUE && !op->first && ok) {
        g_string_printf(out, "[%s %s %s]", result & 1 ? "1" : "",
                        result & 2 ? "2" : "", result & 4 ? "3" : "");
    } else if (model >= QUEUE && op->first) {
        g_string_printf(out, "%d", value + 1);
    } else if (model == FENCED && !op->first && value > 0) {
        g_string_printf(out, "%d", value);
    } else if (ok && result > 0) {
        g_string_printf(out, "%d", result);
    }
    judge_text_line(text, op->process, type, names[model][op->first], out->str);
}

/* Ends @op in a system that sometimes gives a wrong answer. */
static void
execute(Model model, Op *op, State *state, Stream *dice)
{
    static const int wrong[] = {1, 3, 4, 8, 2, 8, 16, 20};
    State next = *state;
    uint64_t fate = stream_below(dice, 16);
    int other = (int)stream_below(dice, (uint64_t)wrong[model]);

    op->result = apply(model, &next, op,
                       model == FENCED ? state->number / 8 + 1 : other);
    op->outcome = op->result == IMPOSSIBLE ? HISTORY_FAIL : HISTORY_OK;
    if (op->result != IMPOSSIBLE && fate != 0) {
        *state = next;
    }
    if (fate < 3) {
        op->outcome = HISTORY_INFO;
    } else if (fate < 7 && (model <= FENCED || !op->first)) {
        op->outcome = HISTORY_OK;
        op->result = model != FENCED ? other : op->first ? (other + 1) * 8 : 0;
    }
}

/* In a set that is not linearizable, only the last read must be complete. */
static void
let_reads_lag(Op *ops)
{
    bool later = false;

    for (unsigned i = OPS; i-- > 0;) {
        ops[i].lags = later && !ops[i].first;
        later |= !ops[i].first && ops[i].outcome == HISTORY_OK;
    }
}

/* A model never gives a false alarm. The exact ones find every violation. */
START_TEST(as_every_order)
{
    static const char *const models[] = {"mutex",
                                         "fenced-lock",
                                         "unordered-queue",
                                         "set-full:linearizable",
                                         "set-full:linearizable",
                                         "long-fork",
                                         "bank:total-amount=3",
                                         "kafka",
                                         "set-full",
                                         "set-full"};
    const Model model = (Model)(_i > KAFKA ? _i - KAFKA - 1 + SET : _i);
    bool exact = model != SET && model < BANK;
    unsigned rounds = judge_text_rounds(500), bad = 0, found = 0;
    Stream dice = {4711, (uint64_t)_i << 32};

    for (unsigned round = 0; round < rounds; round++) {
        g_autoptr(GString) text = g_string_new(NULL);
        Op ops[OPS], *open[PROCESSES] = {0};
        State state = {0};
        bool valid, fails;

        for (unsigned count = 0, place = 0; place < 2 * OPS;) {
            unsigned process = (unsigned)stream_below(&dice, PROCESSES);
            int draw = (int)stream_below(&dice, 6);
            Op *op = open[process];

            if (op != NULL) {
                execute(model, op, &state, &dice);
                op->ended = place++;
                print(text, model, op, op->outcome);
                open[process] = NULL;
            } else if (count < OPS) {
                op = open[process] = &ops[count];
                *op = (Op){.first = model == FORKS ? count < 3 : draw % 2 == 0,
                           .value = model == FENCED ? (draw > 1) * state.number
                                    : model == FORKS || model == KAFKA
                                        ? (int)count
                                    : model == ELEMENT ? 0
                                                       : draw / 2,
                           .process = process,
                           .began = place++};
                count++;
                print(text, model, op, HISTORY_INVOKE);
            }
        }
        if (_i > KAFKA) {
            let_reads_lag(ops);
        }
        valid = has_order(model, ops, (State){0}, 0);
        fails = judge_text_fails(models[_i], text->str);
        if (valid ? fails : !fails && exact) {
            ck_abort_msg("%s: %s:\n%s", models[_i],
                         valid ? "false alarm" : "missed", text->str);
        }
        bad += !valid;
        found += fails;
    }
    printf("%s: found %u of %u violations in %u histories\n", models[_i], found,
           bad, rounds);
    ck_assert_uint_ge(bad, rounds / 50);
    ck_assert_uint_le(bad, rounds - rounds / 10);
    ck_assert_uint_ge(found, bad * 85 / 100);
}
END_TEST

int
main(void)
{
    TCase *tests = tcase_create("anomalies");

    tcase_add_loop_test(tests, verdict_and_names, 0, G_N_ELEMENTS(rows));
    tcase_add_test(tests, cut);
    tcase_add_test(tests, unanswered_locks);
    tcase_add_test(tests, long_queue);
    tcase_add_loop_test(tests, stopped, 0, 2);
    tcase_add_loop_test(tests, as_every_order, 0, KAFKA + 3);
    return judge_text_main("anomalies", tests);
}
