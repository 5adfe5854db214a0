/* SPDX-License-Identifier: Apache-2.0 */
/* Which bytes a TCP sender sends, and when: its congestion window, and the
 * repair of losses with selective acknowledgements (RFC 8985).
 *
 * The caller says at once which segments are lost, and when the others will be
 * acknowledged. The scoreboard acts on that only when a real sender would know
 * it. So acknowledgements need no events while the window has room.
 *
 * Positions count the bytes of the stream from 0. */
#ifndef SEEDBED_SCOREBOARD_H
#define SEEDBED_SCOREBOARD_H

#include "netmodel/cubic.h"
#include "netmodel/link.h"

/* Writes within this time share segments, as those of one turn of an event
 * loop do. */
#define SCOREBOARD_JOIN_TIME (10 * SIM_US)

typedef enum ScoreboardState {
    SCOREBOARD_OPEN,
    SCOREBOARD_RECOVERING, /* after a fast retransmission */
    SCOREBOARD_TIMED_OUT,
} ScoreboardState;

typedef struct Scoreboard {
    Cubic cubic;
    ScoreboardState state;
    uint64_t acked;
    uint64_t through;   /* all bytes before it arrive */
    uint64_t next;      /* the first byte that was never sent */
    uint64_t recover;   /* the state is open again when this is acknowledged */
    uint64_t noticed;   /* the end of the last loss that the sender knows of */
    uint64_t probe_end; /* no probe leaves until this is acknowledged */
    uint64_t heard;     /* `acked` after all acknowledgements that will come */
    uint32_t in_flight, retransmits; /* segments */
    uint32_t
        unheard; /* segments that arrive, but stay in flight for the sender */
    SimTime round_trip, variation, time_out_min;
    SimTime sent_at;  /* when the latest segment left */
    SimTime acked_at; /* when the last acknowledgement comes */
    /* When the first unheard segment left, or 0 after a time-out. Linux
     * measures the next round trip from then. */
    SimTime unheard_at;
    uint32_t spare; /* free bytes in the latest segment */
    bool urgent;    /* one retransmission may exceed the window */
    bool probed;    /* a tail loss probe was sent since the last progress */

    /* Only a window that is used grows (RFC 2861). */
    bool filled;
    uint32_t used;       /* the most segments in flight */
    uint64_t used_until; /* `filled` and `used` hold until this is acked */

    struct ScoreboardAck *acks; /* a ring of those to come; owned */
    uint32_t ack_first, ack_count, ack_capacity;
    GArray *holes; /* lost segments by position; NULL until the first */
} Scoreboard;

void scoreboard_init(Scoreboard *board, SimTime round_trip,
                     SimTime time_out_min);
void scoreboard_clear(Scoreboard *board);

/* Returns the retransmission time-out, without back-off (RFC 6298). */
static inline SimTime
scoreboard_interval(const Scoreboard *board)
{
    return board->round_trip + MAX(4 * board->variation, board->time_out_min);
}

static inline bool
scoreboard_has_holes(const Scoreboard *board)
{
    return board->through < board->next;
}

/* Returns true if a segment or its acknowledgement is lost. */
static inline bool
scoreboard_has_losses(const Scoreboard *board)
{
    return scoreboard_has_holes(board) || board->unheard > 0;
}

/* Brings the window up to date, as scoreboard_choose() does. */
void scoreboard_take_acks(Scoreboard *board, SimTime now);
/* Counts a packet that was sent outside TCP, so that the sender is not idle. */
void scoreboard_keep_warm(Scoreboard *board, SimTime now);

/* From @now on, the way back takes @after instead of @before. */
void scoreboard_hasten(Scoreboard *board, SimTime now, SimTime before,
                       SimTime after);

/* Chooses what to send at @now: a lost segment, or at most @most new bytes.
 * Fills in @burst, whose segment_size the caller has set. Returns false if
 * nothing may leave. Otherwise scoreboard_sent() must follow. */
bool scoreboard_choose(Scoreboard *board, SimTime now, uint64_t most,
                       LinkBurst *burst);
/* The segments of @burst that are not lost are acknowledged at @acked_at,
 * which is 0 if nothing arrives. The acknowledgements of the last @unheard of
 * them are lost; any later one replaces these. */
void scoreboard_sent(Scoreboard *board, SimTime now, const LinkBurst *burst,
                     SimTime acked_at, unsigned unheard);
/* Another packet acknowledges the unheard segments at @at. */
void scoreboard_hear(Scoreboard *board, SimTime at);

/* Returns when scoreboard_choose() may find something again, or SIM_NEVER if
 * that needs new bytes or a time-out. */
SimTime scoreboard_due(const Scoreboard *board);
/* Lets the first lost segment leave again, as a tail loss probe. If only
 * acknowledgements are lost, the caller sends the probe. Returns false if Linux
 * would send none now. */
bool scoreboard_probe(Scoreboard *board);
/* The retransmission time-out has passed: starts again with one segment. */
void scoreboard_time_out(Scoreboard *board);

#endif
