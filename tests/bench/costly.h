/* SPDX-License-Identifier: Apache-2.0 */
/* The work of a step of costly.c, which parallel.c also needs to time it. */
#ifndef SEEDBED_BENCH_COSTLY_H
#define SEEDBED_BENCH_COSTLY_H

#include "nodes/dice.h"

/* Each round needs the result of the one before, so none can be left out. */
static inline uint64_t
costly_work(uint64_t word, uint64_t rounds)
{
    for (uint64_t i = 0; i < rounds; i++) {
        word = dice_u64(&(Dice){1, i}, word);
    }
    return word;
}

#endif
