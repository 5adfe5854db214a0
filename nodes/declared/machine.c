/* SPDX-License-Identifier: Apache-2.0 */
/* A command lets the rows expire that are due, runs its operation, and then has
 * the invariants checked. The leader proposes commands of its own only for its
 * settings and its memory budget, and for rows that are due while no client
 * sends any. */
#include "nodes/declared/machine.h"

#include "nodes/declared/call_cluster.h"
#include "nodes/declared/settings.h"
#include "nodes/declared/state_checks.h"
#include "nodes/hash.h"
#include "nodes/service/service_lead.h"

/* The most rows that expire in one command. */
#define EXPIRIES_MAX 256u
/* An invariant gets all rows after this many commands for each of them. */
#define COMMANDS_PER_ROW 16u
/* A snapshot begins with now, wall and last_event, little-endian. */
#define HEAD_WORDS 3u

struct Machine {
    CallState state;
    MachineHost *host;
    uint64_t settings; /* the hash of the replicated ones */
    /* By service: commands until its invariant gets all rows. */
    uint64_t countdown[CATALOG_SERVICES_MAX];
};

typedef struct Snapshot {
    uint64_t head[HEAD_WORDS];
    bool begun;
    TablesSnapshot *tables;
    /* With MachineHost.checks: the bytes that were restored and compared. Later
     * commands must not change what is read. */
    MachineHost *host;
    GString *checked;
    size_t offset;
} Snapshot;

static bool
decode(const Service *service, Slice bytes, ServiceRequest *request)
{
    const Catalog *catalog = ((const MachineHost *)service)->catalog;
    const CatalogOperation *operation;
    Envelope envelope;

    if (!envelope_read(bytes, &envelope) || envelope.verb > ENVELOPE_OPEN) {
        return false;
    }
    operation = catalog_operation(catalog, envelope.operation);
    request->id = envelope.id;
    request->owner = envelope.owner;
    if (envelope.verb == ENVELOPE_OPEN) {
        request->once = true;
    } else if (operation == NULL || operation->query) {
        request->reads = true;
    } else if (envelope.session != 0) {
        request->once = true;
        request->session = envelope.session;
        request->serial = envelope.serial;
        request->acknowledged = envelope.acknowledged;
    }
    return true;
}

/* Takes @text, which may be NULL, and keeps the first one. */
static void
note_broken(MachineHost *host, char *text)
{
    if (host->broken == NULL) {
        host->broken = g_steal_pointer(&text);
    }
    g_free(text);
}

/* For the outcome of an invariant, or of a function for expiry. */
static void
note_failure(Machine *machine, const char *name, Outcome outcome)
{
    if (outcome.kind == OUTCOME_FAILED) {
        note_broken(machine->host,
                    g_strdup_printf("%s: %s: %s", name,
                                    (const char *)outcome.name.data,
                                    (const char *)outcome.bytes.data));
    }
}

/* Returns the earliest deadline of all rows, and its table in @table. */
static SimTime
earliest(const CallState *state, bool slack, unsigned *table)
{
    SimTime first = SIM_NEVER;

    for (unsigned i = 0; i < state->catalog->table_count; i++) {
        const Table *declared = state->catalog->tables[i].table;
        SimTime extra = slack ? declared->slack : 0;
        SimTime at = declared->shape.expires != NULL
                         ? tables_deadline(state->tables, i)
                         : SIM_NEVER;

        if (at < first && first - at > extra) {
            first = at + extra;
            *table = i;
        }
    }
    return first;
}

/* Returns the row of @table with the earliest deadline. */
static void *
first_due(CallState *state, unsigned table)
{
    const TableShape *shape = &state->catalog->shapes[table];
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field_by_name(shape->row,
                                                        shape->expires);
    void *from = arena_alloc(&state->arena, shape->row->sizeof_message);
    char *where = arena_alloc(&state->arena, strlen(shape->expires) + 3);

    G_STRUCT_MEMBER(uint64_t, from, field->offset) = 1;
    g_stpcpy(g_stpcpy(where, shape->expires), ">=");
    return tables_next(
        tables_scan(state->tables, table, where, from, &state->arena));
}

static void
expire(Machine *machine)
{
    CallState *state = &machine->state;
    const Catalog *catalog = state->catalog;
    unsigned table = 0;

    for (unsigned i = 0;
         i < EXPIRIES_MAX && earliest(state, false, &table) <= state->now;
         i++) {
        const TableShape *shape = &catalog->shapes[table];
        DeclaredFunction function = catalog->tables[table].table->expire;
        unsigned service = (unsigned)catalog_service(catalog, shape->name);
        void *row = first_due(state, table);

        (void)tables_remove(state->tables, table, row);
        state->changed |= UINT64_C(1) << service;
        if (function != NULL) {
            note_failure(machine, shape->name,
                         call_function(state, service, function, row));
        }
    }
}

