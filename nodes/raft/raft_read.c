/* SPDX-License-Identifier: Apache-2.0 */
/* The reads that wait are a queue. Each step in which reads begin adds one
 * element, and so does each question of a follower. */
#include "nodes/raft/raft_read.h"

#include "nodes/bugs.h"
#include "nodes/raft/raft_pace.h"
#include "nodes/raft/raft_replication.h"

/* The leader has not said yet which entry must be applied. */
#define UNKNOWN UINT64_MAX

typedef struct Waiting {
    uint64_t number; /* of the reads; 0: a follower asks */
    uint64_t index;  /* this entry must be applied first, or UNKNOWN */
    /* Leader: AppendRequests from this sequence on were sent after the reads
     * had begun. Follower: so were its own questions from this number on. */
    uint64_t round;
    SimTime since;
    /* The follower that asks, and its question. */
    NodeId from;
    uint64_t incarnation, question;
} Waiting;

struct RaftReads {
    uint64_t begun;  /* reads have begun in this step, before this AppendRequest
                      * was sent; 0: none */
    uint64_t number; /* of the last step with reads */
    GArray *waiting; /* Waiting, the oldest at `first` */
    unsigned first;
    /* Leader: the entry with which its term began. It is behind all entries
     * that earlier leaders can have committed. */
    uint64_t term_index;
    /* Leader: a quorum has answered a message that was sent at lease_from, or
     * later. 0: no lease. */
    SimTime lease_from;
    bool lease_dropped;
    /* The first AppendRequest after those that the lease is from. 0: none. */
    uint64_t sent;
    SimTime sent_at;
    /* Follower: its last question. Together with the incarnation, no other one
     * has this number. */
    uint64_t question;
    bool timer; /* RAFT_TIMER_READ is set */
};

static void begin_question(Raft *raft, Effects *fx);
static void ask_leader(Raft *raft, Effects *fx);
static void begin_round(Raft *raft, Waiting waiting, Effects *fx);
static void ask_members(Raft *raft, NodeId follower, Effects *fx);
static void renew_lease(Raft *raft);
static bool has_lease(const Raft *raft);
static uint64_t answered(const Raft *raft, NodeId id);
static bool is_ready(const Raft *raft, const Waiting *waiting, uint64_t heard);
static void answer(Raft *raft, const Waiting *waiting, Effects *fx);
static const Waiting *oldest(const RaftReads *reads);
static void drop_oldest(RaftReads *reads);

uint64_t
raft_read(Raft *raft)
{
    bool allowed = raft->role == RAFT_LEADER
                       ? raft->settings.reads.chosen != RAFT_READS_LOG
                       : raft->settings.follower_reads;

    return allowed ? raft_read_anyway(raft) : 0;
}

uint64_t
raft_read_anyway(Raft *raft)
{
    bool leads = raft->role == RAFT_LEADER;
    bool follows =
        raft->role == RAFT_FOLLOWER && raft->leader != 0 && !raft->witness;

    if (raft->phase != RAFT_ACTIVE || raft->stopping || (!leads && !follows)) {
        return 0;
    }
    if (raft->reads->begun == 0) {
        raft->reads->begun = raft->sequence + 1;
    }
    return raft->reads->number + 1;
}

static void
end_reads(Raft *raft, uint64_t number, bool good, Effects *fx)
{
    g_assert(number > 0 && number <= raft->reads->number);
    raft_live_read(raft, number, good, fx);
    if (raft->machine->read != NULL) {
        raft->machine->read(raft->machine_self, number, good, fx);
    }
}

bool
raft_read_waits(const Raft *raft)
{
    return raft->reads->begun != 0 || raft->reads->waiting->len > 0;
}

void
raft_read_fail(Raft *raft, Effects *fx)
{
    RaftReads *reads = raft->reads;
    const Waiting *waiting;
    uint64_t failed = 0;

    while ((waiting = oldest(reads)) != NULL) {
        failed = MAX(failed, waiting->number);
        drop_oldest(reads);
    }
    if (reads->begun != 0) {
        reads->begun = 0;
        failed = ++reads->number;
    }
    if (failed != 0) {
        end_reads(raft, failed, false, fx);
    }
}

void
raft_read_role(Raft *raft, Effects *fx)
{
    RaftReads *reads = raft->reads;

    raft_read_fail(raft, fx);
    reads->term_index = raft->log.last_index + 1;
    reads->lease_from = 0;
    reads->lease_dropped = false;
    reads->sent = 0;
}

