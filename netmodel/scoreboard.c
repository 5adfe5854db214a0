/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the acknowledgements that will come, and the segments that are lost. */
#include "netmodel/scoreboard.h"

/* So many later segments reveal a loss without a wait for reordering. */
#define REVEALING_SEGMENTS 3u
#define PROBE_MARGIN       (2 * SIM_MS)

typedef struct ScoreboardAck {
    SimTime at;
    uint64_t through;
    uint32_t count; /* segments */
} ScoreboardAck;

typedef struct Hole {
    uint64_t start;
    uint32_t size;
    uint32_t followers; /* segments that were sent later and arrive */
    SimTime sent_at;
    SimTime notice_at; /* SIM_NEVER: nothing reveals it yet; 0: noticed */
} Hole;

/* Returns NULL behind the last hole. */
static inline Hole *
hole_at(const Scoreboard *board, unsigned index)
{
    return board->holes != NULL && index < board->holes->len
               ? &g_array_index(board->holes, Hole, index)
               : NULL;
}

static inline ScoreboardAck *
ack_at(const Scoreboard *board, uint32_t index)
{
    return &board->acks[(board->ack_first + index) & (board->ack_capacity - 1)];
}

void
scoreboard_take_acks(Scoreboard *board, SimTime now)
{
    Cubic *cubic = &board->cubic;

    while (board->ack_count > 0 && ack_at(board, 0)->at <= now) {
        const ScoreboardAck *ack = ack_at(board, 0);

        g_assert(board->in_flight >= ack->count &&
                 ack->through >= board->acked);
        board->in_flight -= ack->count;
        if (board->state != SCOREBOARD_RECOVERING &&
            ack->through > board->acked &&
            (board->filled || (cubic->window < cubic->threshold &&
                               cubic->window < 2 * board->used))) {
            cubic_grow(cubic, ack->at, board->round_trip, ack->count);
        }
        board->probed &= ack->through == board->acked;
        board->acked = ack->through;
        if (board->acked >= board->recover) {
            board->state = SCOREBOARD_OPEN;
        }
        board->ack_first++;
        board->ack_count--;
    }
}

static void
notice(Scoreboard *board, Hole *hole)
{
    board->in_flight -= hole->notice_at != 0;
    hole->notice_at = 0;
    board->noticed = MAX(board->noticed, hole->start + hole->size);
}

/* With one segment in flight, the probe waits for the time-out, because the
 * receiver may delay its acknowledgement. */
static SimTime
probe_time(const Scoreboard *board)
{
    if (board->state != SCOREBOARD_OPEN || board->probed ||
        board->ack_count > 0 || board->in_flight < 2 ||
        !scoreboard_has_holes(board)) {
        return SIM_NEVER;
    }
    return MAX(board->sent_at, board->acked_at) + board->round_trip +
           MIN(board->round_trip + PROBE_MARGIN, board->time_out_min);
}

static void
notice_losses(Scoreboard *board, SimTime now)
{
    Hole *hole;

    for (unsigned i = 0; (hole = hole_at(board, i)) != NULL; i++) {
        if (hole->notice_at <= now) {
            notice(board, hole);
        }
    }
    if (board->state == SCOREBOARD_OPEN && board->noticed > board->acked) {
        cubic_reduce(&board->cubic);
        board->state = SCOREBOARD_RECOVERING;
        board->recover = board->next;
        board->urgent = true;
    } else if (probe_time(board) <= now) {
        (void)scoreboard_probe(board);
    }
}

/* Takes the first hole that is noticed, and its neighbours if they fit into the
 * same segment. Returns false if there is none. */
static bool
choose_hole(Scoreboard *board, LinkBurst *burst)
{
    const Hole *hole;
    unsigned i = 0;

    board->urgent = false;
    while ((hole = hole_at(board, i)) != NULL && hole->notice_at != 0) {
        i++;
    }
    if (hole == NULL) {
        return false;
    }
    burst->start = hole->start;
    burst->size = burst->joined = 0;
    burst->count = 1;
    do {
        burst->size += hole->size;
        g_array_remove_index(board->holes, i);
    } while ((hole = hole_at(board, i)) != NULL && hole->notice_at == 0 &&
             hole->start == burst->start + burst->size &&
             burst->size + hole->size <= burst->segment_size);
    burst->segment_size = MAX(burst->segment_size, burst->size);
    board->retransmits++;
    return true;
}

/* The window halves for each time-out of silence. */
static void
end_silence(Scoreboard *board, SimTime now)
{
    Cubic *cubic = &board->cubic;
    SimTime silence = now - board->sent_at;
    SimTime time_out = scoreboard_interval(board);

    if (cubic->epoch != 0) {
        cubic->epoch = MIN(cubic->epoch + silence, now);
    }
    if (silence > time_out) {
        cubic_decay(cubic, cubic->window >> MIN(silence / time_out, 31));
    }
}

