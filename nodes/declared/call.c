/* SPDX-License-Identifier: Apache-2.0 */
/* The functions of declared.h for tables, answers, other services and memory.
 * Assertions here are about mistakes of a service. */
#include "nodes/declared/call.h"

#include "nodes/declared/call_cluster.h"
#include "nodes/declared/topics.h"
#include "nodes/hash.h"

#define DEPTH_MAX 16u
#define WORK_MAX  (UINT64_C(64) << 20)
/* Commands may depend on call_bytes(), so this must never change. */
#define ROW_OVERHEAD 256u
/* A command may add so many bytes to full tables, as when it renews a lease. */
#define GROWTH_SMALL 64u
#define TEXT_MAX     1000u /* bytes of the text of a failure */

/* A list that APPEND() has made. */
typedef struct CallList {
    struct CallList *next;
    void *items;
    size_t capacity;
} CallList;

typedef struct CallChanges {
    unsigned table;
    size_t place;
    TableScan *all_rows; /* or NULL */
} CallChanges;

void
call_reset(CallState *state)
{
    g_assert(tables_mark(state->tables) == 0);
    arena_reset(&state->arena);
    g_ptr_array_set_size(state->topics, 0);
    state->changed = 0;
    state->lists = NULL;
}

/* Fails if the tables have no room for their growth since they had @before. */
static void
require_room(CallFrame *frame, uint64_t before)
{
    Call *call = &frame->call;
    int64_t growth = (int64_t)(call_total(frame->state, false) - before);
    bool fits = growth <= (int64_t)GROWTH_SMALL || !call_is_full(call);

    if (fits && growth != 0 && frame->depth == 0 && frame->state->strict) {
        fits = call_cluster_use_reserve(call, frame->operation, growth);
    }
    REQUIRE(fits, "no_memory",
            "the tables fill the memory budget; remove some rows");
}

/* The macros of declared.h have checked the type of @function. */
#if defined(__clang__)
__attribute__((no_sanitize("function")))
#endif
static void
enter(CallFrame *frame, DeclaredFunction function, void *message)
{
    if (setjmp(frame->exit) != 0) {
        return;
    }
    if (frame->answer != NULL && !frame->query && frame->state->room != 0) {
        uint64_t before = call_total(frame->state, false);

        function(&frame->call, message);
        require_room(frame, before);
    } else if (message != NULL) {
        function(&frame->call, message);
    } else {
        ((void (*)(Call *))(void (*)(void))function)(&frame->call);
    }
}

/* The caller has set the members of @frame from `state` to `operation`. */
static Outcome
run(CallFrame *frame, const char *tenant, DeclaredFunction function,
    void *message)
{
    CallState *state = frame->state;
    size_t mark = tables_mark(state->tables);
    uint64_t last_event = state->last_event;
    unsigned topics = state->topics->len;

    frame->call = (Call){state->now, state->wall, tenant};
    frame->outcome = (Outcome){.kind = OUTCOME_ANSWER};
    enter(frame, function, message);
    if (frame->outcome.kind == OUTCOME_FAILED) {
        tables_undo(state->tables, mark);
        state->last_event = last_event;
        g_ptr_array_set_size(state->topics, (int)topics);
    }
    return frame->outcome;
}

static Outcome
run_operation(CallState *state, const CatalogOperation *operation,
              Slice request, const char *tenant, unsigned depth)
{
    void *message;
    CallFrame frame; /* an initializer would also clear the jmp_buf */

    g_assert(depth < DEPTH_MAX);
    if ((state->disabled >> operation->number & 1) != 0) {
        return envelope_failure("unknown_operation",
                                "the setting services leaves this service out");
    }
    if (request.size > DECLARED_REQUEST_MAX) {
        return envelope_failure("too_large",
                                "the request has more than 256 KiB");
    }
    message = arena_unpack(&state->arena, operation->request, request);
    if (message == NULL) {
        return envelope_failure("invalid", "the request is malformed");
    }
    frame.state = state;
    frame.service = operation->number;
    frame.query = operation->query;
    frame.depth = depth;
    frame.answer = operation->answer;
    frame.operation = operation->name;
    return run(&frame, tenant, operation->run, message);
}

Outcome
call_operation(CallState *state, const CatalogOperation *operation,
               Slice request, const char *tenant)
{
    if (operation == NULL) {
        return envelope_failure("unknown_operation",
                                "no service has this operation");
    }
    if (*tenant != '\0' &&
        (!operation->service->tenants || operation->role == ROLE_ADMIN)) {
        return envelope_failure("forbidden", "this is not open to tenants");
    }
    state->work_max = state->arena.work + WORK_MAX;
    return run_operation(state, operation, request, tenant, 0);
}

Outcome
call_function(CallState *state, unsigned service, DeclaredFunction function,
              void *row)
{
    CallFrame frame = {
        .state = state, .service = service, .query = row == NULL};

    state->work_max = UINT64_MAX;
    return run(&frame, "", function, row);
}

