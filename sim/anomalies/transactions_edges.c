/* SPDX-License-Identifier: Apache-2.0 */
/* Infers the dependencies between transactions from their reads and writes. An
 * edge may pass over versions: the cycle is then longer in truth, but of the
 * same kind or of a weaker level. */
#include "sim/anomalies/dependency_graph.h"
#include "sim/anomalies/transactions.h"

/* When the transactions ran that wrote or read a version of a register. */
typedef struct Span {
    uint32_t key;
    uint32_t first_end, last_begin; /* places */
    /* Of the versions whose last_begin is at least this one's, the two with the
     * lowest first_end. */
    uint32_t soonest[2];
} Span;

static char *
explain(Anomalies *anomalies, const Dependency *edge)
{
    static const char *const proofs[ORDER_COUNT] = {
        "", " (a process met them in this order)",
        " (they were met in this order in real time)"};
    const Transactions *state = anomalies->state;
    const TxnVersion *earlier = version_at(state, edge->earlier);
    const char *verb = state->lists ? "appended" : "wrote";
    g_autofree char *read = transactions_read_text(anomalies, edge->earlier);
    const char *value = anomalies_show(anomalies, earlier->value);
    const char *later =
        anomalies_show(anomalies, version_at(state, edge->later)->value);

    if (edge->kind == DEPENDENCY_WR) {
        return g_strdup_printf("T%u %s %s, and T%u read %s", edge->from, verb,
                               value, edge->to, read);
    }
    if (edge->kind == DEPENDENCY_RW) {
        return g_strdup_printf("T%u read %s, and missed that T%u %s %s%s",
                               edge->from, read, edge->to, verb, later,
                               proofs[edge->order]);
    }
    return g_strdup_printf(
        "T%u %s %s to key %s, and T%u %s %s after that", edge->from, verb,
        value, anomalies_show(anomalies, key_at(state, earlier->key)->name),
        edge->to, verb, later);
}

/* Adds an edge from the node @from to the writer of @later. */
static void
add_edge(DependencyGraph *graph, DependencyKind kind, AnomalyOrder order,
         uint32_t from, uint32_t earlier, uint32_t later)
{
    dependency_graph_add(
        graph,
        (Dependency){from, version_at(graph->anomalies->state, later)->writer,
                     earlier, later, (uint8_t)kind, (uint8_t)order});
}

static bool
is_committed(const Anomalies *anomalies, const TxnVersion *version)
{
    return op_at(anomalies, version->writer)->committed;
}

/* Judges where a version that was read came from. */
static void
check_origin(Anomalies *anomalies, const TxnVersion *version)
{
    const Transactions *state = anomalies->state;
    const TxnKey *key = key_at(state, version->key);
    const TxnVersion *before = version_at(state, version->before);
    AnomalyOp *writer = op_at(anomalies, version->writer);

    if (version->writer == 0) {
        anomalies_report(anomalies, ANOMALY_GARBAGE_READ, version->reader, 0,
                         "a read of key %s has %s, which no transaction wrote",
                         anomalies_show(anomalies, key->name),
                         anomalies_show(anomalies, version->value));
        return;
    }
    if (writer->outcome == HISTORY_FAIL) {
        anomalies_report(anomalies, ANOMALY_G1A, version->writer,
                         version->reader,
                         "a read of key %s has %s, whose transaction failed",
                         anomalies_show(anomalies, key->name),
                         anomalies_show(anomalies, version->value));
        return;
    }
    writer->committed = true;
    if (state->lists && !key->unordered && version->before != 0 &&
        (before->place == 0 || before->place > version->place)) {
        anomalies_report(anomalies, ANOMALY_INCOMPATIBLE_ORDER, version->writer,
                         version->reader,
                         "a read of key %s has %s, but not after %s, which the "
                         "same transaction appended first",
                         anomalies_show(anomalies, key->name),
                         anomalies_show(anomalies, version->value),
                         anomalies_show(anomalies, before->value));
    }
}

/* Adds the ww edges to a @version that follows TxnKey.last. Read uncommitted
 * counts only those between ok writers, so one passes over unanswered ones. */
static void
follow_last(DependencyGraph *graph, const TxnKey *key, uint32_t version)
{
    const Transactions *state = graph->anomalies->state;

    add_edge(graph, DEPENDENCY_WW, ORDER_NONE,
             version_at(state, key->last)->writer, key->last, version);
    if (key->last_ok != key->last) {
        add_edge(graph, DEPENDENCY_WW, ORDER_NONE,
                 version_at(state, key->last_ok)->writer, key->last_ok,
                 version);
    }
}

/* Adds the ww edges of a list as far as it was read, and sets TxnKey.last. */
static void
order_versions(DependencyGraph *graph, TxnKey *key)
{
    const Transactions *state = graph->anomalies->state;

    key->last = key->last_ok = key->initial;
    if (!state->lists || key->unordered) {
        return;
    }
    for (uint32_t i = version_at(state, key->initial)->next; i != 0;
         i = version_at(state, i)->next) {
        const AnomalyOp *writer =
            op_at(graph->anomalies, version_at(state, i)->writer);

        if (writer->committed) {
            follow_last(graph, key, i);
            key->last = i;
            key->last_ok = writer->outcome == HISTORY_OK ? i : key->last_ok;
        }
    }
}

