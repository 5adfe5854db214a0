/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when to search for an order of a key's operations, and frees those
 * that are no longer needed afterwards. */
#include <string.h>

#include "sim/linearizability/linear_models_private.h"
#include "sim/linearizability/linear_private.h"

#define ENDS_MAX      64u
#define SWEEP_MIN     ((size_t)1 << 20)
#define PIECE_STEPS   256u /* a step, for each operation of a piece */
#define PIECE_STEPS_0 100000u
#define FAR_PROCESS   96u /* bytes for each entry of Linear.doing_far */
#define QUEUE_SHORT   64
#define REFUSED_STEPS 20000u

static void check_piece(Linear *linear, Part *part);
static void gather(Linear *linear, Part *part);
static LinearVerdict search(Linear *linear, Part *part,
                            const LinearLimits *limits, GArray *ends);
static LinearVerdict search_once(Linear *linear, const Part *part,
                                 const LinearLimits *limits, GArray *ends);
static void leave_out_refused(Part *part);
static bool is_long(const Linear *linear);
static void begin_anew(Linear *linear, Part *part, GArray *ends);
static void check_rest(Linear *linear, Part *part);
static void settle(Linear *linear, Part *part, LinearVerdict verdict);
static void forget(Linear *linear, Part *part);
static void sweep(Linear *linear);
static size_t memory_of(const Linear *linear);
static int by_line(gconstpointer a, gconstpointer b);

void
linear_pieces_returned(Linear *linear, Part *part)
{
    if (part->verdict != LINEAR_GOOD || linear->full) {
        if (part->open == 0) {
            forget(linear, part);
        }
    } else if (part->open == 0 && part->operations->len >= part->piece) {
        check_piece(linear, part);
    }
}

void
linear_pieces_weigh(Linear *linear)
{
    if (!linear->full && memory_of(linear) > linear->options.limits.memory) {
        linear->full = true;
        linear->why = "the memory limit was reached";
    }
}

/* Returns the limits for a search after which another one can follow. */
static LinearLimits
short_limits(const Linear *linear, const Part *part)
{
    LinearLimits limits = linear->options.limits;

    limits.steps = MIN(limits.steps, PIECE_STEPS_0 + (uint64_t)PIECE_STEPS *
                                                         part->operations->len);
    return limits;
}

/* Nothing is under way on @part: find every state it can be in, and let go of
 * what led there. When that is too much work the piece grows. */
static void
check_piece(Linear *linear, Part *part)
{
    LinearLimits limits = short_limits(linear, part);
    GArray *ends = g_array_new(FALSE, FALSE, sizeof(LinearEnd));
    LinearVerdict verdict;

    gather(linear, part);
    if (is_queue(linear->options.model) && is_long(linear)) {
        g_array_free(ends, TRUE);
        part->piece = MIN(part->piece, UINT32_MAX / 2) * 2;
        return;
    }
    verdict = search(linear, part, &limits, ends);
    if (verdict == LINEAR_UNKNOWN) {
        linear_pieces_clear_ends(ends);
        g_array_free(ends, TRUE);
        part->piece = MIN(part->piece, UINT32_MAX / 2) * 2;
        sweep(linear); /* of states that led nowhere */
        return;
    }
    if (verdict == LINEAR_BAD) {
        g_array_free(ends, TRUE);
        settle(linear, part, LINEAR_BAD);
        return;
    }
    linear->counts.pieces++;
    begin_anew(linear, part, ends);
    sweep(linear);
}

static void
gather(Linear *linear, Part *part)
{
    g_array_set_size(linear->ops, 0);
    linear_explain_gather(linear->options.model, linear->tools, part,
                          LINEAR_NEVER, NULL, linear->ops, NULL);
}

/* Searches for one order, or for all @ends. Refused operations make a search
 * long if many others have an unknown outcome. If it takes too long, they are
 * left out. */
static LinearVerdict
search(Linear *linear, Part *part, const LinearLimits *limits, GArray *ends)
{
    LinearLimits first = *limits;
    LinearVerdict verdict;

    if (part->refused > 0) {
        first.steps = MIN(first.steps, REFUSED_STEPS);
    }
    verdict = search_once(linear, part, &first, ends);
    if (verdict == LINEAR_UNKNOWN && part->refused > 0) {
        leave_out_refused(part);
        gather(linear, part);
        if (ends != NULL) {
            linear_pieces_clear_ends(ends);
        }
        verdict = search_once(linear, part, limits, ends);
    }
    return verdict;
}

