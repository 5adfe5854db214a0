/* SPDX-License-Identifier: Apache-2.0 */
/* The first node that states a leader, an entry or a state sets the value that
 * all others must have. */
#include "sim/protocols/membership/steps/steps_checks.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/scheduler/executor/result_file.h"
#include "nodes/probes.h"
#include "nodes/membership/steps/steps.h"
#include "sim/companion/trace_words.h"

/* The bits above belong to nodes/member.h. */
#define TOKEN_MASK ((UINT64_C(1) << 56) - 1)

typedef struct Evidence {
    uint64_t key, value;
    NodeId node;
} Evidence;

typedef struct Replica {
    uint64_t term, leader, commit, applied, hashed;
    GString *results;
} Replica;

typedef struct Claim {
    NodeId node;
    uint64_t index, value;
    SimTime at;
    char step[160], text[300];
} Claim;

struct Jury {
    unsigned node_count;
    Replica *nodes;
    uint64_t term; /* the latest with a leader */
    /* Evidence by term, index, index and token. */
    GHashTable *leaders, *entries, *states, *processes;
    GArray *clients; /* Claim: the step of each that has not finished */
    GArray *agreements, *results; /* Claim */
    char *failure;
};

static void fail(Jury *jury, const Claim *claim, const char *format, ...)
    G_GNUC_PRINTF(3, 4);

static void
fail(Jury *jury, const Claim *claim, const char *format, ...)
{
    g_autofree char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (jury->failure == NULL) {
        jury->failure =
            g_strconcat(claim != NULL ? claim->step : "", text, NULL);
    }
}

/* Returns the earlier evidence with the same key, or stores this one. */
static const Evidence *
note(GHashTable *table, Evidence evidence)
{
    const Evidence *earlier = g_hash_table_lookup(table, &evidence);

    if (earlier == NULL) {
        g_hash_table_add(table, g_memdup2(&evidence, sizeof(evidence)));
    }
    return earlier;
}

static void
compare(Jury *jury, GHashTable *table, Evidence evidence, const char *what)
{
    const Evidence *earlier = note(table, evidence);

    if (earlier != NULL && earlier->value != evidence.value) {
        fail(jury, NULL, "nodes %u and %u have different %s %" PRIu64,
             earlier->node, evidence.node, what, evidence.key);
    }
}

void
jury_fact(Jury *jury, NodeId node, uint32_t probe, const uint64_t *values)
{
    Replica *replica = &jury->nodes[node];

    switch (probe) {
    case PROBE_RAFT_ROLE:
        replica->term = values[1];
        replica->leader = values[0] == PROBE_ROLE_LEADER ? node : values[2];
        if (replica->leader != 0) {
            jury->term = MAX(jury->term, replica->term);
            compare(jury, jury->leaders,
                    (Evidence){replica->term, replica->leader, node},
                    "leaders in term");
        }
        break;
    case PROBE_RAFT_COMMIT:
        replica->commit = MAX(replica->commit, values[0]);
        break;
    case PROBE_RAFT_APPLY:
        /* After a restart without a snapshot, it begins again. */
        if (values[0] != replica->applied + 1 && values[0] != 1) {
            fail(jury, NULL, "node %u applies index %" PRIu64 " after %" PRIu64,
                 node, values[0], replica->applied);
        }
        replica->applied = values[0];
        compare(jury, jury->entries,
                (Evidence){values[0], values[1] ^ values[2], node},
                "entries at index");
        break;
    case PROBE_RAFT_RESTORE:
    case PROBE_RAFT_STATE:
        replica->applied = replica->hashed = values[0];
        if (values[0] != 0) {
            compare(jury, jury->states, (Evidence){values[0], values[2], node},
                    "states at index");
        }
        break;
    default:
        break;
    }
}

void
jury_spawn(Jury *jury, NodeId node, Token token)
{
    Evidence process = {token & TOKEN_MASK, jury->nodes[node].applied, node};

    if (note(jury->processes, process) != NULL) {
        fail(jury, NULL,
             "node %u starts a second process for the attempt with token "
             "%" PRIu64,
             node, process.key);
    }
}

GString *
jury_results(Jury *jury, NodeId node)
{
    return jury->nodes[node].results;
}

static void
judge_result(Jury *jury, const Claim *claim)
{
    g_autofree char *head =
        g_strdup_printf("{\"task\":%" PRIu64 ",", claim->value);

    for (NodeId node = 1; node <= jury->node_count; node++) {
        g_auto(GStrv) lines =
            g_strsplit(jury->nodes[node].results->str, "\n", -1);
        unsigned count = 0;

        for (char **line = lines; *line != NULL; line++) {
            if (g_str_has_prefix(*line, head)) {
                count++;
                if (strcmp(g_strchomp(*line), claim->text) != 0) {
                    fail(jury, claim, "node %u has %s, expected %s", node,
                         *line, claim->text);
                }
            }
        }
        if (count != (node == claim->node)) {
            fail(jury, claim, "node %u has the result %u times in " INBOX_FILE,
                 node, count);
        }
    }
}

