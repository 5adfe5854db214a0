/* SPDX-License-Identifier: Apache-2.0 */
/* Linearizability: small histories and their verdicts, what is told of a bad
 * one, and thousands of random ones against a checker that tries every
 * order. */
#include "sim/linearizability/linear.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/dice.h"
#include "sim/linearizability/linear_draw.h"
#include "sim/linearizability/linear_models.h"
#include "sim/linearizability/linear_store.h"
#include "sim/linearizability/linear_text.h"
#include "sim/linearizability/linear_unseen.h"

/* A history in short: "0:write=1" invokes, "0:ok", "0:ok=1", "0:fail",
 * "0:refused" and "0:info" end, "k2/" before the function names a key. Values
 * are numbers, null, 'text', or [lists]. "0:ok@7" has the index 7. */
static const struct {
    const char *model, *name, *history;
    LinearVerdict want;
} histories[] = {
    {"register", "nothing", "", LINEAR_GOOD},
    {"register", "absent at first", "0:read 0:ok=null", LINEAR_GOOD},
    {"register", "not absent at first", "0:read 0:ok=1", LINEAR_BAD},
    {"register", "read what was written", "0:write=1 0:ok 0:read 0:ok=1",
     LINEAR_GOOD},
    {"register", "stale read", "0:write=1 0:ok 1:write=2 1:ok 0:read 0:ok=1",
     LINEAR_BAD},
    {"register", "either of two at a time",
     "0:write=1 1:write=2 0:ok 1:ok 0:read 0:ok=1 1:read 1:ok=1", LINEAR_GOOD},
    {"register", "not first one then the other",
     "0:write=1 1:write=2 0:ok 1:ok 0:read 0:ok=1 1:read 1:ok=2", LINEAR_BAD},
    {"register", "read overlaps the write, new then old",
     "0:write=1 1:read 1:ok=1 1:read 1:ok=null 0:ok", LINEAR_BAD},
    {"register", "read overlaps the write, old then new",
     "0:write=1 1:read 1:ok=null 1:read 1:ok=1 0:ok", LINEAR_GOOD},
    {"register", "info may have happened", "0:write=1 0:info 1:read 1:ok=1",
     LINEAR_GOOD},
    {"register", "info may not have happened",
     "0:write=1 0:info 1:read 1:ok=null", LINEAR_GOOD},
    {"register", "info may happen late",
     "0:write=1 0:info 0:write=2 0:ok 0:read 0:ok=2 0:read 0:ok=1",
     LINEAR_GOOD},
    {"register", "info happens once",
     "0:write=1 0:info 0:write=2 0:ok 0:read 0:ok=1 0:write=3 0:ok 0:read "
     "0:ok=1",
     LINEAR_BAD},
    {"register", "two alike happen twice",
     "0:write=1 0:info 1:write=1 1:info 0:write=2 0:ok 0:read 0:ok=1 0:write=3 "
     "0:ok 0:read 0:ok=1",
     LINEAR_GOOD},
    {"register", "no return is info", "0:write=1 1:read 1:ok=1", LINEAR_GOOD},
    {"register", "info not before its call", "1:read 1:ok=1 0:write=1 0:info",
     LINEAR_BAD},
    {"register", "what failed did not happen", "0:write=1 0:fail 1:read 1:ok=1",
     LINEAR_BAD},
    {"register", "an info read says nothing", "0:read 0:info 0:read 0:ok=null",
     LINEAR_GOOD},
    {"register", "keys are apart",
     "0:a/write=1 0:ok 0:b/read 0:ok=null 0:a/read 0:ok=1", LINEAR_GOOD},
    {"register", "one key of two", "0:a/write=1 0:ok 0:b/read 0:ok=1",
     LINEAR_BAD},
    {"register", "the value of the answer counts",
     "0:write=1 0:ok=2 0:read 0:ok=2", LINEAR_GOOD},
    {"register", "not the value that was sent",
     "0:write=1 0:ok=2 0:read 0:ok=1", LINEAR_BAD},
    {"register", "an answer without a value",
     "0:write=1 0:ok=null 0:read 0:ok=1", LINEAR_GOOD},
    {"register", "read before the answer",
     "0:write=null 1:read 1:ok=5 0:ok=5 1:read 1:ok=5", LINEAR_GOOD},
    {"cas-register", "the pair of the answer counts",
     "0:write=3 0:ok 0:cas=[1,2] 0:ok=[3,4] 0:read 0:ok=4", LINEAR_GOOD},
    {"cas-register", "not the pair that was sent",
     "0:write=1 0:ok 0:cas=[1,2] 0:ok=[3,4] 0:read 0:ok=2", LINEAR_BAD},
    {"cas-register", "cas in turn",
     "0:write=1 0:ok 0:cas=[1,2] 0:ok 0:cas=[2,3] 0:ok 0:read 0:ok=3",
     LINEAR_GOOD},
    {"cas-register", "only one of two",
     "0:write=1 0:ok 0:cas=[1,2] 1:cas=[1,3] 0:ok 1:ok", LINEAR_BAD},
    {"cas-register", "one of two, and back",
     "0:write=1 0:ok 0:cas=[1,2] 1:cas=[1,3] 2:write=1 0:ok 1:ok 2:ok",
     LINEAR_GOOD},
    {"cas-register", "of absence", "0:cas=[null,2] 0:ok 0:read 0:ok=2",
     LINEAR_GOOD},
    {"cas-register", "an info between",
     "0:write=1 0:ok 1:cas=[1,2] 1:info 0:cas=[2,3] 0:ok", LINEAR_GOOD},
    {"kv", "append", "0:append='a' 0:ok 0:append='b' 0:ok 0:read 0:ok='ab'",
     LINEAR_GOOD},
    {"kv", "append in no order",
     "0:append='a' 0:ok 0:append='b' 0:ok 0:read 0:ok='ba'", LINEAR_BAD},
    {"kv", "appends at a time",
     "0:append='a' 1:append='b' 2:append='c' 0:ok 1:ok 2:ok 0:read 0:ok='bca'",
     LINEAR_GOOD},
    {"kv", "an append lost",
     "0:append='a' 0:ok 1:append='b' 1:ok 0:read 0:ok='b'", LINEAR_BAD},
    {"kv", "info append in the middle",
     "0:append='a' 0:ok 1:append='x' 1:info 0:append='b' 0:ok 0:read "
     "0:ok='axb'",
     LINEAR_GOOD},
    {"kv", "info append twice",
     "0:append='a' 0:ok 1:append='x' 1:info 0:append='b' 0:ok 0:read "
     "0:ok='axbx'",
     LINEAR_BAD},
    {"kv", "the text of the answer counts",
     "0:append='a' 0:ok='b' 0:read 0:ok='b'", LINEAR_GOOD},
    {"kv", "not the text that was sent",
     "0:append='a' 0:ok='b' 0:read 0:ok='a'", LINEAR_BAD},
    {"kv", "delete", "0:write='a' 0:ok 0:delete 0:ok 0:read 0:ok=null",
     LINEAR_GOOD},
    {"kv", "not deleted", "0:write='a' 0:ok 0:delete 0:ok 0:read 0:ok='a'",
     LINEAR_BAD},
    {"kv", "delete, append",
     "0:write='a' 0:ok 0:delete 1:append='b' 0:ok 1:ok 0:read 0:ok='b'",
     LINEAR_GOOD},
    {"kv", "a number grows by its digits",
     "0:write=5 0:ok 0:append='x' 0:ok 0:read 0:ok='5x'", LINEAR_GOOD},
    {"kv-whole", "keys are apart",
     "0:a/write=1 1:b/write=2 0:ok 1:ok 0:a/read 0:ok=1 0:b/read 0:ok=2",
     LINEAR_GOOD},
    {"kv-whole", "the value of the answer counts",
     "0:a/write=1 0:ok=2 0:a/read 0:ok=2", LINEAR_GOOD},
    {"kv-whole", "one key of two",
     "0:a/write=1 1:b/write=2 0:ok 1:ok 0:a/read 0:ok=2", LINEAR_BAD},
    {"counter", "adds", "0:add=2 1:add=3 0:ok 2:read 2:ok=2 1:ok 2:read 2:ok=5",
     LINEAR_GOOD},
    {"counter", "an add lost", "0:add=2 0:ok 1:add=3 1:ok 2:read 2:ok=3",
     LINEAR_BAD},
    {"counter", "an info add counts once",
     "0:add=2 0:info 1:read 1:ok=2 1:read 1:ok=4", LINEAR_BAD},
    {"counter", "the number of the answer counts",
     "0:add=2 0:ok=3 0:read 0:ok=3", LINEAR_GOOD},
    {"counter", "below zero", "0:add=-1 0:ok 0:read 0:ok=-1", LINEAR_GOOD},
    {"lease", "add while holding it",
     "0:acquire='a' 0:ok 0:add='a' 0:ok 1:read 1:ok='1'", LINEAR_GOOD},
    {"lease", "add without it", "0:add='a' 0:ok", LINEAR_BAD},
    {"lease", "it ended",
     "0:acquire='a' 0:ok 1:acquire='b' 1:ok 1:add='b' 1:ok 0:acquire='a' 0:ok "
     "0:add='a' 0:ok 0:read 0:ok=2",
     LINEAR_GOOD},
    {"lease", "two holders",
     "0:acquire='a' 0:ok 1:acquire='b' 1:ok 0:add='a' 0:ok", LINEAR_BAD},
    {"lease", "an add lost", "0:acquire='a' 0:ok 0:add='a' 0:ok 1:read 1:ok=0",
     LINEAR_BAD},
    {"lease", "an info add counts once",
     "0:acquire='a' 0:ok 0:add='a' 0:info 1:read 1:ok=1 1:read 1:ok=2",
     LINEAR_BAD},
    {"lease", "an info acquire happened",
     "0:acquire='a' 0:info 0:add='a' 0:ok 1:read 1:ok=1", LINEAR_GOOD},
    {"queue", "first in, first out",
     "0:enqueue=1 0:ok 0:enqueue=2 0:ok 1:dequeue 1:ok=1 1:dequeue 1:ok=2 "
     "1:dequeue 1:ok=null",
     LINEAR_GOOD},
    {"queue", "last in, first out",
     "0:enqueue=1 0:ok 0:enqueue=2 0:ok 1:dequeue 1:ok=2", LINEAR_BAD},
    {"queue", "twice out", "0:enqueue=1 0:ok 1:dequeue 2:dequeue 1:ok=1 2:ok=1",
     LINEAR_BAD},
    {"queue", "at a time", "0:enqueue=1 1:enqueue=2 0:ok 1:ok 1:dequeue 1:ok=2",
     LINEAR_GOOD},
    {"queue", "the value of the answer counts",
     "0:enqueue=1 0:ok=2 1:dequeue 1:ok=2", LINEAR_GOOD},
    {"queue", "not the value that was sent",
     "0:enqueue=1 0:ok=2 1:dequeue 1:ok=1", LINEAR_BAD},
    {"queue", "not empty", "0:enqueue=1 0:ok 1:dequeue 1:ok=null", LINEAR_BAD},
    {"queue", "an info dequeue took it",
     "0:enqueue=1 0:ok 1:dequeue 1:info 0:dequeue 0:ok=null", LINEAR_GOOD},
    {"queue", "an info dequeue took one of two",
     "0:enqueue=1 0:ok 0:enqueue=2 0:ok 1:dequeue 1:info 0:dequeue 0:ok=2",
     LINEAR_GOOD},
    {"queue", "an info dequeue took the one before",
     "1:dequeue 1:info 0:enqueue=1 0:ok 0:enqueue=2 0:ok 0:dequeue 0:ok=2",
     LINEAR_GOOD},
    {"queue", "an info dequeue came too late",
     "0:enqueue=1 0:ok 0:enqueue=2 0:ok 0:dequeue 0:ok=2 1:dequeue 1:info",
     LINEAR_BAD},
    {"queue", "one info dequeue took two",
     "0:enqueue=1 0:ok 0:enqueue=2 0:ok 0:enqueue=3 0:ok 1:dequeue 1:info "
     "0:dequeue 0:ok=3",
     LINEAR_BAD},
    {"queue", "never empty, though nothing is in all the time",
     "0:enqueue=1 0:ok 3:dequeue 0:enqueue=2 0:ok 1:dequeue 1:ok=1 3:ok=null "
     "1:dequeue 1:ok=2",
     LINEAR_BAD},
    {"queue", "an info enqueue did not happen",
     "0:enqueue=1 0:info 0:enqueue=2 0:ok 1:dequeue 1:ok=2 1:dequeue 1:ok=null",
     LINEAR_GOOD},
    {"set", "members",
     "0:add=2 0:ok 0:add=1 0:ok 0:read 0:ok=[1,2] 0:remove=2 0:ok 0:read "
     "0:ok=[1]",
     LINEAR_GOOD},
    {"set", "in any order", "0:add=2 0:ok 0:add=1 0:ok 0:read 0:ok=[2,1]",
     LINEAR_GOOD},
    {"set", "empty", "0:read 0:ok=[] 0:read 0:ok=null", LINEAR_GOOD},
    {"set", "one lost", "0:add=2 0:ok 0:add=1 0:ok 0:read 0:ok=[1]",
     LINEAR_BAD},
    {"set", "the values of the answers count",
     "0:add=1 0:ok=2 0:add=3 0:ok 0:remove=2 0:ok=3 0:read 0:ok=[2]",
     LINEAR_GOOD},
    {"set", "one twice", "0:add=1 0:ok 0:read 0:ok=[1,1]", LINEAR_BAD},
    {"set", "an info add seen late",
     "0:add=1 0:info 0:read 0:ok=[] 0:read 0:ok=[1]", LINEAR_GOOD},
};

