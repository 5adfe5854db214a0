/* SPDX-License-Identifier: Apache-2.0 */
/* Measures what clients get once the cluster has started: availability,
 * throughput and response times.
 *
 * The start lasts until the first leader, the first success or the first fault.
 * It is left out, unless it takes more than half of the run or no response time
 * would remain. An operation that began in the start has no response time,
 * unless a fault began before its end, or it never ended. */
#ifndef SEEDBED_STEADY_H
#define SEEDBED_STEADY_H

#include "sim/metrics/outage.h"
#include "sim/scenario/scenario.h"

/* The value of a figure that the run did not measure. */
#define STEADY_NONE UINT64_MAX

/* The first client groups have response times of their own. */
#define STEADY_GROUPS_MAX 16u

typedef enum SteadyEnd {
    STEADY_ANSWERED,
    STEADY_REFUSED,    /* it has no response time */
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
    SimTime startup; /* the time that is left out */
    uint64_t availability_ppb, throughput_milli;
    uint64_t error_ppb; /* 0 if no operation has ended */
    SteadyTimes times;  /* STEADY_NONE until steady_close() */
} SteadyFigures;

typedef struct Steady Steady;

/* @scenario may be NULL. Otherwise it must outlive the result. */
Steady *steady_new(const Scenario *scenario);
void steady_elected(Steady *steady, SimTime at);
void steady_fault(Steady *steady, SimTime at);
void steady_invoke(Steady *steady, SimTime at);
/* An operation of @client ends at @at, or the run does. */
void steady_end(Steady *steady, NodeId client, SimTime began, SimTime at,
                SteadyEnd end);
/* Call it once, after steady_end() for all open operations. */
void steady_close(Steady *steady, SimTime at);
/* Returns the figures of the run up to @now. */
SteadyFigures steady_figures(const Steady *steady, SimTime now);
/* Returns the response times of the clients of group @index. Returns NULL if it
 * has none, or if it is the only group. Borrowed. */
const SteadyTimes *steady_group(const Steady *steady, unsigned index);
void steady_free(Steady *steady);

#endif
