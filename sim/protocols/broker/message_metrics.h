/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the messages of a broker, and judges nothing. Backlogs and dead
 * letters come from the broker's facts, and all else from those of its clients.
 * Times are true times. seedbed-broker(7) defines the metrics. */
#ifndef SEEDBED_MESSAGE_METRICS_H
#define SEEDBED_MESSAGE_METRICS_H

#include "nodes/broker/broker_facts.h"
#include "sim/metrics/charts/backdrop.h"
#include "sim/checks/checks.h"
#include "sim/metrics/outage.h"
#include "sim/util/histogram.h"

typedef enum MeterCount {
    METER_PUBLISHED,
    METER_CONFIRMED,
    METER_DELIVERED,
    METER_DUPLICATES,
    METER_REFUSED,
    METER_ABANDONED,
    METER_REDELIVERED,
    METER_DEAD,
    METER_MISSED,
    METER_SKIPPED,
    METER_COUNTS
} MeterCount;

/* From publishing to the confirmation, and to the first delivery to a group. */
typedef enum MeterWay { METER_CONFIRM, METER_DELIVERY, METER_WAYS } MeterWay;

typedef struct MeterTopic {
    char name[TOPIC_NAME_SIZE];
    bool durable, grouped;
    uint64_t capacity; /* the messages that it keeps while it has no group */
    uint64_t confirmed, untaken, lost;
    uint64_t at_risk; /* untaken, and confirmed in this Meter.tenure */
    uint64_t losing;  /* the largest backlog, during meter_groups_lose() */
    struct MeterGroup *queue; /* its backlog without a group, or NULL */
} MeterTopic;

/* A named group of a topic, or all private groups that one client has in it.
 * A queue without a group and the buffer of a consumer have one, too. */
typedef struct MeterGroup {
    char *topic, *name; /* "workers" or "client 7" */
    MeterTopic *source; /* NULL: it is a buffer */
    bool private;
    /* The backlog of each private group by its connection, as a ladder. A named
     * group has the connection 0. It is empty if the group has ended. */
    GTree *shares;
    uint64_t backlog, peak, members;
    uint64_t stated; /* the last backlog while its consumer was connected */
    uint64_t taken_count;
    SimTime since;
    GArray *taken; /* a bit for each message of the run */
    Curve *curve;  /* NULL: nothing is drawn */
} MeterGroup;

typedef struct MeterClient {
    uint64_t id;
    uint64_t unconfirmed;
    uint64_t waiting; /* messages that its library has not accepted yet */
    SimTime waiting_since;
    MeterGroup *buffer; /* or NULL */
    bool running, connected;
    GHashTable *groups; /* the MeterGroup that it has joined, by topic */
} MeterClient;

typedef struct MeterChart {
    Backdrop backdrop;
    Curve counts[METER_COUNTS], latencies[METER_WAYS];
} MeterChart;

typedef struct Meter {
    Checks *checks;
    Histogram *latencies; /* by MeterWay; NULL: the nodes are no brokers */
    uint64_t counts[METER_COUNTS];
    uint64_t refusals[BROKER_LIMIT + 1]; /* by BrokerStatus */
    uint64_t untaken, lost;              /* the sums over all topics */
    SimTime first, last, end;            /* of all counts, and of the run */
    SimTime last_outcome;
    uint64_t left_behind;
    unsigned tenure;  /* counts the calls of meter_groups_lose() */
    Outage gap;       /* `open` counts unconfirmed and waiting messages */
    GTree *clients;   /* a ladder of MeterClient */
    GTree *producers; /* a ladder with the messages of each */
    GTree *groups;    /* MeterGroup, by topic and name */
    GTree *topics;    /* MeterTopic, by name */
    GTree *patterns;  /* of all settings for topics so far */
    BrokerSettings *settings; /* the latest, or NULL */
    NodeId server;            /* the last node that began to serve, or 0 */
    uint64_t term;            /* in which it began */
    bool serving;
    MeterChart *chart; /* NULL: nothing is drawn */
} Meter;

extern const Companion meter_companion;

/* Returns the client @id, which is added if it is new. */
MeterClient *meter_client(Meter *meter, uint64_t id);
uint64_t meter_unconfirmed(const Meter *meter);

/* message_metrics_topics.c */
void meter_topics_init(Meter *meter);
void meter_topics_clear(Meter *meter);
void meter_topics_configure(Meter *meter, Slice text);
/* Call it when a node begins to serve. */
void meter_topics_begin(const Meter *meter, MeterTopic *topic);
/* Returns the topic @name, which is added if it is new. */
MeterTopic *meter_topics_use(Meter *meter, Slice name);
/* Returns true if @pattern matches a topic that was used. */
bool meter_topics_match(const Meter *meter, const char *pattern);

/* message_metrics_groups.c */
GTree *meter_groups_new(void);
void meter_groups_serving(Meter *meter, NodeId node, bool serving);
void meter_groups_fact(Meter *meter, NodeId node, const Effect *probe);
/* Counts the waiting messages of topics that are not durable as lost. */
void meter_groups_lose(Meter *meter);
/* Counts the backlogs of the private groups of @client as left behind. */
void meter_groups_leave(Meter *meter, const MeterClient *client);
/* Adds a message to the backlog of @topic if it is a queue without a group. */
void meter_groups_queue(Meter *meter, MeterTopic *topic);
void meter_groups_buffer(Meter *meter, MeterClient *client, Slice patterns,
                         uint64_t count);
/* Returns true if the group of @client takes message @number for the first
 * time. */
bool meter_groups_take(MeterClient *client, const char *topic, uint64_t number);
/* Returns the groups by falling peak or present backlog. The caller owns the
 * array. */
GPtrArray *meter_groups_ranked(const Meter *meter, bool by_peak);
/* Returns the sum of the present backlogs. */
uint64_t meter_groups_backlog(const Meter *meter);

/* message_metrics_totals.c */
extern const CompanionMetric meter_metrics[];
extern const CompanionUnfinished meter_metrics_unfinished[];
extern const CompanionTitle meter_metrics_titles[];
void meter_metrics_totals(const void *family, MetricsEach function, void *data);
/* Returns the messages in 1,000 s. */
uint64_t meter_metrics_rate(const Meter *meter, MeterWay way);

/* message_metrics_text.c */
extern const char *const meter_text_names[METER_COUNTS];
/* Appends the counts of producers, @gap, and the counts of consumers. */
void meter_text_counts(const Meter *meter, GString *out, const char *gap);
void meter_text_latency(const Meter *meter, GString *out, MeterWay way);
void meter_text_summarise(const void *family, GString *out);
void meter_text_describe(const void *family, GString *out);

/* message_metrics_chart.c */
void meter_chart_draw(void *family, Charts *charts, SimTime end);

#endif
