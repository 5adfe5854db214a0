/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the tracker. Everything lives until the end of the run. Times
 * are true ones, unless a comment names another clock.
 *
 * Items that exist for each message are in a DeltaArray, and move between two
 * records. So they refer to a message by its `place`, not by a pointer. */
#ifndef SEEDBED_MESSAGE_CHECKS_PRIVATE_H
#define SEEDBED_MESSAGE_CHECKS_PRIVATE_H

#include <inttypes.h>

#include "nodes/broker/broker_packet.h"
#include "nodes/broker/settings/broker_settings.h"
#include "sim/protocols/broker/message_checks.h"
#include "sim/util/delta_array.h"

typedef struct TrackedLog TrackedLog;
typedef struct TrackedLink TrackedLink;
typedef struct TrackedMessage TrackedMessage;

/* A time in which one process serves clients without a break. */
typedef struct Tenure {
    uint64_t term;
    SimTime replaced; /* when a later leader began to serve, or SIM_NEVER */
    bool ended, power_lost;
    uint64_t unanswered; /* messages that it has got, but not answered */
    GHashTable *logs;    /* TrackedLog by TrackedTopic */
} Tenure;

/* A broker has said that a message has reached a level. */
typedef struct Pledge {
    const Tenure *tenure; /* NULL: no broker has */
    BrokerLevel level;
} Pledge;

typedef struct TrackedTopic {
    char name[TOPIC_NAME_SIZE];
    size_t name_size;
    bool dead;            /* it has dead letters */
    DeltaArray *messages; /* TrackedMessage, in the order of publishing */
    GHashTable
        *letters; /* the places of dead letters, by producer and sequence */
    GHashTable *latest;  /* the place of each producer's last message */
    TrackedLog *durable; /* or NULL */
    uint64_t top_priority;
    /* Upper bounds, from all that has reached a broker. */
    uint64_t arrivals, unanswered, size, largest_batch;
    /* The extremes of all settings so far. No limit is UINT64_MAX. */
    uint64_t ack_timeout, dedup_window, deliveries_min, deliveries_max;
    uint64_t buffer_size, buffer_bytes, retention_size, retention_age,
        slow_timeout;
    uint64_t ack_timeout_max;
    bool drops, rejects, fans_out, queues;
    bool spilled;      /* if that fails, it retains no acknowledged messages */
    bool administered; /* a DELETE, PURGE or DROP has named it */
    SimTime emptied;   /* when the last confirmed PURGE or DROP came, or 0 */
} TrackedTopic;

/* In a topic with dead letters, it exists once it may become one. */
struct TrackedMessage {
    uint64_t producer, sequence, hash, priority;
    TrackedTopic *topic;
    unsigned place;          /* in its topic, from 1 */
    unsigned previous, next; /* places of its producer's messages, or 0 */
    unsigned number;         /* among all messages */
    NodeId client;
    unsigned arrivals;
    SimTime published, delay, arrived;
    SimTime answered; /* when its producer got the outcome, or 0 */
    SimTime due;      /* as tracker_wall() counts; 0: at once */
    BrokerLevel asked;
    Pledge pledge;
    const Tenure *refuser;
    bool refused; /* its producer knows that */
    bool doomed;  /* it may become a dead letter of some group */
    bool written, synced, sync_failed, damaged;
    TrackedLog *log; /* its last known place, or NULL */
    uint64_t offset;
    uint64_t written_at; /* its offset in the last write */
};

/* A message that a client has published. */
typedef struct TrackedSource {
    TrackedTopic *topic;
    uint64_t place;
} TrackedSource;

/* One offset of a log. */
typedef struct TrackedSlot {
    Pledge pledge;
    unsigned place; /* of its message; 0 if no packet has shown it */
    bool delivered, damaged, reported;
} TrackedSlot;

/* A durable topic has one row of offsets; others have one for each tenure. */
struct TrackedLog {
    TrackedTopic *topic;
    const Tenure *tenure; /* NULL if it is durable */
    uint64_t epoch;       /* of its deliveries, or 0 */
    DeltaArray *slots;
    uint64_t visible; /* consumers can get the offsets below this one */
    SimTime used;
    GPtrArray *groups;
    bool damaged;
    bool ended; /* the broker has removed the idle topic */
    /* Offsets may repeat: damage looked like an unfinished write, or the topic
     * is `administered`. */
    bool cut;
};

