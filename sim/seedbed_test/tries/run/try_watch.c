/* SPDX-License-Identifier: Apache-2.0 */
/* Exits go into the observation. Lines and exchanges are only for the page. */
#include "sim/seedbed_test/tries/run/try_watch.h"

#include <string.h>

#include "sim/linux/containers/world_visit.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/linux/verdicts/crash_report.h"
#include "sim/linux/verdicts/test_wording.h"
#include "sim/util/json_text.h"

#define LINES_MAX    200u
#define TRAILING_MAX 2u
#define OUTPUT_SIZE  32768u
#define TOUCHES_SIZE 1000u
/* No usual runner gives a test less time. */
#define TIME_OUT_MIN (1900 * SIM_MS)
/* The runners of JavaScript abandon a test at once after an unhandled error. */
#define UNCAUGHT "(?i)unhandled ?(promise )?rejection|\\buncaught"
#define REPORTS                                                                \
    "^ *not ok \\d|^  +\\d+\\) |\\d (specs?|failing)\\b|^Tests: .*failed"

static char *
name_of(const TryWatch *self, NodeId id)
{
    return (char *)scenario_host_name(self->scenario, id);
}

static void
add_line(TryWatch *self, NodeId id, const char *text)
{
    g_autoptr(JsonBuilder) json = json_builder_begin_object(json_builder_new());

    json_text_number(json, "at_ns", (gint64)self->now);
    json_text_member(json, "host", name_of(self, id));
    json_text_member(json, "text",
                     try_record_text(self->arena, "%.400s", text));
    json_array_add_element(
        self->lines, json_builder_get_root(json_builder_end_object(json)));
}

static void
on_line(TryWatch *self, NodeId id, Slice bytes)
{
    GString *output = self->outputs->pdata[id];
    g_autofree char *line = commands_companion_clean(bytes);

    if (output->len > OUTPUT_SIZE) {
        g_string_erase(output, 0, OUTPUT_SIZE / 2);
    }
    g_string_append_printf(output, "%s\n", line);
    if (id == self->look->gate.host && self->look->gate.alone &&
        self->struck != NULL && self->ran < TIME_OUT_MIN) {
        self->reported |= test_wording_matches(line, REPORTS);
        if (self->uncaught == NULL && test_wording_matches(line, UNCAUGHT)) {
            self->uncaught = TRY_RECORD_NEW(self->arena, try_exit);
            self->uncaught->service = name_of(self, id);
            self->uncaught->error = try_record_text(self->arena, "%.150s",
                                                    line + strspn(line, " "));
        }
    }
    if (try_look_does(self->look, TRY_TELL) &&
        json_array_get_length(self->lines) < LINES_MAX) {
        add_line(self, id, line);
    }
}

/* A supervisor may print some lines after the report of its child. */
static TryExit *
take_words(TryWatch *self, NodeId id)
{
    GString *output = self->outputs->pdata[id];
    TryExit *one = TRY_RECORD_NEW(self->arena, try_exit);
    CrashCause cause = {0};

    for (unsigned i = 0; i <= TRAILING_MAX && output->len > 0 &&
                         !crash_report_read(output->str, CRASH_AT_EXIT, &cause);
         i++) {
        const char *end = memrchr(output->str, '\n', output->len - 1);

        g_string_truncate(output,
                          end != NULL ? (size_t)(end + 1 - output->str) : 0);
    }
    g_string_truncate(output, 0);
    one->service = name_of(self, id);
    one->what = try_record_text(self->arena, "%s", cause.what);
    one->error = try_record_text(self->arena, "%s", cause.plain);
    one->frame = try_record_text(self->arena, "%s", cause.frame);
    return one;
}

static void
on_end(TryWatch *self, NodeId id, const MailboxFields *fields, bool stays)
{
    g_autoptr(GString) text =
        g_string_new(fields->exit.is_command ? "its command " : "a process ");
    TryExit *one = take_words(self, id);

    one->stays = stays && fields->exit.end == MAILBOX_END_STAYS;
    TRY_RECORD_ADD(self->arena, self->seen, exits, one);
    commands_companion_ending(text, fields->exit.status);
    add_line(self, id, text->str);
    if (self->seen->state == NULL) {
        self->seen->calm_ns = MAX(self->seen->calm_ns, self->now);
    }
}

