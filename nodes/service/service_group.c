/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the services of a node, and makes and frees their states. */
#include "nodes/service/service_group.h"

#include <string.h>

#include "nodes/raft/raft_log.h"
#include "nodes/service/service_picture.h"

/* The most bytes that service_log_pack() adds to a request. */
#define COMMAND_HEAD_MAX 128u

static const char *mistake(const Service *const *services, unsigned place);
static ServicePart part_new(const Service *service);
static void part_clear(ServicePart *part);

bool
service_group_check(const Service *const *services, unsigned count, char *error,
                    size_t error_size)
{
    if (count == 0) {
        g_snprintf(error, error_size, "found no service, expected one or more");
        return false;
    }
    for (unsigned i = 0; i < count; i++) {
        const char *name = services[i]->name, *cause = mistake(services, i);

        if (cause != NULL) {
            g_snprintf(error, error_size, "%s: %s",
                       name != NULL ? name : "a service", cause);
            return false;
        }
    }
    return true;
}

/* Returns what is wrong with the service at @place, or NULL. */
static const char *
mistake(const Service *const *services, unsigned place)
{
    const Service *service = services[place];

    if (service->name == NULL ||
        (service->make == NULL && service->make_for == NULL) ||
        service->free == NULL ||
        (service->decode == NULL && service->decode_for == NULL) ||
        service->apply == NULL || service->digest == NULL ||
        service->freeze == NULL || service->frozen_read == NULL ||
        service->frozen_free == NULL || service->restore == NULL) {
        return "its name or a function is missing; only lead() may be NULL";
    }
    /* If the number was left out, commands would have no time. */
    if (service->number > SERVICE_NUMBER_MAX ||
        (service->number == SERVICE_KV &&
         strcmp(service->name, "raft-kv") != 0)) {
        return "its number is not valid; choose one from 32 to 63";
    }
    if (service->channel <= CHANNEL_RAFT || service->channel > CHANNEL_MAX) {
        return "its channel is not valid; choose one from 32 to 63";
    }
    if (service->request_max == 0 ||
        service->request_max > RAFT_LOG_DATA_MAX - COMMAND_HEAD_MAX) {
        return "request_max is 0, or too large for an entry of the log";
    }
    for (unsigned i = 0; i < place; i++) {
        if (services[i]->number == service->number ||
            services[i]->channel == service->channel) {
            return "another service has the same number or channel";
        }
    }
    return NULL;
}

void
service_group_init(ServiceGroup *group, const Service *const *services,
                   unsigned count)
{
    *group = (ServiceGroup){.count = count,
                            .parts = g_new(ServicePart, count),
                            .channels = (uint64_t)1 << CHANNEL_CLIENT,
                            .rewinds = true};
    for (unsigned i = 0; i <= CHANNEL_MAX; i++) {
        group->by_channel[i] = &group->parts[0];
    }
    for (unsigned i = 0; i < count; i++) {
        const Service *service = services[i];

        group->parts[i] = part_new(service);
        group->by_number[service->number] = &group->parts[i];
        group->by_channel[service->channel] = &group->parts[i];
        group->channels |= (uint64_t)1 << service->channel;
        group->request_max = MAX(group->request_max, service->request_max);
        group->leads |= service->lead != NULL || service->steady;
        group->owns_members |= service->owns_members;
        group->rewinds &= service->rewind != NULL;
    }
}

void
service_group_clear(ServiceGroup *group)
{
    for (unsigned i = 0; i < group->count; i++) {
        part_clear(&group->parts[i]);
    }
    g_free(group->parts);
}

uint64_t
service_group_digest(const ServicePart *part, SimTime time)
{
    return service_picture_digest(part->service, part->state, time,
                                  part->events, part->sessions);
}

void
service_group_reset(ServicePart *part)
{
    part_clear(part);
    *part = part_new(part->service);
}

void
service_group_say_lacking(const char *where, uint64_t number, char *reason,
                          size_t size)
{
    const char *name = number == SERVICE_KV          ? " (raft-kv)"
                       : number == SERVICE_COUNTER   ? " (raft-counter)"
                       : number == SERVICE_CLUSTER   ? " (cluster)"
                       : number == SERVICE_SCHEDULER ? " (scheduler)"
                                                     : "";

    g_snprintf(reason, size,
               "%s has service %" G_GUINT64_FORMAT
               "%s, which this program lacks; keep the files and run the "
               "cluster's program",
               where, number, name);
}

static ServicePart
part_new(const Service *service)
{
    ServicePart part = {.service = service,
                        .state = service->make != NULL
                                     ? service->make()
                                     : service->make_for(service),
                        .events = service_events_new(),
                        .sessions = service_sessions_new()};

    if (service->steady) {
        service_events_use_time(part.events);
    }
    part.empty = service_group_digest(&part, 0);
    return part;
}

static void
part_clear(ServicePart *part)
{
    service_events_free(part->events);
    service_sessions_free(part->sessions);
    part->service->free(part->state);
}

void
service_group_inspect(const void *data, NodeInspector *out)
{
    const ServiceGroup *group = data;

    for (unsigned i = 0; i < group->count; i++) {
        const ServicePart *part = &group->parts[i];

        service_sessions_inspect(part->sessions, out);
        if (part->service->inspect != NULL) {
            part->service->inspect(part->state, out);
        }
    }
}
