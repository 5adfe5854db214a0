/* SPDX-License-Identifier: Apache-2.0 */
/* Pictures of one service, for snapshots: its state, and then
 * what this layer knows beside it: the time, the events and the sessions. Of
 * SERVICE_KV there is only the former until a client opens a session: nodes
 * built earlier wrote such pictures, and read them. */
#ifndef SEEDBED_SERVICE_PICTURE_H
#define SEEDBED_SERVICE_PICTURE_H

#include "nodes/service/service.h"
#include "nodes/service/service_events.h"
#include "nodes/service/service_sessions.h"

typedef struct ServicePicture ServicePicture;

/* Returns a picture of @state and the rest, which later changes do not change.
 * The caller frees it. */
ServicePicture *service_picture_new(const Service *service, void *state,
                                    SimTime time, const ServiceEvents *events,
                                    const ServiceSessions *sessions);
void service_picture_free(ServicePicture *picture);
/* Writes its next bytes to @out, at most @size, and returns how many. They are
 * fewer only at its end. */
size_t service_picture_read(ServicePicture *picture, uint8_t *out, size_t size);

/* Replaces @state and the rest by those of a picture. Returns false if its
 * @bytes are damaged. */
bool service_picture_restore(Slice bytes, const Service *service, void *state,
                             SimTime *time, ServiceEvents *events,
                             ServiceSessions *sessions);
/* Returns a hash of what a picture would contain. */
uint64_t service_picture_digest(const Service *service, void *state,
                                SimTime time, const ServiceEvents *events,
                                const ServiceSessions *sessions);

#endif
