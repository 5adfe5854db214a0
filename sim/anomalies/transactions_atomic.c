/* SPDX-License-Identifier: Apache-2.0 */
/* Finds transactions that read one write of another transaction and miss a
 * second one (Bailis et al. 2014, "Scalable Atomic Visibility"). */
#include "sim/anomalies/transactions.h"

/* What one transaction did to one key. */
typedef struct Access {
    uint32_t key;
    uint32_t wrote; /* its final version, or 0 */
    uint32_t read;  /* its last TxnRead, or 0 */
    uint32_t next;  /* the transaction's next Access, or 0 */
} Access;

typedef struct AccessList {
    uint32_t first, count;
} AccessList;

/* The evidence that one transaction committed before another. */
typedef struct Precedence {
    uint32_t read;    /* the later one's first read from the earlier, or 0 */
    uint32_t witness; /* a transaction whose reads show this order */
    bool monotonic;   /* it already follows from monotonic atomic view */
} Precedence;

typedef struct Atomic {
    Anomalies *anomalies;
    const Transactions *state;
    ItemTable *accesses; /* Access, by transaction and key */
    ItemTable *lists;    /* AccessList, numbered as the transactions */
    ItemTable *pairs;    /* Precedence, by earlier and later transaction */
} Atomic;

static Access *
access_of(Atomic *atomic, uint32_t op, uint32_t key)
{
    uint32_t number = item_table_get(atomic->accesses, op, key);
    Access *access = ITEM(atomic->accesses, Access, number);
    AccessList *list = ITEM(atomic->lists, AccessList, op);

    g_assert(op != 0 && key != 0);
    if (access->key == 0) {
        *access = (Access){.key = key, .next = list->first};
        *list = (AccessList){number, list->count + 1};
    }
    return access;
}

static void
note_order(Atomic *atomic, uint32_t earlier, uint32_t later, Precedence proof)
{
    uint32_t number = item_table_get(atomic->pairs, earlier, later);

    if (!ITEM(atomic->pairs, Precedence, number)->monotonic) {
        *ITEM(atomic->pairs, Precedence, number) = proof;
    }
}

/* The transaction of @seen read from the writer of @wrote. Judges @read, a read
 * of the same transaction from the key of @wrote. */
static void
judge_read(Atomic *atomic, const TxnRead *seen, const TxnRead *read,
           const TxnVersion *wrote)
{
    Anomalies *anomalies = atomic->anomalies;
    const TxnVersion *got = version_at(atomic->state, read->version);
    g_autofree char *first = NULL, *second = NULL, *proof = NULL;
    bool monotonic = read > seen;

    if (got->writer == read->op || got->writer == wrote->writer ||
        key_at(atomic->state, got->key)->unordered ||
        (wrote->place != 0 && wrote->place < got->place)) {
        return;
    }
    if (!atomic->state->lists && got->value != 0) {
        Precedence opposite =
            *ITEM(atomic->pairs, Precedence,
                  item_table_find(atomic->pairs, got->writer, wrote->writer));

        note_order(atomic, wrote->writer, got->writer,
                   (Precedence){0, read->op, monotonic});
        if (opposite.witness == 0) {
            return;
        }
        monotonic &= opposite.monotonic;
        proof = g_strdup_printf(
            " (the reads of T%u show that its writer T%u came before T%u)",
            opposite.witness, got->writer, wrote->writer);
    }
    first = transactions_read_text(anomalies, seen->version);
    second = transactions_read_text(anomalies, read->version);
    anomalies_report(
        anomalies, monotonic ? ANOMALY_OTV : ANOMALY_FRACTURED_READ,
        wrote->writer, read->op,
        "T%u saw T%u when it read %s, but missed its write of %s when it read "
        "%s%s",
        read->op, wrote->writer, first, anomalies_show(anomalies, wrote->value),
        second, proof ?: "");
}

/* Visits the keys that both @writer and the transaction of @seen use. Walks the
 * shorter list, because one transaction may write or read all keys. */
static void
compare(Atomic *atomic, uint32_t writer, const TxnRead *seen)
{
    const AccessList *lists = ITEM(atomic->lists, AccessList, 0);
    const Access *all = ITEM(atomic->accesses, Access, 0);
    const TxnRead *reads = ITEM(atomic->state->reads, TxnRead, 0);
    uint32_t shorter =
        lists[writer].count < lists[seen->op].count ? writer : seen->op;

    for (uint32_t i = lists[shorter].first;
         i != 0 && anomalies_work(atomic->anomalies, 1); i = all[i].next) {
        uint32_t number =
            all[item_table_find(atomic->accesses, writer, all[i].key)].wrote;
        const Access *own =
            &all[item_table_find(atomic->accesses, seen->op, all[i].key)];
        TxnVersion *wrote = version_at(atomic->state, number);

        if (number == 0) {
            continue;
        }
        wrote->update = wrote->update ?: own->wrote;
        for (uint32_t k = own->read;
             k != 0 && anomalies_work(atomic->anomalies, 1);
             k = reads[k].before) {
            judge_read(atomic, seen, &reads[k], wrote);
        }
    }
}

void
transactions_atomic_check(Anomalies *anomalies)
{
    const Transactions *state = anomalies->state;
    Atomic atomic = {.anomalies = anomalies, .state = state};

    anomalies->stage = "comparing reads and writes";
    atomic.accesses = anomalies_table(anomalies, sizeof(Access));
    atomic.lists = anomalies_table(anomalies, sizeof(AccessList));
    atomic.pairs = anomalies_table(anomalies, sizeof(Precedence));
    while (atomic.lists->count < anomalies->ops->count) {
        (void)item_table_add(atomic.lists);
    }
    for (uint32_t i = 1;
         i <= state->versions->count && anomalies_work(anomalies, 1); i++) {
        const TxnVersion *version = version_at(state, i);

        if (op_at(anomalies, version->writer)->committed &&
            !version->intermediate) {
            access_of(&atomic, version->writer, version->key)->wrote = i;
        }
    }
    for (uint32_t i = 1;
         i <= state->reads->count && anomalies_work(anomalies, 1); i++) {
        TxnRead *read = ITEM(state->reads, TxnRead, i);
        const TxnVersion *version = version_at(state, read->version);
        Access *access = access_of(&atomic, read->op, version->key);

        read->before = access->read;
        access->read = i;
        if (version->writer != 0 && version->writer != read->op) {
            note_order(&atomic, version->writer, read->op,
                       (Precedence){i, read->op, true});
        }
    }
    for (uint32_t i = 1, count = atomic.pairs->count; i <= count; i++) {
        const TxnRead *seen = ITEM(state->reads, TxnRead,
                                   ITEM(atomic.pairs, Precedence, i)->read);

        compare(&atomic, version_at(state, seen->version)->writer, seen);
    }
}
