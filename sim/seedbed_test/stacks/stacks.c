/* SPDX-License-Identifier: Apache-2.0 */
/* The first stage finds the system call that sends the request. The second
 * repeats the run exactly up to it, and asks there. Node.js needs a third. */
#include "sim/seedbed_test/stacks/stacks.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/hash.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/kernel/stack_wire.h"
#include "sim/seedbed_test/stacks/stack_go.h"
#include "sim/seedbed_test/stacks/stack_jvm.h"
#include "sim/seedbed_test/stacks/stack_source.h"

#define LIMIT (10 * SIM_S)
/* A rival of the request may come this much later. */
#define RIVALS (50 * SIM_MS)

enum { LOCATE, ASK, FOLLOW };

typedef struct Stage {
    StacksQuery *query;
    WorldVisit *visit;
    const GPtrArray *all; /* of Exchange */
    const Record *record; /* the latest one */
    unsigned first;       /* the first exchange that it has added */
    GArray *links;        /* of all sends so far, as uint64_t */
    GPtrArray *texts;     /* one for each of these */
    unsigned first_send;  /* of the record */
    StackWire news;       /* the answer of the runtime; or STACK_WIRE_SENT */
    char *answer;
} Stage;

static bool
step(Stage *self, SimTime until)
{
    self->first = self->all->len;
    self->first_send = self->links->len;
    self->record = world_visit_next(self->visit, until);
    for (unsigned i = 0;
         self->record && self->record->input && i < self->record->fx->count;
         i++) {
        const Effect *one = &self->record->fx->items[i];

        if (one->kind == EFFECT_PROBE && one->probe.id == STACK_WIRE_PROBE) {
            Slice bytes = record_payload(one);
            char *text = g_utf8_make_valid((const char *)bytes.data ?: "",
                                           (gssize)bytes.size);

            g_array_append_val(self->links, one->probe.values[1]);
            g_ptr_array_add(self->texts, text);
            if (one->probe.values[0] != STACK_WIRE_SENT) {
                self->news = (StackWire)one->probe.values[0];
                self->answer = text;
            }
        }
    }
    return self->record != NULL;
}

static bool
is_alike(const StacksQuery *query, const Exchange *one)
{
    return one->caller == query->caller && one->service == query->service &&
           one->began >= query->before && strcmp(one->name, query->name) == 0;
}

/* Returns the index of the send that has completed the new exchange @one, or -1
 * if that is unclear. */
static int
send_of(const Stage *self, const Exchange *one)
{
    g_autoptr(GArray) sends = g_array_new(FALSE, FALSE, sizeof(int));
    unsigned count = 0, later = 0;

    for (unsigned i = self->first_send; i < self->links->len; i++) {
        g_array_append_vals(
            sends, &i, g_array_index(self->links, uint64_t, i) == one->link);
    }
    for (unsigned i = self->first; i < self->all->len; i++) {
        bool same = ((Exchange *)self->all->pdata[i])->link == one->link;

        count += same;
        later += same && i > one->number && sends->len > 1;
    }
    return sends->len == count || (sends->len > 0 && later == 0)
               ? g_array_index(sends, int, sends->len - 1 - later)
               : -1;
}

/* Returns a hash of the order of the requests that have led up to @last. */
static uint64_t
past_of(const Stage *self, const Exchange *last)
{
    uint64_t hash = 0;

    for (unsigned i = 0; i < last->number; i++) {
        const Exchange *one = self->all->pdata[i];

        if (one->began >= self->query->before && one->caller == last->caller &&
            one->service == last->service) {
            hash = hash_bytes(one->name, strlen(one->name), hash);
        }
    }
    return hash;
}

static void
locate(Stage *self)
{
    StacksQuery *query = self->query;

    for (unsigned at = 0; step(self, query->began + 1);) {
        for (; at < self->all->len; at++) {
            const Exchange *one = self->all->pdata[at];

            query->turn += is_alike(query, one);
            if (at >= self->first && is_alike(query, one)) {
                for (int i = send_of(self, one); i >= 0; i--) {
                    query->send +=
                        g_array_index(self->links, uint64_t, i) == one->link;
                }
                query->link = one->link;
                query->hash = one->hash;
                query->past = past_of(self, one);
                query->cut = query->send > 0 ? query->began : 0;
                return;
            }
        }
    }
}

/* The hook has changed the run, so the request is recognised by its content and
 * its past. All requests that fit best must have the same stack. */
static char *
follow(Stage *self)
{
    const StacksQuery *query = self->query;
    SimTime until = query->began + LIMIT;
    const char *found = "";
    unsigned turn = 0;
    int best = -1;

    while (best < 3 && step(self, until)) {
        for (unsigned i = self->first; i < self->all->len; i++) {
            const Exchange *one = self->all->pdata[i];

            if (is_alike(query, one)) {
                int send = send_of(self, one);
                const char *text = send >= 0 ? self->texts->pdata[send] : "";
                int fit = 2 * (one->hash == query->hash) +
                          (past_of(self, one) == query->past);

                found = fit > best                                ? text
                        : fit == best && strcmp(found, text) != 0 ? ""
                                                                  : found;
                best = MAX(best, fit);
                until = ++turn == query->turn ? one->began + RIVALS : until;
            }
        }
    }
    return turn >= query->turn ? g_strdup(found) : NULL;
}

static char *
ask(Stage *self)
{
    while (self->answer == NULL && step(self, self->query->began + LIMIT)) {
    }
    self->query->cut = self->news == STACK_WIRE_NODE ? self->query->before : 0;
    return self->news == STACK_WIRE_GO    ? stack_go_frames(self->answer)
           : self->news == STACK_WIRE_JVM ? stack_jvm_frames(self->answer)
                                          : g_strdup(self->answer);
}

char *
stacks_ask(World *world, const Scenario *scenario, StacksQuery *query)
{
    g_autoptr(WorldVisit) visit = world_visit_watch(world);
    g_autoptr(GArray) links = g_array_new(FALSE, FALSE, sizeof(uint64_t));
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    Stage self = {query, visit, world_requests_all(world), .links = links,
                  .texts = texts};
    unsigned stage = query->stage++;
    g_autofree char *frames = NULL;
    g_autofree char *order = g_strdup_printf(
        STACK_WIRE_ORDER "%" PRIu64 " %u\n", stage == ASK ? query->link : 0,
        stage == FOLLOW ? 1 : query->send);

    g_assert(stage <= FOLLOW && query->cut != 0);
    query->cut = 0;
    world_visit_set_points(world, query->caller, order);
    if (stage == LOCATE) {
        locate(&self);
        return NULL;
    }
    frames = stage == ASK ? ask(&self) : follow(&self);
    return frames != NULL && strchr(frames, '\t') != NULL
               ? stack_source_json(world, scenario, query->caller, frames)
               : NULL;
}