static LinearVerdict
search_once(Linear *linear, const Part *part, const LinearLimits *limits,
            GArray *ends)
{
    const LinearOp *ops = (const LinearOp *)(const void *)linear->ops->data;
    LinearVerdict verdict =
        ends != NULL ? linear_search_all(linear->search, ops, linear->ops->len,
                                         part->places, part->from, limits, ends,
                                         ENDS_MAX)
                     : linear_search_one(linear->search, ops, linear->ops->len,
                                         part->places, part->from, limits);

    linear->counts.steps += linear_search_steps(linear->search);
    return verdict;
}

static void
leave_out_refused(Part *part)
{
    for (unsigned i = 0; i < part->operations->len; i++) {
        Operation *operation = &g_array_index(part->operations, Operation, i);

        if (operation->refused) {
            operation->refused = false;
            operation->state = OPERATION_GONE;
            part->gone++;
        }
    }
    part->refused = 0;
}

/* A queue in which much is left, or from which any dequeue may have taken
 * something, can be in countless states of which each is long; and to judge it
 * none is needed (linear_queue.h). */
static bool
is_long(const Linear *linear)
{
    int64_t left = 0;

    for (unsigned i = 0; i < linear->ops->len; i++) {
        const LinearOp *op = &g_array_index(linear->ops, LinearOp, i);

        if (op->ended == LINEAR_NEVER) {
            return true;
        }
        left += op->call.has_puts - op->call.has_takes;
    }
    return left > QUEUE_SHORT;
}

/* Continues from @ends, which is taken. Keeps only the infos that some end has
 * not used. */
static void
begin_anew(Linear *linear, Part *part, GArray *ends)
{
    unsigned kept = 0, info = 0;
    uint64_t *used;

    for (unsigned i = 0; i < ends->len; i++) {
        LinearEnd *end = &g_array_index(ends, LinearEnd, i);

        used = g_new0(uint64_t, end->count / 64 + 1);
        memcpy(used, end->used, (end->count + 63) / 64 * sizeof(uint64_t));
        g_free(end->used);
        end->used = used;
    }
    part->places = 0;
    for (unsigned i = 0; i < part->operations->len; i++) {
        Operation *operation = &g_array_index(part->operations, Operation, i);
        bool wanted = false;

        if (operation->state != OPERATION_INFO) {
            continue;
        }
        for (unsigned k = 0; k < ends->len; k++) {
            LinearEnd *end = &g_array_index(ends, LinearEnd, k);

            wanted |= !(end->used[info / 64] >> (info % 64) & 1);
        }
        for (unsigned k = 0; wanted && k < ends->len; k++) {
            LinearEnd *end = &g_array_index(ends, LinearEnd, k);
            uint64_t bit = end->used[info / 64] >> (info % 64) & 1;

            end->used[kept / 64] &= ~(UINT64_C(1) << (kept % 64));
            end->used[kept / 64] |= bit << (kept % 64);
        }
        info++;
        if (wanted) {
            operation->called = part->places++;
            g_array_index(part->operations, Operation, kept++) = *operation;
        }
    }
    for (unsigned k = 0; k < ends->len; k++) {
        g_array_index(ends, LinearEnd, k).count = kept;
    }
    linear->held -= part->operations->len - kept;
    part->before += part->operations->len - kept - part->gone;
    part->gone = part->refused = 0;
    g_array_set_size(part->operations, kept);
    linear->revised -= part->revised->len;
    g_array_set_size(part->revised, 0);
    linear_pieces_clear_ends(part->from);
    g_array_free(part->from, TRUE);
    part->from = ends;
    part->piece = linear->options.piece + kept;
    if (part->makers != NULL) {
        linear_watch_anew(part);
    }
}

/* Returns true if the order that the log suggests explains all answers. */
static bool
follows_log(Linear *linear, const Part *part)
{
    LinearLimits limits = short_limits(linear, part);
    unsigned places = linear_log_order(part, linear->ops);
    LinearVerdict verdict;

    if (places == 0) {
        return false;
    }
    verdict = linear_search_one(
        linear->search, (const LinearOp *)(const void *)linear->ops->data,
        linear->ops->len, places, part->from, &limits);
    linear->counts.steps += linear_search_steps(linear->search);
    return verdict == LINEAR_GOOD;
}

/* Nothing more comes. */
static void
check_rest(Linear *linear, Part *part)
{
    LinearVerdict verdict = LINEAR_GOOD;

    if (!follows_log(linear, part)) {
        gather(linear, part);
        verdict = search(linear, part, &linear->options.limits, NULL);
    }
    settle(linear, part, verdict);
    /* The states of this search must not use up the memory of the next key. */
    if (memory_of(linear) > linear->options.limits.memory / 2) {
        sweep(linear);
    }
}

