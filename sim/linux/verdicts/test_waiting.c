/* SPDX-License-Identifier: Apache-2.0 */
/* A test that polls does nothing new in between. So a series of equal requests
 * begins again after another write, and after a request that is new. */
#include "sim/linux/verdicts/test_waiting.h"

#define SLEEP_MIN (100 * SIM_MS)
/* A series is a wait if it has three requests and lasts SLEEP_MIN. A fault may
 * leave time for only two, if it delays one of them for so long. */
#define DELAY_MIN (500 * SIM_MS)

typedef struct Series {
    const Exchange *first, *last;
    unsigned last_index;
    unsigned count;
    unsigned changes; /* of the answer */
    bool changed;     /* by the last answer */
    bool delayed;
} Series;

static bool
is_success(const Exchange *request)
{
    return request->end == EXCHANGE_ANSWERED && !exchange_log_failed(request) &&
           (request->target[0] != '\0' ||
            (request->status == READER_UNKNOWN && request->hash != 0));
}

/* The answers to a read may differ each time, if they have a time stamp. */
static bool
is_in_vain(const Series *series, SimTime ended)
{
    SimTime length = series->last->ended - series->first->began;

    return series->count >= (series->delayed ? 2 : 3) && length >= SLEEP_MIN &&
           (!series->changed || (!series->last->writes && series->count >= 3 &&
                                 series->changes == series->count - 1)) &&
           ended <= series->last->ended + length;
}

GPtrArray *
test_waiting_polls(const GPtrArray *requests, SimTime ended)
{
    g_autoptr(GHashTable) latest = g_hash_table_new(NULL, NULL);
    g_autoptr(GPtrArray) all = g_ptr_array_new_with_free_func(g_free);
    GPtrArray *found = g_ptr_array_new();
    unsigned news = 0;    /* the index of the last write or new request */
    unsigned trouble = 0; /* that of the last one that failed or was slow */

    for (unsigned i = 0; i < requests->len; i++) {
        const Exchange *request = requests->pdata[i];
        void *key = GSIZE_TO_POINTER(request->hash);
        Series *series = g_hash_table_lookup(latest, key);
        bool is_new = series == NULL;

        if (exchange_log_failed(request) ||
            request->ended - request->began >= DELAY_MIN) {
            trouble = i;
        }
        if (!is_success(request)) {
            continue;
        }
        if (is_new || series->last_index < news) {
            series = g_new(Series, 1);
            *series =
                (Series){.first = request, .last = request, .last_index = i};
            g_ptr_array_add(all, series);
            g_hash_table_insert(latest, key, series);
        }
        series->changed = request->answer_hash != series->last->answer_hash;
        series->changes += series->changed;
        series->delayed |= trouble > 0 && trouble >= series->last_index;
        series->count++;
        series->last = request;
        series->last_index = i;
        news = is_new || request->writes ? i : news;
    }
    for (unsigned i = 0; i < all->len; i++) {
        const Series *series = all->pdata[i];

        if (is_in_vain(series, ended)) {
            g_ptr_array_add(found, (void *)series->last);
        }
    }
    return found;
}

const Exchange *
test_waiting_promised(const GPtrArray *requests)
{
    const Exchange *found = NULL;
    unsigned reads = 0;

    for (unsigned i = 0; i < requests->len; i++) {
        const Exchange *request = requests->pdata[i];

        if (request->status == READER_LATER) {
            found = request;
            reads = 0;
        } else if (found != NULL && is_success(request) && !request->writes) {
            found = reads++ == 0 ? request : NULL;
        }
    }
    return found;
}

const Exchange *
test_waiting_slept(const GPtrArray *requests)
{
    const Exchange *found = NULL, *previous = NULL;

    for (unsigned i = 0; i < requests->len; i++) {
        const Exchange *request = requests->pdata[i];

        if (is_success(request) && !request->writes) {
            bool slept = previous != NULL && previous->writes &&
                         request->stored == NULL &&
                         request->began >= previous->ended + SLEEP_MIN;

            found =
                slept || (found != NULL && !previous->writes) ? request : NULL;
        }
        previous = is_success(request) ? request : previous;
    }
    return found;
}
