/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/service/service_members.h"

#include "nodes/bugs.h"
#include "nodes/frame.h"
#include "nodes/packed.h"
#include "nodes/raft/raft_idle.h"
#include "nodes/raft/raft_replication.h"
#include "nodes/raft/raft_transfer.h"
#include "nodes/service/service_permit.h"

/* The number of the field of a request that belongs to this layer. */
#define ADMINISTER 15u
/* The largest part of an answer about one member. */
#define MEMBER_MAX 32u
#define ACT_SIZE   64u

static Bytes *list(const Raft *raft);

/* Tools ask for the members to find the leader, so any permission allows it.
 * @act gets the text of the result. */
static PermitRequest
permit_for(LinkId link, const ServiceAdminister *ask, char act[ACT_SIZE])
{
    PermitRequest request = {link, PERMIT_ADMINISTER, .act = "list members"};

    if (ask->verb == SERVICE_LIST) {
        request.needs = PERMIT_ALL;
        request.either = true;
        request.scope = PERMIT_ANY;
    } else if (ask->verb == SERVICE_TRANSFER) {
        request.act = "transfer leadership";
        request.number = ask->to;
    } else if (ask->add == 0 || ask->remove == 0) {
        request.act = ask->add != 0 ? "add node" : "remove node";
        request.number = ask->add ?: ask->remove;
    } else {
        g_snprintf(act, ACT_SIZE, "replace node %u by node %u", ask->remove,
                   ask->add);
        request.act = act;
    }
    return request;
}

/* A voter may have died just now. So a live leader asks all of them, and takes
 * only the answers to that question, when the client comes again. */
static bool
works(Raft *raft, NodeId id, Effects *fx)
{
    const RaftPeer *peer = &raft->peers[id];
    bool heard =
        peer->match_index > 0 && raft->now - raft_idle_heard_at(raft, id) <
                                     raft->settings.election_timeout.low;

    if (raft->host != NULL && peer->answered_sequence <= raft->live.asked) {
        raft_replication_ask(raft, id, fx);
        return false;
    }
    return heard;
}

/* Returns true if @ask removes a voter that a working majority needs. Then
 * @reply says so. The client may ask again, because a node can be only late. */
static bool
lacks_majority(Raft *raft, const ServiceAdminister *ask, ServiceReply *reply,
               Effects *fx)
{
    const RaftConfiguration *all = raft->configuration;
    int part = raft_members_part(raft, ask->remove);
    /* A new node gets its vote only when it has caught up. */
    unsigned left = ask->add != 0 && !ask->learns, working = left;
    NodeId silent = 0;
    char text[128];

    /* Raft itself refuses to add a member twice. */
    if (ask->force || raft_members_part(raft, ask->add) > 0 || part < 0 ||
        (part & RAFT_VOTES) == 0) {
        return false;
    }
    if (raft->live.asked_at == 0 || raft->now - raft->live.asked_at >
                                        raft->settings.election_timeout.high) {
        raft->live.asked_at = raft->now;
        raft->live.asked = raft->sequence;
    }
    for (unsigned i = 0; i < all->count; i++) {
        NodeId id = all->members[i].id;
        unsigned votes = all->members[i].part & (RAFT_VOTES | RAFT_LEAVES);

        if (votes != RAFT_VOTES || id == ask->remove) {
            continue;
        }
        left++;
        if (id == raft->self || works(raft, id, fx)) {
            working++;
        } else {
            silent = id;
        }
    }
    if (silent == 0 || working > left / 2) {
        raft->live.asked_at = 0;
        return false;
    }
    g_snprintf(text, sizeof text,
               "node %u does not answer, so no working majority would be left; "
               "remove that node first, or use --force",
               silent);
    reply->status = SERVICE_BUSY;
    reply->value = slice_keep(slice_text(text));
    return true;
}

void
service_members_answer(Raft *raft, bool owned, Permits *permits, LinkId link,
                       Slice bytes, ServiceReply *reply, Effects *fx)
{
    ServiceAdminister ask;
    const char *refused = NULL;
    PermitRequest permit;
    char act[ACT_SIZE];

    if (!service_members_decode(bytes, &ask)) {
        reply->status = SERVICE_INVALID;
        return;
    }
    reply->id = ask.id;
    permit = permit_for(link, &ask, act);
    if (!service_permit_check(permits, &permit, reply)) {
        return;
    }
    if (raft->phase != RAFT_ACTIVE || raft->role != RAFT_LEADER) {
        reply->status = SERVICE_NOT_LEADER;
        reply->leader = raft->leader;
        reply->value = service_permit_hint(permits, raft, link, raft->leader);
    } else if (ask.verb == SERVICE_LIST) {
        if (ask.committed && raft->configuration->index > raft->commit_index) {
            reply->status = SERVICE_BUSY;
        } else {
            reply->value = slice_bytes(list(raft));
        }
    } else if (ask.verb == SERVICE_TRANSFER && ask.to == raft->self) {
        /* There is nothing to do. */
    } else if (ask.verb == SERVICE_CHANGE && owned) {
        refused = "a service of this cluster decides about its members; use "
                  "its tool, such as seedbed-cluster for the program cluster";
    } else if (!raft_members_may_change(raft) || raft->transfer_to != 0) {
        reply->status = SERVICE_BUSY;
    } else if (ask.verb == SERVICE_TRANSFER) {
        refused = raft_transfer_begin(raft, ask.to);
    } else if (!service_members_outdated(raft, reply) &&
               !lacks_majority(raft, &ask, reply, fx)) {
        refused = raft_members_change(
            raft, &(RaftChange){ask.add, ask.remove, ask.learns}, fx);
    }
    if (refused != NULL) {
        reply->status = SERVICE_MISMATCH;
        reply->value = slice_keep(slice_text(refused));
    } else if (reply->status == SERVICE_OK) {
        permit_log(permits, permit_describe(permits, &permit), 0);
    }
}

