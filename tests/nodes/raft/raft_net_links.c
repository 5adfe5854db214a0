/* SPDX-License-Identifier: Apache-2.0 */
/* The datagrams and streams of raft_net.h. */
#include "tests/nodes/raft/raft_net_private.h"

/* Returns true if @link is open at @node. With @close, closes it. */
static bool
stream_open(Node *node, LinkId link, bool close)
{
    for (guint i = 0; i < node->streams->len; i++) {
        if (g_array_index(node->streams, LinkId, i) == link) {
            if (close) {
                g_array_remove_index(node->streams, i);
            }
            return true;
        }
    }
    return false;
}

static void
stream_event(RaftNet *net, NodeId node, LinkId link, LinkState state,
             SimTime delay)
{
    Input input = {.kind = INPUT_LINK};

    input.link.link = link;
    input.link.state = state;
    if (state == LINK_UP) {
        g_array_append_val(net->nodes[node].streams, link);
    }
    raft_net_event_later(net, node, delay, input, NULL);
}

void
raft_net_transmit(RaftNet *net, NodeId from, LinkId link, Channel channel,
                  Bytes *bytes)
{
    NodeId to = link_peer(link);
    Input input = {.kind = INPUT_MESSAGE};
    SimTime delay = net->message_delay;
    bool twice = false;

    if (to > net->count) {
        raft_net_receive_replies(net, from, slice_bytes(bytes));
        bytes_unref(bytes);
        return;
    }
    if (net->trouble > 0 && !link_is_stream(link)) {
        Dice dice = {99, net->draws++};
        uint64_t draw = dice_below(dice_u64(&dice, 0), net->trouble * 3);

        if (draw == 0) {
            bytes_unref(bytes);
            return;
        }
        twice = draw == 1;
        delay += draw == 2 ? 3 * delay : 0;
    }
    if (link_is_stream(link) && !stream_open(&net->nodes[from], link, false)) {
        bytes_unref(bytes);
        return;
    }
    if (net->cut[from][to] || net->nodes[to].down ||
        (link_is_stream(link) &&
         !stream_open(&net->nodes[to], link_far_end(link, from), false))) {
        if (link_is_stream(link)) {
            /* There is no stream at the other end, so both ends are reset. */
            stream_open(&net->nodes[from], link, true);
            stream_event(net, from, link, LINK_RESET, delay);
            if (stream_open(&net->nodes[to], link_far_end(link, from), true)) {
                stream_event(net, to, link_far_end(link, from), LINK_RESET,
                             delay);
            }
        }
        bytes_unref(bytes);
        return;
    }
    input.message.link =
        link_is_stream(link) ? link_far_end(link, from) : link_datagram(from);
    input.message.channel = channel;
    input.message.bytes = slice_bytes(bytes);
    if (twice) {
        raft_net_event_later(net, to, 2 * delay, input, bytes_ref(bytes));
    }
    raft_net_event_later(net, to, delay, input, bytes);
}

void
raft_net_send_effect(RaftNet *net, NodeId from, const Effect *effect)
{
    Node *node = &net->nodes[from];
    Bytes *bytes;

    if (effect->part_count == 1 && effect->parts[0].owner != NULL &&
        effect->parts[0].size == effect->parts[0].owner->size) {
        bytes = bytes_ref(effect->parts[0].owner);
    } else {
        bytes = bytes_new(effects_parts_size(effect));
        effects_parts_gather(effect, bytes->data);
    }
    if (!link_is_stream(effect->send.link) && bytes->size > DATAGRAM_MAX) {
        raft_net_violated(net, g_strdup("a datagram above DATAGRAM_MAX"));
    }
    if (effect->after != 0) {
        Waiting waiting = {effect->after, effect->send.link,
                           effect->send.channel, bytes};

        for (guint i = 0; i < node->syncing->len; i++) {
            if (g_array_index(node->syncing, Syncing, i).token ==
                effect->after) {
                g_array_append_val(node->waiting, waiting);
                return;
            }
        }
    }
    raft_net_transmit(net, from, effect->send.link, effect->send.channel,
                      bytes);
}

void
raft_net_open_effect(RaftNet *net, NodeId from, LinkId link)
{
    NodeId to = link_peer(link);
    bool up = !net->cut[from][to] && !net->nodes[to].down;

    stream_event(net, from, link, up ? LINK_UP : LINK_RESET,
                 2 * net->message_delay);
    if (up) {
        stream_event(net, to, link_far_end(link, from), LINK_UP,
                     net->message_delay);
    }
}

void
raft_net_close_effect(RaftNet *net, NodeId id, LinkId link)
{
    Node *node = &net->nodes[id];
    NodeId to = link_peer(link);

    if (to > net->count) {
        node->hung_up = true;
    } else if (stream_open(node, link, true) &&
               stream_open(&net->nodes[to], link_far_end(link, id), true)) {
        stream_event(net, to, link_far_end(link, id), LINK_DOWN,
                     net->message_delay);
    }
}

void
raft_net_break_streams(RaftNet *net, NodeId id)
{
    Node *node = &net->nodes[id];

    for (guint i = 0; i < node->streams->len; i++) {
        LinkId link = g_array_index(node->streams, LinkId, i);
        NodeId to = link_peer(link);

        if (stream_open(&net->nodes[to], link_far_end(link, id), true)) {
            stream_event(net, to, link_far_end(link, id), LINK_RESET,
                         net->message_delay);
        }
    }
    g_array_set_size(node->streams, 0);
}

void
raft_net_isolate(RaftNet *net, NodeId id, bool cut)
{
    for (unsigned i = 1; i <= net->count; i++) {
        net->cut[id][i] = net->cut[i][id] = cut;
    }
}

void
raft_net_trouble(RaftNet *net, unsigned n)
{
    net->trouble = n;
}
