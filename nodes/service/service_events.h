/* SPDX-License-Identifier: Apache-2.0 */
/* The events that a service has published, and its subscribers. The rules are
 * under EVENTS in service.h. */
#ifndef SEEDBED_SERVICE_EVENTS_H
#define SEEDBED_SERVICE_EVENTS_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/bytes.h"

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

/* Append all of it to a picture, and replace it by that of a picture, whose
 * bytes are removed from @bytes. Returns false if they are damaged. */
void service_events_save(const ServiceEvents *events, GByteArray *out);
bool service_events_restore(ServiceEvents *events, Slice *bytes);

#endif
