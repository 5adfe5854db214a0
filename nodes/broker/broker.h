/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a broker, for the files of this folder.
 *
 * The broker decides, and *proposes* each decision as a record of
 * nodes/broker/topics. The record is *applied* at once if the topic is only in
 * memory, or else when a journal or Raft has made it durable. Consumers see
 * only what is applied. Everything in this header is rebuilt from the stored
 * topics after a restart.
 *
 * An input only wakes clients, topics and groups. They do their work at the end
 * of the step, until none is awake. If that is too much, the rest waits for a
 * timer that is due at once, so that Raft can send its heartbeats. */
#ifndef SEEDBED_BROKER_H
#define SEEDBED_BROKER_H

#include <inttypes.h>

#include "nodes/broker/broker_packet.h"
#include "nodes/broker/settings/broker_settings.h"
#include "nodes/node_inspect.h"
#include "nodes/permit.h"
#include "nodes/tlv/tlv_policy.h"
#include "nodes/broker/topics/journal_recovery.h"
#include "nodes/web/prometheus.h"

typedef struct Broker Broker;
typedef struct BrokerClient BrokerClient;
typedef struct BrokerGroup BrokerGroup;

/* The most work of requests, and of topics, between two timers of the broker.
 * One delivery counts as 1, and takes about a microsecond. */
#define BROKER_WORK_MAX 4096u

/* The place of a client, topic, group or member in at most one queue. */
typedef struct BrokerSeat {
    GList link; /* its data is the owner of the seat */
    GQueue *queue;
} BrokerSeat;

/* Moves @seat to @queue, or out of its queue if that is NULL. */
static inline void
broker_seat(BrokerSeat *seat, GQueue *queue)
{
    if (seat->queue == queue) {
        return;
    }
    if (seat->queue != NULL) {
        g_queue_unlink(seat->queue, &seat->link);
    }
    if (queue != NULL) {
        g_queue_push_tail_link(queue, &seat->link);
    }
    seat->queue = queue;
}

/* How far another clock may be ahead. A later time is a mistake. */
#define BROKER_CLOCKS_APART (60 * SIM_S)

/* Of a topic or a client, in messages. */
typedef struct BrokerCounts {
    uint64_t published, published_bytes, duplicates, refused;
    uint64_t delivered, delivered_bytes, redelivered, acknowledged, missed,
        dead;
    PrometheusHistogram confirm, delivery, ack;
} BrokerCounts;

/* Adds @amount to the count @name of a topic and a client. */
#define BROKER_COUNT(topic, client, name, amount)                              \
    ((topic)->counts.name += (amount), (client)->counts.name += (amount))

typedef struct BrokerTopic {
    Broker *broker;
    Topic *stored;
    uint64_t number; /* counts the topics that the broker has made */
    BrokerTopicSettings settings;
    bool durable;
    Journal *journal;  /* its log, or for spilled messages, or NULL */
    bool open;         /* all records from before are applied; it has groups */
    bool deleting;     /* it is not open, and ends when no answer needs it */
    bool lacks_groups; /* its next work adds missing groups of patterns */
    SimTime used;      /* when a client last named or left it */
    SimTime warn_at;   /* it is not logged as full before */
    SimTime warn_late_at; /* no ack_timeout is logged before */

    /* Counts of records. The value of `proposed` after a record is its
     * *ticket*. */
    uint64_t proposed, applied;
    /* What the stored topic will have when all are applied. */
    uint64_t first, end, time;
    GTree *promised;       /* a ladder of TopicProducer with pending batches */
    uint64_t pending_size; /* the memory of pending batches */
    uint64_t runs_size;    /* the memory of the runs of its groups */
    uint64_t trim_ticket;
    uint64_t searched; /* retention goes on at this offset, or 0 */
    /* When it last looked for silent producers, and its `time` then. */
    SimTime looked, looked_time;
    /* The batches from `offset` to `end` have times in the future. They were
     * published before `time`. */
    struct {
        uint64_t offset, end, time;
    } misdated;

    uint64_t digest;    /* in a cluster: its last topic_digest(), or 0 */
    BrokerSeat changed; /* in a queue while `digest` is outdated */

    GPtrArray *groups; /* BrokerGroup */
    GTree *named;      /* the groups that are not private, by name */
    GQueue awake_groups;
    bool all_awake;    /* its next work wakes all groups */
    bool overdue;      /* its next work is thorough */
    unsigned needing;  /* the place of the group that last held up retention */
    uint64_t progress; /* it wakes `confirming` when this sum changes */
    BrokerSeat awake, spare;
    BrokerSeat ticking;         /* in Broker.restless or Broker.quiet */
    GQueue confirming, blocked; /* clients that wait for it */
    uint64_t replies;           /* queued answers that refer to it */
    uint64_t discarded; /* the backlogs of its groups when they were deleted */
    BrokerCounts counts;
} BrokerTopic;

