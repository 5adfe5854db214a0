/* SPDX-License-Identifier: Apache-2.0 */
/* Configurations in a table by the sorts of both hosts. If nodes forward
 * packets, those of the links on the way are chained. */
#include "sim/engine/ways.h"

#include "netmodel/regions.h"
#include "netmodel/topology.h"
#include "sim/engine/resolve.h"
#include "sim/util/streams.h"
#include "sim/scenario/scenario_networks.h"

typedef struct Table {
    uint16_t *sorts;             /* by host, from 0 on */
    unsigned sort_count;         /* each has at least one host */
    const NetemConfig **configs; /* by sort and sort */
} Table;

struct Ways {
    const Scenario *scenario;
    Topology *topology;
    unsigned host_count;
    uint64_t seed;
    GHashTable *configs; /* the only copy of each configuration */
    Table healthy;       /* without faults */
    Table now;
    NodeId *machines;  /* by host: scenario_machine() */
    NetemConfig local; /* between two hosts of one machine */
    /* The state of ways_route(); NULL before its first call. */
    Topology *routes;
    const Partition *partition;
    uint8_t *off;
    const uint8_t *core;
};

/* Cells on several threads may add the configuration of a longer way. */
static GMutex configs_lock;

static const NetemConfig *chained(const Ways *ways, NodeId from, NodeId to);
static void add_regions(Ways *ways);
static void select_rule(const Ways *ways, unsigned index, NodeId leader,
                        uint8_t *from, uint8_t *to);
static void merge(Ways *ways, const uint8_t *from, const uint8_t *to,
                  bool both_ways, const uint8_t *core,
                  const NetemConfig *netem);
static void change(Ways *ways, unsigned from, unsigned to,
                   const NetemConfig *netem, SimTime distance);
static void split(Ways *ways, const uint8_t *flags);
static Table divided(const Ways *ways, const Table *old, const uint8_t *flags);
static NodeId *examples(const Ways *ways);
static const NetemConfig **field(const Table *table, unsigned from,
                                 unsigned to);
static const NetemConfig *share(const Ways *ways, const NetemConfig *config);
static guint hash(gconstpointer config);
static gboolean equal(gconstpointer a, gconstpointer b);
static SimTime delay_min(const NetemConfig *config);
static RegionId host_region(const Scenario *scenario, NodeId id);
static void table_clear(Table *table);

const NetemConfig *
ways_between(const Ways *ways, NodeId from, NodeId to)
{
    NodeId here = ways->machines[from], there = ways->machines[to];
    unsigned hops = topology_hops(ways->topology, here, there);
    const Table *now = &ways->now;

    if (here == there && from != to) {
        return &ways->local;
    }
    if (hops == TOPOLOGY_FAR) {
        return NULL;
    }
    return hops > 1 || ways->routes != NULL
               ? chained(ways, from, to)
               : *field(now, now->sorts[from], now->sorts[to]);
}

static bool
in_core(const Ways *ways, NodeId from, NodeId to)
{
    return ways->core != NULL && ways->core[from] && ways->core[to];
}

static const NetemConfig *
chained(const Ways *ways, NodeId from, NodeId to)
{
    const Table *table = in_core(ways, from, to) ? &ways->healthy : &ways->now;
    const uint16_t *sorts = table->sorts;
    NodeId at = ways_before(ways, from, to, to, false);
    NetemConfig way = **field(table, sorts[at], sorts[to]);

    for (NodeId before; at != from; at = before) {
        before = ways_before(ways, from, to, at, false);
        netem_chain(&way, *field(table, sorts[before], sorts[at]));
    }
    /* A node without a region is no shortcut between two regions. */
    way.distance =
        MAX(way.distance, (*field(table, sorts[from], sorts[to]))->distance);
    return share(ways, &way);
}

