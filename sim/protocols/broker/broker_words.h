/* SPDX-License-Identifier: Apache-2.0 */
/* The broker's packets, facts and records in words. */
#ifndef SEEDBED_BROKER_WORDS_H
#define SEEDBED_BROKER_WORDS_H

#include "sim/companion/trace_words.h"

extern const CompanionChannel broker_words_channels[];
extern const CompanionProbe broker_words_probes[];

/* Returns the name of a BrokerStatus. */
const char *broker_words_status(uint64_t status);

#endif
