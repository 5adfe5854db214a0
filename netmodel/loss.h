/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which packets are lost: independently or with correlation, in bursts
 * after Gilbert and Elliott, or by netem's Markov chain with four states.
 *
 * Gilbert, "Capacity of a burst-noise channel" (1960); Elliott, "Estimates of
 * error rates for codes on burst-noise channels" (1963); Salsano et al.,
 * "Definition of a general and intuitive loss model for packet networks and its
 * implementation in the Netem module in the Linux kernel" (2012). */
#ifndef SEEDBED_LOSS_H
#define SEEDBED_LOSS_H

#include "netmodel/chance.h"

typedef enum LossModel {
    LOSS_MODEL_NONE = 0,
    LOSS_MODEL_RANDOM,
    LOSS_MODEL_STATE,   /* a Markov chain with four states */
    LOSS_MODEL_GEMODEL, /* Gilbert-Elliott */
} LossModel;

/* The settings of a loss model. Members of other models are 0. */
typedef struct LossConfig {
    LossModel model;
    Chance chance;      /* random: the chance that a packet is lost */
    Chance correlation; /* random: correlation with the packet before */
    Chance p13;         /* state: from 1 (received, no burst) to 3 (lost in a
                         * burst) */
    Chance p31;         /* state: from 3 to 1 */
    Chance p32;         /* state: from 3 to 2 (received during a burst) */
    Chance p23;         /* state: from 2 to 3 */
    Chance p14;         /* state: from 1 to 4 (a single loss) */
    Chance p;           /* gemodel: from the good state to the bad one */
    Chance r;           /* gemodel: from the bad state to the good one */
    Chance bad_loss;    /* gemodel: 1 - h, loss in the bad state */
    Chance good_loss;   /* gemodel: 1 - k, loss in the good state */
} LossConfig;

/* What a link remembers between packets. All zero is the beginning: the good
 * state, and nothing lost. */
typedef struct LossState {
    LossModel model; /* the model that @state belongs to */
    uint32_t state;  /* 0: good, or state 1; for the others see loss.c */
} LossState;

typedef enum LossResult {
    LOSS_KEPT = 0,
    LOSS_ALONE, /* lost, but not in a burst or in the bad state */
    LOSS_BURST, /* lost in a burst, or in the bad state */
} LossResult;

/* Decides the fate of one packet with one uniformly random @word. Only @state
 * carries anything over from earlier packets. If the model has changed, it
 * begins anew. */
LossResult loss_draw(const LossConfig *config, LossState *state, uint64_t word);

/* Returns the loss rate that @config gives in the long run, for reports and
 * tests. Exact to one part per billion. */
Chance loss_rate(const LossConfig *config);

/* Returns a model with the mean loss of two links in a row. If both lose
 * packets, it keeps the bursts of at most one. */
LossConfig loss_chain(const LossConfig *a, const LossConfig *b);

#endif
