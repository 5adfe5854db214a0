/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the holds that cause a stall. With roles or a wait, it follows the
 * stall from those who wait to those whom they need. A fault counts only if
 * stall_trial.h has not shown it to be needless. */
#include "sim/run/stall_private.h"

#include "sim/checks/core_quorum.h"

/* A hold matters if it takes this many percent of the time that a request
 * waits. Without a fault behind it, it must take more. */
#define STRONG       15u
#define STRONG_ALONE 50u
#define ANY_LEADER   UINT32_MAX

/* Returns how many percent of the time @hold takes while @leader leads. */
static unsigned
strength_of(const StallWriter *writer, const StallHold *hold, NodeId leader)
{
    SimTime full =
        hold->what.kind < WORLD_HOLD_LINK_LOSS ? writer->patience : SIM_S;
    uint64_t sum = 0, count = 0;

    for (unsigned i = 0; i < writer->stall->look_count; i++) {
        if (leader == ANY_LEADER || writer->stall->looks[i].leader == leader) {
            sum += MIN(hold->amounts[i], full) * 100 / full;
            count++;
        }
    }
    return (unsigned)(sum / MAX(count, 1));
}

/* Returns true if @host is held up under the leader that is looked at; if @peer
 * is not 0, its link to that host in either direction. With a @role, marks
 * these holds. */
static bool
blame(const StallWriter *writer, NodeId host, NodeId peer, unsigned role)
{
    bool found = false;

    EACH (StallHold, hold, writer->stall->holds) {
        const WorldHold *what = &hold->what;
        bool removed = what->kind == WORLD_HOLD_REMOVED;
        unsigned place = removed && role != 0 ? ROLE_VOTER : role;

        if (hold->now < (hold->why[0] != 0 ? STRONG : STRONG_ALONE) ||
            what->kind == WORLD_HOLD_OTHER ||
            (removed && role == ROLE_LEADER) ||
            !((what->host == host && what->peer == peer) ||
              (what->host == peer && what->peer == host))) {
            continue;
        }
        found = true;
        if (place != 0 && (hold->role == 0 || place < hold->role)) {
            hold->about = host;
            hold->role = place;
            hold->strength = hold->now;
        }
    }
    return found;
}

/* Returns the voters that nothing holds up, and that reach @hub. */
static NodeSet
free_voters(const StallWriter *writer, const StallLook *look, NodeId hub)
{
    NodeSet able = {0};

    for (NodeId id = 1;
         id <= MIN(writer->stall->view->node_count, NODE_SET_MAX); id++) {
        if (stall_votes(writer->stall, &look->members, id) &&
            !blame(writer, id, 0, 0) &&
            (id == hub || !blame(writer, id, hub, 0))) {
            node_set_add(&able, id);
        }
    }
    return able;
}

/* Returns true if the voters @able are a majority, also of the old voters. */
static bool
decide(const Stall *stall, const StallLook *look, const NodeSet *able)
{
    return node_set_is_empty(&look->members.voters)
               ? node_set_count(able) * 2 >
                     MIN(stall->view->node_count, NODE_SET_MAX)
               : core_quorum_reached(&look->members, able);
}

/* Blames the leader of @look, and the other nodes unless a majority is free. */
static void
blame_quorum(const StallWriter *writer, const StallLook *look)
{
    const Stall *stall = writer->stall;
    NodeId leader = look->leader,
           count = MIN(stall->view->node_count, NODE_SET_MAX);
    unsigned role = leader != 0 ? ROLE_FOLLOWER : ROLE_NODE, voters = 0,
             cut = 0;

    for (NodeId id = 1; id <= count; id++) {
        if (leader == 0 || id == leader) {
            NodeSet able = free_voters(writer, look, id);

            blame(writer, leader, 0, ROLE_LEADER);
            if (decide(stall, look, &able) &&
                (leader != 0 || node_set_has(&able, id))) {
                return;
            }
        } else if (stall_votes(stall, &look->members, id) &&
                   !blame(writer, id, 0, 0)) {
            voters++;
            cut += blame(writer, id, leader, 0);
        }
    }
    for (NodeId id = 1; id <= count; id++) {
        bool votes = stall_votes(stall, &look->members, id);

        if (id == leader ||
            (!votes && ((stall->core && !stall->core[id]) ||
                        (cut > 0 && cut == voters && voters > 1))) ||
            blame(writer, id, 0, role) || !votes) {
            continue;
        }
        if (leader != 0) {
            blame(writer, leader, id, cut == voters ? ROLE_LEADER : role);
        }
        for (NodeId peer = id + 1; leader == 0 && peer <= count; peer++) {
            blame(writer, id, peer, role);
        }
    }
}

