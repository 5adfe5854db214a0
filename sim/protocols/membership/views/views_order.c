/* SPDX-License-Identifier: Apache-2.0 */
/* The order of incarnations and states (SWIM section 4.2). */
#include <inttypes.h>

#include "sim/protocols/membership/views/views.h"

typedef struct ViewsOrder {
    const Views *views;
    uint64_t highest[]; /* by node: the incarnations that it has given itself */
} ViewsOrder;

static bool
goes_back(const ViewsEntry *before, const ViewsEntry *after)
{
    /* In the paper, death overrides any incarnation. */
    if (before->state == PROBE_VIEW_UNKNOWN ||
        before->address != after->address ||
        (views_live(before) && !views_live(after))) {
        return false;
    }
    return after->incarnation < before->incarnation ||
           (after->incarnation == before->incarnation &&
            after->state < before->state);
}

static void
on_view(void *family, NodeId id, const uint64_t *values, uint32_t probe)
{
    ViewsOrder *order = family;
    const ViewsChange *change = &order->views->change;
    const ViewsEntry *before = &change->before, *after = &change->after;
    Checks *checks = order->views->checks;

    (void)values;
    (void)probe;
    if (change->member == 0 || after->state == PROBE_VIEW_UNKNOWN ||
        after->incarnation == PROBE_VIEW_UNORDERED) {
        return;
    }
    if (after->address == id) {
        order->highest[id] = MAX(order->highest[id], after->incarnation);
    }
    if (after->incarnation > order->highest[after->address]) {
        checks_violate(checks, "view-incarnation", id,
                       "gives member %u incarnation %" PRIu64
                       ", but its own highest is %" PRIu64,
                       change->member, after->incarnation,
                       order->highest[after->address]);
    } else if (goes_back(before, after)) {
        checks_violate(
            checks, "view-order", id,
            "considers member %u %s in incarnation %" PRIu64
            ", after %s in %" PRIu64
            " (if the protocol allows that, state PROBE_VIEW_UNORDERED)",
            change->member, trace_words_views[after->state], after->incarnation,
            trace_words_views[before->state], before->incarnation);
    }
}

static void *
make(Checks *checks, void *shared)
{
    ViewsOrder *order =
        g_malloc0(sizeof(ViewsOrder) +
                  (checks_node_count(checks) + 1) * sizeof(uint64_t));

    order->views = shared;
    return order;
}

const CheckFamily views_order_family = {
    .name = "view order",
    .make = make,
    .probes = CHECK_PROBES(PROBE_VIEW),
    .probe = on_view,
    .free = g_free,
};
