/* SPDX-License-Identifier: Apache-2.0 */
/* Replication on the follower: Raft Fig. 2, AppendEntries RPC, receiver
 * implementation. The rules below are those of that figure. */
#include "nodes/bugs.h"
#include "nodes/probes.h"
#include "nodes/raft/raft_election.h"
#include "nodes/raft/raft_replication.h"
#include "nodes/raft/raft_storage.h"

/* Larger indexes and terms are nonsense. Up to here they can be added without
 * overflow. */
#define NUMBER_MAX ((uint64_t)1 << 42)

static bool sane(const RaftMessage *m);
static bool accept(Raft *raft, NodeId from, const RaftMessage *m, Effects *fx);
static void believe(Raft *raft, uint64_t commit, uint64_t term, Effects *fx);
static void succeeded(const Raft *raft, const RaftMessage *m, uint64_t match,
                      RaftMessage *reply);
static void answer_now(Raft *raft, NodeId from, const RaftMessage *reply,
                       Effects *fx);
static void keep_early(Raft *raft, const RaftMessage *m);
static bool take_early(Raft *raft, RaftMessage *early);
static bool conflicts(const Raft *raft, const RaftMessage *m,
                      RaftMessage *reply);
static void refuse(const Raft *raft, const RaftMessage *m,
                   uint64_t conflict_term, uint64_t conflict_index,
                   RaftMessage *reply);
static bool take_entries(Raft *raft, const RaftMessage *m, Effects *fx);
static void truncate_from(Raft *raft, uint64_t from, Effects *fx);
static void add_entry(Raft *raft, const RaftEntry *entry, Effects *fx);

void
raft_replication_request(Raft *raft, NodeId from, const RaftMessage *m,
                         Effects *fx)
{
    RaftMessage early, reply;

    if (!sane(m)) {
        raft_strange(raft, from, RAFT_STRANGE_ENTRIES, fx);
        return;
    }
    if (!raft_replication_accept_leader(raft, from, m, fx)) {
        return;
    }
    raft->live.leader_commit = m->append_request.commit_index;
    if (conflicts(raft, m, &reply)) {
        if (m->append_request.previous_index > raft->log.last_index) {
            keep_early(raft, m);
        }
        answer_now(raft, from, &reply, fx);
        return;
    }
    if (!accept(raft, from, m, fx)) {
        return;
    }
    /* Messages that arrived too early may fit now. The last answer speaks for
     * all of them. */
    while (take_early(raft, &early)) {
        SOMETIMES(fx, RAFT_APPEND_EARLY);
        bool good =
            !conflicts(raft, &early, &reply) && accept(raft, from, &early, fx);

        raft_log_discard(&raft->log, early.append_request.body.owner);
        if (!good) {
            return;
        }
    }
}

void
raft_replication_drop_early(Raft *raft)
{
    for (unsigned i = 0; i < RAFT_EARLY_MAX && raft->early_count > 0; i++) {
        Slice *body = &raft->early[i].append_request.body;

        if (body->owner != NULL) {
            raft_log_discard(&raft->log, g_steal_pointer(&body->owner));
            raft->early_count--;
        }
    }
    g_assert(raft->early_count == 0);
}

/* Appends the new entries, commits what the leader has committed, and answers.
 * Returns false if no correct leader can have sent this. */
