/* SPDX-License-Identifier: Apache-2.0 */
/* What the requests of a client have to do with each other. */
#ifndef SEEDBED_TEST_REQUESTS_H
#define SEEDBED_TEST_REQUESTS_H

#include "sim/linux/containers/exchange_log.h"

/* Returns exchange_log_all(), with the last members of Exchange filled in. An
 * answer that admits trouble near one of the @faults gets READER_UNAVAILABLE.
 * A commit gets the target of its write. */
const GPtrArray *test_requests_mark(ExchangeLog *log, const GArray *faults,
                                    SimTime recovery);

#endif