void
raft_read_flush(Raft *raft, Effects *fx)
{
    RaftReads *reads = raft->reads;
    bool leads = raft->role == RAFT_LEADER;
    const Waiting *waiting;
    uint64_t heard = UINT64_MAX, ready = 0;

    if (leads && raft->settings.reads.chosen == RAFT_READS_LEASE) {
        renew_lease(raft);
    }
    if (!raft_read_waits(raft)) {
        return;
    }
    if (reads->begun != 0) {
        Waiting fresh = {.number = ++reads->number, .round = reads->begun};

        reads->begun = 0;
        if (leads) {
            begin_round(raft, fresh, fx);
        } else {
            begin_question(raft, fx);
        }
    }
    if (leads && !has_lease(raft)) {
        heard = raft_quorum_value(raft, answered);
    }
    while ((waiting = oldest(reads)) != NULL &&
           is_ready(raft, waiting, heard)) {
        if (waiting->from != 0) {
            answer(raft, waiting, fx);
        }
        ready = MAX(ready, waiting->number);
        drop_oldest(reads);
    }
    if (ready != 0) {
        end_reads(raft, ready, true, fx);
    }
}

static bool
is_ready(const Raft *raft, const Waiting *waiting, uint64_t heard)
{
    if (BUG(RAFT_READ_BEFORE_APPLIED) && raft->role == RAFT_FOLLOWER) {
        return waiting->index != UNKNOWN;
    }
    return waiting->index <= raft->applied_index && waiting->round <= heard;
}

/* On the leader: begins a round for new reads. A lease saves it, but a follower
 * that asks must learn soon what is committed. */
static void
begin_round(Raft *raft, Waiting waiting, Effects *fx)
{
    g_assert(raft->role == RAFT_LEADER);
    g_assert((waiting.number == 0) != (waiting.from == 0));
    waiting.index = BUG(RAFT_READ_BEFORE_COMMIT)
                        ? raft->commit_index
                        : MAX(raft->commit_index, raft->reads->term_index);
    g_array_append_val(raft->reads->waiting, waiting);
    ask_members(raft, waiting.from, fx);
}

/* Asks @follower, unless that is 0, and without a lease all voters. */
static void
ask_members(Raft *raft, NodeId follower, Effects *fx)
{
    const RaftConfiguration *configuration = raft->configuration;
    bool lease = has_lease(raft);

    for (unsigned i = 0; i < configuration->count; i++) {
        const RaftMember *member = &configuration->members[i];

        if (member->id != raft->self &&
            (member->id == follower ||
             (!lease && raft_part_votes((int)member->part)))) {
            raft_replication_ask(raft, member->id, fx);
        }
    }
}

/* Returns the last AppendRequest that voter @id has answered. */
static uint64_t
answered(const Raft *raft, NodeId id)
{
    return id == raft->self ? UINT64_MAX : raft->peers[id].answered_sequence;
}

void
raft_read_drop_lease(Raft *raft, Effects *fx)
{
    bool needed = has_lease(raft) && oldest(raft->reads) != NULL;

    raft->reads->lease_dropped = true;
    if (needed) {
        ask_members(raft, 0, fx);
    }
}

bool
raft_read_promised(const Raft *raft)
{
    return raft->settings.reads.chosen != RAFT_READS_LOG &&
           !BUG(RAFT_PROMISE_FORGOTTEN) &&
           raft->now <
               raft->leader_heard_at + raft->settings.election_timeout.low;
}

void
raft_read_sends(Raft *raft)
{
    if (raft->reads->sent == 0) {
        raft->reads->sent = raft->sequence;
        raft->reads->sent_at = raft->now;
    }
}

static void
renew_lease(Raft *raft)
{
    RaftReads *reads = raft->reads;

    if (reads->sent != 0 && raft_quorum_value(raft, answered) >= reads->sent) {
        reads->lease_from =
            BUG(RAFT_LEASE_OVER_PAUSE) ? raft->now : reads->sent_at;
        reads->sent = 0;
    }
}

static bool
has_lease(const Raft *raft)
{
    const RaftReads *reads = raft->reads;

    return reads->lease_from != 0 && !reads->lease_dropped &&
           raft->settings.reads.chosen == RAFT_READS_LEASE &&
           raft->now + raft->settings.lease_margin <
               reads->lease_from + raft->settings.election_timeout.low;
}

void
raft_read_request(Raft *raft, NodeId from, const RaftMessage *m, Effects *fx)
{
    /* Nobody else has to answer. The follower asks again, until it follows
     * another leader or gives up. */
    if (raft->role == RAFT_LEADER && m->term == raft->term && !raft->stopping) {
        raft_pace_wake(raft, from);
        begin_round(raft,
                    (Waiting){.round = raft->sequence + 1,
                              .from = from,
                              .incarnation = m->read_request.incarnation,
                              .question = m->read_request.number},
                    fx);
    }
}

