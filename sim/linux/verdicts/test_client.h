/* SPDX-License-Identifier: Apache-2.0 */
/* The results and the requests of one start of a client. */
#ifndef SEEDBED_TEST_CLIENT_H
#define SEEDBED_TEST_CLIENT_H

#include "sim/linux/containers/exchange_log.h"
#include "sim/linux/verdicts/test_output.h"

typedef struct TestClient {
    TestOutput *output; /* NULL before the first line */
    TestReport junit;
    char *cut_path;        /* the file that junit.cut is about */
    ExchangeLog *requests; /* NULL before its first step */
    SimTime began;         /* that step */
} TestClient;

/* Takes a step of the client. Adds the probes of panics that belong to its
 * tests to @panics, which may be NULL. */
void test_client_step(TestClient *client, const Record *record,
                      unsigned host_count, GPtrArray *panics);
/* Completes `junit`, and marks the failures that @faults excuse. */
void test_client_end(TestClient *client, const Scenario *scenario, NodeId id,
                     const GArray *faults);
void test_client_clear(TestClient *client);

#endif
