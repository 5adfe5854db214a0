/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes that a host knows: those with a peer line, and those that it has
 * learnt from other hosts. Knowing a node does not make it a member.
 *
 * A peer line always counts most. Without one, a node's own word about its
 * address counts, and until then the word of the first host that names it.
 *
 * The file ADDRESSES (live_text_file.h) has a line for each node, in order:
 *
 *   1 node tcp:10.0.0.1:7001
 *   2 witness tcp:10.0.0.2:7001
 *
 * The note of LIVE_CHANNEL_ADDRESSES has the same lines. Before them comes one
 * with the sender's address for clients, which may be empty. After them may
 * come an empty line, where older hosts stop reading, and a line with
 * NodePeer.client_addresses. Addresses for clients are not stored: a node only
 * names a leader that has greeted it. */
#ifndef SEEDBED_LIVE_PEER_ADDRESSES_H
#define SEEDBED_LIVE_PEER_ADDRESSES_H

#include "nodes/live/config/live_config.h"
#include "nodes/live/identity/live_lost_data.h"

/* The texts of a NodePeer. */
typedef struct LiveClientAddresses {
    LiveAddress preferred;
    char all[3 * G_SIZEOF_MEMBER(LiveAddress, text)];
} LiveClientAddresses;

typedef struct LivePeers {
    LiveConfig *config;
    unsigned line_count; /* the nodes 1 to this one have a peer line */
    NodePeers shown;     /* to the program */
    NodePeer *nodes;
    LiveClientAddresses *clients; /* by NodeId */
} LivePeers;

/* Borrows @config and keeps its nodes up to date. @config must be a shallow
 * copy, because its array of peers is replaced. */
void live_peers_init(LivePeers *peers, LiveConfig *config);
void live_peers_clear(LivePeers *peers);
/* Adds the nodes of the file. On an error, returns false and sets @error. */
bool live_peers_load(LivePeers *peers, GError **error);
/* Adds the new peer lines of @fresh. Returns their number. */
unsigned live_peers_take_lines(LivePeers *peers, const LiveConfig *fresh);

/* Returns the note for other hosts. The caller frees it. */
GString *live_peers_note(const LivePeers *peers);
/* Returns true if the @witnesses of a peer fit @config for node @id. This node
 * or the peer may be a @newcomer (0: neither). Its file need not name other
 * witnesses that are no founders, because it learns them. */
bool live_peers_agree(const LiveConfig *config, NodeId newcomer, NodeId id,
                      const NodeSet *witnesses);
/* Takes the @note of node @from, whose folder was accepted. News is stored
 * durably first. Unless the result is good, nothing changes. */
LiveFolderVerdict live_peers_learn(LivePeers *peers, NodeId from,
                                   NodeId newcomer, const char *note);

#endif