/* The checker's limits must not be what answers. */
static LinearOptions
options_of(const LinearModel *model)
{
    return (LinearOptions){.model = model,
                           .limits = {.steps = 10000000, .memory = 1u << 28}};
}

static HistoryValue
parse_value(const char **at, GPtrArray *texts)
{
    HistoryValue value = {.kind = HISTORY_NULL};
    char *end;

    if (**at == '\'') {
        end = strchr(*at + 1, '\'');
        value.kind = HISTORY_BYTES;
        value.bytes.data = (const uint8_t *)*at + 1;
        value.bytes.size = (size_t)(end - *at - 1);
        *at = end + 1;
    } else if (strncmp(*at, "null", 4) == 0) {
        *at += 4;
    } else {
        value.kind = HISTORY_NUMBER;
        value.number = strtoll(*at, &end, 10);
        *at = end;
    }
    (void)texts;
    return value;
}

/* Feed @text to @linear. False: it was refused, with @error. */
static bool
feed(Linear *linear, const char *text, GError **error)
{
    g_auto(GStrv) words = g_strsplit(text, " ", -1);
    char *functions[16] = {0};
    HistoryEvent keys[16] = {0};
    bool good = true;

    for (unsigned i = 0; good && words[i] != NULL; i++) {
        HistoryEvent event = {.time = (i + 1) * 1000000};
        HistoryValue items[16];
        char *name, *slash;
        const char *value;
        unsigned process;

        if (words[i][0] == '\0') {
            continue;
        }
        process = (unsigned)strtoul(words[i], &name, 10);
        event.process = process;
        name++;
        if (strchr(name, '@') != NULL) {
            event.index = strtoull(strchr(name, '@') + 1, NULL, 10);
            *strchr(name, '@') = '\0';
        }
        value = strchr(name, '=');
        if (value != NULL) {
            value++;
            if (*value == '[') {
                unsigned count = 0;

                value++;
                while (*value != ']') {
                    items[count++] = parse_value(&value, NULL);
                    value += *value == ',';
                }
                event.pair = count == 2;
                event.list = count != 2;
                event.items = items;
                event.item_count = count;
                event.expected = items[0];
                event.value = items[1];
            } else {
                event.value = parse_value(&value, NULL);
            }
            *strchr(name, '=') = '\0';
        }
        if (strcmp(name, "ok") == 0) {
            event.type = HISTORY_OK;
        } else if (strcmp(name, "fail") == 0) {
            event.type = HISTORY_FAIL;
        } else if (strcmp(name, "refused") == 0) {
            event.type = HISTORY_FAIL;
            event.refused = true;
        } else if (strcmp(name, "info") == 0) {
            event.type = HISTORY_INFO;
        } else {
            slash = strchr(name, '/');
            if (slash != NULL) {
                *slash = '\0';
                keys[process].key = (HistoryValue){.kind = HISTORY_BYTES,
                                                   .bytes = slice_text(name)};
                name = slash + 1;
            }
            functions[process] = name;
        }
        event.key = keys[process].key;
        event.function = slice_text(
            functions[process] != NULL ? functions[process] : "read");
        good = linear_add(linear, &event, i + 1, error);
    }
    return good;
}

