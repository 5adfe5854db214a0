/* SPDX-License-Identifier: Apache-2.0 */
/* How the models of registers store their operations and read their values. */
#ifndef SEEDBED_LINEAR_MODELS_KV_H
#define SEEDBED_LINEAR_MODELS_KV_H

#include <glib.h>
#include <inttypes.h>

#include "nodes/bytes.h"
#include "sim/linear_model.h"

/* words[]: the verb, the value, and what a cas expects; words[3] is the key
 * when all keys are one object. */
typedef enum Verb {
    VERB_READ = 1, /* not known to have ended, or known and the value read */
    VERB_READ_VALUE,
    VERB_WRITE,
    VERB_CAS,
    VERB_APPEND,
    VERB_DELETE,
    VERB_REFUSED_CAS, /* the value was another one */
} Verb;

typedef struct KvDigits {
    char text[24];
} KvDigits;

/* Returns the text to which an append adds in state @word. For null it is
 * empty. For a number it is the digits, which are stored in @digits. */
static inline Slice
linear_models_kv_text(LinearTools *tools, uint64_t word, KvDigits *digits)
{
    LinearValue value = tools->value_of(tools, word);

    if (value.kind == LINEAR_NUMBER) {
        g_snprintf(digits->text, sizeof(digits->text), "%" PRId64,
                   value.number);
        return slice_text(digits->text);
    }
    return slice_of(value.size > 0 ? value.data : "", value.size);
}

#endif
