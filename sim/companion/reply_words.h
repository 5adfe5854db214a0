/* SPDX-License-Identifier: Apache-2.0 */
/* The reply that all replicated services share, in words. */
#ifndef SEEDBED_REPLY_WORDS_H
#define SEEDBED_REPLY_WORDS_H

#include "sim/companion/trace_words.h"

/* Works like CompanionChannel.message. @value_words() appends the value of a
 * successful reply, or returns false. */
bool reply_words(GString *name, GString *says, Slice bytes,
                 bool (*value_words)(GString *says, Slice value));

#endif
