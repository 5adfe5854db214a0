/* SPDX-License-Identifier: Apache-2.0 */
/* tests/nodes/raft/test_controller.c has a row for each rule. */
#include "nodes/raft/controller.h"

#include <glib.h>

#include "nodes/bugs.h"

/* A request may wait two base times, because it may just miss a sync, and a
 * margin that keeps links and disks busy. That is a part of the timeout. */
#define BASES               2u
#define MARGIN_PARTS        3u
#define URGENT_MARGIN_PARTS 20u
/* A snapshot and a full inflight_max can each double the wait for a slow disk,
 * which must not begin a series of refusals. */
#define ONSET_BASES 8u
/* An OPEN leader takes so many bytes, or else the work of this time. */
#define BURST_BYTES (1024u * 1024)
#define BURST_TIME  (1200 * SIM_MS)
/* In allowed waits: the pause that ends a series of refusals, and how long a
 * base time is trusted during one. */
#define LIMIT_WAITS 4u
#define BASE_WAITS  16u
/* If the rate drops by this factor, the base time has grown. A queue does not
 * lower the rate. */
#define DROP          6u
#define DOUBLINGS_MAX 8u
/* In times of its patience: when a node forgets that it gave way, and how long
 * a leader stays that does no better on trial. */
#define MEMORY      16u
#define TRIAL_PAUSE 128u
#define TRIAL_BATCH 1200u /* bytes; about one packet */

static uint64_t
scale(uint64_t value, uint64_t times, uint64_t over)
{
    unsigned __int128 result = (unsigned __int128)value * times / over;

    return (uint64_t)MIN(result, UINT64_MAX / 4);
}

/* Returns true if the leader is in a series of refusals. */
static bool
limits(ControllerTerm *term, ControllerTime time)
{
    if (term->state >= CONTROLLER_LIMITS && time.now >= term->limits_until) {
        term->state = CONTROLLER_OPEN;
    }
    return term->state >= CONTROLLER_LIMITS;
}

/* Returns the allowed wait. Urgent requests are not refused, so they keep the
 * disk busy while clients get less. */
static SimTime
wait_of(const ControllerTerm *term, ControllerTime time)
{
    bool hurries = time.now < term->hurries_until;
    SimTime margin =
        time.timeout / (hurries ? URGENT_MARGIN_PARTS : MARGIN_PARTS);
    unsigned bases = term->state < CONTROLLER_LIMITS && term->base > margin
                         ? ONSET_BASES
                     : hurries ? 1
                               : BASES;

    return bases * term->base + margin;
}

void
controller_lead(Controller *self, ControllerTime time)
{
    self->term = (ControllerTerm){.looked_at = time.now};
}

/* Returns the load that may wait: what the leader commits in the allowed
 * wait. */
static uint64_t
window_of(const ControllerTerm *term, ControllerTime time)
{
    SimTime wait = wait_of(term, time);
    uint64_t size = scale(term->rate, wait, SIM_S);

    switch (term->state) {
    case CONTROLLER_OPEN:
        return MAX(scale(term->peak, MAX(BURST_TIME, wait), SIM_S),
                   BURST_BYTES);
    case CONTROLLER_QUEUES:
        return time.now < term->hurries_until ? size
                                              : MAX(size, CONTROLLER_ONSET);
    case CONTROLLER_LIMITS:
        return size;
    case CONTROLLER_DRAINS:
        break;
    }
    return 0;
}

bool
controller_admits(Controller *self, ControllerTime time)
{
    ControllerTerm *term = &self->term;
    uint64_t load = term->loads[CONTROLLER_CLIENT];
    bool limited = limits(term, time);
    SimTime wait = wait_of(term, time);

    term->asked++;
    if (load <= CONTROLLER_LIGHT || BUG(KV_WINDOW_UNLIMITED)) {
        return true;
    }
    /* The cause of a long base time may have ended. */
    if (limited) {
        term->state = BASES * term->base > wait / 2 &&
                              (time.now - term->measured_at) / BASE_WAITS > wait
                          ? CONTROLLER_DRAINS
                          : CONTROLLER_LIMITS;
    }
    if (load + term->loads[CONTROLLER_URGENT] < window_of(term, time) &&
        term->requests < CONTROLLER_REQUESTS_MAX) {
        return true;
    }
    if (!limited) {
        term->state = CONTROLLER_LIMITS;
        term->limits_since = time.now;
        term->asked = 1;
        term->refused = 0;
    }
    term->limits_until = time.now + LIMIT_WAITS * (wait + time.timeout);
    /* A leader that keeps refusing may be the cause. */
    term->slow |= ++term->refused > term->asked / 16 &&
                  time.now - term->limits_since > time.timeout;
    return false;
}

