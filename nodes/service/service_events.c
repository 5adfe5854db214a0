/* SPDX-License-Identifier: Apache-2.0 */
/* In pictures, all numbers are little-endian words: how many subscribers and
 * events, then the two words of each subscriber, then id, size and bytes of
 * each event. */
#include "nodes/service/service_events.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/service/service_words.h"

typedef struct Subscriber {
    uint64_t session;
    uint64_t after; /* it has acknowledged the events up to here */
    SimTime until;  /* the end of its subscription, in steady time */
} Subscriber;

typedef struct Event {
    uint64_t id;
    Bytes *bytes;
} Event;

struct ServiceEvents {
    GArray *subscribers; /* Subscriber, in the order of their first request */
    GArray *queue;       /* Event, the oldest first */
    bool timed;          /* subscriptions run out */
    SimTime now;
};

static void drop_acknowledged(ServiceEvents *events);
static void event_clear(gpointer event);

void
service_events_add(ServiceEvents *events, uint64_t id, Bytes *event)
{
    Event added = {id, event};

    g_array_append_val(events->queue, added);
    drop_acknowledged(events);
}

/* Returns the place of @subscriber, or the number of subscribers. */
static guint
find(const ServiceEvents *events, uint64_t subscriber)
{
    const GArray *all = events->subscribers;
    guint place = 0;

    while (place < all->len &&
           g_array_index(all, Subscriber, place).session != subscriber) {
        place++;
    }
    return place;
}

/* Begins or prolongs a subscription, and stores where it goes on in @after. */
static ServiceStatus
renew(ServiceEvents *events, uint64_t index, const ServiceCommand *command,
      uint64_t *after)
{
    guint place = find(events, command->session);
    Subscriber fresh = {command->session, index, 0}, *one;

    if (place == events->subscribers->len) {
        if (*after != 0 && !BUG(CLUSTER_SILENT_GAP)) {
            return SERVICE_EXPIRED;
        }
        g_array_append_val(events->subscribers, fresh);
        *after = 0;
    }
    one = &g_array_index(events->subscribers, Subscriber, place);
    one->until = events->now + command->lifetime;
    if (*after <= SERVICE_RESUME) {
        *after = one->after;
    }
    return *after < one->after ? SERVICE_MISMATCH : SERVICE_OK;
}

void
service_events_answer(ServiceEvents *events, uint64_t index,
                      const ServiceCommand *command, ServiceReply *reply)
{
    uint64_t after = command->after;
    Bytes *event;

    if (after >= index && after != UINT64_MAX) {
        /* It would acknowledge events that are still to come. */
        reply->status = SERVICE_INVALID;
    } else if (events->timed) {
        reply->status = renew(events, index, command, &after);
    }
    if (reply->status != SERVICE_OK) {
        return;
    }
    event = service_events_next(events, command->session, after, &reply->index);
    reply->absent = event == NULL;
    if (event != NULL) {
        reply->value = slice_keep(slice_bytes(event));
    }
}

void
service_events_use_time(ServiceEvents *events)
{
    events->timed = true;
}

void
service_events_advance(ServiceEvents *events, SimTime now)
{
    events->now = now;
    for (guint i = events->subscribers->len; i > 0; i--) {
        if (g_array_index(events->subscribers, Subscriber, i - 1).until < now) {
            g_array_remove_index(events->subscribers, i - 1);
        }
    }
    drop_acknowledged(events);
}

SimTime
service_events_time(const ServiceEvents *events)
{
    return events->now;
}

Bytes *
service_events_next(ServiceEvents *events, uint64_t subscriber, uint64_t after,
                    uint64_t *id)
{
    GArray *all = events->subscribers;
    Subscriber fresh = {subscriber, after, 0};
    guint place = find(events, subscriber);

    if (place == all->len) {
        g_array_append_val(all, fresh);
    }
    /* A request that was overtaken does not take anything back. */
    g_array_index(all, Subscriber, place).after =
        MAX(after, g_array_index(all, Subscriber, place).after);
    if (after == UINT64_MAX) {
        g_array_remove_index(all, place);
    }
    drop_acknowledged(events);
    for (guint i = 0; i < events->queue->len; i++) {
        const Event *event = &g_array_index(events->queue, Event, i);

        if (event->id > after) {
            *id = event->id;
            return event->bytes;
        }
    }
    return NULL;
}

/* Removes the events that no subscriber needs any more. */
static void
drop_acknowledged(ServiceEvents *events)
{
    uint64_t least = UINT64_MAX;
    guint count = 0;

    for (guint i = 0; i < events->subscribers->len; i++) {
        least =
            MIN(least, g_array_index(events->subscribers, Subscriber, i).after);
    }
    while (count < events->queue->len &&
           g_array_index(events->queue, Event, count).id <= least) {
        count++;
    }
    if (count > 0) {
        g_array_remove_range(events->queue, 0, count);
    }
}

void
service_events_save(const ServiceEvents *events, GByteArray *out)
{
    if (events->timed) {
        service_words_put(out, events->now);
    }
    service_words_put(out, events->subscribers->len);
    service_words_put(out, events->queue->len);
    for (guint i = 0; i < events->subscribers->len; i++) {
        service_words_put(
            out, g_array_index(events->subscribers, Subscriber, i).session);
        service_words_put(
            out, g_array_index(events->subscribers, Subscriber, i).after);
        if (events->timed) {
            service_words_put(
                out, g_array_index(events->subscribers, Subscriber, i).until);
        }
    }
    for (guint i = 0; i < events->queue->len; i++) {
        const Event *event = &g_array_index(events->queue, Event, i);

        service_words_put(out, event->id);
        service_words_put(out, event->bytes->size);
        g_byte_array_append(out, event->bytes->data, (guint)event->bytes->size);
    }
}

bool
service_events_restore(ServiceEvents *events, Slice *bytes)
{
    uint64_t subscribers, count;

    g_array_set_size(events->subscribers, 0);
    g_array_set_size(events->queue, 0);
    if ((events->timed && !service_words_take(bytes, &events->now)) ||
        !service_words_take(bytes, &subscribers) ||
        !service_words_take(bytes, &count)) {
        return false;
    }
    for (uint64_t i = 0; i < subscribers; i++) {
        Subscriber one = {0};

        if (!service_words_take(bytes, &one.session) ||
            !service_words_take(bytes, &one.after) ||
            (events->timed && !service_words_take(bytes, &one.until))) {
            return false;
        }
        g_array_append_val(events->subscribers, one);
    }
    for (uint64_t i = 0; i < count; i++) {
        uint64_t size;
        Event event;

        if (!service_words_take(bytes, &event.id) ||
            !service_words_take(bytes, &size) || size > bytes->size) {
            return false;
        }
        event.bytes = bytes_new((size_t)size);
        if (size > 0) {
            memcpy(event.bytes->data, bytes->data, (size_t)size);
        }
        g_array_append_val(events->queue, event);
        *bytes = slice_sub(*bytes, (size_t)size, SIZE_MAX);
    }
    return true;
}

ServiceEvents *
service_events_new(void)
{
    ServiceEvents *events = g_new0(ServiceEvents, 1);

    events->subscribers = g_array_new(FALSE, FALSE, sizeof(Subscriber));
    events->queue = g_array_new(FALSE, FALSE, sizeof(Event));
    g_array_set_clear_func(events->queue, event_clear);
    return events;
}

void
service_events_free(ServiceEvents *events)
{
    g_array_unref(events->subscribers);
    g_array_unref(events->queue);
    g_free(events);
}

static void
event_clear(gpointer event)
{
    bytes_unref(((Event *)event)->bytes);
}
