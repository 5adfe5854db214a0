/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, starts and stops the parts of the network, and hands them what the
 * node sends. */
#include "nodes/live/network/live_network.h"

#include "nodes/live/util/live_log.h"
#include "nodes/live/network/live_network_private.h"

#define SWEEP_MS 250u

static void on_sweep(uv_timer_t *timer);

LiveNetwork *
live_network_new(uv_loop_t *loop, const LiveConfig *config, LiveDeliver deliver,
                 void *user)
{
    LiveNetwork *net = g_new0(LiveNetwork, 1);

    net->loop = loop;
    net->config = config;
    net->deliver = deliver;
    net->user = user;
    net->streams =
        g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    net->capacity = live_config_capacity(config->node_count);
    net->peers = g_new0(LivePeer, net->capacity + 1);
    net->accepted_counts = g_new0(unsigned, net->capacity + 1);
    net->clients = g_new0(LiveConnection *, NODE_ID_MAX + 1);
    live_connections_init(&net->conns, loop);
    net->conns.certificates = &config->access.tls;
    uv_timer_init(loop, &net->sweep);
    net->sweep.data = net;
    for (NodeId id = 1; id <= net->capacity; id++) {
        net->peers[id].net = net;
        net->peers[id].id = id;
        uv_timer_init(loop, &net->peers[id].again);
        net->peers[id].again.data = &net->peers[id];
    }
    return net;
}

void
live_network_check(LiveNetwork *net, LiveFolders *folders, LiveLost lost)
{
    net->folders = folders;
    net->lost = lost;
}

void
live_network_learn(LiveNetwork *net, LivePeers *known)
{
    net->known = known;
}

static void
dial_new_peers(LiveNetwork *net)
{
    while (net->dialled < net->config->node_count) {
        if (++net->dialled != net->config->self) {
            live_datagrams_start(&net->peers[net->dialled]);
        }
    }
}

void
live_network_grow(LiveNetwork *net)
{
    if (!net->started || net->dialled == net->config->node_count) {
        return;
    }
    for (NodeId id = 1; id <= net->dialled; id++) {
        live_notes_send_addresses(&net->peers[id]);
    }
    dial_new_peers(net);
    /* A message about a new node must not overtake the note. A peer refuses
     * new streams until it knows as many nodes as their hello counts. */
    live_streams_reset_opened(net);
}

void
live_network_start(LiveNetwork *net)
{
    uv_timer_start(&net->sweep, on_sweep, SWEEP_MS, SWEEP_MS);
    dial_new_peers(net);
    live_founding_judge(net, 0);
    net->started = true;
    live_listeners_start(net);
}

void
live_network_send(LiveNetwork *net, const Effect *effect)
{
    LinkId link = effect->send.link;
    NodeId peer = link_peer(link);

    if (link_is_stream(link)) {
        live_streams_send(net, effect);
        return;
    }
    g_assert(effects_parts_size(effect) <= DATAGRAM_MAX);
    g_assert(peer != net->config->self);
    if (peer < 1 || peer > net->config->node_count) {
        live_log_warning(
            "discarded a datagram to node %u: there is no such peer", peer);
        return;
    }
    live_datagrams_send(&net->peers[peer], effect);
}

void
live_network_flush(LiveNetwork *net)
{
    live_connections_flush(&net->conns);
}

static void
on_sweep(uv_timer_t *timer)
{
    LiveNetwork *net = timer->data;

    live_connections_sweep(&net->conns);
    live_founding_judge(net, SWEEP_MS * SIM_MS);
    live_log_counts();
}

void
live_network_leave(LiveNetwork *net)
{
    for (NodeId id = 1; id <= NODE_ID_MAX; id++) {
        if (net->clients[id] != NULL) {
            live_network_close(net, net->clients[id]->tag);
        }
    }
    net->leaving = true;
    live_network_flush(net);
}

void
live_network_drain(LiveNetwork *net)
{
    live_connections_drain(&net->conns);
}

void
live_network_stop(LiveNetwork *net)
{
    for (unsigned i = 0; i < net->listener_count; i++) {
        uv_close(&net->listeners[i].uv.handle, NULL);
    }
    for (NodeId id = 1; id <= net->capacity; id++) {
        live_datagrams_stop(&net->peers[id]);
    }
    uv_close((uv_handle_t *)&net->sweep, NULL);
    for (guint i = net->conns.all->len; i-- > 0;) {
        LiveConnection *conn = net->conns.all->pdata[i];

        if (!net->leaving || !conn->leaving) {
            live_connection_kill(conn);
        }
    }
}

void
live_network_free(LiveNetwork *net)
{
    if (net == NULL) {
        return;
    }
    live_connections_clear(&net->conns);
    g_hash_table_unref(net->streams);
    g_free(net->peers);
    g_free(net->accepted_counts);
    g_free(net->clients);
    g_free(net);
}