static void
check(Machine *machine, unsigned number)
{
    CallState *state = &machine->state;
    const Declared *service = state->catalog->services[number];
    DeclaredFunction invariant =
        (DeclaredFunction)(void (*)(void))service->invariant;
    uint64_t *countdown = &machine->countdown[number];

    state->all_rows = false;
    note_failure(machine, service->name,
                 call_function(state, number, invariant, NULL));
    if ((*countdown)-- > 0) {
        return;
    }
    state->all_rows = true;
    note_failure(machine, service->name,
                 call_function(state, number, invariant, NULL));
    *countdown = COMMANDS_PER_ROW;
    for (unsigned i = 0;
         i < G_N_ELEMENTS(service->tables) && service->tables[i] != NULL; i++) {
        *countdown += COMMANDS_PER_ROW *
                      tables_count(state->tables,
                                   state->catalog->first_tables[number] + i);
    }
}

/* Ends a command. */
static void
commit(Machine *machine)
{
    CallState *state = &machine->state;
    MachineHost *host = machine->host;

    if (state->topics->len > 0 || (state->strict && state->room != 0 &&
                                   call_total(state, true) > state->room)) {
        call_cluster_trim(state);
    }
    for (unsigned i = 0;
         host->checks && !host->follows && i < host->catalog->service_count;
         i++) {
        if ((state->changed >> i & 1) != 0 &&
            host->catalog->services[i]->invariant != NULL) {
            check(machine, i);
        }
    }
    tables_commit(state->tables);
    for (unsigned i = 0; host->published != NULL && i < state->topics->len;
         i++) {
        host->published(host->context, state->topics->pdata[i]);
    }
}

static Outcome
run_once(CallState *state, const CatalogOperation *operation,
         const Envelope *envelope)
{
    char *tenant = arena_alloc(&state->arena, envelope->tenant.size + 1);

    if (envelope->tenant.size > 0) {
        memcpy(tenant, envelope->tenant.data, envelope->tenant.size);
    }
    return envelope->key.size > 0 && operation != NULL && !operation->query
               ? call_cluster_once(state, operation, envelope, tenant)
               : call_operation(state, operation, envelope->body, tenant);
}

static Outcome
run(Machine *machine, const CatalogOperation *operation,
    const Envelope *envelope)
{
    Outcome outcome;

    if (!machine->host->checks || envelope->tenant.size == 0 ||
        operation == NULL || !operation->service->private_rows) {
        return run_once(&machine->state, operation, envelope);
    }
    note_broken(machine->host,
                state_checks_tenant(&machine->state, run_once, operation,
                                    envelope, &outcome));
    return outcome;
}

Outcome
machine_query(Machine *machine, const Envelope *envelope, uint64_t waited,
              size_t *work)
{
    const CatalogOperation *operation =
        catalog_operation(machine->state.catalog, envelope->operation);
    Outcome outcome;

    g_assert(operation == NULL || operation->query);
    call_reset(&machine->state);
    machine->state.arena.work = 0;
    machine->state.waited = &waited;
    machine->state.stale = envelope->stale;
    outcome = run(machine, operation, envelope);
    machine->state.waited = NULL;
    machine->state.stale = false;
    *work += machine->state.arena.work;
    return outcome;
}

void
machine_events_read(Machine *machine)
{
    call_cluster_forget(&machine->state, machine->state.last_event);
}

static void
apply(void *self, const ServiceCommand *command, ServiceReply *reply)
{
    Machine *machine = self;
    CallState *state = &machine->state;
    const CatalogOperation *operation;
    Outcome outcome = {.kind = OUTCOME_ANSWER};
    Envelope envelope;

    if (!envelope_read(command->request, &envelope)) {
        reply->status = SERVICE_INVALID;
        return;
    }
    operation = catalog_operation(state->catalog, envelope.operation);
    call_reset(state);
    if (envelope.verb == ENVELOPE_CALL &&
        (operation == NULL || operation->query)) {
        outcome = run(machine, operation, &envelope);
    } else {
        state->now = MAX(state->now, command->steady);
        state->wall = command->time;
        expire(machine);
        if (envelope.verb == ENVELOPE_CALL) {
            outcome = run(machine, operation, &envelope);
        } else if (envelope.verb == ENVELOPE_SETTINGS) {
            call_cluster_set(state, envelope.body);
            machine->settings = call_cluster_load(state);
        } else if (envelope.verb == ENVELOPE_ROOM) {
            call_cluster_set_room(state, envelope.serial);
        }
        commit(machine);
    }
    reply->value = slice_bytes(envelope_pack_outcome(&outcome));
}

