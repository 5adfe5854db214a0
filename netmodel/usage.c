/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the first interval that reaches each sample time. */
#include "netmodel/usage.h"

#include <glib.h>

#include "nodes/quantity.h"

typedef struct UsageSpan {
    SimTime from, to;
    SimTime before; /* the busy time up to `from` */
} UsageSpan;

/* Returns the distance of the sample times around @at, less 1. */
static SimTime
sample_mask(SimTime at)
{
    return UINT64_MAX >> 8 >> __builtin_clzll(at | UINT32_MAX);
}

void
usage_add(Usage *usage, SimTime from, SimTime to)
{
    g_assert(from <= to);
    if (from < usage->until) {
        usage_cut(usage, from);
    }
    if (to >= usage->next_sample && to > from) {
        if (usage->count == usage->capacity) {
            usage->capacity = 2 * usage->capacity + 1;
            usage->spans = g_renew(UsageSpan, usage->spans, usage->capacity);
        }
        usage->spans[usage->count++] = (UsageSpan){from, to, usage->busy_ns};
        usage->next_sample = (to | sample_mask(to)) + 1;
    }
    usage->busy_ns += to - from;
    usage->until = to;
}

void
usage_cut(Usage *usage, SimTime at)
{
    if (at >= usage->until) {
        return;
    }
    /* Queued work has no gaps. */
    usage->busy_ns -= MIN(usage->until - at, usage->busy_ns);
    usage->until = usage->next_sample = at;
    for (unsigned i = usage->count; i-- > 0 && usage->spans[i].to > at;) {
        usage->spans[i].to = at;
        usage->count -= usage->spans[i].from >= at;
    }
}

static SimTime
busy_before(const Usage *usage, SimTime sample)
{
    for (unsigned i = 0; i < usage->count; i++) {
        const UsageSpan *span = &usage->spans[i];

        if (span->to >= sample) {
            return span->before + sample - MIN(span->from, sample);
        }
    }
    return usage->busy_ns;
}

uint64_t
usage_ppb(const Usage *usage, SimTime from, SimTime to)
{
    SimTime first = (from | sample_mask(from)) + 1,
            last = to & ~sample_mask(to);
    SimTime early, late;

    if (usage->count == 0 || first >= last) {
        return 0;
    }
    early = busy_before(usage, first);
    late = busy_before(usage, last);
    return (uint64_t)((unsigned __int128)(late - MIN(early, late)) *
                      QUANTITY_ONE / (last - first));
}

void
usage_clear(Usage *usage)
{
    g_free(usage->spans);
    *usage = (Usage){0};
}
