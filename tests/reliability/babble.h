/* SPDX-License-Identifier: Apache-2.0 */
/* Makes all that one hostile client sends: a valid dialogue with mutations, an
 * HTTP request, or garbage. */
#ifndef SEEDBED_BABBLE_H
#define SEEDBED_BABBLE_H

#include <glib.h>
#include <stdint.h>

#include "proto/broker.pb-c.h"

/* The kinds of packets are below this number. */
#define BABBLE_KINDS (seedbed__broker__kind__descriptor.n_values)

/* Returns the settings of the topics that the dialogues use. The caller frees
 * them. */
char *babble_settings(void);
/* Returns dialogue @number, which depends only on the arguments. The caller
 * owns it. */
GByteArray *babble_make(uint32_t seed, uint32_t number);

#endif
