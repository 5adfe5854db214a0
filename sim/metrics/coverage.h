/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the abstract states that a run passed through: how many leaders there
 * are, how far terms and logs differ, and which faults are in force. Two runs
 * with the same states tested the same situations, whatever their seeds. A
 * sweep counts in how many runs each state was seen, and estimates how likely
 * the next seed shows a new one. */
#ifndef SEEDBED_COVERAGE_H
#define SEEDBED_COVERAGE_H

#include <stdbool.h>

#include "sim/metrics/cluster_view.h"

#define COVERAGE_STATES_MAX 2048u
#define COVERAGE_TEXT_SIZE  256u

/* A packed state, never 0. It names no node, so clusters of all sizes have the
 * same states. */
typedef uint32_t CoverageState;

typedef struct Coverage Coverage;

/* @view is borrowed. Update it with each record before coverage_observe(). */
Coverage *coverage_new(const ClusterView *view);
void coverage_free(Coverage *coverage);
/* Call it after every record, in order. It takes O(nodes), but only if the
 * state may have changed. */
void coverage_observe(Coverage *coverage, const Record *record);
/* Returns how many different states were seen, and fills in @states in the
 * order of their numbers. At most COVERAGE_STATES_MAX states are kept. */
unsigned coverage_states(const Coverage *coverage,
                         CoverageState states[COVERAGE_STATES_MAX]);
/* Describes a state: "1 leader, 1 candidate, terms 1 apart, ...; network
 * cut". */
void coverage_text(CoverageState state, char text[COVERAGE_TEXT_SIZE]);

/* Returns the bits of a state that tell something about the program. The others
 * say which faults are in force, how many nodes are down, or that there is one
 * leader. */
CoverageState coverage_program_bits(void);

/* Estimates how likely the next seed shows a state that none of @seeds did.
 * @lonely of them have shown a state that no other seed did. This is the
 * leave-one-out form of Good and Turing's estimate (I. J. Good, "The population
 * frequencies of species and the estimation of population parameters", 1953).
 * With 95 % confidence, the chance is below @high (Wilson's score interval,
 * one-sided). */
typedef struct CoverageChance {
    double likely, high;
} CoverageChance;
CoverageChance coverage_chance(uint64_t seeds, uint64_t lonely);

#endif
