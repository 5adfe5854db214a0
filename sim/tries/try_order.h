/* SPDX-License-Identifier: Apache-2.0 */
/* The faults that each request gets, and their order. */
#ifndef SEEDBED_TRY_ORDER_H
#define SEEDBED_TRY_ORDER_H

#include "sim/tries/try_requests.h"

/* After so many rounds, each statement has had its likeliest faults. */
#define TRY_ORDER_FIRST_ROUNDS 4

typedef struct TryFault {
    const char *name;
    FaultKind kind;
    bool after; /* the service has acted */
    SimTime duration;
    const char *words; /* between the caller and the request */
} TryFault;

typedef struct Try {
    const TryRequest *request;
    const TryFault *fault;
    const TryMoment *moment;
    unsigned round;
} Try;

/* Returns an array of Try, the most promising first. The caller owns it. It
 * points into @requests. */
GArray *try_order_list(const GArray *requests, const Scenario *scenario);

#endif
