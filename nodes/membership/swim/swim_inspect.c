/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the view of a member, see nodes/node_inspect.h. */
#include "nodes/membership/swim/swim_private.h"

#define ROWS_MAX 100u

static void
inspect_member(const Swim *swim, const SwimRow *row, NodeInspector *out)
{
    static const char *const states[] = {PROBE_VIEW_NAMES};
    const SwimUpdate *known = &row->known;
    const SwimSuspicion *suspicion = row->suspicion;

    inspect_row(out, "view of member", known->member,
                "%s in incarnation %u, metadata %u, node %u",
                states[known->state], known->incarnation, known->metadata,
                known->address);
    if (suspicion != NULL) {
        SimTime timeout = swim_limits_suspicion(
            &swim->settings, suspicion->live, suspicion->confirmations);

        inspect_row(out, "suspicion of member", known->member,
                    "from %.6f s to %.6f s, first accuser %u, %u confirmations",
                    (double)row->since / 1e9,
                    (double)(row->since + timeout) / 1e9,
                    suspicion->accusers[0], suspicion->confirmations);
    }
}

void
swim_inspect(const void *data, NodeInspector *out)
{
    const Swim *swim = data;
    bool large = swim->node_count > ROWS_MAX;
    unsigned shown = 0;

    inspect_field(out, "swim", "member %u, %s%s", swim->name,
                  swim->joined ? "joined" : "not joined",
                  swim->needs_admission && !swim->admitted ? ", not admitted"
                                                           : "");
    inspect_field(out, "live members", "%u", swim->live);
    inspect_field(out, "local health", "%u", swim->health);
    if (swim->probe.target.member != 0) {
        inspect_field(out, "probes", "member %u, %u helpers asked, %u silent",
                      swim->probe.target.member, swim->probe.asked,
                      swim->probe.silent);
    }
    /* A large group shows only the members that have changed or failed. */
    for (unsigned i = 1; i <= swim->node_count && shown < ROWS_MAX; i++) {
        const SwimUpdate *known = &swim->rows[i].known;

        if (known->state != PROBE_VIEW_UNKNOWN &&
            (!large || known->state != PROBE_VIEW_ALIVE ||
             known->incarnation > 0)) {
            inspect_member(swim, &swim->rows[i], out);
            shown++;
        }
    }
    if (large) {
        inspect_field(out, "members left out", "%s",
                      shown < ROWS_MAX ? "those alive in incarnation 0"
                                       : "those alive in incarnation 0, and "
                                         "all after the last row");
    }
}