NodeId
ways_before(const Ways *ways, NodeId from, NodeId to, NodeId at, bool usual)
{
    NodeId here = ways->machines[from];

    usual =
        usual || ways->routes == NULL || in_core(ways, from, to) ||
        topology_hops(ways->routes, here, ways->machines[to]) == TOPOLOGY_FAR;
    at = topology_before(usual ? ways->topology : ways->routes, here,
                         ways->machines[at]);
    return at == here ? from : at;
}

PartitionVerdict
ways_check(const Ways *ways, NodeId from, NodeId to)
{
    PartitionVerdict worst = PARTITION_OPEN;

    if (ways->routes == NULL || in_core(ways, from, to)) {
        return worst;
    }
    for (NodeId at = to, before; at != from; at = before) {
        before = ways_before(ways, from, to, at, false);
        if (before != from && ways->off[before]) {
            return PARTITION_CUT;
        }
        worst = MAX(worst, partition_check(ways->partition, before, at));
    }
    return worst;
}

bool
ways_multi_hop(const Ways *ways)
{
    return topology_multi_hop(ways->topology);
}

static bool
link_works(const void *user, NodeId from, NodeId to)
{
    const Ways *ways = user;

    return !ways->off[from] &&
           partition_check(ways->partition, from, to) != PARTITION_CUT;
}

void
ways_route(Ways *ways, const Partition *partition, uint8_t *off,
           const uint8_t *core)
{
    g_assert(ways_multi_hop(ways));
    if (ways->routes == NULL) {
        ways->routes = topology_parse(ways->scenario->topology,
                                      ways->scenario->node_count, NULL);
    }
    g_free(ways->off);
    ways->off = off;
    ways->partition = partition;
    ways->core = core;
    topology_route(ways->routes, link_works, ways);
}

void
ways_heal(Ways *ways)
{
    table_clear(&ways->now);
    ways->now = divided(ways, &ways->healthy, NULL);
}

void
ways_change(Ways *ways, const uint8_t *nodes, const uint8_t *peers,
            const uint8_t *core, const NetemConfig *netem)
{
    merge(ways, nodes, peers, true, core, netem);
}

SimTime
ways_delay_min(const Ways *ways)
{
    const Table *now = &ways->now;
    g_autofree unsigned *sizes = g_new0(unsigned, now->sort_count);
    SimTime min = SIM_NEVER;

    for (NodeId id = 1; id <= ways->host_count; id++) {
        sizes[now->sorts[id]]++;
        min = ways->machines[id] != id ? 0 : min;
    }
    for (unsigned from = 0; from < now->sort_count; from++) {
        for (unsigned to = 0; to < now->sort_count; to++) {
            const NetemConfig *config = *field(now, from, to);

            if (from != to || sizes[from] > 1) {
                min = MIN(min, config->distance + delay_min(config));
            }
        }
    }
    return min;
}

Ways *
ways_new(const Scenario *scenario, uint64_t seed, unsigned host_count)
{
    Ways *ways = g_new0(Ways, 1);

    ways->scenario = scenario;
    ways->host_count = host_count;
    ways->topology =
        topology_parse(scenario->topology != NULL ? scenario->topology : "",
                       scenario->node_count, NULL);
    g_assert(ways->topology != NULL); /* scenario_load() has checked it */
    ways->configs = g_hash_table_new_full(hash, equal, g_free, NULL);
    ways->local = netem_none();
    ways->machines = g_new0(NodeId, host_count + 1);
    for (NodeId id = 1; id <= host_count; id++) {
        ways->machines[id] =
            scenario_networks_owner(scenario, scenario_machine(scenario, id));
    }
    ways->seed = seed;
    ways_lead(ways, 0);
    return ways;
}

void
ways_free(Ways *ways)
{
    table_clear(&ways->healthy);
    table_clear(&ways->now);
    g_hash_table_destroy(ways->configs);
    topology_free(ways->topology);
    topology_free(ways->routes);
    g_free(ways->off);
    g_free(ways->machines);
    g_free(ways);
}