/* Tables */

/* Returns the number of @table, which has to be one of the caller's. */
static unsigned
number_of(Call *call, const Table *table, bool writes)
{
    CallFrame *frame = (CallFrame *)call;
    const Catalog *catalog = frame->state->catalog;
    unsigned number = catalog->first_tables[frame->service];

    while (number < catalog->table_count &&
           catalog->tables[number].table != table) {
        number++;
    }
    if (number == catalog->table_count) {
        g_error("the table %s is not in Declared.tables", table->shape.name);
    }
    if (writes && frame->query) {
        g_error("a query changes the table %s", table->shape.name);
    }
    frame->state->changed |= (uint64_t)writes << frame->service;
    return number;
}

static void *
count_work(Call *call, void *row)
{
    const CallState *state = ((CallFrame *)call)->state;

    REQUIRE(state->arena.work <= state->work_max, "too_large",
            "the operation reads too many rows; ask for less");
    return row;
}

void *
call_next(Call *call, TableScan *scan)
{
    return count_work(call, tables_next(scan));
}

void *
call_get(Call *call, const Table *table, void *key, bool needed)
{
    CallState *state = ((CallFrame *)call)->state;
    void *row = tables_get(state->tables, number_of(call, table, false), key,
                           &state->arena);

    REQUIRE(row != NULL || !needed, "not_found", "%s has no row with this %s",
            table->shape.name, table->shape.key);
    return count_work(call, row);
}

void
call_put(Call *call, const Table *table, void *row)
{
    const CallFrame *frame = (CallFrame *)call;
    bool owned = *call->tenant != '\0' &&
                 frame->state->catalog->services[frame->service]->private_rows;

    tables_put_for(frame->state->tables, number_of(call, table, true), row,
                   owned ? hash_bytes(call->tenant, strlen(call->tenant), 0)
                         : 0);
}

bool
call_remove(Call *call, const Table *table, void *key)
{
    return tables_remove(((CallFrame *)call)->state->tables,
                         number_of(call, table, true), key);
}

TableScan *
call_scan(Call *call, const Table *table, const char *where, void *values)
{
    CallState *state = ((CallFrame *)call)->state;

    return tables_scan(state->tables, number_of(call, table, false), where,
                       values, &state->arena);
}

void *
call_changes(Call *call, const Table *table)
{
    CallFrame *frame = (CallFrame *)call;

    g_assert(frame->query && frame->answer == NULL); /* an invariant */
    return NEW(CallChanges, number_of(call, table, false), 0,
               frame->state->all_rows ? call_scan(call, table, "", NULL)
                                      : NULL);
}

bool
call_next_change(Call *call, void *changes, void *before, void *after)
{
    CallState *state = ((CallFrame *)call)->state;
    CallChanges *walk = changes;
    void *rows[2] = {NULL, NULL};
    bool found = walk->all_rows != NULL
                     ? (rows[1] = tables_next(walk->all_rows)) != NULL
                     : tables_next_change(state->tables, walk->table,
                                          &walk->place, rows, &state->arena);

    memcpy(before, &rows[0], sizeof(void *));
    memcpy(after, &rows[1], sizeof(void *));
    return found;
}

uint64_t
call_count(Call *call, const Table *table)
{
    return tables_count(((CallFrame *)call)->state->tables,
                        number_of(call, table, false));
}

static uint64_t
bytes_of(const Tables *tables, unsigned table)
{
    return tables_row_bytes(tables, table) +
           ROW_OVERHEAD * tables_count(tables, table);
}

uint64_t
call_bytes(Call *call, const Table *table)
{
    return bytes_of(((CallFrame *)call)->state->tables,
                    number_of(call, table, false));
}

uint64_t
call_total(const CallState *state, bool all)
{
    uint64_t bytes = 0;

    for (unsigned i = 0; i < state->catalog->table_count; i++) {
        bytes += all || !state->catalog->tables[i].table->bounds_itself
                     ? bytes_of(state->tables, i)
                     : 0;
    }
    return bytes;
}

bool
call_is_full(const Call *call)
{
    const CallState *state = ((const CallFrame *)call)->state;

    return state->room != 0 && call_total(state, true) > state->room;
}

/* Answers and failures */

Slice
call_pack(Call *call, const ProtobufCMessageDescriptor *type,
          const void *message, size_t size)
{
    const ProtobufCMessage *base = message;

    g_assert(type != NULL && message != NULL);
    if (size != type->sizeof_message ||
        (base->descriptor != NULL && base->descriptor != type)) {
        g_error("found a message of another type, expected %s", type->c_name);
    }
    return arena_pack(&((CallFrame *)call)->state->arena, type,
                      (void *)message);
}