/* Returns the line of the return at @place, or 0 if there is none. */
static uint64_t
line_of_return(const Part *part, uint32_t place)
{
    for (unsigned i = 0; i < part->operations->len; i++) {
        const Operation *operation =
            &g_array_index(part->operations, Operation, i);

        if (operation->state == OPERATION_OK && operation->ended == place) {
            return operation->end_line;
        }
    }
    return 0;
}

static void
settle(Linear *linear, Part *part, LinearVerdict verdict)
{
    LinearFailure *failure;

    part->verdict = verdict;
    if (verdict == LINEAR_UNKNOWN) {
        linear->counts.unknown++;
        if (linear->why == NULL) {
            linear->why = linear_search_why(linear->search);
            linear->counts.reached_line =
                line_of_return(part, linear_search_furthest(linear->search));
        }
    } else if (verdict == LINEAR_BAD) {
        linear->counts.bad++;
        if (linear->failures->len < LINEAR_FAILURES_MAX &&
            !linear->options.verdict_only) {
            failure = linear_explain(
                linear->options.model, linear->tools, linear->search, part,
                &linear->options.limits, linear->options.brief);
            g_ptr_array_add(linear->failures, failure);
        }
        forget(linear, part);
    }
    linear->counts.memory = MAX(linear->counts.memory, memory_of(linear));
}

/* Frees the operations of a key that has its verdict. */
static void
forget(Linear *linear, Part *part)
{
    if (part->open == 0) {
        linear->held -= part->operations->len;
        g_array_set_size(part->operations, 0);
        linear->revised -= part->revised->len;
        g_array_set_size(part->revised, 0);
    }
}

static void
mark_call(Linear *linear, const LinearCall *call)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(call->words); i++) {
        linear_store_mark(linear->store, call->words[i]);
    }
    linear_store_mark(linear->store, call->needs);
    linear_store_mark(linear->store, call->gives);
}

/* Let go of values that nothing refers to, each time there are twice as many
 * as after the last time. */
static void
sweep(Linear *linear)
{
    linear->counts.memory = MAX(linear->counts.memory, memory_of(linear));
    if (linear_store_size(linear->store) < MAX(SWEEP_MIN, linear->sweep_at)) {
        return;
    }
    for (unsigned i = 0; i < linear->parts->len; i++) {
        const Part *part = linear->parts->pdata[i];

        linear_store_mark(linear->store, part->key);
        for (unsigned k = 0; k < part->from->len; k++) {
            linear_store_mark(linear->store,
                              g_array_index(part->from, LinearEnd, k).state);
        }
        for (unsigned k = 0; k < part->operations->len; k++) {
            const Operation *operation =
                &g_array_index(part->operations, Operation, k);

            linear_store_mark(linear->store, operation->sent);
            linear_store_mark(linear->store, operation->received);
            mark_call(linear, &operation->call);
        }
        for (unsigned k = 0; k < part->revised->len; k++) {
            mark_call(linear, &g_array_index(part->revised, Revised, k).asked);
        }
    }
    linear_store_sweep(linear->store);
    linear->sweep_at = 2 * linear_store_size(linear->store);
}

static size_t
memory_of(const Linear *linear)
{
    return (size_t)linear->held * sizeof(Operation) +
           (size_t)linear->revised * sizeof(Revised) +
           linear->parts->len * (sizeof(Part) + 128) +
           (size_t)g_hash_table_size(linear->doing_far) * FAR_PROCESS +
           linear_store_size(linear->store) +
           linear_search_size(linear->search);
}

LinearVerdict
linear_finish(Linear *linear)
{
    if (linear->anomalies != NULL) {
        return linear_anomalies_finish(linear);
    }
    for (unsigned i = 0; i < linear->parts->len; i++) {
        Part *part = linear->parts->pdata[i];

        if (part->verdict == LINEAR_GOOD && linear->full) {
            part->verdict = LINEAR_UNKNOWN;
            linear->counts.unknown++;
        } else if (part->verdict == LINEAR_GOOD &&
                   (linear->counts.bad == 0 || !linear->options.verdict_only)) {
            check_rest(linear, part);
        }
    }
    g_ptr_array_sort(linear->failures, by_line);
    return linear->counts.bad > 0       ? LINEAR_BAD
           : linear->counts.unknown > 0 ? LINEAR_UNKNOWN
                                        : LINEAR_GOOD;
}

static int
by_line(gconstpointer a, gconstpointer b)
{
    const LinearFailure *x = *(LinearFailure *const *)a;
    const LinearFailure *y = *(LinearFailure *const *)b;

    return x->line < y->line ? -1 : x->line > y->line;
}

void
linear_pieces_clear_ends(GArray *ends)
{
    for (unsigned i = 0; i < ends->len; i++) {
        g_free(g_array_index(ends, LinearEnd, i).used);
    }
    g_array_set_size(ends, 0);
}
