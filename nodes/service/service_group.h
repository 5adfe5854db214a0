/* SPDX-License-Identifier: Apache-2.0 */
/* The services of one node. They share the log and its time. Each has its own
 * state, events and sessions. */
#ifndef SEEDBED_SERVICE_GROUP_H
#define SEEDBED_SERVICE_GROUP_H

#include "nodes/service/service.h"
#include "nodes/service/service_events.h"
#include "nodes/service/service_sessions.h"
#include "nodes/service/service_steady.h"

/* The log adds this to the number of a service if the request has a revision.
 * All later snapshots add it to each number. The release f72ba251 would misread
 * them; it halts instead, because it lacks such a service. */
#define SERVICE_REVISED 1000u

typedef struct ServicePart {
    const Service *service;
    void *state;
    ServiceEvents *events;
    ServiceSessions *sessions;
    uint64_t empty; /* service_group_digest() before the first command */
} ServicePart;

typedef struct ServiceGroup {
    SimTime time; /* of the last command */
    unsigned count;
    ServicePart *parts; /* in the order of service_make_all() */
    ServicePart *by_number[SERVICE_NUMBER_MAX + 1]; /* NULL: none */
    ServicePart *by_channel[CHANNEL_MAX + 1];       /* never NULL */
    uint64_t channels;  /* of clients: bit n for channel n */
    size_t request_max; /* the largest of all services */
    bool leads;         /* a service has lead() or steady time */
    bool owns_members;  /* a service does */
    bool rewinds;       /* all services have rewind() */
    bool revised;       /* it has applied an entry with SERVICE_REVISED */
    /* The last SERVICE_CLOCK entry that this node has proposed. */
    uint64_t rewind_index, rewind_term;
    ServiceSteady steady;
} ServiceGroup;

/* Returns false if @services cannot run in one node, with one line in
 * @error. */
bool service_group_check(const Service *const *services, unsigned count,
                         char *error, size_t error_size);
void service_group_init(ServiceGroup *group, const Service *const *services,
                        unsigned count);
void service_group_clear(ServiceGroup *group);
/* An InspectFunction; @data is a ServiceGroup. */
void service_group_inspect(const void *data, NodeInspector *out);
/* Returns a hash of the picture that @part would have at @time. */
uint64_t service_group_digest(const ServicePart *part, SimTime time);
/* Makes @part as it was before the first command. */
void service_group_reset(ServicePart *part);
/* Writes the reason to halt if @where, such as "the log", has the service with
 * @number and this node lacks it. */
void service_group_say_lacking(const char *where, uint64_t number, char *reason,
                               size_t size);

/* Returns the service with @number, or NULL. */
static inline ServicePart *
service_group_find(const ServiceGroup *group, uint64_t number)
{
    return number <= SERVICE_NUMBER_MAX ? group->by_number[number] : NULL;
}

/* Returns @number without SERVICE_REVISED. Sets @revised if it had that. */
static inline uint64_t
service_group_plain(uint64_t number, bool *revised)
{
    if (G_UNLIKELY(number - SERVICE_REVISED <= SERVICE_NUMBER_MAX)) {
        *revised = true;
        return number - SERVICE_REVISED;
    }
    return number;
}

/* Returns the service that a @request from @link is for, and removes the
 * address from it. Returns NULL if there is no such service, or if the request
 * is too long for it. */
static inline ServicePart *
service_group_route(const ServiceGroup *group, LinkId link, Slice *request)
{
    ServicePart *part = group->by_channel[link_channel(link)];
    size_t size = request->size;

    if (G_UNLIKELY(size >= 2 && request->data[0] == SERVICE_ADDRESS)) {
        part = service_group_find(group, request->data[1]);
        *request = slice_sub(*request, 2, SIZE_MAX);
    }
    return part != NULL && size <= part->service->request_max ? part : NULL;
}

#endif
