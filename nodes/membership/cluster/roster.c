/* SPDX-License-Identifier: Apache-2.0 */
/* A command changes at most one member. The function for its verb returns the
 * event that it causes. */
#include "nodes/membership/cluster/roster.h"

#include "nodes/bugs.h"
#include "nodes/node_set.h"

/* A command that is being applied. */
typedef struct Change {
    Roster *roster;
    RosterMember *member;
    const RosterRequest *request;
    const ServiceCommand *command;
    ServiceReply *reply;
} Change;

Roster *
roster_new(void)
{
    Roster roster = SEEDBED__CLUSTER__ROSTER__INIT;
    RosterRules rules = SEEDBED__CLUSTER__RULES__INIT;

    roster.rules = &rules;
    return service_message_copy(&roster);
}

RosterMember *
roster_find(const Roster *roster, NodeId node)
{
    size_t low = 0, high = MIN(node, roster->n_members);

    /* The members are sorted. Without gaps, the first guess is right. */
    for (size_t at = high - 1; low < high; at = (low + high) / 2) {
        if (roster->members[at]->node == node) {
            return roster->members[at];
        }
        if (roster->members[at]->node < node) {
            low = at + 1;
        } else {
            high = at;
        }
    }
    return NULL;
}

SimTime
roster_deadline(const Roster *roster, const RosterMember *member)
{
    if (member->status == ROSTER_PENDING) {
        return (BUG(CLUSTER_PENDING_RENEWED) ? member->heard : member->asked) +
               roster->rules->approval_timeout;
    }
    return member->status == ROSTER_ACTIVE && !member->offline
               ? member->heard + roster->rules->offline_after
               : SIM_NEVER;
}

bool
roster_takes_work(const RosterMember *member)
{
    return member->status == ROSTER_ACTIVE && !member->offline &&
           !member->draining && member->swim <= PROBE_VIEW_ALIVE;
}

/* GLib allocates with malloc(), so protobuf-c can free the list. */
static RosterMember *
add(Roster *roster, NodeId node)
{
    RosterMember member = SEEDBED__CLUSTER__MEMBER__INIT;
    RosterOffer offer = SEEDBED__CLUSTER__OFFER__INIT;
    size_t place = roster->n_members++;

    g_assert(node >= 1 && node <= NODE_SET_MAX && place < NODE_SET_MAX);
    member.node = node;
    member.offer = &offer;
    roster->members = g_renew(RosterMember *, roster->members, place + 1);
    for (; place > 0 && roster->members[place - 1]->node > node; place--) {
        roster->members[place] = roster->members[place - 1];
    }
    g_assert(place == 0 || roster->members[place - 1]->node < node);
    roster->members[place] = service_message_copy(&member);
    return roster->members[place];
}

static RosterKind
refuse(const Change *change, const char *reason)
{
    change->reply->status = SERVICE_MISMATCH;
    change->reply->value = slice_text(reason);
    return ROSTER_EVENT_NONE;
}

static RosterKind
refuse_in_status(const Change *change)
{
    static const char *const reasons[ROSTER_STATUSES] = {
        "it has not asked to join",
        "it waits for approval; approve or reject it",
        "it is a member; remove it first",
        "it is leaving; wait until it has left",
        "it has left; remove it to keep it out",
        "it was removed; forget it, so that it can ask again",
        "it was rejected; forget it, so that it can ask again",
        "its request has expired; restart or forget it, so that it asks again"};

    return refuse(change, reasons[change->member->status]);
}

static RosterKind
become(const Change *change, RosterStatus status, RosterKind event)
{
    g_assert(event != ROSTER_EVENT_NONE && change->reply->status == SERVICE_OK);
    g_assert(status != ROSTER_LEAVING ||
             change->member->status == ROSTER_ACTIVE);
    g_assert(status < ROSTER_REJECTED ||
             change->member->status == ROSTER_PENDING);
    change->member->status = status;
    if (event == ROSTER_EVENT_REMOVED || event == ROSTER_EVENT_FORGOTTEN) {
        change->member->draining = change->member->cordoned = false;
    }
    return event;
}

static RosterKind
admit(const Change *change)
{
    change->member->heard = change->command->steady;
    change->member->joined = change->command->time;
    return become(change, ROSTER_ACTIVE, ROSTER_EVENT_JOINED);
}

