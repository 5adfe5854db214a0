/* SPDX-License-Identifier: Apache-2.0 */
/* Links are a matrix of bits. The ways over several links are found once, when
 * the scenario is read, by a breadth-first search from every node. */
#include "netmodel/topology.h"

#include <string.h>

/* Ways are a table of all pairs, which each fault fills anew. */
#define MULTI_HOP_NODES_MAX 1024u

typedef enum Shape {
    SHAPE_MESH,
    SHAPE_RING,
    SHAPE_LINE,
    SHAPE_STAR,
    SHAPE_EDGES,
} Shape;

struct Topology {
    Shape shape;
    bool multi_hop;
    unsigned node_count;
    unsigned center;  /* of a star */
    uint8_t *links;   /* bits; row: from, column: to; NULL: a mesh */
    uint16_t *hops;   /* row: from, column: to; NULL: at most one link */
    uint16_t *before; /* as `hops`, for topology_before() */
};

static bool parse_words(Topology *topology, char **words, GError **error);
static bool parse_edge(Topology *topology, const char *word, GError **error);
static bool parse_id(const char **at, unsigned node_count, NodeId *id);
static void link_all(Topology *topology);
static void link_both(Topology *topology, NodeId a, NodeId b);
static void link_one(Topology *topology, NodeId from, NodeId to);
static bool has_link(const Topology *topology, NodeId from, NodeId to);
static void find_ways_from(Topology *topology, NodeId from,
                           const GArray *neighbours, const guint *starts,
                           NodeId *queue);

GQuark
topology_error_quark(void)
{
    return g_quark_from_static_string("topology");
}

bool
topology_linked(const Topology *topology, NodeId from, NodeId to)
{
    return from == to || from > topology->node_count ||
           to > topology->node_count || has_link(topology, from, to);
}

unsigned
topology_hops(const Topology *topology, NodeId from, NodeId to)
{
    if (from == to) {
        return 0;
    }
    if (topology->hops == NULL || MAX(from, to) > topology->node_count) {
        return topology_linked(topology, from, to) ? 1 : TOPOLOGY_FAR;
    }
    return topology->hops[(size_t)from * (topology->node_count + 1) + to];
}

NodeId
topology_before(const Topology *topology, NodeId from, NodeId to)
{
    unsigned hops = topology_hops(topology, from, to);

    g_assert(hops != TOPOLOGY_FAR);
    return hops <= 1
               ? from
               : topology
                     ->before[(size_t)from * (topology->node_count + 1) + to];
}

bool
topology_multi_hop(const Topology *topology)
{
    return topology->hops != NULL;
}

Topology *
topology_parse(const char *text, unsigned node_count, GError **error)
{
    g_assert(node_count >= 1 && node_count <= NODE_ID_SIMULATED_MAX);

    g_autoptr(Topology) topology = g_new0(Topology, 1);
    g_auto(GStrv) words = g_strsplit_set(text, " \t\r\n,\"", -1);

    topology->node_count = node_count;
    if (!parse_words(topology, words, error)) {
        return NULL;
    }
    if (topology->multi_hop && node_count > MULTI_HOP_NODES_MAX) {
        g_set_error(error, TOPOLOGY_ERROR, 0,
                    "found multi-hop for %u nodes, expected at most %u",
                    node_count, MULTI_HOP_NODES_MAX);
        return NULL;
    }
    link_all(topology);
    if (topology->multi_hop && topology->links != NULL) {
        topology_route(topology, NULL, NULL);
    }
    return g_steal_pointer(&topology);
}

/* Reads "[multi-hop] [mesh | ring | line | star [N] | [edges] EDGE...]". */
static bool
parse_words(Topology *topology, char **words, GError **error)
{
    static const struct {
        const char *name;
        Shape shape;
    } shapes[] = {{"mesh", SHAPE_MESH},
                  {"ring", SHAPE_RING},
                  {"line", SHAPE_LINE},
                  {"star", SHAPE_STAR},
                  {"edges", SHAPE_EDGES}};
    const char *shape = NULL;

    for (unsigned i = 0; words[i] != NULL; i++) {
        const char *word = words[i], *end = word;
        unsigned known = 0;

        if (*word == '\0') {
            continue;
        }
        if (shape == NULL && !topology->multi_hop &&
            strcmp(word, "multi-hop") == 0) {
            topology->multi_hop = true;
            continue;
        }
        while (known < G_N_ELEMENTS(shapes) &&
               strcmp(word, shapes[known].name) != 0) {
            known++;
        }
        if (shape == NULL && known < G_N_ELEMENTS(shapes)) {
            topology->shape = shapes[known].shape;
            topology->center = topology->shape == SHAPE_STAR ? 1 : 0;
            shape = word;
            continue;
        }
        if (shape != NULL && strcmp(shape, "star") == 0 &&
            parse_id(&end, topology->node_count, &topology->center) &&
            *end == '\0') {
            shape = "star with its center";
            continue;
        }
        if (shape != NULL && topology->shape != SHAPE_EDGES) {
            g_autofree char *found = g_utf8_make_valid(word, -1);

            g_set_error(error, TOPOLOGY_ERROR, 0,
                        "found '%s' after %s, expected %s", found, shape,
                        strcmp(shape, "star") == 0 ? "a node as its center"
                                                   : "nothing");
            return false;
        }
        if (!parse_edge(topology, word, error)) {
            return false;
        }
        shape = "edges";
    }
    if (topology->shape == SHAPE_EDGES && topology->links == NULL) {
        g_set_error_literal(error, TOPOLOGY_ERROR, 0,
                            "found no edge after edges, expected one such as "
                            "1-2 or 1>2");
        return false;
    }
    return true;
}

