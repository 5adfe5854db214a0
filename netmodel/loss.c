/* SPDX-License-Identifier: Apache-2.0 */
/* The loss models. Each packet takes one random word: its high half moves the
 * Markov chain, its low half decides within a state. */
#include "netmodel/loss.h"

#include <glib.h>

/* Salsano et al. number the states 1 to 4. Here 1 is 0, so that zeroed memory
 * is the beginning. The other models have 0 for received or good, and 1 for
 * lost or bad. */
enum {
    RECEIVED_IN_GAP = 0,
    RECEIVED_IN_BURST = 2,
    LOST_IN_BURST = 3,
    LOST_IN_GAP = 4,
};

static LossResult draw_random(const LossConfig *config, LossState *state,
                              uint32_t word);
static LossResult draw_state(const LossConfig *config, LossState *state,
                             uint32_t word);
static LossResult draw_gemodel(const LossConfig *config, LossState *state,
                               uint32_t move, uint32_t word);

LossResult
loss_draw(const LossConfig *config, LossState *state, uint64_t word)
{
    uint32_t high = (uint32_t)(word >> 32);

    if (state->model != config->model) {
        *state = (LossState){.model = config->model};
    }
    switch (config->model) {
    case LOSS_MODEL_NONE:
        return LOSS_KEPT;
    case LOSS_MODEL_RANDOM:
        return draw_random(config, state, high);
    case LOSS_MODEL_STATE:
        return draw_state(config, state, high);
    case LOSS_MODEL_GEMODEL:
        return draw_gemodel(config, state, high, (uint32_t)word);
    }
    g_assert_not_reached();
}

static LossResult
draw_random(const LossConfig *config, LossState *state, uint32_t word)
{
    Chance chance =
        chance_after(config->chance, config->correlation, state->state != 0);
    bool lost = chance_hit(chance, word);

    state->state = lost;
    return lost ? LOSS_ALONE : LOSS_KEPT;
}

/* As in netem, the chain moves first, and the new state decides about the
 * packet. From state 3 (lost in a burst), a move to 2 or 1 delivers the packet,
 * and staying loses it. After a single loss the next packet is always
 * received. */
static LossResult
draw_state(const LossConfig *config, LossState *state, uint32_t word)
{
    switch (state->state) {
    case RECEIVED_IN_GAP:
        if (chance_hit(config->p14, word)) {
            state->state = LOST_IN_GAP;
        } else if (chance_hit(config->p14 + config->p13, word)) {
            state->state = LOST_IN_BURST;
        }
        break;
    case RECEIVED_IN_BURST:
        if (chance_hit(config->p23, word)) {
            state->state = LOST_IN_BURST;
        }
        break;
    case LOST_IN_BURST:
        if (chance_hit(config->p32, word)) {
            state->state = RECEIVED_IN_BURST;
        } else if (chance_hit(config->p32 + config->p31, word)) {
            state->state = RECEIVED_IN_GAP;
        }
        break;
    case LOST_IN_GAP:
        state->state = RECEIVED_IN_GAP;
        break;
    default:
        g_assert_not_reached();
    }
    switch (state->state) {
    case LOST_IN_BURST:
        return LOSS_BURST;
    case LOST_IN_GAP:
        return LOSS_ALONE;
    default:
        return LOSS_KEPT;
    }
}

/* Elliott's channel. As in netem, the current state decides about the packet,
 * and then the channel moves for the next one. */
static LossResult
draw_gemodel(const LossConfig *config, LossState *state, uint32_t move,
             uint32_t word)
{
    bool bad = state->state != 0;
    bool lost = chance_hit(bad ? config->bad_loss : config->good_loss, word);

    if (chance_hit(bad ? config->r : config->p, move)) {
        state->state = !bad;
    }
    if (!lost) {
        return LOSS_KEPT;
    }
    return bad ? LOSS_BURST : LOSS_ALONE;
}

/* Computes how often each state occurs in the long run, from the fact that a
 * state is left as often as it is entered. The weights are products of chances
 * and need 128 bits. */
Chance
loss_rate(const LossConfig *config)
{
    typedef unsigned __int128 Wide;
    Wide lost = 0, all = 1;

    switch (config->model) {
    case LOSS_MODEL_NONE:
        return 0;
    case LOSS_MODEL_RANDOM:
        return config->chance;
    case LOSS_MODEL_GEMODEL:
        /* The bad state has the share p / (p + r). If p is 0, the channel never
         * leaves the good state. */
        all = (Wide)config->p + config->r;
        if (config->p == 0) {
            return config->good_loss;
        }
        lost = (Wide)config->p * config->bad_loss +
               (Wide)config->r * config->good_loss;
        return (Chance)(lost / all);
    case LOSS_MODEL_STATE: {
        /* The shares of the four states follow from pi4 = p14 pi1, p13 pi1 =
         * p31 pi3 and p32 pi3 = p23 pi2. First the cases in which a state is
         * never left. */
        if (config->p13 == 0) {
            all = (Wide)CHANCE_ONE + config->p14;
            return (Chance)((Wide)config->p14 * CHANCE_ONE / all);
        }
        if (config->p32 != 0 && config->p23 == 0) {
            return 0; /* the chain ends in state 2 */
        }
        if (config->p31 == 0) {
            /* Only states 2 and 3 remain: pi3 = p23 / (p23 + p32). */
            all = (Wide)config->p23 + config->p32;
            return config->p32 == 0
                       ? CHANCE_ONE
                       : (Chance)((Wide)config->p23 * CHANCE_ONE / all);
        }
        Wide p23 = config->p32 == 0 ? CHANCE_ONE : config->p23;
        Wide one = (Wide)config->p31 * p23;
        Wide two = (Wide)config->p13 * config->p32;
        Wide three = (Wide)config->p13 * p23;
        Wide four = one * config->p14 / CHANCE_ONE;

        lost = three + four;
        all = one + two + three + four;
        return (Chance)(lost * CHANCE_ONE / all);
    }
    }
    g_assert_not_reached();
}

LossConfig
loss_chain(const LossConfig *a, const LossConfig *b)
{
    bool swap = loss_rate(a) == 0 ||
                (b->model == LOSS_MODEL_GEMODEL && loss_rate(b) > loss_rate(a));
    LossConfig both = swap ? *b : *a;
    Chance more = loss_rate(swap ? a : b);

    if (both.model == LOSS_MODEL_GEMODEL) {
        both.good_loss = chance_either(both.good_loss, more);
        both.bad_loss = chance_either(both.bad_loss, more);
    } else if (more > 0) {
        both = (LossConfig){.model = LOSS_MODEL_RANDOM,
                            .chance = chance_either(loss_rate(&both), more),
                            .correlation = both.correlation};
    }
    return both;
}