uint64_t
machine_bytes(const Machine *machine)
{
    uint64_t bytes = 0;

    for (unsigned i = 0; i < machine->state.catalog->table_count; i++) {
        bytes += tables_bytes(machine->state.tables, i);
    }
    return bytes;
}

uint64_t
machine_budget(const Machine *machine)
{
    uint64_t given = machine->host->budget, set = machine->state.memory;

    return given != 0 && set != 0 ? MIN(given, set) : given + set;
}

bool
machine_has_old_rules(const Machine *machine)
{
    return machine->state.room != 0 && !machine->state.strict;
}

/* Returns the CallState.room at which the tables fill 15/16 of the budget; the
 * rest is for calls. Commands cannot use machine_bytes() themselves: it depends
 * on the indexes, which a later version may change. */
static uint64_t
wanted_room(const Machine *machine)
{
    uint64_t budget = machine_budget(machine), room, used;

    if (budget == 0) {
        return 0;
    }
    room = budget - budget / 16 + call_total(&machine->state, true);
    used = machine_bytes(machine);
    return room > used ? room - used : 1;
}

static void
propose(ServiceLead *lead, Envelope envelope)
{
    Arena arena;

    arena_init(&arena);
    service_lead_propose(lead, envelope_pack(&envelope, &arena));
    arena_clear(&arena);
}

/* In a new term, this runs before the leader takes requests. So they find its
 * settings. */
static SimTime
lead_step(const void *self, ServiceLead *lead)
{
    const Machine *machine = self;
    Slice settings = slice_bytes(machine->host->settings);
    unsigned table;
    SimTime due = earliest(&machine->state, true, &table);
    uint64_t room = wanted_room(machine), old = machine->state.room;

    /* A member of version 0.1.0 would accept commands that the others refuse.
     * So a budget has the rules of that version until all are upgraded. */
    if (machine_has_old_rules(machine) && machine->host->upgraded) {
        Arena arena;

        arena_init(&arena);
        propose(lead, (Envelope){.verb = ENVELOPE_SETTINGS,
                                 .body = call_cluster_strict(&arena)});
        arena_clear(&arena);
        propose(lead, (Envelope){.verb = ENVELOPE_SETTINGS, .body = settings});
    } else if (hash_slice(&settings) != machine->settings) {
        propose(lead, (Envelope){.verb = ENVELOPE_SETTINGS, .body = settings});
    } else if (MAX(room, old) - MIN(room, old) > room / 64) {
        propose(lead, (Envelope){.verb = ENVELOPE_ROOM, .serial = room});
    } else if (due <= lead->steady) {
        propose(lead, (Envelope){.verb = ENVELOPE_EXPIRE});
    }
    return due;
}

static void
rewind_wall(void *self, G_GNUC_UNUSED SimTime from, SimTime to)
{
    CallState *state = &((Machine *)self)->state;

    state->wall = MIN(state->wall, to);
}

/* Snapshots */

static uint64_t
digest(void *self)
{
    const CallState *state = &((Machine *)self)->state;
    uint64_t head[] = {state->now, state->wall, state->last_event};

    return hash_words(head, HEAD_WORDS, tables_digest(state->tables));
}

static Snapshot *
new_snapshot(CallState *state)
{
    Snapshot *snapshot = g_new(Snapshot, 1);

    *snapshot =
        (Snapshot){{GUINT64_TO_LE(state->now), GUINT64_TO_LE(state->wall),
                    GUINT64_TO_LE(state->last_event)},
                   .tables = tables_snapshot(state->tables)};
    return snapshot;
}

static size_t
frozen_read(void *frozen, uint8_t *out, size_t size)
{
    Snapshot *snapshot = frozen;
    size_t head = snapshot->begun ? 0 : sizeof(snapshot->head);
    const GString *checked = snapshot->checked;

    g_assert(size >= head);
    memcpy(out, snapshot->head, head);
    snapshot->begun = true;
    size =
        head + tables_snapshot_read(snapshot->tables, out + head, size - head);
    if (checked != NULL &&
        (snapshot->offset + size > checked->len ||
         memcmp(out, checked->str + snapshot->offset, size) != 0)) {
        note_broken(
            snapshot->host,
            g_strdup(
                "call-snapshot: a snapshot has changed while it was written"));
    }
    snapshot->offset += size;
    return size;
}