void
scoreboard_keep_warm(Scoreboard *board, SimTime now)
{
    scoreboard_take_acks(board, now);
    if (board->in_flight == 0) {
        end_silence(board, now);
    }
    board->sent_at = now;
    board->spare = 0;
}

bool
scoreboard_choose(Scoreboard *board, SimTime now, uint64_t most,
                  LinkBurst *burst)
{
    const Cubic *cubic = &board->cubic;
    uint32_t size = burst->segment_size, room;

    g_assert(size > 0 && now >= board->sent_at);
    scoreboard_take_acks(board, now);
    if (board->holes != NULL) {
        notice_losses(board, now);
        if ((board->urgent || board->in_flight < cubic->window) &&
            choose_hole(board, burst)) {
            return true;
        }
    }
    if (most > 0 && board->in_flight == 0) {
        end_silence(board, now);
    }
    room = cubic->window - MIN(cubic->window, board->in_flight);
    burst->start = board->next;
    burst->joined = now - board->sent_at < SCOREBOARD_JOIN_TIME
                        ? (uint32_t)MIN(most, board->spare)
                        : 0;
    burst->size =
        (uint32_t)MIN(most, burst->joined + MIN(room, LINK_BURST_MAX) * size);
    burst->count = (burst->size - burst->joined + size - 1) / size;
    return burst->size > 0;
}

static void
add_hole(Scoreboard *board, Hole hole)
{
    unsigned i;

    if (board->holes == NULL) {
        board->holes = g_array_new(FALSE, FALSE, sizeof(Hole));
    }
    for (i = board->holes->len; i > 0; i--) {
        if (hole_at(board, i - 1)->start < hole.start) {
            break;
        }
    }
    g_array_insert_val(board->holes, i, hole);
}

/* A segment that was sent at @now arrives, and so reveals earlier losses. */
static void
reveal(Scoreboard *board, SimTime now)
{
    Hole *hole;

    for (unsigned i = 0; (hole = hole_at(board, i)) != NULL; i++) {
        bool sure = ++hole->followers >= REVEALING_SEGMENTS ||
                    board->state != SCOREBOARD_OPEN;
        SimTime wait = sure ? 0 : board->round_trip / 4;

        wait -= MIN(wait, now - hole->sent_at);
        hole->notice_at = MIN(hole->notice_at, board->acked_at + wait);
    }
}

/* The first @heard segments that arrive are acknowledged. */
static void
note_losses(Scoreboard *board, SimTime now, const LinkBurst *burst,
            unsigned heard)
{
    Hole *last = board->holes ? hole_at(board, board->holes->len - 1) : NULL;
    unsigned arriving = 0;

    if (last != NULL && last->start + last->size == burst->start) {
        last->size += burst->joined;
    }
    for (unsigned i = 0; i < burst->count; i++) {
        uint32_t from = link_burst_offset(burst, i);

        if ((burst->lost >> i & 1) == 0) {
            if (arriving++ < heard) {
                reveal(board, now);
            }
            continue;
        }
        add_hole(board, (Hole){.start = burst->start + from,
                               .size = link_burst_offset(burst, i + 1) - from,
                               .sent_at = now,
                               .notice_at = SIM_NEVER});
    }
    if (hole_at(board, 0) != NULL) {
        board->through = hole_at(board, 0)->start;
    }
}

static void
add_ack(Scoreboard *board, unsigned count)
{
    if (board->ack_count == board->ack_capacity) {
        uint32_t capacity = MAX(2 * board->ack_capacity, 8);
        ScoreboardAck *larger = g_new(ScoreboardAck, capacity);

        for (uint32_t i = 0; i < board->ack_count; i++) {
            larger[i] = *ack_at(board, i);
        }
        g_free(board->acks);
        board->acks = larger;
        board->ack_capacity = capacity;
        board->ack_first = 0;
    }
    *ack_at(board, board->ack_count++) = (ScoreboardAck){
        board->acked_at, board->through, count + board->unheard};
    board->heard = board->through;
    board->unheard = 0;
    board->unheard_at = 0;
}

void
scoreboard_hear(Scoreboard *board, SimTime at)
{
    g_assert(board->unheard > 0);
    board->acked_at = MAX(board->acked_at, at);
    add_ack(board, 0);
}

static void
note_use(Scoreboard *board)
{
    bool filled = board->in_flight >= board->cubic.window;

    if (filled || board->acked >= board->used_until ||
        (!board->filled && board->in_flight > board->used)) {
        board->filled = filled;
        board->used = board->in_flight;
        board->used_until = board->next;
    }
}

