/* SPDX-License-Identifier: Apache-2.0 */
/* A sender and a receiver of traffic.c on one topic. */
#ifndef SEEDBED_PAIR_H
#define SEEDBED_PAIR_H

#include "tests/mycelium/actor.h"

#define PAIR_ENDLESS UINT64_MAX

typedef struct Pair {
    Actor sender, receiver;
} Pair;

Pair pair_start(const char *topic, unsigned size);
/* Lets only the sender begin a series. @rate is a multiple of 1000, or 0. */
void pair_send(Pair *pair, uint64_t count, unsigned rate);
/* Lets both begin. */
void pair_begin(Pair *pair, uint64_t count, unsigned rate);
/* Waits for both, and ends an endless series first. Demands that all messages
 * came once, and that no connection broke. Returns their number. */
uint64_t pair_wait(Pair *pair, uint64_t count);
/* Prints the figures of the last series. */
void pair_print(const Pair *pair);
void pair_finish(Pair *pair);

#endif
