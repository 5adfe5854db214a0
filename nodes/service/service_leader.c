/* SPDX-License-Identifier: Apache-2.0 */
/* Services ask for times of the wall clock, but timers use the monotonic one.
 * So the timer only causes a step of the node, and each step looks at what is
 * due. That also notices jumps of the wall clock at the next heartbeat. */
#include "nodes/service/service_leader.h"

#include "nodes/probes.h"
#include "nodes/raft/raft_idle.h"
#include "nodes/service/service_clock.h"
#include "nodes/service/service_lead.h"
#include "nodes/service/service_log.h"

/* Above the timers of Raft. */
#define TIMER 64u
/* The wait of a step that returns a time that has passed. */
#define PAUSE SIM_MS
/* A longer wait takes several timers, so that no sum overflows. */
#define WAIT_MAX (3600 * SIM_S)
/* The leader warns when its clock was outvoted for a while, but seldom. */
#define WARN_AFTER (3 * SIM_S)
#define WARN_EVERY (600 * SIM_S)

/* The step of one service in one term. */
typedef struct Turn {
    ServiceLead lead; /* first: the service gets a pointer to it */
    ServiceLeader *leader;
    const ServicePart *part;
    uint64_t seen;     /* the applied index when it last ran */
    uint64_t proposed; /* the index of its last command */
    SimTime wanted;    /* what it returned */
    SimTime retry;     /* for a change of members; monotonic clock */
    NodeSet learners;  /* new members, which are added when it returns */
    /* By node: the applied index when its removal was first asked for, or 0. */
    uint64_t removals[RAFT_MEMBERS_MAX + 1];
    /* By node: a committed index, and the steady time since which it is due. */
    uint64_t due[RAFT_MEMBERS_MAX + 1];
    SimTime due_since[RAFT_MEMBERS_MAX + 1];
} Turn;

struct ServiceLeader {
    ServiceGroup *group;
    const void *const *contexts;
    Raft *raft;
    Effects *fx;         /* of the current step */
    SimTime timer;       /* its deadline, or SIM_NEVER */
    SimTime wall;        /* service_clock_now() in this step */
    SimTime quiet_since; /* steady: it last used its own clock */
    SimTime warn_at;     /* steady: no warning comes earlier */
    Turn turns[];        /* one for each of ServiceGroup.parts */
};

static SimTime take_turn(ServiceLeader *leader, unsigned place);
static bool follows(const Turn *turn, NodeId node, uint64_t index);
static bool can_spare(const Turn *turn, NodeId voter);

ServiceLeader *
service_leader_new(ServiceGroup *group, Raft *raft, const void *const *contexts)
{
    ServiceLeader *leader =
        g_malloc0(sizeof(*leader) + group->count * sizeof(Turn));

    leader->group = group;
    leader->raft = raft;
    leader->contexts = contexts;
    leader->timer = SIM_NEVER;
    return leader;
}

bool
service_leader_handle(ServiceLeader *leader, const Input *input)
{
    if (input->kind != INPUT_TIMER || input->timer.id != TIMER) {
        return false;
    }
    leader->timer = SIM_NEVER;
    return true;
}

void
service_leader_wake(ServiceLeader *leader)
{
    for (unsigned i = 0; i < leader->group->count; i++) {
        leader->turns[i].retry = 0;
    }
}

void
service_leader_flush(ServiceLeader *leader, Effects *fx)
{
    SimTime next = SIM_NEVER;

    if (!service_leader_may_propose(leader->group, leader->raft)) {
        return;
    }
    leader->fx = fx;
    leader->wall = service_clock_now(leader->group, leader->raft);
    if (leader->wall == leader->raft->input->wall) {
        leader->quiet_since = leader->group->steady.time;
    } else if (leader->group->steady.time > leader->quiet_since + WARN_AFTER &&
               leader->group->steady.time >= leader->warn_at) {
        leader->warn_at = leader->group->steady.time + WARN_EVERY;
        effects_probe(
            fx, PROBE_LOG, (uint64_t[]){PROBE_LOG_WARNING}, 1,
            slice_text("the voters' clocks differ, and this leader uses "
                       "another voter's; check all clocks"));
    }
    leader->group->steady.term = leader->raft->term;
    for (unsigned i = 0; i < leader->group->count; i++) {
        if (leader->group->parts[i].service->lead != NULL) {
            SimTime at = take_turn(leader, i);

            next = MIN(next, at);
        }
    }
    /* A timer that is too early does no harm. */
    if (next < leader->timer) {
        leader->timer = next;
        effects_timer(fx, TIMER, next);
    }
}

