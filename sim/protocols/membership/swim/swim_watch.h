/* SPDX-License-Identifier: Apache-2.0 */
/* What the checks know about each member of nodes/membership/swim, and about
 * the step that they judge. A member is watched from its first
 * PROBE_SWIM_HEALTH on, which only that code states. All times are on its own
 * clock. */
#ifndef SEEDBED_SWIM_WATCH_H
#define SEEDBED_SWIM_WATCH_H

#include "nodes/membership/swim/swim.h"
#include "nodes/membership/swim/swim_wire.h"
#include "sim/checks/checks.h"
#include "sim/companion/trace_words.h"

typedef struct SwimWatchSuspicion {
    SimTime deadline; /* of its timer */
    SimTime judged;   /* the deadline that was last found right */
    unsigned live, confirmations;
    uint16_t accusers[SWIM_CONFIRMATIONS_MAX + 1];
} SwimWatchSuspicion;

typedef struct SwimWatchRow {
    SwimUpdate known;
    SimTime since;
    SwimWatchSuspicion *suspicion; /* or NULL */
    uint32_t waits_since;          /* for its turn: a number of probes */
    uint16_t transmissions;
    bool unsent, spreading; /* it has to be sent for the first time; again */
} SwimWatchRow;

typedef struct SwimWatchMember {
    char *config;
    bool alone; /* its node runs the program "swim" */
    SwimSettings settings;
    SwimWatchRow *rows; /* by name; NULL if it is not watched */
    NodeId name;
    unsigned known, live, alive, unsent, spreading; /* numbers of rows */
    bool joined;
    bool gossips;     /* it has planned a round */
    SimTime round_at; /* the last planned round, or 0 */

    SwimUpdate target; /* of the open probe; member 0: none */
    uint32_t sequence, probes;
    unsigned asked, silent;
    NodeId helpers[SWIM_CHOSEN_MAX];
    unsigned health;
    NodeId last_target;
    uint16_t *followers; /* by name: the target that last came after it */
    unsigned repeats;    /* targets in a row that were the same again */

    SimTime load_since;
    uint64_t load;
} SwimWatchMember;

/* A number that each member must draw at random when it begins. */
typedef struct SwimWatchDraw {
    uint64_t last;
    unsigned repeats;
} SwimWatchDraw;

typedef struct SwimWatchDraws {
    SwimWatchDraw sequence, gossip_phase;
} SwimWatchDraws;

typedef struct SwimWatchStep {
    SwimWatchDraws *draws; /* shared by all members */
    Checks *checks;
    unsigned node_count;
    NodeId self;
    SwimWatchMember *member;
    const Input *input;
    const Effects *fx;
    bool begins;
    SwimTimer timer; /* that is due, or 0 */
    uint64_t timer_number;
    NodeId from;
    SwimMessage heard; /* kind 0: nothing */
    /* Set by the checks, in the order below: */
    unsigned old_names; /* updates that give the node an earlier name */
    unsigned refutations;
    unsigned multicasts; /* messages that its own news calls for */
    unsigned sent[SWIM_EXCHANGE_REPLY + 1]; /* by kind, without answers */
    NodeId pinged;                          /* by a new probe, or 0 */
} SwimWatchStep;

#define SWIM_DEMAND(step, condition, check, ...)                               \
    do {                                                                       \
        if (!(condition)) {                                                    \
            checks_violate((step)->checks, check, (step)->self, __VA_ARGS__);  \
        }                                                                      \
    } while (0)

extern const CheckFamily swim_watch_family;
extern const char *const swim_watch_kinds[]; /* by SwimKind */

/* Returns the id that a timer has outside of its member (nodes/member.h). */
static inline TimerId
swim_watch_timer_id(SwimTimer timer, uint64_t number)
{
    return member_timer(CHANNEL_MEMBERSHIP, number << SWIM_TIMER_BITS | timer);
}

/* Returns the time to which the step has set a timer, or 0 if it has not. */
static inline SimTime
swim_watch_deadline(const SwimWatchStep *step, SwimTimer timer, uint64_t number)
{
    for (unsigned i = step->fx->count; i > 0; i--) {
        const Effect *effect = &step->fx->items[i - 1];

        if (effect->kind == EFFECT_TIMER &&
            effect->timer.id == swim_watch_timer_id(timer, number)) {
            return effect->timer.at;
        }
    }
    return 0;
}

/* Returns true if five members in a row have drawn this @value. */
static inline bool
swim_watch_repeats(SwimWatchDraw *draw, uint64_t value)
{
    draw->repeats = value == draw->last ? draw->repeats + 1 : 1;
    draw->last = value;
    return draw->repeats == 5;
}

/* Returns how often @member must send each update. */
unsigned swim_watch_transmissions(const SwimWatchMember *member);
/* Returns the number of confirmations that makes a suspicion shortest. */
unsigned swim_watch_confirmations(const SwimSettings *settings, unsigned live);
/* Returns how long @suspicion must last, give or take *@tolerance. */
SimTime swim_watch_suspicion(const SwimSettings *settings,
                             const SwimWatchSuspicion *suspicion,
                             SimTime *tolerance);
SimTime swim_watch_exchange_interval(const SwimWatchMember *member);
/* Returns how many members may get gossip, but at most @limit. */
unsigned swim_watch_listeners(const SwimWatchStep *step, unsigned limit);

void swim_watch_life(const SwimWatchStep *step);
void swim_watch_farewell(const SwimWatchStep *step);
void swim_watch_table(SwimWatchStep *step);
void swim_watch_own_row(const SwimWatchStep *step);
void swim_watch_messages(SwimWatchStep *step);
void swim_watch_probes(const SwimWatchStep *step);
void swim_watch_rounds(const SwimWatchStep *step);

#endif
