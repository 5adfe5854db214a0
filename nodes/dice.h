/* SPDX-License-Identifier: Apache-2.0 */
/* Random numbers that can be drawn again: each is a function of a key and a
 * counter, and of nothing else.
 *
 * A node program draws from the dice of its input:
 *
 *     uint64_t first = dice_u64(&input->dice, 0);
 *     uint64_t delay = dice_below(dice_u64(&input->dice, 1), 50 * SIM_MS);
 *
 * Draws with different keys do not affect each other. So a draw more or less in
 * one place of the simulation changes no random number anywhere else.
 *
 * The function is Philox2x64-10 by Salmon, Moraes, Dror and Shaw, "Parallel
 * random numbers: as easy as 1, 2, 3" (SC 2011). It has a key of 64 bits, a
 * counter of 128 bits and ten rounds, and passes the BigCrush tests. It is not
 * meant for cryptography. */
#ifndef SEEDBED_DICE_H
#define SEEDBED_DICE_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The randomness of one Input. Each input has its own. Draw from it with
 * dice_u64(), as often as you like. */
typedef struct Dice {
    uint64_t key;
    uint64_t counter;
} Dice;

/* Computes two random 64-bit words from @key and the counter (@high, @low).
 * Takes about 10 ns. */
static inline void
dice_block(uint64_t key, uint64_t high, uint64_t low, uint64_t out[2])
{
    for (int round = 0; round < 10; round++) {
        unsigned __int128 product =
            (unsigned __int128)0xD2B74407B1CE6E93u * low;

        low = (uint64_t)(product >> 64) ^ key ^ high;
        high = (uint64_t)product;
        key += 0x9E3779B97F4A7C15u;
    }
    out[0] = low;
    out[1] = high;
}

/* Returns random word number @index of @dice: 64 bits, uniformly distributed.
 * The same number always gives the same word, so use 0, 1, 2... within one
 * step. */
static inline uint64_t
dice_u64(const Dice *dice, uint64_t index)
{
    uint64_t out[2];

    dice_block(dice->key, dice->counter, index, out);
    return out[0];
}

/* Turns a random @word into a number from 0 to @bound - 1. No number is more
 * likely than another by more than 2^-64. */
static inline uint64_t
dice_below(uint64_t word, uint64_t bound)
{
    return (uint64_t)((unsigned __int128)word * bound >> 64);
}

/* A sequence of random numbers that counts its draws itself. The simulator uses
 * it; a node program has the dice of its inputs. */
typedef struct Stream {
    uint64_t key;
    uint64_t counter; /* draws so far */
} Stream;

/* Returns the next random word of @stream. */
static inline uint64_t
stream_u64(Stream *stream)
{
    uint64_t out[2];

    dice_block(stream->key, 0, stream->counter++, out);
    return out[0];
}

/* Returns the next random number of @stream, from 0 to @bound - 1. */
static inline uint64_t
stream_below(Stream *stream, uint64_t bound)
{
    return dice_below(stream_u64(stream), bound);
}

/* Returns a random time to the next of events that are independent of each
 * other and happen every @mean on average. This is von Neumann's method (1951):
 * it only compares random numbers, so there is no logarithm to round. The
 * length of a falling sequence decides whether its first number is taken. */
static inline uint64_t
stream_exponential(Stream *stream, uint64_t mean)
{
    for (uint64_t whole = 0;; whole += mean) {
        uint64_t first = stream_u64(stream);
        uint64_t last = first;
        uint64_t number = stream_u64(stream);
        int taken = 1;

        while (number < last) {
            taken = !taken;
            last = number;
            number = stream_u64(stream);
        }
        if (taken) {
            return whole + dice_below(first, mean);
        }
    }
}

#ifdef __cplusplus
}
#endif

#endif
