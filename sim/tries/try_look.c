/* SPDX-License-Identifier: Apache-2.0 */
/* The members of the object are for try_judge.c. */
#include "sim/tries/try_look.h"

#include <string.h>

#include "sim/engine/world_visit.h"
#include "sim/protocols/commands/commands_companion.h"
#include "sim/protocols/commands/test_faults.h"
#include "sim/tries/try_state.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"

#define MOMENT      SIM_S
#define ANSWER_TIME (120 * SIM_S)
/* How many later requests of the tests are watched: in a quick look, in a
 * patient one, and there while the caller has not reached the service again. */
#define LATER_QUICK   2u
#define LATER_PATIENT 5u
#define LATER_MAX     20u
#define EXCHANGES_MAX 1000u
#define LINES_MAX     200u

typedef struct Watch {
    World *world;
    const Scenario *scenario;
    const TryLook *look;
    const GPtrArray *all;
    const Exchange *struck, *asked; /* may be NULL */
    JsonBuilder *json, *lines;
    unsigned line_count;
    JsonObject *exits; /* a service -> how it has ended */
    SimTime now;
    SimTime calm_at; /* the fault has had its first consequences */
    unsigned later_at, later_count; /* the next exchange; those of the tests */
    bool tests_ended, handled;
} Watch;

static const char *
name_of(const Watch *self, NodeId id)
{
    return exchange_log_host(self->scenario, id);
}

static void
put(JsonBuilder *json, const char *name, JsonNode *taken)
{
    json_builder_add_value(json_builder_set_member_name(json, name), taken);
}

static void
add_line(Watch *self, NodeId id, Slice text)
{
    char line[400];
    g_autoptr(GRegex) colours =
        g_regex_new("\\x1b\\[[\\d;]*m", G_REGEX_RAW, 0, NULL);
    g_autofree char *own = g_strdup_printf("%.*s", (int)text.size, text.data);
    g_autofree char *plain =
        g_regex_replace_literal(colours, own, -1, 0, "", 0, NULL);

    commands_companion_copy(line, sizeof line, slice_text(plain));
    json_builder_begin_object(self->lines);
    json_text_number(self->lines, "at_ns", (gint64)self->now);
    json_text_member(self->lines, "host", name_of(self, id));
    json_text_member(self->lines, "text", line);
    json_builder_end_object(self->lines);
}

static void
on_probe(Watch *self, NodeId id, const Effect *probe)
{
    const MailboxFields *fields = mailbox_fields(probe);
    bool ends = probe->probe.id == MAILBOX_PROBE_EXIT &&
                fields->exit.is_command != 0 &&
                fields->exit.end != MAILBOX_END_STOPPED;

    if (probe->probe.id == MAILBOX_PROBE_DEFEAT) {
        g_autofree char *why = commands_companion_clean(record_payload(probe));

        json_text_member(self->json, "defeat", why);
    } else if (id > self->scenario->node_count) {
        self->tests_ended |= ends;
    } else if (ends && !world_visit_is_failing(self->world, id)) {
        g_autoptr(GString) text = g_string_new("its command ");

        commands_companion_ending(text, fields->exit.status);
        add_line(self, id, slice_text(text->str));
        self->calm_at = MAX(self->calm_at, self->now);
        json_object_set_string_member(
            self->exits, name_of(self, id),
            fields->exit.end == MAILBOX_END_STAYS ? "stays" : "again");
    } else if (probe->probe.id == PROBE_PRINTED &&
               self->look->depth != TRY_QUICK &&
               self->line_count++ < LINES_MAX) {
        add_line(self, id, record_payload(probe));
    }
}

/* Lets the world go on to @until, or until @is_done, which may be NULL. */
static void
watch(Watch *self, SimTime until, bool (*is_done)(Watch *self))
{
    g_autoptr(WorldVisit) visit = world_visit_watch(self->world);

    while (is_done == NULL || !is_done(self)) {
        const Record *record = world_visit_next(visit, until);

        if (record == NULL) {
            self->now = MAX(self->now, until);
            return;
        }
        self->now = event_at(record->event);
        for (unsigned i = 0; record->input != NULL && i < record->fx->count;
             i++) {
            if (record->fx->items[i].kind == EFFECT_PROBE) {
                on_probe(self, event_cell(record->event),
                         &record->fx->items[i]);
            }
        }
    }
}

static bool
is_answered(Watch *self)
{
    return self->asked == NULL || self->asked->end != EXCHANGE_WAITS;
}

static bool
has_worked(const Exchange *exchange)
{
    return !try_requests_has_failed(exchange) && exchange->fault == FAULT_NONE;
}

/* Returns true if the caller has reached the service since the fault. */
static bool
is_back(const Watch *self)
{
    const Exchange *struck = self->struck;

    for (unsigned i = struck != NULL ? struck->number : UINT_MAX;
         i < self->all->len; i++) {
        const Exchange *one = self->all->pdata[i];

        if (has_worked(one) &&
            name_of(self, one->caller) == name_of(self, struck->caller) &&
            name_of(self, one->service) == name_of(self, struck->service)) {
            return true;
        }
    }
    return struck == NULL;
}

