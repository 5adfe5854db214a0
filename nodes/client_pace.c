/* SPDX-License-Identifier: Apache-2.0 */
/* The rules of a client's patience, and then those of its window. */
#include "nodes/client_pace.h"

#include <glib.h>

/* While a node refuses requests, so many answers allow one more of them. */
#define WINDOW_PARTS 8u
/* The first requests of a connection; about TCP's first window. */
#define FIRST_BYTES 16384u

const char *const client_pace_policies[] = {"adaptive", "fixed", "none", NULL};

/* Followers name a dead leader until their election. If the patience doubled
 * at each visit, the client would notice the next leader late. So an answer
 * ends the doubling, and only a quarter of all silences remains. That is enough
 * to reach a slow or distant leader. */
static void
set_patience(ClientPace *pace, SimTime least)
{
    SimTime learned = MAX(2 * pace->slowest, pace->waited / 4);

    pace->patience = MIN(pace->policy == RETRY_FIXED
                             ? pace->retry
                             : MAX(MIN(least, pace->timeout / 2), learned),
                         pace->timeout);
}

/* To leave a busy node and come back would only double its work. */
static void
reset_patience(ClientPace *pace, SimTime now)
{
    set_patience(pace, now < pace->busy_until ? 4 * pace->retry : pace->retry);
}

/* The peak fades with time, so that many quick answers do not hide a slow one.
 * It loses at most a quarter at once, so that an idle client remembers it. */
static void
note_time(ClientPace *pace, SimTime now, SimTime took)
{
    pace->slowest -= MIN((now - pace->slowest_at) / 8, pace->slowest / 4);
    pace->slowest = MAX(pace->slowest, MIN(took, pace->timeout / 2));
    pace->slowest_at = now;
}

void
client_pace_init(ClientPace *pace, RetryPolicy policy, SimTime retry,
                 SimTime timeout)
{
    *pace = (ClientPace){.policy = policy, .retry = retry, .timeout = timeout};
    set_patience(pace, retry);
}

void
client_pace_connected(ClientPace *pace, SimTime now, SimTime took)
{
    note_time(pace, now, took + took / 2);
    set_patience(pace, pace->patience);
    pace->phase = PACE_CONNECTED;
}

void
client_pace_answered(ClientPace *pace, SimTime now, SimTime took)
{
    note_time(pace, now, took);
    reset_patience(pace, now);
}

void
client_pace_served(ClientPace *pace, SimTime now, unsigned open, bool repeated)
{
    /* A quick read does not show how long the unanswered writes need. */
    pace->waited -=
        repeated ? pace->waited : MIN(now - pace->waited_at, pace->waited);
    pace->waited_at = now;
    reset_patience(pace, now);
    pace->served++;
    pace->pause /= 4;
    if (pace->phase > PACE_CONNECTED) {
        pace->window += pace->phase == PACE_STARTS ? 3 * WINDOW_PARTS
                        : pace->served > open      ? WINDOW_PARTS
                                                   : 1;
    }
}

void
client_pace_redirected(ClientPace *pace, SimTime now, NodeId leader)
{
    if (leader == 0 || leader != pace->named) {
        pace->waited = 0;
        reset_patience(pace, now);
    }
    pace->named = leader;
}

void
client_pace_busy(ClientPace *pace, SimTime now, unsigned open, unsigned waiting,
                 Stream *dice)
{
    /* Hundreds of clients must not fill the node's link with refusals. */
    if (pace->waits) {
        pace->send_at = now + CLIENT_PACE_PAUSE;
    } else if (open == 0) {
        /* A single call needs many tries before its time-out. */
        SimTime most = pace->timeout / 32 * MIN(waiting, 4) * MIN(waiting, 4);

        pace->pause = MAX(MIN(2 * pace->pause, most), CLIENT_PACE_PAUSE);
        pace->send_at =
            now + pace->pause -
            stream_below(dice, (pace->pause - CLIENT_PACE_PAUSE) / 2 + 1);
    }
    pace->window = MAX(open, 1) * WINDOW_PARTS;
    pace->served = 0;
    pace->phase = PACE_REFUSED;
    pace->busy_until = now + pace->timeout;
    reset_patience(pace, now);
}

void
client_pace_silent(ClientPace *pace, SimTime now, bool slow)
{
    /* Without a new stream or a named leader, nothing suggests that a node
     * lives. Then the patience stops at half of the time-out. */
    unsigned most = pace->phase != PACE_FREE || pace->named != 0 ? 4 : 2;

    if (slow) {
        note_time(pace, now, pace->patience);
    }
    pace->waited = MIN(pace->waited + pace->patience, most * pace->timeout);
    pace->waited_at = now;
    set_patience(pace, 2 * pace->patience);
}

void
client_pace_left(ClientPace *pace)
{
    pace->send_at = 0;
    pace->served = 0;
}

unsigned
client_pace_room(const ClientPace *pace, unsigned open)
{
    unsigned most = pace->window / WINDOW_PARTS;

    return pace->phase <= PACE_CONNECTED || pace->waits
               ? UINT_MAX
               : most - MIN(open, most);
}

unsigned
client_pace_admit(ClientPace *pace, unsigned open, unsigned waiting,
                  size_t size)
{
    unsigned room;

    if (pace->phase == PACE_CONNECTED && waiting > 0) {
        pace->phase = PACE_STARTS;
        pace->window =
            (unsigned)MAX(FIRST_BYTES / MAX(size, 16), 4) * WINDOW_PARTS;
    }
    room = client_pace_room(pace, open);
    if (room > waiting && pace->served > open) {
        pace->phase = PACE_FREE;
    }
    return room;
}
