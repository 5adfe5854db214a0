/* SPDX-License-Identifier: Apache-2.0 */
/* Requests that change who belongs to the cluster, or who leads it. Every
 * service takes them on the streams of its clients: Administer in
 * proto/service.proto. */
#ifndef SEEDBED_SERVICE_MEMBERS_H
#define SEEDBED_SERVICE_MEMBERS_H

#include "nodes/effects.h"
#include "nodes/permit.h"
#include "nodes/raft/raft.h"
#include "nodes/service/service_wire.h"

/* The largest request, with its length prefix. */
#define SERVICE_MEMBERS_MAX 64u

typedef enum ServiceVerb {
    SERVICE_LIST = 0,
    SERVICE_CHANGE = 1,
    SERVICE_TRANSFER = 2,
} ServiceVerb;

typedef struct ServiceAdminister {
    uint64_t id; /* the answer has the same */
    ServiceVerb verb;
    NodeId add, remove; /* CHANGE: 0: none */
    bool learns;        /* CHANGE: the new member never votes */
    NodeId to;          /* TRANSFER; 0: any voter */
    bool committed; /* LIST: answer "busy" until these members are committed */
    bool force;     /* CHANGE: even if no working majority is left */
} ServiceAdminister;

/* Returns true if a client's request is one of these, and not one of the
 * service. */
static inline bool
service_members_asked(Slice bytes)
{
    return bytes.size > 0 && bytes.data[0] == (15 << 3 | 2);
}

/* Does what the request asks for, if it is valid, the client at @link may ask
 * it, and this node leads. The caller releases the value of the answer: a line
 * that says why it is refused, or for LIST what service_members_read() reads.
 * If the members are @owned by a service, changes are refused. */
void service_members_answer(Raft *raft, bool owned, Permits *permits,
                            LinkId link, Slice bytes, ServiceReply *reply,
                            Effects *fx);

/* Returns true if this node leads a cluster that may have members of the first
 * release. Then @reply is the answer to a request that they would not
 * understand. The caller releases its value, a line that names such a member.
 */
bool service_members_outdated(const Raft *raft, ServiceReply *reply);

bool service_members_decode(Slice bytes, ServiceAdminister *ask);
/* Writes a request with its length prefix. Returns its size. */
size_t service_members_encode(const ServiceAdminister *ask,
                              uint8_t out[SERVICE_MEMBERS_MAX]);

/* What the leader knows of a member. */
typedef struct ServiceMember {
    NodeId id;
    unsigned part;   /* of RaftPart */
    uint64_t behind; /* entries that it does not have */
    bool witness;
} ServiceMember;

/* Reads the members in the answer to LIST one after the other. Returns false
 * at the end. Begin with @value as it came. */
bool service_members_read(Slice *value, ServiceMember *member);

#endif
