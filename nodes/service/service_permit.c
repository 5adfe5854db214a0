/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/service/service_permit.h"

#include <string.h>

bool
service_permit_check(Permits *permits, const PermitRequest *request,
                     ServiceReply *reply)
{
    if (permit_check(permits, request)) {
        return true;
    }
    reply->status = SERVICE_INVALID;
    reply->value = slice_keep(slice_text(permit_refusal(permits)));
    return false;
}

PermitRequest
service_permit_open(LinkId link)
{
    return (PermitRequest){link, PERMIT_ALL & ~PERMIT_READ, "open a session",
                           PERMIT_ANY, .either = true};
}

/* The ids of sessions are easy to guess. With the session of another, a client
 * could read its answers, and make its next command look like a repetition. */
static bool
owns_session(Permits *permits, const Raft *raft, const ServicePart *part,
             const ServiceRequest *request, ServiceReply *reply)
{
    if (request->session > raft->log.last_index) {
        reply->status = SERVICE_EXPIRED;
    } else if (request->session > raft->applied_index) {
        reply->status = SERVICE_BUSY;
        reply->value = slice_text("the leader does not know the session yet");
    } else if (service_sessions_is_foreign(part->sessions, request->session,
                                           request->owner)) {
        permit_refuse(permits,
                      &(PermitRequest){request->permit.link,
                                       .act = "use the foreign session",
                                       .number = request->session});
        reply->status = SERVICE_EXPIRED;
    }
    return reply->status == SERVICE_OK;
}

bool
service_permit(Permits *permits, const Raft *raft, const ServicePart *part,
               LinkId link, ServiceRequest *request, ServiceReply *reply)
{
    PermitRequest *permit = &request->permit;
    bool reads = request->reads || request->subscribes;
    bool opens = request->once && request->session == 0 && !reads;

    if (opens && permit->scope != PERMIT_ANY) {
        *permit = service_permit_open(link);
    }
    permit->link = link;
    permit->needs = permit->needs ?: reads ? PERMIT_READ : PERMIT_WRITE;
    if (permit->act == NULL) {
        permit->act = reads ? "read" : "command";
    }
    if (!service_permit_check(permits, permit, reply)) {
        return false;
    }
    if (opens) {
        *permit = service_permit_open(link); /* which is not audited */
    }
    if (!request->once) {
        return true;
    }
    request->owner = permit_owner(permits, link) ?: request->owner;
    return request->owner == 0 || raft->role != RAFT_LEADER ||
           owns_session(permits, raft, part, request, reply);
}

Slice
service_permit_hint(Permits *permits, const Raft *raft, LinkId link,
                    NodeId leader)
{
    Slice preferred = raft_client_address(raft, leader);

    if (preferred.size == 0 || permits == NULL || permits->has_tls == NULL ||
        !permits->has_tls(permits, link)) {
        return preferred;
    }
    for (const char *at = raft->host->nodes[leader].client_addresses;
         at != NULL; at = strchr(at, ',')) {
        at += *at == ',';
        if (g_str_has_prefix(at, "tls:")) {
            return slice_of(at, strcspn(at, ","));
        }
    }
    return preferred;
}
