/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the committed state of each node: over time as a chart, and at one
 * moment in words. */
#include "sim/protocols/membership/cluster/member_checks.h"

#define LANES_MAX 40u
#define SPANS_MAX 100u /* in a lane */
#define OUTSIDE   "not a member"

typedef enum State {
    VOTER,
    LEARNER,
    WORKER,
    DRAINING,
    OFFLINE,
    PENDING,
    LEAVING,
    LEFT,
    REMOVED,
    REJECTED,
    EXPIRED,
    UNKNOWN,
} State;

static const struct {
    ChartLook look;
    const char *name, *meaning;
} states[UNKNOWN] = {
    {CHART_CALM, "voter", "voter"},
    {CHART_DISTURBED, "learner", "learner: will vote"},
    {CHART_IDLE, "worker", "worker: never votes"},
    {CHART_WARNING, "draining", "draining: takes no new work"},
    {CHART_SEVERE, "offline", "offline: no heartbeat"},
    {CHART_WARNING_HATCHED, "pending", "pending: waits for approval"},
    {CHART_SEVERE_HATCHED, "leaving", "leaving"},
    {CHART_OFF, "left", OUTSIDE},
    {CHART_OFF, "removed", OUTSIDE},
    {CHART_OFF, "rejected", OUTSIDE},
    {CHART_OFF, "expired", OUTSIDE},
};

typedef struct Step {
    SimTime at;
    State state;
} Step;

/* Ignores whether @member is offline or draining. */
static State
standing(const AuditMember *member)
{
    static const State by_status[ROSTER_STATUSES] = {
        UNKNOWN, PENDING, LEARNER, LEAVING, LEFT, REMOVED, REJECTED, EXPIRED};

    if (member->status == ROSTER_ACTIVE && (member->votes || member->worker)) {
        return member->votes ? VOTER : WORKER;
    }
    return by_status[member->status];
}

static unsigned
count_steps(const Audit *audit, NodeId id)
{
    return audit->nodes[id].past != NULL ? audit->nodes[id].past->len : 0;
}

void
audit_chart_note(Audit *audit, NodeId id)
{
    const AuditMember *member = &audit->members[id];
    Step step = {checks_now(audit->checks), standing(member)};
    GArray *past;

    if (!checks_drawing(audit->checks) || id == 0 ||
        id > checks_node_count(audit->checks)) {
        return;
    }
    if (member->status == ROSTER_ACTIVE &&
        (member->offline || member->draining)) {
        step.state = member->offline ? OFFLINE : DRAINING;
    }
    if (audit->nodes[id].past == NULL) {
        audit->nodes[id].past = g_array_new(FALSE, FALSE, sizeof(Step));
    }
    past = audit->nodes[id].past;
    if (past->len <= SPANS_MAX &&
        step.state != (past->len > 0
                           ? g_array_index(past, Step, past->len - 1).state
                           : UNKNOWN)) {
        g_array_append_val(past, step);
    }
}

/* Returns true if node @id is among those with the most changes. */
static bool
has_lane(const Audit *audit, NodeId id)
{
    unsigned ahead = 0;

    for (NodeId other = 1; other <= checks_node_count(audit->checks); other++) {
        ahead +=
            count_steps(audit, other) + (other < id) > count_steps(audit, id);
    }
    return ahead < LANES_MAX;
}

static void
draw_lane(const Audit *audit, NodeId id, Charts *charts, SimTime end)
{
    unsigned count = count_steps(audit, id);

    charts_printf(charts, CHART_LANE, "n%u", id);
    for (unsigned i = 0; i < MIN(count, SPANS_MAX); i++) {
        const Step *step = &g_array_index(audit->nodes[id].past, Step, i);

        if (step->state != UNKNOWN) {
            charts_add(charts,
                       (ChartRow){.look = states[step->state].look,
                                  .start = step->at,
                                  .end = i + 1 < count ? step[1].at : end,
                                  .meaning = states[step->state].meaning,
                                  .text = states[step->state].name});
        }
    }
}

void
audit_chart_draw(const Audit *audit, Charts *charts, SimTime end)
{
    unsigned count = checks_node_count(audit->checks);
    bool cut = false;

    if (audit->rules == NULL) {
        return;
    }
    charts_add(
        charts,
        (ChartRow){.look = CHART_TITLE,
                   .meaning = "members",
                   .text =
                       "The members of the cluster, as committed in its log"});
    for (NodeId id = 1; id <= count; id++) {
        if (has_lane(audit, id)) {
            draw_lane(audit, id, charts, end);
            cut |= count_steps(audit, id) > SPANS_MAX;
        }
    }
    if (count > LANES_MAX) {
        charts_printf(charts, CHART_NOTE,
                      "Of %u nodes, the %u with the most changes are shown.",
                      count, LANES_MAX);
    }
    if (cut) {
        charts_printf(charts, CHART_NOTE, "A lane ends after %u changes.",
                      SPANS_MAX);
    }
}

void
audit_chart_describe(const Audit *audit, GString *out)
{
    if (audit->rules == NULL) {
        return;
    }
    g_string_append(out, "  members   as committed in the log\n");
    for (State state = VOTER; state < UNKNOWN; state++) {
        g_autoptr(GString) nodes = g_string_new(NULL);

        for (NodeId id = 1; id <= checks_node_count(audit->checks); id++) {
            const AuditMember *member = &audit->members[id];

            if (state == standing(member) ||
                (state == OFFLINE && member->offline) ||
                (state == DRAINING && member->draining)) {
                g_string_append_printf(nodes, " n%u", id);
            }
        }
        if (nodes->len > 0) {
            g_string_append_printf(out, "%12s%s:%s\n", "", states[state].name,
                                   nodes->str);
        }
    }
}
