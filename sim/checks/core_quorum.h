/* SPDX-License-Identifier: Apache-2.0 */
/* Tells whether a healed core has to wait for other nodes. The core is a
 * majority of all nodes, but some of them may not vote or may have no data. */
#ifndef SEEDBED_CORE_QUORUM_H
#define SEEDBED_CORE_QUORUM_H

#include "sim/metrics/cluster_view.h"
#include "sim/scenario/scenario.h"

/* Returns a static text that says why @core (by id, not 0 for its nodes) needs
 * a voter outside of it, or NULL. A core with all voters always gets NULL. */
const char *core_quorum_lack(const ClusterView *view, const uint8_t *core);
/* Returns true if such a lack excuses a run of @scenario, which may be NULL:
 * other seeds draw other faults. Otherwise the scenario has to be corrected. */
bool core_quorum_excuses(const Scenario *scenario);
/* Returns true if @who has a majority of the voters, also of the old ones. */
bool core_quorum_reached(const MembershipConfiguration *members,
                         const NodeSet *who);

#endif
