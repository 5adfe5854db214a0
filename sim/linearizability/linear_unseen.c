/* SPDX-License-Identifier: Apache-2.0 */
/* The named values are sorted by their text. So one search of a tree shows
 * whether any of them begins with a given text. */
#include "sim/linearizability/linear_unseen.h"

#include <string.h>

#include "sim/linearizability/linear_models.h"
#include "sim/linearizability/linear_models_kv.h"

#define LOOKS_MAX 4000000u /* for the text of an append in a named value */

struct LinearUnseen {
    LinearTools *tools;
    LinearOp *ops;
    GTree *named;        /* the keys are words */
    uint64_t merged;     /* the state that stands for all unseen values */
    uint64_t impossible; /* a state that no operation gives */
    unsigned looks;
};

/* A text in two parts, which saves joining them. */
typedef struct Beginning {
    LinearTools *tools;
    Slice head, tail;
} Beginning;

/* Returns 0 if @text begins with @start, otherwise their order as memcmp(). */
static int
compare_start(Slice start, Slice text)
{
    size_t size = MIN(start.size, text.size);
    int order = size > 0 ? memcmp(start.data, text.data, size) : 0;

    return order != 0 ? order : start.size > text.size;
}

/* Different values may have the same text, such as 1 and "1". */
static int
by_text(gconstpointer a, gconstpointer b, gpointer tools)
{
    uint64_t first = (uint64_t)a, second = (uint64_t)b;
    KvDigits digits[2];
    Slice x = linear_models_kv_text(tools, first, &digits[0]);
    Slice y = linear_models_kv_text(tools, second, &digits[1]);
    int order = compare_start(x, y);

    return order != 0        ? order
           : x.size < y.size ? -1
                             : (first > second) - (first < second);
}

static int
by_beginning(gconstpointer named, gconstpointer data)
{
    const Beginning *start = data;
    KvDigits digits;
    Slice text = linear_models_kv_text(start->tools, (uint64_t)named, &digits);
    int order = compare_start(start->head, text);

    if (order != 0) {
        return order;
    }
    return compare_start(start->tail,
                         slice_sub(text, start->head.size, text.size));
}

/* Returns true if a named value begins with @head followed by @tail. */
static bool
is_seen(const LinearUnseen *unseen, uint64_t head, uint64_t tail)
{
    KvDigits digits[2];
    Beginning start = {unseen->tools,
                       linear_models_kv_text(unseen->tools, head, &digits[0]),
                       linear_models_kv_text(unseen->tools, tail, &digits[1])};

    return g_tree_search_node(unseen->named, by_beginning, &start) != NULL;
}

static void
add_named(LinearUnseen *unseen, uint64_t value)
{
    g_tree_insert(unseen->named, (gpointer)value, NULL);
}

static void
find_named(LinearUnseen *unseen, const LinearOp *ops, unsigned count)
{
    int before;

    for (unsigned i = 0; i < count; i++) {
        if (ops[i].call.words[0] == VERB_REFUSED_CAS) {
            add_named(unseen, ops[i].call.words[2]);
        } else if (ops[i].call.has_needs && ops[i].ended != LINEAR_NEVER) {
            add_named(unseen, ops[i].call.needs);
        }
    }
    /* Backwards, because a cas usually expects the value of an earlier one. */
    do {
        before = g_tree_nnodes(unseen->named);
        for (unsigned i = count; i-- > 0;) {
            const LinearCall *call = &ops[i].call;

            if (call->words[0] == VERB_CAS && ops[i].ended == LINEAR_NEVER &&
                is_seen(unseen, call->gives, LINEAR_ABSENT)) {
                add_named(unseen, call->needs);
            }
        }
    } while (g_tree_nnodes(unseen->named) > before);
}

/* Returns false if the value after @call is certainly unseen. */
static bool
may_be_seen(LinearUnseen *unseen, const LinearCall *call)
{
    if (call->has_gives) {
        return is_seen(unseen, call->gives, LINEAR_ABSENT);
    }
    for (GTreeNode *node = g_tree_node_first(unseen->named); node != NULL;
         node = g_tree_node_next(node)) {
        if (++unseen->looks > LOOKS_MAX ||
            linear_models_kv.helps(unseen->tools, call,
                                   (uint64_t)g_tree_node_key(node))) {
            return true;
        }
    }
    return false;
}

static void
merge(LinearUnseen *unseen, LinearCall *call)
{
    if (call->reads_only || may_be_seen(unseen, call)) {
        return;
    }
    call->words[1] = call->gives = unseen->merged;
    call->has_gives = true;
    if (call->words[0] != VERB_CAS) {
        call->words[0] = VERB_WRITE;
        call->blind = true;
    } else if (!is_seen(unseen, call->needs, LINEAR_ABSENT)) {
        /* This cas has no answer, and no order needs it. */
        call->words[2] = call->needs = unseen->impossible;
    }
}

bool
linear_unseen_step(const LinearUnseen *unseen, uint64_t state,
                   const LinearCall *call, uint64_t *next)
{
    if (call->words[0] == VERB_APPEND &&
        (state == unseen->merged || !is_seen(unseen, state, call->words[1]))) {
        *next = unseen->merged;
        return true;
    }
    return linear_models_kv.step(unseen->tools, state, call, next);
}

const LinearOp *
linear_unseen_ops(const LinearUnseen *unseen)
{
    return unseen->ops;
}

LinearUnseen *
linear_unseen_new(LinearTools *tools, const LinearOp *ops, unsigned count)
{
    LinearUnseen *unseen = g_new0(LinearUnseen, 1);

    unseen->tools = tools;
    unseen->ops = g_memdup2(ops, count * sizeof(LinearOp));
    unseen->named = g_tree_new_with_data(by_text, tools);
    /* The words of bytes() differ from those of all values. */
    unseen->merged = tools->bytes(tools, "merged", sizeof("merged"));
    unseen->impossible =
        tools->bytes(tools, "impossible", sizeof("impossible"));
    find_named(unseen, ops, count);
    for (unsigned i = 0; i < count; i++) {
        merge(unseen, &unseen->ops[i].call);
    }
    return unseen;
}

void
linear_unseen_free(LinearUnseen *unseen)
{
    g_tree_unref(unseen->named);
    g_free(unseen->ops);
    g_free(unseen);
}