/* One offset, for one group. */
typedef struct TrackedMark {
    TrackedLink *holder;
    /* It was sent there without acknowledgements, and is not taken yet. */
    const TrackedLink *receiver;
    SimTime finished; /* when it was acknowledged, taken or passed; or 0 */
    SimTime due;      /* after a negative acknowledgement, like a message's */
    uint32_t tag;
    uint32_t sent;    /* how often it was delivered */
    uint32_t excused; /* deliveries that expired behind another message */
    uint32_t least;   /* the lowest legal count of the next delivery */
    uint32_t failed;  /* a delivery that has failed in this tenure */
    bool acked;       /* maybe in vain */
    bool done;        /* certainly, as long as the tenure lasts */
    bool settled;     /* the broker has confirmed the acknowledgement */
    bool doomed;      /* it may become a dead letter */
    bool buried;      /* it must become one */
    bool postponed;   /* it may have a delay */
    bool forgotten;   /* a record about it is damaged */
} TrackedMark;

typedef struct TrackedGroup {
    TrackedLog *log;
    char name[TOPIC_NAME_SIZE]; /* empty if it is private */
    const TrackedLink *owner;   /* of a private group */
    const Tenure *tenure;       /* the last one that told its floor */
    SimTime founded;            /* when its first consumer started */
    SimTime joined;
    SimTime ended;       /* when the process of its owner ended, or 0 */
    uint64_t joined_end; /* retention may have removed offsets below this */
    uint64_t base, floor;
    DeltaArray *marks; /* from `base` on */
    uint64_t changed;  /* a new tenure changes no mark below this offset */
    /* For each priority: no ready message is below `next`, and all deliveries
     * were below `high`. */
    uint64_t next[TOPIC_PRIORITY_MAX + 1], high[TOPIC_PRIORITY_MAX + 1];
    /* Missed messages. The first two count within the tenure. */
    uint64_t missable, told, missed, told_ever;
    bool left; /* its owner has since taken the position of the group default */
    bool skipped_unknown; /* it has missed an offset with an unknown message */
} TrackedGroup;

/* One delivered message. */
typedef struct TrackedTag {
    TrackedGroup *group; /* NULL if the group is not judged on this link */
    TrackedTopic *topic;
    uint64_t place; /* of its message */
    uint64_t offset;
    SimTime at; /* when it was sent or touched, on the broker's clock */
    uint32_t deliveries;
    bool open; /* no SETTLE or EXPIRED has named it */
} TrackedTag;

/* A consumer that resumes says that it is done with these offsets. */
typedef struct TrackedRange {
    const TrackedTopic *topic;
    uint64_t epoch, offset, end;
} TrackedRange;

/* A page of a list, and its last row so far. */
typedef struct TrackedList {
    char pattern[TOPIC_NAME_SIZE], topic[TOPIC_NAME_SIZE],
        group[TOPIC_NAME_SIZE];
} TrackedList;

/* A DELETE, PURGE or DROP. */
typedef struct TrackedDeletion {
    BrokerKind kind;
    char pattern[TOPIC_NAME_SIZE], group[TOPIC_NAME_SIZE];
    bool binds; /* the current leader has confirmed the request */
    bool done;  /* the client has received that confirmation */
} TrackedDeletion;

/* A connection, as the broker's end sees it. */
struct TrackedLink {
    LinkId id;
    NodeId node, client;
    Frame in, out;
    Tenure *tenure; /* NULL before WELCOME */
    bool closed, subscribed;
    SimTime closed_at, subscribed_at;
    TrackedDeletion *deletion; /* or NULL */
    SimTime asked;             /* when SUBSCRIBE or the deletion came */
    uint64_t seen;             /* the tag of the client's BYE, or UINT64_MAX */
    uint64_t instance, attempt, producer;
    SimTime timeout, heard; /* on the broker's clock */
    char **patterns;        /* NULL before SUBSCRIBE */
    char group[TOPIC_NAME_SIZE];
    uint64_t start, offset, prefetch;
    GHashTable *positions; /* BrokerPacket without slices, by TrackedTopic */
    GArray *ranges;        /* TrackedRange */
    GHashTable *groups;    /* TrackedGroup by TrackedTopic */
    GHashTable *names; /* of the groups that it has joined, by TrackedTopic */
    DeltaArray *tags;  /* TrackedTag; tag 1 is first */
    unsigned first_open;
    uint64_t expired;  /* the tag of an EXPIRED that awaits RESUME, or 0 */
    GQueue settles;    /* that have no answer yet */
    TrackedList *list; /* NULL unless a LIST awaits its end */
    uint64_t silence, window; /* as in WELCOME */
    uint64_t unread;          /* a lower bound of the bytes without a CREDIT */
    /* The last packet in each direction, and the last SETTLE or RESUME, on the
     * broker's clock. */
    SimTime sent, received, settled;
    bool explained; /* the last packet said why the client waits */
};

