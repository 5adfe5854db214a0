/* SPDX-License-Identifier: Apache-2.0 */
/* A service takes one local request for each input (service_protocol.h). So
 * the requests for this node wait in a queue, and each gets a step of its own.
 */
#include "nodes/scheduler/executor/executor_requests.h"

#include <string.h>

#include "nodes/service/service_protocol.h"

#define PAUSE_MIN (100 * SIM_MS)
#define PAUSE_MAX (800 * SIM_MS)
/* The service may answer all waiting requests in one step. */
#define WAITING_MAX (MEMBER_LOCAL_MAX / 4)

bool
courier_reached(Courier *courier, SimTime time)
{
    if (time > courier->now) {
        courier->wake = MIN(courier->wake, time);
    }
    return time <= courier->now;
}

static void
keep(Courier *courier, const TaskRequest *request)
{
    if (courier->waiting + courier->own.length < WAITING_MAX) {
        g_queue_push_tail(&courier->own, service_message_pack(request));
    }
}

static void
send_to(Courier *courier, NodeId node, const TaskRequest *request)
{
    Bytes *packed, *sealed;
    Slice part;

    if (node == courier->self) {
        keep(courier, request);
        return;
    }
    packed = service_message_pack(request);
    sealed = task_wire_seal(slice_bytes(packed));
    part = slice_of(memcpy(effects_alloc(courier->fx, sealed->size),
                           sealed->data, sealed->size),
                    sealed->size);
    effects_send(courier->fx, link_datagram(node), CHANNEL_EXECUTOR, &part, 1);
    bytes_unref(sealed);
    bytes_unref(packed);
}

void
courier_send(Courier *courier, CourierErrand *errand, TaskRequest request)
{
    const TaskHead *everyone = courier->everyone;

    if (errand->leader != courier->leader) {
        *errand = (CourierErrand){.leader = courier->leader};
    }
    if ((courier->leader == 0 && everyone == NULL) ||
        !courier_reached(courier, errand->again)) {
        return;
    }
    errand->pause = CLAMP(2 * errand->pause, PAUSE_MIN, PAUSE_MAX);
    errand->again = courier->now + errand->pause;
    courier_reached(courier, errand->again);
    request.node = courier->self;
    if (everyone == NULL) {
        send_to(courier, courier->leader, &request);
    }
    for (size_t i = 0; everyone != NULL && i < everyone->n_workers; i++) {
        if (everyone->workers[i]->mode != TASK_MODE_GONE) {
            send_to(courier, everyone->workers[i]->node, &request);
        }
    }
}

void
courier_receive(Courier *courier, const Input *input)
{
    g_autoptr(TaskRequest) request = NULL;

    if (input->kind == INPUT_LOCAL) {
        courier->waiting--;
        return;
    }
    request = task_wire_unseal(input->message.bytes);
    /* An executor speaks only for itself. */
    if (request != NULL && request->verb >= TASK_START &&
        request->node == link_peer(input->message.link)) {
        keep(courier, request);
    }
}

void
courier_flush(Courier *courier, const Input *input)
{
    if (courier->leader != courier->self) {
        courier_clear(courier);
    }
    if (courier->own.length > 0 &&
        (input->kind == INPUT_TIMER || input->kind == INPUT_MESSAGE ||
         input->kind == INPUT_CHILD)) {
        Bytes *request = g_queue_pop_head(&courier->own);

        courier->waiting++;
        service_protocol_ask(SERVICE_SCHEDULER, slice_bytes(request),
                             courier->fx);
        bytes_unref(request);
    }
    if (courier->own.length > 0) {
        courier->wake = courier->now;
    }
}

void
courier_clear(Courier *courier)
{
    g_queue_clear_full(&courier->own, (GDestroyNotify)bytes_unref);
}