bool
service_leader_may_propose(const ServiceGroup *group, const Raft *raft)
{
    return raft->role == RAFT_LEADER && raft->phase == RAFT_ACTIVE &&
           !raft->stopping && raft->transfer_to == 0 &&
           raft_log_term(&raft->log, raft->applied_index) == raft->term &&
           !service_clock_is_pending(group, raft);
}

/* Runs the step of the service at @place if it is due. Returns when to look
 * again, on the monotonic clock. */
static SimTime
take_turn(ServiceLeader *leader, unsigned place)
{
    const Raft *raft = leader->raft;
    Turn *turn = &leader->turns[place];
    SimTime wall = leader->wall, time = MAX(wall, leader->group->time);
    bool steady = leader->group->parts[place].service->steady;
    SimTime now = steady ? leader->group->steady.time : time;
    SimTime wait;

    if (turn->lead.term != raft->term) {
        *turn = (Turn){.lead = {.self = raft->self,
                                .term = raft->term,
                                .since = time,
                                .context = leader->contexts != NULL
                                               ? leader->contexts[place]
                                               : NULL},
                       .leader = leader,
                       .part = &leader->group->parts[place]};
    }
    if (turn->proposed > raft->applied_index) {
        return SIM_NEVER;
    }
    if (turn->seen != raft->applied_index || now >= turn->wanted ||
        raft->now >= turn->retry) {
        turn->seen = raft->applied_index;
        turn->retry = SIM_NEVER;
        turn->lead.time = time;
        turn->lead.steady = steady ? now : 0;
        turn->lead.since =
            MIN(turn->lead.since, time); /* the clock may have gone back */
        turn->wanted =
            turn->part->service->lead(turn->part->state, &turn->lead);
        if (!node_set_is_empty(&turn->learners)) {
            raft_members_add_learners(leader->raft, &turn->learners,
                                      leader->fx);
            turn->learners = (NodeSet){0};
        }
        if (turn->wanted <= now) {
            turn->wanted = now + PAUSE;
        }
    }
    /* Steady time is slower than timers, so the waits must not get tiny. */
    wait = steady ? MAX(turn->wanted - now, PAUSE) : turn->wanted - wall;
    wait = MIN(wait, WAIT_MAX);
    return MIN(turn->retry, raft->now + wait);
}

void
service_lead_propose(ServiceLead *lead, Slice request)
{
    Turn *turn = (Turn *)lead;
    const Service *service = turn->part->service;
    Bytes *data;

    g_assert(request.size <= service->request_max);
    data = service_log_pack(service->number,
                            &(ServiceCommand){.request = request,
                                              .time = lead->time,
                                              .steady = lead->steady});
    turn->proposed = raft_propose(turn->leader->raft, RAFT_SERVICE,
                                  slice_bytes(data), turn->leader->fx);
    g_assert(turn->proposed != 0);
    bytes_unref(data);
}

ServiceRole
service_lead_role(const ServiceLead *lead, NodeId node)
{
    const Raft *raft = ((const Turn *)lead)->leader->raft;
    int part =
        raft_members_part_in(raft_members_at(raft, raft->commit_index), node);

    if (part < 0) {
        return SERVICE_ABSENT;
    }
    return raft_part_votes(part) ? SERVICE_VOTER : SERVICE_LEARNER;
}

