/* SPDX-License-Identifier: Apache-2.0 */
/* A follower is an ordinary client of the leader's nodes/service, on one stream
 * of CHANNEL_FORWARD.
 *
 * A follower learns of a commit only with the next entry or heartbeat. If calls
 * wait there, it asks the leader with a datagram to tell it at once. The one
 * byte is 1 if it wants the same for all events of the next heartbeats. */
#include "nodes/declared/node/front_private.h"

/* In heartbeats: how often a follower asks, and for how long that holds. */
#define RENEW 4u
#define EAGER 10u

bool
front_forward_ready(Front *front, Effects *fx)
{
    FrontForward *forward = &front->forward;

    if (forward->link == 0) {
        forward->link = link_stream(front->raft->leader, CHANNEL_FORWARD,
                                    ++forward->number);
        frame_init(&forward->frame, 2 * DECLARED_ANSWER_MAX);
        forward->heard_at = front->input->now;
        effects_open(fx, forward->link);
    }
    return forward->up;
}

void
front_forward_send(Front *front, Slice request)
{
    uint8_t header[FRAME_HEADER];

    g_assert(front->forward.up);
    frame_header(header, request.size);
    g_byte_array_append(front->forward.out, header, FRAME_HEADER);
    g_byte_array_append(front->forward.out, request.data, (guint)request.size);
}

static void
forget(Front *front)
{
    FrontForward *forward = &front->forward;
    const FrontCall *call;

    forward->link = 0;
    forward->up = false;
    frame_clear(&forward->frame);
    g_byte_array_set_size(forward->out, 0);
    front->retry_at = front->input->now + front->raft->settings.heartbeat;
    while ((call = g_queue_peek_head(&front->forwarded)) != NULL) {
        front_calls_replied(front, &(ServiceReply){.id = call->envelope.id,
                                                   .status = SERVICE_UNKNOWN});
    }
}

void
front_forward_close(Front *front, Effects *fx)
{
    if (front->forward.link != 0) {
        effects_close(fx, front->forward.link);
        forget(front);
    }
}

static void
on_replies(Front *front, Slice bytes, Effects *fx)
{
    FrameStatus status;
    ServiceReply reply;

    front->forward.heard_at = front->input->now;
    frame_feed(&front->forward.frame, bytes);
    while ((status = frame_next(&front->forward.frame, &bytes)) ==
               FRAME_READY &&
           service_wire_decode(bytes, &reply)) {
        front_calls_replied(front, &reply);
    }
    if (status != FRAME_MORE) {
        front_forward_close(front, fx);
    }
}

void
front_forward_handle(Front *front, const Input *input, Effects *fx)
{
    FrontForward *forward = &front->forward;

    if (input->kind == INPUT_LINK && input->link.link == forward->link) {
        if (input->link.state == LINK_UP) {
            forward->up = true;
        } else if (input->link.state == LINK_DOWN) {
            front_forward_close(front, fx);
        } else {
            forget(front);
        }
    } else if (input->kind == INPUT_MESSAGE) {
        LinkId link = input->message.link;
        NodeId from = link_peer(link);
        Slice bytes = input->message.bytes;

        if (link == forward->link) {
            on_replies(front, bytes, fx);
        } else if (!link_is_stream(link) && bytes.size == 1 &&
                   from - 1 < front->raft->node_count) {
            node_set_add(&forward->untold, from);
            if (bytes.data[0] == 1) {
                node_set_add(&forward->eager, from);
                forward->eager_until[from] =
                    input->now + EAGER * front->raft->settings.heartbeat;
            }
        }
    }
}

void
front_forward_flush(Front *front, Effects *fx)
{
    FrontForward *forward = &front->forward;
    const Raft *raft = front->raft;
    SimTime now = front->input->now;
    bool renews = front->parked > 0 && now >= forward->renew_at;

    if (forward->out->len > 0) {
        size_t size = forward->out->len;
        Slice part = slice_of(
            memcpy(effects_alloc(fx, size), forward->out->data, size), size);

        effects_send(fx, forward->link, CHANNEL_FORWARD, &part, 1);
        g_byte_array_set_size(forward->out, 0);
    }
    if ((renews || forward->hurry) && raft->leader != 0 &&
        raft->leader != raft->self) {
        Slice part = slice_of(renews ? "\1" : "\0", 1);

        effects_send(fx, link_datagram(raft->leader), CHANNEL_FORWARD, &part,
                     1);
        if (renews) {
            forward->renew_at = now + RENEW * raft->settings.heartbeat;
        }
    }
    for (NodeId id = 0;
         front->published && (id = node_set_next(&forward->eager, id)) != 0;) {
        if (now < forward->eager_until[id]) {
            node_set_add(&forward->untold, id);
        } else {
            node_set_remove(&forward->eager, id);
        }
    }
    forward->hurry = front->published = false;
    service_protocol_hurry(&front->service, &forward->untold, fx);
}
