/* SPDX-License-Identifier: Apache-2.0 */
/* Also has the functions of declared.h that other services call to use these
 * tables: for events, settings and ids. */
#include "nodes/declared/call_cluster.h"

#include "nodes/declared/settings.h"
#include "nodes/declared/topics.h"
#include "nodes/hash.h"
#include "nodes/service/call_facts.h"
#include "nodes/tables/message_json.h"
#include "proto/call.pb-c.h"

#define WATCH_BYTES     (256u * 1024) /* an answer ends after this much data */
#define UNREAD_MAX      (32u << 20)   /* bytes of CallState.unread */
#define DROPPED_MAX     1000u
#define ANSWER_OVERHEAD 400u          /* bytes, for cluster_key_memory */
#define EVENTS_MIN      (128u * 1024) /* bytes, even with a small budget */
/* With an operation's name, the variable for its use of the reserve. */
#define RESERVE "reserve "
#define STRICT  "strict room"

typedef Seedbed__Call__Answer Answer;
typedef Seedbed__Call__Event Event;
typedef Seedbed__Call__Share Share;
typedef Seedbed__Call__Variable Variable;

/* Old events give way, and a command that frees memory may publish some. */
TABLE(events, Event, seedbed__call__event, .shape.key = "id",
      .bounds_itself = true);
/* For each topic and tenant, the id of the last event that is no longer kept.
 * So a watcher of rare events does not expire because of the others. If there
 * are too many rows, the topic "" stands for a tenant's further ones. */
TABLE(dropped, Event, seedbed__call__event, .shape.key = "topic tenant",
      .shape.indexes = {"id"});
TABLE(variables, Variable, seedbed__call__variable, .shape.key = "name");
TIMED_TABLE(answers, Answer, seedbed__call__answer, forget_answer,
            .shape.key = "tenant key", .slack = 10 * SIM_S);
TABLE(shares, Share, seedbed__call__share, .shape.key = "tenant",
      .shape.indexes = {"bytes"}, .bounds_itself = true);

/* Their numbers, for use in the calls of other services. */
enum { EVENTS, DROPPED, VARIABLES, SHARES };

static Variable *
variable(CallState *state, const char *name)
{
    return tables_get(state->tables, VARIABLES,
                      &(Variable){.name = (char *)name}, &state->arena);
}

/* Events */

static uint64_t
event_bytes(const Event *event)
{
    return seedbed__call__event__get_packed_size(event) + 256;
}

/* Adds @event to the share of its tenant, or takes it away if @sign is -1. */
static void
count_event(Call *call, const Event *event, int sign)
{
    CallState *state = ((CallFrame *)call)->state;
    Share fresh = {.tenant = event->tenant, .first = event->id}, *share;

    if (*event->tenant == '\0') {
        return;
    }
    share = tables_get(state->tables, SHARES, &fresh, &state->arena) ?: &fresh;
    g_assert(sign > 0 || share->bytes >= event_bytes(event));
    share->bytes += (uint64_t)sign * event_bytes(event);
    if (share->bytes > 0) {
        tables_put(state->tables, SHARES, share);
    } else {
        tables_remove(state->tables, SHARES, share);
    }
}

static void
publish(Call *call, Event event)
{
    CallFrame *frame = (CallFrame *)call;

    g_assert(!frame->query);
    event.id = ++frame->state->last_event;
    event.time = call->wall;
    event.tenant = (char *)call->tenant;
    tables_put(frame->state->tables, EVENTS, &event);
    count_event(call, &event, 1);
    g_ptr_array_add(frame->state->topics, event.topic);
}

void
call_publish(Call *call, const char *name, const void *message, size_t size)
{
    CallFrame *frame = (CallFrame *)call;
    const Catalog *catalog = frame->state->catalog;
    const char *service = catalog->services[frame->service]->name;
    char *topic = call_alloc(call, strlen(service) + strlen(name) + 2);
    char *own = g_stpcpy(g_stpcpy(topic, service), ".");
    const ProtobufCMessageDescriptor *type;
    Slice packed;

    g_stpcpy(own, name);
    g_strdelimit(own, "_", '.');
    if ((type = catalog_event(catalog, topic)) == NULL) {
        g_error("the message Events of %s has no field %s", service, name);
    }
    packed = call_pack(call, type, message, size);
    publish(call, (Event){.topic = topic,
                          .packed = {packed.size, (uint8_t *)packed.data}});
}

