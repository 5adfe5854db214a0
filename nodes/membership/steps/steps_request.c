/* SPDX-License-Identifier: Apache-2.0 */
/* Each repetition has a new stream. Without a stream, the timer ends a pause;
 * with one, it ends the wait for the node. */
#include "nodes/membership/steps/steps_request.h"

#include <string.h>

#include "nodes/scheduler/task_wire.h"

static void
hang_up(Caller *caller, Effects *fx)
{
    if (caller->link != 0) {
        effects_close(fx, caller->link);
    }
    caller->link = 0;
}

static void
send_request(const Caller *caller, Effects *fx)
{
    size_t size = caller->request->size;
    uint8_t *bytes = effects_alloc(fx, FRAME_HEADER + size);
    Slice part = slice_of(bytes, FRAME_HEADER + size);

    frame_header(bytes, size);
    memcpy(bytes + FRAME_HEADER, caller->request->data, size);
    effects_send(fx, caller->link, caller->channel, &part, 1);
}

static void
begin_wait(Caller *caller, SimTime now, Effects *fx)
{
    caller->asked_at = now;
    effects_timer(fx, CALLER_TIMER, now + caller->pace.patience);
}

static void
try_node(Caller *caller, SimTime now, Effects *fx)
{
    for (unsigned i = 0; i < caller->search.count &&
                         node_set_has(&caller->away, caller->search.server);
         i++) {
        (void)leader_search_next(&caller->search, 0, NULL);
    }
    if (link_peer(caller->link) == caller->search.server &&
        link_channel(caller->link) == caller->channel) {
        send_request(caller, fx);
    } else {
        hang_up(caller, fx);
        caller->link = link_stream(caller->search.server, caller->channel,
                                   ++caller->link_count);
        frame_clear(&caller->frame);
        frame_init(&caller->frame, TASK_REPLY_MAX);
        effects_open(fx, caller->link);
    }
    begin_wait(caller, now, fx);
}

static void
move_on(Caller *caller, NodeId hint, SimTime now, Effects *fx)
{
    hang_up(caller, fx);
    if (hint < 1 || hint > caller->search.count ||
        node_set_has(&caller->away, hint)) {
        hint = 0;
    }
    if (!caller->aimed) {
        (void)leader_search_next(&caller->search, hint, NULL);
    }
    effects_timer(fx, CALLER_TIMER, now + CLIENT_PACE_PAUSE);
}

void
caller_ask(Caller *caller, Channel channel, const void *message, NodeId aim,
           SimTime now, Effects *fx)
{
    g_assert(caller->request == NULL);
    caller->request = service_message_pack(message);
    caller->channel = channel;
    caller->aimed = aim != 0;
    caller->search.server = aim != 0 ? aim : caller->search.server;
    if (caller->link_count == 0) {
        client_pace_init(&caller->pace, RETRY_ADAPTIVE, caller->timeout / 4 + 1,
                         caller->timeout);
    }
    try_node(caller, now, fx);
}

static bool
on_bytes(Caller *caller, const Input *input, ServiceReply *reply, Effects *fx)
{
    Slice message;

    frame_feed(&caller->frame, input->message.bytes);
    if (frame_next(&caller->frame, &message) != FRAME_READY) {
        return false;
    }
    client_pace_answered(&caller->pace, input->now,
                         input->now - caller->asked_at);
    if (!service_wire_decode(message, reply) || reply->id != caller->id ||
        reply->status == SERVICE_BUSY || reply->status == SERVICE_UNKNOWN ||
        (reply->status == SERVICE_NOT_LEADER && !caller->aimed)) {
        move_on(caller, reply->leader, input->now, fx);
        return false;
    }
    client_pace_served(&caller->pace, input->now, 1, true);
    reply->value = slice_keep(reply->value);
    g_clear_pointer(&caller->request, bytes_unref);
    effects_timer(fx, CALLER_TIMER, SIM_NEVER);
    if (frame_next(&caller->frame, &message) != FRAME_MORE) {
        hang_up(caller, fx);
    }
    return true;
}

bool
caller_step(Caller *caller, const Input *input, ServiceReply *reply,
            Effects *fx)
{
    if (input->kind == INPUT_LINK && input->link.link == caller->link) {
        if (input->link.state == LINK_UP) {
            client_pace_connected(&caller->pace, input->now,
                                  input->now - caller->asked_at);
            send_request(caller, fx);
            begin_wait(caller, input->now, fx);
        } else {
            move_on(caller, 0, input->now, fx);
        }
    }
    if (caller->request == NULL) {
        return false;
    }
    if (input->kind == INPUT_TIMER && input->timer.id == CALLER_TIMER) {
        if (caller->link == 0) {
            try_node(caller, input->now, fx);
        } else {
            client_pace_silent(&caller->pace, input->now, true);
            move_on(caller, 0, input->now, fx);
        }
    }
    return input->kind == INPUT_MESSAGE &&
           input->message.link == caller->link &&
           on_bytes(caller, input, reply, fx);
}

void
caller_clear(Caller *caller)
{
    bytes_unref(caller->request);
    frame_clear(&caller->frame);
}
