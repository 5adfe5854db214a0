/* SPDX-License-Identifier: Apache-2.0 */
/* Transactions on lists and on registers (Kingsbury and Alvaro 2020, "Elle").
 * No value is written to a key twice, so a value names its writer. A read of a
 * list also shows the order of all appends so far. Of registers, only a part of
 * that order can be inferred. */
#ifndef SEEDBED_TRANSACTIONS_H
#define SEEDBED_TRANSACTIONS_H

#include "sim/anomalies/anomalies_private.h"

/* The state of a key after a write. Other versions are given by their numbers,
 * and 0 is none. */
typedef struct TxnVersion {
    uint64_t value; /* 0: the state of the key at the start */
    uint32_t key;
    uint32_t writer; /* 0: none */
    uint32_t reader; /* the first transaction that saw it, or 0 */
    uint32_t stamp;  /* the last TxnRead that saw it */
    uint32_t before; /* the writer's previous version of this key */
    uint32_t update; /* a later version whose writer read from `writer` */
    /* Lists: the next version. Registers: one that a process met later. */
    uint32_t next;
    uint32_t place;    /* lists: its position, from 1; 0: not known */
    uint32_t sibling;  /* the next version of TxnKey.unplaced */
    bool intermediate; /* its writer wrote this key again */
} TxnVersion;

typedef struct TxnKey {
    uint64_t name;
    uint32_t initial;
    bool unordered; /* its reads contradict each other */
    /* What the transaction `op` has done to this key so far. */
    uint32_t op;
    uint32_t read, read_length; /* its last read */
    uint32_t wrote, appended;   /* its last write; writes since that read */
    /* Versions that come after `last`, in an unknown order. */
    uint32_t last, unplaced;
    uint32_t last_ok; /* the last one up to `last` whose writer is ok */
    uint32_t hub;     /* leads to their writers */
    uint32_t insider; /* the first of them whose writer read `last` */
} TxnKey;

typedef struct TxnRead {
    uint32_t op, version;
    uint32_t own;    /* the last version of this key that `op` wrote */
    uint32_t before; /* the previous read of this key by `op`, or 0 */
} TxnRead;

typedef struct Transactions {
    bool lists;
    ItemTable *keys;     /* TxnKey, by name */
    ItemTable *versions; /* TxnVersion, by key and value */
    ItemTable *reads;    /* TxnRead */
    ItemTable *list;     /* uint32_t: the versions of the read at hand */
    /* Registers: these have the number of a version. */
    ItemTable *latest; /* by session and key: the last one that it met */
    ItemTable *moves;  /* by session and version: the next one that it met */
} Transactions;

static inline TxnVersion *
version_at(const Transactions *state, uint32_t version)
{
    return ITEM(state->versions, TxnVersion, version);
}

static inline TxnKey *
key_at(const Transactions *state, uint32_t key)
{
    return ITEM(state->keys, TxnKey, key);
}

/* Returns "[..., 5] from key 2" or "5 from key 2" for a read of @version. The
 * caller frees it. */
char *transactions_read_text(Anomalies *anomalies, uint32_t version);
/* Reports fractured reads, and completes TxnVersion.update and TxnRead.before.
 * Call it once, when AnomalyOp.committed is final. */
void transactions_atomic_check(Anomalies *anomalies);
/* AnomalyModel.finish of both models. */
const char *transactions_edges_finish(Anomalies *anomalies, bool whole);

#endif
