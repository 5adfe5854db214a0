/* SPDX-License-Identifier: Apache-2.0 */
/* Only a leader under which an operation succeeded can be lost. So the first
 * election is no failover, and several elections in a row are one. */
#include "sim/metrics/failover_time.h"

#include <glib.h>

static void lose(FailoverTime *time, SimTime at, SimTime takeover_from);
static void lose_running(FailoverTime *time, SimTime at);
static SimTime cut_off_at(const FailoverTime *time);
static void take_over(FailoverTime *time, SimTime at);
static void finish(FailoverTime *time, SimTime at);

void
failover_time_fault(FailoverTime *time, SimTime at)
{
    time->faults[time->fault_count++ % FAILOVER_TIME_FAULTS] = at;
}

void
failover_time_elected(FailoverTime *time, SimTime at, NodeId node)
{
    lose_running(time, at);
    time->vacant = false;
    time->leader = node;
    time->elected_at = at;
    time->replaced = true;
}

void
failover_time_gives_up(FailoverTime *time, SimTime at, NodeId node)
{
    if (node == time->leader) {
        lose_running(time, at);
        time->vacant = true;
    }
}

void
failover_time_stops(FailoverTime *time, SimTime at, NodeId node)
{
    if (node == time->leader) {
        lose(time, at, at);
        time->vacant = true;
    }
}

void
failover_time_resumes(FailoverTime *time, NodeId node)
{
    time->vacant = time->vacant && node != time->leader;
    if (node == time->lost && !time->replaced) {
        time->lost = 0;
        time->served = true;
    }
}

void
failover_time_success(FailoverTime *time, SimTime began, SimTime at,
                      NodeId from)
{
    if (time->lost != 0) {
        /* An answer of the lost leader may have been on its way. */
        bool late = from == time->lost && from != time->leader &&
                    began < time->elected_at;

        if (!time->replaced || late) {
            return;
        }
        take_over(time, time->elected_at);
        finish(time, at);
    }
    time->served = true;
    time->served_began = MAX(time->served_began, began);
    time->served_at = at;
}

void
failover_time_close(FailoverTime *time, SimTime at)
{
    if (time->lost == 0 || at <= time->lost_at) {
        return;
    }
    if (!time->vacant) {
        take_over(time, time->elected_at);
    } else if (at > time->takeover_from) {
        time->takeover_open = at - time->takeover_from;
        take_over(time, at);
    }
    time->open = at - time->lost_at;
    finish(time, at);
}

static void
lose(FailoverTime *time, SimTime at, SimTime takeover_from)
{
    if (time->served && time->leader != 0) {
        time->lost = time->leader;
        time->lost_at = at;
        time->takeover_from = takeover_from;
        time->replaced = false;
    }
    time->served = false;
}

/* The leader gives up or is replaced at @at. */
static void
lose_running(FailoverTime *time, SimTime at)
{
    SimTime cut_off = cut_off_at(time);

    lose(time, cut_off != SIM_NEVER ? cut_off : time->served_at,
         MIN(cut_off, at));
}

/* Returns SIM_NEVER if no fault has begun since the leader worked. */
static SimTime
cut_off_at(const FailoverTime *time)
{
    uint64_t kept = MIN(time->fault_count, FAILOVER_TIME_FAULTS);
    SimTime worked = MAX(time->served_began, time->elected_at);

    for (uint64_t i = time->fault_count - kept; i < time->fault_count; i++) {
        if (time->faults[i % FAILOVER_TIME_FAULTS] >= worked) {
            return time->faults[i % FAILOVER_TIME_FAULTS];
        }
    }
    return SIM_NEVER;
}

/* A takeover counts as at least 1 ns, because 0 means that there was none. */
static void
take_over(FailoverTime *time, SimTime at)
{
    g_assert(at >= time->takeover_from);
    time->takeover = MAX(time->takeover, MAX(at - time->takeover_from, 1));
}

static void
finish(FailoverTime *time, SimTime at)
{
    time->count++;
    time->total += at - time->lost_at;
    time->longest = MAX(time->longest, at - time->lost_at);
    time->lost = 0;
}
