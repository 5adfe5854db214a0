/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the state up to date with every record, so that the description can be
 * written at any time. */
#include "sim/trace/situation.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/client.h"
#include "nodes/probes.h"
#include "sim/metrics/membership.h"
#include "sim/scenario/plan.h"
#include "sim/trace/fault_names.h"
#include "sim/util/mask.h"

#define LAST_LINES 16u
#define MORE_LINES 10u /* lines after situation_hold() */
#define LINE_SHOWN 200u
/* In larger clusters, nodes in the same state share a line. */
#define NODES_SHOWN 16u
#define NAMES_SHOWN 40u /* bytes for their numbers */

typedef struct Host {
    bool up, paused, halted;
    SimTime since; /* of up, down or paused */
    uint64_t incarnation;
    bool has_role;
    uint64_t role, term, commit_index;
} Host;

/* The clock of a node at its last change. */
typedef struct HostClock {
    SimTime at;
    int64_t ahead_ns, drift_ppb;
} HostClock;

typedef struct Standing {
    uint64_t line; /* of the plan */
    SimTime since;
    char *text;
} Standing;

/* Nodes in the same state. */
typedef struct Alike {
    char *state;
    unsigned count;
    NodeId first, last; /* the last range of their numbers */
    GString *names;     /* the ranges before it */
} Alike;

struct Situation {
    unsigned node_count, client_count;
    GString *extra;
    SimTime now;
    uint64_t event_count;
    Host *nodes; /* by id */
    HostClock *clocks;
    Membership members;
    TraceGroups groups;
    GArray *faults; /* Standing: faults in force */
    uint64_t open, ok, fail, info;
    char *lines[LAST_LINES]; /* a ring */
    uint64_t line_count;
    char *held; /* the description without its lines, or NULL */
    unsigned more;
};

static void on_fact(Situation *situation, const Fact *fact);
static void on_statement(Host *host, const Statement *statement);
static void on_probe(Situation *situation, const Effect *effect);
static GString *state_text(const Situation *situation);
static void keep_lines(Situation *situation, const char *text);
static void on_fault(Situation *situation, const Fact *fact);
static void say_nodes(const Situation *situation, GString *out);
static void add_alike(GPtrArray *groups, GHashTable *by_state, char *state,
                      NodeId id);
static void end_range(Alike *alike);
static char *node_text(const Situation *situation, NodeId id);
static void alike_free(void *data);

void
situation_observe(Situation *situation, const Record *record,
                  const GString *lines)
{
    NodeId id = event_cell(record->event);

    if (situation->held != NULL) {
        keep_lines(situation, lines->str);
        return;
    }
    situation->now = event_at(record->event);
    situation->event_count++;
    membership_observe(&situation->members, record);
    for (unsigned i = 0; i < record->fact_count; i++) {
        on_fact(situation, &record->facts[i]);
    }
    if (record->input != NULL || record->client_gone) {
        if (id <= situation->node_count && record->input != NULL &&
            record->input->kind == INPUT_START) {
            Host *host = &situation->nodes[id];

            /* It may halt in its first step. */
            *host =
                (Host){.up = true,
                       .halted = host->halted && host->since == situation->now,
                       .since = situation->now,
                       .incarnation = record->input->start.incarnation};
        }
        for (unsigned i = 0; i < record->fx->count; i++) {
            if (record->fx->items[i].kind == EFFECT_PROBE) {
                on_probe(situation, &record->fx->items[i]);
            }
        }
    }
    for (unsigned i = 0; i < record->statement_count; i++) {
        on_statement(&situation->nodes[id], &record->statements[i]);
    }
    keep_lines(situation, lines->str);
}

static void
on_fact(Situation *situation, const Fact *fact)
{
    Host *host = fact->node >= 1 && fact->node <= situation->node_count
                     ? &situation->nodes[fact->node]
                     : &situation->nodes[0];

    switch (fact->kind) {
    case FACT_CRASH:
        host->up = false;
        host->paused = false;
        host->since = situation->now;
        break;
    case FACT_PAUSE:
    case FACT_RESUME:
        host->paused = fact->kind == FACT_PAUSE;
        host->since = situation->now;
        break;
    case FACT_HALT:
        host->halted = true;
        host->since = situation->now;
        break;
    case FACT_CLOCK:
        if (fact->node <= situation->node_count) {
            situation->clocks[fact->node] =
                (HostClock){situation->now, fact->ahead_ns, fact->drift_ppb};
        }
        break;
    case FACT_FAULT:
    case FACT_HEAL:
    case FACT_RELEASE:
        on_fault(situation, fact);
        break;
    default:
        break;
    }
}