void
call_answer(Call *call, const void *message, size_t size)
{
    CallFrame *frame = (CallFrame *)call;
    Slice bytes = call_pack(call, frame->answer, message, size);

    REQUIRE(bytes.size <= DECLARED_ANSWER_MAX, "too_large",
            "the answer would have more than 1 MiB; ask for less");
    frame->outcome = (Outcome){.kind = OUTCOME_ANSWER, .bytes = bytes};
}

void
call_fail(Call *call, const char *code, const char *format, ...)
{
    CallFrame *frame = (CallFrame *)call;
    char *text = call_alloc(call, TEXT_MAX);
    const char *end;
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(text, TEXT_MAX, format, arguments);
    va_end(arguments);
    (void)g_utf8_validate(text, -1, &end); /* it may be cut in a character */
    text[end - text] = '\0';
    frame->outcome = envelope_failure(call_text(call, "%s", code), text);
    longjmp(frame->exit, 1);
}

void
call_wait(Call *call, const char *pattern)
{
    call_wait_again(call, pattern, (Slice){0});
}

void
call_wait_again(Call *call, const char *pattern, Slice request)
{
    CallFrame *frame = (CallFrame *)call;

    g_assert(frame->query && frame->answer != NULL);
    REQUIRE(topics_valid(pattern, true), "invalid", "'%s' is no pattern",
            pattern);
    frame->outcome =
        (Outcome){.kind = OUTCOME_WAIT,
                  .name = slice_text(call_text(call, "%s", pattern)),
                  .bytes = frame->depth == 0 ? request : (Slice){0}};
    longjmp(frame->exit, 1);
}

void
call_then(Call *call, const char *query, const void *message, size_t size)
{
    CallFrame *frame = (CallFrame *)call;
    const CatalogOperation *next =
        catalog_operation(frame->state->catalog, slice_text(query));

    g_assert(!frame->query && frame->depth == 0);
    g_assert(next != NULL && next->query && next->answer == frame->answer);
    frame->outcome = (Outcome){OUTCOME_THEN, slice_text(next->name),
                               call_pack(call, next->request, message, size)};
}

void *
call_other(Call *call, const char *operation, const void *message, size_t size,
           bool needed)
{
    CallFrame *frame = (CallFrame *)call;
    const Catalog *catalog = frame->state->catalog;
    const CatalogOperation *other =
        catalog_operation(catalog, slice_text(operation));
    Outcome outcome;

    if (other == NULL) {
        /* A program need not have the service, but the name must be right. */
        if (needed || catalog_service(catalog, operation) >= 0) {
            g_error("no service has the operation %s", operation);
        }
        return NULL;
    }
    g_assert(!other->local && (other->query || !frame->query));
    outcome = run_operation(frame->state, other,
                            call_pack(call, other->request, message, size),
                            call->tenant, frame->depth + 1);
    if (outcome.kind == OUTCOME_ANSWER) {
        return arena_unpack(&frame->state->arena, other->answer, outcome.bytes);
    }
    if (needed) {
        g_assert(outcome.kind == OUTCOME_FAILED || frame->query);
        frame->outcome = outcome;
        longjmp(frame->exit, 1);
    }
    return NULL;
}

/* Memory */

void *
call_alloc(Call *call, size_t size)
{
    return arena_alloc(&((CallFrame *)call)->state->arena, size);
}

char *
call_text(Call *call, const char *format, ...)
{
    char small[128], *text;
    va_list arguments;
    size_t size;

    va_start(arguments, format);
    size = (size_t)g_vsnprintf(small, sizeof(small), format, arguments) + 1;
    va_end(arguments);
    text = call_alloc(call, size);
    if (size <= sizeof(small)) {
        return memcpy(text, small, size);
    }
    va_start(arguments, format);
    g_vsnprintf(text, size, format, arguments);
    va_end(arguments);
    return text;
}

void *
call_grow(Call *call, void *items, size_t count, size_t item_size)
{
    CallState *state = ((CallFrame *)call)->state;
    CallList *list = count > 0 ? state->lists : NULL;

    while (list != NULL && list->items != items) {
        list = list->next;
    }
    if (list == NULL) {
        list = state->lists = NEW(CallList, state->lists, items, count);
    }
    if (count == list->capacity) {
        list->capacity = 2 * count + 4;
        list->items = call_alloc(call, list->capacity * item_size);
        if (count > 0) {
            memcpy(list->items, items, count * item_size);
        }
    }
    return list->items;
}

int
call_find(char *const *list, size_t count, const char *text)
{
    while (count > 0 && strcmp(list[count - 1], text) != 0) {
        count--;
    }
    return (int)count - 1;
}

void
call_drop(char **list, size_t *count, const char *text)
{
    size_t place = (size_t)call_find(list, *count, text);

    g_assert(place < *count);
    memmove(list + place, list + place + 1, (--*count - place) * sizeof *list);
}
