/* SPDX-License-Identifier: Apache-2.0 */
/* The cases of the metrics of every run come before those of companions. */
#include "sim/metrics/lower_bounds.h"

#include <string.h>

#include "sim/companion/companion.h"

#define WAITING "clients still wait at the end of the run"
#define UNLED   "no node leads at the end of the run"

static const CompanionUnfinished waits[] = {
    {"failover_max_ns", "failover_open_ns", UNLED},
    {"takeover_max_ns", "takeover_open_ns", UNLED},
    {"failover_time_max_ns", "failover_time_open_ns", WAITING},
    {"failover_time_mean_ns", "failover_time_open_ns", WAITING},
    {"outage_max_ns", "outage_open_ns", WAITING},
    {"recovery_ns", "recovery_open_ns", WAITING},
    {"unrecovered", "recovery_open_ns", WAITING},
    {0}};

/* Counts @number down for each row of @rows that is about @name. */
static bool
find(const CompanionUnfinished *rows, const char *name, unsigned *number,
     LowerBound *bound)
{
    for (; rows != NULL && rows->prefix != NULL; rows++) {
        if (g_str_has_prefix(name, rows->prefix) && (*number)-- == 0) {
            g_strlcpy(bound->count, rows->count, sizeof(bound->count));
            bound->reason = rows->reason;
            return true;
        }
    }
    return false;
}

const char *
lower_bounds_idle(const char *name)
{
    static const char *const parts[][2] = {
        {"failover_time_max_ns", "failover_time_max_idle_ns"},
        {"failover_time_mean_ns", "failover_time_mean_idle_ns"},
        {"recovery_ns", "recovery_idle_ns"}};

    for (unsigned i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (strcmp(name, parts[i][0]) == 0) {
            return parts[i][1];
        }
    }
    return NULL;
}

bool
lower_bounds_get(const char *name, unsigned number, LowerBound *bound)
{
    const Companion *companion;

    bool of_messages = g_regex_match_simple(
        "^steady_(confirm|end_to_end)_p[0-9]+_(clients|topic)_.+_ns$", name,
        G_REGEX_RAW, 0);

    if (of_messages || metrics_is_response_time(name)) {
        g_snprintf(bound->count, sizeof(bound->count), "%.*s_open_ns",
                   (int)(strlen(name) - strlen("_ns")), name);
        bound->reason = of_messages ? "too many waits of messages did not end"
                                    : "too many operations got no answer";
        return number == 0;
    }
    if (find(waits, name, &number, bound)) {
        return true;
    }
    for (unsigned i = 0; (companion = companion_at(i)) != NULL; i++) {
        if (find(companion->unfinished, name, &number, bound)) {
            return true;
        }
    }
    return false;
}
