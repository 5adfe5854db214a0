/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the tests from the application, if they share a host. */
#ifndef SEEDBED_EXCHANGE_ORIGIN_H
#define SEEDBED_EXCHANGE_ORIGIN_H

#include "sim/linux/containers/exchange_log.h"

typedef struct ExchangeWork {
    Exchange *request;    /* or NULL */
    const Exchange *last; /* the latest that was sent for it, or NULL */
    LinkId transaction;   /* the connection of its open one, or 0 */
} ExchangeWork;

/* The state of one client. All zero is the first one. */
typedef struct ExchangeOrigin {
    GQueue open; /* of Exchange: tapped, and their answer has not begun */
    ExchangeWork latest; /* the last request of the tests that was open */
    ExchangeWork twin;   /* the copy of that request, from TAP_TWIN */
} ExchangeOrigin;

/* Sets `of_tests` and `parent` of @one, a new exchange of that client. */
void exchange_origin_place(ExchangeOrigin *origin, Exchange *one);
/* Sets `overlapped` of the requests that the complete request @one disturbs.
 * Between twins, it chooses the `parent` of @one. */
void exchange_origin_compare(ExchangeOrigin *origin, Exchange *one);
/* Follows the transactions of the connection of @one. *@pending is its last
 * uncommitted write, or NULL. Returns true if it sets an `uncommitted`. */
bool exchange_origin_follow(const Exchange **pending, const Exchange *one);
/* The answer to the tapped request @one begins at @now, or will never come. */
void exchange_origin_close(ExchangeOrigin *origin, Exchange *one, SimTime now);

#endif