START_TEST(verdicts)
{
    const LinearModel *model = linear_models_find(histories[_i].model, NULL);

    ck_assert_ptr_nonnull(model);
    for (unsigned piece = 1; piece <= 4; piece *= 2) {
        LinearOptions options = options_of(model);
        Linear *linear;
        GError *error = NULL;

        options.piece = piece;
        linear = linear_new(&options);
        ck_assert_msg(feed(linear, histories[_i].history, &error), "%s",
                      error != NULL ? error->message : "");
        ck_assert_msg(linear_finish(linear) == histories[_i].want,
                      "%s: %s, pieces of %u", histories[_i].model,
                      histories[_i].name, piece);
        ck_assert_uint_eq(linear_failures(linear)->len,
                          histories[_i].want == LINEAR_BAD);
        linear_free(linear);
    }
}
END_TEST

/* A model with a mistake must not pass the table above, or that is too weak:
 * one in which what cannot be is, and one in which nothing changes. */
static const LinearModel *right;

static bool
careless_step(LinearTools *tools, uint64_t state, const LinearCall *call,
              uint64_t *next)
{
    if (!right->step(tools, state, call, next)) {
        *next = state;
    }
    return true;
}

static bool
lazy_step(LinearTools *tools, uint64_t state, const LinearCall *call,
          uint64_t *next)
{
    bool can = right->step(tools, state, call, next);

    *next = state;
    return can;
}

START_TEST(wrong_model)
{
    const LinearModel *model = linear_models_get((unsigned)_i);
    LinearModel wrong = *model;
    unsigned caught[2] = {0};

    right = model;
    for (unsigned i = 0; i < 2 * G_N_ELEMENTS(histories); i++) {
        unsigned row = i / 2;
        LinearOptions options = options_of(&wrong);
        Linear *linear;

        wrong.step = i % 2 == 0 ? careless_step : lazy_step;
        if (strcmp(histories[row].model, model->name) != 0) {
            continue;
        }
        linear = linear_new(&options);
        ck_assert(feed(linear, histories[row].history, NULL));
        caught[i % 2] += linear_finish(linear) != histories[row].want;
        linear_free(linear);
    }
    /* The hints alone know what a cas needs. */
    ck_assert(caught[0] >= 1 ||
              model == linear_models_find("cas-register", NULL));
    ck_assert_uint_ge(caught[1], 1);
}
END_TEST

static const struct {
    const char *model, *history, *want;
} mistakes[] = {
    {"register", "0:write=1 0:write=2",
     "process 0 invokes, and what it invoked on line 1 has not ended"},
    {"register", "0:ok",
     "process 0 has nothing under way that could end with ok"},
    {"register", "3:info",
     "process 3 has nothing under way that could end with info"},
    {"register", "0:cas=[1,2]",
     "model register cannot do \"cas\" with a list; expected read, or write "
     "with a value that is no list"},
    {"register", "0:write=[1,2]",
     "model register cannot do \"write\" with a list; expected read, or write "
     "with a value that is no list"},
    {"register", "0:read 0:ok=[1,2]",
     "model register cannot give this answer to read; expected one value, or "
     "null for absent"},
    {"counter", "0:add='x'",
     "model counter cannot do \"add\" with this value; expected read, or add "
     "with an integer"},
    {"counter", "0:read 0:ok=null",
     "model counter cannot give this answer to read; expected an integer"},
    {"cas-register", "0:cas=[1,2] 0:ok=1",
     "model cas-register cannot give this answer to cas; expected [expected, "
     "new], null or true"},
    {"kv", "0:append='a' 0:ok=2",
     "model kv cannot give this answer to append; expected the text, or null"},
    {"counter", "0:add=1 0:ok='x'",
     "model counter cannot give this answer to add; expected an integer"},
    {"register", "0:write=1 0:ok=[1,2]",
     "model register cannot give this answer to write; expected the value, or "
     "null"},
    {"kv", "0:append=1",
     "model kv cannot do \"append\" with this value; expected read, write with "
     "a value that is no list, cas with [expected, new], append with text, or "
     "delete"},
    {"lease", "0:add",
     "model lease cannot do \"add\" with this value; expected read, or add or "
     "acquire with the name of the holder"},
    {"lease", "0:read 0:ok='x'",
     "model lease cannot give this answer to read; expected a count"},
    {"queue", "0:enqueue=null",
     "model queue cannot do \"enqueue\" with this value; expected enqueue with "
     "a value, or dequeue"},
};

