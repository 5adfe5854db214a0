/* SPDX-License-Identifier: Apache-2.0 */
/* A counter with a lease. The model has no clock, so a lease may end at any
 * moment, and "acquire" is always possible. But only the last client that
 * acquired it can add. */
#include <glib.h>
#include <inttypes.h>
#include <string.h>

#include "sim/linearizability/linear_models.h"
#include "sim/linearizability/linear_models_private.h"

typedef struct Lease {
    uint64_t holder; /* the word for it; LINEAR_ABSENT: nobody */
    uint64_t count;
} Lease;

/* words[]: the verb; the holder, or the count that was read; whether that is
 * known. */
typedef enum Verb { VERB_READ = 1, VERB_ADD, VERB_ACQUIRE } Verb;

static uint64_t
begin(LinearTools *tools)
{
    const Lease none = {0};

    return tools->bytes(tools, &none, sizeof(none));
}

static bool
asked(LinearTools *tools, const char *function, uint64_t key,
      LinearValues values, LinearCall *call, const char **expected)
{
    (void)key;
    *expected = "read, or add or acquire with the name of the holder";
    if (strcmp(function, "read") == 0) {
        call->words[0] = VERB_READ;
        call->reads_only = true;
        return true;
    }
    if (values.count != 1 || values.items[0].kind == LINEAR_NULL) {
        return false;
    }
    call->words[0] = strcmp(function, "add") == 0 ? VERB_ADD : VERB_ACQUIRE;
    call->words[1] = tools->value(tools, &values.items[0]);
    return call->words[0] == VERB_ADD || strcmp(function, "acquire") == 0;
}

/* Reads a count that is a number, or a text of decimal digits. */
static bool
count_of(const LinearValue *value, uint64_t *count)
{
    g_autofree char *text = NULL;

    if (value->kind == LINEAR_NUMBER) {
        *count = (uint64_t)value->number;
        return true;
    }
    if (value->kind != LINEAR_BYTES) {
        return false;
    }
    text = g_strndup(value->data, value->size);
    return g_ascii_string_to_unsigned(text, 10, 0, UINT64_MAX, count, NULL);
}

static bool
told(LinearTools *tools, LinearCall *call, const LinearValues *values,
     const char **expected)
{
    *expected = "a count";
    if (call->words[0] != VERB_READ) {
        return linear_models_take_value(tools, values, &call->words[1]);
    }
    call->words[1] = 0;
    call->words[2] = values != NULL;
    return values == NULL ||
           (values->count == 1 && count_of(&values->items[0], &call->words[1]));
}

static bool
step(LinearTools *tools, uint64_t state, const LinearCall *call, uint64_t *next)
{
    size_t size;
    Lease lease = *(const Lease *)tools->bytes_of(tools, state, &size);

    *next = state;
    if (call->words[0] == VERB_READ) {
        return call->words[2] == 0 || call->words[1] == lease.count;
    }
    if (call->words[0] == VERB_ACQUIRE) {
        lease.holder = call->words[1];
    } else if (lease.holder == call->words[1]) {
        lease.count++;
    } else {
        return false;
    }
    *next = tools->bytes(tools, &lease, sizeof(lease));
    return true;
}

static void
call_text(LinearTools *tools, const LinearCall *call, char *text, size_t size)
{
    if (call->words[0] != VERB_READ) {
        g_strlcpy(text, call->words[0] == VERB_ADD ? "add by " : "acquire by ",
                  size);
        linear_models_value_text(tools, call->words[1], text, size);
    } else if (call->words[2] != 0) {
        g_snprintf(text, size, "read -> %" PRIu64, call->words[1]);
    } else {
        g_strlcpy(text, "read", size);
    }
}

static void
state_text(LinearTools *tools, uint64_t state, char *text, size_t size)
{
    size_t bytes;
    const Lease *lease = tools->bytes_of(tools, state, &bytes);

    g_snprintf(text, size, "%" PRIu64 ", lease of ", lease->count);
    linear_models_value_text(tools, lease->holder, text, size);
}

const LinearModel linear_models_lease = {
    .abi = LINEAR_MODEL_ABI,
    .name = "lease",
    .summary = "read, add, acquire: a counter with a lease, as raft-counter",
    .begin = begin,
    .asked = asked,
    .told = told,
    .step = step,
    .call_text = call_text,
    .state_text = state_text,
};