bool
controller_finds_backlog(Controller *self, ControllerTime time, SimTime waited)
{
    bool found = waited > time.timeout + MIN(self->term.base, time.timeout);

    self->term.slow |= found;
    return found;
}

ControllerRequest
controller_add(Controller *self, ControllerKind kind, size_t size)
{
    ControllerTerm *term = &self->term;
    uint64_t clients = term->loads[CONTROLLER_CLIENT];
    ControllerRequest request = {.kind = kind,
                                 .light = clients <= CONTROLLER_LIGHT,
                                 .load = size + CONTROLLER_ENTRY,
                                 .ahead =
                                     clients + term->loads[CONTROLLER_URGENT]};

    term->loads[kind] += request.load;
    term->requests++;
    return request;
}

void
controller_commit(Controller *self, ControllerTime time,
                  ControllerRequest request, SimTime took, bool last)
{
    ControllerTerm *term = &self->term;
    SimTime margin = time.timeout / MARGIN_PARTS;
    bool limited, rises, early, queued;
    uint64_t rate;

    g_assert(term->loads[request.kind] >= request.load && term->requests > 0);
    term->loads[request.kind] -= request.load;
    term->requests--;
    if (request.kind == CONTROLLER_URGENT) {
        term->hurries_until = time.now + time.timeout;
    }
    if (!last) {
        return;
    }
    limited = limits(term, time);
    took = MAX(took, 1);
    /* A request can be lucky, so one commit at most doubles a closed window. */
    rate = scale(request.ahead + request.load, SIM_S,
                 limited ? MAX(took, wait_of(term, time) / 2) : took);
    /* A light load that is slow twice in a row shows a longer base time, unless
     * urgent requests explain it. */
    rises = request.ahead <= CONTROLLER_LIGHT && took > margin &&
            term->measured_at == 0;
    if (request.light) {
        term->measured_at =
            took <= MAX(BASES * term->base, margin) ? time.now : 0;
    }
    if (took < term->base || term->base == 0 || rises) {
        term->base = took;
    } else if (!limited && rate < term->rate / DROP) {
        /* The load does not explain this wait: all commits have got slower. */
        term->base = took;
        term->rate = rate;
    }
    /* Under a heavy overload, each sync is many times as long as the last. So a
     * short wait already shows a queue if the rate has not dropped. */
    early = limited || rate >= (took < margin ? term->rate : term->peak / 2);
    queued = took > (early ? BASES : ONSET_BASES) * term->base;
    term->rate = queued ? rate : MAX(term->rate, rate);
    term->peak = MAX(term->peak, rate);
    if (!limited) {
        term->state = queued ? CONTROLLER_QUEUES : CONTROLLER_OPEN;
    }
}

SimTime
controller_patience(const Controller *self, ControllerTime time)
{
    return CONTROLLER_PATIENCE * time.timeout << self->gave_way_count;
}

bool
controller_gave_way(const Controller *self, ControllerTime time)
{
    return self->gave_way_count > 0 && (time.now - self->stalled_at) / MEMORY <
                                           controller_patience(self, time);
}

/* Returns for how long the leader has served badly: it keeps refusing, or an
 * entry takes two timeouts, or an input waits for one. That does not count if
 * each quorum has a slow disk, because then any leader would wait as long. */
