/* SPDX-License-Identifier: Apache-2.0 */
/* A level forbids the anomalies of its own and of all weaker levels. */
#include "sim/anomalies/anomaly_kind.h"

#include <stdbool.h>
#include <string.h>

#define CYCLE(name, isolation)                                                 \
    {name, isolation, ORDER_NONE},                                             \
        {name "-process", isolation, ORDER_PROCESS},                           \
    {                                                                          \
        name "-realtime", isolation, ORDER_REALTIME                            \
    }

/* A level, or an anomaly with the least isolation and order that forbid it. */
typedef struct Row {
    const char *name;
    AnomalyIsolation isolation;
    AnomalyOrder order;
} Row;

static const Row kinds[ANOMALY_COUNT] = {
    CYCLE("G0", ISOLATION_UNCOMMITTED),
    CYCLE("G1c", ISOLATION_COMMITTED),
    CYCLE("G-single", ISOLATION_SNAPSHOT),
    CYCLE("G-nonadjacent", ISOLATION_SNAPSHOT),
    CYCLE("G2-item", ISOLATION_SERIAL),
    [ANOMALY_GARBAGE_READ] = {"garbage-read", ISOLATION_UNCOMMITTED, 0},
    [ANOMALY_DUPLICATE_ELEMENTS] = {"duplicate-elements", ISOLATION_UNCOMMITTED,
                                    0},
    [ANOMALY_G1A] = {"G1a", ISOLATION_COMMITTED, 0},
    [ANOMALY_G1B] = {"G1b", ISOLATION_COMMITTED, 0},
    [ANOMALY_FUTURE_READ] = {"future-read", ISOLATION_COMMITTED, 0},
    [ANOMALY_INCOMPATIBLE_ORDER] = {"incompatible-order", ISOLATION_COMMITTED,
                                    0},
    [ANOMALY_INTERNAL] = {"internal", ISOLATION_SNAPSHOT, 0},
    [ANOMALY_LOST_UPDATE] = {"lost-update", ISOLATION_SNAPSHOT, 0},
    [ANOMALY_OTV] = {"OTV", ISOLATION_SNAPSHOT, 0},
    [ANOMALY_FRACTURED_READ] = {"fractured-read", ISOLATION_SNAPSHOT, 0},
    [ANOMALY_WRONG_TOTAL] = {.name = "wrong-total"},
    [ANOMALY_NEGATIVE_VALUE] = {.name = "negative-value"},
    [ANOMALY_NIL_BALANCE] = {.name = "nil-balance"},
    [ANOMALY_UNEXPECTED_KEY] = {.name = "unexpected-key"},
    [ANOMALY_LOST] = {.name = "lost"},
    [ANOMALY_STALE] = {.name = "stale"},
    [ANOMALY_LONG_FORK] = {.name = "long-fork"},
    [ANOMALY_INCONSISTENT_OFFSETS] = {.name = "inconsistent-offsets"},
    [ANOMALY_DUPLICATE] = {.name = "duplicate"},
    [ANOMALY_LOST_WRITE] = {.name = "lost-write"},
    [ANOMALY_UNSEEN] = {.name = "unseen"},
    [ANOMALY_POLL_SKIP] = {.name = "poll-skip"},
    [ANOMALY_INT_POLL_SKIP] = {.name = "int-poll-skip"},
    [ANOMALY_NONMONOTONIC_POLL] = {.name = "nonmonotonic-poll"},
    [ANOMALY_INT_NONMONOTONIC_POLL] = {.name = "int-nonmonotonic-poll"},
    [ANOMALY_NONMONOTONIC_SEND] = {.name = "nonmonotonic-send"},
    [ANOMALY_INT_NONMONOTONIC_SEND] = {.name = "int-nonmonotonic-send"},
    [ANOMALY_PRECOMMITTED_READ] = {.name = "precommitted-read"},
};

#define FRACTURED                                                              \
    (ANOMALY_BIT(ANOMALY_OTV) | ANOMALY_BIT(ANOMALY_FRACTURED_READ))

