/* SPDX-License-Identifier: Apache-2.0 */
/* A member: one node that runs several protocols side by side.
 *
 * - Each protocol has a channel of its own and may serve others. It gets the
 *   messages and stream events (LINK, ROOM) of its channels.
 * - Each has its own timer ids (at most 48 bits) and tokens (at most 56 bits).
 *   The member tells them apart by putting the channel into the bits above.
 * - The names of a protocol's files begin with the protocol's name and a dash.
 * - START, CONFIG, MEMORY and STOP go to all protocols, in the order of the
 *   table. With START each sees its own files only.
 * - After STOP, the node ends when all protocols have halted with the reason
 *   "stopped". Any other reason ends it at once.
 * - A LOCAL effect goes to another protocol in the same step. They are
 *   delivered in the order in which they were added, and leave the list. */
#ifndef SEEDBED_MEMBER_H
#define SEEDBED_MEMBER_H

#include "nodes/effects.h"

/* The most LOCAL effects in one step. More are taken for an endless loop, and
 * an assertion fails. */
#define MEMBER_LOCAL_MAX 4096u

typedef struct MemberProtocol {
    const char *name; /* its files are called "name-..." */
    Channel channel;
    uint64_t also; /* more channels that it serves: bit n for channel n */
    void *self;
    void (*step)(void *self, const Input *input, Effects *fx);
    void (*free)(void *self);
} MemberProtocol;

/* Tells a power loss before the first SYNC from a wiped disk. In the simulator,
 * a missing file whose name ends like this reads as empty until a SYNC of the
 * protocol has succeeded, in any incarnation. Afterwards the READ fails with
 * ENOENT. A live host instead counts the first start only after a SYNC. */
#define MEMBER_NEVER_SYNCED "-never-synced"

#define MEMBER_TIMER_BITS 48
#define MEMBER_TOKEN_BITS 56

/* Returns the id that the host sees for timer @id of the protocol on @channel.
 */
static inline TimerId
member_timer(Channel channel, TimerId id)
{
    return (TimerId)channel << MEMBER_TIMER_BITS | id;
}

static inline Channel
member_timer_channel(TimerId id)
{
    return (Channel)(id >> MEMBER_TIMER_BITS);
}

typedef struct Member Member;

/* Returns a member of @count protocols; no two may serve the same channel. The
 * table @protocols is copied. The member frees each `self` in member_free(). */
Member *member_new(const MemberProtocol *protocols, unsigned count);
void member_free(Member *member);
void member_step(Member *member, const Input *input, Effects *fx);

#endif
