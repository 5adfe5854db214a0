/* SPDX-License-Identifier: Apache-2.0 */
/* The client of raft_net.h, which has one stream to each node. */
#include "tests/nodes/raft/raft_net_private.h"

void
raft_net_receive_replies(RaftNet *net, NodeId from, Slice bytes)
{
    Node *node = &net->nodes[from];
    Slice message;

    frame_feed(&node->replies, bytes);
    while (frame_next(&node->replies, &message) == FRAME_READY) {
        RaftNetAnswer *answer = g_new0(RaftNetAnswer, 1);

        answer->node = from;
        if (!service_wire_decode(message, &answer->reply)) {
            raft_net_violated(net, g_strdup("undecodable reply"));
        }
        net->answer_count++;
        if (net->on_answer != NULL) {
            net->on_answer(net, answer, net->on_answer_data);
        }
        if (net->on_answer != NULL || answer->reply.id == 0) {
            g_free(answer);
            continue;
        }
        answer->reply.value = slice_keep(
            slice_of(answer->reply.value.data, answer->reply.value.size));
        if (!g_hash_table_insert(net->answers,
                                 GSIZE_TO_POINTER(answer->reply.id), answer)) {
            raft_net_violated(net, g_strdup_printf("answered twice: %u",
                                                   (unsigned)answer->reply.id));
        }
    }
}

uint64_t
raft_net_next_id(RaftNet *net)
{
    return ++net->next_id;
}

void
raft_net_ask_bytes(RaftNet *net, NodeId to, Slice bytes)
{
    Input input = {.kind = INPUT_MESSAGE};
    Bytes *copy = bytes_copy(bytes.data, bytes.size);

    input.message.link =
        link_stream(net->count + 1, CHANNEL_CLIENT, CLIENT_LINK_NUMBER) |
        LINK_ACCEPTED;
    input.message.channel = CHANNEL_CLIENT;
    input.message.bytes = slice_bytes(copy);
    raft_net_event_later(net, to, net->message_delay, input, copy);
}

bool
raft_net_answer(RaftNet *net, uint64_t id, RaftNetAnswer *answer)
{
    RaftNetAnswer *found =
        g_hash_table_lookup(net->answers, GSIZE_TO_POINTER(id));

    if (found != NULL) {
        *answer = *found;
    }
    return found != NULL;
}

static bool
is_answered(RaftNet *net)
{
    return g_hash_table_contains(net->answers, GSIZE_TO_POINTER(net->awaited));
}

bool
raft_net_await(RaftNet *net, uint64_t id, RaftNetAnswer *answer)
{
    net->awaited = id;
    raft_net_run_until(net, 5 * SIM_S, is_answered);
    return raft_net_answer(net, id, answer);
}

void
raft_net_forget_answer(RaftNet *net, uint64_t id)
{
    g_hash_table_remove(net->answers, GSIZE_TO_POINTER(id));
}

unsigned
raft_net_answers(const RaftNet *net)
{
    return net->answer_count;
}

bool
raft_net_hung_up(const RaftNet *net, NodeId id)
{
    return net->nodes[id].hung_up;
}

void
raft_net_on_answer(RaftNet *net,
                   void (*call)(RaftNet *, const RaftNetAnswer *, void *),
                   void *data)
{
    net->on_answer = call;
    net->on_answer_data = data;
}

void
raft_net_answer_free(gpointer data)
{
    RaftNetAnswer *answer = data;

    slice_drop(&answer->reply.value);
    g_free(answer);
}