static NodeId
leader_at(const Stall *stall, SimTime at)
{
    SimTime step = stall_time(stall, 1) - stall->from;

    return stall
        ->looks[MIN((at - MIN(at, stall->from)) / step, stall->look_count - 1)]
        .leader;
}

/* Returns true if the way of @request to @leader is held up. With @marks, marks
 * these holds. */
static bool
blame_request(const StallWriter *writer, const StallRequest *request,
              NodeId leader, bool marks)
{
    NodeId to = request->target;
    unsigned asked = !marks                                    ? 0
                     : writer->stall->has_roles && leader == 0 ? ROLE_NODE
                                                               : ROLE_ASKED;
    bool held = blame(writer, request->client, 0, marks * ROLE_CLIENT);

    if (to != 0) {
        held |= blame(writer, request->client, to, marks * ROLE_CLIENT);
    }
    if (to != 0 && to != leader) {
        held |= blame(writer, to, 0, asked) ||
                (leader != 0 && blame(writer, to, leader, asked));
    }
    return held;
}

/* Blames what those who wait need while the leader of @look leads. */
static void
blame_needs(const StallWriter *writer, const StallLook *look)
{
    const Stall *stall = writer->stall;
    NodeId leader = look->leader, named = stall->violation->node;
    NodeId subjects[] = {writer->lagging, stall->wait ? stall->wait->node : 0,
                         named};
    g_autoptr(GPtrArray) held = g_ptr_array_new();
    unsigned all = 0;
    bool needs_all =
        (writer->entry != NULL && writer->entry->leader == leader) ||
        (writer->typical == NULL && writer->lagging == 0 &&
         (stall->wait == NULL || leader == 0));

    EACH (StallRequest, request, writer->requests) {
        if (leader_at(stall, (request->began + request->ended) / 2) == leader) {
            all++;
            if (blame_request(writer, request, leader, false)) {
                g_ptr_array_add(held, request);
            }
        }
    }
    /* Holds on the way explain the stall only if most requests meet one. */
    for (unsigned i = 0; held->len * 2 >= all && i < held->len; i++) {
        (void)blame_request(writer, held->pdata[i], leader, true);
    }
    needs_all |= held->len < all || (all > 0 && leader == 0);
    for (unsigned i = 0; i < G_N_ELEMENTS(subjects); i++) {
        NodeId id = subjects[i], other = leader ?: named;

        if (id != 0 && id != leader && !blame(writer, id, 0, ROLE_NODE) &&
            other != 0) {
            blame(writer, id, other, ROLE_NODE);
            blame(writer, other, 0, leader ? ROLE_LEADER : ROLE_NODE);
        }
    }
    /* If no entry waits, the followers do not hold up a task or a message. */
    if (stall->wait != NULL) {
        blame(writer, leader, 0, ROLE_LEADER);
    }
    if (needs_all && writer->stall->has_roles) {
        blame_quorum(writer, look);
    }
}

/* Follows the stall under each leader that lasted for a good part of it. A wait
 * that outlasts a leader is not explained by that leader's holds. */
