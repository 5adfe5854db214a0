/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the services that are restarted, and the places. */
#include "sim/seedbed_test/tries/plan/try_order.h"

NodeId
try_order_host(const TryRequest *request, const TryFault *fault)
{
    return fault->method == TRY_METHOD__RESTART_APP ? request->caller
                                                    : request->service;
}

SimTime
try_order_time(const Try *try)
{
    return try->fault->after ? MIN(try->moment->after, try->moment->opens)
                             : try->moment->before;
}

/* A store calls nobody. A service that others call, and that has only HTTP on
 * both sides, may be a mock with all its data in memory. */
static bool
fits(const GArray *requests, const ScenarioGroup *group, TryMethod method)
{
    bool calls = false, serves = false, stores = group->state_command != NULL;

    for (unsigned i = 0; i < requests->len; i++) {
        const TryRequest *one = &g_array_index(requests, TryRequest, i);
        bool from = one->caller - group->first < group->count;
        bool to = one->service - group->first < group->count;

        calls |= from && !to;
        serves |= to;
        stores |= (from || to) && !one->is_http;
    }
    return group->command.text != NULL && !group->command.job &&
           (stores || !serves) && calls == (method == TRY_METHOD__RESTART_APP);
}

/* Counts the requests of the host that come both before and after the restart.
 * These can miss what it has forgotten. Commits count twice. */
static unsigned
worth_of(const GArray *requests, const Try *try)
{
    unsigned worth = 1;

    for (const TryRequest *one = (void *)requests->data;
         one < (TryRequest *)(void *)requests->data + requests->len; one++) {
        if (try_order_host(one, try->fault) ==
                try_order_host(try->request, try->fault) &&
            one->role != READER_PREPARES && one->last > try_order_time(try) &&
            (one->moments[0].at ?: one->moments[1].at) < try_order_time(try)) {
            worth += 1u + (one->role == READER_COMMITS);
        }
    }
    return worth;
}

/* The best place comes early. The others are after commits. Each dependency is
 * refused once, before its first use. */
static void
place_group(GArray *tries, const GArray *requests, const TryFault *fault,
            const ScenarioGroup *group)
{
    unsigned first = tries->len, most = 0;
    SimTime taken = 0;
    Try best = {0};
    g_autoptr(GHashTable) refused = g_hash_table_new(NULL, NULL);

    for (unsigned i = 0; i < requests->len; i++) {
        const TryRequest *one = &g_array_index(requests, TryRequest, i);
        TryRound round = one->times > 1 ? TRY_RARE : TRY_RAREST;
        Try try = {one, fault, &one->moments[one->moments[0].at == 0], round,
                   .postponed = round};
        unsigned worth;

        if (try_order_host(one, fault) - group->first >= group->count ||
            (fault->refuses ? one->start.at == 0
                            : one->role == READER_PREPARES) ||
            one->is_setup || try_order_time(&try) >= one->end ||
            try_order_time(&try) == taken) {
            continue;
        }
        if (fault->refuses) {
            try.moment = &one->start;
            try.round = try.postponed = TRY_SECOND;
            g_array_append_vals(
                tries, &try,
                g_hash_table_add(refused, GUINT_TO_POINTER(one->service)) != 0);
            continue;
        }
        worth = fault->after ? worth_of(requests, &try) : 1;
        if (worth > most) {
            best = try;
            most = worth;
        }
        if (fault->after && one->role == READER_COMMITS && !one->own) {
            g_array_append_val(tries, try);
            taken = try_order_time(&try);
        }
    }
    for (unsigned i = tries->len; most > 0 && i-- > first;) {
        if (try_order_time(&g_array_index(tries, Try, i)) ==
            try_order_time(&best)) {
            best = g_array_index(tries, Try, i);
            g_array_remove_index(tries, i);
        }
    }
    best.round = best.postponed =
        fault->after || fault->method == TRY_METHOD__RESTART_STORE ? TRY_SECOND
                                                                   : TRY_RAREST;
    g_array_append_vals(tries, &best, most > 0);
}

void
try_order_restarts(GArray *tries, const GArray *requests, const TryFault *fault,
                   const Scenario *scenario)
{
    g_assert(fault->kind == FAULT_STOP);
    for (unsigned i = 0; i < scenario->group_count; i++) {
        if (fits(requests, &scenario->groups[i], fault->method)) {
            place_group(tries, requests, fault, &scenario->groups[i]);
        }
    }
}