/* Returns true if the writer of @version installed it at an unknown place after
 * TxnKey.last: an append that nobody read, or any write of a register. */
static bool
is_unplaced(const Anomalies *anomalies, const TxnVersion *version)
{
    return is_committed(anomalies, version) && version->place == 0 &&
           !version->intermediate &&
           !key_at(anomalies->state, version->key)->unordered;
}

static void
add_unplaced(DependencyGraph *graph, uint32_t number)
{
    const Transactions *state = graph->anomalies->state;
    TxnVersion *version = version_at(state, number);
    TxnKey *key = key_at(state, version->key);

    version->sibling = key->unplaced;
    key->unplaced = number;
    key->hub = key->hub ?: dependency_graph_hub(graph);
    add_edge(graph, DEPENDENCY_ONWARD, ORDER_NONE, key->hub, 0, number);
    follow_last(graph, key, number);
}

/* A reader of TxnKey.last comes before the writers of all unplaced versions. If
 * it is one of them, the hub would lead back to it. The first such reader gets
 * an edge to each writer. Further ones are lost updates, and get only one. */
static void
precede_unplaced(DependencyGraph *graph, const TxnRead *read, TxnKey *key)
{
    const Transactions *state = graph->anomalies->state;

    if (!is_unplaced(graph->anomalies, version_at(state, read->own))) {
        dependency_graph_add(graph, (Dependency){.from = read->op,
                                                 .to = key->hub,
                                                 .earlier = read->version,
                                                 .kind = DEPENDENCY_RW});
    } else if (key->insider != 0) {
        add_edge(graph, DEPENDENCY_RW, ORDER_NONE, read->op, read->version,
                 key->insider);
    } else {
        key->insider = read->own;
        for (uint32_t i = key->unplaced; i != 0;
             i = version_at(state, i)->sibling) {
            add_edge(graph, DEPENDENCY_RW, ORDER_NONE, read->op, read->version,
                     i);
        }
    }
}

/* Returns true if @read saw the final write of another committed transaction.
 */
static bool
is_external(const Anomalies *anomalies, const TxnRead *read)
{
    const TxnVersion *version = version_at(anomalies->state, read->version);

    return is_committed(anomalies, version) && version->writer != read->op &&
           !version->intermediate;
}

/* A register's version is followed by one whose writer saw its writer. If
 * processes keep their order, it is also followed by those that they met next.
 */
static void
precede_overwrites(DependencyGraph *graph, const TxnRead *read)
{
    const Transactions *state = graph->anomalies->state;
    const TxnVersion *version = version_at(state, read->version);
    uint32_t move = item_table_find(state->moves,
                                    op_at(graph->anomalies, read->op)->session,
                                    read->version);
    uint32_t met[] = {version->next, *ITEM(state->moves, uint32_t, move)};

    add_edge(graph, DEPENDENCY_RW, ORDER_NONE, read->op, read->version,
             version->update);
    for (unsigned i = 0; i < (met[0] == met[1] ? 1u : 2u); i++) {
        add_edge(graph, DEPENDENCY_RW, ORDER_PROCESS, read->op, read->version,
                 met[i]);
    }
}

static void
add_read(DependencyGraph *graph, const TxnRead *read)
{
    Anomalies *anomalies = graph->anomalies;
    const Transactions *state = anomalies->state;
    const TxnVersion *version = version_at(state, read->version);
    TxnKey *key = key_at(state, version->key);

    dependency_graph_add(graph, (Dependency){.from = version->writer,
                                             .to = read->op,
                                             .earlier = read->version,
                                             .kind = DEPENDENCY_WR});
    if (version->intermediate && version->writer != read->op) {
        g_autofree char *text =
            transactions_read_text(anomalies, read->version);

        anomalies_report(anomalies, ANOMALY_G1B, version->writer, read->op,
                         "a transaction read %s, but the writer of that "
                         "changed the key again before it committed",
                         text);
    }
    if (key->unordered ||
        (version->value != 0 && !is_external(anomalies, read))) {
        return;
    }
    if (read->version == key->last) {
        precede_unplaced(graph, read, key);
    } else if (state->lists) {
        add_edge(graph, DEPENDENCY_RW, ORDER_NONE, read->op, read->version,
                 version->next);
    } else {
        precede_overwrites(graph, read);
    }
}

static int
by_last_begin(const void *left, const void *right)
{
    const Span *a = left, *b = right;

    return ITEM_ORDER(a->key, b->key)
               ?: ITEM_ORDER(a->last_begin, b->last_begin);
}

