/* SPDX-License-Identifier: Apache-2.0 */
/* Only a leader under which an operation succeeded can be lost. So the first
 * election is no failover, and several elections in a row are one. */
#include "sim/metrics/failover_time.h"

#include <glib.h>

#include "sim/metrics/outage.h"

static bool is_idle(const FailoverTime *time, SimTime at);
static SimTime pause_since(const FailoverTime *time, SimTime since, SimTime at);
static SimTime idle_under_successor(const FailoverTime *time, SimTime at);
static void lose(FailoverTime *time, SimTime at, SimTime takeover_from);
static void lose_running(FailoverTime *time, SimTime at);
static SimTime cut_off_at(const FailoverTime *time);
static void take_over(FailoverTime *time, SimTime at);
static SimTime finish(FailoverTime *time, SimTime at);

void
failover_time_fault(FailoverTime *time, SimTime at)
{
    time->faults[time->fault_count++ % FAILOVER_TIME_FAULTS] = at;
    if (pause_since(time, 0, at) > OUTAGE_PAUSE) {
        time->idle_fault = at;
    }
}

void
failover_time_invoke(FailoverTime *time, SimTime at)
{
    time->idle += idle_under_successor(time, at);
    if (is_idle(time, at)) {
        time->waiting_since = at;
    }
    time->operations++;
}

void
failover_time_end(FailoverTime *time, SimTime at, bool served)
{
    g_assert(time->operations > 0);
    time->operations--;
    time->quiet_since = at;
    time->failed = !served;
}

static bool
is_idle(const FailoverTime *time, SimTime at)
{
    return time->operations == 0 &&
           (!time->failed || at > time->quiet_since + OUTAGE_PAUSE);
}

/* Returns how long clients have been idle from @since to @at, or 0 if they are
 * not idle at @at. */
static SimTime
pause_since(const FailoverTime *time, SimTime since, SimTime at)
{
    SimTime from = MAX(since, time->quiet_since);

    return is_idle(time, at) && at > from ? at - from : 0;
}

/* Returns how long the successor of a lost leader has waited for a client. */
static SimTime
idle_under_successor(const FailoverTime *time, SimTime at)
{
    return time->lost != 0 && time->replaced && !time->vacant
               ? pause_since(time, MAX(time->elected_at, time->idle_to), at)
               : 0;
}

void
failover_time_elected(FailoverTime *time, SimTime at, NodeId node)
{
    lose_running(time, at);
    time->vacant = false;
    time->leader = node;
    time->peers = time->cut = (NodeSet){0};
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
    time->waiting_since = at;
}

void
failover_time_close(FailoverTime *time, SimTime at, SimTime end)
{
    if (time->lost == 0) {
        return;
    }
    if (!time->vacant) {
        take_over(time, time->elected_at);
    } else if (end > time->takeover_from) {
        time->takeover_open = end - time->takeover_from;
        take_over(time, end);
    }
    if (at > time->lost_at) {
        time->open = finish(time, at);
    }
}

static void
lose(FailoverTime *time, SimTime at, SimTime takeover_from)
{
    if (time->served && time->leader != 0) {
        time->lost = time->leader;
        time->lost_at = at;
        time->takeover_from = takeover_from;
        time->replaced = false;
        time->idle = pause_since(time, at, takeover_from);
        time->unasked = 0;
    } else if (idle_under_successor(time, takeover_from) > OUTAGE_PAUSE) {
        time->idle += idle_under_successor(time, takeover_from);
        time->idle_to = takeover_from;
        if (time->quiet_since <= time->elected_at) {
            time->unasked =
                MAX(time->unasked, time->elected_at - MIN(time->takeover_from,
                                                          time->elected_at));
            time->takeover_from = takeover_from;
        }
    }
    time->served = false;
}

/* The leader gives up or is replaced at @at. */
static void
lose_running(FailoverTime *time, SimTime at)
{
    SimTime cut_off = cut_off_at(time);

    /* While clients are idle, no success shows that the leader has survived a
     * fault. Then the takeover begins with the last one. */
    lose(time,
         cut_off != SIM_NEVER ? cut_off
         : is_idle(time, at)  ? at
                              : time->waiting_since,
         MIN(MAX(cut_off, time->idle_fault), at));
}

/* Returns when the leader last reached a majority, or SIM_NEVER if no partition
 * keeps it from that. */
static SimTime
connected_at(const FailoverTime *time)
{
    SimTime at = SIM_NEVER;

    for (NodeId id = 0; (id = node_set_next(&time->cut, id)) != 0;) {
        unsigned gone = 0;

        for (NodeId to = 0; (to = node_set_next(&time->cut, to)) != 0;) {
            gone += time->passed_at[to] <= time->passed_at[id];
        }
        if (2 * gone > node_set_count(&time->peers)) {
            at = MIN(at, time->passed_at[id]);
        }
    }
    return at;
}

/* Returns SIM_NEVER if no fault has begun since the leader worked. */
static SimTime
cut_off_at(const FailoverTime *time)
{
    uint64_t kept = MIN(time->fault_count, FAILOVER_TIME_FAULTS);
    SimTime connected = connected_at(time);
    SimTime worked = MAX(MIN(time->served_began, connected), time->elected_at);

    for (uint64_t i = time->fault_count - kept; i < time->fault_count; i++) {
        if (time->faults[i % FAILOVER_TIME_FAULTS] >= worked) {
            return time->faults[i % FAILOVER_TIME_FAULTS];
        }
    }
    return SIM_NEVER;
}

/* A takeover counts as at least 1 ns, because 0 means that there was none.
 * If an idle successor stopped and resumed, @at is before takeover_from. */
static void
take_over(FailoverTime *time, SimTime at)
{
    at = MAX(at, time->takeover_from);
    time->takeover = MAX(time->takeover, MAX(at - time->takeover_from, 1));
    time->takeover = MAX(time->takeover, time->unasked);
}

/* Returns the time of the failover, which is at least 1 ns. */
static SimTime
finish(FailoverTime *time, SimTime at)
{
    SimTime length = MAX(at - MIN(time->lost_at + time->idle, at), 1);

    time->count++;
    time->total += length;
    time->longest = MAX(time->longest, length);
    time->lost = 0;
    return length;
}
