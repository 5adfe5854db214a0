/* SPDX-License-Identifier: Apache-2.0 */
/* Counts over time how many things are in each of a few states. The memory is
 * fixed: when the intervals are used up, each two of them become one. */
#ifndef SEEDBED_VIEWS_TALLY_H
#define SEEDBED_VIEWS_TALLY_H

#include "nodes/node.h"

#define VIEWS_TALLY_STATES    8u
#define VIEWS_TALLY_INTERVALS 200u

/* All 0 is an empty tally. State 0 is not counted. */
typedef struct ViewsTally {
    unsigned now[VIEWS_TALLY_STATES];
    unsigned doublings; /* of the intervals */
    uint64_t until_us;  /* the sums are complete up to this time */
    /* Things times microseconds. */
    uint64_t sums[VIEWS_TALLY_INTERVALS][VIEWS_TALLY_STATES];
} ViewsTally;

/* Moves one thing from one state to another. Time must not go back. */
void views_tally_move(ViewsTally *tally, SimTime at, unsigned from,
                      unsigned to);
/* Completes the sums up to @at. */
void views_tally_advance(ViewsTally *tally, SimTime at);
/* Advances both to @at, and adds the sums of @part to @total. */
void views_tally_add(ViewsTally *total, ViewsTally *part, SimTime at);
/* Returns the length of an interval. */
SimTime views_tally_interval(const ViewsTally *tally);

#endif
