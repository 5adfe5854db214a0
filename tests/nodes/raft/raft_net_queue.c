/* SPDX-License-Identifier: Apache-2.0 */
/* The events of raft_net.h, in a heap. */
#include "tests/nodes/raft/raft_net_private.h"

static bool
event_less(const Event *a, const Event *b)
{
    return a->at != b->at ? a->at < b->at : a->sequence < b->sequence;
}

static void
push(RaftNet *net, Event event)
{
    guint i = net->heap->len;
    Event *heap;

    event.sequence = ++net->sequence;
    g_array_append_val(net->heap, event);
    heap = (Event *)(void *)net->heap->data;
    while (i > 0 && event_less(&event, &heap[(i - 1) / 2])) {
        heap[i] = heap[(i - 1) / 2];
        i = (i - 1) / 2;
    }
    heap[i] = event;
}

Event
raft_net_pop(RaftNet *net)
{
    Event *heap = (Event *)(void *)net->heap->data;
    Event top = heap[0], last = heap[net->heap->len - 1];
    guint i = 0, n;

    g_array_set_size(net->heap, net->heap->len - 1);
    n = net->heap->len;
    while (n > 0) {
        guint child = 2 * i + 1;

        if (child >= n) {
            break;
        }
        if (child + 1 < n && event_less(&heap[child + 1], &heap[child])) {
            child++;
        }
        if (!event_less(&heap[child], &last)) {
            break;
        }
        heap[i] = heap[child];
        i = child;
    }
    if (n > 0) {
        heap[i] = last;
    }
    return top;
}

void
raft_net_event_later(RaftNet *net, NodeId node, SimTime delay, Input input,
                     Bytes *bytes)
{
    push(net, (Event){.at = net->now + delay,
                      .node = node,
                      .incarnation = net->nodes[node].incarnation,
                      .input = input,
                      .bytes = bytes});
}