void
call_publish_json(Call *call, const char *topic, const char *json)
{
    REQUIRE(topics_valid(topic, false), "invalid",
            "'%s' is no topic; expected words with dots between them", topic);
    REQUIRE(catalog_service(((CallFrame *)call)->state->catalog, topic) < 0,
            "invalid", "the topic %s belongs to a service", topic);
    publish(call,
            (Event){.topic = call_text(call, "%s", topic),
                    .data = &(Seedbed__Call__Json){.text = (char *)json}});
}

void
call_cluster_forget(CallState *state, uint64_t read)
{
    g_clear_pointer(&state->unread, tables_free);
    state->read = read;
}

static void
drop(Call *call, Event *event)
{
    CallState *state = ((CallFrame *)call)->state;
    Event *gone = GET(dropped, .topic = event->topic, .tenant = event->tenant);

    if (gone == NULL && call_count(call, &dropped) < DROPPED_MAX) {
        gone = NEW(Event, .topic = event->topic, .tenant = event->tenant);
    }
    gone = gone ?: GET_OR_NEW(dropped, .topic = "", .tenant = event->tenant);
    gone->id = MAX(gone->id, event->id);
    PUT(dropped, gone);
    REMOVE_ROW(events, event);
    count_event(call, event, -1);
    if (event->id > state->read) {
        state->unread =
            state->unread
                ?: tables_new(state->catalog->shapes, 1, (char[99]){0}, 99);
        tables_put(state->unread, EVENTS, event);
        tables_commit(state->unread);
        if (tables_bytes(state->unread, EVENTS) > UNREAD_MAX) {
            call_cluster_forget(state, UINT64_MAX);
        }
    }
}

/* Returns the event that gives way next. Of the tenants, the one with the most
 * bytes loses its oldest, so that a flood spares the events of the others. */
static Event *
next_to_drop(Call *call, uint64_t most)
{
    Event *oldest = FIRST(events, "");
    Share *largest = FIRST(shares, "bytes<=", .bytes = UINT64_MAX);

    if (largest == NULL ||
        (*oldest->tenant == '\0' && largest->bytes <= most / 4)) {
        return oldest;
    }
    EACH (event, events, "id>=", .id = largest->first) {
        if (strcmp(event->tenant, largest->tenant) == 0) {
            largest->first = event->id;
            PUT(shares, largest);
            return event;
        }
    }
    g_assert_not_reached();
}

static void
trim(Call *call, CallState *state)
{
    uint64_t kept = call_setting(call, "events_kept");
    uint64_t most =
        MIN(kept, MAX((state->room ?: UINT64_MAX) / 32, EVENTS_MIN));

    if (state->strict && state->room != 0) {
        uint64_t rows = call_total(state, true) - call_bytes(call, &events);
        uint64_t limit = state->room + state->room / 32;

        most = MIN(most, MAX(limit - MIN(rows, limit), state->room / 64));
    }
    /* A new event that cannot stay displaces no others. */
    EACH (event, events,
          "id>=", .id = state->last_event + 1 - state->topics->len) {
        if (event_bytes(event) > most) {
            drop(call, event);
        }
    }
    while (call_bytes(call, &events) > most) {
        drop(call, next_to_drop(call, most));
    }
}

void
call_cluster_trim(CallState *state)
{
    (void)call_function(state, 0, (DeclaredFunction)trim, state);
}

static void
add_json(Call *call, Event *event)
{
    CallState *state = ((CallFrame *)call)->state;
    const ProtobufCMessageDescriptor *type =
        catalog_event(state->catalog, event->topic);
    Slice packed = slice_of(event->packed.data, event->packed.len);
    void *message = type ? arena_unpack(&state->arena, type, packed) : NULL;

    if (message != NULL) {
        g_autoptr(GString) text = g_string_new(NULL);

        message_json_write(message, text);
        event->data =
            NEW(Seedbed__Call__Json, .text = call_text(call, "%s", text->str));
    }
    event->packed.len = 0;
}

static bool
is_wanted(const Call *call, const Seedbed__Call__Watch *in, const Event *event)
{
    bool matches =
        *event->topic == '\0' || topics_match(in->pattern, event->topic);

    for (size_t i = 0; i < in->n_patterns; i++) {
        matches |= topics_match(in->patterns[i], event->topic);
    }
    return matches && event->id > in->after &&
           (*call->tenant == '\0' || strcmp(call->tenant, event->tenant) == 0);
}

