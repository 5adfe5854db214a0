/* SPDX-License-Identifier: Apache-2.0 */
/* The agent of a node asks to join, sends heartbeats, and leaves. It is a
 * protocol beside the replicated service. It also hands the requests of other
 * agents to that service, and sends the answers back. */
#ifndef SEEDBED_ROSTER_AGENT_H
#define SEEDBED_ROSTER_AGENT_H

#include "nodes/membership/cluster/roster_settings.h"
#include "nodes/member.h"

/* Returns a new agent. @settings must outlive it, and may change before each
 * INPUT_CONFIG. */
MemberProtocol roster_agent_new(const NodeSetup *setup,
                                const RosterSettings *settings);

#endif