START_TEST(refused)
{
    LinearOptions options =
        options_of(linear_models_find(mistakes[_i].model, NULL));
    Linear *linear = linear_new(&options);
    GError *error = NULL;

    ck_assert(!feed(linear, mistakes[_i].history, &error));
    ck_assert_str_eq(error->message, mistakes[_i].want);
    g_clear_error(&error);
    linear_free(linear);
}
END_TEST

/* Returns the number of random histories: @full if TEST_FULL is 1. */
static unsigned
rounds_of(unsigned full)
{
    return g_strcmp0(g_getenv("TEST_FULL"), "1") == 0 ? full : full / 3;
}

/* Every order, without any cleverness. */
typedef struct Brute {
    const LinearModel *model;
    LinearTools *tools;
    LinearOp ops[16];
    unsigned count, places;
    unsigned taken;
} Brute;

static bool
brute(Brute *all, uint64_t state)
{
    uint32_t first = LINEAR_NEVER;
    bool done = true;
    uint64_t next;

    for (unsigned i = 0; i < all->count; i++) {
        if (!(all->taken >> i & 1) && all->ops[i].ended != LINEAR_NEVER) {
            done = false;
            first = MIN(first, all->ops[i].ended);
        }
    }
    if (done) {
        return true;
    }
    for (unsigned i = 0; i < all->count; i++) {
        if (all->taken >> i & 1 || all->ops[i].called > first ||
            !all->model->step(all->tools, state, &all->ops[i].call, &next)) {
            continue;
        }
        all->taken |= 1u << i;
        done = brute(all, next);
        all->taken &= ~(1u << i);
        if (done) {
            return true;
        }
    }
    return false;
}

/* Functions of each model, as random histories use them. @values: how many
 * it is asked with; @reads: it is told one. */
static const struct {
    const char *model, *function;
    unsigned values;
    bool told;
} functions[] = {
    {"register", "read", 0, true},     {"register", "write", 1, false},
    {"cas-register", "read", 0, true}, {"cas-register", "write", 1, false},
    {"cas-register", "cas", 2, false}, {"kv", "read", 0, true},
    {"kv", "write", 1, false},         {"kv", "cas", 2, false},
    {"kv", "append", 1, false},        {"kv", "delete", 0, false},
    {"counter", "read", 0, true},      {"counter", "add", 1, false},
    {"lease", "acquire", 1, false},    {"lease", "add", 1, false},
    {"lease", "read", 0, true},        {"lease", "acquire", 1, false},
    {"queue", "enqueue", 1, false},    {"queue", "dequeue", 0, true},
    {"set", "add", 1, false},          {"set", "remove", 1, false},
    {"set", "read", 0, true},
};

/* What a random history is made of: operations as the model knows them, and
 * as the history has them. */
typedef struct Random {
    Stream dice;
    const LinearModel *model;
    unsigned values;     /* how many different ones */
    unsigned next_value; /* not 0: what goes into a queue differs */
} Random;

static HistoryValue
random_value(Random *random)
{
    static const char *const texts[] = {"a", "b", "ab", "ba", "c", "aa"};
    uint64_t draw = stream_below(&random->dice, random->values);
    HistoryValue value = {.kind = HISTORY_NUMBER, .number = (int64_t)draw + 1};

    if (random->model == linear_models_find("kv", NULL)) {
        value.kind = HISTORY_BYTES;
        value.bytes = slice_text(texts[draw % G_N_ELEMENTS(texts)]);
    }
    return value;
}

static HistoryEvent
random_call(Random *random, unsigned process, unsigned *row)
{
    HistoryEvent event = {.process = process, .type = HISTORY_INVOKE};
    unsigned count = 0;
    uint64_t draw;

    for (unsigned i = 0; i < G_N_ELEMENTS(functions); i++) {
        count += strcmp(functions[i].model, random->model->name) == 0;
    }
    draw = stream_below(&random->dice, count);
    for (unsigned i = 0;; i++) {
        if (strcmp(functions[i].model, random->model->name) == 0 &&
            draw-- == 0) {
            *row = i;
            break;
        }
    }
    event.function = slice_text(functions[*row].function);
    if (functions[*row].values == 2) {
        event.pair = true;
        event.expected = random_value(random);
        if (stream_below(&random->dice, 4) == 0) {
            event.expected.kind = HISTORY_NULL;
        }
    }
    if (functions[*row].values > 0) {
        event.value = random_value(random);
    }
    if (random->next_value > 0 && functions[*row].values > 0) {
        event.value.number = random->next_value++;
    }
    return event;
}

/* What it is told: any value, or none. Half of the histories are good by
 * chance, as values are few. */
static void
random_told(Random *random, HistoryEvent *event, HistoryValue *items)
{
    event->type = HISTORY_OK;
    event->pair = false;
    event->expected = (HistoryValue){0};
    event->value = random_value(random);
    if (random->model == linear_models_find("set", NULL)) {
        event->value = (HistoryValue){0};
        event->list = true;
        event->items = items;
        event->item_count = 0;
        for (unsigned i = 0; i < random->values; i++) {
            if (stream_below(&random->dice, 2) == 0) {
                items[event->item_count++] = (HistoryValue){
                    .kind = HISTORY_NUMBER, .number = (int64_t)i + 1};
            }
        }
    } else if (stream_below(&random->dice, 4) == 0) {
        event->value.kind = HISTORY_NULL;
        if (random->model == linear_models_find("counter", NULL) ||
            random->model == linear_models_find("lease", NULL)) {
            event->value.kind = HISTORY_NUMBER;
            event->value.number = 0;
        }
    }
}

static LinearValues
values_of(const HistoryEvent *event, LinearValue *room)
{
    const HistoryValue *from = event->items;
    HistoryValue two[2] = {event->expected, event->value};
    unsigned count = event->item_count;

    if (!event->list) {
        from = event->pair ? two : &event->value;
        count = event->pair ? 2 : 1;
    }
    for (unsigned i = 0; i < count; i++) {
        room[i] = (LinearValue){(LinearValueKind)from[i].kind, from[i].number,
                                from[i].bytes.data, from[i].bytes.size};
    }
    return (LinearValues){room, count};
}

