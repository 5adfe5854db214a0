/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/protocols/raft/duties/duty_ideal.h"

#include "nodes/hash.h"
#include "nodes/probes.h"
#include "sim/protocols/raft/duties/duty_sessions.h"

typedef struct Entry {
    uint64_t key; /* a hash of index and term */
    ServiceCommand command;
    ServiceReply reply;
} Entry;

typedef struct Subscriber {
    uint64_t name, after;
} Subscriber;

struct DutyIdeal {
    const Service *service;
    void *state;
    GHashTable *entries; /* Entry, by key; never walked through */
    uint64_t commit;
    SimTime time;
    GPtrArray *sessions;
    GArray *subscribers; /* Subscriber */
    GArray *events;      /* ServiceReply, as subscribers get it */
};

void
duty_ideal_propose(DutyIdeal *ideal, const DutyStep *step, uint64_t index,
                   const DutyRequest *request)
{
    const ServiceRequest *asks = &request->service;
    bool timed = asks->once || ideal->service->number != SERVICE_KV;
    Entry entry = {.key = hash_pair(index, step->before.term),
                   .command = {.request = slice_keep(request->bytes),
                               .session = asks->session,
                               .serial = asks->serial,
                               .time = timed ? step->input->wall : 0,
                               .subscribes = asks->subscribes,
                               .after = asks->after,
                               .once = asks->once,
                               .acknowledged = asks->acknowledged,
                               .lifetime = step->settings.session_timeout,
                               .sessions_max = step->settings.sessions_max},
                   .reply.index = index};

    g_hash_table_add(ideal->entries, g_memdup2(&entry, sizeof(entry)));
}

/* An event stays until all subscribers have acknowledged it. */
static void
drop_events(DutyIdeal *ideal)
{
    uint64_t least = UINT64_MAX;

    DUTY_EACH (const Subscriber, one, ideal->subscribers) {
        least = MIN(least, one->after);
    }
    while (ideal->events->len > 0 &&
           g_array_index(ideal->events, ServiceReply, 0).index <= least) {
        g_array_remove_index(ideal->events, 0);
    }
}

static void
subscribe(DutyIdeal *ideal, const ServiceCommand *command, ServiceReply *reply)
{
    Subscriber asks = {command->session, command->after};

    if (asks.after >= reply->index && asks.after != UINT64_MAX) {
        reply->status = SERVICE_INVALID;
        return;
    }
    for (guint i = ideal->subscribers->len; i > 0; i--) {
        Subscriber old = g_array_index(ideal->subscribers, Subscriber, i - 1);

        if (old.name == asks.name) {
            asks.after = MAX(asks.after, old.after);
            g_array_remove_index(ideal->subscribers, i - 1);
        }
    }
    if (asks.after != UINT64_MAX) {
        g_array_append_val(ideal->subscribers, asks);
    }
    drop_events(ideal);
    DUTY_EACH (const ServiceReply, event, ideal->events) {
        if (event->index > command->after) {
            reply->index = event->index;
            reply->value = slice_keep(event->value);
            return;
        }
    }
    reply->absent = true;
}

static void
apply(DutyIdeal *ideal, ServiceCommand *command, ServiceReply *reply)
{
    ideal->time = command->time = MAX(ideal->time, command->time);
    if (command->subscribes) {
        subscribe(ideal, command, reply);
    } else if (command->once) {
        duty_sessions_apply(ideal->sessions, ideal->service, ideal->state,
                            command, reply);
    } else {
        ideal->service->apply(ideal->state, command, reply);
    }
    if (reply->event != NULL) {
        ServiceReply event = {.index = reply->index,
                              .value = slice_bytes(reply->event)};

        g_array_append_val(ideal->events, event);
        drop_events(ideal);
    }
}

/* Sets the time back if the node states that entry @index does so. */
static void
follow_clock(DutyIdeal *ideal, const DutyStep *step, uint64_t index)
{
    for (unsigned i = 0; i < step->fx->count; i++) {
        const Effect *effect = &step->fx->items[i];
        const uint64_t *values = effect->probe.values;

        if (effect->kind == EFFECT_PROBE &&
            effect->probe.id == PROBE_SERVICE_COMMAND &&
            values[0] == SERVICE_CLOCK && values[1] == index) {
            ideal->service->rewind(ideal->state, ideal->time, values[5]);
            duty_sessions_rewind(ideal->sessions, ideal->time - values[5]);
            ideal->time = values[5];
        }
    }
}

void
duty_ideal_commit(DutyIdeal *ideal, const DutyStep *step)
{
    while (ideal->commit < step->after.commit) {
        uint64_t index = ++ideal->commit;
        uint64_t key = hash_pair(index, duty_step_term(step, index));
        Entry *entry = g_hash_table_lookup(ideal->entries, &key);

        if (entry != NULL) {
            apply(ideal, &entry->command, &entry->reply);
        } else {
            follow_clock(ideal, step, index);
        }
    }
}

ServiceReply
duty_ideal_answer(DutyIdeal *ideal, const DutyStep *step, uint64_t index)
{
    uint64_t key = hash_pair(index, step->before.term);
    const Entry *entry = g_hash_table_lookup(ideal->entries, &key);
    ServiceReply reply = {.status = SERVICE_UNKNOWN};

    if (entry != NULL) {
        reply = entry->reply;
        reply.value = slice_keep(reply.value);
        g_hash_table_remove(ideal->entries, &key);
    }
    return reply;
}

static void
entry_free(gpointer data)
{
    Entry *entry = data;

    slice_drop(&entry->command.request);
    slice_drop(&entry->reply.value);
    g_free(entry);
}

static void
event_clear(gpointer event)
{
    slice_drop(&((ServiceReply *)event)->value);
}

DutyIdeal *
duty_ideal_new(const Service *service)
{
    DutyIdeal *ideal = g_new0(DutyIdeal, 1);

    ideal->service = service;
    ideal->state = service->make();
    ideal->entries =
        g_hash_table_new_full(g_int64_hash, g_int64_equal, entry_free, NULL);
    ideal->sessions = duty_sessions_new();
    ideal->subscribers = DUTY_ARRAY(Subscriber);
    ideal->events = DUTY_ARRAY(ServiceReply);
    g_array_set_clear_func(ideal->events, event_clear);
    return ideal;
}

void
duty_ideal_free(DutyIdeal *ideal)
{
    ideal->service->free(ideal->state);
    g_hash_table_unref(ideal->entries);
    g_ptr_array_unref(ideal->sessions);
    g_array_unref(ideal->subscribers);
    g_array_unref(ideal->events);
    g_free(ideal);
}
