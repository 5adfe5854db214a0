/* SPDX-License-Identifier: Apache-2.0 */
/* SWIM with Lifeguard: each member learns which others are alive, at a cost
 * that does not grow with the group. It uses CHANNEL_MEMBERSHIP and no disk,
 * and states its view with PROBE_VIEW.
 *
 * Views agree only in the end, and may be wrong meanwhile. Use them as hints,
 * never for safety. */
#ifndef SEEDBED_SWIM_H
#define SEEDBED_SWIM_H

#include "nodes/member.h"
#include "nodes/probes.h"
#include "nodes/membership/swim/swim_settings.h"

/* The most nodes. All their tables together take 8 GB then. */
#define SWIM_NODES_MAX 8000u

typedef struct Swim Swim;

/* The id of a timer is one of these, and a number above its bits. */
typedef enum SwimTimer {
    SWIM_TIMER_BEGIN = 1,
    SWIM_TIMER_PERIOD,
    SWIM_TIMER_HELPERS,
    SWIM_TIMER_GOSSIP,
    SWIM_TIMER_EXCHANGE,
    SWIM_TIMER_RECONNECT,
    SWIM_TIMER_SUSPICION, /* number: the member */
    SWIM_TIMER_NACK,      /* number: the node that asked, and its sequence */
    SWIM_TIMER_LEAVE,
    SWIM_TIMER_RECHECK,
} SwimTimer;

/* Returns the bits of the sequence in the number of SWIM_TIMER_NACK. A node id
 * above NODE_ID_MAX leaves only 31. Only simulations have such ids, and their
 * sequences stay far smaller. */
static inline unsigned
swim_sequence_bits(unsigned node_count)
{
    return node_count <= NODE_ID_MAX ? 32 : 31;
}
#define SWIM_TIMER_BITS 4

/* @settings are copied; setup->config is not read. */
Swim *swim_new(const NodeSetup *setup, const SwimSettings *settings);
/* Returns @swim as a protocol for member_new(), which takes it. At INPUT_STOP
 * it tells others that it leaves, and halts. Of INPUT_CONFIG it takes over the
 * setting "metadata". */
MemberProtocol swim_protocol(Swim *swim);
/* Makes @swim wait for swim_admit() after each start. A @founder does not wait
 * after its first start. Call this before the first step. */
void swim_need_admission(Swim *swim, bool founder);
/* Another protocol of the same member calls this to make SWIM join the group
 * or, if @admitted is false, leave it. A repeated call has no effect. */
void swim_admit(bool admitted, Effects *fx);
/* Another protocol of the same member calls this if it has evidence that @node
 * runs. Unless SWIM agrees, it soon exchanges tables with @node, which can then
 * refute. */
void swim_note_alive(const Swim *swim, NodeId node, Effects *fx);
/* Returns what this node believes about @member now. */
ProbeView swim_state(const Swim *swim, NodeId member);

#endif