/* Fails if a wanted event is gone. A watch that has waited for @pattern has
 * missed none. Returns a walk over CallState.unread, or NULL. */
static TableScan *
require_kept(Call *call, const Seedbed__Call__Watch *in, const char *pattern)
{
    CallState *state = ((CallFrame *)call)->state;

    if (state->waited != NULL && state->read != UINT64_MAX &&
        (in->after >= state->read ||
         *state->waited == hash_slice((Slice[]){slice_text(pattern)}))) {
        return state->unread == NULL
                   ? NULL
                   : tables_scan_after(state->unread, EVENTS,
                                       NEW(Event, .id = in->after),
                                       &state->arena);
    }
    EACH (gone, dropped, "id>=", .id = in->after) {
        REQUIRE(!is_wanted(call, in, gone), "expired",
                "events after this id are no longer kept");
    }
    return NULL;
}

OPERATION(watch, Seedbed__Call__Watch)
{
    const CallState *state = ((CallFrame *)call)->state;
    const char *pattern = in->n_patterns == 0   ? in->pattern
                          : in->n_patterns == 1 ? in->patterns[0]
                                                : ">";
    TableScan *table =
                  call_scan(call, &events, "id>=", NEW(Event, .id = in->after)),
              *unread;
    Event *kept = call_next(call, table), *trimmed;
    Seedbed__Call__Watched out = {0};
    size_t bytes = 0;

    REQUIRE(in->n_patterns <= (*in->pattern ? 0 : 16), "invalid",
            "expected a pattern, or up to 16 patterns");
    for (size_t i = 0; i < MAX(in->n_patterns, 1); i++) {
        const char *one = in->n_patterns > 0 ? in->patterns[i] : pattern;

        REQUIRE(topics_valid(one, true), "invalid", "'%s' is no pattern", one);
    }
    REQUIRE(state->stale || in->after <= state->last_event, "invalid",
            "after is beyond the id of the newest event");
    unread = require_kept(call, in, pattern);
    trimmed = unread != NULL ? call_next(call, unread) : NULL;
    while (kept != NULL || trimmed != NULL) {
        bool is_kept =
            trimmed == NULL || (kept != NULL && kept->id < trimmed->id);
        Event *event = is_kept ? kept : trimmed;

        *(is_kept ? &kept : &trimmed) =
            call_next(call, is_kept ? table : unread);
        if (out.n_events == CLAMP(in->limit ?: 100, 1, 1000) ||
            bytes > WATCH_BYTES) {
            break;
        }
        out.after = event->id;
        if (is_wanted(call, in, event)) {
            add_json(call, event);
            bytes += event->data != NULL ? strlen(event->data->text) : 0;
            APPEND(&out, events, event);
        }
    }
    if (out.n_events == 0) {
        /* The events of other topics and tenants need not be read again. */
        Seedbed__Call__Watch again = *in;

        again.after = MAX(in->after, out.after);
        call_wait_again(call, pattern,
                        call_pack(call, &seedbed__call__watch__descriptor,
                                  &again, sizeof(again)));
    }
    ANSWER(&out);
}

OPERATION(position, Seedbed__Call__Nothing)
{
    ANSWER(&(Seedbed__Call__Watched){
        .after = ((CallFrame *)call)->state->last_event});
}

/* Commands with a key */

typedef struct Keyed {
    const CatalogOperation *operation;
    Slice body;
    Answer *answer;
} Keyed;

/* Adds @answer to the bytes of its tenant or user, or takes it away if @sign is
 * -1. */
static uint64_t
count_answer(Call *call, const Answer *answer, int sign)
{
    CallState *state = ((CallFrame *)call)->state;
    char *name = call_text(
        call, "answers %s %.*s", answer->tenant,
        *answer->tenant == '\0' && *answer->key == '@' ? 17 : 0, answer->key);
    Variable *sum = variable(state, name) ?: NEW(Variable, .name = name);

    sum->number += (uint64_t)sign * (answer->bytes.len + ANSWER_OVERHEAD);
    PUT(variables, sum);
    return sum->number;
}

