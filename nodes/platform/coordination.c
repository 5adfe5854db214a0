/* SPDX-License-Identifier: Apache-2.0 */
/* The service "coordination" of proto/coordination.proto. Locks and elections
 * are queues of claims, of which the oldest holds. */
#include "nodes/bugs.h"
#include "nodes/declared/call.h"
#include "nodes/platform/platform.h"
#include "proto/coordination.pb-c.h"

#define SERVICE      "coordination"
#define AGENTS_MAX   100u /* of a barrier, a vote, a group or a pool */
#define BARRIER_TIME (30 * SIM_S)
#define STATE(name)  COORDINATION__STATE__##name

typedef Coordination__Claim Claim;
typedef Coordination__Barrier Barrier;
typedef Coordination__Consensus Consensus;
typedef Coordination__Agent Agent;
typedef Coordination__Group Group;
typedef Coordination__Pool Pool;
typedef Coordination__Share Share;

TIMED_TABLE(claims, Claim, coordination__claim, end_claim,
            .shape.key = "election name token",
            .shape.indexes = {"election name owner"});
TIMED_TABLE(barriers, Barrier, coordination__barrier, end_barrier,
            .shape.key = "name");
TIMED_TABLE(votes, Consensus, coordination__consensus, end_vote,
            .shape.key = "consensus_id");
TIMED_TABLE(agents, Agent, coordination__agent, end_agent, .shape.key = "id",
            .shape.indexes = {"role"});
TIMED_TABLE(groups, Group, coordination__group, end_group,
            .shape.key = "coordination_id",
            .shape.indexes = {"working_agents", "state role"});
TABLE(ended, Group, coordination__group, .shape.key = "coordination_id",
      .shape.expires = "deadline", .slack = 10 * SIM_S);
TABLE(pools, Pool, coordination__pool, .shape.key = "resource_pool_id");
TABLE(shares, Share, coordination__share, .shape.key = "resource_pool_id agent",
      .shape.indexes = {"resource_pool_id demand", "agent"});

/* Locks and elections */

static Claim *
holder(Call *call, const Claim *in, bool election)
{
    return FIRST(claims, "election name", .election = election,
                 .name = in->name);
}

static Claim *
own_claim(Call *call, const Claim *in, bool election, bool needed)
{
    Claim *claim = FIRST(claims, "election name owner", .election = election,
                         .name = in->name, .owner = in->owner);

    REQUIRE(claim != NULL || !needed, "not_found", "%s has no claim to %s",
            in->owner, in->name);
    return claim;
}

static void
grant(Call *call, Claim *claim)
{
    claim->held = true;
    claim->deadline = call->now + claim->lease;
    PUT(claims, claim);
    claim->election ? ANNOUNCE(leader_elected, claim)
                    : ANNOUNCE(lock_acquired, claim);
}

static Claim *
make_claim(Call *call, const Claim *in, bool election)
{
    Claim *claim =
        own_claim(call, in, election, false)
            ?: NEW(Claim, .name = platform_name(call, in->name),
                   .owner = platform_name(call, in->owner),
                   .election = election, .token = call_next_id(call));

    claim->lease = platform_time(call, in->lease ?: 10 * SIM_S);
    claim->deadline = call->now + claim->lease;
    if (holder(call, in, election) == NULL) {
        grant(call, claim);
    } else {
        PUT(claims, claim);
    }
    return claim;
}

static void
end_claim(Call *call, Claim *claim)
{
    Claim *next;

    REMOVE_ROW(claims, claim);
    if (!claim->election) {
        ANNOUNCE(lock_released, claim);
    }
    next = FIRST(claims, "election name token>=", .election = claim->election,
                 .name = claim->name, .token = claim->token);
    if (next != NULL && (claim->held || BUG(COORDINATION_WAITER_HANDS_ON))) {
        grant(call, next);
    }
}

OPERATION(acquire_lock, Coordination__Claim)
{
    Claim *claim = make_claim(call, in, false);

    REQUIRE(claim->held || in->queue, "held", "%s",
            holder(call, in, false)->owner);
    claim->held ? ANSWER(claim) : THEN("coordination.await_lock", in);
}

OPERATION(await_lock, Coordination__Claim)
{
    Claim *claim = own_claim(call, in, false, true);

    WAIT_UNTIL(claim->held, "coordination.lock.*");
    ANSWER(claim);
}

OPERATION(release_lock, Coordination__Claim)
{
    end_claim(call, own_claim(call, in, false, true));
}

OPERATION(leader, Coordination__Claim)
{
    Claim *leader = holder(call, in, true);

    WAIT_UNTIL(leader != NULL, "coordination.leader.*");
    ANSWER(leader);
}

