/* SPDX-License-Identifier: Apache-2.0 */
/* Says which nodes of a cluster have links to each other, and how many links
 * there are between two of them.
 *
 * Usually two nodes without a link cannot talk to each other, because a node
 * program is not a router. With the word `multi-hop` the nodes forward packets.
 * The simulator then gives such a pair one link, which stands for all links of
 * a shortest path. */
#ifndef SEEDBED_TOPOLOGY_H
#define SEEDBED_TOPOLOGY_H

#include <glib.h>

#include "nodes/node.h"

typedef struct Topology Topology;

/* Reads a topology: "mesh", "ring", "line", "star" (with node 1 in the center),
 * "star N", or a list of links such as "1-2 2-3 3>1", where `-` means both
 * directions and `>` one. The word `edges` may come before them, and
 * `multi-hop` before all. Words are separated by blanks, commas or quotes. An
 * empty text means "mesh".
 *
 * The caller frees the result. On an error, returns NULL and sets @error to one
 * line that says what was found and what was expected. */
Topology *topology_parse(const char *text, unsigned node_count, GError **error);
void topology_free(Topology *topology);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Topology, topology_free)

/* Returns true if there is a link from @from to @to. Ids above node_count are
 * clients: they have links to all nodes, in both directions. Each node has one
 * to itself. Takes O(1). */
bool topology_linked(const Topology *topology, NodeId from, NodeId to);
/* Returns the number of links on the way: 0 to the node itself, 1 if there is a
 * direct link, TOPOLOGY_FAR if there is no way (or no link, without multi-hop).
 * Takes O(1). */
unsigned topology_hops(const Topology *topology, NodeId from, NodeId to);
#define TOPOLOGY_FAR 0xffffu

/* Returns true if nodes forward packets. In a mesh they never do. */
bool topology_multi_hop(const Topology *topology);
/* Returns the host before @to on the way from @from, which must exist. */
NodeId topology_before(const Topology *topology, NodeId from, NodeId to);

/* For multi-hop: finds all ways anew, over the links for which @works returns
 * true. Takes O(nodes x links). */
typedef bool (*TopologyWorks)(const void *user, NodeId from, NodeId to);
void topology_route(Topology *topology, TopologyWorks works, const void *user);

#define TOPOLOGY_ERROR (topology_error_quark())
GQuark topology_error_quark(void);

#endif