static void
frozen_free(void *frozen)
{
    Snapshot *snapshot = frozen;

    tables_snapshot_free(snapshot->tables);
    if (snapshot->checked != NULL) {
        g_string_free(snapshot->checked, TRUE);
    }
    g_free(snapshot);
}

static bool
restore(void *self, Slice bytes)
{
    Machine *machine = self;
    CallState *state = &machine->state;
    uint64_t head[HEAD_WORDS];

    if (bytes.size < sizeof(head) ||
        !tables_restore(state->tables,
                        slice_sub(bytes, sizeof(head), SIZE_MAX))) {
        return false;
    }
    call_cluster_forget(state, UINT64_MAX);
    memcpy(head, bytes.data, sizeof(head));
    state->now = GUINT64_FROM_LE(head[0]);
    state->wall = GUINT64_FROM_LE(head[1]);
    state->last_event = GUINT64_FROM_LE(head[2]);
    machine->settings = call_cluster_load(state);
    memset(machine->countdown, 0, sizeof(machine->countdown));
    if (machine->host->published != NULL) {
        machine->host->published(machine->host->context, NULL);
    }
    return true;
}

/* Restores a snapshot into a second machine, and compares the two. Returns its
 * bytes, which the caller owns. */
static GString *
check_snapshot(Machine *machine)
{
    MachineHost quiet = {.catalog = machine->host->catalog};
    Machine *copy = machine->host->service.make_for(&quiet.service);
    Snapshot *snapshot = new_snapshot(&machine->state);
    GString *all = g_string_new(NULL);
    uint8_t piece[1000];
    size_t size;

    do {
        size = frozen_read(snapshot, piece, sizeof(piece));
        g_string_append_len(all, (char *)piece, (gssize)size);
    } while (size == sizeof(piece));
    frozen_free(snapshot);
    note_broken(machine->host,
                restore(copy, slice_of(all->str, all->len))
                    ? state_checks_snapshot(&machine->state, &copy->state)
                    : g_strdup("call-snapshot: a snapshot cannot be restored"));
    machine->host->service.free(copy);
    return all;
}

static void *
freeze(void *self)
{
    Machine *machine = self;
    Snapshot *snapshot = new_snapshot(&machine->state);

    snapshot->host = machine->host;
    snapshot->checked = machine->host->checks ? check_snapshot(machine) : NULL;
    return snapshot;
}

static void
from_backup(void *self, uint64_t gap)
{
    CallState *state = &((Machine *)self)->state;

    call_cluster_skip_ids(state, gap);
    tables_commit(state->tables);
}

/* Making */

static void *
make(const Service *service)
{
    Machine *machine = g_new0(Machine, 1);
    MachineHost *host = (MachineHost *)service;
    char error[160];

    machine->host = host;
    machine->state.read = UINT64_MAX;
    machine->state.catalog = host->catalog;
    machine->state.fill_status = host->fill_status;
    machine->state.context = host->context;
    machine->state.tables =
        tables_new(host->catalog->shapes, host->catalog->table_count, error,
                   sizeof(error));
    g_assert(machine->state.tables != NULL); /* the catalog has tried it */
    machine->state.topics = g_ptr_array_new();
    arena_init(&machine->state.arena);
    return machine;
}

static void
free_machine(void *self)
{
    Machine *machine = self;

    call_cluster_forget(&machine->state, UINT64_MAX);
    tables_free(machine->state.tables);
    g_ptr_array_unref(machine->state.topics);
    arena_clear(&machine->state.arena);
    g_free(machine);
}

void
machine_host_init(MachineHost *host, const Catalog *catalog)
{
    *host = (MachineHost){.catalog = catalog};
    host->service = (Service){.name = "declared services",
                              .number = SERVICE_DECLARED,
                              .channel = CHANNEL_CALLS,
                              .request_max = DECLARED_REQUEST_MAX + 512,
                              .make_for = make,
                              .free = free_machine,
                              .decode_for = decode,
                              .apply = apply,
                              .digest = digest,
                              .freeze = freeze,
                              .frozen_read = frozen_read,
                              .frozen_free = frozen_free,
                              .restore = restore,
                              .from_backup = from_backup,
                              .lead = lead_step,
                              .steady = true,
                              .rewind = rewind_wall};
}

void
machine_host_clear(MachineHost *host)
{
    bytes_unref(host->settings);
    g_free(host->broken);
}

bool
machine_host_configure(MachineHost *host, const char *config, GString *rest,
                       char *error, size_t error_size)
{
    Bytes *settings =
        settings_pack(host->catalog, config, rest, error, error_size);

    if (settings != NULL) {
        bytes_unref(host->settings);
        host->settings = settings;
    }
    return settings != NULL;
}
