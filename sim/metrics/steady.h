/* SPDX-License-Identifier: Apache-2.0 */
/* Measures what clients get after the start of the cluster (startup.h):
 * availability, throughput, outages and latencies.
 *
 * The end of an operation that began before the cluster was up is a step of the
 * start. It has no latency, and is no error. If no operation follows the start,
 * the figures other than latencies are those of the whole run. */
#ifndef SEEDBED_STEADY_H
#define SEEDBED_STEADY_H

#include "sim/metrics/outage.h"
#include "sim/metrics/profile.h"
#include "sim/metrics/startup.h"
#include "sim/scenario/scenario.h"

/* The value of a figure that the run did not measure. */
#define STEADY_NONE UINT64_MAX

/* The first client groups have latencies of their own. */
#define STEADY_GROUPS_MAX 16u

typedef enum SteadyEnd {
    STEADY_ANSWERED,
    STEADY_REFUSED,    /* it has no latency */
    STEADY_UNANSWERED, /* its time is a lower bound */
    STEADY_OPEN,       /* unanswered at the end of the run */
} SteadyEnd;

enum { STEADY_P50, STEADY_P99, STEADY_MAX, STEADY_QUANTILES };

typedef struct SteadyTimes {
    SimTime value[STEADY_QUANTILES];
    /* The value again if it is only a lower bound; else 0. */
    SimTime open[STEADY_QUANTILES];
} SteadyTimes;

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
void steady_invoke(Steady *steady, SimTime at);
/* An operation of @client ends at @at, or the run does. */
void steady_end(Steady *steady, NodeId client, SimTime began, SimTime at,
                SteadyEnd end);
/* Call it once, after steady_end() for all open operations. */
void steady_close(Steady *steady, SimTime at);
/* Returns the figures up to @now. A client last had an input at @step. */
SteadyFigures steady_figures(const Steady *steady, SimTime now, SimTime step);
/* Returns the latencies of the clients of group @index. Returns NULL if it
 * has none, or if it is the only group. Borrowed. */
const SteadyTimes *steady_group(const Steady *steady, unsigned index);
void steady_free(Steady *steady);

#endif