void
ways_lead(Ways *ways, NodeId leader)
{
    table_clear(&ways->healthy);
    table_clear(&ways->now);
    ways->now.sorts = g_new0(uint16_t, ways->host_count + 1);
    ways->now.sort_count = 1;
    ways->now.configs = g_new(const NetemConfig *, 1);
    ways->now.configs[0] = share(ways, &ways->scenario->links);
    add_regions(ways);
    for (unsigned i = 0; i < ways->scenario->rule_count; i++) {
        uint8_t from[NODE_ID_SIMULATED_MAX + 1] = {0};
        uint8_t to[NODE_ID_SIMULATED_MAX + 1] = {0};

        select_rule(ways, i, leader, from, to);
        merge(ways, from, to, false, NULL, &ways->scenario->rules[i].netem);
    }
    ways->healthy = divided(ways, &ways->now, NULL);
}

/* Adds half of the round-trip time between the regions of both hosts. */
static void
add_regions(Ways *ways)
{
    g_autofree uint8_t *regions = g_new0(uint8_t, ways->host_count + 1);
    g_autofree NodeId *hosts = NULL;

    g_assert(regions_count() < UINT8_MAX);
    for (NodeId id = 1; id <= ways->host_count; id++) {
        /* 0: no region, so it is near all hosts */
        regions[id] = (uint8_t)(host_region(ways->scenario, id) + 1);
    }
    split(ways, regions);
    hosts = examples(ways);
    for (unsigned from = 0; from < ways->now.sort_count; from++) {
        for (unsigned to = 0; to < ways->now.sort_count; to++) {
            unsigned a = regions[hosts[from]], b = regions[hosts[to]];

            if (a != 0 && b != 0) {
                change(ways, from, to, NULL, regions_rtt(a - 1, b - 1) / 2);
            }
        }
    }
}

/* Returns the region of a host, or REGIONS_NONE if it is near all hosts. */
static RegionId
host_region(const Scenario *scenario, NodeId id)
{
    const char *name = scenario_region(scenario, id);

    return name != NULL ? regions_find(name) : REGIONS_NONE;
}

static void
select_rule(const Ways *ways, unsigned index, NodeId leader, uint8_t *from,
            uint8_t *to)
{
    const LinkRule *rule = &ways->scenario->rules[index];
    ResolveView view = {.scenario = ways->scenario,
                        .host_count = ways->host_count,
                        .leader = leader};
    Stream stream = streams_make(ways->seed, "network.rules", index, 0);

    resolve_sides(rule->from, rule->to, &view, &stream, from, to);
    resolve_guests(&view, from);
    resolve_guests(&view, to);
}

bool
ways_rule_selects(const Ways *ways, unsigned index)
{
    for (NodeId leader = 1; leader <= ways->scenario->cluster_count; leader++) {
        uint8_t from[NODE_ID_SIMULATED_MAX + 1] = {0};
        uint8_t to[NODE_ID_SIMULATED_MAX + 1] = {0};

        select_rule(ways, index, leader, from, to);
        for (NodeId a = 1; a <= ways->host_count; a++) {
            for (NodeId b = 1; from[a] && b <= ways->host_count; b++) {
                if (to[b] && topology_hops(ways->topology, ways->machines[a],
                                           ways->machines[b]) == 1) {
                    return true;
                }
            }
        }
    }
    return false;
}

/* Applies @netem to the links from @from to @to. */
static void
merge(Ways *ways, const uint8_t *from, const uint8_t *to, bool both_ways,
      const uint8_t *core, const NetemConfig *netem)
{
    g_autofree NodeId *hosts = NULL;

    split(ways, from);
    split(ways, to);
    if (core != NULL) {
        split(ways, core);
    }
    hosts = examples(ways);
    for (unsigned i = 0; i < ways->now.sort_count; i++) {
        for (unsigned j = 0; j < ways->now.sort_count; j++) {
            NodeId a = hosts[i], b = hosts[j];
            bool hit = (from[a] && to[b]) || (both_ways && to[a] && from[b]);

            if (hit && !(core != NULL && core[a] && core[b])) {
                change(ways, i, j, netem, 0);
            }
        }
    }
}

