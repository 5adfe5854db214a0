/* SPDX-License-Identifier: Apache-2.0 */
/* When the faults of a run were in force, for judging its tests. */
#ifndef SEEDBED_TEST_FAULTS_H
#define SEEDBED_TEST_FAULTS_H

#include "sim/engine/record.h"
#include "sim/scenario/plan.h"

/* The default of clients[].tests.recovery. */
#define TEST_FAULTS_RECOVERY (10 * SIM_S)

typedef struct TestFault {
    uint64_t number;
    FaultKind kind;
    SimTime began, ended; /* SIM_NEVER: it is still in force */
    uint8_t *hosts;       /* by id: not 0 if the host was hit */
} TestFault;

/* Returns an empty array of TestFault, which the caller owns. */
GArray *test_faults_new(void);
void test_faults_fact(GArray *faults, const Fact *fact, unsigned host_count,
                      SimTime now);
/* Returns a fault that was in force between @from and @to, or at most @recovery
 * before, or NULL. If @recovery is 0, it is the default, and longer after a
 * long outage. Of several, returns the likeliest cause of trouble with @peer,
 * which may be 0. */
const TestFault *test_faults_near(const GArray *faults, SimTime from,
                                  SimTime to, SimTime recovery, NodeId peer);

#endif