/* Consecutive messages that a group has not acknowledged. */
typedef struct BrokerRun {
    uint64_t offset, end, priority, failures, due;
} BrokerRun;

/* A client in a group. It is either in BrokerGroup.takers or, once the client
 * could not take a message, in BrokerSubscription.stalled. */
typedef struct BrokerMember {
    uint64_t number; /* counts the members that have joined its group */
    BrokerClient *client;
    BrokerGroup *group;
    uint64_t told; /* the last floor that it got, or UINT64_MAX */
    uint64_t kept; /* topic_starts_kept() for the position that it came with */
    BrokerSeat stalled;
} BrokerMember;

/* Each message that is not done is in one place: behind `filled`, in `ready`,
 * `waiting`, `dead` or `buried`, held by a member, or in a pending record. */
struct BrokerGroup {
    BrokerTopic *topic;
    char name[TOPIC_GROUP_MAX + 1]; /* empty if it is private */
    Cursor *cursor;                 /* NULL while its TOPIC_GROUP is pending */
    uint64_t start;                 /* the floor until then */
    uint64_t trim_ticket; /* of the last TOPIC_TRIM that did not consider it */
    bool deleting;
    bool watching;      /* it is private, and a queue does not count it */
    GPtrArray *members; /* BrokerMember */
    GTree *takers;      /* the members that are not stalled, by number */
    uint64_t last_joined, last_served; /* numbers of members */
    BrokerSeat awake;
    uint64_t runs_size; /* its share of BrokerTopic.runs_size */

    uint64_t filled;    /* it has sorted the offsets below this one */
    GTree *ready;       /* BrokerRun by priority and offset */
    GTree *waiting;     /* BrokerRun by time */
    GQueue dead;        /* BrokerRun */
    GQueue buried;      /* their dead letters are pending */
    uint64_t returning; /* pending TOPIC_RETURN */
    /* A consumer has failed while it held several messages below this offset,
     * so any of them may be the cause. */
    uint64_t suspects_end;
    uint64_t missed; /* messages; not yet reported to a member */

    /* It has kept the topic full since then, with this backlog; 0: it has not.
     * It is `lagging` once it has lost messages for that. */
    SimTime slow_since;
    uint64_t slow_backlog;
    bool lagging;

    uint64_t stated_backlog; /* in its last fact, or UINT64_MAX */
};

typedef struct BrokerSubscription {
    char **patterns;
    char group[TOPIC_NAME_SIZE];
    uint64_t start, offset, time;
    bool watch;
    bool passive;         /* it watches a topic that it may not write or make */
    uint64_t unacked_max; /* 0: it acknowledges nothing */
    bool confirmed;       /* it has got SUBSCRIBED */
    GPtrArray *members;   /* BrokerMember, one for each topic */
    GQueue stalled;       /* BrokerMember; their groups may have messages */

    uint64_t last_tag;
    uint64_t unread; /* bytes for which no CREDIT has come */
    GTree *held;     /* its unacknowledged messages: see broker_settle.c */
    uint64_t unacked;
    uint64_t alone;   /* no delivery follows while it holds this tag; 0: none */
    SimTime progress; /* when it last settled its oldest message, or resumed */
    uint64_t expired; /* the tag of an EXPIRED that awaits RESUME, or 0 */

    /* After the end of its connection: */
    uint64_t unseen; /* the first tag that the application has not seen */
    unsigned left;   /* how many of `members` have left, and are NULL */
} BrokerSubscription;