/* Reads one link: "1-2" or "1>2". */
static bool
parse_edge(Topology *topology, const char *word, GError **error)
{
    const char *at = word;
    NodeId a, b;

    if (parse_id(&at, topology->node_count, &a) && (*at == '-' || *at == '>')) {
        bool both = *at == '-';

        at++;
        if (parse_id(&at, topology->node_count, &b) && *at == '\0' && a != b) {
            topology->shape = SHAPE_EDGES;
            link_one(topology, a, b);
            if (both) {
                link_one(topology, b, a);
            }
            return true;
        }
    }
    g_autofree char *found = g_utf8_make_valid(word, -1);

    g_set_error(error, TOPOLOGY_ERROR, 0,
                "found '%s', expected mesh, ring, line, star or an edge such "
                "as 1-2 or 1>2 between two of the nodes 1..%u",
                found, topology->node_count);
    return false;
}

static bool
parse_id(const char **at, unsigned node_count, NodeId *id)
{
    unsigned number = 0;

    while (g_ascii_isdigit(**at) && number <= node_count) {
        number = number * 10 + (unsigned)(**at - '0');
        (*at)++;
    }
    *id = number;
    return number >= 1 && number <= node_count;
}

/* Adds the links of a named shape. Links from a list are there already. */
static void
link_all(Topology *topology)
{
    unsigned count = topology->node_count;

    switch (topology->shape) {
    case SHAPE_MESH:
    case SHAPE_EDGES:
        break;
    case SHAPE_RING:
    case SHAPE_LINE:
        for (NodeId id = 1; id < count; id++) {
            link_both(topology, id, id + 1);
        }
        if (topology->shape == SHAPE_RING && count > 1) {
            link_both(topology, count, 1);
        }
        break;
    case SHAPE_STAR:
        for (NodeId id = 1; id <= count; id++) {
            if (id != topology->center) {
                link_both(topology, topology->center, id);
            }
        }
        break;
    }
}

static void
link_both(Topology *topology, NodeId a, NodeId b)
{
    link_one(topology, a, b);
    link_one(topology, b, a);
}

static void
link_one(Topology *topology, NodeId from, NodeId to)
{
    size_t width = topology->node_count + 1;
    size_t bit = from * width + to;

    if (topology->links == NULL) {
        topology->links = g_malloc0((width * width + 7) / 8);
    }
    topology->links[bit / 8] |= (uint8_t)(1u << bit % 8);
}

static bool
has_link(const Topology *topology, NodeId from, NodeId to)
{
    size_t bit = (size_t)from * (topology->node_count + 1) + to;

    if (topology->links == NULL) {
        return topology->shape == SHAPE_MESH && from != to;
    }
    return topology->links[bit / 8] >> bit % 8 & 1;
}

void
topology_route(Topology *topology, TopologyWorks works, const void *user)
{
    size_t width = topology->node_count + 1;
    g_autoptr(GArray) neighbours = g_array_new(FALSE, FALSE, sizeof(NodeId));
    g_autofree guint *starts = g_new0(guint, width + 1);
    g_autofree NodeId *queue = g_new0(NodeId, width);

    for (NodeId from = 1; from <= topology->node_count; from++) {
        starts[from] = neighbours->len;
        for (NodeId to = 1; to <= topology->node_count; to++) {
            if (has_link(topology, from, to) &&
                (works == NULL || works(user, from, to))) {
                g_array_append_val(neighbours, to);
            }
        }
    }
    starts[width] = neighbours->len;
    topology->hops = g_renew(uint16_t, topology->hops, width * width);
    topology->before = g_renew(uint16_t, topology->before, width * width);
    memset(topology->hops, 0xff, width * width * sizeof(uint16_t));
    for (NodeId from = 1; from <= topology->node_count; from++) {
        find_ways_from(topology, from, neighbours, starts, queue);
    }
}

static void
find_ways_from(Topology *topology, NodeId from, const GArray *neighbours,
               const guint *starts, NodeId *queue)
{
    size_t row = (size_t)from * (topology->node_count + 1);
    uint16_t *hops = topology->hops + row;
    unsigned first = 0, last = 0;

    hops[from] = 0;
    queue[last++] = from;
    while (first < last) {
        NodeId at = queue[first++];

        for (guint i = starts[at]; i < starts[at + 1]; i++) {
            NodeId next = g_array_index(neighbours, NodeId, i);

            if (hops[next] == TOPOLOGY_FAR) {
                hops[next] = (uint16_t)(hops[at] + 1);
                topology->before[row + next] = (uint16_t)at;
                queue[last++] = next;
            }
        }
    }
}

void
topology_free(Topology *topology)
{
    if (topology != NULL) {
        g_free(topology->links);
        g_free(topology->hops);
        g_free(topology->before);
        g_free(topology);
    }
}