OPERATION(campaign, Coordination__Claim)
{
    make_claim(call, in, true);
    on_leader(call, in);
}

OPERATION(resign, Coordination__Claim)
{
    end_claim(call, own_claim(call, in, true, true));
}

/* Barriers */

OPERATION(arrive, Coordination__Arrival)
{
    Barrier *barrier =
        GET(barriers, .name = in->name)
            ?: NEW(Barrier, .name = platform_name(call, in->name),
                   .count = in->count, .deadline = call->now + BARRIER_TIME);

    platform_count(call, in->count, AGENTS_MAX);
    REQUIRE(in->count == barrier->count, "invalid", "the count of %s is %u",
            in->name, barrier->count);
    if (!HAS(barrier, arrived, in->agent)) {
        REQUIRE(barrier->n_arrived < barrier->count, "released",
                "%s was passed without this agent", in->name);
        APPEND(barrier, arrived, platform_name(call, in->agent));
        PUT(barriers, barrier);
        if (barrier->n_arrived == barrier->count) {
            ANNOUNCE(barrier_released, barrier);
        }
    }
    THEN("coordination.await_barrier", in);
}

OPERATION(await_barrier, Coordination__Arrival)
{
    Barrier *barrier = GET(barriers, .name = in->name);

    REQUIRE(barrier != NULL && HAS(barrier, arrived, in->agent), "broken",
            "the time of %s is over", in->name);
    WAIT_UNTIL(barrier->n_arrived == barrier->count, "coordination.barrier.*");
    ANSWER(barrier);
}

static void
end_barrier(Call *call, Barrier *barrier)
{
    if (barrier->n_arrived < barrier->count) {
        ANNOUNCE(barrier_broken, barrier);
    }
}

/* Votes */

#define APPROVED(vote) (2 * (vote)->n_approvals > (vote)->n_voters)
#define REJECTED(vote) (2 * (vote)->n_rejections >= (vote)->n_voters)

static void
end_vote(Call *call, Consensus *vote)
{
    if (vote->state == STATE(ACTIVE)) {
        vote->state = APPROVED(vote)   ? STATE(COMMITTED)
                      : REJECTED(vote) ? STATE(ABORTED)
                                       : STATE(TIMED_OUT);
        vote->deadline = call->now + call_setting(call, "retention");
        PUT(votes, vote);
        ANNOUNCE(consensus_completed, vote);
    }
}

static Consensus *
need_vote(Call *call, const Coordination__Vote *in)
{
    return OR_FAIL(GET(votes, .consensus_id = in->consensus_id),
                   "consensus_not_found", "%s", in->consensus_id);
}

OPERATION(initiate_consensus, Coordination__Consensus)
{
    Consensus vote = {.consensus_id = platform_id(call, "consensus"),
                      .proposal = in->proposal,
                      .n_voters = in->n_voters,
                      .voters = in->voters,
                      .timeout = platform_time(call, in->timeout ?: 5 * SIM_S)};

    platform_names(call, in->voters, in->n_voters, AGENTS_MAX);
    vote.deadline = call->now + vote.timeout;
    PUT(votes, &vote);
    ANSWER(&vote);
}

OPERATION(cast_vote, Coordination__Vote)
{
    Consensus *vote = need_vote(call, in);

    REQUIRE(HAS(vote, voters, in->agent), "not_a_voter", "%s", in->agent);
    REQUIRE(BUG(COORDINATION_VOTE_COUNTED_TWICE) ||
                !(HAS(vote, approvals, in->agent) ||
                  HAS(vote, rejections, in->agent)),
            "already_voted", "%s", in->agent);
    in->approve ? APPEND(vote, approvals, in->agent)
                : APPEND(vote, rejections, in->agent);
    g_assert(vote->n_approvals + vote->n_rejections <= vote->n_voters);
    PUT(votes, vote);
    if (APPROVED(vote) || REJECTED(vote)) {
        end_vote(call, vote);
    }
    ANSWER(vote);
}

OPERATION(decision, Coordination__Vote)
{
    Consensus *vote = need_vote(call, in);

    WAIT_UNTIL(vote->state != STATE(ACTIVE), "coordination.consensus.*");
    ANSWER(vote);
}

/* Groups of agents */

static void
end_group(Call *call, Group *group)
{
    bool done = group->state == STATE(ACTIVE) && group->n_working_agents == 0;

    REMOVE_ROW(groups, group);
    group->state = done ? STATE(COMPLETED) : STATE(TIMED_OUT);
    group->deadline = call->now + call_setting(call, "retention");
    PUT(ended, group);
    done ? ANNOUNCE(group_completed, group) : ANNOUNCE(group_failed, group);
}