/* Returns a Span for each version. Its key is 0 if it was never installed. */
static ItemTable *
make_spans(Anomalies *anomalies)
{
    const Transactions *state = anomalies->state;
    ItemTable *spans = anomalies_table(anomalies, sizeof(Span));

    for (uint32_t i = 1; i <= state->versions->count; i++) {
        const TxnVersion *version = version_at(state, i);
        const AnomalyOp *writer = op_at(anomalies, version->writer);

        (void)item_table_add(spans);
        if (is_unplaced(anomalies, version)) {
            *ITEM(spans, Span, i) =
                (Span){version->key, writer->ended, writer->began, {i, 0}};
        }
    }
    for (uint32_t i = 1; i <= state->reads->count; i++) {
        const TxnRead *read = ITEM(state->reads, TxnRead, i);
        const AnomalyOp *reader = op_at(anomalies, read->op);
        Span *span = ITEM(spans, Span, read->version);

        span->first_end = MIN(span->first_end, reader->ended);
        span->last_begin = MAX(span->last_begin, reader->began);
    }
    return spans;
}

/* Sets Span.soonest. @order has the versions sorted by by_last_begin(). */
static void
find_soonest(ItemTable *spans, const uint32_t *order)
{
    for (uint32_t i = spans->count; i > 1; i--) {
        const Span *after = ITEM(spans, Span, order[i - 1]);
        Span *span = ITEM(spans, Span, order[i - 2]);

        if (span->key != after->key) {
            continue;
        }
        span->soonest[1] = after->soonest[0];
        if (ITEM(spans, Span, after->soonest[0])->first_end < span->first_end) {
            span->soonest[0] = after->soonest[0];
            span->soonest[1] =
                after->soonest[1] != 0 &&
                        ITEM(spans, Span, after->soonest[1])->first_end <
                            span->first_end
                    ? after->soonest[1]
                    : order[i - 2];
        }
    }
}

/* If real time counts, a version of a register is older than any other that a
 * transaction met which began after one that met the first had ended. Each read
 * gets edges to those that were complete soonest, which show stale reads. */
static void
precede_in_real_time(DependencyGraph *graph)
{
    Anomalies *anomalies = graph->anomalies;
    const Transactions *state = anomalies->state;
    g_autofree uint32_t *order = NULL;
    ItemTable *spans = make_spans(anomalies);

    if (!anomalies_reserve(anomalies, spans->count * 2 * sizeof(*order))) {
        return;
    }
    order = item_table_sorted(spans, by_last_begin);
    find_soonest(spans, order);
    for (uint32_t i = 1;
         i <= state->reads->count && anomalies_work(anomalies, 16); i++) {
        const TxnRead *read = ITEM(state->reads, TxnRead, i);
        const Span *span = ITEM(spans, Span, read->version), *later;
        Span wanted = {.key = span->key, .last_begin = span->first_end};
        uint32_t low = 0, high = spans->count;

        while (low < high) {
            uint32_t middle = low + (high - low) / 2;

            if (by_last_begin(ITEM(spans, Span, order[middle]), &wanted) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        later = ITEM(spans, Span, low < spans->count ? order[low] : 0);
        for (unsigned k = 0; k < 2; k++) {
            if (is_external(anomalies, read) && later->key == span->key &&
                later->soonest[k] != read->version) {
                add_edge(graph, DEPENDENCY_RW, ORDER_REALTIME, read->op,
                         read->version, later->soonest[k]);
            }
        }
    }
}

const char *
transactions_edges_finish(Anomalies *anomalies, G_GNUC_UNUSED bool whole)
{
    const Transactions *state = anomalies->state;
    DependencyGraph graph = dependency_graph_make(anomalies, explain);
    bool judged = false;

    for (uint32_t i = 1;
         i <= state->versions->count && anomalies_work(anomalies, 1); i++) {
        const TxnVersion *version = version_at(state, i);

        if (version->value != 0 && version->reader != 0) {
            check_origin(anomalies, version);
            judged = true;
        }
    }
    if (!state->lists) {
        transactions_atomic_check(anomalies);
    }
    for (uint32_t i = 1; i <= state->keys->count; i++) {
        order_versions(&graph, key_at(state, i));
    }
    for (uint32_t i = 1; i <= state->versions->count; i++) {
        if (is_unplaced(anomalies, version_at(state, i))) {
            add_unplaced(&graph, i);
        }
    }
    for (uint32_t i = 1;
         i <= state->reads->count && anomalies_work(anomalies, 1); i++) {
        const TxnRead *read = ITEM(state->reads, TxnRead, i);

        add_read(&graph, read);
        judged |=
            key_at(state, version_at(state, read->version)->key)->hub != 0;
    }
    if (!state->lists && !anomalies->result.full) {
        precede_in_real_time(&graph);
    }
    dependency_graph_add_orders(&graph);
    dependency_cycles_find(&graph);
    /* A fractured read of lists always shows as another anomaly, too. */
    if (state->lists && (anomalies->result.found &
                         anomaly_kind_of_level("snapshot-isolation")) != 0) {
        transactions_atomic_check(anomalies);
    }
    return judged ? NULL : "no transaction read a key that was written";
}
