/* SPDX-License-Identifier: Apache-2.0 */
/* Each request of a client gets one answer, as soon as that is known. A node
 * refuses a request only for the reasons of nodes/service/service_wire.h. */
#ifndef SEEDBED_DUTY_REQUESTS_H
#define SEEDBED_DUTY_REQUESTS_H

#include "sim/protocols/raft/duties/duty_reads.h"
#include "sim/protocols/raft/duties/duty_ideal.h"

typedef struct DutyRequests {
    GQueue proposed; /* in the order of the log */
    uint64_t bytes;  /* of them */
    uint64_t budget; /* the node's memory; 0: it has no limit */
    /* The last term in which it has refused for its load. */
    uint64_t shed_term;
} DutyRequests;

void duty_requests_clear(DutyRequests *requests);
/* Returns true if @reply says that the leader has too much to do. */
bool duty_requests_sheds(const DutyReply *reply);
/* Takes the requests of the step, except those about members. @hands_over is
 * true if the node did so before the step. */
void duty_requests_take(DutyRequests *requests, DutyReads *reads,
                        DutyIdeal *ideal, const DutyStep *step,
                        bool hands_over);
/* Call it when all other duties have claimed their answers. */
void duty_requests_judge(DutyRequests *requests, DutyIdeal *ideal,
                         const DutyStep *step);
/* Demands that the step answers @request with @status. Returns the answer, or
 * NULL if it is wrong or the client has gone. */
const ServiceReply *duty_requests_answered(const DutyStep *step,
                                           const DutyRequest *request,
                                           ServiceStatus status);

#endif
