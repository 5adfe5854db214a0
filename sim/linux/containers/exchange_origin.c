/* SPDX-License-Identifier: Apache-2.0 */
/* While a process serves a request, all that it sends is the application's. So
 * only the outermost request is one of the tests. */
#include "sim/linux/containers/exchange_origin.h"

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
        parent = origin->latest.request;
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
    g_assert(!one->resent || origin->latest.request != NULL);
    if (one->resent && (one->from.flags & TAP_TWINS) != 0) {
        origin->twin = (ExchangeWork){.request = one};
    } else if (one->from.thread != 0) {
        one->server = one->from.process ?: origin->latest.request->from.process;
    }
    one->answering = SIM_NEVER;
    g_queue_push_tail(&origin->open, one);
    if (one->of_tests && !one->resent) {
        origin->latest = (ExchangeWork){.request = one};
        origin->twin = (ExchangeWork){0};
    }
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

/* Returns the tapped request of the tests that @one serves, or NULL. */
static Exchange *
root_of(const Exchange *one)
{
    while (one != NULL && !one->of_tests) {
        one = one->parent;
    }
    return one != NULL && one->from.tap != 0 ? (Exchange *)one : NULL;
}

static bool
is_pending(const Exchange *one)
{
    return one->role == READER_WRITES &&
           (one->protocol == reader_postgres.name ||
            one->protocol == reader_mysql.name);
}

static bool
has_verb(const Exchange *one, const char *verb)
{
    return g_ascii_strncasecmp(one->name, verb, strlen(verb)) == 0;
}

static bool
commits(const Exchange *one)
{
    return one->role == READER_COMMITS || has_verb(one, "COMMIT");
}

static bool
ends_transaction(const Exchange *one)
{
    return commits(one) ||
           (has_verb(one, "ROLLBACK") && strcasestr(one->name, " TO ") == NULL);
}

/* Scores how likely the twin @work has sent @one. @thread is that twin's flag.
 * A request seldom sends while it waits, or the same statement twice. */
static int
claim_of(const ExchangeWork *work, uint64_t thread, const Exchange *one)
{
    const Exchange *last = work->last, *request = work->request;

    return 128 * ((one->from.flags & thread) != 0) +
           64 * (request->answering == SIM_NEVER && request->server != 0) +
           32 * (request->server == one->from.process) +
           16 * (work->transaction == one->link) +
           8 * (last == NULL || last->end != EXCHANGE_WAITS) +
           4 * (last == NULL || last->name != one->name) +
           2 * (last != NULL && last->link == one->link) + (last == NULL);
}

static bool
is_twin(const ExchangeOrigin *origin, const Exchange *one)
{
    return one != NULL &&
           (one == origin->latest.request || one == origin->twin.request);
}

/* If tests give the application one connection, twins share their transactions.
 * Those of a server would not, so they prove nothing. */
static void
assign(ExchangeOrigin *origin, Exchange *one)
{
    ExchangeWork *first = &origin->latest, *copy = &origin->twin;
    ExchangeWork *own =
        copy->request != NULL && claim_of(copy, TAP_OF_COPY, one) >
                                     claim_of(first, TAP_OF_FIRST, one)
            ? copy
            : first;
    const ExchangeWork *other = own == first ? copy : first;
    bool begins = has_verb(one, "BEGIN") || has_verb(one, "START");

    if (copy->request != NULL &&
        copy->request->began < first->request->answering) {
        first->request->overlapped |= other->transaction == one->link ||
                                      (begins && own->transaction == one->link);
    }
    one->parent = own->request;
    own->last = one;
    if (ends_transaction(one) && own->transaction == one->link) {
        own->transaction = 0;
    } else if (begins || is_pending(one)) {
        own->transaction = one->link;
    }
}

void
exchange_origin_compare(ExchangeOrigin *origin, Exchange *one)
{
    if (is_twin(origin, one->parent)) {
        assign(origin, one);
    }
    for (const GList *at = origin->open.head;
         at != NULL && one->from.tap == 0 && one->role != READER_PREPARES;
         at = at->next) {
        Exchange *open = at->data;

        if (!open->of_tests ||
            (origin->twin.request != NULL && is_twin(origin, open) &&
             is_twin(origin, root_of(one))) ||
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

bool
exchange_origin_follow(const Exchange **pending, const Exchange *one)
{
    Exchange *roots[] = {root_of(*pending), root_of(one)};
    /* An application may commit after its answer. */
    bool shared = *pending != NULL && roots[0] != roots[1] &&
                  (!commits(one) || roots[1] != NULL) &&
                  (one->from.flags & TAP_OF_SERVER) == 0;

    for (size_t i = 0; shared && i < G_N_ELEMENTS(roots); i++) {
        if (roots[i] != NULL) {
            roots[i]->uncommitted = true;
        }
    }
    if (is_pending(one)) {
        *pending = one;
    } else if (ends_transaction(one)) {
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
