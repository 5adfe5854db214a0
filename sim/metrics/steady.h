/* SPDX-License-Identifier: Apache-2.0 */
/* Measures what clients get after the start of the cluster (startup.h):
 * availability, throughput, outages and latencies.
 *
 * The end of an operation that began before the cluster was up is a step of the
 * start. It has no latency, and is no error. If no operation follows the start,
 * the figures other than latencies are those of the whole run.
 *
 * A client that begins later has a start of its own, until its first success.
 * The successes of that start have no latency, and their wait is no outage. */
#ifndef SEEDBED_STEADY_H
#define SEEDBED_STEADY_H

#include "sim/metrics/outage.h"
#include "sim/metrics/profile.h"
#include "sim/metrics/startup.h"
#include "sim/scenario/scenario.h"
#include "sim/util/histogram.h"

/* The value of a figure that the run did not measure. */
#define STEADY_NONE UINT64_MAX

/* The first client groups have latencies of their own. */
#define STEADY_GROUPS_MAX 16u

typedef enum SteadyEnd {
    STEADY_ANSWERED,
    STEADY_REFUSED,    /* it has no time, but may raise a quantile */
    STEADY_UNANSWERED, /* its time is a lower bound */
    STEADY_OPEN,       /* unanswered at the end of the run */
} SteadyEnd;

enum { STEADY_P50, STEADY_P99, STEADY_MAX, STEADY_QUANTILES };

typedef struct SteadyTimes {
    SimTime value[STEADY_QUANTILES];
    /* The value again if it is only a lower bound; else 0. */
    SimTime open[STEADY_QUANTILES];
} SteadyTimes;

/* A quantile of waits for a criterion, in which each wait that ended unserved
 * counts as HISTOGRAM_ENDLESS. */
typedef struct WaitLimit {
    /* A bound between these two is left to lower_bounds.h. */
    SimTime least, most;
    SimTime served; /* the quantile of only the served ones, or STEADY_NONE */
} WaitLimit;

/* Returns the limit for the quantile @ppm of the @served waits and @unserved
 * more. @waits has the served ones and the times that others have lasted. Its
 * `most` is HISTOGRAM_ENDLESS. */
WaitLimit steady_limit(const Histogram *served, const Histogram *waits,
                       unsigned ppm, uint64_t unserved);

typedef struct SteadyFigures {
    uint64_t availability_ppb, throughput_milli;
    uint64_t error_ppb;
    SimTime outage;       /* the longest */
    SimTime outages;      /* the sum of the long outages */
    SimTime from, to;     /* the time that the figures cover */
    SimTime healthy_to;   /* the first long outage or failure; else `to` */
    uint64_t healthy_ppb; /* the share of successes until `healthy_to` */
    SteadyTimes times;    /* STEADY_NONE until steady_close() */
    bool after_start;     /* an operation ended after the start */
    /* When the longest outage began and ended. */
    SimTime outage_from, outage_to;
} SteadyFigures;

typedef struct Steady Steady;

/* @scenario and @profile may be NULL. All must outlive the result. */
Steady *steady_new(const Scenario *scenario, Startup *startup,
                   Profile *profile);
/* Returns true if no operation of @client has succeeded so far. */
bool steady_invoke(Steady *steady, NodeId client, SimTime at);
/* An operation of @client ends at @at, or the run does. @starts is the result
 * of its steady_invoke(). */
void steady_end(Steady *steady, NodeId client, bool starts, SimTime began,
                SimTime at, SteadyEnd end);
/* Call it once, after steady_end() for all open operations. */
void steady_close(Steady *steady, SimTime at);
/* Returns the figures up to @now. A client last had an input at @step. */
SteadyFigures steady_figures(const Steady *steady, SimTime now, SimTime step);
/* Returns the latencies of the clients of group @index. Returns NULL if it
 * has none, or if it is the only group. Borrowed. */
const SteadyTimes *steady_group(const Steady *steady, unsigned index);
/* Returns the STEADY_QUANTILES limits of group @index, or of all clients if
 * that is STEADY_GROUPS_MAX. Returns NULL if there are none. Borrowed. */
const WaitLimit *steady_limits(const Steady *steady, unsigned index);
void steady_free(Steady *steady);

#endif
