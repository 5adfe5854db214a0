/* SPDX-License-Identifier: Apache-2.0 */
/* The picture of the state is the message Roster. The leader's step makes
 * Raft's members follow the roster, and notices time-outs. */
#include "nodes/membership/cluster/roster_service.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/bugs.h"
#include "nodes/hash.h"

/* A member learns of its tasks from the log. If it lacks an entry this long,
 * it is suspected, although its heartbeats may arrive. */
#define LAG_MAX (3 * SIM_S)

const Roster *
roster_service_state(const ServiceLead *lead)
{
    const RosterState *state = service_lead_state(lead, SERVICE_CLUSTER);

    return state->roster;
}

static TaskMode
mode_of(const RosterMember *member)
{
    if (member->status != ROSTER_ACTIVE && member->status != ROSTER_LEAVING) {
        return TASK_MODE_GONE;
    }
    if ((member->draining && !member->cordoned) ||
        member->status == ROSTER_LEAVING) {
        return member->offline ? TASK_MODE_GONE : TASK_MODE_DRAINING;
    }
    if (member->offline) {
        return TASK_MODE_OFFLINE;
    }
    return roster_takes_work(member) && !member->unheard ? TASK_MODE_OPEN
                                                         : TASK_MODE_SUSPECT;
}

/* Returns true if all members know Worker.cordoned. In a simulation, none of
 * them states a revision. */
static bool
all_know_cordons(const RosterState *state)
{
    bool stated = false;

    for (size_t i = 0; i < state->roster->n_members; i++) {
        stated |= state->roster->members[i]->offer->revision > 0;
    }
    return !stated || roster_service.outdated(state, 1) == 0;
}

/* Returns true if @node has been @suspected for longer than a silent node takes
 * to become offline. A slow node may seem alive for a while in between. */
static bool
stays_suspected(const ServiceLead *lead, NodeId node, bool suspected)
{
    const RosterState *state = service_lead_state(lead, SERVICE_CLUSTER);
    SimTime patience = state->roster->rules->offline_after + LAG_MAX;
    RosterSuspicion *seen = &state->suspicions[node];

    g_assert(node <= NODE_SET_MAX);
    if (!suspected) {
        seen->since = BUG(TASK_AWAITS_FLAPPING) ? 0 : seen->since;
        return false;
    }
    if (seen->since == 0 || lead->steady > seen->last + patience) {
        seen->since = lead->steady;
    }
    seen->last = lead->steady;
    return lead->steady > seen->since + patience && all_know_cordons(state) &&
           !BUG(TASK_AWAITS_LAGGARD);
}

bool
roster_service_member(ServiceLead *lead, size_t place, SchedulerMember *out)
{
    const Roster *roster = roster_service_state(lead);
    const RosterMember *member;

    if (place >= roster->n_members) {
        return false;
    }
    member = roster->members[place];
    *out = (SchedulerMember){.node = member->node,
                             .mode = mode_of(member),
                             .tags = member->offer->tags,
                             .cpus = member->offer->cpus,
                             .memory = member->offer->memory,
                             .gpus = member->offer->gpus,
                             .slots = member->offer->slots};
    /* Some tasks wait for a suspected node, so a suspicion must not last. */
    if (service_lead_lag(lead, member->node) > roster->rules->offline_after &&
        out->mode == TASK_MODE_SUSPECT && member->unheard &&
        !member->cordoned && !scheduler_lead_uses(lead, member->node) &&
        !BUG(TASK_AWAITS_LAGGARD)) {
        out->mode = TASK_MODE_OFFLINE;
    }
    /* A cordoned node keeps its running tasks, and no task waits for it. */
    out->cordoned =
        stays_suspected(lead, member->node, out->mode == TASK_MODE_SUSPECT) ||
        (member->cordoned && out->mode == TASK_MODE_SUSPECT);
    return true;
}

static void
propose(ServiceLead *lead, RosterRequest request)
{
    Bytes *bytes = service_message_pack(&request);

    g_assert(request.verb >= ROSTER_LEAD && request.verb <= ROSTER_RELEASE);
    service_lead_propose(lead, slice_bytes(bytes));
    bytes_unref(bytes);
}

/* Proposes the term and the rules, and the founders that the roster lacks. In a
 * new term, this comes before any request of a client. */
static void
announce(const Roster *roster, ServiceLead *lead, RosterRules *rules)
{
    RosterRequest request = roster_wire_ask(ROSTER_LEAD, lead->self);

    request.term = lead->term;
    request.rules = rules;
    propose(lead, request);
    for (NodeId node = 1; node <= NODE_SET_MAX; node++) {
        const RosterMember *member = roster_find(roster, node);

        request = roster_wire_ask(ROSTER_FOUND, node);
        request.raft = service_lead_role(lead, node);
        if (request.raft != SERVICE_ABSENT &&
            (member == NULL || member->status == ROSTER_UNKNOWN)) {
            propose(lead, request);
        }
    }
}