/* Returns true if later answers can only show whether the caller is back: it
 * has reported the fault, or has repeated a request that never arrived. */
static bool
is_handled(const Watch *self)
{
    const Exchange *struck = self->struck;

    if (struck == NULL || (self->asked != NULL && !has_worked(self->asked))) {
        return struck != NULL;
    }
    for (unsigned i = struck->number;
         struck->fault_before && i < self->all->len; i++) {
        const Exchange *one = self->all->pdata[i];

        if (has_worked(one) && one->hash == struck->hash) {
            return true;
        }
    }
    return false;
}

static bool
has_seen_enough(Watch *self)
{
    if (self->handled && is_back(self)) {
        return true;
    }
    for (; self->later_at < self->all->len; self->later_at++) {
        const Exchange *one = self->all->pdata[self->later_at];

        if (!try_requests_is_test(one, self->scenario)) {
            continue;
        }
        if (one->end == EXCHANGE_WAITS) {
            break;
        }
        if (++self->later_count >= (self->look->depth == TRY_QUICK ? LATER_QUICK
                                    : self->look->depth == TRY_THOROUGH
                                        ? EXCHANGES_MAX
                                    : is_back(self) ? LATER_PATIENT
                                                    : LATER_MAX)) {
            return true;
        }
    }
    return self->tests_ended;
}

static void
add_answer(JsonBuilder *json, const Exchange *exchange)
{
    TryAnswer answer = try_requests_answer(exchange);

    json_builder_begin_object(json);
    json_text_member(json, "name", exchange->name);
    json_text_member(json, "status", answer.status);
    json_text_member(json, "content", exchange->answer_content);
    json_text_number(json, "service", exchange->service);
    json_text_number(json, "shape", (gint64)(answer.shape >> 1));
    json_text_number(json, "trouble", answer.trouble);
    json_text_number(json, "regrets", answer.regrets);
    json_text_number(json, "unread", exchange->protocol[0] == '\0');
    json_text_number(json, "waits", exchange->end == EXCHANGE_WAITS);
    json_builder_end_object(json);
}

static void
add_exchange(const Watch *self, const Exchange *one)
{
    static const char *const ends[] = {"waits",   "answered", "broken",
                                       "refused", "sent",     "pushed"};
    static const char *const roles[] = {"commits", "writes", "reads",
                                        "prepares"};
    JsonBuilder *json = json_builder_begin_object(self->json);
    bool of_test = one->caller > self->scenario->node_count;

    json_text_number(json, "number", one->number);
    json_text_member(json, "caller", name_of(self, one->caller));
    json_text_member(json, "service", name_of(self, one->service));
    json_text_number(json, "of_test", of_test);
    json_text_member(json, "protocol", one->protocol);
    json_text_member(json, "name", one->name);
    json_text_member(json, "content", one->content);
    json_text_member(json, "answer", one->answer);
    json_text_member(json, "answer_content", one->answer_content);
    json_text_member(json, "end", ends[one->end]);
    json_text_number(json, "trouble", try_requests_has_failed(one));
    json_text_member(json, "role", roles[one->role]);
    json_text_number(json, "idle", (one->write ?: one)->idle);
    json_text_number(json, "background",
                     !of_test && !try_requests_root(one, self->scenario));
    json_text_number(json, "began_ns", (gint64)one->began);
    json_text_number(json, "ended_ns",
                     one->ended == SIM_NEVER ? -1 : (gint64)one->ended);
    json_text_member(json, "fault",
                     one->fault != FAULT_NONE ? fault_kind_name(one->fault)
                                              : "");
    json_text_number(json, "fault_before", one->fault_before);
    json_text_number(json, "once", (uint32_t)one->once);
    json_builder_end_object(json);
}

static void
add_exchanges(const Watch *self, unsigned most)
{
    json_builder_begin_array(
        json_builder_set_member_name(self->json, "exchanges"));
    for (unsigned i = self->look->from; i < self->all->len; i++) {
        if (i - self->look->from < most ||
            self->all->pdata[i] == self->struck) {
            add_exchange(self, self->all->pdata[i]);
        }
    }
    json_builder_end_array(self->json);
}

static SimTime
time_to_settle(const Watch *self)
{
    SimTime recovery = TEST_FAULTS_RECOVERY;

    for (unsigned i = 0; i < self->scenario->client_group_count; i++) {
        recovery = MAX(recovery, self->scenario->clients[i].command.recovery);
    }
    return self->look->depth == TRY_QUICK ? MOMENT
                                          : 3 * recovery + self->look->duration;
}

/* Lets the tests go on. Notes their answers, and who calls whom. */
static void
add_later(Watch *self)
{
    unsigned first = self->later_at = self->all->len;

    self->handled = is_handled(self);
    world_visit_hold_clients(self->world, false);
    watch(self, world_visit_now(self->world) + 2 * time_to_settle(self),
          has_seen_enough);
    json_builder_begin_array(json_builder_set_member_name(self->json, "later"));
    for (unsigned i = first; i < self->all->len; i++) {
        if (try_requests_is_test(self->all->pdata[i], self->scenario)) {
            add_answer(self->json, self->all->pdata[i]);
        }
    }
    json_builder_end_array(self->json);
    json_text_number(self->json, "back", is_back(self));
    for (unsigned i = first; i < self->all->len; i++) {
        const Exchange *one = self->all->pdata[i];
        g_autofree char *pair =
            g_strconcat(name_of(self, one->caller), " calls ",
                        name_of(self, one->service), NULL);

        if (has_worked(one)) {
            json_text_number(self->json, pair, 1);
        }
    }
}