ServiceStatus
service_lead_member(ServiceLead *lead, NodeId node, ServiceRole role)
{
    Turn *turn = (Turn *)lead;
    Raft *raft = turn->leader->raft;
    int part = raft_members_part(raft, node);
    int goal = role == SERVICE_ABSENT  ? -1
               : role == SERVICE_VOTER ? RAFT_VOTES
                                       : 0;
    bool ready = raft_members_may_change(raft) && !raft->configuration->joint;
    RaftChange change = {.add = node, .learns = part < 0 || goal == 0};

    if (node < 1 || node > raft->node_count) {
        return SERVICE_MISMATCH;
    }
    if (role == SERVICE_ABSENT) {
        node_set_remove(&turn->learners, node);
    }
    if (role != SERVICE_ABSENT) {
        turn->removals[node] = 0;
    } else if (turn->removals[node] == 0) {
        turn->removals[node] = raft->applied_index;
    }
    if (ready && part == goal) {
        return SERVICE_OK;
    }
    if (role == SERVICE_ABSENT) {
        change = (RaftChange){.remove = node};
        ready = ready && (part & RAFT_LEAVES) == 0 &&
                (!raft_part_votes(part) || can_spare(turn, node) ||
                 BUG(CLUSTER_QUORUM_UNCHECKED));
    } else if (part == RAFT_JOINS && !service_lead_hears(lead, node)) {
        change = (RaftChange){.remove = node, .add = node, .learns = true};
    } else if (role == SERVICE_VOTER && part >= 0) {
        ready = ready && part == 0 && follows(turn, node, 0);
    }
    ready = ready && raft->votes && raft->configuration->cluster != 0;
    if (ready && part < 0 && role != SERVICE_ABSENT) {
        node_set_add(&turn->learners, node);
    } else if (ready && node_set_is_empty(&turn->learners) &&
               raft_members_change(raft, &change, turn->leader->fx) != NULL) {
        return SERVICE_MISMATCH;
    }
    turn->retry = raft->now + raft->settings.heartbeat;
    return SERVICE_BUSY;
}

bool
service_lead_hears(const ServiceLead *lead, NodeId node)
{
    const Raft *raft = ((const Turn *)lead)->leader->raft;

    return node == raft->self || (raft_members_part(raft, node) >= 0 &&
                                  raft->now - raft_idle_heard_at(raft, node) <
                                      raft->settings.election_timeout.low);
}

SimTime
service_lead_lag(ServiceLead *lead, NodeId node)
{
    Turn *turn = (Turn *)lead;
    const Raft *raft = turn->leader->raft;
    SimTime now = turn->leader->group->steady.time;

    g_assert(node <= RAFT_MEMBERS_MAX);
    if (node == raft->self || raft_members_part(raft, node) < 0 ||
        raft->peers[node].match_index >= turn->due[node]) {
        turn->due[node] = raft->commit_index;
        turn->due_since[node] = now;
    }
    return now - turn->due_since[node];
}

/* Returns true if @node answers, knows the members and has the entry @index. */
static bool
follows(const Turn *turn, NodeId node, uint64_t index)
{
    const Raft *raft = turn->leader->raft;

    return raft->peers[node].match_index >=
               MAX(index, raft->configuration->index) &&
           service_lead_hears(&turn->lead, node);
}

/* Returns true if the others could commit without @voter. During a promotion,
 * Raft would remove it only later, when that may no longer be true. */
static bool
can_spare(const Turn *turn, NodeId voter)
{
    const RaftConfiguration *all = turn->leader->raft->configuration;
    unsigned others = 0, following = 0;

    for (unsigned i = 0; i < all->count; i++) {
        RaftMember member = all->members[i];

        if (member.id != voter && member.part == RAFT_VOTES) {
            others++;
            following += follows(turn, member.id, turn->removals[voter]);
        }
    }
    /* Raft itself refuses to remove the last voter. */
    return !all->changes && (others == 0 || following > others / 2);
}

const void *
service_lead_state(const ServiceLead *lead, ServiceNumber number)
{
    const Turn *turn = (const Turn *)lead;
    const ServicePart *part = service_group_find(turn->leader->group, number);

    return part != NULL ? part->state : NULL;
}