static SimTime
judge_service(ControllerTerm *term, ControllerTime time,
              const ControllerLook *look)
{
    bool prompt =
        look->commit >= term->wanted[0] && look->commit > term->commit;
    /* The queue waits for all disks if a quarter of it has arrived, or is not
     * on the own disk either. */
    uint64_t part = (look->last - look->commit) / 4;
    bool for_disks =
        term->slow &&
        (look->arrived > look->commit + part ||
         (look->durable >= look->commit && look->durable < look->last - part));
    bool slow = term->slow || look->commit < term->wanted[1] ||
                time.now - term->looked_at >= 2 * time.timeout + look->rest;
    bool bad = slow && look->disks_keep_up && !for_disks;

    /* A backlog comes in waves, because clients are refused. A rare slow commit
     * may be that of a large entry, unless the own disk is late. */
    if (bad) {
        term->bad_since = term->bad_since ?: time.now;
        term->bad_at = time.now;
        term->own_disk = look->durable < term->wanted[1];
    } else if (slow ||
               ((prompt || !term->own_disk) &&
                time.now - term->bad_at >
                    CONTROLLER_PATIENCE * time.timeout / (prompt ? 2 : 1))) {
        term->bad_since = 0;
    }
    term->looked_at = time.now;
    term->commit = look->commit;
    term->wanted[1] = term->wanted[0];
    term->wanted[0] = look->last;
    term->slow = false;
    return bad && !BUG(RAFT_SLOW_LEADER_STAYS) ? time.now - term->bad_since : 0;
}

/* A leader cannot tell its own bad links from a network that is slow for all.
 * So it lets another node try, unless the last leader gave way for the same. */
ControllerVerdict
controller_look(Controller *self, ControllerTime time,
                const ControllerLook *look)
{
    ControllerTerm *term = &self->term;
    bool own_disk = look->durable < term->wanted[0];
    SimTime stuck = time.now - look->moved_at, patience;
    SimTime bad = judge_service(term, time, look);

    g_assert(look->moved_at <= time.now && look->commit <= look->last);
    if (!controller_gave_way(self, time)) {
        self->gave_way_count = 0;
    }
    patience = controller_patience(self, time);
    if (MAX(stuck, bad) >= patience >> self->gave_way_count) {
        self->stalled_at = time.now;
    }
    if (MAX(stuck, bad) < patience || !look->others_can_elect ||
        BUG(RAFT_STUCK_LEADER_STAYS)) {
        return CONTROLLER_STAYS;
    }
    if (stuck < patience && !own_disk) {
        if (time.now < self->trial_until && !BUG(RAFT_SLOW_LEADERS_ROTATE)) {
            term->stays_until = time.now + TRIAL_PAUSE * patience;
        }
        if (time.now < term->stays_until) {
            return CONTROLLER_STAYS;
        }
    }
    self->gave_way_count = MIN(self->gave_way_count + 1, DOUBLINGS_MAX);
    return own_disk           ? CONTROLLER_SLOW_DISK
           : stuck < patience ? CONTROLLER_TRIES
                              : CONTROLLER_STUCK;
}

size_t
controller_batch_max(const Controller *self, SimTime now, uint64_t held)
{
    return now < self->trial_until && !BUG(RAFT_TRIAL_FILLS_LINK)
               ? MAX(TRIAL_BATCH, held / 8)
               : SIZE_MAX;
}

void
controller_link_send(ControllerLink *link, uint64_t bytes, SimTime now)
{
    link->sent += bytes;
    if (link->timed == 0) {
        link->timed = link->sent;
        link->timed_answered = link->answered;
        link->timed_at = now;
    }
}

void
controller_link_answer(ControllerLink *link, uint64_t sent, SimTime now)
{
    SimTime took = MAX(now - link->timed_at, 1);

    g_assert(sent >= link->answered && sent <= link->sent);
    link->answered = sent;
    if (link->timed == 0 || sent < link->timed) {
        return;
    }
    /* With so little ahead of it, a message shows that the link got longer. */
    if (link->round_trip == 0 || took < link->round_trip ||
        link->timed - link->timed_answered <= DATAGRAM_MAX) {
        link->round_trip = took;
    }
    link->held = scale(sent - link->timed_answered, link->round_trip, took);
    link->timed = 0;
}

void
controller_link_lose(ControllerLink *link)
{
    *link = (ControllerLink){.round_trip = link->round_trip};
}
