/* SPDX-License-Identifier: Apache-2.0 */
/* When the faults of a run were in force, for judging its tests. */
#ifndef SEEDBED_TEST_FAULTS_H
#define SEEDBED_TEST_FAULTS_H

#include "sim/engine/record.h"
#include "sim/scenario/scenario.h"

/* The default of clients[].tests.recovery. */
#define TEST_FAULTS_RECOVERY (10 * SIM_S)
/* As a time to recover: the fault has to be in force. */
#define TEST_FAULTS_IN_FORCE ((SimTime)1)

typedef struct TestFault {
    uint64_t number;
    FaultKind kind;
    SimTime began, ended; /* SIM_NEVER: it is still in force */
    uint8_t *hosts;       /* by id: not 0 if the host was hit */
    bool extends;         /* the scenario has faults.extend_run */
    SimTime lingers;      /* how much later a correct program may notice it */
    /* For a stop: the containers that have not started again, and when the last
     * one is killed at the latest. */
    unsigned stopping;
    SimTime killed_by;
} TestFault;

/* Returns an empty array of TestFault, which the caller owns. */
GArray *test_faults_new(void);
/* Returns a new array with one fault, which hits all hosts at all times. */
GArray *test_faults_everywhere(void);
void test_faults_fact(GArray *faults, const Fact *fact,
                      const Scenario *scenario, SimTime now);
/* Returns a fault that was in force between @from and @to, or at most @recovery
 * before, or NULL. If @recovery is 0, it is the default. A long outage adds to
 * the default, and with faults.extend_run to any @recovery. Of several faults,
 * returns the likeliest cause of trouble with @peer, which may be 0. */
const TestFault *test_faults_near(const GArray *faults, SimTime from,
                                  SimTime to, SimTime recovery, NodeId peer);

#endif
