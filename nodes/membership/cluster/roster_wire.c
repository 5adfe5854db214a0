/* SPDX-License-Identifier: Apache-2.0 */
/* Packs messages, and checks those that it unpacks. */
#include "nodes/membership/cluster/roster_wire.h"

#include <string.h>

#include "nodes/hash.h"
#include "nodes/node_set.h"
#include "nodes/service/service_lead.h"

const char *const roster_wire_verbs[] = {
    "list",   "next",    "approve",  "reject",    "drain", "resume",
    "remove", "forget",  "join",     "heartbeat", "leave", "lead",
    "found",  "observe", "time_out", "release",   "cordon"};

const RosterVerb roster_wire_orders[] = {
    ROSTER_APPROVE, ROSTER_REJECT, ROSTER_CORDON, ROSTER_DRAIN,
    ROSTER_RESUME,  ROSTER_REMOVE, ROSTER_FORGET};

const char *const roster_wire_statuses[] = {"unknown",  "pending", "active",
                                            "leaving",  "left",    "removed",
                                            "rejected", "expired"};

const RosterWords roster_wire_kinds[] = {
    {"none", ""},
    {"leader", "is the new leader"},
    {"pending", "asks to join and waits for approval"},
    {"joined", "joins the cluster"},
    {"rejected", "is rejected"},
    {"expired", "was not approved in time"},
    {"cancelled", "no longer asks to join"},
    {"voter", "has caught up and votes"},
    {"offline", "is offline"},
    {"online", "is online again"},
    {"draining", "is draining and takes no new work"},
    {"resumed", "takes work again"},
    {"leaving", "begins to leave"},
    {"left", "has left the cluster"},
    {"removed", "is removed from the cluster"},
    {"forgotten", "is forgotten and may ask to join again"},
};

RosterVerb
roster_wire_find_order(const char *name)
{
    for (unsigned i = 0; i < ROSTER_ORDERS; i++) {
        if (strcmp(name, roster_wire_verbs[roster_wire_orders[i]]) == 0) {
            return roster_wire_orders[i];
        }
    }
    return ROSTER_LIST;
}

RosterRequest
roster_wire_ask(RosterVerb verb, NodeId node)
{
    RosterRequest request = SEEDBED__CLUSTER__REQUEST__INIT;

    request.verb = verb;
    request.node = node;
    return request;
}

static bool
offer_valid(const RosterOffer *offer)
{
    return offer != NULL && tags_valid(offer->tags);
}

RosterRequest *
roster_wire_request(Slice bytes)
{
    g_autoptr(RosterRequest) request =
        service_message_unpack(&seedbed__cluster__request__descriptor, bytes);

    if (request == NULL || request->verb >= ROSTER_VERBS ||
        request->node > NODE_SET_MAX ||
        (request->verb > ROSTER_NEXT && request->node == 0) ||
        request->raft > SERVICE_VOTER || request->swim > PROBE_VIEW_LEFT ||
        (request->verb == ROSTER_LEAD && request->rules == NULL) ||
        ((request->verb == ROSTER_JOIN || request->verb == ROSTER_HEARTBEAT) &&
         !offer_valid(request->offer))) {
        return NULL;
    }
    return g_steal_pointer(&request);
}

Roster *
roster_wire_roster(Slice bytes)
{
    g_autoptr(Roster) roster =
        service_message_unpack(&seedbed__cluster__roster__descriptor, bytes);
    NodeId last = 0;

    if (roster == NULL || roster->rules == NULL) {
        return NULL;
    }
    for (size_t i = 0; i < roster->n_members; i++) {
        const RosterMember *member = roster->members[i];

        if (member->node <= last || member->node > NODE_SET_MAX ||
            member->status >= ROSTER_STATUSES || member->raft > SERVICE_VOTER ||
            member->swim > PROBE_VIEW_LEFT || !offer_valid(member->offer)) {
            return NULL;
        }
        last = member->node;
    }
    return g_steal_pointer(&roster);
}

RosterEvent *
roster_wire_event(Slice bytes)
{
    g_autoptr(RosterEvent) event =
        service_message_unpack(&seedbed__cluster__event__descriptor, bytes);

    return event != NULL && event->kind != ROSTER_EVENT_NONE &&
                   event->kind < ROSTER_KINDS
               ? g_steal_pointer(&event)
               : NULL;
}

static uint64_t
checksum(const RosterDatagram *datagram)
{
    bool asks = datagram->request.len > 0;
    ProtobufCBinaryData body = asks ? datagram->request : datagram->reply;

    return hash_bytes(body.data, body.len, asks);
}

RosterDatagram *
roster_wire_datagram(Slice bytes)
{
    g_autoptr(RosterDatagram) datagram =
        service_message_unpack(&seedbed__cluster__datagram__descriptor, bytes);

    return datagram != NULL && datagram->checksum == checksum(datagram)
               ? g_steal_pointer(&datagram)
               : NULL;
}

void
roster_wire_send(NodeId to, bool asks, Slice bytes, Effects *fx)
{
    RosterDatagram datagram = SEEDBED__CLUSTER__DATAGRAM__INIT;
    uint8_t *out;
    Slice part;

    *(asks ? &datagram.request : &datagram.reply) =
        (ProtobufCBinaryData){bytes.size, (uint8_t *)bytes.data};
    datagram.checksum = checksum(&datagram);
    out = effects_alloc(fx, protobuf_c_message_get_packed_size(&datagram.base));
    part = slice_of(out, protobuf_c_message_pack(&datagram.base, out));
    effects_send(fx, link_datagram(to), CHANNEL_AGENT, &part, 1);
}