static bool
accept(Raft *raft, NodeId from, const RaftMessage *m, Effects *fx)
{
    uint64_t last_new, commit, verified;

    if (!take_entries(raft, m, fx)) {
        if (raft->phase != RAFT_HALTED) {
            raft_strange(raft, from, RAFT_STRANGE_ENTRIES, fx);
        }
        return false;
    }
    last_new = m->append_request.previous_index + m->append_request.entry_count;
    g_assert(last_new <= raft->log.last_index ||
             last_new <= raft->commit_index);
    /* Rule 5: commit only up to the last new entry, because entries after it
     * may conflict with the leader's. */
    commit = MIN(BUG(RAFT_COMMIT_ON_APPEND) ? last_new
                                            : m->append_request.commit_index,
                 BUG(RAFT_COMMIT_PAST_NEW) ? raft->log.last_index : last_new);
    if (BUG(RAFT_COMMIT_BEYOND_LOG) &&
        m->append_request.commit_index > raft->log.last_index) {
        believe(raft, m->append_request.commit_index, m->term, fx);
    } else if (commit > raft->commit_index) {
        raft_commit(raft, commit, fx);
    } else if (BUG(RAFT_COMMIT_GOES_BACK)) {
        believe(raft, commit, m->term, fx);
    }
    if (RARE(raft->live.doubts)) {
        raft_live_committed(raft, m->append_request.commit_index);
    }
    verified = MIN(last_new, raft->log.last_index);
    if (m->append_request.entry_count == 0) {
        RaftMessage reply = {.kind = RAFT_APPEND_REPLY, .term = raft->term};

        /* A heartbeat is answered at once with what is durable by now. So a
         * node with a slow disk does not look dead. */
        succeeded(raft, m, MIN(verified, raft->log.durable_index), &reply);
        answer_now(raft, from, &reply, fx);
    } else {
        succeeded(raft, m, verified,
                  raft_storage_answer(raft, from, RAFT_APPEND_REPLY, verified));
    }
    return true;
}

/* For planted bugs: states a commit index that cannot be right. */
static void
believe(Raft *raft, uint64_t commit, uint64_t term, Effects *fx)
{
    uint64_t values[2] = {commit, term};

    raft->commit_index = commit;
    effects_probe(fx, PROBE_RAFT_COMMIT, values, 2, slice_of(NULL, 0));
}

static void
succeeded(const Raft *raft, const RaftMessage *m, uint64_t match,
          RaftMessage *reply)
{
    reply->append_reply.success = true;
    reply->append_reply.upgraded =
        raft->configuration->cluster == 0 || raft->offers_upgrade;
    reply->append_reply.wall = raft->wall;
    reply->append_reply.match_index = match;
    reply->append_reply.conflict_term = 0;
    reply->append_reply.conflict_index = 0;
    reply->append_reply.last_index = raft->log.last_index;
    reply->append_reply.sequence = m->append_request.sequence;
}

/* Sends an answer that needs nothing durable but the term. If it has to wait,
 * it does not replace an acknowledgement that waits, too. */
static void
answer_now(Raft *raft, NodeId from, const RaftMessage *reply, Effects *fx)
{
    Token after;

    if (raft_storage_wait(raft, 0, &after)) {
        raft_send(raft, from, reply, after, fx);
    } else if (!node_set_has(&raft->append_answers, from)) {
        raft_storage_answer(raft, from, RAFT_APPEND_REPLY, 0)->append_reply =
            reply->append_reply;
    }
}

/* Keeps a message that arrived before the ones it follows, because datagrams
 * may overtake each other. There are RAFT_EARLY_MAX places, each for one
 * datagram. */
static void
keep_early(Raft *raft, const RaftMessage *m)
{
    RaftMessage *slot =
        &raft->early[m->append_request.previous_index % RAFT_EARLY_MAX];
    Slice body = m->append_request.body, kept;
    const uint8_t *rest = m->append_request.rest;
    const uint8_t *first = m->append_request.first.data.data;

    if (m->append_request.entry_count == 0 || body.size > DATAGRAM_MAX) {
        return;
    }
    if (slot->append_request.body.owner != NULL) {
        if (slot->term == m->term && slot->append_request.previous_index ==
                                         m->append_request.previous_index) {
            return; /* it is a duplicate */
        }
        raft_log_discard(&raft->log, slot->append_request.body.owner);
        raft->early_count--;
    }
    kept = slice_keep(body);
    *slot = *m;
    slot->append_request.body = kept;
    slot->append_request.rest = kept.data + (rest - body.data);
    slot->append_request.first.data.data = kept.data + (first - body.data);
    slot->append_request.first.data.owner = kept.owner;
    raft->early_count++;
}