/* The process that serves a held request has crashed if it exits, unless its
 * test has given up. A server may have a process for each request. */
static void
on_gate_probe(TryWatch *self, NodeId id, const Effect *probe)
{
    const MailboxFields *fields = mailbox_fields(probe);
    const Exchange *served = self->asked
                                 ?: self->look->from < self->all->len
                                    ? self->all->pdata[self->look->from]
                                    : NULL;
    bool alone = self->look->gate.alone;

    if (probe->probe.id == PROBE_PRINTED) {
        on_line(self, id, record_payload(probe));
    } else if (probe->probe.id == TAP_PROBE) {
        self->deaf |= probe->probe.values[0] == TAP_DEAF;
    } else if (probe->probe.id == MAILBOX_PROBE_EXIT && served != NULL &&
               fields->exit.process == served->server &&
               (alone ? self->ran < TIME_OUT_MIN && self->struck != NULL
                      : self->deaf || fields->exit.status != 0)) {
        if (alone &&
            (self->reported || fields->exit.status == 0 ||
             (self->cleared &&
              !crash_report_read(((GString *)self->outputs->pdata[id])->str,
                                 CRASH_AT_EXIT, &(CrashCause){0})))) {
            self->seen->moved = true; /* the runner has finished */
            return;
        }
        on_end(self, id, fields,
               alone || self->deaf || self->look->gate.tap == 0);
        self->crashed = true;
        self->seen->moved &= self->checked < self->all->len;
    }
}

/* Returns true if the tests themselves have sent @statement before. */
static bool
is_fixture(const TryWatch *self, const Exchange *statement)
{
    for (unsigned i = 0; i < statement->number; i++) {
        const Exchange *one = self->all->pdata[i];

        if (one->of_tests && one->hash == statement->hash) {
            return true;
        }
    }
    return false;
}

/* A test that gives up closes its connection, cleans up, or lets the next test
 * send a request. */
static void
note_move(TryWatch *self)
{
    const Exchange *asked = self->asked;

    for (; self->checked < self->all->len; self->checked++) {
        const Exchange *one = self->all->pdata[self->checked];
        const Exchange *root = try_requests_root(one);
        bool late = self->ran > TIME_OUT_MIN;
        bool clears = asked != NULL &&
                      one->hash != (self->struck ?: asked)->hash &&
                      (exchange_log_does(one, "DELETE " TRY_REQUESTS_CLEARS) ||
                       (late && exchange_log_does(one, "DEL UNLINK")));

        if (one->caller != self->look->gate.host || root == NULL) {
            continue;
        }
        if (root->resent) { /* while it hangs, it seems to send everything */
            self->seen->moved |= late && one->began > root->began + SIM_S &&
                                 (clears || root->overlapped);
            continue;
        }
        self->cleared |= clears;
        if (asked == NULL
                ? self->held == TAP_HOLD_REQUEST && root->answering == SIM_NEVER
                : root->number > asked->number ||
                      (clears && (late || (self->struck != NULL &&
                                           is_fixture(self, one))))) {
            self->seen->moved = true;
            break;
        }
    }
    self->seen->moved |=
        asked != NULL && !self->crashed &&
        (asked->left || asked->overlapped || (self->cleared && self->reported));
}