enum {
    TRACKED_TAKEN = 1,
    TRACKED_ACKED = 2,
    TRACKED_FINISHED = 4,   /* acknowledged in time by this process */
    TRACKED_EVER_TAKEN = 8, /* by any process of the client */
};

typedef struct TrackedClient {
    bool known, running, ready;
    NodeId host; /* of a numbered connection: the script that has it */
    SimTime first_began, began, ready_changed;
    SimTime first_ready;     /* of this process, or SIM_NEVER */
    const TrackedLink *link; /* the last one that was welcomed */
    uint64_t producer, outcomes;
    uint64_t told, missed;
    DeltaArray *taken; /* by id: 1 + TrackedMessage.number, or 0 */
    uint64_t acked_through;
    GArray *flags; /* a byte for each TrackedMessage.number */
    /* Its own end of its connection. An id is `base` plus a tag. */
    LinkId stream;
    Frame in;
    uint64_t base, last_tag, expired_tag;
} TrackedClient;

typedef struct TrackedNode {
    const BrokerSettings *settings;
    Tenure *tenure;        /* the last one of this process, or NULL */
    GTree *links;          /* a ladder of the open ones */
    GHashTable *in_memory; /* each TrackedTopic that it made without a log */
    SimTime wall;
    SimTime stop_by; /* on its clock; SIM_NEVER unless it stops */
    bool halted;
} TrackedNode;

typedef struct TrackedDisk TrackedDisk;

typedef struct Tracker {
    Checks *checks;
    TrackedNode *nodes;      /* by id; NULL unless the nodes are brokers */
    GArray *clients;         /* TrackedClient by id */
    GHashTable *connections; /* see tracker_client_id() */
    unsigned connection;     /* that the next fact of a client is about */
    bool stopped;            /* it judges nothing more */
    const Input *input;      /* of this record */
    NodeId node;             /* the broker that has it, or 0 */
    SimTime now;
    SimTime setback; /* the sum of all steps back of the brokers' wall clocks */
    SimTime wall_min, wall_max;
    GPtrArray *settings, *tenures, *links, *logs;
    GPtrArray *deleters;   /* each TrackedLink that has a deletion */
    GTree *topics;         /* by name */
    GHashTable *producers; /* for each id, TrackedSource by sequence - 1 */
    DeltaArrays *arrays;
    TrackedTopic *last_topic; /* that was looked up, or NULL */
    TrackedDisk *disk;
    unsigned full_disks; /* such faults in force */
    bool flipped;        /* a disk has damaged data */
    unsigned message_count;
    uint64_t size, memory_limit; /* as in TrackedTopic */
    uint64_t confirmed, taken;
    char *refusal; /* why the first message was refused, or NULL */
    SimTime sync_failed, disk_refused; /* the last time, or 0 */
} Tracker;

/* The place that a violation names. Each part may be missing. */
typedef struct TrackedPlace {
    const TrackedTopic *topic;
    uint64_t offset; /* or TRACKED_NOWHERE */
    const TrackedMessage *message;
    const TrackedGroup *group;
    NodeId client;
} TrackedPlace;

#define TRACKED_NOWHERE UINT64_MAX

/* Returns the broker's wall time as if no clock had ever gone back. */
static inline SimTime
tracker_wall(const Tracker *tracker)
{
    return tracker->input->wall + tracker->setback;
}

static inline bool
tracker_serves(const Tenure *tenure)
{
    return !tenure->ended && tenure->replaced == SIM_NEVER;
}

/* Returns item @index of @array, which grows if needed. Items may move. */
#define TRACKED_AT(array, type, index)                                         \
    ((type *)tracker_grow((array), (index)) + (index))

static inline void *
tracker_grow(GArray *array, uint64_t index)
{
    if (index >= array->len) {
        g_array_set_size(array, (guint)index + 1);
    }
    return array->data;
}

/* Returns NULL if @place is 0. */
static inline TrackedMessage *
tracker_message(const TrackedTopic *topic, uint64_t place)
{
    return place != 0 ? delta_array_at(topic->messages, place - 1) : NULL;
}

/* Returns message @index of @topic, for a loop over all of them. It calls
 * delta_array_rest(), so the caller must hold no other item. */