static void
forget_answer(Call *call, Answer *answer)
{
    count_answer(call, answer, -1);
}

/* Completes Keyed.answer. A failure undoes the command, and keeps no key. */
static void
run_keyed(Call *call, void *message)
{
    Keyed *keyed = message;
    Answer *own = keyed->answer;
    Answer *first = GET(answers, .tenant = own->tenant, .key = own->key);
    uint64_t room = ((CallFrame *)call)->state->room;
    Outcome outcome;

    if (first != NULL) {
        REQUIRE(first->request == own->request, "key_reused",
                "another request had this key");
        keyed->answer = first;
        return;
    }
    call->tenant = own->tenant; /* the owner of the new rows */
    outcome = call_operation(((CallFrame *)call)->state, keyed->operation,
                             keyed->body, own->tenant);
    own->kind = outcome.kind;
    own->name = (char *)outcome.name.data ?: "";
    own->bytes = (ProtobufCBinaryData){outcome.bytes.size,
                                       (uint8_t *)outcome.bytes.data};
    own->deadline = call->now + call_setting(call, "key_lifetime");
    /* These refusals are temporary, so a later try may succeed. */
    if (!g_strv_contains(
            (const char *[]){"no_memory", "quota", "busy", "unavailable", NULL},
            own->name) &&
        !g_str_has_prefix(own->name, "too_many")) {
        REQUIRE(count_answer(call, own, 1) <= call_setting(call, "key_memory"),
                "quota", "too many answers are kept for keys; try later");
        PUT(answers, own);
        /* Keys have a reserve, so that they work with full tables, too. */
        REQUIRE(room == 0 || call_total(((CallFrame *)call)->state, true) -
                                     call_bytes(call, &events) <=
                                 room + room / 32,
                "no_memory", "the tables and the keys fill the memory budget");
    }
}

Outcome
call_cluster_once(CallState *state, const CatalogOperation *operation,
                  const Envelope *envelope, char *tenant)
{
    char key[ENVELOPE_NAME_MAX + 1] = "";
    Answer own = {.tenant = tenant,
                  .key = memcpy(key, envelope->key.data, envelope->key.size),
                  .request = call_facts_hash(envelope->operation,
                                             envelope->tenant, envelope->body)};
    Keyed keyed = {operation, envelope->body, &own};
    Outcome failure = call_function(state, 0, run_keyed, &keyed);
    const Answer *answer = keyed.answer;

    return failure.kind == OUTCOME_FAILED
               ? failure
               : (Outcome){answer->kind, slice_text(answer->name),
                           slice_of(answer->bytes.data, answer->bytes.len)};
}

/* The reserve of full tables */

/* Returns the operation that uses least of the reserve, or NULL if none uses
 * it. Stores the use of all in @sum. */
static Variable *
least_use(CallState *state, uint64_t *sum)
{
    TableScan *scan =
        tables_scan(state->tables, VARIABLES,
                    "name>=", &(Variable){.name = RESERVE}, &state->arena);
    Variable *use, *least = NULL;

    *sum = 0;
    while ((use = tables_next(scan)) != NULL &&
           g_str_has_prefix(use->name, RESERVE)) {
        *sum += use->number;
        least = least == NULL || use->number < least->number ? use : least;
    }
    return least;
}

/* An operation gets half of what the others leave. So one that keeps growing
 * rows does not block another, such as a "stop" that a "remove" needs. */
bool
call_cluster_use_reserve(Call *call, const char *operation, int64_t growth)
{
    CallState *state = ((CallFrame *)call)->state;
    uint64_t freed =
        call_is_full(call) ? (uint64_t)MAX(-growth, 0) : UINT64_MAX;
    uint64_t sum;
    Variable *use;

    g_assert(state->strict && state->room != 0 && growth != 0);
    if (freed == 0) {
        char *name = call_text(call, RESERVE "%s", operation);

        use = variable(state, name) ?: NEW(Variable, .name = name);
        use->number += (uint64_t)growth;
        tables_put(state->tables, VARIABLES, use);
        (void)least_use(state, &sum);
        return sum + use->number <= state->room / 64;
    }
    while ((use = least_use(state, &sum)) != NULL && use->number <= freed) {
        freed -= use->number;
        tables_remove(state->tables, VARIABLES, use);
    }
    if (use != NULL) {
        use->number -= freed;
        tables_put(state->tables, VARIABLES, use);
    }
    return true;
}