/* Returns true if a service has committed something for the tests' request. */
static bool
has_committed(const Watch *self)
{
    for (unsigned i = self->asked->number; i < self->all->len; i++) {
        const Exchange *one = self->all->pdata[i];

        if (one->role == READER_COMMITS && !one->fault_before &&
            try_requests_root(one, self->scenario) == self->asked) {
            return true;
        }
    }
    return false;
}

/* Returns true if a request has failed for which the tests waited at @at. */
static bool
has_any_failed(const Watch *self, SimTime at)
{
    for (unsigned i = 0; i < self->all->len; i++) {
        const Exchange *one = self->all->pdata[i];

        if (try_requests_is_test(one, self->scenario) && one->ended >= at &&
            one->end != EXCHANGE_WAITS && try_requests_has_failed(one)) {
            return true;
        }
    }
    return false;
}

static void
settle(Watch *self)
{
    const TryLook *look = self->look;
    SimTime began = self->now, lasted = look->duration;

    world_visit_hold_clients(self->world, true);
    watch(self, began + ANSWER_TIME, is_answered);
    json_text_number(self->json, "waited", (gint64)(self->now - began));
    if (look->heals && self->now - began < lasted) {
        lasted = self->now - began + 1;
        world_visit_heal(self->world);
    }
    json_text_number(self->json, "lasted", (gint64)lasted);
    self->calm_at =
        MAX(self->now, began + lasted) +
        (self->asked != NULL && self->asked->number == look->from ? 0 : MOMENT);
    watch(self,
          MAX(MAX(self->now, began + lasted), look->until) +
              time_to_settle(self),
          NULL);
    if (self->asked != NULL) {
        add_answer(json_builder_set_member_name(self->json, "answer"),
                   self->asked);
        json_text_number(self->json, "committed", has_committed(self));
        json_text_number(self->json, "others_failed",
                         has_any_failed(self, began));
    }
    add_exchanges(self, look->depth != TRY_QUICK ? EXCHANGES_MAX : 0);
    put(self->json, "state", try_state_read(self->world, self->scenario));
    json_text_number(self->json, "calm_ns",
                     (gint64)(self->calm_at + world_lookahead(self->world)));
    add_later(self);
}

/* A table is restless if it changes twice while the system is left alone. */
static void
add_restless(Watch *self)
{
    JsonNode *states[3];
    g_auto(GStrv) names = NULL;

    for (unsigned i = 0; i < G_N_ELEMENTS(states); i++) {
        watch(self,
              self->now + (i == 0 ? WORLD_REQUESTS_LATE : time_to_settle(self)),
              NULL);
        states[i] = try_state_read(self->world, self->scenario);
    }
    names = json_read_texts(states[2], "tables");
    json_builder_begin_array(
        json_builder_set_member_name(self->json, "restless"));
    for (char **name = names; *name != NULL; name++) {
        if (try_state_differs(states[0], states[1], *name) &&
            try_state_differs(states[1], states[2], *name)) {
            json_builder_add_string_value(self->json, *name);
        }
    }
    json_builder_end_array(self->json);
    put(self->json, "state", states[0]);
    json_node_unref(states[1]);
    json_node_unref(states[2]);
}

JsonNode *
try_look_at(World *world, const Scenario *scenario, const TryLook *look)
{
    g_autoptr(JsonBuilder) json = json_builder_begin_object(json_builder_new());
    g_autoptr(JsonBuilder) lines = json_builder_begin_array(json_builder_new());
    g_autoptr(JsonObject) exits = json_object_new();
    Watch self = {world,          scenario,
                  look,           world_requests_all(world),
                  .json = json,   .lines = lines,
                  .exits = exits, .now = world_visit_now(world)};
    unsigned troubles = 0;

    for (unsigned i = 0; i < self.all->len; i++) {
        const Exchange *one = self.all->pdata[i];

        self.struck = one->fault != FAULT_NONE ? one : self.struck;
        self.asked = i == look->asked ? one : self.asked;
        troubles +=
            try_requests_is_test(one, scenario) && try_requests_has_failed(one);
    }
    json_text_number(json, "struck", self.struck != NULL);
    json_text_number(json, "troubles", troubles);
    if (look->depth == TRY_BASELINE) {
        add_restless(&self);
    } else if (look->depth == TRY_WHOLE) {
        add_exchanges(&self, LATER_MAX);
    } else {
        settle(&self);
    }
    put(json, "lines", json_builder_get_root(json_builder_end_array(lines)));
    put(json, "exits", json_node_init_object(json_node_alloc(), exits));
    return json_builder_get_root(json_builder_end_object(json));
}