static inline const TrackedMessage *
tracker_walk(const TrackedTopic *topic, uint64_t index)
{
    delta_array_rest(topic->messages->owner);
    return delta_array_at(topic->messages, index);
}

static inline TrackedTag *
tracker_tag(const TrackedLink *link, uint64_t place)
{
    return delta_array_at(link->tags, place);
}

static inline TrackedMessage *
tracker_tag_message(const TrackedTag *tag)
{
    return tracker_message(tag->topic, tag->place);
}

static inline TrackedSlot *
tracker_slot(const TrackedLog *log, uint64_t offset)
{
    return delta_array_at(log->slots, offset);
}

static inline TrackedMark *
tracker_mark(const TrackedGroup *group, uint64_t offset)
{
    return delta_array_at(group->marks, offset - group->base);
}

/* Use it to change the `holder`, `failed`, `done` or `settled` of a mark. */
static inline TrackedMark *
tracker_change_mark(TrackedGroup *group, uint64_t offset)
{
    group->changed = MIN(group->changed, offset);
    return tracker_mark(group, offset);
}

static inline TrackedClient *
tracker_client(const Tracker *tracker, NodeId id)
{
    return TRACKED_AT(tracker->clients, TrackedClient, id);
}

/* Returns the client that a message names for @id. */
static inline NodeId
tracker_host(const Tracker *tracker, NodeId id)
{
    return tracker_client(tracker, id)->host ?: id;
}

/* message_checks.c. Only the first violation is reported. */
COLD void tracker_violate(Tracker *tracker, const char *check,
                          TrackedPlace place, const char *format, ...)
    G_GNUC_PRINTF(4, 5);
TrackedPlace tracker_at_message(const TrackedMessage *message);
TrackedPlace tracker_at_group(const TrackedGroup *group, uint64_t offset,
                              NodeId client);

/* message_checks_topic.c */
void tracker_topic_configure(Tracker *tracker, Slice text);
TrackedTopic *tracker_topic(Tracker *tracker, Slice name);
void tracker_topic_free(void *topic);
/* Adds a copy of @message to its topic, and returns the copy. */
TrackedMessage *tracker_topic_add(Tracker *tracker, TrackedMessage message);
/* Returns NULL if nobody has published this message to @topic. */
TrackedMessage *tracker_topic_find(const Tracker *tracker,
                                   const TrackedTopic *topic, uint64_t producer,
                                   uint64_t sequence);
/* Allows @message to become a dead letter of @group. Returns that letter. */
TrackedMessage *tracker_topic_doom(Tracker *tracker, TrackedMessage *message,
                                   const char *group);
/* These return false if the settings rule it out. */
bool tracker_topic_may_lack_memory(const Tracker *tracker,
                                   const TrackedTopic *topic);
bool tracker_topic_may_trim(const Tracker *tracker, const TrackedTopic *topic);

/* message_checks_log.c */
TrackedLog *tracker_log_durable(Tracker *tracker, TrackedTopic *topic);
/* The broker has created or recovered @topic. */
void tracker_log_created(Tracker *tracker, TrackedTopic *topic, bool durable);
/* Returns the log that @packet of a broker is about. */
TrackedLog *tracker_log(Tracker *tracker, const TrackedLink *link,
                        const BrokerPacket *packet);
void tracker_log_free(void *log);
/* Returns true if nothing has happened that @pledge need not survive. */
bool tracker_log_binds(Pledge pledge, const TrackedMessage *message);
/* Returns the message that is certainly at @offset, or NULL. */
TrackedMessage *tracker_log_message(const TrackedLog *log, uint64_t offset);
void tracker_log_publish(Tracker *tracker, const TrackedLink *link,
                         const BrokerPacket *packet);
void tracker_log_confirm(Tracker *tracker, const TrackedLink *link,
                         const BrokerPacket *packet);
void tracker_log_refused(Tracker *tracker, const TrackedMessage *message);
/* Judges the content of a DELIVER, and adds its tags to @link. */
void tracker_log_deliver(Tracker *tracker, TrackedLink *link, TrackedLog *log,
                         const BrokerPacket *packet);

/* message_checks_group.c */
bool tracker_group_wants(const TrackedLink *link, const TrackedTopic *topic);
const char *tracker_group_name(const Tracker *tracker, const TrackedLink *link,
                               const TrackedTopic *topic);
/* @client joins a group of @topic. A packet may show that after a reload. */
void tracker_group_joined(Tracker *tracker, NodeId client, TrackedTopic *topic);
/* Returns false if a later leader or connection has taken over @group. */
bool tracker_group_is_served(const TrackedGroup *group,
                             const TrackedLink *link);