static RosterKind
ask_to_join(const Change *change)
{
    const Roster *roster = change->roster;
    const RosterRules *rules = roster->rules;
    uint64_t pending = 0;

    g_assert(change->member->status != ROSTER_ACTIVE &&
             change->member->status != ROSTER_LEAVING &&
             change->member->status != ROSTER_REJECTED);
    if (rules->approval == ROSTER_AUTO ||
        (rules->approval == ROSTER_RULE &&
         tags_any(rules->approve_tags, change->member->offer->tags))) {
        return admit(change);
    }
    if (change->member->status == ROSTER_PENDING) {
        return ROSTER_EVENT_NONE;
    }
    for (size_t i = 0; i < roster->n_members; i++) {
        pending += roster->members[i]->status == ROSTER_PENDING;
    }
    if (pending >= rules->pending_max + BUG(CLUSTER_ONE_MORE_PENDING)) {
        change->member->status = ROSTER_UNKNOWN;
        return refuse(change, "too many nodes wait for approval");
    }
    change->member->asked = change->command->steady;
    return become(change, ROSTER_PENDING, ROSTER_EVENT_PENDING);
}

static RosterKind
hear(const Change *change)
{
    RosterMember *member = change->member;
    bool restarted = change->request->incarnation > member->incarnation;
    bool worker = member->offer->worker;

    g_assert(change->request->id == member->last_id);
    member->heard = change->command->steady;
    member->incarnation = change->request->incarnation;
    service_message_free(member->offer);
    member->offer = service_message_copy(change->request->offer);
    switch (member->status) {
    case ROSTER_ACTIVE:
        if (!(BUG(CLUSTER_ROLE_ON_RETURN) && member->offline)) {
            member->offer->worker = worker; /* it was approved with this role */
        }
        if (!member->offline) {
            return ROSTER_EVENT_NONE;
        }
        member->offline = false;
        return ROSTER_EVENT_ONLINE;
    case ROSTER_EXPIRED:
        return restarted ? ask_to_join(change) : ROSTER_EVENT_NONE;
    case ROSTER_REMOVED:
        return BUG(CLUSTER_REMOVED_RETURNS) ? ask_to_join(change)
                                            : ROSTER_EVENT_NONE;
    case ROSTER_LEAVING:
    case ROSTER_REJECTED:
        return ROSTER_EVENT_NONE;
    default:
        return ask_to_join(change);
    }
}

static RosterKind
begin_to_leave(const Change *change)
{
    RosterMember *member = change->member;
    unsigned voters = 0, answering = 0;

    for (size_t i = 0; i < change->roster->n_members; i++) {
        const RosterMember *other = change->roster->members[i];

        if (other != member && other->status == ROSTER_ACTIVE &&
            other->raft == SERVICE_VOTER) {
            voters++;
            answering += !other->offline && !other->unheard;
        }
    }
    if (voters == 0) {
        return refuse(change, "it is the last voter");
    }
    if (member->raft == SERVICE_VOTER && !member->offline && !member->unheard &&
        answering <= voters / 2) {
        return refuse(change, "too few other voters answer to keep a quorum; "
                              "start or remove the failed ones first");
    }
    member->removed = change->request->verb == ROSTER_REMOVE;
    return become(change, ROSTER_LEAVING, ROSTER_EVENT_LEAVING);
}

static RosterKind
from_agent(const Change *change)
{
    RosterMember *member = change->member;
    RosterKind event = ROSTER_EVENT_NONE;

    /* An old request to join must not undo a later one to leave. */
    if (change->request->id > member->last_id) {
        member->last_id = change->request->id;
        if (change->request->verb != ROSTER_LEAVE) {
            event = hear(change);
        } else if (member->status == ROSTER_ACTIVE) {
            event = begin_to_leave(change);
        } else if (member->status == ROSTER_PENDING) {
            event = become(change, ROSTER_UNKNOWN, ROSTER_EVENT_CANCELLED);
        }
    }
    if (change->reply->status == SERVICE_OK) {
        change->reply->value = slice_text(roster_wire_statuses[member->status]);
    }
    return event;
}

static bool
is_overdue(const Change *change)
{
    return change->command->steady >=
           roster_deadline(change->roster, change->member);
}

