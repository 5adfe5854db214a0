/* SPDX-License-Identifier: Apache-2.0 */
/* While a process serves a request, all that it sends is the application's. So
 * only the outermost request is one of the tests. */
#include "sim/engine/exchange_origin.h"

#include <string.h>

/* Returns the open request for which the process of @one works, or NULL. A
 * server may pass a request on in a protocol that is not tapped. */
static const Exchange *
served_by(const ExchangeOrigin *origin, const Exchange *one)
{
    const Exchange *passed = NULL;

    for (const GList *at = origin->open.tail; at != NULL; at = at->prev) {
        const Exchange *open = at->data;

        if (open->server == one->from.process) {
            return open;
        }
        if (passed == NULL && one->from.tap == 0 && open->server != 0 &&
            open->server != open->from.process &&
            open->from.process != one->from.process) {
            passed = open;
        }
    }
    return passed;
}

void
exchange_origin_place(ExchangeOrigin *origin, Exchange *one)
{
    bool of_server = (one->from.flags & TAP_OF_SERVER) != 0;
    const Exchange *parent =
        one->from.process != 0 ? served_by(origin, one) : NULL;

    /* A test that is held sends nothing. */
    if (parent == NULL && !of_server && one->from.tap == 0 &&
        (one->from.flags & TAP_HOLDS) != 0) {
        parent = origin->latest;
    }
    one->of_tests = parent == NULL && !of_server;
    if (parent != NULL ||
        (!of_server && one->parent != NULL && one->parent->from.tap != 0)) {
        one->parent = parent;
    }
    if (one->from.tap == 0) {
        return;
    }
    one->resent = one->from.process == 0;
    if (one->from.thread != 0) {
        g_assert(!one->resent || origin->latest != NULL);
        one->server = one->from.process ?: origin->latest->from.process;
    }
    one->answering = SIM_NEVER;
    g_queue_push_tail(&origin->open, one);
    origin->latest = one->of_tests && !one->resent ? one : origin->latest;
}

/* A second test in one process looks like a nested request. But a mock server
 * uses no service, and a gateway or a second hook is of another kind. */
static bool
is_nested(const Exchange *inner, const Exchange *outer)
{
    uint64_t thread = inner->from.thread, other = outer->from.thread;
    const Exchange *above = inner;

    while (above != NULL && above != outer) {
        above = above->parent;
    }
    return above != NULL &&
           (inner == outer || inner->server != outer->server ||
            inner->protocol != outer->protocol ||
            (thread == other ? thread != 0 : thread == 0 || other == 0));
}

void
exchange_origin_compare(const ExchangeOrigin *origin, const Exchange *one)
{
    for (const GList *at = origin->open.head;
         at != NULL && one->from.tap == 0 && one->role != READER_PREPARES;
         at = at->next) {
        Exchange *open = at->data;

        if (!open->of_tests ||
            (one->parent != NULL && is_nested(one->parent, open))) {
            continue;
        }
        if (one->parent != NULL && open->server == one->from.process) {
            open->overlapped = ((Exchange *)one->parent)->overlapped = true;
        } else if (one->role <= READER_WRITES && open->server != 0) {
            open->overlapped |= one->of_tests || one->parent != NULL;
        }
    }
}

/* Returns the tapped request of the tests that @one serves, or NULL. */
static Exchange *
root_of(const Exchange *one)
{
    while (one != NULL && !one->of_tests) {
        one = one->parent;
    }
    return one != NULL && one->from.tap != 0 ? (Exchange *)one : NULL;
}

bool
exchange_origin_follow(const Exchange **pending, const Exchange *one)
{
    Exchange *roots[] = {root_of(*pending), root_of(one)};
    bool commits = one->role == READER_COMMITS ||
                   strcasestr(one->name, "COMMIT") == one->name;
    /* An application may commit after its answer. */
    bool shared = *pending != NULL && roots[0] != roots[1] &&
                  (!commits || roots[1] != NULL) &&
                  (one->from.flags & TAP_OF_SERVER) == 0;

    for (size_t i = 0; shared && i < G_N_ELEMENTS(roots); i++) {
        if (roots[i] != NULL) {
            roots[i]->uncommitted = true;
        }
    }
    if (one->role == READER_WRITES && (one->protocol == reader_postgres.name ||
                                       one->protocol == reader_mysql.name)) {
        *pending = one;
    } else if (commits || (strcasestr(one->name, "ROLLBACK") == one->name &&
                           strcasestr(one->name, " TO ") == NULL)) {
        *pending = NULL;
    }
    return shared;
}

void
exchange_origin_close(ExchangeOrigin *origin, Exchange *one, SimTime now)
{
    g_assert(one->from.tap != 0);
    if (!g_queue_remove(&origin->open, one)) {
        return;
    }
    one->answering = now;
    for (const GList *at = origin->open.head; at != NULL; at = at->next) {
        const Exchange *open = at->data;

        one->overlapped |= open->parent == one && open->from.thread != 0 &&
                           one->from.thread != 0;
    }
}