/* SUBSCRIBE and DELETE go through their topics twice, by rising names. The
 * first pass only checks them. All is 0 between such requests. */
typedef struct BrokerSearch {
    char last[TOPIC_NAME_SIZE]; /* the name of the last topic that is done */
    bool checked;               /* it is in the second pass */
    uint64_t newest;  /* the second pass skips topics with higher numbers */
    uint64_t dropped; /* DROP waits for the end of the topic with this number */
    uint64_t found;   /* topics or patterns in which the pass found its group */
    bool allowed;     /* in the first pass: the client may do this */
} BrokerSearch;

struct BrokerClient {
    LinkId link; /* the key in Broker.clients */
    Broker *broker;
    uint64_t number; /* counts the connections */
    char name[TOPIC_GROUP_MAX + 1];
    bool spoke, welcomed, paused, closed;
    bool retries;   /* the topic that blocks it has worked since its last try */
    bool postponed; /* its first request waits for the next timer */
    bool explained; /* the last packet told it why it waits */
    SimTime heard, sent;
    SimTime timeout, silence; /* as in WELCOME */
    uint64_t window;
    Frame frame;
    struct WebRequest *http; /* if it speaks HTTP */

    GQueue requests; /* that wait for a topic */
    GQueue replies;  /* that wait for a record */
    BrokerSeat awake, confirming, blocked;

    uint64_t instance, attempt, producer;
    uint64_t owner; /* permit_owner() */
    uint64_t refusals;
    /* By the name of a topic: this producer if it has used the topic, or NULL
     * if a newer one of the same name has. The tree may be NULL. */
    GTree *claims;
    TlvGuard *guard;       /* NULL until it is needed */
    GHashTable *positions; /* before SUBSCRIBE, or NULL */
    uint64_t ranges;       /* how many came with them */
    BrokerSearch search;
    BrokerSubscription *subscription;
    BrokerCounts counts;
};

typedef struct BrokerCluster BrokerCluster;
typedef struct BrokerPage BrokerPage;

struct Broker {
    BrokerSettings settings;
    Turn turn;
    Token last_token;
    uint64_t epochs; /* a random number that rises with each topic */
    TopicMemory memory;
    uint64_t pending_size, runs_size; /* of all topics */
    uint64_t memory_budget;           /* from the host */
    JournalShelf shelf;
    JournalRecovery recovery;
    BrokerCluster *cluster; /* NULL for a single broker */

    bool ready;   /* it has read its files */
    bool serving; /* it takes clients */
    bool stopping, halted;
    SimTime stop_by;
    SimTime tick_at, timer_at; /* the next thorough step: wanted, and set */

    GTree *topics;         /* BrokerTopic by name */
    GTree *clients;        /* a ladder of BrokerClient */
    GTree *patterns;       /* BrokerPattern by its text */
    BrokerTopic *internal; /* TOPIC_INTERNAL, or NULL */
    /* Sets of welcomed clients, by these numbers and their owner. */
    GHashTable *instances;
    GTree *producers;
    Permits *permits;
    uint64_t made_topic_count, dead_topic_count;
    /* New topics count their tickets from here. Dead letters may still wait for
     * a lower ticket of a deleted topic with the same name. */
    uint64_t first_ticket;
    uint64_t remembered_patterns; /* those that have groups */
    GQueue spare_topics; /* they were idle; the least recently used first */
    GQueue awake_topics, awake_clients, postponed_clients, closed_clients;
    GQueue unfed_clients;   /* broker_dispatch_feed() has to go on for them */
    GQueue leaving_clients; /* they are closed, but still in some groups */
    GQueue dropped_groups;  /* arrays of BrokerGroup that are yet to be freed */
    uint64_t buggify;       /* NodeSetup.buggify */
    uint64_t
        work_base; /* where the counts of work restart; 0 without buggify */
    uint64_t request_work, topic_work; /* since the last timer */
    /* A thorough step wakes all restless topics, but only some quiet ones. */
    GQueue restless, quiet;
    uint64_t connections, welcomed, turned_away;