Slice
call_cluster_strict(Arena *arena)
{
    Variable *strict = &(Variable){.name = STRICT, .number = 1};

    return arena_pack(
        arena, &seedbed__call__variables__descriptor,
        &(Seedbed__Call__Variables){.n_items = 1, .items = &strict});
}

/* Settings and ids */

static Variable *
setting(Call *call, const char *name)
{
    CallFrame *frame = (CallFrame *)call;
    const Declared *service = frame->state->catalog->services[frame->service];
    char *key = call_alloc(call, strlen(service->name) + strlen(name) + 2);

    g_stpcpy(g_stpcpy(g_stpcpy(key, service->name), "_"), name);
    return variable(frame->state, key)
               ?: settings_default(service, name, &frame->state->arena);
}

uint64_t
call_setting(Call *call, const char *name)
{
    return setting(call, name)->number;
}

const char *
call_setting_text(Call *call, const char *name)
{
    return setting(call, name)->text;
}

uint64_t
call_next_id(Call *call)
{
    CallFrame *frame = (CallFrame *)call;
    char *name = call_text(
        call, "id %s", frame->state->catalog->services[frame->service]->name);
    Variable *id = variable(frame->state, name) ?: NEW(Variable, .name = name);

    g_assert(!frame->query);
    id->number++;
    tables_put(frame->state->tables, VARIABLES, id);
    return id->number;
}

void
call_cluster_set(CallState *state, Slice settings)
{
    Seedbed__Call__Variables *all = arena_unpack(
        &state->arena, &seedbed__call__variables__descriptor, settings);

    for (size_t i = 0; all != NULL && i < all->n_items; i++) {
        tables_put(state->tables, VARIABLES, all->items[i]);
    }
    tables_put(state->tables, VARIABLES,
               &(Variable){.name = "hash of the settings",
                           .number = hash_slice(&settings)});
}

void
call_cluster_set_room(CallState *state, uint64_t room)
{
    tables_put(state->tables, VARIABLES,
               &(Variable){.name = "room", .number = room});
    state->room = room;
    call_cluster_trim(state);
}

static uint64_t
number(CallState *state, const char *name)
{
    Variable *found = variable(state, name);

    return found != NULL ? found->number : 0;
}

void
call_cluster_skip_ids(CallState *state, uint64_t count)
{
    for (unsigned i = 0; i < state->catalog->service_count; i++) {
        g_autofree char *name =
            g_strconcat("id ", state->catalog->services[i]->name, NULL);

        tables_put(
            state->tables, VARIABLES,
            &(Variable){.name = name, .number = number(state, name) + count});
    }
}

uint64_t
call_cluster_load(CallState *state)
{
    Variable *services = variable(state, "services");

    state->memory = number(state, "cluster_memory");
    state->room = number(state, "room");
    state->strict = number(state, STRICT) != 0;
    state->disabled = 0;
    if (services != NULL) {
        g_free(settings_disabled(state->catalog, services->text,
                                 &state->disabled));
    }
    return number(state, "hash of the settings");
}

const Declared call_cluster = {
    .name = "cluster",
    .operations = &declared_operations,
    .queries = &seedbed__call__queries__descriptor,
    .tables = {[EVENTS] = &events,
               [DROPPED] = &dropped,
               [VARIABLES] = &variables,
               [SHARES] = &shares,
               &answers},
    .settings =
        {{"events_kept", CONFIG_SIZE, "4 MiB", 1024, UINT64_C(1) << 32,
          "Memory for the newest events. A watcher that falls further behind "
          "gets the error `expired`."},
         {"memory", CONFIG_SIZE, "0 B", 0, UINT64_C(1) << 50,
          "The memory budget for the tables and calls of a node; 0 is none. "
          "Commands that would exceed it fail with no_memory."},
         {"key_lifetime", CONFIG_DURATION, "10 min", SIM_S, 30 * 86400 * SIM_S,
          "How long the answer to a command with an Idempotency-Key is kept."},
         {"key_memory", CONFIG_SIZE, "64 MiB", 1024, UINT64_C(1) << 40,
          "Memory for the stored answers of each tenant, or of each user "
          "without a tenant. When it is full, commands with new keys fail "
          "with `quota`."}},
    .tenants = true,
    .private_rows = true};