/* Every model, several ways to search, the same verdict as that of all
 * orders. The loops avoid ck_assert(), which writes each success to a file. */
START_TEST(as_brute_force)
{
    enum { PROCESSES = 4, CALLS = 8, WAYS = 7 };
    unsigned rounds = rounds_of(3000);
    static const char *const models[] = {
        "register", "cas-register", "kv", "counter", "queue", "set", "lease"};
    const LinearModel *model = linear_models_find(models[_i], NULL);
    LinearModel plain = *model; /* without hints how states come about */
    Random random = {.dice = {4711, (uint64_t)_i << 32}, .model = model};
    unsigned good = 0, with_infos = 0, stale = 0, refusals = 0;

    plain.leaves = plain.helps = NULL;
    plain.begins = NULL;
    for (unsigned round = 0; round < rounds; round++) {
        LinearStore *store = linear_store_new();
        Brute all = {.model = model, .tools = linear_store_tools(store)};
        LinearOptions options = options_of(model);
        Linear *linear[WAYS];
        HistoryEvent open[PROCESSES];
        unsigned rows[PROCESSES];
        int doing[PROCESSES] = {-1, -1, -1, -1};
        unsigned calls = 0, line = 0, infos = 0;
        bool other = false; /* some answer has another value */
        LinearVerdict want;
        const char *expected;

        random.values = 2 + round % 4;
        random.next_value = _i == 4 && round % 3 > 0;
        for (unsigned i = 0; i < WAYS; i++) {
            options.model = i == 3 ? &plain : model;
            options.piece = i == 1 ? 1 : i == 2 || i == 4 ? 3 : 1000;
            options.limits.merge_at_once = i >= 4;
            options.watch = i < 2;
            linear[i] = linear_new(&options);
        }
        while (line < 100) {
            uint64_t process = stream_below(&random.dice, PROCESSES);
            uint64_t draw = stream_below(&random.dice, 10);
            HistoryValue items[8];
            LinearValue room[8];
            LinearValues values;
            HistoryEvent event;

            if (calls >= CALLS && doing[0] < 0 && doing[1] < 0 &&
                doing[2] < 0 && doing[3] < 0) {
                break;
            }
            if (doing[process] < 0) {
                LinearOp op = {.ended = LINEAR_NEVER};

                if (calls == CALLS) {
                    continue;
                }
                event = open[process] =
                    random_call(&random, (unsigned)process, &rows[process]);
                values = values_of(&event, room);
                op.called = all.places++;
                g_assert_true(
                    model->asked(all.tools, functions[rows[process]].function,
                                 LINEAR_ABSENT, values, &op.call, &expected));
                doing[process] = (int)all.count;
                all.ops[all.count++] = op;
                calls++;
            } else if (draw < 6) {
                LinearOp *op = &all.ops[doing[process]];

                event = open[process];
                event.type = HISTORY_OK;
                if (functions[rows[process]].told) {
                    random_told(&random, &event, items);
                } else if (functions[rows[process]].values == 1 &&
                           stream_below(&random.dice, 8) == 0) {
                    other = true;
                    event.value = random_value(&random);
                    event.value.number += random.next_value;
                    random.next_value += random.next_value > 0 ? 10 : 0;
                }
                values = values_of(&event, room);
                g_assert_true(
                    model->told(all.tools, &op->call, &values, &expected));
                op->ended = all.places++;
                doing[process] = -1;
            } else if (draw < 7) {
                event = open[process];
                event.type = HISTORY_INFO;
                doing[process] = -1;
                infos++;
            } else if (draw < 9 && linear_models_refuse(
                                       model, &all.ops[doing[process]].call)) {
                event = open[process];
                event.type = HISTORY_FAIL;
                event.refused = true;
                all.ops[doing[process]].ended = all.places++;
                doing[process] = -1;
                refusals++;
            } else {
                continue;
            }
            event.time = ++line;
            for (unsigned i = 0; i < WAYS; i++) {
                /* The last way gets indexes that are often wrong. */
                event.index = i == WAYS - 1 ? 1 + (line + 3 * process) /
                                                      (1 + round % 8) % 7
                                            : 0;
                g_assert_true(linear_add(linear[i], &event, line, NULL));
            }
        }
        want = brute(&all, model->begin(all.tools)) ? LINEAR_GOOD : LINEAR_BAD;
        good += want == LINEAR_GOOD;
        with_infos += want == LINEAR_GOOD && infos > 0;
        stale += linear_stale(linear[0]);
        for (unsigned i = 0; i < WAYS; i++) {
            bool seen = linear_stale(linear[i]);
            LinearVerdict got = linear_finish(linear[i]);

            if (got != want) {
                ck_abort_msg("%s, round %u, way %u: %d, not %d", model->name,
                             round, i, got, want);
            }
            g_assert_true(!seen || other || want == LINEAR_BAD);
            linear_free(linear[i]);
        }
        linear_store_free(store);
    }
    /* It must have had something to tell apart. */
    ck_assert_uint_ge(good, rounds / 20);
    ck_assert_uint_ge(with_infos, rounds / 50);
    ck_assert_uint_le(good, rounds - rounds / 20);
    if (strstr(model->name, "register") != NULL) {
        ck_assert_uint_ge(stale, rounds / 100);
    }
    ck_assert(refusals > rounds / 4 || (_i != 1 && _i != 2));
}
END_TEST

/* Returns a value that is often part of another one, or has the same text. */
static LinearValue
kv_value(Stream *dice, bool text_only)
{
    static const char *const texts[] = {"a",  "b", "c", "d",     "e",
                                        "ab", "1", "",  "aaaaa", "aaaab"};
    uint64_t draw = stream_below(dice, G_N_ELEMENTS(texts) + !text_only);

    if (draw == G_N_ELEMENTS(texts)) {
        return (LinearValue){.kind = LINEAR_NUMBER, .number = 1};
    }
    return (LinearValue){LINEAR_BYTES, 0, texts[draw], strlen(texts[draw])};
}

/* Returns a random call. A read returns @known, and a cas expects it. */
static LinearCall
kv_call(Brute *all, Stream *dice, uint64_t known)
{
    static const char *const names[] = {"read",   "write",  "write", "append",
                                        "append", "append", "cas",   "cas",
                                        "cas",    "cas",    "delete"};
    const char *name = names[stream_below(dice, G_N_ELEMENTS(names))];
    LinearValue two[] = {all->tools->value_of(all->tools, known),
                         kv_value(dice, strcmp(name, "append") == 0)};
    LinearValues pair = {two, 2}, answer = {two, 1}, value = {two + 1, 1};
    LinearCall call = {0};
    const char *expected;

    g_assert_true(all->model->asked(all->tools, name, LINEAR_ABSENT,
                                    strcmp(name, "cas") == 0 ? pair : value,
                                    &call, &expected));
    if (call.reads_only) {
        g_assert_true(all->model->told(all->tools, &call, &answer, &expected));
    }
    return call;
}