static void
add_agent(Call *call, Group *group, char *id)
{
    APPEND(group, active_agents, id);
    APPEND(group, working_agents, id);
}

/* Fills the empty places of @group while there are agents, and stores it. */
static void
recover(Call *call, Group *group)
{
    EACH (spare, agents, "role", .role = group->role) {
        if (group->n_active_agents == group->size) {
            break;
        }
        if (!HAS(group, active_agents, spare->id)) {
            add_agent(call, group, spare->id);
        }
    }
    group->recovery_initiated = true;
    group->state = group->n_active_agents < group->size ? STATE(RECOVERING)
                                                        : STATE(ACTIVE);
    PUT(groups, group);
    ANNOUNCE(group_changed, group);
}

OPERATION(heartbeat, Coordination__Agent)
{
    Agent *known = GET(agents, .id = platform_name(call, in->id)), agent = *in;

    agent.deadline = call->now + call_setting(call, "agent_lease");
    PUT(agents, &agent);
    if (known == NULL || strcmp(known->role, in->role) != 0) {
        ANNOUNCE(agent_joined, &agent);
        EACH (group, groups, "state role", .state = STATE(RECOVERING),
              .role = in->role) {
            recover(call, group);
        }
    }
}

/* An agent that is given work has one lease of time for its first heartbeat. */
static void
expect_agent(Call *call, const Agent *agent)
{
    if (GET(agents, .id = agent->id) == NULL) {
        on_heartbeat(call, agent);
    }
}

OPERATION(coordinate_agent_group, Coordination__Group)
{
    Group group = {.coordination_id = platform_id(call, "group"),
                   .task = in->task,
                   .role = in->role,
                   .size = (uint32_t)in->n_agents,
                   .deadline = call->now + call_setting(call, "session_time")};

    platform_count(call, in->n_agents, AGENTS_MAX);
    REQUIRE(call_count(call, &groups) < call_setting(call, "sessions_max"),
            "too_many_sessions", "wait until a group has ended");
    for (size_t i = 0; i < in->n_agents; i++) {
        REQUIRE(!HAS(&group, active_agents, in->agents[i]->id), "invalid",
                "%s is named twice", in->agents[i]->id);
        expect_agent(call, in->agents[i]);
        add_agent(call, &group, in->agents[i]->id);
    }
    PUT(groups, &group);
    ANNOUNCE(group_started, &group);
    ANSWER(&group);
}

OPERATION(finish, Coordination__Work)
{
    Group *group = NEED(groups, .coordination_id = in->coordination_id);

    REQUIRE(HAS(group, working_agents, in->agent), "not_working",
            "the group does not wait for %s", in->agent);
    DROP(group, working_agents, in->agent);
    if (group->n_working_agents == 0 && group->state == STATE(ACTIVE)) {
        end_group(call, group);
    } else {
        PUT(groups, group);
        ANNOUNCE(group_changed, group);
    }
    ANSWER(group);
}

OPERATION(assignment, Coordination__Agent)
{
    Group *group = FIRST(groups, "working_agents", .n_working_agents = 1,
                         .working_agents = (char *[]){in->id});

    WAIT_UNTIL(group != NULL, "coordination.group.*");
    ANSWER(group);
}

OPERATION(status, Coordination__Work)
{
    Group *group = GET(ended, .coordination_id = in->coordination_id)
                       ?: NEED(groups, .coordination_id = in->coordination_id);

    group->mode = call_local_mode(call);
    ANSWER(group);
}

OPERATION(outcome, Coordination__Work)
{
    WAIT_UNTIL(GET(groups, .coordination_id = in->coordination_id) == NULL,
               "coordination.group.*");
    on_status(call, in);
}

/* Shares of resources */

/* Serves the lowest demand first, with at most an equal part of what is left.
 * A @new allocation is announced even if no amount changes. */
static void
divide(Call *call, Pool *pool, bool new)
{
    Coordination__Allocation all = {.resource_pool_id = pool->resource_pool_id,
                                    .allocation_id = pool->allocation_id};
    uint64_t left = pool->capacity;
    bool changed = false;

    EACH (share, shares, "resource_pool_id demand>=",
          .resource_pool_id = pool->resource_pool_id) {
        uint64_t old = share->amount;

        g_assert(all.n_agents < pool->share_count);
        share->amount =
            MIN(share->demand, left / (pool->share_count - all.n_agents));
        left -= share->amount;
        changed |= share->amount != old;
        PUT(shares, share);
        APPEND(&all, agents, share);
    }
    g_assert(all.n_agents == pool->share_count);
    PUT(pools, pool);
    if (new) {
        ANNOUNCE(resources_allocated, &all);
        ANSWER(&all);
    } else if (changed) {
        ANNOUNCE(resources_reallocated, &all);
    }
}

