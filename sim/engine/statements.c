/* SPDX-License-Identifier: Apache-2.0 */
/* Translates probes with a table of their meanings. */
#include "sim/engine/statements.h"

#include "nodes/cold.h"
#include "nodes/probes.h"
#include "sim/engine/cell.h"

#define OPERATIONS (PROBE_BIT(CLIENT_INVOKE) | PROBE_BIT(CLIENT_OUTCOME))
/* Clients use only smaller process numbers. */
#define PROCESSES_MAX (1u << 24)

/* The latest operation of a process. */
typedef struct Latest {
    SimTime began;
    NodeId client;      /* 0: it has ended */
    uint32_t operation; /* with its flags */
} Latest;

struct Statements {
    unsigned node_count;
    bool *own_role;               /* by node: it has stated PROBE_ROLE */
    uint8_t meaning[PROBE_COUNT]; /* a StatementKind; 0: nothing */
    uint8_t nothing[PROBE_COUNT]; /* all 0, for clients */
    Statement *said;
    RecordOperation *operations;
    unsigned room;    /* of both lists */
    GArray *latest;   /* Latest, by process */
    Effects outcomes; /* of the last record with Record.client_gone */
};

static void find_operations(Statements *statements, Record *record);
COLD static void end_operations(Statements *statements, Record *record);
COLD static StatementKind own_meaning(const Statements *statements, NodeId id,
                                      uint32_t probe);
COLD static bool role_counts(Statements *statements, NodeId id, uint32_t probe);

void
statements_translate(Statements *statements, Record *record)
{
    NodeId id = event_cell(record->event);
    const uint8_t *meaning = id >= 1 && id <= statements->node_count
                                 ? statements->meaning
                                 : statements->nothing;
    const Effects *fx;
    unsigned count = 0;
    uint32_t kinds = 0;

    record->statement_count = 0;
    record->statement_kinds = 0;
    record->operation_count = 0;
    record->client_gone = record->event->kind == EVENT_GONE;
    if (RARE(record->client_gone)) {
        end_operations(statements, record);
    }
    fx = record->fx;
    if (fx == NULL || record->absent_probes == UINT64_MAX) {
        return;
    }
    if (RARE(fx->count > statements->room)) {
        statements->room = fx->count * 2;
        statements->said =
            g_renew(Statement, statements->said, statements->room);
        statements->operations =
            g_renew(RecordOperation, statements->operations, statements->room);
    }
    for (unsigned i = 0; i < fx->count; i++) {
        const Effect *effect = &fx->items[i];
        uint32_t probe = effect->probe.id;
        StatementKind kind;

        if (effect->kind != EFFECT_PROBE) {
            continue;
        }
        if (RARE(probe >= PROBE_COUNT)) {
            kind = own_meaning(statements, id, probe);
            if (kind == 0) {
                continue;
            }
        } else {
            kind = (StatementKind)meaning[probe];
        }
        if (kind == STATEMENT_ROLE && !role_counts(statements, id, probe)) {
            kind = 0;
        }
        kinds |= STATEMENT_BIT(kind);
        statements->said[count++] =
            (Statement){kind, probe, effect->probe.values};
    }
    record->statements = statements->said;
    record->statement_count = count;
    record->statement_kinds = kinds;
    if ((OPERATIONS & ~record->absent_probes) != 0) {
        find_operations(statements, record);
    }
}

/* A record may end an operation and begin the next one of the same process. */
static void
find_operations(Statements *statements, Record *record)
{
    const Effect *probe;
    unsigned at = 0, count = 0;

    while ((probe = record_next_probe(record, OPERATIONS, &at)) != NULL) {
        uint64_t process = probe->probe.values[0];
        RecordOperation one = {.probe = probe,
                               .ends = probe->probe.id == PROBE_CLIENT_OUTCOME};

        if (!one.ends) {
            one.began = event_at(record->event);
            one.flags = (uint32_t)probe->probe.values[1];
            if (process >= statements->latest->len &&
                process <= PROCESSES_MAX) {
                g_array_set_size(statements->latest, (guint)process + 1);
            }
        }
        if (process < statements->latest->len) {
            Latest *latest =
                &g_array_index(statements->latest, Latest, process);

            if (one.ends) {
                one.began = latest->began;
                one.flags = latest->operation;
                latest->client = 0;
            } else {
                *latest =
                    (Latest){one.began, event_cell(record->event), one.flags};
            }
        }
        statements->operations[count++] = one;
    }
    record->operations = statements->operations;
    record->operation_count = count;
}

/* States the outcomes that the client can no longer state. A request that it
 * has sent may still take effect. */
static void
end_operations(Statements *statements, Record *record)
{
    effects_reset(&statements->outcomes);
    for (unsigned process = 0; process < statements->latest->len; process++) {
        const Latest *latest =
            &g_array_index(statements->latest, Latest, process);
        uint64_t values[] = {process, CLIENT_INFO,
                             latest->operation & CLIENT_OPERATION_MAX, 1};

        if (latest->client == event_cell(record->event)) {
            effects_probe(&statements->outcomes, PROBE_CLIENT_OUTCOME, values,
                          4, slice_text(""));
        }
    }
    record->fx = &statements->outcomes;
    record->absent_probes = ~PROBE_BIT(CLIENT_OUTCOME);
}

/* Returns the meaning of a probe that only the loaded companion knows. */
static StatementKind
own_meaning(const Statements *statements, NodeId id, uint32_t probe)
{
    const CompanionProbe *known =
        id <= statements->node_count ? companion_probe(probe) : NULL;

    return known != NULL ? known->meaning : 0;
}

static bool
role_counts(Statements *statements, NodeId id, uint32_t probe)
{
    bool own = probe == PROBE_ROLE;

    statements->own_role[id] |= own;
    return statements->own_role[id] == own;
}

Statements *
statements_new(unsigned node_count)
{
    Statements *statements = g_new0(Statements, 1);
    const Companion *companion;

    statements->node_count = node_count;
    statements->own_role = g_new0(bool, node_count + 1);
    statements->latest = g_array_new(FALSE, TRUE, sizeof(Latest));
    statements->meaning[PROBE_ROLE] = STATEMENT_ROLE;
    for (unsigned i = 0; (companion = companion_at(i)) != NULL; i++) {
        const CompanionProbe *row = companion->probes;

        for (; row != NULL && row->probe != 0; row++) {
            if (row->probe < PROBE_COUNT) {
                statements->meaning[row->probe] = (uint8_t)row->meaning;
            }
        }
    }
    return statements;
}

void
statements_free(Statements *statements)
{
    g_free(statements->said);
    g_free(statements->operations);
    g_free(statements->own_role);
    g_array_unref(statements->latest);
    effects_clear(&statements->outcomes);
    g_free(statements);
}
