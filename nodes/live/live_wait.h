/* SPDX-License-Identifier: Apache-2.0 */
/* The `after` rule of effects.h for a live node: which effect waits for which
 * SYNC.
 *
 * A token is pending from the step that issued its SYNC until the disk answers.
 * An effect with `after` waits only for that token, and the effects behind it
 * don't wait for it. If the SYNC failed, the effects that wait for it are
 * dropped. If one of them is a SYNC, the effects that wait for that one are
 * dropped as well. */
#ifndef SEEDBED_LIVE_WAIT_H
#define SEEDBED_LIVE_WAIT_H

#include <glib.h>

#include "nodes/effects.h"

typedef struct LiveWait LiveWait;

typedef enum LiveWaitState {
    LIVE_WAIT_DURABLE = 1,
    LIVE_WAIT_PENDING, /* or not issued yet */
    LIVE_WAIT_FAILED,
} LiveWaitState;

/* The caller owns it. */
LiveWait *live_wait_new(void);
void live_wait_free(LiveWait *wait);

/* Marks all SYNCs in @fx as pending. Call it before the effects of a step are
 * carried out, because an effect may wait for a SYNC behind it in the list. */
void live_wait_announce(LiveWait *wait, const Effects *fx);
/* Token 0 is durable. Tokens are issued in increasing order for each value of
 * their upper 16 bits, which a member may use to tell protocols apart. */
LiveWaitState live_wait_state(const LiveWait *wait, Token token);
/* Keeps a copy of @effect until its `after` token is settled. */
void live_wait_hold(LiveWait *wait, const Effect *effect);
/* Drops the waiting effects for the stream @link. */
void live_wait_drop_stream(LiveWait *wait, LinkId link);
/* The SYNC of @token is durable (@error 0) or has failed. Returns the effects
 * that can be carried out now, Effect * in list order, or NULL if there is
 * none. The caller owns array and effects (g_ptr_array_unref). */
GPtrArray *live_wait_settle(LiveWait *wait, Token token, int error);

#endif