/* Fills @all with the history of a store that loses many answers, sometimes
 * uses an old value, and refuses a cas at random. */
static void
kv_history(Brute *all, Stream *dice)
{
    enum { CALLS = 9, GAP = CALLS + 1 };
    uint64_t states[CALLS + 1] = {LINEAR_ABSENT};
    uint64_t overlap = 1 + stream_below(dice, 4);

    all->count = CALLS;
    all->places = 2 * CALLS * GAP;
    for (unsigned i = 0; i < CALLS; i++) {
        LinearOp *op = &all->ops[i];
        uint64_t age =
            stream_below(dice, 4) == 0 ? stream_below(dice, i + 1) : 0;
        bool happens = true;

        op->call = kv_call(all, dice, states[i - age]);
        op->called = i * GAP;
        op->ended = (i + (unsigned)stream_below(dice, overlap)) * GAP + i + 1;
        if (!op->call.reads_only && stream_below(dice, 5) < 2) {
            op->ended = LINEAR_NEVER;
            happens = stream_below(dice, 2) == 0;
        } else if (stream_below(dice, 3) > 0) {
            linear_models_refuse(all->model, &op->call);
        }
        if (!happens || !all->model->step(all->tools, states[i], &op->call,
                                          &states[i + 1])) {
            states[i + 1] = states[i];
        }
    }
}

/* Returns true if the order of @search is right for the operations of @all. */
static bool
order_holds(const Brute *all, const LinearSearch *search)
{
    unsigned count;
    const uint32_t *order = linear_search_order(search, &count);
    uint64_t state = LINEAR_ABSENT;
    uint32_t called = 0;

    for (unsigned i = 0; i < count; i++) {
        const LinearOp *op = &all->ops[order[i]];

        called = MAX(called, op->called);
        if (op->ended < called ||
            !all->model->step(all->tools, state, &op->call, &state)) {
            return false;
        }
    }
    return true;
}

static unsigned
count_merged(const Brute *all)
{
    LinearUnseen *unseen = linear_unseen_new(all->tools, all->ops, all->count);
    const LinearOp *ops = linear_unseen_ops(unseen);
    unsigned count = 0;

    for (unsigned i = 0; i < all->count; i++) {
        count += ops[i].call.gives != all->ops[i].call.gives;
    }
    linear_unseen_free(unseen);
    return count;
}

/* Merging unseen values changes no verdict, and gives a real order. */
START_TEST(merged_as_brute_force)
{
    unsigned rounds = rounds_of(20000);
    Stream dice = {815, (uint64_t)_i << 32};
    LinearStore *store = linear_store_new();
    Brute all = {.model = &linear_models_kv,
                 .tools = linear_store_tools(store)};
    LinearSearch *search = linear_search_new(all.model, store);
    LinearLimits limits = options_of(all.model).limits;
    g_autoptr(GArray) from = g_array_new(FALSE, TRUE, sizeof(LinearEnd));
    unsigned merged[2] = {0}; /* histories, by verdict */

    g_array_set_size(from, 1);
    limits.order = true;
    for (unsigned round = 0; round < rounds; round++) {
        LinearVerdict want, got;

        kv_history(&all, &dice);
        want = brute(&all, LINEAR_ABSENT) ? LINEAR_GOOD : LINEAR_BAD;
        merged[want] += count_merged(&all) >= 2;
        for (unsigned way = 0; way < 2; way++) {
            limits.merge_at_once = way == 1;
            got = linear_search_one(search, all.ops, all.count, all.places,
                                    from, &limits);
            if (got != want ||
                (got == LINEAR_GOOD && !order_holds(&all, search))) {
                ck_abort_msg("round %u, way %u: wrong %s", round, way,
                             got != want ? "verdict" : "order");
            }
        }
    }
    ck_assert_uint_ge(merged[LINEAR_GOOD], rounds / 4);
    ck_assert_uint_ge(merged[LINEAR_BAD], rounds / 20);
    linear_search_free(search);
    linear_store_free(store);
}
END_TEST

/* Each of these follows many operations whose values are never read. */
static const struct {
    const char *history;
    LinearVerdict want;
} endings[] = {
    {"0:cas=['v','w'] 0:refused 0:read 0:ok='v<7>'", LINEAR_GOOD},
    {"0:cas=['v','w'] 0:refused 0:read 0:ok='v'", LINEAR_BAD},
    {"0:append='w' 0:ok 0:read 0:ok='v<7>w'", LINEAR_GOOD},
    {"0:append='w' 0:ok 0:read 0:ok='v'", LINEAR_BAD},
};

START_TEST(many_unseen)
{
    g_autoptr(GString) history = g_string_new(NULL);
    LinearOptions options = options_of(&linear_models_kv);
    Linear *linear;

    for (unsigned i = 0; i < 40; i++) {
        g_string_append_printf(history, "0:append='<%u>' 0:info ", i);
    }
    for (unsigned i = 0; i < 16; i++) {
        g_string_append_printf(history, "%u:write=%u ", i, i);
    }
    for (unsigned i = 0; i < 16; i++) {
        g_string_append_printf(history, "%u:ok ", i);
    }
    g_string_append_printf(history, "0:write='v' 0:ok %s", endings[_i].history);
    options.verdict_only = true;
    linear = linear_new(&options);
    ck_assert(feed(linear, history->str, NULL));
    ck_assert_int_eq(linear_finish(linear), endings[_i].want);
    ck_assert_uint_le(linear_counts(linear)->steps, 20000);
    linear_free(linear);
}
END_TEST

/* Nodes may claim any index. */
static const struct {
    const char *history;
    LinearVerdict want;
} claims[] = {
    {"0:write=1 0:ok@1 0:write=2 0:ok@2 0:read 0:ok=1@1", LINEAR_BAD},
    {"0:write=1 0:ok@2 0:write=2 0:ok@1 0:read 0:ok=1@2", LINEAR_BAD},
    {"0:write=1 0:ok@1 0:read 0:ok=2@1", LINEAR_BAD},
    {"0:read 0:ok=1@1 1:write=1 1:info 0:read 0:ok=1@1", LINEAR_BAD},
    {"0:write=1 0:fail 0:read 0:ok=1@1", LINEAR_BAD},
    {"0:write=1 0:ok@1 0:write=2 0:ok 0:read 0:ok=1@2", LINEAR_BAD},
    {"0:write=1 0:ok@1 0:cas=[1,2] 0:refused@2", LINEAR_BAD},
    {"0:write=1 1:write=2 0:ok@1 1:ok@2 0:read 0:ok=1@2", LINEAR_GOOD},
    {"0:write=1 0:ok@3 0:write=2 0:ok@2 0:read 0:ok=2@1", LINEAR_GOOD},
};