/* Applies @distance and @netem, which may be NULL, to the links between hosts
 * of two sorts. */
static void
change(Ways *ways, unsigned from, unsigned to, const NetemConfig *netem,
       SimTime distance)
{
    const NetemConfig **place = field(&ways->now, from, to);
    NetemConfig config = **place;

    config.distance += distance;
    if (netem != NULL) {
        netem_merge(&config, netem);
    }
    *place = share(ways, &config);
}

static void
split(Ways *ways, const uint8_t *flags)
{
    Table old = ways->now;

    ways->now = divided(ways, &old, flags);
    table_clear(&old);
}

/* Returns a table in which each sort of @old is divided by the flags of its
 * hosts. If @flags is NULL, it is a copy. */
static Table
divided(const Ways *ways, const Table *old, const uint8_t *flags)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    g_autoptr(GArray) origins = g_array_new(FALSE, FALSE, sizeof(unsigned));
    Table new = {.sorts = g_new0(uint16_t, ways->host_count + 1)};

    for (NodeId id = 1; id <= ways->host_count; id++) {
        unsigned origin = old->sorts[id];
        gpointer key =
            GUINT_TO_POINTER(origin << 8 | (flags != NULL ? flags[id] : 0u));
        gpointer sort;

        if (!g_hash_table_lookup_extended(seen, key, NULL, &sort)) {
            sort = GUINT_TO_POINTER(origins->len);
            g_hash_table_insert(seen, key, sort);
            g_array_append_val(origins, origin);
        }
        new.sorts[id] = (uint16_t)GPOINTER_TO_UINT(sort);
    }
    new.sort_count = origins->len;
    new.configs =
        g_new0(const NetemConfig *, (size_t)origins->len * origins->len);
    for (unsigned from = 0; from < origins->len; from++) {
        for (unsigned to = 0; to < origins->len; to++) {
            *field(&new, from, to) =
                *field(old, g_array_index(origins, unsigned, from),
                       g_array_index(origins, unsigned, to));
        }
    }
    return new;
}

/* Returns one host of each sort. The caller frees the list. */
static NodeId *
examples(const Ways *ways)
{
    NodeId *hosts = g_new0(NodeId, ways->now.sort_count);

    for (NodeId id = 1; id <= ways->host_count; id++) {
        hosts[ways->now.sorts[id]] = id;
    }
    return hosts;
}

static const NetemConfig **
field(const Table *table, unsigned from, unsigned to)
{
    return &table->configs[(size_t)from * table->sort_count + to];
}

/* Returns the only copy of @config. */
static const NetemConfig *
share(const Ways *ways, const NetemConfig *config)
{
    NetemConfig *copy;

    g_mutex_lock(&configs_lock);
    copy = g_hash_table_lookup(ways->configs, config);
    if (copy == NULL) {
        copy = g_memdup2(config, sizeof(*config));
        g_hash_table_add(ways->configs, copy);
    }
    g_mutex_unlock(&configs_lock);
    return copy;
}

static guint
hash(gconstpointer data)
{
    const NetemConfig *config = data;

    return (guint)(config->delay + 3 * config->jitter + 5 * config->rate +
                   config->distance + config->loss.chance + config->words);
}

static gboolean
equal(gconstpointer a, gconstpointer b)
{
    return netem_equal(a, b);
}

/* Returns the least delay of a packet. Only uniform and constant delays have a
 * useful minimum, and a reordered packet has no delay. */
static SimTime
delay_min(const NetemConfig *config)
{
    if (config->reorder > 0 || config->distribution->values != NULL ||
        config->delay <= config->jitter) {
        return 0;
    }
    return config->delay - config->jitter;
}

static void
table_clear(Table *table)
{
    g_free(table->sorts);
    g_free(table->configs);
}
