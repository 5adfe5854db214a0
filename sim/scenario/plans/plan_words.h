/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a line of the plan as a sentence. */
#ifndef SEEDBED_PLAN_WORDS_H
#define SEEDBED_PLAN_WORDS_H

#include "sim/scenario/plan.h"

/* Returns "at 5.2 s power loss of the leader for 300 ms". That is the time
 * in a run whose plan counts from @origin. The caller owns the text. */
char *plan_words(const Fault *fault, SimTime origin);

#endif