/* Only faults with a duration are in force. */
static void
on_fault(Situation *situation, const Fact *fact)
{
    FaultKind kind = (FaultKind)fact->fault_kind;
    bool lasts = fact->kind != FACT_HEAL && kind != FAULT_NONE &&
                 (fault_kind_needs(kind) & FAULT_FOR) != 0;
    Standing standing = {.line = fact->value, .since = situation->now};
    GArray *faults = situation->faults;
    unsigned i = 0;

    while (i < faults->len &&
           g_array_index(faults, Standing, i).line != fact->value) {
        i++;
    }
    if (i < faults->len) {
        standing.since = g_array_index(faults, Standing, i).since;
        g_array_remove_index(faults, i);
    }
    if (lasts) {
        standing.text = fault_names_add(situation->groups, fact->text ?: "");
        g_array_insert_val(faults, i, standing);
    }
}

static void
on_statement(Host *host, const Statement *statement)
{
    if (statement->kind == STATEMENT_ROLE) {
        host->has_role = true;
        host->role = statement->values[0];
        host->term = statement->values[1];
    } else if (statement->kind == STATEMENT_COMMIT) {
        host->commit_index = statement->values[0];
    }
}

static void
on_probe(Situation *situation, const Effect *effect)
{
    const uint64_t *values = effect->probe.values;

    switch (effect->probe.id) {
    case PROBE_CLIENT_INVOKE:
        situation->open++;
        break;
    case PROBE_CLIENT_OUTCOME:
        situation->open -= situation->open > 0;
        situation->ok += client_answered(values[1]);
        situation->fail += values[1] == CLIENT_FAIL;
        situation->info += values[1] == CLIENT_INFO;
        break;
    default:
        break;
    }
}

static void
keep_lines(Situation *situation, const char *text)
{
    while (*text != '\0' && situation->more < MORE_LINES) {
        size_t size = strcspn(text, "\n");
        char **slot = &situation->lines[situation->line_count++ % LAST_LINES];

        g_free(*slot);
        *slot = g_strndup(text, MIN(size, LINE_SHOWN));
        text += size + (text[size] == '\n');
        situation->more += situation->held != NULL;
    }
}

GString *
situation_extra(Situation *situation)
{
    return situation->extra;
}

void
situation_hold(Situation *situation)
{
    if (situation->held == NULL) {
        situation->held = g_string_free(state_text(situation), FALSE);
    }
}

void
situation_text(const Situation *situation, char *text)
{
    g_autoptr(GString) out = situation->held != NULL
                                 ? g_string_new(situation->held)
                                 : state_text(situation);
    uint64_t first = situation->line_count > LAST_LINES
                         ? situation->line_count - LAST_LINES
                         : 0;

    if (situation->line_count > 0) {
        g_string_append_printf(out, "  the %s lines of the trace:\n",
                               situation->held != NULL ? "nearest" : "last");
    }
    for (uint64_t i = first; i < situation->line_count; i++) {
        g_string_append_printf(out, "    %s\n",
                               situation->lines[i % LAST_LINES]);
    }
    mask_copy(text, out->str, SITUATION_SIZE);
}

/* Returns the description without the lines of the trace. */
static GString *
state_text(const Situation *situation)
{
    GString *out = g_string_new(NULL);

    g_string_append_printf(
        out, "at %" PRIu64 ".%09" PRIu64 " s, after %" PRIu64 " event%s:\n",
        situation->now / SIM_S, situation->now % SIM_S, situation->event_count,
        situation->event_count == 1 ? "" : "s");
    say_nodes(situation, out);
    for (unsigned i = 0; i < situation->faults->len; i++) {
        const Standing *fault = &g_array_index(situation->faults, Standing, i);

        g_string_append_printf(out, "  fault #%" PRIu64 "  %s, at %.3f s\n",
                               fault->line, fault->text,
                               (double)fault->since / 1e9);
    }
    g_string_append(out, situation->extra->str);
    /* Clients without operations are described by their protocol. */
    if (situation->client_count == 0 ||
        (situation->extra->len > 0 &&
         situation->open + situation->ok + situation->fail + situation->info ==
             0)) {
        return out;
    }
    g_string_append_printf(
        out,
        "  clients   %" PRIu64 " operations under way; %" PRIu64 " ok, %" PRIu64
        " failed, %" PRIu64 " without an answer\n",
        situation->open, situation->ok, situation->fail, situation->info);
    return out;
}

static void
say_nodes(const Situation *situation, GString *out)
{
    g_autoptr(GPtrArray) groups = g_ptr_array_new_with_free_func(alike_free);
    g_autoptr(GHashTable) by_state = g_hash_table_new(g_str_hash, g_str_equal);
    unsigned rest = 0;

    for (NodeId id = 1; id <= situation->node_count; id++) {
        if (situation->node_count <= NODES_SHOWN) {
            g_hash_table_remove_all(by_state);
        }
        add_alike(groups, by_state, node_text(situation, id), id);
    }
    for (unsigned i = 0; i < groups->len; i++) {
        Alike *alike = groups->pdata[i];

        if (i >= NODES_SHOWN) {
            rest += alike->count;
        } else if (alike->count == 1) {
            g_string_append_printf(
                out, "  node %-4" PRIu32 " %s%s\n", alike->first, alike->state,
                trace_words_member(situation->groups, alike->first));
        } else {
            end_range(alike);
            g_string_append_printf(out, "  %u nodes %s: %s\n", alike->count,
                                   alike->state, alike->names->str);
        }
    }
    if (rest > 0) {
        g_string_append_printf(out, "  ... and %u more node%s\n", rest,
                               rest == 1 ? "" : "s");
    }
}