static void
on_probe(TryWatch *self, NodeId id, const Effect *probe)
{
    const MailboxFields *fields = mailbox_fields(probe);
    bool ends = probe->probe.id == MAILBOX_PROBE_EXIT &&
                fields->exit.is_command != 0 &&
                fields->exit.end != MAILBOX_END_STOPPED;

    if (probe->probe.id == MAILBOX_PROBE_DEFEAT) {
        g_autofree char *why = commands_companion_clean(record_payload(probe));

        self->seen->defeat = try_record_text(self->arena, "%s", why);
    } else if (id > self->scenario->node_count) {
        self->seen->tests_passed |= ends && fields->exit.status == 0;
        self->seen->tests_failed |= ends && fields->exit.status != 0;
        if (id == self->look->gate.host && self->held != TAP_RELEASE) {
            on_gate_probe(self, id, probe);
        }
    } else if (ends && !world_visit_is_failing(self->world, id)) {
        on_end(self, id, fields, true);
    } else if (probe->probe.id == PROBE_PRINTED) {
        on_line(self, id, record_payload(probe));
    }
}

void
try_watch_until(TryWatch *watch, SimTime until, bool (*is_done)(void *user),
                void *user)
{
    g_autoptr(WorldVisit) visit = world_visit_watch(watch->world);

    while (is_done == NULL || !is_done(user)) {
        const Record *record = world_visit_next(visit, until);
        SimTime now =
            MAX(watch->now, record != NULL ? event_at(record->event) : until);

        watch->ran += watch->runs ? now - watch->now : 0;
        watch->now = now;
        if (record == NULL) {
            world_visit_pass(watch->world, until);
            return;
        }
        for (unsigned i = 0; record->input != NULL && i < record->fx->count;
             i++) {
            if (record->fx->items[i].kind == EFFECT_PROBE) {
                on_probe(watch, event_cell(record->event),
                         &record->fx->items[i]);
            }
        }
        if (watch->look->gate.timed && watch->held != TAP_RELEASE) {
            note_move(watch);
        }
    }
}

/* A request and its copy, each with its latest exchange so far. */
typedef struct Twins {
    const Exchange *roots[2], *last[2];
} Twins;

/* Returns 1 or 2 for the twin that has sent @one, or 0. While they overlap,
 * Exchange.parent may be wrong. But a twin that waits sends nothing. */
static int
twin_of(const TryWatch *self, Twins *twins, const Exchange *one)
{
    const Exchange *root = one->of_tests ? one : try_requests_root(one);
    const Exchange **last = twins->last;
    bool second = root != NULL && root->resent;

    if (root == NULL || (root != self->asked && !second) ||
        (self->look->heals < TRY_HEALS_LEVEL &&
         self->look->script.cut != TRY_CUT_ANSWER)) {
        return 0;
    }
    twins->roots[second] = root;
    if (one != root && last[0] != NULL && twins->roots[1] != NULL &&
        MIN(twins->roots[0]->ended, twins->roots[1]->ended) > one->began) {
        SimTime ends[] = {last[0]->ended, last[1] ? last[1]->ended : 0};

        second = MAX(ends[0], ends[1]) <= one->began &&
                         (one->link == last[0]->link ||
                          (last[1] && one->link == last[1]->link))
                     ? one->link != last[0]->link
                     : ends[1] < ends[0];
    }
    last[second] = one != root ? one : NULL;
    return 1 + second;
}

static void
add_exchange(const TryWatch *self, const Exchange *one, int twin)
{
    static const char *const ends[] = {"waits",   "answered", "broken",
                                       "refused", "sent",     "pushed"};
    static const char *const roles[] = {"commits", "writes", "reads",
                                        "prepares"};
    g_autoptr(JsonBuilder) json = json_builder_begin_object(json_builder_new());
    bool of_test = one->of_tests;

    json_text_number(json, "number", one->number);
    json_text_member(json, "caller",
                     of_test && self->look->gate.host != 0
                         ? "the test"
                         : name_of(self, one->caller));
    json_text_member(json, "service",
                     !of_test && one->from.tap != 0
                         ? "localhost"
                         : name_of(self, one->service));
    json_text_number(json, "twin", twin);
    json_text_number(json, "of_test", of_test);
    json_text_member(json, "protocol", one->protocol);
    json_text_member(json, "name", one->name);
    json_text_member(json, "content",
                     try_record_text(self->arena, "%.400s", one->content));
    json_text_member(json, "answer", one->answer);
    json_text_member(
        json, "answer_content",
        try_record_text(self->arena, "%.400s", one->answer_content));
    json_text_member(json, "end", ends[one->end]);
    json_text_number(json, "trouble", try_requests_has_failed(one));
    json_text_member(json, "role", roles[one->role]);
    json_text_number(json, "idle", (one->write ?: one)->idle);
    json_text_number(json, "background", !of_test && !try_requests_root(one));
    json_text_number(json, "began_ns", (gint64)one->began);
    json_text_number(json, "ended_ns",
                     one->ended == SIM_NEVER ? -1 : (gint64)one->ended);
    json_text_member(json, "fault",
                     one->fault != FAULT_NONE ? fault_kind_name(one->fault)
                                              : "");
    json_text_number(json, "fault_before", one->fault_before);
    json_text_number(json, "once", (uint32_t)one->once);
    json_array_add_element(
        self->exchanges, json_builder_get_root(json_builder_end_object(json)));
}

