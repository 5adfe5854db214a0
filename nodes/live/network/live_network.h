/* SPDX-License-Identifier: Apache-2.0 */
/* The network of a live node: datagram links and streams to its peers, and
 * streams from clients, on TCP and Unix sockets.
 *
 * - Datagrams to a peer use a connection that this node dials; those from the
 *   peer use one that the peer dials. So two nodes may dial each other at the
 *   same time. Datagrams are dropped without a connection, or if more than
 *   `datagram_buffer` bytes are unsent. A lost connection is dialled again
 *   after 10 ms. This time doubles up to 1 s, and a random part of up to a
 *   quarter is added.
 * - A connection ends if the other side does not acknowledge sent bytes for
 *   2 s, or if an idle one gives no sign of life for about 12 s.
 * - Each stream has its own connection, and the hello of the node that opened
 *   it names the stream. The stream is up at that node when the connection is
 *   established, and at the other node when the hello arrives. If the
 *   connection ends without the closing chunk of live_frame.h, the stream was
 *   reset; so a killed peer never seems to have closed it. A stream with more
 *   than `send_buffer` unsent bytes is reset, but a few of its largest messages
 *   always fit. INPUT_ROOM comes when the unsent bytes fall from above half of
 *   `send_buffer` to below.
 * - A connection to an address of listen.clients is a stream of CHANNEL_CLIENT.
 *   The host gives each client a peer id above node_count that no other
 *   connected client has. If there are too many clients, a new one takes the
 *   place of the one that has been idle for longest, unless the program watches
 *   its clients. The same holds for listen.http and CHANNEL_HTTP.
 * - Only TLS authenticates peers. Use other addresses only on a trusted
 *   network or in a protected directory.
 * - Invalid bytes close the connection and write one line to the log. */
#ifndef SEEDBED_LIVE_NETWORK_H
#define SEEDBED_LIVE_NETWORK_H

#include <glib.h>
#include <uv.h>

#include "nodes/effects.h"
#include "nodes/live/config/live_config.h"
#include "nodes/live/identity/live_lost_data.h"
#include "nodes/live/identity/live_peer_addresses.h"

typedef struct LiveNetwork LiveNetwork;

/* Called on the loop with a MESSAGE, LINK or ROOM; the callee fills in the
 * clocks and the dice. LINK may come from within a call of live_network_open()
 * or _send() below; MESSAGE and ROOM never do. */
typedef void (*LiveDeliver)(void *user, Input *input);

/* @config must outlive the network. The caller owns it. */
LiveNetwork *live_network_new(uv_loop_t *loop, const LiveConfig *config,
                              LiveDeliver deliver, void *user);
/* Called on the loop when @peer shows that this node's data folder must not be
 * used. */
typedef void (*LiveLost)(void *user, NodeId peer, LiveFolderVerdict why);

/* Check from now on that every node still has its data folder. @folders is
 * borrowed for the life of the network. Call it before live_network_start(). */
void live_network_check(LiveNetwork *net, LiveFolders *folders, LiveLost lost);
/* Exchanges addresses with other hosts from now on, and tells @known whether a
 * cluster may be founded. @known is borrowed, and has the configuration of
 * @net. Call it before live_network_start(). */
void live_network_learn(LiveNetwork *net, LivePeers *known);
/* If the configuration has new nodes, dials them and tells the peers. */
void live_network_grow(LiveNetwork *net);
/* Appends to @line why no cluster is founded, if the network knows. */
void live_founding_explain(const LiveNetwork *net, GString *line);
/* Tells the connected peers that the folder has got a cluster. */
void live_network_tell_cluster(LiveNetwork *net);
/* Makes all peers connect again, so that their folders are checked anew. */
void live_network_check_again(LiveNetwork *net);
/* Listen on all addresses. Connections wait for live_network_start(). False:
 * @error says which one failed and why. */
bool live_network_listen(LiveNetwork *net, GError **error);
/* Applies new settings of live_access.h to the sockets, and logs failures. */
void live_network_guard(LiveNetwork *net);
/* Begin to dial the peers and to accept connections. Inputs may come from now
 * on. */
void live_network_start(LiveNetwork *net);
/* Close everything; run the loop until it is empty, then free. Bytes that the
 * kernel has not taken are lost. */
void live_network_stop(LiveNetwork *net);
/* For a halt in order, call these before and after live_network_stop(). Clients
 * then get the rest of their bytes. The second runs the loop for up to 2 s. */
void live_network_leave(LiveNetwork *net);
void live_network_drain(LiveNetwork *net);
void live_network_free(LiveNetwork *net);

/* Carry out a SEND. A stream that is not there swallows it. */
void live_network_send(LiveNetwork *net, const Effect *effect);
void live_network_open(LiveNetwork *net, LinkId link);
void live_network_close(LiveNetwork *net, LinkId link);
void live_network_pause(LiveNetwork *net, LinkId link, bool paused);
/* Hand all unsent bytes to the kernel: once before the loop waits. */
void live_network_flush(LiveNetwork *net);

#endif