OPERATION(create_pool, Coordination__Pool)
{
    char *id = platform_name(call, in->resource_pool_id);
    Pool *pool = GET_OR_NEW(pools, .resource_pool_id = id);

    pool->capacity = in->capacity;
    divide(call, pool, false);
    ANSWER(pool);
}

OPERATION(allocate_resources, Coordination__Allocation)
{
    char *id = in->resource_pool_id;
    Pool *pool = NEED(pools, .resource_pool_id = id);

    platform_count(call, in->n_agents, AGENTS_MAX);
    REQUIRE(in->strategy == COORDINATION__STRATEGY__FAIR_SHARE, "invalid",
            "the only strategy is fair_share");
    REMOVE_ALL(shares, "resource_pool_id", .resource_pool_id = id);
    for (size_t i = 0; i < in->n_agents; i++) {
        char *agent = in->agents[i]->agent;

        REQUIRE(GET(shares, .resource_pool_id = id, .agent = agent) == NULL,
                "invalid", "%s is named twice", agent);
        expect_agent(call, &(Agent){.id = agent, .role = ""});
        PUT(shares, &(Share){.resource_pool_id = id,
                             .agent = agent,
                             .demand = in->agents[i]->demand});
    }
    pool->allocation_id = platform_id(call, "allocation");
    pool->share_count = (uint32_t)in->n_agents;
    divide(call, pool, true);
}

OPERATION(change_demand, Coordination__Share)
{
    char *id = in->resource_pool_id;
    Share *share = NEED(shares, .resource_pool_id = id, .agent = in->agent);

    share->demand = in->demand;
    PUT(shares, share);
    divide(call, NEED(pools, .resource_pool_id = id), false);
    ANSWER(NEED(shares, .resource_pool_id = id, .agent = in->agent));
}

OPERATION(agent_resources, Coordination__Agent)
{
    Coordination__Resources out = {0};

    EACH (share, shares, "agent", .agent = in->id) {
        APPEND(&out, allocated_resources,
               NEW(Coordination__Resources__AllocatedResourcesEntry,
                   .key = share->resource_pool_id, .value = share->amount));
    }
    ANSWER(&out);
}

static void
end_agent(Call *call, Agent *agent)
{
    ANNOUNCE(agent_failed, agent);
    EACH (group, groups, "working_agents", .n_working_agents = 1,
          .working_agents = &agent->id) {
        DROP(group, working_agents, agent->id);
        DROP(group, active_agents, agent->id);
        if (!HAS(group, failed_agents, agent->id)) {
            APPEND(group, failed_agents, agent->id);
        }
        recover(call, group);
    }
    EACH (share, shares, "agent", .agent = agent->id) {
        Pool *pool = NEED(pools, .resource_pool_id = share->resource_pool_id);

        REMOVE_ROW(shares, share);
        pool->share_count--;
        divide(call, pool, false);
    }
}

static void
oldest_claim_holds(Call *call)
{
    EACH_CHANGE (before, after, claims) {
        Claim *one = after ?: before;
        Claim *oldest = holder(call, one, one->election);
        unsigned checked = 0;

        if (oldest == NULL) {
            continue;
        }
        REQUIRE(oldest->held, "holders", "%s has no holder", one->name);
        /* Of the others, only this one and its successor can be wrong. */
        EACH (claim, claims, "election name token>=", .election = one->election,
              .name = one->name, .token = one->token) {
            REQUIRE(!claim->held || (oldest && claim->token == oldest->token),
                    "holders", "%s has two holders", one->name);
            if (++checked == 2) {
                break;
            }
        }
    }
}

const Declared coordination_service = {
    DECLARED(SERVICE, coordination__),
    .tables = {&claims, &barriers, &votes, &agents, &groups, &ended, &pools,
               &shares},
    .settings = {{"agent_lease", CONFIG_DURATION, "3 s", SIM_MS, PLATFORM_YEAR,
                  "An agent is dead after this long without a heartbeat."},
                 {"session_time", CONFIG_DURATION, "300 s", SIM_MS,
                  PLATFORM_YEAR,
                  "A group of agents fails if it takes longer "
                  "than this."},
                 {"sessions_max", CONFIG_COUNT, "100", 1, 100000,
                  "The most groups that work at one time."},
                 {"retention", CONFIG_DURATION, "60 s", SIM_MS, PLATFORM_YEAR,
                  "Groups and votes are kept this long after their end."}},
    .invariant = oldest_claim_holds};