void
try_watch_tell(TryWatch *watch, unsigned most)
{
    Twins twins = {0};

    for (unsigned i = watch->look->from; i < watch->all->len; i++) {
        if (i - watch->look->from < most ||
            watch->all->pdata[i] == watch->struck) {
            add_exchange(watch, watch->all->pdata[i],
                         twin_of(watch, &twins, watch->all->pdata[i]));
        }
    }
}

static char *
error_of(const TryWatch *watch, const Exchange *one)
{
    return try_record_text(watch->arena, "%.200s",
                           one->answer_content[0] ? one->answer_content
                                                  : one->answer);
}

TryAsked *
try_watch_asked(const TryWatch *watch, const Exchange *exchange)
{
    TryAsked *asked = TRY_RECORD_NEW(watch->arena, try_asked);
    Answer answer = exchange_log_answer(exchange);
    char touches[TOUCHES_SIZE] = "";

    g_assert(exchange->of_tests);
    asked->number = exchange->number;
    asked->port = ports_target(exchange->link);
    asked->overtakes =
        watch->struck != NULL && exchange->number > watch->struck->number;
    asked->name = (char *)exchange->name;
    asked->service = name_of(watch, exchange->service);
    asked->hash = (uint32_t)exchange->hash;
    asked->host = exchange->service;
    asked->status = (char *)answer.status;
    asked->location = (char *)answer.location;
    asked->content = (char *)answer.content;
    asked->headers = (char *)answer.headers;
    asked->shape = answer.shape >> 11; /* JSON's numbers have 53 bits */
    asked->trouble = answer.trouble;
    asked->readable = answer.readable;
    asked->may_repeat = exchange->resent && try_requests_may_repeat(exchange);
    asked->encrypted = exchange->encrypted;
    asked->waits = exchange->end == EXCHANGE_WAITS;
    asked->refused = exchange->end == EXCHANGE_REFUSED;
    asked->writes = exchange->role == READER_COMMITS;
    for (unsigned i = exchange->number; i < watch->all->len; i++) {
        const Exchange *one = watch->all->pdata[i];
        char line[READER_NAME_SIZE];

        if (one->began > exchange->ended) {
            break;
        }
        if (answer.trouble && !g_str_has_prefix(one->protocol, "http") &&
            asked->denial[0] == '\0' && try_requests_is_denied(one)) {
            asked->denial = error_of(watch, one);
        }
        if (one == exchange || try_requests_root(one) == exchange) {
            asked->served += one != exchange && one->role != READER_PREPARES &&
                             one->end == EXCHANGE_ANSWERED &&
                             !try_requests_is_cut(one);
            asked->commits += one != exchange && one->role == READER_COMMITS &&
                              !(one->fault_before && try_requests_is_cut(one));
            g_snprintf(line, sizeof line, "%s %s\n",
                       name_of(watch, one->service), one->target);
            g_strlcat(touches, strstr(touches, line) ? "" : line,
                      sizeof touches);
        }
    }
    asked->touches = try_record_text(watch->arena, "%s", touches);
    return asked;
}