static void
follow(StallWriter *writer)
{
    const Stall *stall = writer->stall;
    g_autofree unsigned *counts = g_new0(unsigned, stall->host_count + 1);
    g_autofree unsigned *seen = g_new0(unsigned, stall->host_count + 1);

    for (unsigned i = 0; i < stall->look_count; i++) {
        NodeId id = stall->looks[i].leader;

        writer->leader =
            ++counts[id] > counts[writer->leader] ? id : writer->leader;
    }
    for (unsigned i = 0; i < stall->look_count; i++) {
        NodeId id = stall->looks[i].leader;

        if (seen[id]++ == counts[id] / 2 &&
            counts[id] * 5 >= stall->look_count &&
            counts[id] * (stall->wait ? 1 : 3) >= counts[writer->leader]) {
            EACH (StallHold, hold, stall->holds) {
                hold->now = strength_of(writer, hold, id);
            }
            blame_needs(writer, &stall->looks[i]);
        }
    }
}

static SimTime
last_quarter(const Stall *stall)
{
    return stall->until - (stall->until - stall->from) / 4;
}

uint64_t
stall_blame_lasting(const Stall *stall)
{
    uint64_t kinds = 0;

    G_STATIC_ASSERT(FAULT_KIND_COUNT <= 64);
    for (unsigned i = 0; i < stall->known->needed_count; i++) {
        if (stall->faults[i].ended >= last_quarter(stall)) {
            kinds |= (uint64_t)1 << stall->faults[i].kind;
        }
    }
    return kinds;
}

bool
stall_blame_outlasts(const Stall *stall)
{
    return stall->known->trial == STALL_NEEDS &&
           stall_blame_lasting(stall) == 0 &&
           MAX(stall->progress_at, stall->known->progress_at) <
               last_quarter(stall) &&
           (!stall->whole || stall->progress_at != 0);
}

/* Returns true if the stall needs a fault of @hold. */
static bool
is_needed(const RunStall *known, const WorldHold *hold)
{
    for (unsigned i = 0; i < known->needed_count * WORLD_HOLD_FAULTS; i++) {
        if (known->needed[i / WORLD_HOLD_FAULTS] ==
            hold->faults[i % WORLD_HOLD_FAULTS]) {
            return true;
        }
    }
    return false;
}

/* Returns true if a host has sent something to @id in the period. */
static bool
is_addressed(const Stall *stall, NodeId id)
{
    EACH (StallTalk, talk, stall->talks) {
        if (talk->to == id && talk->at >= stall->from) {
            return true;
        }
    }
    return false;
}

/* Marks the holds of the needed faults, or those that are not due to a fault.
 * Returns false if there are none. */
static bool
blame_tried(const StallWriter *writer, bool of_faults)
{
    const Stall *stall = writer->stall;
    /* A brief hold that is long over has only set the stall off. */
    unsigned least = stall_blame_lasting(stall) != 0 ? 1 : STRONG;
    bool found = false;

    EACH (StallHold, hold, stall->holds) {
        const WorldHold *what = &hold->what;

        hold->strength = strength_of(writer, hold, ANY_LEADER);
        if (of_faults
                ? what->kind != WORLD_HOLD_OTHER && hold->strength >= least &&
                      is_needed(stall->known, what)
                : what->faults[0] == 0 && hold->strength >= STRONG_ALONE &&
                      is_addressed(stall, what->host)) {
            hold->about = MIN(what->host, what->peer ?: what->host);
            hold->role =
                MAX(what->host, what->peer) <= stall->scenario->node_count
                    ? ROLE_NODE
                    : ROLE_CLIENT;
            found = true;
        }
    }
    return found;
}

/* Unmarks the holds of needless faults. Returns true if others explain the
 * stall. */
static bool
keep_needed(const Stall *stall)
{
    const RunStall *known = stall->known;
    bool outlasts = stall_blame_outlasts(stall), found = false;

    EACH (StallHold, hold, stall->holds) {
        bool of_fault = hold->what.faults[0] != 0;

        if (of_fault && (outlasts || !is_needed(known, &hold->what))) {
            hold->role = 0;
        }
        found |= hold->role != 0;
    }
    return found;
}

void
stall_blame_holds(StallWriter *writer)
{
    const Stall *stall = writer->stall;
    bool follows = stall->has_roles || stall->wait != NULL;

    if (follows) {
        follow(writer);
    }
    if (!keep_needed(stall) &&
        (stall_blame_outlasts(stall) || !blame_tried(writer, true)) &&
        !follows) {
        (void)blame_tried(writer, false);
    }
}
