/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the messages of clients and the key-value service: see
 * CompanionChannel. */
#ifndef SEEDBED_KV_WORDS_H
#define SEEDBED_KV_WORDS_H

#include <glib.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "nodes/node.h"

bool kv_words_message(Channel channel, GString *name, GString *says,
                      bool to_opener, const uint8_t *data, size_t size);

#endif
