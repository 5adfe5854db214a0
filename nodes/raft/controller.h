/* SPDX-License-Identifier: Apache-2.0 */
/* Paces a leader. Samples of commits and acknowledgements go in. Three answers
 * come out: whether to admit a request, whether to give way to another node,
 * and how many bytes a follower may have in flight.
 *
 * The controller knows nothing else of Raft; raft_samples.h feeds it. Its
 * unit of time is the longest election timeout, ControllerTime.timeout. */
#ifndef SEEDBED_CONTROLLER_H
#define SEEDBED_CONTROLLER_H

#include "nodes/node.h"

/* The load of a request is its size and so many bytes more. */
#define CONTROLLER_ENTRY 128u
/* The first refusal needs at least this load, unless the leader has urgent
 * requests. */
#define CONTROLLER_ONSET 16384u
/* Up to this load, only a backlog refuses a client. */
#define CONTROLLER_LIGHT 2048u
/* So many requests are admitted. One step can apply and answer them all. */
#define CONTROLLER_REQUESTS_MAX (1u << 18)
/* In election timeouts: how long a leader waits for headway at first, how much
 * later than the others it then stands, and how long a successor is on
 * trial. */
#define CONTROLLER_PATIENCE 10u
#define CONTROLLER_DELAY    5u
#define CONTROLLER_TRIAL    60u
/* Bytes that may wait for a link. A host drops datagrams beyond 1 MiB. */
#define CONTROLLER_QUEUE (768u * 1024)

typedef struct ControllerTime {
    SimTime now, timeout;
} ControllerTime;

/* A commit takes a base time, and the time for the load ahead of it. The
 * controller measures both, as BBR does. It refuses requests only if commits
 * get slower with their load, so a cluster that is slow but keeps up stays
 * OPEN. */
typedef enum ControllerState {
    CONTROLLER_OPEN,   /* commits show no queue: only a huge burst is refused */
    CONTROLLER_QUEUES, /* they show one: it may grow for a while */
    CONTROLLER_LIMITS, /* requests were refused: the queue stays short */
    CONTROLLER_DRAINS, /* the queue empties, to show the base time again */
} ControllerState;

typedef enum ControllerKind {
    CONTROLLER_CLIENT,
    CONTROLLER_URGENT, /* see ServiceRequest.urgent */
    CONTROLLER_OTHER,  /* such as a heartbeat; it takes no room */
    CONTROLLER_KINDS
} ControllerKind;

/* A request that waits for its commit. */
typedef struct ControllerRequest {
    ControllerKind kind;
    bool light; /* the load of clients was light when it came */
    uint64_t load;
    uint64_t ahead; /* the load that waited when it came */
} ControllerRequest;

/* What the leader sees, once in each election timeout. */
typedef struct ControllerLook {
    uint64_t commit, arrived, last; /* indexes; arrived: at a quorum */
    uint64_t durable;   /* on its own disk; UINT64_MAX if it does not vote */
    SimTime moved_at;   /* entries, snapshots and its disk last moved on */
    SimTime rest;       /* an idle leader looks so much later */
    bool disks_keep_up; /* those of a quorum */
    bool others_can_elect;
} ControllerLook;

typedef enum ControllerVerdict {
    CONTROLLER_STAYS,
    CONTROLLER_STUCK,     /* it gives way */
    CONTROLLER_SLOW_DISK, /* it gives way, because its own disk is late */
    CONTROLLER_TRIES,     /* it gives way, to see if another node does better */
} ControllerVerdict;

/* What a leader has measured in its term. */
typedef struct ControllerTerm {
    ControllerState state;
    uint64_t loads[CONTROLLER_KINDS], requests; /* that wait */
    SimTime base;          /* how long a commit takes without a queue */
    SimTime measured_at;   /* when a light load showed the base time, or 0 */
    uint64_t rate, peak;   /* load per second: of late, and at most */
    SimTime hurries_until; /* an urgent commit is recent before this time */
    /* A series of refusals: its times, and the requests of clients in it. */
    SimTime limits_since, limits_until;
    uint64_t asked, refused;
    /* The last two looks. */
    SimTime looked_at;
    uint64_t commit, wanted[2]; /* its last index then; the later one first */
    bool slow;                  /* refusals or a backlog since the last look */
    SimTime bad_since, bad_at;  /* a series of slow looks; 0: there is none */
    bool own_disk;              /* the own disk was late at bad_at */
    SimTime stays_until;        /* it has done no better than the last leader */
} ControllerTerm;

/* All zero is a node that has never led. */
typedef struct Controller {
    ControllerTerm term;
    unsigned gave_way_count;
    SimTime stalled_at;
    SimTime trial_until; /* a leader gave way to see if another does better */
} Controller;

/* The node begins to lead. */
void controller_lead(Controller *self, ControllerTime time);

/* Returns false if the next request of a client must be refused. */
bool controller_admits(Controller *self, ControllerTime time);
/* Returns true if a request that has @waited so long to reach a quorum shows a
 * backlog. Then clients must be refused, however light their load is. A slow
 * disk is no backlog, because all entries that have arrived share a sync. */
bool controller_finds_backlog(Controller *self, ControllerTime time,
                              SimTime waited);
/* Counts a request of @size bytes that the leader has proposed. */
ControllerRequest controller_add(Controller *self, ControllerKind kind,
                                 size_t size);
/* @request is committed after the time @took. @last is false if a later request
 * is committed with it, because @request has then also waited for that one. */
void controller_commit(Controller *self, ControllerTime time,
                       ControllerRequest request, SimTime took, bool last);

/* Heartbeats pass where entries are stuck or slow, so a leader that hears a
 * quorum may still have to give way. */
ControllerVerdict controller_look(Controller *self, ControllerTime time,
                                  const ControllerLook *look);
/* Returns how long the leader may serve badly. It doubles with each time that
 * the node gives way. */
SimTime controller_patience(const Controller *self, ControllerTime time);
/* Returns true if the node has given way not long ago. */
bool controller_gave_way(const Controller *self, ControllerTime time);
/* Returns the most bytes that a batch should have. A leader on trial may have
 * slow links, and gets all waiting requests at once. A large message would
 * leave its followers without news for too long. @held is that of the
 * follower's ControllerLink, or 0. */
size_t controller_batch_max(const Controller *self, SimTime now, uint64_t held);

/* The link to one follower. Its window is what the link holds, plus
 * CONTROLLER_QUEUE. As in BBR, the first part is the rate of acknowledgements
 * times the shortest round trip. All zero is a link that is not known yet. */
typedef struct ControllerLink {
    uint64_t sent, answered; /* bytes, since the beginning */
    uint64_t held;           /* bytes on the link that wait in no queue */
    SimTime round_trip;      /* without a queue; 0: unknown */
    /* One message is timed. It ends at this value of `sent`; 0: there is
     * none. */
    uint64_t timed;
    uint64_t timed_answered; /* `answered` when it left */
    SimTime timed_at;
} ControllerLink;

static inline bool
controller_link_has_room(const ControllerLink *link)
{
    return link->sent - link->answered < link->held + CONTROLLER_QUEUE;
}

void controller_link_send(ControllerLink *link, uint64_t bytes, SimTime now);
/* All messages up to this value of ControllerLink.sent are acknowledged. */
void controller_link_answer(ControllerLink *link, uint64_t sent, SimTime now);
/* The messages under way will get no answer. */
void controller_link_lose(ControllerLink *link);

#endif
