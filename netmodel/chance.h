/* SPDX-License-Identifier: Apache-2.0 */
/* Probabilities as integers, in parts per billion. So percentages with up to
 * seven decimals are exact, and are printed as they were written. */
#ifndef SEEDBED_CHANCE_H
#define SEEDBED_CHANCE_H

#include <stdbool.h>
#include <stdint.h>

/* 0 = never, CHANCE_ONE = always. */
typedef uint32_t Chance;
#define CHANCE_ONE 1000000000u

/* Returns true with probability @chance, given a uniformly random 32-bit @word.
 * The error is below 2^-32. Never true for 0, always for CHANCE_ONE. */
static inline bool
chance_hit(Chance chance, uint32_t word)
{
    return ((uint64_t)word * CHANCE_ONE >> 32) < chance;
}

/* Returns the chance of an event if the one before it did happen (@last) or did
 * not. In the long run the rate is still @chance, and neighbours have the
 * correlation @correlation. This is the two-state Markov chain with P(hit|hit)
 * = p + c(1 - p) and P(hit|miss) = p(1 - c).
 *
 * netem does something else: it mixes in the previous random number. That
 * lowers small rates far below what was asked for (Salsano, Ludovici, Ordine
 * and Giannuzzi, "Definition of a general and intuitive loss model for packet
 * networks", 2012, section 2). So the words are the same as netem's, but here
 * the rate is kept. */
static inline Chance
chance_after(Chance chance, Chance correlation, bool last)
{
    uint64_t miss = last ? CHANCE_ONE - chance : chance;
    uint64_t kept = miss * (CHANCE_ONE - correlation) / CHANCE_ONE;

    return (Chance)(last ? CHANCE_ONE - kept : kept);
}

/* Returns the chance that at least one of two independent events happens. */
static inline Chance
chance_either(Chance a, Chance b)
{
    return (Chance)(a + (uint64_t)(CHANCE_ONE - a) * b / CHANCE_ONE);
}

#endif
