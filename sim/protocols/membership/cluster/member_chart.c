/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the committed state of each node: over time as a chart, and at one
 * moment in words. */
#include "sim/protocols/membership/cluster/member_checks.h"

#include "sim/metrics/charts/curve.h"

#define LANES_MAX 16u /* of more nodes, only LANES_FEW get a lane */
#define LANES_FEW 6u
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
    unsigned count = checks_node_count(audit->checks), ahead = 0;

    for (NodeId other = 1; other <= count; other++) {
        ahead +=
            count_steps(audit, other) + (other < id) > count_steps(audit, id);
    }
    return count <= LANES_MAX || ahead < LANES_FEW;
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

/* Counts the nodes without a lane, for each state that one of them had. */
static void
draw_others(const Audit *audit, Charts *charts, SimTime end)
{
    unsigned count = checks_node_count(audit->checks);
    g_autofree Curve *curves = g_new0(Curve, UNKNOWN + 1);
    bool occurs[UNKNOWN + 1] = {0};

    for (NodeId id = 1; id <= count; id++) {
        unsigned steps = has_lane(audit, id) ? 0 : count_steps(audit, id);

        for (unsigned i = 0; i < MIN(steps, SPANS_MAX); i++) {
            const Step *step = &g_array_index(audit->nodes[id].past, Step, i);

            curve_add(&curves[step->state], step->at,
                      i + 1 < steps ? step[1].at : end, 1, 0);
            occurs[step->state] = true;
        }
    }
    charts_printf(charts, CHART_NOTE,
                  "The %u nodes with the most changes have a lane. The other "
                  "%u are counted by state.",
                  LANES_FEW, count - LANES_FEW);
    for (State state = VOTER; state < UNKNOWN; state++) {
        if (occurs[state]) {
            curve_add(&curves[state], 0, end, 0, 1);
            curve_draw(&curves[state], charts, states[state].name, CURVE_MEAN,
                       1, end);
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
        draw_others(audit, charts, end);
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
