/* SPDX-License-Identifier: Apache-2.0 */
/* Configurations in a table by the sorts of both hosts. If nodes forward
 * packets, there is one for each number of links on the way. */
#include "sim/engine/ways.h"

#include "netmodel/regions.h"
#include "netmodel/topology.h"
#include "sim/engine/resolve.h"
#include "sim/util/streams.h"
#include "sim/scenario/scenario_networks.h"

typedef struct Table {
    uint16_t *sorts;             /* by host, from 0 on */
    unsigned sort_count;         /* each has at least one host */
    const NetemConfig **configs; /* by hops - 1, sort and sort */
} Table;

struct Ways {
    const Scenario *scenario;
    Topology *topology;
    unsigned host_count;
    unsigned hops_max;   /* links on the longest way; at least 1 */
    GHashTable *configs; /* the only copy of each configuration */
    Table healthy;       /* without faults */
    Table now;
    NodeId *machines;  /* by host: scenario_machine() */
    NetemConfig local; /* between two hosts of one machine */
};

static void add_hops(Ways *ways);
static void add_regions(Ways *ways);
static void add_rules(Ways *ways, uint64_t seed);
static void merge(Ways *ways, const uint8_t *from, const uint8_t *to,
                  bool both_ways, const uint8_t *core,
                  const NetemConfig *netem);
static void change(Ways *ways, unsigned from, unsigned to,
                   const NetemConfig *netem, SimTime delay);
static void split(Ways *ways, const uint8_t *flags);
static Table divided(const Ways *ways, const Table *old, const uint8_t *flags);
static NodeId *examples(const Ways *ways);
static const NetemConfig **field(const Ways *ways, const Table *table,
                                 unsigned hops, unsigned from, unsigned to);
static const NetemConfig *share(Ways *ways, const NetemConfig *config);
static guint hash(gconstpointer config);
static gboolean equal(gconstpointer a, gconstpointer b);
static SimTime delay_min(const NetemConfig *config);
static RegionId host_region(const Scenario *scenario, NodeId id);
static void add_hop(NetemConfig *config, const NetemConfig *link);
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
    return hops == TOPOLOGY_FAR ? NULL
                                : *field(ways, now, MAX(hops, 1),
                                         now->sorts[from], now->sorts[to]);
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
            for (unsigned hops = 1; hops <= ways->hops_max; hops++) {
                if (from != to || sizes[from] > 1) {
                    min =
                        MIN(min, delay_min(*field(ways, now, hops, from, to)));
                }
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
    add_hops(ways);
    add_regions(ways);
    add_rules(ways, seed);
    ways->healthy = divided(ways, &ways->now, NULL);
    return ways;
}

void
ways_free(Ways *ways)
{
    table_clear(&ways->healthy);
    table_clear(&ways->now);
    g_hash_table_destroy(ways->configs);
    topology_free(ways->topology);
    g_free(ways->machines);
    g_free(ways);
}

/* Computes the configuration for each number of links. There is only one sort
 * of hosts yet. */
static void
add_hops(Ways *ways)
{
    const Scenario *scenario = ways->scenario;
    NetemConfig config = scenario->links;

    ways->hops_max = 1;
    for (NodeId from = 1;
         topology_multi_hop(ways->topology) && from <= scenario->node_count;
         from++) {
        for (NodeId to = 1; to <= scenario->node_count; to++) {
            unsigned hops = topology_hops(ways->topology, from, to);

            if (hops != TOPOLOGY_FAR) {
                ways->hops_max = MAX(ways->hops_max, hops);
            }
        }
    }
    ways->now.sorts = g_new0(uint16_t, ways->host_count + 1);
    ways->now.sort_count = 1;
    ways->now.configs = g_new(const NetemConfig *, ways->hops_max);
    for (unsigned hops = 1; hops <= ways->hops_max; hops++) {
        if (hops > 1) {
            add_hop(&config, &scenario->links);
        }
        *field(ways, &ways->now, hops, 0, 0) = share(ways, &config);
    }
}

/* Adds one more link to the way. Delays add up, and each link may lose the
 * packet. For independent jitters, the variances should be added; adding the
 * jitters is simpler and gives a wider spread. Bursts are those of a single
 * link. */
static void
add_hop(NetemConfig *config, const NetemConfig *link)
{
    uint64_t kept = CHANCE_ONE - (uint64_t)config->loss.chance;

    config->delay += link->delay;
    config->jitter += link->jitter;
    kept = kept * (CHANCE_ONE - (uint64_t)link->loss.chance) / CHANCE_ONE;
    config->loss.chance = (Chance)(CHANCE_ONE - kept);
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
add_rules(Ways *ways, uint64_t seed)
{
    const Scenario *scenario = ways->scenario;
    ResolveView view = {.scenario = scenario, .host_count = ways->host_count};

    for (unsigned i = 0; i < scenario->rule_count; i++) {
        Stream stream = streams_make(seed, "network.rules", i, 0);
        g_autofree uint8_t *from = g_new0(uint8_t, ways->host_count + 1);
        g_autofree uint8_t *to = g_new0(uint8_t, ways->host_count + 1);

        resolve_selector(scenario->rules[i].from, &view, &stream, from);
        resolve_selector(scenario->rules[i].to, &view, &stream, to);
        resolve_guests(&view, from);
        resolve_guests(&view, to);
        merge(ways, from, to, false, NULL, &scenario->rules[i].netem);
    }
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

/* Applies @delay and @netem, which may be NULL, to the links between hosts of
 * two sorts. */
static void
change(Ways *ways, unsigned from, unsigned to, const NetemConfig *netem,
       SimTime delay)
{
    for (unsigned hops = 1; hops <= ways->hops_max; hops++) {
        const NetemConfig **place = field(ways, &ways->now, hops, from, to);
        NetemConfig config = **place;

        config.delay += delay;
        if (netem != NULL) {
            netem_merge(&config, netem);
        }
        *place = share(ways, &config);
    }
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
    new.configs = g_new0(const NetemConfig *,
                         (size_t)ways->hops_max * origins->len * origins->len);
    for (unsigned hops = 1; hops <= ways->hops_max; hops++) {
        for (unsigned from = 0; from < origins->len; from++) {
            for (unsigned to = 0; to < origins->len; to++) {
                *field(ways, &new, hops, from, to) = *field(
                    ways, old, hops, g_array_index(origins, unsigned, from),
                    g_array_index(origins, unsigned, to));
            }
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
field(const Ways *ways, const Table *table, unsigned hops, unsigned from,
      unsigned to)
{
    size_t count = table->sort_count;

    g_assert(hops >= 1 && hops <= ways->hops_max);
    return &table->configs[((hops - 1) * count + from) * count + to];
}

/* Returns the only copy of @config. */
static const NetemConfig *
share(Ways *ways, const NetemConfig *config)
{
    NetemConfig *copy = g_hash_table_lookup(ways->configs, config);

    if (copy == NULL) {
        copy = g_memdup2(config, sizeof(*config));
        g_hash_table_add(ways->configs, copy);
    }
    return copy;
}

static guint
hash(gconstpointer data)
{
    const NetemConfig *config = data;

    return (guint)(config->delay + 3 * config->jitter + 5 * config->rate +
                   config->loss.chance + config->words);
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