/* SWIM learns of a new worker soon after Raft. All members apply each entry, so
 * the leader waits to log both at once. */
static bool
awaits_swim(const RosterMember *member, const ServiceLead *lead)
{
    const RosterContext *context = lead->context;

    return member->offer->worker && member->swim == PROBE_VIEW_UNKNOWN &&
           lead->steady < member->heard + context->settings.swim.probe_period;
}

/* Gives a member its role in Raft, and logs what the leader sees of it. */
static void
keep(const RosterMember *member, ServiceLead *lead)
{
    const RosterContext *context = lead->context;
    RosterRequest request = roster_wire_ask(ROSTER_OBSERVE, member->node);
    bool learns = member->offer->worker && !BUG(CLUSTER_WORKER_VOTES);

    request.raft = service_lead_role(lead, member->node);
    if (request.raft != SERVICE_ABSENT) {
        request.swim = swim_state(context->swim, member->node);
    } else if (member->raft != SERVICE_ABSENT) {
        /* Only --unsafe-recover takes an active member out of Raft. */
        propose(lead, roster_wire_ask(ROSTER_RELEASE, member->node));
        return;
    }
    request.unheard = (service_lead_lag(lead, member->node) > LAG_MAX &&
                       !BUG(TASK_NEVER_STARTED)) ||
                      (request.raft == SERVICE_VOTER &&
                       !service_lead_hears(lead, member->node));
    if (request.unheard != member->unheard || request.swim != member->swim ||
        (request.raft != member->raft && !awaits_swim(member, lead))) {
        propose(lead, request);
    }
    service_lead_member(lead, member->node,
                        learns ? SERVICE_LEARNER : SERVICE_VOTER);
}

/* A node that is out of Raft would not learn that it has to end its tasks. */
static bool
is_ending_tasks(const RosterMember *member, const ServiceLead *lead)
{
    return scheduler_lead_uses(lead, member->node) &&
           service_lead_hears(lead, member->node);
}

static SimTime
step(G_GNUC_UNUSED const void *state, ServiceLead *lead)
{
    const RosterContext *context = lead->context;
    const Roster *roster = roster_service_state(lead);
    RosterRules rules = roster_settings_rules(&context->settings);
    SimTime next = lead->steady + context->settings.swim.probe_period;

    if (roster->term != lead->term ||
        service_message_hash(&rules) != service_message_hash(roster->rules)) {
        announce(roster, lead, &rules);
        return next;
    }
    for (size_t i = 0; i < roster->n_members; i++) {
        const RosterMember *member = roster->members[i];
        SimTime deadline = roster_deadline(roster, member);

        if (lead->steady >= deadline) {
            propose(lead, roster_wire_ask(ROSTER_TIME_OUT, member->node));
        }
        next = MIN(next, deadline);
        if (member->status == ROSTER_ACTIVE ||
            (BUG(CLUSTER_PENDING_IN_RAFT) &&
             member->status == ROSTER_PENDING)) {
            keep(member, lead);
        } else if (member->status != ROSTER_LEAVING ||
                   is_ending_tasks(member, lead) ||
                   (BUG(CLUSTER_DEAD_STAYS) && member->offline)) {
            continue;
        } else if (service_lead_member(lead, member->node, SERVICE_ABSENT) !=
                       SERVICE_BUSY &&
                   service_lead_role(lead, member->node) == SERVICE_ABSENT) {
            propose(lead, roster_wire_ask(ROSTER_RELEASE, member->node));
        }
    }
    return next;
}

static bool
decode(Slice bytes, ServiceRequest *request)
{
    g_autoptr(RosterRequest) own = roster_wire_request(bytes);

    if (own == NULL) {
        return false;
    }
    request->id = own->id;
    request->reads = own->verb == ROSTER_LIST;
    request->subscribes = own->verb == ROSTER_NEXT;
    request->session = own->subscriber;
    request->after = own->after;
    /* The tool lists the members to submit a task, and to wait for a drain. */
    request->permit = (PermitRequest){
        .needs = own->verb == ROSTER_LIST   ? PERMIT_ALL & ~PERMIT_WRITE
                 : own->verb == ROSTER_NEXT ? PERMIT_READ | PERMIT_RUN
                                            : PERMIT_ADMINISTER,
        .either = true,
        .act = roster_wire_verbs[own->verb],
        .name = slice_text("(members)"),
        .number = own->node};
    request->revision = own->verb == ROSTER_CORDON;
    return own->verb < ROSTER_LEAD || own->verb == ROSTER_CORDON;
}