/* A request that is fulfilled already succeeds without an event. */
static RosterKind
from_operator(const Change *change)
{
    RosterMember *member = change->member;
    RosterVerb verb = change->request->verb;
    RosterStatus status = member->status;
    bool done;

    g_assert(roster_wire_is_order(verb));
    switch (verb) {
    case ROSTER_APPROVE:
        if (status == ROSTER_PENDING) {
            return is_overdue(change)
                       ? refuse(change, "its request has expired")
                       : admit(change);
        }
        done = status == ROSTER_ACTIVE;
        break;
    case ROSTER_REJECT:
        if (status == ROSTER_PENDING) {
            return become(change, ROSTER_REJECTED, ROSTER_EVENT_REJECTED);
        }
        done = status == ROSTER_REJECTED;
        break;
    case ROSTER_REMOVE:
        if (status == ROSTER_ACTIVE) {
            return begin_to_leave(change);
        }
        if (status == ROSTER_LEFT) {
            return become(change, ROSTER_REMOVED, ROSTER_EVENT_REMOVED);
        }
        member->removed |=
            status == ROSTER_LEAVING && !BUG(CLUSTER_REMOVAL_FORGOTTEN);
        done = status == ROSTER_LEAVING || status == ROSTER_REMOVED;
        break;
    case ROSTER_FORGET:
        if (status > ROSTER_LEAVING) {
            return become(change, ROSTER_UNKNOWN, ROSTER_EVENT_FORGOTTEN);
        }
        /* A forgotten node has asked to join before, or was a founder. */
        done = status == ROSTER_UNKNOWN &&
               (member->last_id != 0 || member->joined != 0);
        break;
    default:
        if (verb == ROSTER_RESUME && status == ROSTER_LEAVING) {
            return refuse(change,
                          "it is leaving, and resume only undoes drain");
        }
        done = status >= ROSTER_ACTIVE && status <= ROSTER_LEFT;
        if (done && (member->draining != (verb != ROSTER_RESUME) ||
                     (member->cordoned && verb == ROSTER_DRAIN))) {
            member->draining = verb != ROSTER_RESUME;
            member->cordoned = verb == ROSTER_CORDON;
            return member->draining ? ROSTER_EVENT_DRAINING
                                    : ROSTER_EVENT_RESUMED;
        }
    }
    return done ? ROSTER_EVENT_NONE : refuse_in_status(change);
}

static RosterKind
lead(const Change *change)
{
    Roster *roster = change->roster;
    bool elected = roster->term != change->request->term;

    if (BUG(CLUSTER_REELECTION_SILENT)) {
        elected = roster->leader != change->request->node;
    }
    for (size_t i = 0; BUG(CLUSTER_TIMERS_RESTART) && i < roster->n_members;
         i++) {
        roster->members[i]->heard = change->command->steady;
    }
    service_message_free(roster->rules);
    roster->rules = service_message_copy(change->request->rules);
    roster->leader = change->request->node;
    roster->term = change->request->term;
    return elected ? ROSTER_EVENT_LEADER : ROSTER_EVENT_NONE;
}

/* A heartbeat or an approval may have come since the leader's step. */
static RosterKind
time_out(const Change *change)
{
    RosterMember *member = change->member;

    if (!is_overdue(change) &&
        !(BUG(CLUSTER_OFFLINE_UNCHECKED) && member->status == ROSTER_ACTIVE)) {
        return ROSTER_EVENT_NONE;
    }
    if (member->status == ROSTER_PENDING) {
        return become(change, ROSTER_EXPIRED, ROSTER_EVENT_EXPIRED);
    }
    member->offline = true;
    return ROSTER_EVENT_OFFLINE;
}

static RosterKind
from_leader(const Change *change)
{
    const RosterRequest *request = change->request;
    RosterMember *member = change->member;
    bool voted = member->raft == SERVICE_VOTER;

    switch (request->verb) {
    case ROSTER_LEAD:
        return lead(change);
    case ROSTER_TIME_OUT:
        return time_out(change);
    case ROSTER_FOUND:
        member->raft = request->raft;
        member->offer->worker = request->raft != SERVICE_VOTER;
        return admit(change);
    case ROSTER_OBSERVE:
        member->raft = request->raft;
        member->swim = request->swim;
        member->unheard = request->unheard;
        return !voted && member->raft == SERVICE_VOTER ? ROSTER_EVENT_VOTER
                                                       : ROSTER_EVENT_NONE;
    default: /* ROSTER_RELEASE */
        g_assert(request->verb == ROSTER_RELEASE);
        member->raft = SERVICE_ABSENT;
        member->swim = PROBE_VIEW_UNKNOWN;
        member->offline = member->unheard = false;
        return member->removed || member->status == ROSTER_ACTIVE
                   ? become(change, ROSTER_REMOVED, ROSTER_EVENT_REMOVED)
                   : become(change, ROSTER_LEFT, ROSTER_EVENT_LEFT);
    }
}

void
roster_apply(Roster *roster, const RosterRequest *request,
             const ServiceCommand *command, ServiceReply *reply)
{
    Change change = {roster, roster_find(roster, request->node), request,
                     command, reply};
    RosterEvent event = SEEDBED__CLUSTER__EVENT__INIT;

    if (request->verb == ROSTER_LIST) {
        Roster answer = *roster;

        answer.now = command->steady;
        reply->value = slice_bytes(service_message_pack(&answer));
        return;
    }
    if (change.member == NULL) {
        change.member = add(roster, request->node);
    }
    event.kind = roster_wire_is_order(request->verb) ? from_operator(&change)
                 : request->verb >= ROSTER_LEAD      ? from_leader(&change)
                                                     : from_agent(&change);
    if (event.kind != ROSTER_EVENT_NONE) {
        g_assert(reply->status == SERVICE_OK &&
                 change.member->node == request->node);
        event.node = request->node;
        event.term = roster->term;
        event.time = command->time;
        reply->event = service_message_pack(&event);
    }
}