START_TEST(wrong_indexes)
{
    LinearOptions options = options_of(&linear_models_kv);
    Linear *linear = linear_new(&options);

    ck_assert(feed(linear, claims[_i].history, NULL));
    ck_assert_int_eq(linear_finish(linear), claims[_i].want);
    linear_free(linear);
}
END_TEST

/* Twelve adds overlap, and a read has seen six of them and a later one without
 * an answer. Only the indexes tell which six. */
START_TEST(right_indexes)
{
    g_autoptr(GString) history = g_string_new("12:read ");
    LinearOptions options = options_of(linear_models_find("counter", NULL));
    Linear *linear;

    for (unsigned i = 0; i < 12; i++) {
        g_string_append_printf(history, "%u:add=%u ", i, 1u << i);
    }
    g_string_append_printf(history, "13:add=10000 13:info 12:ok=%u@%u ",
                           10000 + (63 << 6), _i ? 6u : 0u);
    for (unsigned i = 0; i < 12; i++) {
        g_string_append_printf(history, "%u:ok@%u ", i, _i ? 12 - i : 0);
    }
    options.limits.steps = 200;
    linear = linear_new(&options);
    ck_assert(feed(linear, history->str, NULL));
    ck_assert_int_eq(linear_finish(linear), _i ? LINEAR_GOOD : LINEAR_UNKNOWN);
    linear_free(linear);
}
END_TEST

/* The states of each key fit into the memory, but not those of all keys. */
START_TEST(memory_of_many_keys)
{
    LinearOptions options = options_of(&linear_models_kv);
    Linear *linear;

    options.limits.memory = 4u << 20;
    linear = linear_new(&options);
    for (unsigned key = 0; key < 20; key++) {
        g_autofree char *append =
            g_strdup_printf("0:%u/append='%01000u' 0:ok", key, key);
        g_autoptr(GString) read = g_string_new(NULL);

        g_string_printf(read, "0:%u/read 0:ok='", key);
        for (unsigned i = 0; i < 30; i++) {
            ck_assert(feed(linear, append, NULL));
            g_string_append_printf(read, "%01000u", key);
        }
        g_string_append(read, "'");
        ck_assert(feed(linear, read->str, NULL));
    }
    ck_assert_int_eq(linear_finish(linear), LINEAR_GOOD);
    linear_free(linear);
}
END_TEST

/* What is told of a bad history: the shortest prefix of it, and of what was
 * told only what it takes. */
static const struct {
    const char *name, *model, *history, *key, *odd, *states;
    uint64_t line;
} reasons[] = {
    {"a stale read among others", "kv",
     "0:a/write=1 0:ok 1:b/write=7 1:ok 0:a/write=2 0:ok 1:a/write=3 0:b/read "
     "0:ok=7 2:a/read 1:ok 2:ok=1 0:a/read 0:ok=3",
     "\"a\"", "write 1; write 2; read -> 1", "3", 12},
    {"never written", "register", "0:write=1 0:ok 1:read 2:write=2 1:ok=3 2:ok",
     NULL, "read -> 3", "1", 5},
    {"not in time, with what may have happened", "register",
     "0:write=1 0:info 1:write=2 1:ok 2:read 2:ok=1 2:read 2:ok=2", NULL,
     "write 2; read -> 1; read -> 2", "1", 8},
    {"what was written is known late", "register",
     "0:write=null 1:read 1:ok=5 0:ok=5 1:read 1:ok=6", NULL, "read -> 6", "5",
     6},
    {"two take one", "queue",
     "0:enqueue=1 0:ok 1:dequeue 2:dequeue 1:ok=1 2:ok=1 0:enqueue=1 0:ok",
     NULL, "enqueue 1; dequeue -> 1; dequeue -> 1", "[]", 6},
    {"one comes out before another that was in first", "queue",
     "0:enqueue=1 0:ok 0:enqueue=2 0:ok 1:dequeue 1:ok=1 0:enqueue=3 0:ok "
     "1:dequeue 0:enqueue=4 0:ok 1:ok=3 1:dequeue 1:ok=2",
     NULL, "enqueue 2; enqueue 3; dequeue -> 3", "[2, 3, 4] or [3, 4]", 12},
    {"two of one", "cas-register", "0:cas=[null,1] 1:cas=[null,1] 0:ok 1:ok",
     NULL, "cas null -> 1; cas null -> 1", "1", 4},
};

START_TEST(reason)
{
    LinearOptions options =
        options_of(linear_models_find(reasons[_i].model, NULL));
    Linear *linear = linear_new(&options);
    GString *odd = g_string_new(NULL), *states = g_string_new(NULL);
    const LinearFailure *failure;
    char *picture;

    ck_assert(feed(linear, reasons[_i].history, NULL));
    ck_assert_int_eq(linear_finish(linear), LINEAR_BAD);
    ck_assert_uint_eq(linear_failures(linear)->len, 1);
    failure = linear_failures(linear)->pdata[0];
    for (unsigned i = 0; i < failure->bars->len; i++) {
        const LinearBar *bar = &g_array_index(failure->bars, LinearBar, i);

        if (bar->odd) {
            g_string_append_printf(odd, "%s%s", odd->len > 0 ? "; " : "",
                                   bar->text);
        }
    }
    for (unsigned i = 0; i < failure->states->len; i++) {
        g_string_append_printf(states, "%s%s", i > 0 ? " or " : "",
                               (const char *)failure->states->pdata[i]);
    }
    ck_assert_str_eq(odd->str, reasons[_i].odd);
    ck_assert_str_eq(states->str, reasons[_i].states);
    ck_assert_uint_eq(failure->line, reasons[_i].line);
    ck_assert_pstr_eq(failure->key, reasons[_i].key);
    ck_assert(failure->all_needed);
    picture = linear_draw(failure);
    ck_assert(g_str_has_prefix(picture, "<svg ") &&
              g_str_has_suffix(picture, "</svg>\n"));
    g_free(picture);
    g_string_free(odd, TRUE);
    g_string_free(states, TRUE);
    linear_free(linear);
}
END_TEST

static void
forget_hints(LinearCall *call)
{
    LinearCall plain = {0};

    memcpy(plain.words, call->words, sizeof(plain.words));
    *call = plain;
}

static bool
plain_asked(LinearTools *tools, const char *function, uint64_t key,
            LinearValues values, LinearCall *call, const char **expected)
{
    bool good = right->asked(tools, function, key, values, call, expected);

    forget_hints(call);
    return good;
}

static bool
plain_told(LinearTools *tools, LinearCall *call, const LinearValues *values,
           const char **expected)
{
    bool good = right->told(tools, call, values, expected);

    forget_hints(call);
    return good;
}

/* A model without hints is explained as well: the values are there, and the
 * unfinished write that was read, however much happened since. */