/* A founder has no revision before its first heartbeat. */
static NodeId
outdated(const void *state, unsigned revision)
{
    const Roster *roster = ((const RosterState *)state)->roster;

    for (size_t i = 0; i < roster->n_members; i++) {
        const RosterMember *member = roster->members[i];

        if ((member->status == ROSTER_ACTIVE ||
             member->status == ROSTER_LEAVING) &&
            member->incarnation != 0 && member->offer->revision < revision) {
            return member->node;
        }
    }
    return 0;
}

static void
apply(void *state, const ServiceCommand *command, ServiceReply *reply)
{
    g_autoptr(RosterRequest) request = roster_wire_request(command->request);
    RosterState *own = state;

    if (request == NULL || request->verb == ROSTER_NEXT) {
        reply->status = SERVICE_INVALID;
        return;
    }
    roster_apply(own->roster, request, command, reply);
    if (request->verb != ROSTER_LIST) {
        service_message_forget(&own->packed,
                               BUG(CLUSTER_TIMERS_RESTART) ? 0 : request->node);
    }
    if ((request->verb == ROSTER_JOIN || request->verb == ROSTER_HEARTBEAT) &&
        roster_find(own->roster, request->node)->status == ROSTER_ACTIVE) {
        node_set_add(&own->heard, request->node);
    }
}

static void *
make(void)
{
    RosterState *state = g_new0(RosterState, 1);

    state->roster = roster_new();
    state->suspicions = g_new0(RosterSuspicion, NODE_SET_MAX + 1);
    return state;
}

static void
destroy(void *state)
{
    service_message_free(((RosterState *)state)->roster);
    service_message_forget(&((RosterState *)state)->packed, 0);
    g_free(((RosterState *)state)->suspicions);
    g_free(state);
}

static uint64_t
digest(void *state)
{
    RosterState *own = state;

    return service_message_hash_cached(own->roster, &own->packed);
}

static void *
freeze(void *state)
{
    Slice unread =
        slice_bytes(service_message_pack(((RosterState *)state)->roster));

    g_assert(hash_bytes(unread.data, unread.size, 0) == digest(state));
    return g_memdup2(&unread, sizeof(unread));
}

static size_t
frozen_read(void *frozen, uint8_t *out, size_t size)
{
    Slice *unread = frozen;

    size = MIN(size, unread->size);
    memcpy(out, unread->data, size);
    *unread = slice_sub(*unread, size, SIZE_MAX);
    return size;
}

static void
frozen_free(void *frozen)
{
    slice_drop(frozen);
    g_free(frozen);
}

/* Takes @roster. */
static void
replace(RosterState *state, Roster *roster)
{
    service_message_free(state->roster);
    service_message_forget(&state->packed, 0);
    state->roster = roster;
}

static bool
restore(void *state, Slice bytes)
{
    Roster *roster = roster_wire_roster(bytes);

    if (roster != NULL) {
        replace(state, roster);
    }
    return roster != NULL;
}

/* The first leader adds the new founders. */
static void
from_backup(void *state, G_GNUC_UNUSED uint64_t gap)
{
    replace(state, roster_new());
}

static void
inspect(const void *data, NodeInspector *out)
{
    static const char *const roles[] = {"none", "learner", "voter"};
    static const char *const views[] = {PROBE_VIEW_NAMES};
    const Roster *roster = ((const RosterState *)data)->roster;

    for (size_t i = 0; i < roster->n_members; i++) {
        const RosterMember *member = roster->members[i];
        SimTime deadline = roster_deadline(roster, member);

        inspect_row(out, "member", member->node,
                    "%s%s%s%s%s, raft %s, swim %s, incarnation %" PRIu64,
                    roster_wire_statuses[member->status],
                    member->offline ? ", offline" : "",
                    member->draining ? ", draining" : "",
                    member->cordoned ? ", cordoned" : "",
                    member->unheard ? ", unheard" : "", roles[member->raft],
                    views[member->swim], member->incarnation);
        if (deadline != SIM_NEVER) {
            inspect_row(out, "time-out of member", member->node,
                        "steady time %" PRIu64 " ms", deadline / SIM_MS);
        }
    }
}

const Service roster_service = {
    .name = "cluster",
    .number = SERVICE_CLUSTER,
    .channel = CHANNEL_CLUSTER,
    .request_max = ROSTER_REQUEST_MAX,
    .make = make,
    .free = destroy,
    .decode = decode,
    .apply = apply,
    .digest = digest,
    .freeze = freeze,
    .frozen_read = frozen_read,
    .frozen_free = frozen_free,
    .restore = restore,
    .from_backup = from_backup,
    .lead = step,
    .steady = true,
    .owns_members = true,
    .rewind = service_rewind_nothing,
    .outdated = outdated,
    .inspect = inspect,
};