/* Takes the message that continues the log, if it arrived earlier. The caller
 * then owns its body. */
static bool
take_early(Raft *raft, RaftMessage *early)
{
    RaftMessage *slot = &raft->early[raft->log.last_index % RAFT_EARLY_MAX];

    if (raft->early_count == 0 || slot->append_request.body.owner == NULL ||
        slot->term != raft->term ||
        slot->append_request.previous_index != raft->log.last_index) {
        return false;
    }
    *early = *slot;
    slot->append_request.body.owner = NULL;
    raft->early_count--;
    return true;
}

bool
raft_replication_accept_leader(Raft *raft, NodeId from, const RaftMessage *m,
                               Effects *fx)
{
    /* Rule 1: tell a leader of an earlier term that the term is over. */
    if (m->term < raft->term) {
        if (!BUG(RAFT_OLD_LEADER_UNANSWERED)) {
            answer_now(
                raft, from,
                &(RaftMessage){.kind = RAFT_APPEND_REPLY, .term = raft->term},
                fx);
        }
        return false;
    }
    if (BUG(RAFT_CANDIDATE_DEAF) && m->term == raft->term &&
        (raft->role == RAFT_CANDIDATE || raft->role == RAFT_PRE_CANDIDATE)) {
        return false;
    }
    if (m->term == raft->term &&
        (raft->role == RAFT_LEADER ||
         (raft->leader != 0 && raft->leader != from))) {
        raft_strange(raft, from, RAFT_STRANGE_LEADER, fx);
        return false;
    }
    raft_election_follow(
        raft, BUG(RAFT_APPEND_KEEPS_TERM) ? raft->term : m->term, from, fx);
    if (!BUG(RAFT_HEARTBEAT_IGNORED)) {
        raft->leader_heard_at = raft->now;
        raft_election_wait(raft);
    }
    g_assert(raft->role == RAFT_FOLLOWER && raft->leader == from);
    return !RARE(raft->live.doubts) || raft_live_may_follow(raft, fx);
}

/* On the leader: appends an entry to its own log. */
void
raft_append(Raft *raft, RaftEntryKind kind, Slice data, Effects *fx)
{
    RaftEntry entry = {.term = raft->term, .kind = kind, .data = data};

    g_assert(raft->role == RAFT_LEADER || raft->unsafe_recover);
    entry.hash = raft_wire_entry_hash(kind, data);
    add_entry(raft, &entry, fx);
}

static bool
sane(const RaftMessage *m)
{
    return m->term > 0 && m->term <= NUMBER_MAX &&
           m->append_request.previous_index <= NUMBER_MAX &&
           m->append_request.previous_term <= m->term &&
           (m->append_request.previous_index > 0 ||
            m->append_request.previous_term == 0);
}

/* Rule 2: the log must have the entry before the new ones, with the same term.
 * If it does not, returns true and says in @reply from where the leader should
 * try again (section 5.3, end). */
static bool
conflicts(const Raft *raft, const RaftMessage *m, RaftMessage *reply)
{
    uint64_t previous = m->append_request.previous_index;
    uint64_t term;

    if (previous > raft->log.last_index) {
        refuse(raft, m, 0, raft->log.last_index + 1, reply);
        return true;
    }
    if (previous + 1 < raft->log.first_index ||
        previous <= raft->commit_index) {
        return false; /* it is committed, so all logs have the same */
    }
    term = raft_log_term(&raft->log, previous);
    if (term == m->append_request.previous_term ||
        BUG(RAFT_PREVIOUS_UNCHECKED)) {
        return false;
    }
    refuse(
        raft, m, term,
        MAX(raft_log_term_first(&raft->log, previous), raft->commit_index + 1),
        reply);
    return true;
}