/* Tells a follower which entry it must have applied. */
static void
answer(Raft *raft, const Waiting *waiting, Effects *fx)
{
    RaftMessage m = {.kind = RAFT_READ_REPLY,
                     .term = raft->term,
                     .read_reply = {waiting->incarnation, waiting->question,
                                    waiting->index}};

    raft_send(raft, waiting->from, &m, 0, fx);
}

/* On a follower: asks the leader because of new reads. */
static void
begin_question(Raft *raft, Effects *fx)
{
    RaftReads *reads = raft->reads;
    Waiting waiting = {
        .number = reads->number, .index = UNKNOWN, .since = raft->now};

    if (BUG(RAFT_READ_NUMBER_REUSED) && reads->waiting->len == 0) {
        reads->question = 0;
    }
    waiting.round = reads->question + 1;
    g_array_append_val(reads->waiting, waiting);
    ask_leader(raft, fx);
}

/* The answer is good for all reads that have begun before. */
static void
ask_leader(Raft *raft, Effects *fx)
{
    RaftMessage m = {
        .kind = RAFT_READ_REQUEST,
        .term = raft->term,
        .read_request = {raft->incarnation, ++raft->reads->question}};

    raft_send(raft, raft->leader, &m, 0, fx);
    if (!raft->reads->timer) {
        raft->reads->timer = true;
        effects_timer(fx, RAFT_TIMER_READ,
                      raft->now + raft->settings.heartbeat);
    }
}

void
raft_read_reply(Raft *raft, const RaftMessage *m)
{
    GArray *waiting = raft->reads->waiting;

    if (raft->role != RAFT_FOLLOWER ||
        m->read_reply.incarnation != raft->incarnation) {
        return;
    }
    for (unsigned i = raft->reads->first; i < waiting->len; i++) {
        Waiting *one = &g_array_index(waiting, Waiting, i);

        if (one->round > m->read_reply.number) {
            break; /* it began after the question */
        }
        one->index = MIN(one->index, m->read_reply.index);
    }
}

void
raft_read_timer(Raft *raft, Effects *fx)
{
    RaftReads *reads = raft->reads;
    const Waiting *waiting;
    uint64_t late = 0;

    reads->timer = false;
    if (raft->role != RAFT_FOLLOWER) {
        return;
    }
    /* The leader may not hear this node, although this node hears it. */
    while ((waiting = oldest(reads)) != NULL &&
           waiting->since + raft->settings.election_timeout.high <= raft->now) {
        late = waiting->number;
        drop_oldest(reads);
    }
    if (late != 0) {
        end_reads(raft, late, false, fx);
    }
    if (waiting != NULL) {
        ask_leader(raft, fx);
    }
}

static const Waiting *
oldest(const RaftReads *reads)
{
    return reads->first < reads->waiting->len
               ? &g_array_index(reads->waiting, Waiting, reads->first)
               : NULL;
}

static void
drop_oldest(RaftReads *reads)
{
    g_assert(reads->first < reads->waiting->len);
    reads->first++;
    if (reads->first * 2 >= reads->waiting->len) {
        g_array_remove_range(reads->waiting, 0, reads->first);
        reads->first = 0;
    }
}

RaftReads *
raft_read_new(void)
{
    RaftReads *reads = g_new0(RaftReads, 1);

    reads->waiting = g_array_new(FALSE, FALSE, sizeof(Waiting));
    return reads;
}

void
raft_read_free(RaftReads *reads)
{
    g_array_unref(reads->waiting);
    g_free(reads);
}

void
raft_read_inspect(const Raft *raft, NodeInspector *out)
{
    const RaftReads *reads = raft->reads;

    if (raft->role == RAFT_LEADER &&
        raft->settings.reads.chosen == RAFT_READS_LEASE &&
        reads->lease_from != 0 && !reads->lease_dropped) {
        inspect_time(out, "lease ends",
                     reads->lease_from + raft->settings.election_timeout.low -
                         raft->settings.lease_margin);
    }
    if (reads->waiting->len > reads->first) {
        const Waiting *first =
            &g_array_index(reads->waiting, Waiting, reads->first);

        inspect_field(out, "reads that wait",
                      first->index == UNKNOWN
                          ? "%u"
                          : "%u, the first for index %" G_GUINT64_FORMAT,
                      reads->waiting->len - reads->first, first->index);
    }
}
