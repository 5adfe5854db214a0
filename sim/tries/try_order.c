/* SPDX-License-Identifier: Apache-2.0 */
/* Gives each try a round. Within a round, tries follow the tests. */
#include "sim/tries/try_order.h"

#define SHARED 3u

enum { CLOSED, LOST_REQUEST, OUTAGE, REFUSED, DEAD, SILENCE, LOST_ANSWER };

static const TryFault faults[] = {
    [CLOSED] = {"closed", FAULT_REQUEST_CLOSE, true, 0, "loses the answer to"},
    [LOST_REQUEST] = {"lost-request", FAULT_REQUEST_RESET, false, 0,
                      "loses its connection before"},
    [OUTAGE] = {"outage", FAULT_REQUEST_OUTAGE, false, 10 * SIM_S,
                "meets an outage at"},
    [REFUSED] = {"503", FAULT_REQUEST_503, false, 0, "gets a 503 for"},
    [DEAD] = {"dead-caller", FAULT_KILL, true, 100 * SIM_MS,
              "is killed and restarted after"},
    [SILENCE] = {"silence", FAULT_REQUEST_SILENCE, true, 35 * SIM_S,
                 "waits in vain for the answer to"},
    [LOST_ANSWER] = {"lost-answer", FAULT_REQUEST_RESET, true, 0,
                     "gets a reset in place of the answer to"},
};

/* Returns the round in which @request gets the fault @index, or -1. Commits
 * come first, because only they can be lost or doubled. Each statement has had
 * a turn before any gets the rarer faults. */
static int
round_of(const TryRequest *request, unsigned index, const Scenario *scenario)
{
    const ScenarioGroup *group = scenario_node_group(scenario, request->caller);
    bool commits = request->role == READER_COMMITS;
    bool prepares = request->role == READER_PREPARES;
    bool receives = request->moments[0].at == 0;
    int first = prepares ? 3 : !commits + 2 * (request->forerunners > 0);
    int second = TRY_ORDER_FIRST_ROUNDS + 2 * (request->forerunners > 0);

    switch (index) {
    case CLOSED:
        return commits || receives ? first : -1;
    case LOST_REQUEST:
        return first;
    case OUTAGE:
        return prepares ? -1 : second;
    case REFUSED:
        return request->is_http ? second : -1;
    case DEAD:
        return (commits || receives) && group != NULL && !group->never_kill
                   ? second + 1
                   : -1;
    default:
        return commits ? second + 1 : -1;
    }
}

static int
by_round(gconstpointer one, gconstpointer other)
{
    const Try *a = one, *b = other;

    return (int)a->round - (int)b->round
               ?: (a->moment->before > b->moment->before) -
                      (a->moment->before < b->moment->before);
}

GArray *
try_order_list(const GArray *requests, const Scenario *scenario)
{
    GArray *tries = g_array_new(FALSE, FALSE, sizeof(Try));

    for (unsigned i = 0; i < requests->len; i++) {
        const TryRequest *request = &g_array_index(requests, TryRequest, i);

        for (unsigned k = 0; k < G_N_ELEMENTS(faults); k++) {
            int round = round_of(request, k, scenario);
            Try try = {request, &faults[k], &request->moments[faults[k].after],
                       (unsigned)round};

            if (round >= 0 && try.moment->at != 0) {
                /* A statement that many routes share can wait. */
                try.round += request->forerunners >= SHARED
                                 ? 2 * TRY_ORDER_FIRST_ROUNDS
                                 : 0;
                g_array_append_val(tries, try);
            }
        }
    }
    g_array_sort(tries, by_round); /* it is stable */
    return tries;
}
