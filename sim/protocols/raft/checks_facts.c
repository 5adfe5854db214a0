/* SPDX-License-Identifier: Apache-2.0 */
/* The facts that each check needs. nodes/probes.h has the same list for authors
 * of node programs. */
#include "sim/protocols/raft/checks_facts.h"

#include "nodes/probes.h"

#define ROLE     (1u << PROBE_RAFT_ROLE)
#define VOTE     (1u << PROBE_RAFT_VOTE)
#define APPEND   (1u << PROBE_RAFT_APPEND)
#define COMMIT   (1u << PROBE_RAFT_COMMIT)
#define APPLY    (1u << PROBE_RAFT_APPLY)
#define RESTORE  (1u << PROBE_RAFT_RESTORE)
#define STATE    (1u << PROBE_RAFT_STATE)
#define SNAPSHOT (1u << PROBE_RAFT_SNAPSHOT)

/* A check can judge if all facts of one of its two sets are stated. */
static const struct {
    const char *check;
    uint32_t needs, or_needs;
} rows[] = {
    {"election-safety", ROLE, ROLE},
    {"term-monotone", ROLE, ROLE},
    {"one-vote", VOTE, VOTE},
    {"log-matching", APPEND, APPEND},
    {"log-terms", APPEND, APPEND},
    {"log-index", APPEND | RESTORE, APPEND | RESTORE},
    {"leader-append-only", APPEND | ROLE, APPEND | ROLE},
    {"leader-completeness", APPEND | ROLE | COMMIT, APPEND | ROLE | COMMIT},
    {"commit-current-term", APPEND | ROLE | COMMIT, APPEND | ROLE | COMMIT},
    {"committed-removed", APPEND | COMMIT, APPEND | COMMIT},
    {"commit-in-log", APPEND | COMMIT | RESTORE, APPEND | COMMIT | RESTORE},
    {"commit-monotone", COMMIT, COMMIT},
    {"state-machine-safety", APPLY, APPEND | COMMIT},
    {"apply-order", APPLY, APPLY},
    {"apply-committed", APPLY | COMMIT, APPLY | COMMIT},
    {"snapshot-state", STATE, SNAPSHOT | RESTORE},
};

static const struct {
    uint32_t fact;
    const char *name;
} facts[] = {
    {ROLE, "raft.role"},     {VOTE, "raft.vote"},   {APPEND, "raft.append"},
    {COMMIT, "raft.commit"}, {APPLY, "raft.apply"}, {RESTORE, "raft.restore"},
    {STATE, "raft.state"},
};

/* A term, hash or digest of 0 is unknown. An empty state needs no digest. */
void
checks_facts_probe(RaftChecks *raft, const uint64_t *values, uint32_t probe)
{
    bool known = true;

    switch (probe) {
    case PROBE_RAFT_APPEND:
    case PROBE_RAFT_APPLY:
        known = values[1] != 0 || values[2] != 0;
        break;
    case PROBE_RAFT_STATE:
    case PROBE_RAFT_SNAPSHOT:
        known = values[2] != 0;
        break;
    case PROBE_RAFT_RESTORE:
        known = values[0] == 0 || values[2] != 0;
        break;
    default:
        break;
    }
    raft->told |= (uint32_t)known << probe;
    raft->told_count += probe != PROBE_RAFT_MEMBERS;
}

static void
finish(void *family, SimTime at)
{
    const RaftChecks *raft = family;
    uint32_t ever = raft->told, missing = 0;
    g_autoptr(GString) text = g_string_new(NULL);
    unsigned idle = 0;

    (void)at;
    if (raft->view.ours || raft->view.ever == 0) {
        return;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(rows); i++) {
        if ((rows[i].needs & ~ever) != 0 && (rows[i].or_needs & ~ever) != 0) {
            missing |= rows[i].needs & ~ever;
            idle++;
        }
    }
    g_string_append(text, missing != 0 ? "not stated:" : "");
    for (unsigned i = 0; i < G_N_ELEMENTS(facts); i++) {
        if ((missing & facts[i].fact) != 0) {
            g_string_append_printf(
                text, " %s%s", facts[i].name,
                (raft->view.ever & facts[i].fact) != 0 ? " (only 0)" : "");
        }
    }
    if ((missing & STATE) == 0 && raft->compared == 0) {
        g_string_append_printf(text, "%sno two digests of the same index",
                               idle++ > 0 ? "; " : "");
    }
    if (idle == G_N_ELEMENTS(rows)) {
        checks_discount_facts(raft->checks, raft->told_count);
    }
    g_string_append_printf(text,
                           "; %u of %u checks judged nothing (nodes/probes.h)",
                           idle, (unsigned)G_N_ELEMENTS(rows));
    if (idle > 0) {
        checks_tell_idle(raft->checks, text->str);
    }
}

static void *
make(Checks *checks, void *shared)
{
    (void)checks;
    return shared;
}

static void
keep(void *family)
{
    (void)family; /* the group frees it */
}

const CheckFamily checks_facts_family = {
    .name = "facts",
    .make = make,
    .free = keep,
    .finish = finish,
};
