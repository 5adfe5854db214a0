/* SPDX-License-Identifier: Apache-2.0 */
/* A request may wait some base times, and a margin that keeps links and disks
 * busy. The window holds what the leader commits in that time. */
#include "nodes/service/service_window.h"

/* The margins, as parts of the longest election timeout. By default, a client
 * leaves a silent node after most of that timeout. */
#define MARGIN_PARTS        3u
#define URGENT_MARGIN_PARTS 20u
/* Until commits show a queue, a leader takes so many bytes, or else the work of
 * so many election timeouts. */
#define BURST_BYTES    (1024u * 1024)
#define BURST_TIMEOUTS 4u
/* In allowed waits: the pause that ends a series of refusals, and how long a
 * base time is trusted during one. */
#define LIMIT_WAITS 4u
#define BASE_WAITS  16u
/* If the rate drops by this factor, the base time has grown. A queue does not
 * lower the rate. */
#define DROP 6u
/* A commit may take two base times, because it may just miss a sync. A snapshot
 * and a full inflight_max can each double that, which must not begin a series
 * of refusals. */
#define BASES       2u
#define ONSET_BASES 8u

static SimTime
margin_of(const ServiceWindow *window, const Raft *raft)
{
    return raft->settings.election_timeout.high /
           (raft->now < window->hurries_until ? URGENT_MARGIN_PARTS
                                              : MARGIN_PARTS);
}

/* Returns the allowed wait. Urgent requests are not refused, so they keep the
 * disk busy while clients get less. */
static SimTime
wait_of(const ServiceWindow *window, const Raft *raft)
{
    unsigned bases = raft->now >= window->limits_until   ? ONSET_BASES
                     : raft->now < window->hurries_until ? 1
                                                         : BASES;

    return bases * window->base + margin_of(window, raft);
}

static uint64_t
scale(uint64_t value, uint64_t times, uint64_t over)
{
    unsigned __int128 result = (unsigned __int128)value * times / over;

    return (uint64_t)MIN(result, UINT64_MAX / 4);
}

void
service_window_begin(ServiceWindow *window, const Raft *raft)
{
    *window = (ServiceWindow){.limits_since = raft->now};
    /* The clients of a slow leader bring all their waiting requests. */
    if (raft->now < raft->trial_until) {
        window->limits_until = raft->now + raft->settings.election_timeout.high;
    }
}

bool
service_window_refuses(ServiceWindow *window, const Raft *raft)
{
    SimTime now = raft->now, timeout = raft->settings.election_timeout.high;
    bool limits = now < window->limits_until;
    bool hurries = now < window->hurries_until;
    SimTime wait = wait_of(window, raft);
    uint64_t load = window->loads[SERVICE_WINDOW_CLIENT], size;

    window->asked++;
    if (load <= SERVICE_WINDOW_LIGHT || BUG(KV_WINDOW_UNLIMITED)) {
        return false;
    }
    if (!limits && !window->queues) {
        size = scale(window->peak, BURST_TIMEOUTS * timeout + wait, SIM_S);
        size = MAX(size, BURST_BYTES);
    } else if (limits && BASES * window->base > margin_of(window, raft) &&
               (now - window->measured_at) / BASE_WAITS > wait) {
        /* The cause of a long base time may have ended. Only an empty queue
         * shows that. */
        size = 0;
    } else {
        size = scale(window->rate, wait, SIM_S);
        size = limits || hurries ? size : MAX(size, SERVICE_WINDOW_ONSET);
    }
    if (load + window->loads[SERVICE_WINDOW_URGENT] < size) {
        return false;
    }
    if (!limits) {
        window->limits_since = now;
        window->asked = 1;
        window->refused = 0;
    }
    window->limits_until = now + LIMIT_WAITS * (wait + timeout);
    window->refused++;
    return true;
}

bool
service_window_is_overrun(const ServiceWindow *window, const Raft *raft)
{
    return window->refused > window->asked / 4 &&
           raft->now - window->limits_since >
               raft->settings.election_timeout.high;
}

ServiceWindowEntry
service_window_add(ServiceWindow *window, ServiceWindowKind kind, size_t size)
{
    uint64_t clients = window->loads[SERVICE_WINDOW_CLIENT];
    ServiceWindowEntry entry = {.kind = kind,
                                .light = clients <= SERVICE_WINDOW_LIGHT,
                                .load = size + SERVICE_WINDOW_ENTRY,
                                .ahead = clients +
                                         window->loads[SERVICE_WINDOW_URGENT]};

    window->loads[kind] += entry.load;
    return entry;
}

void
service_window_commit(ServiceWindow *window, const Raft *raft,
                      ServiceWindowEntry entry, SimTime took, bool last)
{
    SimTime now = raft->now, timeout = raft->settings.election_timeout.high;
    bool limits = now < window->limits_until;
    SimTime margin = timeout / MARGIN_PARTS;
    bool rises, early;
    uint64_t rate;

    g_assert(window->loads[entry.kind] >= entry.load);
    window->loads[entry.kind] -= entry.load;
    if (entry.kind == SERVICE_WINDOW_URGENT) {
        window->hurries_until = now + timeout;
    }
    if (!last) {
        return;
    }
    took = MAX(took, 1);
    /* A request can be lucky, so one commit at most doubles a closed window. */
    rate = scale(entry.ahead + entry.load, SIM_S,
                 limits ? MAX(took, wait_of(window, raft) / 2) : took);
    /* A light load that is slow twice in a row shows a longer base time, unless
     * urgent requests explain it. */
    rises = entry.light && took > margin && window->measured_at == 0 &&
            (entry.ahead <= SERVICE_WINDOW_LIGHT || rate < window->peak / DROP);
    if (entry.light) {
        window->measured_at =
            took <= MAX(BASES * window->base, margin) ? now : 0;
    }
    if (took < window->base || window->base == 0 || rises) {
        window->base = took;
    } else if (!limits && rate < window->rate / DROP) {
        /* The load does not explain this wait: all commits have got slower. */
        window->base = took;
        window->measured_at = 0;
        window->rate = rate;
    }
    /* Under a heavy overload, each sync is many times as long as the last. So a
     * short wait already shows a queue if the rate has not dropped. */
    early = limits || rate >= (took < margin ? window->rate : window->peak / 2);
    window->queues = took > (early ? BASES : ONSET_BASES) * window->base;
    window->rate = window->queues ? rate : MAX(window->rate, rate);
    window->peak = MAX(window->peak, rate);
}
