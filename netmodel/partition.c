/* SPDX-License-Identifier: Apache-2.0 */
/* Each question asks every rule, because a table of all pairs would grow with
 * the square of the hosts. So the caller keeps the answer for each link that it
 * uses, until partition_version() changes. */
#include "netmodel/partition.h"

#include <glib.h>

typedef struct Rule {
    uint32_t id;
    PartitionKind kind;
    bool hold;
    bool in_force;
    uint16_t *group;        /* owned */
    uint16_t *back;         /* owned; swizzle */
    bool *shut;             /* owned; swizzle: which hosts are isolated now */
    const NodeId *machines; /* of the partition */
    unsigned members;       /* hosts in a group other than 0 */
    unsigned phase;         /* swizzle: steps so far */
    SimTime on_ns;
    SimTime off_ns;
    SimTime step_ns;
    SimTime next; /* when it changes next, or SIM_NEVER */
} Rule;

struct Partition {
    unsigned host_count;
    uint32_t last_id;
    uint64_t version;
    GPtrArray *rules; /* Rule, sorted by id */
    uint8_t *joined;  /* a flag for each host; NULL before partition_join() */
    NodeId *machines; /* by host, see partition_place(); 0: its own */
};

static void rule_advance(Partition *partition, Rule *rule);
static void swizzle_step(Partition *partition, Rule *rule);
static bool rule_blocks(const Rule *rule, NodeId from, NodeId to);
static bool blocks_any(const Partition *partition, const Rule *rule,
                       const uint8_t *hosts);
static bool are_joined(const Partition *partition, NodeId from, NodeId to);
static NodeId host_of(const uint16_t *order, unsigned host_count,
                      unsigned number);
static void rule_check(const Partition *partition, const Rule *rule);
static void rule_free(Rule *rule);

PartitionVerdict
partition_check(const Partition *partition, NodeId from, NodeId to)
{
    PartitionVerdict verdict = PARTITION_OPEN;

    g_assert(from <= partition->host_count && to <= partition->host_count);

    if (partition->rules->len == 0 || are_joined(partition, from, to)) {
        return PARTITION_OPEN;
    }
    for (guint i = 0; i < partition->rules->len; i++) {
        const Rule *rule = g_ptr_array_index(partition->rules, i);

        if (rule_blocks(rule, from, to)) {
            if (!rule->hold) {
                return PARTITION_CUT;
            }
            verdict = PARTITION_HELD;
        }
    }
    return verdict;
}

uint64_t
partition_version(const Partition *partition)
{
    return partition->version;
}

unsigned
partition_blame(const Partition *partition, NodeId from, NodeId to,
                uint32_t *ids, unsigned max)
{
    unsigned count = 0;

    if (are_joined(partition, from, to)) {
        return 0;
    }
    for (guint i = 0; i < partition->rules->len; i++) {
        const Rule *rule = g_ptr_array_index(partition->rules, i);

        if (rule_blocks(rule, from, to)) {
            if (count < max) {
                ids[count] = rule->id;
            }
            count++;
        }
    }
    return count;
}

uint32_t
partition_add(Partition *partition, const PartitionRule *given)
{
    size_t width = partition->host_count + 1;
    Rule *rule = g_new0(Rule, 1);

    rule->id = ++partition->last_id;
    rule->kind = given->kind;
    rule->hold = given->hold;
    rule->group = g_memdup2(given->group, width * sizeof(uint16_t));
    rule->group[0] = 0;
    rule->machines = partition->machines;
    rule->on_ns = given->on_ns;
    rule->off_ns = given->off_ns;
    rule->step_ns = given->step_ns;
    rule->in_force = true;
    rule->next = SIM_NEVER;
    for (size_t host = 1; host < width; host++) {
        rule->members += rule->group[host] != 0;
    }
    if (given->kind == PARTITION_SWIZZLE) {
        rule->back = g_memdup2(given->back, width * sizeof(uint16_t));
        rule->shut = g_new0(bool, width);
        rule->next = rule->members > 0 ? given->start : SIM_NEVER;
    }
    rule_check(partition, rule);
    g_ptr_array_add(partition->rules, rule);
    partition->version++;

    if (given->kind == PARTITION_SWIZZLE) {
        if (rule->next != SIM_NEVER) {
            rule_advance(partition, rule);
        }
    } else if (rule->off_ns != 0) {
        rule->next = given->start + rule->on_ns;
    }
    return rule->id;
}

bool
partition_remove(Partition *partition, uint32_t id)
{
    for (guint i = 0; i < partition->rules->len; i++) {
        Rule *rule = g_ptr_array_index(partition->rules, i);

        if (rule->id == id) {
            g_ptr_array_remove_index(partition->rules, i);
            partition->version++;
            return true;
        }
    }
    return false;
}

bool
partition_join(Partition *partition, const uint8_t *hosts)
{
    bool any = false;

    g_assert(partition->joined == NULL);
    for (guint i = 0; !any && i < partition->rules->len; i++) {
        any = blocks_any(partition, g_ptr_array_index(partition->rules, i),
                         hosts);
    }
    partition->joined = g_memdup2(hosts, partition->host_count + 1);
    partition->version++;
    return any;
}

SimTime
partition_next(const Partition *partition)
{
    SimTime next = SIM_NEVER;

    for (guint i = 0; i < partition->rules->len; i++) {
        const Rule *rule = g_ptr_array_index(partition->rules, i);

        next = MIN(next, rule->next);
    }
    return next;
}

bool
partition_advance(Partition *partition, SimTime now)
{
    bool any = false;

    for (guint i = 0; i < partition->rules->len; i++) {
        Rule *rule = g_ptr_array_index(partition->rules, i);

        while (rule->next <= now && rule->next != SIM_NEVER) {
            rule_advance(partition, rule);
            any = true;
        }
    }
    return any;
}

