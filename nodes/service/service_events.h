/* SPDX-License-Identifier: Apache-2.0 */
/* The events that a service has published, and its subscribers. The rules are
 * under EVENTS in service.h. */
#ifndef SEEDBED_SERVICE_EVENTS_H
#define SEEDBED_SERVICE_EVENTS_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/service/service.h"

typedef struct ServiceEvents ServiceEvents;

ServiceEvents *service_events_new(void);
void service_events_free(ServiceEvents *events);

/* Adds an event, and takes the caller's reference to it. If there are no
 * subscribers, it is dropped at once. */
void service_events_add(ServiceEvents *events, uint64_t id, Bytes *event);
/* @subscriber has processed the events up to @after. Returns the next one,
 * which is borrowed, and stores its @id; or NULL if there is none yet. A new
 * subscriber begins with the oldest event that is still there. If @after is
 * UINT64_MAX, the subscription ends. */
Bytes *service_events_next(ServiceEvents *events, uint64_t subscriber,
                           uint64_t after, uint64_t *id);

/* For a service with steady time. Call it before anything else. */
void service_events_use_time(ServiceEvents *events);
/* Sets the steady time, and ends the subscriptions that have run out. */
void service_events_advance(ServiceEvents *events, SimTime now);
/* Returns the time that was last set or restored. */
SimTime service_events_time(const ServiceEvents *events);
/* Answers the @command of a subscriber, which is at @index of the log. The
 * caller releases the value of @reply. */
void service_events_answer(ServiceEvents *events, uint64_t index,
                           const ServiceCommand *command, ServiceReply *reply);

/* Append all of it to a picture, and replace it by that of a picture, whose
 * bytes are removed from @bytes. Returns false if they are damaged. */
void service_events_save(const ServiceEvents *events, GByteArray *out);
bool service_events_restore(ServiceEvents *events, Slice *bytes);

#endif