START_TEST(reason_without_hints)
{
    g_autoptr(GString) history = g_string_new("1:write='x' ");
    LinearModel plain = *linear_models_find("register", NULL);
    LinearOptions options = options_of(&plain);
    Linear *linear;
    const LinearFailure *failure;
    unsigned writes = 0, odd = 0;

    right = linear_models_find("register", NULL);
    plain.asked = plain_asked;
    plain.told = plain_told;
    if (_i == 1) {
        plain.call_text = NULL;
    }
    for (unsigned i = 0; i < 60; i++) {
        g_string_append(history, "0:read 0:ok=null ");
    }
    g_string_append(history, "0:read 0:ok='x' 0:read 0:ok=null");
    linear = linear_new(&options);
    ck_assert(feed(linear, history->str, NULL));
    ck_assert_int_eq(linear_finish(linear), LINEAR_BAD);
    failure = linear_failures(linear)->pdata[0];
    for (unsigned i = 0; i < failure->bars->len; i++) {
        const LinearBar *bar = &g_array_index(failure->bars, LinearBar, i);

        writes += strcmp(bar->text, "write \"x\"") == 0 && !bar->ended;
        if (bar->odd) {
            ck_assert_str_eq(bar->text,
                             odd++ == 0 ? "read -> \"x\"" : "read -> null");
        }
    }
    ck_assert_uint_eq(writes, 1);
    ck_assert_uint_eq(odd, 2);
    linear_free(linear);
}
END_TEST

/* A history ten times as long, with points where nothing is under way, takes
 * about the same memory, though its values are all different. */
START_TEST(bounded_memory)
{
    LinearOptions options = options_of(linear_models_find("kv", NULL));
    size_t memory[2] = {0};

    for (unsigned run = 0; run < 2; run++) {
        Linear *linear = linear_new(&options);
        unsigned operations = run == 0 ? 20000 : 200000;
        char text[32] = "";

        for (unsigned i = 0; i < operations; i++) {
            HistoryEvent event = {
                .process = i % 3,
                .function = slice_text(i % 2 == 0 ? "write" : "read"),
                .key = {.kind = HISTORY_BYTES, .bytes = slice_text("k")},
                .value = {.kind = HISTORY_NULL}};

            if (i % 2 == 0) {
                g_snprintf(text, sizeof(text), "a value, number %u", i);
                event.value.kind = HISTORY_BYTES;
                event.value.bytes = slice_text(text);
            }
            g_assert_true(linear_add(linear, &event, 2 * i + 1, NULL));
            event.type = HISTORY_OK;
            event.value.kind = HISTORY_BYTES;
            event.value.bytes = slice_text(text);
            g_assert_true(linear_add(linear, &event, 2 * i + 2, NULL));
        }
        ck_assert_int_eq(linear_finish(linear), LINEAR_GOOD);
        ck_assert_uint_ge(linear_counts(linear)->pieces,
                          operations / LINEAR_PIECE - 1);
        memory[run] = linear_counts(linear)->memory;
        linear_free(linear);
    }
    ck_assert_msg(memory[1] <= 2 * memory[0], "%zu, %zu", memory[0], memory[1]);
}
END_TEST

/* What is known at once, and what only in the end. */
static const struct {
    const char *history;
    bool stale;
} watched[] = {
    {"0:write=1 0:ok 0:write=2 0:ok 1:read 1:ok=1", true},
    {"0:write=1 0:ok 0:write=2 0:ok 1:read 1:ok=null", true},
    {"0:write=1 0:ok 0:cas=[1,2] 0:ok 1:cas=[1,3] 1:ok", true},
    {"0:write=1 0:ok 1:read 0:write=2 0:ok 1:ok=1", false},
    {"0:write=1 1:write=2 0:ok 1:ok 1:read 1:ok=1", false},
    {"0:write=1 0:ok 0:write=2 0:ok 0:write=1 0:ok 1:read 1:ok=1", false},
    {"0:write=1 0:info 0:write=2 0:ok 1:read 1:ok=1", false},
    {"0:write=1 0:ok 0:write=2 0:fail 1:read 1:ok=1", false},
    {"0:write=1 0:ok 0:delete 0:ok 1:read 1:ok=null", false},
    {"0:write='a' 0:ok 0:append='b' 0:ok 1:read 1:ok='a'", false},
    {"0:a/write=1 0:ok 0:b/write=2 0:ok 1:a/read 1:ok=1", false},
};

START_TEST(watch)
{
    LinearOptions options = options_of(linear_models_find("kv", NULL));
    Linear *linear;

    options.watch = true;
    linear = linear_new(&options);
    ck_assert(feed(linear, watched[_i].history, NULL));
    ck_assert(linear_stale(linear) == watched[_i].stale);
    linear_free(linear);
}
END_TEST

/* A limit that is reached is what the verdict says, never a guess. */
START_TEST(limits)
{
    LinearOptions options = options_of(linear_models_find("queue", NULL));
    Linear *linear;

    options.limits.steps = 3;
    linear = linear_new(&options);
    ck_assert(feed(linear,
                   "0:enqueue=1 1:enqueue=2 2:enqueue=3 3:enqueue=3 0:ok 1:ok "
                   "2:ok 3:ok "
                   "0:dequeue 0:ok=3 0:dequeue 0:ok=3",
                   NULL));
    ck_assert_int_eq(linear_finish(linear), LINEAR_UNKNOWN);
    ck_assert_str_eq(linear_why(linear), "the limit of steps was reached");
    ck_assert_uint_eq(linear_counts(linear)->unknown, 1);
    linear_free(linear);
}
END_TEST

static Suite *
suite(void)
{
    Suite *suite = suite_create("linear");
    TCase *verdict = tcase_create("verdicts");
    TCase *random = tcase_create("random");

    tcase_add_loop_test(verdict, verdicts, 0, G_N_ELEMENTS(histories));
    tcase_add_loop_test(verdict, wrong_model, 0, 8);
    tcase_add_loop_test(verdict, refused, 0, G_N_ELEMENTS(mistakes));
    tcase_add_loop_test(verdict, reason, 0, G_N_ELEMENTS(reasons));
    tcase_add_loop_test(verdict, reason_without_hints, 0, 2);
    tcase_add_loop_test(verdict, watch, 0, G_N_ELEMENTS(watched));
    tcase_add_test(verdict, bounded_memory);
    tcase_add_test(verdict, memory_of_many_keys);
    tcase_add_loop_test(verdict, many_unseen, 0, G_N_ELEMENTS(endings));
    tcase_add_loop_test(verdict, wrong_indexes, 0, G_N_ELEMENTS(claims));
    tcase_add_loop_test(verdict, right_indexes, 0, 2);
    tcase_add_test(verdict, limits);
    suite_add_tcase(suite, verdict);
    tcase_add_loop_test(random, as_brute_force, 0, 7);
    tcase_add_loop_test(random, merged_as_brute_force, 0, 3);
    suite_add_tcase(suite, random);
    return suite;
}

int
main(void)
{
    SRunner *runner = srunner_create(suite());
    int failed;

    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