void
partition_bridge(uint16_t *group, const NodeId *hosts, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        group[hosts[i]] = i == 0 ? 0 : i <= count / 2 ? 1 : 2;
    }
}

/* The shuffle of Fisher and Yates, from the end. */
void
partition_shuffle(uint16_t *group, const NodeId *hosts, unsigned count,
                  Stream *stream)
{
    g_autofree NodeId *order = g_memdup2(hosts, count * sizeof *hosts);

    for (unsigned left = count; left > 1; left--) {
        unsigned chosen = (unsigned)stream_below(stream, left);
        NodeId host = order[chosen];

        order[chosen] = order[left - 1];
        order[left - 1] = host;
    }
    for (unsigned i = 0; i < count; i++) {
        group[order[i]] = (uint16_t)(i + 1);
    }
}

/* Makes the change that is due at rule->next. */
static void
rule_advance(Partition *partition, Rule *rule)
{
    partition->version++;
    if (rule->kind == PARTITION_SWIZZLE) {
        swizzle_step(partition, rule);
        return;
    }
    rule->next += rule->in_force ? rule->off_ns : rule->on_ns;
    rule->in_force = !rule->in_force;
}

/* Isolates the next host. When all are isolated, connects the next one
 * again. */
static void
swizzle_step(Partition *partition, Rule *rule)
{
    unsigned members = rule->members;
    bool shut = rule->phase < members;
    unsigned number = rule->phase % members + 1;

    rule->shut[host_of(shut ? rule->group : rule->back, partition->host_count,
                       number)] = shut;
    rule->phase++;
    rule->next =
        rule->phase == 2 * members ? SIM_NEVER : rule->next + rule->step_ns;
}

static bool
rule_blocks(const Rule *rule, NodeId from, NodeId to)
{
    unsigned a, b;

    from = rule->group[from] == 0 ? rule->machines[from] ?: from : from;
    to = rule->group[to] == 0 ? rule->machines[to] ?: to : to;
    a = rule->group[from];
    b = rule->group[to];
    if (from == to || !rule->in_force) {
        return false;
    }
    switch (rule->kind) {
    case PARTITION_GROUPS:
        return a != 0 && b != 0 && a != b;
    case PARTITION_ONE_WAY:
        return a == 1 && b == 2;
    case PARTITION_ISOLATE:
        return a != 0 || b != 0;
    case PARTITION_SWIZZLE:
        return rule->shut[from] || rule->shut[to];
    case PARTITION_RING: {
        /* @to hears a majority of the ring that begins half a majority before
         * it. */
        unsigned ring = rule->members, majority = ring / 2 + 1;

        return a != 0 && b != 0 &&
               (a + ring - b + majority / 2) % ring >= majority;
    }
    }
    g_assert_not_reached();
}

/* Returns true if the rule blocks the way between two of @hosts. One of them is
 * a member of the rule. */
static bool
blocks_any(const Partition *partition, const Rule *rule, const uint8_t *hosts)
{
    for (NodeId from = 1; from <= partition->host_count; from++) {
        if (!hosts[from] || rule->group[from] == 0) {
            continue;
        }
        for (NodeId to = 1; to <= partition->host_count; to++) {
            if (hosts[to] &&
                (rule_blocks(rule, from, to) || rule_blocks(rule, to, from))) {
                return true;
            }
        }
    }
    return false;
}

static bool
are_joined(const Partition *partition, NodeId from, NodeId to)
{
    return partition->joined != NULL && partition->joined[from] &&
           partition->joined[to];
}

static NodeId
host_of(const uint16_t *order, unsigned host_count, unsigned number)
{
    for (NodeId host = 1; host <= host_count; host++) {
        if (order[host] == number) {
            return host;
        }
    }
    g_assert_not_reached();
}

/* Checks that a ring or swizzle numbers its hosts 1, 2, ... without a gap, and
 * that both orders of a swizzle have the same hosts. */
static void
rule_check(const Partition *partition, const Rule *rule)
{
    if (rule->off_ns != 0) {
        g_assert(rule->on_ns != 0 && rule->kind != PARTITION_SWIZZLE);
    }
    if (rule->kind != PARTITION_RING && rule->kind != PARTITION_SWIZZLE) {
        return;
    }
    for (unsigned number = 1; number <= rule->members; number++) {
        NodeId host = host_of(rule->group, partition->host_count, number);

        if (rule->kind == PARTITION_SWIZZLE) {
            g_assert(rule->back[host] >= 1);
            host_of(rule->back, partition->host_count, number);
            g_assert(rule->step_ns >= 1);
        }
    }
}

static void
rule_free(Rule *rule)
{
    g_free(rule->group);
    g_free(rule->back);
    g_free(rule->shut);
    g_free(rule);
}

Partition *
partition_new(unsigned host_count)
{
    g_assert(host_count >= 1 && host_count <= NODE_ID_SIMULATED_MAX);

    Partition *partition = g_new0(Partition, 1);

    partition->host_count = host_count;
    partition->version = 1;
    partition->machines = g_new0(NodeId, host_count + 1);
    partition->rules =
        g_ptr_array_new_with_free_func((GDestroyNotify)rule_free);
    return partition;
}

void
partition_place(Partition *partition, NodeId guest, NodeId host)
{
    g_assert(partition->last_id == 0);
    g_assert(guest <= partition->host_count && host <= guest);
    partition->machines[guest] = host;
}

void
partition_free(Partition *partition)
{
    if (partition != NULL) {
        g_ptr_array_unref(partition->rules);
        g_free(partition->joined);
        g_free(partition->machines);
        g_free(partition);
    }
}