static void
refuse(const Raft *raft, const RaftMessage *m, uint64_t conflict_term,
       uint64_t conflict_index, RaftMessage *reply)
{
    *reply =
        (RaftMessage){.kind = RAFT_APPEND_REPLY,
                      .term = raft->term,
                      .append_reply = {.conflict_term = conflict_term,
                                       .conflict_index = conflict_index,
                                       .last_index = raft->log.last_index,
                                       .sequence = m->append_request.sequence}};
}

/* Call it if the leader contradicts a committed entry. Returns false. */
static bool
lost_commit(Raft *raft, Effects *fx)
{
    if (raft->host != NULL) {
        raft_halt(raft,
                  "raft: the leader lacks committed writes that this node "
                  "has; keep this folder, and see COPIES in seedbed-node(1)",
                  fx);
    }
    return false;
}

/* Rules 3 and 4: takes the new entries. Returns false if no correct leader can
 * have sent them. */
static bool
take_entries(Raft *raft, const RaftMessage *m, Effects *fx)
{
    PackedReader reader = {NULL, NULL, false};
    uint64_t index = m->append_request.previous_index;
    uint64_t term = m->append_request.previous_term;

    /* conflicts() has checked all but committed entries. Of these, every
     * correct leader has the same. */
    if (!BUG(RAFT_PREVIOUS_UNCHECKED) && index + 1 >= raft->log.first_index &&
        raft_log_term(&raft->log, index) != term) {
        return lost_commit(raft, fx);
    }
    for (unsigned i = 0; i < m->append_request.entry_count; i++) {
        RaftEntry entry;

        raft_wire_entry(m, i, &reader, &entry);
        index++;
        if (entry.term < term || entry.term > m->term ||
            entry.data.size > RAFT_LOG_DATA_MAX) {
            return false;
        }
        term = entry.term;
        if (index < raft->log.first_index) {
            continue;
        }
        if (index <= raft->log.last_index) {
            if (raft_log_term(&raft->log, index) == entry.term) {
                continue; /* the log has it: the message came twice or late */
            }
            if (index <= raft->commit_index) {
                return lost_commit(raft, fx);
            }
            truncate_from(raft, index, fx);
        }
        if (entry.term < raft_log_term(&raft->log, raft->log.last_index)) {
            return false;
        }
        if (raft_refuse_entry(raft, &entry, fx)) {
            return false;
        }
        add_entry(raft, &entry, fx);
    }
    if (BUG(RAFT_TRUNCATE_ALWAYS) && index >= raft->commit_index &&
        index < raft->log.last_index && index + 1 >= raft->log.first_index) {
        truncate_from(raft, index + 1, fx);
    }
    return true;
}

static void
truncate_from(Raft *raft, uint64_t from, Effects *fx)
{
    uint64_t value = from;

    g_assert(from > raft->commit_index);
    SOMETIMES(fx, RAFT_TRUNCATED);
    if (from <= raft->log.durable_index) {
        SOMETIMES(fx, RAFT_TRUNCATED_DURABLE);
    }
    if (raft_log_term(&raft->log, from) !=
        raft_log_term(&raft->log, raft->log.last_index)) {
        SOMETIMES(fx, RAFT_TRUNCATED_TERMS);
    }
    raft_log_truncate(&raft->log, BUG(RAFT_CONFLICT_KEPT) ? from + 1 : from);
    raft_storage_truncated(raft);
    effects_probe(fx, PROBE_RAFT_TRUNCATE, &value, 1, slice_of(NULL, 0));
    raft_members_truncate(raft, from, fx);
}

static void
add_entry(Raft *raft, const RaftEntry *entry, Effects *fx)
{
    raft_log_append(&raft->log, entry);
    raft_log_tell_last(&raft->log, fx);
    if (G_UNLIKELY(entry->kind == RAFT_CONFIGURATION) &&
        !raft_members_append(raft, raft->log.last_index, entry->data, fx)) {
        raft_strange(raft, raft->leader, RAFT_STRANGE_ENTRIES, fx);
    }
}