    /* A reload reads `fresh`. Then the topics behind `last` still have their
     * old settings. The patterns behind `last_pattern` follow. */
    struct {
        BrokerSettings fresh; /* all 0 unless it is being read */
        bool unfinished, patterns_left;
        char last[TOPIC_NAME_SIZE], last_pattern[TOPIC_NAME_SIZE];
        uint64_t kept; /* topics that wait for a restart, and are not logged */
    } reload;

    struct Monitor *monitor; /* NULL in a simulation */
    BrokerPage *page;        /* the metrics that are being written, or NULL */
    GQueue page_clients, next_page_clients; /* they wait for metrics */
    bool continuing; /* the timer for unfinished work is set */
};

static inline void
broker_wake_topic(BrokerTopic *topic)
{
    broker_seat(&topic->awake, &topic->broker->awake_topics);
}

static inline void
broker_wake_group(BrokerGroup *group)
{
    broker_seat(&group->awake, &group->topic->awake_groups);
    broker_wake_topic(group->topic);
}

static inline void
broker_wake_groups(BrokerTopic *topic)
{
    topic->all_awake = true;
    broker_wake_topic(topic);
}

static inline void
broker_wake_client(BrokerClient *client)
{
    broker_seat(&client->awake, &client->broker->awake_clients);
}

/* Returns true if the request of @client has to stop here. It is then handled
 * again after the next timer. */
static inline bool
broker_postpones(BrokerClient *client)
{
    client->postponed = client->broker->request_work >= BROKER_WORK_MAX;
    return client->postponed;
}

/* Returns true if topics have to wait for the next timer. */
static inline bool
broker_is_busy(const Broker *broker)
{
    return broker->topic_work >= BROKER_WORK_MAX;
}

/* Returns the client of a private group. */
static inline BrokerClient *
broker_owner(const BrokerGroup *group)
{
    return ((const BrokerMember *)group->members->pdata[0])->client;
}

/* Return the memory as memory_limit counts it. */
static inline uint64_t
broker_memory(const Broker *broker)
{
    return broker->memory.held + broker->pending_size + broker->runs_size;
}

static inline uint64_t
broker_memory_of(const BrokerTopic *topic)
{
    return topic->stored->held + topic->pending_size + topic->runs_size;
}

/* Returns @left - @right, or 0 if that is negative. */
static inline uint64_t
broker_excess(uint64_t left, uint64_t right)
{
    return left > right ? left - right : 0;
}

/* Returns the wall time after a @delay that a client has chosen, or 0. */
static inline SimTime
broker_due(const Broker *broker, SimTime delay)
{
    SimTime wall = broker->turn.wall;

    return delay == 0 ? 0 : wall + MIN(delay, SIM_NEVER - wall);
}

/* Ends all connections, and forgets all that is not stored durably. */
void broker_resign(Broker *broker);
/* Begins to read new settings, and to give them to the topics. */
void broker_reload(Broker *broker, const char *text);
/* Lets the clients and topics that are awake work, up to BROKER_WORK_MAX. */
void broker_work(Broker *broker);
/* Returns true if some work is left for broker_continue(). */
bool broker_is_behind(const Broker *broker);
/* Begins the next piece of unfinished work. */
void broker_continue(Broker *broker);
/* Makes this step a thorough one: time-outs, heartbeats and retention. */
void broker_tick(Broker *broker);
/* Returns true if a broker that stops has nothing left to wait for. */
bool broker_is_drained(const Broker *broker);
/* Returns why the broker is not healthy, or NULL. */
const char *broker_trouble(Broker *broker);
/* An InspectFunction; @data is a Broker. */
void broker_inspect(const void *data, NodeInspector *out);

#endif
