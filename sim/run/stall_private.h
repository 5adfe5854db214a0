/* SPDX-License-Identifier: Apache-2.0 */
/* stall_watch.c collects these facts. stall_text.c chooses among them. */
#ifndef SEEDBED_STALL_PRIVATE_H
#define SEEDBED_STALL_PRIVATE_H

#include "sim/engine/world_holds.h"
#include "sim/run/stall_watch.h"

#define STALL_LOOKS 128u

typedef enum StallChangeKind {
    STALL_LEADS,
    STALL_ADDED,
    STALL_REMOVED,
    STALL_CHANGES
} StallChangeKind;

/* A hold of the world over all looks. */
typedef struct StallHold {
    WorldHold what;
    char *why; /* its faults, or how the node has ended; may be "" */
    /* The delay at each look. Without one: the share of the messages or of the
     * time that it takes away, with SIM_S for all. */
    SimTime amounts[STALL_LOOKS];
    /* Set by stall_text.c if it matters: the host that its line is about, the
     * place of that host in the stall, and a percentage. */
    NodeId about;
    unsigned role, strength;
    unsigned now; /* the percentage under the leader that is looked at */
} StallHold;

/* The messages of one host to another on a channel. Each kind of chunk
 * counts apart. */
typedef struct StallTalk {
    NodeId from, to;
    Channel channel;
    uint32_t chunk;      /* a ChunkKind; 0 for datagrams */
    uint64_t count;      /* in the period */
    unsigned sent, lost; /* since the last look */
    /* The rest is about the last message. */
    SimTime at;
    LinkId link;
    GByteArray *bytes;
    size_t size;      /* `bytes` may have only the first ones */
    const char *drop; /* why it was lost, or NULL; static */
    char *why;        /* the faults behind that, or NULL */
} StallTalk;

/* An operation of a client. */
typedef struct StallRequest {
    NodeId client;
    uint64_t process, outcome; /* outcome 0: it is still open */
    SimTime began, ended;
    NodeId target;  /* the node at which it has waited longest, or 0 */
    SimTime waited; /* at the target */
    char *reply;    /* the last words of the target, or NULL */
} StallRequest;

typedef struct StallHost {
    NodeId target; /* the last host that a client has turned to */
    SimTime target_since;
    const StallTalk *heard; /* the latest from `target`, or NULL */
    GPtrArray *open;        /* StallRequest; NULL before the first */
    unsigned administers;   /* open changes of members */
    char *ended;            /* why it has halted, or NULL */
    const char *removed;    /* in its StallChange, if it has lost its vote */
    NodeId asked_by[STALL_CHANGES]; /* the client that wants this, or 0 */
    char *place;                    /* where its script waits, or NULL */
    SimTime place_since;
} StallHost;

/* Something that waits in a protocol, at consecutive looks. */
typedef struct StallWait {
    char *line;
    const char *topic; /* as in CheckWaitEach */
    uint64_t number;
    NodeId node;
    unsigned first, last;
} StallWait;

typedef struct StallLook {
    NodeId leader;
    MembershipConfiguration members;
    uint64_t last, commit; /* of the leader's log, and of the cluster */
    NodeSet have;          /* the nodes that have the entry after `commit` */
} StallLook;

typedef struct StallChange {
    SimTime at;
    bool of_leader;
    char *text;
} StallChange;

struct Stall {
    const RunViolation *violation;
    const World *world;
    const Checks *checks;
    const ClusterView *view;
    const Scenario *scenario;
    unsigned host_count;
    SimTime from, until, now;
    bool whole;    /* the violation does not tell when the stall was */
    bool narrowed; /* an earlier repetition has found the period */
    char metric[METRICS_NAME_SIZE]; /* that stays too low, or "" */
    SimTime metric_at;              /* when a script last changed it */
    SimTime handover_at;            /* a client last asked for one */
    StallLook looks[STALL_LOOKS];
    unsigned look_count;
    StallHost *hosts; /* by id */
    uint8_t *core;    /* by node; NULL: none was healed */
    GHashTable *hold_of, *talk_of;
    const StallWait *wait; /* the one that the violation is about, or NULL */
    GPtrArray *holds, *talks, *waits; /* in the order of their appearance */
    GPtrArray *requests;              /* those without success in the period */
    StallRequest slowest;             /* of those that succeeded */
    uint64_t successes;
    GArray *changes; /* StallChange */
    MembershipConfiguration members;
    NodeId leader; /* the last node that began to lead */
};

static inline SimTime
stall_time(const Stall *stall, unsigned look)
{
    return stall->from + (stall->until - stall->from) / STALL_LOOKS * look;
}

/* Returns true if node @id votes. Without stated members, the cluster does. */
static inline bool
stall_votes(const Stall *stall, const MembershipConfiguration *members,
            NodeId id)
{
    return node_set_is_empty(&members->voters) ? id <= stall->view->node_count
                                               : membership_votes(members, id);
}

/* In stall_text.c. Returns the last message of @talk, owned by the caller. */
char *stall_text_message(const StallTalk *talk);

void stall_text_write(Stall *stall, RunStall *result);

#endif