/* Returns true if retention may have removed @offset before @group began. */
bool tracker_group_came_late(const Tracker *tracker, const TrackedGroup *group,
                             uint64_t offset);
void tracker_group_position(Tracker *tracker, TrackedLink *link,
                            const BrokerPacket *packet);
void tracker_group_forget(Tracker *tracker, TrackedLink *link,
                          const BrokerPacket *packet);
void tracker_group_advance(Tracker *tracker, const TrackedLink *link,
                           TrackedGroup *group, uint64_t floor);

/* message_checks_delivery.c */
void tracker_delivery(Tracker *tracker, TrackedLink *link,
                      const BrokerPacket *packet);
void tracker_delivery_settle(Tracker *tracker, TrackedLink *link,
                             const BrokerPacket *packet);
void tracker_delivery_settled(Tracker *tracker, TrackedLink *link,
                              const BrokerPacket *packet);
void tracker_delivery_expired(Tracker *tracker, TrackedLink *link,
                              uint64_t last);
/* A lower max_deliveries also applies to the messages that @link holds. */
void tracker_delivery_reload(Tracker *tracker, const TrackedLink *link);
void tracker_delivery_abandon(TrackedLink *link);
/* @topic has ended, so @link holds none of its messages any more. */
void tracker_delivery_forget(const Tracker *tracker, TrackedLink *link,
                             const TrackedTopic *topic);

/* message_checks_link.c */
void tracker_link_input(Tracker *tracker);
void tracker_link_effect(Tracker *tracker, const Effect *effect);
void tracker_link_end_process(const Tracker *tracker, TrackedNode *node);
void tracker_link_free(void *link);

/* message_checks_client.c */
void tracker_client_input(Tracker *tracker, NodeId id);
/* Handles Record.client_gone. */
void tracker_client_gone(Tracker *tracker, NodeId id);
void tracker_client_effect(Tracker *tracker, NodeId id, const Effect *effect);
/* Returns NULL if no client has published this message. */
TrackedMessage *tracker_client_message(const Tracker *tracker,
                                       uint64_t producer, uint64_t sequence);
uint8_t *tracker_client_flags(const Tracker *tracker, NodeId id,
                              const TrackedMessage *message);
/* Returns the id of @connection of client @host. Numbered connections have ids
 * above NODE_ID_MAX. */
NodeId tracker_client_id(Tracker *tracker, NodeId host, unsigned connection);
void tracker_client_clear(void *client);

/* message_checks_list.c */
void tracker_list_asked(TrackedLink *link, const BrokerPacket *packet);
void tracker_list_row(Tracker *tracker, TrackedLink *link,
                      const BrokerPacket *row);

/* message_checks_delete.c */
/* Sets `administered` in a new @topic that a request has named. */
void tracker_delete_mark(Tracker *tracker, TrackedTopic *topic);
void tracker_delete_asked(Tracker *tracker, TrackedLink *link,
                          const BrokerPacket *packet);
void tracker_delete_answered(Tracker *tracker, TrackedLink *asker,
                             const BrokerPacket *packet);
/* The answer has reached the client. A crash may lose it after it was sent. */
void tracker_delete_heard(Tracker *tracker, const TrackedLink *asker);
void tracker_delete_delivered(Tracker *tracker, const TrackedLink *link,
                              TrackedPlace at);
void tracker_delete_listed(Tracker *tracker, const TrackedTopic *topic,
                           const char *group);
/* Returns the last time at which a request may have deleted @group, or emptied
 * @topic if @group is NULL. Returns 0 if there was no such request. */
SimTime tracker_delete_last(const Tracker *tracker, const TrackedTopic *topic,
                            const char *group);

/* message_checks_limits.c */
void tracker_limits_sent(Tracker *tracker, TrackedLink *link,
                         const BrokerPacket *packet);
/* Call it after the effects of a broker's step. */
void tracker_limits_step(Tracker *tracker);

/* message_checks_idle.c */
void tracker_idle_tell(const Tracker *tracker);

/* message_checks_disk.c */
TrackedDisk *tracker_disk_new(void);
void tracker_disk_free(TrackedDisk *disk);
void tracker_disk_input(Tracker *tracker);
void tracker_disk_effect(Tracker *tracker, const Effect *effect);

extern const CheckFamily tracker_drain_family;

/* message_checks_waits.c: for CheckFamily.waiting. */
void tracker_waits_each(const void *family, CheckWaitEach each, void *data);

#endif