/* Takes @state. */
static void
add_alike(GPtrArray *groups, GHashTable *by_state, char *state, NodeId id)
{
    Alike *alike = g_hash_table_lookup(by_state, state);

    if (alike == NULL) {
        alike = g_new0(Alike, 1);
        *alike = (Alike){state, 1, id, id, g_string_new(NULL)};
        g_ptr_array_add(groups, alike);
        g_hash_table_insert(by_state, state, alike);
        return;
    }
    g_free(state);
    alike->count++;
    if (id != alike->last + 1) {
        end_range(alike);
        alike->first = id;
    }
    alike->last = id;
}

static void
end_range(Alike *alike)
{
    GString *names = alike->names;

    if (names->len > NAMES_SHOWN) {
        if (!g_str_has_suffix(names->str, "...")) {
            g_string_append(names, " ...");
        }
        return;
    }
    g_string_append_printf(names, "%s%" PRIu32, names->len > 0 ? " " : "",
                           alike->first);
    if (alike->last > alike->first) {
        g_string_append_printf(names, "..%" PRIu32, alike->last);
    }
}

/* Returns the state of node @id, which the caller owns. */
static char *
node_text(const Situation *situation, NodeId id)
{
    static const char *const roles[] = {"follower", "pre-candidate",
                                        "candidate", "leader"};
    const Host *host = &situation->nodes[id];
    const HostClock *clock = &situation->clocks[id];
    const NodeGroup *group =
        node_group_of(situation->groups.items, situation->groups.count, id);
    GString *out;

    if (!host->up) {
        return g_strdup_printf("down since %.3f s", (double)host->since / 1e9);
    }
    out = g_string_new(NULL);
    g_string_append_printf(out, "incarnation %" PRIu64, host->incarnation);
    if (situation->members.nodes[id].witness) {
        g_string_append(out, ", witness");
    }
    if (group != NULL && group->outside) {
        g_string_append(out, ", outside the cluster");
    } else if (situation->members.nodes[id].outside &&
               host->role != PROBE_ROLE_LEADER) {
        g_string_append_printf(
            out, ", not a member, term %" PRIu64 ", commit %" PRIu64,
            host->term, host->commit_index);
    } else if (host->has_role && host->role < G_N_ELEMENTS(roles)) {
        /* The log patterns of a Linux program may give neither number. */
        g_string_append_printf(out, ", %s", roles[host->role]);
        if (host->term > 0) {
            g_string_append_printf(out, " of term %" PRIu64, host->term);
        }
        if (host->commit_index > 0) {
            g_string_append_printf(out, ", commit %" PRIu64,
                                   host->commit_index);
        }
    }
    if (host->paused || host->halted) {
        g_string_append_printf(out, ", %s since %.3f s",
                               host->halted ? "halted" : "paused",
                               (double)host->since / 1e9);
    }
    if (clock->ahead_ns != 0 || clock->drift_ppb != 0) {
        double passed = (double)(situation->now - clock->at) / 1e9;
        double ahead =
            (double)clock->ahead_ns + passed * (double)clock->drift_ppb;

        g_string_append_printf(out, ", clock %.3f ms %s", ABS(ahead) / 1e6,
                               ahead < 0 ? "behind" : "ahead");
    }
    return g_string_free(out, FALSE);
}

static void
alike_free(void *data)
{
    Alike *alike = data;

    g_free(alike->state);
    g_string_free(alike->names, TRUE);
    g_free(alike);
}

static void
clear_standing(void *data)
{
    g_free(((Standing *)data)->text);
}

Situation *
situation_new(const TraceAbout *about)
{
    Situation *situation = g_new0(Situation, 1);

    situation->node_count = about->node_count;
    situation->groups = about->groups;
    situation->client_count = about->client_count;
    situation->extra = g_string_new(NULL);
    situation->nodes = g_new0(Host, about->node_count + 1);
    situation->clocks = g_new0(HostClock, about->node_count + 1);
    membership_init(&situation->members, about->node_count);
    situation->faults = g_array_new(FALSE, FALSE, sizeof(Standing));
    g_array_set_clear_func(situation->faults, clear_standing);
    return situation;
}

void
situation_free(Situation *situation)
{
    if (situation == NULL) {
        return;
    }
    for (unsigned i = 0; i < LAST_LINES; i++) {
        g_free(situation->lines[i]);
    }
    g_free(situation->held);
    g_string_free(situation->extra, TRUE);
    g_array_unref(situation->faults);
    g_free(situation->nodes);
    g_free(situation->clocks);
    membership_clear(&situation->members);
    g_free(situation);
}
