/* SPDX-License-Identifier: Apache-2.0 */
/* Reads that wait until Raft lets this node carry them out (raft_read.h). They
 * are a queue, because Raft does so in the order in which they began. */
#ifndef SEEDBED_SERVICE_READS_H
#define SEEDBED_SERVICE_READS_H

#include "nodes/effects.h"

typedef struct ServiceReads ServiceReads;

typedef struct ServiceRead {
    uint64_t number; /* of raft_read() */
    uint64_t id;     /* of the request */
    LinkId link;
    uint64_t serial; /* see service_clients_serial() */
    Slice request;
    struct ServicePart *part; /* the service that is asked */
} ServiceRead;

/* The caller frees the result. */
ServiceReads *service_reads_new(void);
void service_reads_free(ServiceReads *reads);

/* Adds @read, whose request is kept, and states that it has begun. */
void service_reads_add(ServiceReads *reads, ServiceRead read, Effects *fx);
/* Takes the next read with a number up to @number. Returns false if there is
 * none. The caller releases the request with slice_drop(). */
bool service_reads_take(ServiceReads *reads, uint64_t number,
                        ServiceRead *read);
/* Returns the size of all requests that wait, in bytes. */
uint64_t service_reads_bytes(const ServiceReads *reads);

#endif