static void
measure(Scoreboard *board, SimTime sample)
{
    SimTime mean = board->round_trip;

    board->variation =
        (3 * board->variation + MAX(mean, sample) - MIN(mean, sample)) / 4;
    board->round_trip = (7 * mean + sample) / 8;
}

void
scoreboard_sent(Scoreboard *board, SimTime now, const LinkBurst *burst,
                SimTime acked_at, unsigned unheard)
{
    uint64_t before = board->through;
    unsigned heard = burst->count - unheard;

    g_assert(burst->start >= before && burst->start <= board->next);
    if (burst->start < board->next) {
        board->spare = 0;
    } else {
        board->next += burst->size;
        board->spare = burst->count == 0 ? board->spare - burst->joined
                                         : burst->count * burst->segment_size -
                                               (burst->size - burst->joined);
    }
    if (acked_at != 0) {
        g_assert(acked_at > now);
        board->acked_at = MAX(board->acked_at, acked_at);
    }
    board->through = board->next;
    if (burst->lost != 0 || board->holes != NULL) {
        heard -= MIN((unsigned)__builtin_popcountll(burst->lost), burst->count);
        note_losses(board, now, burst, heard);
    }
    g_assert(board->through >= before && heard <= burst->count);
    if (heard > 0 ||
        (board->through > before && board->unheard + unheard == 0)) {
        g_assert(acked_at != 0);
        measure(board, acked_at - (board->unheard_at ?: now));
        add_ack(board, heard);
    }
    if (unheard > 0 && board->unheard == 0 && !scoreboard_has_holes(board) &&
        board->state == SCOREBOARD_OPEN) {
        board->unheard_at = now;
    }
    board->unheard += unheard;
    if (burst->count > 0) {
        board->in_flight += burst->count;
        board->sent_at = now;
        note_use(board);
    }
}

static void
hasten(SimTime *at, SimTime now, SimTime before, SimTime after)
{
    if (*at != SIM_NEVER) {
        *at = MIN(*at, MAX(*at, now + before) - before + after);
    }
}

void
scoreboard_hasten(Scoreboard *board, SimTime now, SimTime before, SimTime after)
{
    g_assert(after < before);
    hasten(&board->acked_at, now, before, after);
    for (unsigned i = 0; i < board->ack_count; i++) {
        hasten(&ack_at(board, i)->at, now, before, after);
    }
    for (unsigned i = 0; hole_at(board, i) != NULL; i++) {
        hasten(&hole_at(board, i)->notice_at, now, before, after);
    }
}

SimTime
scoreboard_due(const Scoreboard *board)
{
    SimTime due =
        board->ack_count > 0 ? ack_at(board, 0)->at : probe_time(board);
    const Hole *hole;

    for (unsigned i = 0; (hole = hole_at(board, i)) != NULL; i++) {
        due = MIN(due, hole->notice_at ?: SIM_NEVER);
    }
    return due;
}

bool
scoreboard_probe(Scoreboard *board)
{
    Hole *first = hole_at(board, 0);

    if (!scoreboard_has_losses(board) || board->probed ||
        board->state != SCOREBOARD_OPEN) {
        return false;
    }
    /* Only a later acknowledgement ends a probe (RFC 8985, section 7.3). */
    if (first != NULL && board->acked >= board->probe_end) {
        notice(board, first);
        board->urgent = true;
        board->probe_end = board->next + 1;
    }
    board->probed = true;
    board->unheard_at = 0;
    return true;
}

void
scoreboard_time_out(Scoreboard *board)
{
    Hole *hole;

    for (unsigned i = 0; (hole = hole_at(board, i)) != NULL; i++) {
        notice(board, hole);
    }
    if (board->state == SCOREBOARD_OPEN && board->cubic.window > 1) {
        cubic_reduce(&board->cubic);
    }
    board->cubic = (Cubic){.window = 1, .threshold = board->cubic.threshold};
    board->state = SCOREBOARD_TIMED_OUT;
    board->probe_end = board->unheard_at = 0;
    board->recover = board->next;
    board->urgent = true;
}

void
scoreboard_init(Scoreboard *board, SimTime round_trip, SimTime time_out_min)
{
    *board = (Scoreboard){
        .cubic = {.window = CUBIC_FIRST_WINDOW, .threshold = UINT32_MAX},
        .round_trip = round_trip,
        .time_out_min = time_out_min};
}

void
scoreboard_clear(Scoreboard *board)
{
    g_clear_pointer(&board->acks, g_free);
    g_clear_pointer(&board->holes, g_array_unref);
}