static void
judge_claim(Jury *jury, StepsClaim kind, const Claim *claim)
{
    const Evidence *found = g_hash_table_lookup(
        kind == STEPS_LED ? jury->leaders : jury->processes, &claim->value);
    NodeId node = claim->node;

    if (node < 1 || node > jury->node_count) {
        fail(jury, claim, "the cluster names node %u, which does not exist",
             node);
    } else if (kind == STEPS_COMMITTED &&
               (claim->index == 0 || claim->index > jury->nodes[node].commit)) {
        fail(jury, claim, "node %u answers before the commit", node);
    } else if (kind == STEPS_LED && (found == NULL || found->value != node)) {
        fail(jury, claim,
             "node %u did not lead term %" PRIu64 ", but an event says so",
             node, claim->value);
    } else if (kind == STEPS_RAN && (found == NULL || found->node != node)) {
        fail(jury, claim, "node %u reports an exit code without a process",
             node);
    } else if (kind == STEPS_RAN &&
               (claim->index == 0 || found->value < claim->index)) {
        fail(jury, claim,
             "node %u ran a process before its start was committed", node);
    } else if (kind == STEPS_AGREES) {
        g_array_append_val(jury->agreements, *claim);
    } else if (kind == STEPS_RESULT) {
        g_array_append_val(jury->results, *claim);
        judge_result(jury, claim);
    }
}

/* Returns the place of @client in `clients`. Adds it if it is new. */
static unsigned
find_client(Jury *jury, NodeId client)
{
    Claim fresh = {.node = client};

    for (unsigned i = 0; i < jury->clients->len; i++) {
        if (g_array_index(jury->clients, Claim, i).node == client) {
            return i;
        }
    }
    return g_array_append_val(jury->clients, fresh)->len - 1;
}

void
jury_claim(Jury *jury, NodeId client, const Effect *probe, SimTime now)
{
    const uint64_t *values = probe->probe.values;
    unsigned place = find_client(jury, client);
    Claim *current = &g_array_index(jury->clients, Claim, place);
    Claim claim = {(NodeId)values[1], values[2], values[3], now, "", ""};
    g_autoptr(GString) text = g_string_new(NULL);

    if (effects_parts_size(probe) > 0) {
        trace_words_text(text, (const char *)probe->parts[0].data,
                         probe->parts[0].size);
    }
    switch (values[4]) {
    case STEPS_BEGINS:
        g_snprintf(current->step, sizeof(current->step),
                   "input line %" PRIu64 " (%.120s): ", values[0], text->str);
        current->text[0] = '\0';
        break;
    case STEPS_WAITS:
        g_snprintf(current->text, sizeof(current->text), "; %s", text->str);
        break;
    case STEPS_FAILED:
        fail(jury, current, "%s", text->str);
        break;
    case STEPS_FINISHED:
        g_array_remove_index(jury->clients, place);
        break;
    default:
        g_strlcpy(claim.step, current->step, sizeof(claim.step));
        g_strlcpy(claim.text, text->str, sizeof(claim.text));
        judge_claim(jury, (StepsClaim)values[4], &claim);
    }
}

/* Returns why the node of @claim does not agree yet, or NULL. */
static const char *
dissent(const Jury *jury, const Claim *claim)
{
    const Replica *replica = &jury->nodes[claim->node];

    if (replica->applied < claim->index) {
        return "has not applied the log up to this step";
    }
    if (replica->hashed < claim->index) {
        return "has stated no hash of its state; set nodes.config.hash_states";
    }
    return replica->leader == 0 || replica->term != jury->term
               ? "does not know the latest leader"
               : NULL;
}

bool
jury_judge(Jury *jury, SimTime now)
{
    for (unsigned i = jury->agreements->len; i-- > 0;) {
        const Claim *claim = &g_array_index(jury->agreements, Claim, i);
        const char *why = dissent(jury, claim);

        if (now - claim->at > claim->value) {
            fail(jury, claim, "the time is over; node %u %s", claim->node,
                 why != NULL ? why : "was late");
        } else if (why == NULL) {
            g_array_remove_index(jury->agreements, i);
        }
    }
    return jury->clients->len == 0 && jury->agreements->len == 0;
}

void
jury_finish(Jury *jury, SimTime now)
{
    for (unsigned i = 0; i < jury->results->len; i++) {
        judge_result(jury, &g_array_index(jury->results, Claim, i));
    }
    if (jury_judge(jury, now) || jury->failure != NULL) {
        return;
    }
    if (jury->clients->len > 0) {
        const Claim *claim = &g_array_index(jury->clients, Claim, 0);

        fail(jury, claim, "not done at the end of the run%s", claim->text);
    } else {
        const Claim *claim = &g_array_index(jury->agreements, Claim, 0);

        fail(jury, claim, "at the end of the run, node %u %s", claim->node,
             dissent(jury, claim));
    }
}

const char *
jury_failure(const Jury *jury)
{
    return jury->failure;
}

static GHashTable *
table_new(void)
{
    return g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
}

Jury *
jury_new(unsigned node_count)
{
    Jury *jury = g_new(Jury, 1);

    *jury = (Jury){.node_count = node_count,
                   .nodes = g_new0(Replica, node_count + 1),
                   .leaders = table_new(),
                   .entries = table_new(),
                   .states = table_new(),
                   .processes = table_new(),
                   .clients = g_array_new(FALSE, FALSE, sizeof(Claim)),
                   .agreements = g_array_new(FALSE, FALSE, sizeof(Claim)),
                   .results = g_array_new(FALSE, FALSE, sizeof(Claim))};
    for (NodeId node = 1; node <= node_count; node++) {
        jury->nodes[node].results = g_string_new(NULL);
    }
    return jury;
}

void
jury_free(Jury *jury)
{
    for (NodeId node = 1; node <= jury->node_count; node++) {
        g_string_free(jury->nodes[node].results, TRUE);
    }
    g_hash_table_unref(jury->leaders);
    g_hash_table_unref(jury->entries);
    g_hash_table_unref(jury->states);
    g_hash_table_unref(jury->processes);
    g_array_unref(jury->clients);
    g_array_unref(jury->agreements);
    g_array_unref(jury->results);
    g_free(jury->nodes);
    g_free(jury->failure);
    g_free(jury);
}