bool
service_members_outdated(const Raft *raft, ServiceReply *reply)
{
    char text[80];
    NodeId id;

    if (raft->role != RAFT_LEADER || raft->configuration->cluster != 0) {
        return false;
    }
    reply->status = SERVICE_BUSY;
    id = raft_members_outdated(raft);
    if (id != 0) {
        g_snprintf(text, sizeof(text), "node %u is down or too old for this",
                   id);
        reply->value = slice_keep(slice_text(text));
    }
    return true;
}

size_t
service_members_encode(const ServiceAdminister *ask,
                       uint8_t out[SERVICE_MEMBERS_MAX])
{
    size_t size = packed_u64_size(ask->id) + packed_u64_size(ask->verb) +
                  packed_u64_size(ask->add) + packed_u64_size(ask->remove) +
                  packed_u64_size(ask->learns) + packed_u64_size(ask->to) +
                  packed_u64_size(ask->committed) + packed_u64_size(ask->force);
    uint8_t *end = packed_put_length(out + FRAME_HEADER, ADMINISTER, size);

    end = packed_put_u64(end, 1, ask->id);
    end = packed_put_u64(end, 2, ask->verb);
    end = packed_put_u64(end, 3, ask->add);
    end = packed_put_u64(end, 4, ask->remove);
    end = packed_put_u64(end, 5, ask->learns);
    end = packed_put_u64(end, 6, ask->to);
    end = packed_put_u64(end, 7, ask->committed);
    end = packed_put_u64(end, 8, ask->force);
    frame_header(out, (size_t)(end - out) - FRAME_HEADER);
    return (size_t)(end - out);
}

bool
service_members_read(Slice *value, ServiceMember *member)
{
    PackedReader reader = packed_reader(*value), inner;

    if (!packed_next_is(&reader, PACKED_TAG(1, PACKED_BYTES))) {
        return false;
    }
    inner = packed_reader(packed_get_bytes(&reader));
    member->id = (NodeId)packed_next_u64(&inner, 1);
    member->part = (unsigned)packed_next_u64(&inner, 2);
    member->behind = packed_next_u64(&inner, 3);
    member->witness = packed_next_u64(&inner, 4) != 0;
    *value = slice_sub(*value, (size_t)(reader.at - value->data), SIZE_MAX);
    return !reader.bad && !inner.bad;
}

bool
service_members_decode(Slice bytes, ServiceAdminister *ask)
{
    PackedReader reader = packed_reader(bytes);
    uint64_t verb, nodes[3];

    if (!packed_next_is(&reader, PACKED_TAG(ADMINISTER, PACKED_BYTES))) {
        return false;
    }
    bytes = packed_get_bytes(&reader);
    if (reader.bad && !BUG(RAFT_MEMBERS_CUT_REQUEST)) {
        return false;
    }
    reader = packed_reader(bytes);
    ask->id = packed_next_u64(&reader, 1);
    verb = packed_next_u64(&reader, 2);
    nodes[0] = packed_next_u64(&reader, 3);
    nodes[1] = packed_next_u64(&reader, 4);
    ask->learns = packed_next_u64(&reader, 5) != 0;
    nodes[2] = packed_next_u64(&reader, 6);
    ask->committed = packed_next_u64(&reader, 7) != 0;
    ask->force = packed_next_u64(&reader, 8) != 0;
    ask->verb = (ServiceVerb)verb;
    ask->add = (NodeId)nodes[0];
    ask->remove = (NodeId)nodes[1];
    ask->to = (NodeId)nodes[2];
    return !reader.bad && reader.at == reader.end && verb <= SERVICE_TRANSFER &&
           (nodes[0] | nodes[1] | nodes[2]) <= UINT32_MAX;
}

static Bytes *
list(const Raft *raft)
{
    const RaftConfiguration *members = raft->configuration;
    Bytes *bytes = bytes_new(members->count * MEMBER_MAX);
    uint8_t *end = bytes->data;

    for (unsigned i = 0; i < members->count; i++) {
        NodeId id = members->members[i].id;
        uint64_t part = members->members[i].part;
        uint64_t behind = raft->log.last_index - raft->peers[id].match_index;
        bool witness = raft_is_witness(raft, id);

        end = packed_put_length(end, 1,
                                packed_u64_size(id) + packed_u64_size(part) +
                                    packed_u64_size(behind) +
                                    packed_u64_size(witness));
        end = packed_put_u64(end, 1, id);
        end = packed_put_u64(end, 2, part);
        end = packed_put_u64(end, 3, behind);
        end = packed_put_u64(end, 4, witness);
    }
    bytes->size = (size_t)(end - bytes->data);
    return bytes;
}