void
try_watch_uses(TryWatch *watch, unsigned first)
{
    g_autoptr(GHashTable) calls =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    TryObservation *seen = watch->seen;

    for (unsigned i = first, asked = 0; i < watch->all->len; i++) {
        const Exchange *one = watch->all->pdata[i],
                       *root = try_requests_root(one);
        char *key = g_strjoin(" ", name_of(watch, one->caller),
                              name_of(watch, one->service), one->name, NULL);
        TryCall *call = g_hash_table_lookup(calls, key);

        asked += asked < seen->n_later && seen->later[asked]->number == i;
        if (call == NULL) {
            call = TRY_RECORD_NEW(watch->arena, try_call);
            call->caller = name_of(watch, one->caller);
            call->service = name_of(watch, one->service);
            call->statement = (char *)one->name;
            call->first = asked;
            call->pushed = one->end == EXCHANGE_PUSHED;
            call->has_schema = !word_list_has(one->protocol, "redis amqp");
            if (!one->of_tests || !g_str_has_prefix(one->protocol, "http")) {
                TRY_RECORD_ADD(watch->arena, seen, uses, call);
            }
        }
        g_hash_table_insert(calls, key, call);
        if (try_requests_is_denied(one)) {
            call->denied++;
            call->fails = root != NULL && try_requests_has_failed(root);
            call->error = error_of(watch, one);
        } else if (one->end == EXCHANGE_WAITS ||
                   !try_requests_has_failed(one)) {
            call->denied = 0;
            call->worked += one->role != READER_PREPARES;
            if (one->role == READER_COMMITS && !(one->write ?: one)->idle &&
                one->caller <= watch->scenario->node_count &&
                (root == NULL || call->pushed) && call->jobs++ == 0) {
                call->first = asked;
            }
        }
    }
}

TryWatch
try_watch_begin(Arena *arena, World *world, const Scenario *scenario,
                const TryLook *look)
{
    TryWatch watch = {arena,
                      world,
                      scenario,
                      look,
                      world_requests_all(world),
                      TRY_RECORD_NEW(arena, try_observation),
                      .now = world_visit_now(world),
                      .began = world_visit_now(world),
                      .lines = json_array_new(),
                      .exchanges = json_array_new(),
                      .outputs = g_ptr_array_new()};

    for (NodeId id = 0;
         id <= MAX(scenario->node_count, (NodeId)look->gate.host); id++) {
        g_ptr_array_add(watch.outputs, g_string_new(NULL));
    }
    for (unsigned i = 0; i < watch.all->len; i++) {
        const Exchange *one = watch.all->pdata[i];

        watch.struck = one->fault != FAULT_NONE ? one : watch.struck;
    }
    watch.checked = watch.all->len;
    watch.seen->struck = watch.struck != NULL;
    return watch;
}

TryObservation *
try_watch_end(TryWatch *watch)
{
    g_autoptr(JsonObject) story = json_object_new();
    g_autoptr(JsonNode) root = json_node_init_object(json_node_alloc(), story);
    g_autofree char *text = NULL;

    json_object_set_array_member(story, "exchanges", watch->exchanges);
    json_object_set_int_member(story, "began_ns", (gint64)watch->began);
    json_object_set_array_member(story, "lines", watch->lines);
    text = json_to_string(root, FALSE);
    watch->seen->story = try_record_text(watch->arena, "%s", text);
    if (watch->seen->moved) {
        watch->seen->last_words = watch->uncaught;
    } else if (watch->struck != NULL &&
               watch->struck->caller < watch->outputs->len &&
               try_look_does(watch->look, TRY_TELL)) {
        watch->seen->last_words = take_words(watch, watch->struck->caller);
    }
    watch->seen->calm_ns += world_lookahead(watch->world);
    for (unsigned i = 0; i < watch->outputs->len; i++) {
        g_string_free(watch->outputs->pdata[i], TRUE);
    }
    g_ptr_array_unref(watch->outputs);
    return watch->seen;
}
