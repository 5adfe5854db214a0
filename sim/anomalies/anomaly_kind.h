/* SPDX-License-Identifier: Apache-2.0 */
/* The kinds of anomalies, with the names of Elle and Jepsen, and the levels of
 * consistency that forbid them (Adya 1999; Kingsbury and Alvaro 2020). */
#ifndef SEEDBED_ANOMALY_KIND_H
#define SEEDBED_ANOMALY_KIND_H

#include <glib.h>
#include <stdint.h>

/* A level of consistency is an isolation and an order. Without predicates,
 * repeatable read is the same as serializable. */
typedef enum AnomalyIsolation {
    ISOLATION_UNCOMMITTED,
    ISOLATION_COMMITTED,
    ISOLATION_SNAPSHOT,
    ISOLATION_SERIAL,
    ISOLATION_COUNT,
} AnomalyIsolation;

typedef enum AnomalyOrder {
    ORDER_NONE,
    ORDER_PROCESS,
    ORDER_REALTIME,
    ORDER_COUNT,
} AnomalyOrder;

/* Add an AnomalyOrder to the kind of a cycle for the form that needs it. */
typedef enum AnomalyKind {
    ANOMALY_G0 = 0,
    ANOMALY_G1C = ORDER_COUNT,
    ANOMALY_G_SINGLE = 2 * ORDER_COUNT,
    ANOMALY_G_NONADJACENT = 3 * ORDER_COUNT,
    ANOMALY_G2_ITEM = 4 * ORDER_COUNT,
    ANOMALY_GARBAGE_READ = 5 * ORDER_COUNT, /* the first that is no cycle */
    ANOMALY_DUPLICATE_ELEMENTS,
    ANOMALY_G1A,
    ANOMALY_G1B,
    ANOMALY_FUTURE_READ,
    ANOMALY_INCOMPATIBLE_ORDER,
    ANOMALY_INTERNAL,
    ANOMALY_LOST_UPDATE,
    ANOMALY_OTV,            /* observed transaction vanishes */
    ANOMALY_FRACTURED_READ, /* the last that has a level */
    ANOMALY_WRONG_TOTAL,
    ANOMALY_NEGATIVE_VALUE,
    ANOMALY_NIL_BALANCE,
    ANOMALY_UNEXPECTED_KEY,
    ANOMALY_LOST,
    ANOMALY_STALE,
    ANOMALY_LONG_FORK,
    ANOMALY_INCONSISTENT_OFFSETS,
    ANOMALY_DUPLICATE,
    ANOMALY_LOST_WRITE,
    ANOMALY_UNSEEN,
    ANOMALY_POLL_SKIP,
    ANOMALY_INT_POLL_SKIP,
    ANOMALY_NONMONOTONIC_POLL,
    ANOMALY_INT_NONMONOTONIC_POLL,
    ANOMALY_NONMONOTONIC_SEND,
    ANOMALY_INT_NONMONOTONIC_SEND,
    ANOMALY_PRECOMMITTED_READ,
    ANOMALY_COUNT,
} AnomalyKind;

/* A set of kinds has one bit for each. */
#define ANOMALY_BIT(kind) (UINT64_C(1) << (kind))

const char *anomaly_kind_name(AnomalyKind kind);
/* Returns a number that is different for each kind, and lower for the kinds of
 * weaker levels. */
unsigned anomaly_kind_rank(AnomalyKind kind);
/* Returns the kinds that the level @name forbids, or 0 if it is no level. */
uint64_t anomaly_kind_of_level(const char *name);
/* Returns the kinds that @name stands for, or 0. The name of a cycle includes
 * the cycles of weaker levels, because these can hide it. */
uint64_t anomaly_kind_named(const char *name);
/* Returns the names of the weakest levels that forbid one of @kinds, ended by
 * NULL. There are several if none is weaker than another. The caller frees the
 * array, but not the names. */
const char **anomaly_kind_weakest(uint64_t kinds);

#endif