/* No level comes after a stronger one. */
static const struct {
    Row row;
    uint64_t more; /* the kinds of a higher isolation that it forbids, too */
} levels[] = {
    {{"read-uncommitted", ISOLATION_UNCOMMITTED, ORDER_NONE}, 0},
    {{"read-committed", ISOLATION_COMMITTED, ORDER_NONE}, 0},
    {{"monotonic-atomic-view", ISOLATION_COMMITTED, ORDER_NONE},
     ANOMALY_BIT(ANOMALY_OTV)},
    {{"read-atomic", ISOLATION_COMMITTED, ORDER_NONE},
     FRACTURED | ANOMALY_BIT(ANOMALY_INTERNAL)},
    {{"snapshot-isolation", ISOLATION_SNAPSHOT, ORDER_NONE}, 0},
    {{"repeatable-read", ISOLATION_SERIAL, ORDER_NONE}, 0},
    {{"serializable", ISOLATION_SERIAL, ORDER_NONE}, 0},
    {{"strong-session-read-uncommitted", ISOLATION_UNCOMMITTED, ORDER_PROCESS},
     0},
    {{"strong-session-read-committed", ISOLATION_COMMITTED, ORDER_PROCESS}, 0},
    {{"strong-session-snapshot-isolation", ISOLATION_SNAPSHOT, ORDER_PROCESS},
     0},
    {{"strong-session-serializable", ISOLATION_SERIAL, ORDER_PROCESS}, 0},
    {{"strong-read-uncommitted", ISOLATION_UNCOMMITTED, ORDER_REALTIME}, 0},
    {{"strong-read-committed", ISOLATION_COMMITTED, ORDER_REALTIME}, 0},
    {{"strong-snapshot-isolation", ISOLATION_SNAPSHOT, ORDER_REALTIME}, 0},
    {{"strict-serializable", ISOLATION_SERIAL, ORDER_REALTIME}, 0},
};

/* Other names that Elle has for levels and anomalies. */
static const char *const aliases[][2] = {
    {"PL-1", "read-uncommitted"},
    {"PL-2", "read-committed"},
    {"PL-SI", "snapshot-isolation"},
    {"PL-2.99", "repeatable-read"},
    {"PL-3", "serializable"},
    {"conflict-serializable", "serializable"},
    {"PL-SS", "strict-serializable"},
    {"strong-serializable", "strict-serializable"},
    {"dirty-update", "G1a"},
};

/* Returns true if @given means @name. Without predicates, "-item" in the name
 * of a cycle makes no difference. */
static bool
is_name(const char *given, const char *name)
{
    g_autoptr(GString) left = g_string_new(given);
    g_autoptr(GString) right = g_string_new(name);

    for (unsigned i = 0; i < G_N_ELEMENTS(aliases); i++) {
        if (strcmp(given, aliases[i][0]) == 0) {
            g_string_assign(left, aliases[i][1]);
        }
    }
    g_string_replace(left, "-item", "", 1);
    g_string_replace(right, "-item", "", 1);
    return g_string_equal(left, right);
}

static bool
includes(const Row *strong, const Row *weak)
{
    return strong->isolation >= weak->isolation && strong->order >= weak->order;
}

/* Returns those of the kinds up to @last that @level forbids. */
static uint64_t
forbidden_by(const Row *level, unsigned last)
{
    uint64_t found = 0;

    for (unsigned kind = 0; kind <= last; kind++) {
        found |= includes(level, &kinds[kind]) ? ANOMALY_BIT(kind) : 0;
    }
    return found;
}

static uint64_t
forbidden_at(unsigned level)
{
    return forbidden_by(&levels[level].row, ANOMALY_FRACTURED_READ) |
           levels[level].more;
}

const char *
anomaly_kind_name(AnomalyKind kind)
{
    g_assert(kind < ANOMALY_COUNT);
    return kinds[kind].name;
}

unsigned
anomaly_kind_rank(AnomalyKind kind)
{
    unsigned order = kinds[kind].order;

    return (order * ISOLATION_COUNT + kinds[kind].isolation) * ANOMALY_COUNT +
           kind;
}

uint64_t
anomaly_kind_of_level(const char *name)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(levels); i++) {
        if (is_name(name, levels[i].row.name)) {
            return forbidden_at(i);
        }
    }
    return 0;
}

uint64_t
anomaly_kind_named(const char *name)
{
    if (strcmp(name, "G1") == 0) {
        return anomaly_kind_of_level("read-committed");
    }
    for (unsigned kind = 0; kind < ANOMALY_COUNT; kind++) {
        if (is_name(name, kinds[kind].name)) {
            return kind < ANOMALY_GARBAGE_READ
                       ? forbidden_by(&kinds[kind], kind)
                   : kind == ANOMALY_FRACTURED_READ ? FRACTURED
                                                    : ANOMALY_BIT(kind);
        }
    }
    return 0;
}

const char **
anomaly_kind_weakest(uint64_t found)
{
    const char **names = g_new0(const char *, G_N_ELEMENTS(levels) + 1);
    bool fails[G_N_ELEMENTS(levels)];
    unsigned count = 0;

    for (unsigned i = 0; i < G_N_ELEMENTS(levels); i++) {
        bool weakest = fails[i] = (forbidden_at(i) & found) != 0;

        for (unsigned k = 0; k < i; k++) {
            weakest &= !(fails[k] && (forbidden_at(k) & ~forbidden_at(i)) == 0);
        }
        if (weakest) {
            names[count++] = levels[i].row.name;
        }
    }
    return names;
}
