/* SPDX-License-Identifier: Apache-2.0 */
/* The kinds of mutations. */
#include "sim/scenario/mutation.h"

#include <glib.h>

static const struct {
    const char *name, *text;
} kinds[MUTATION_NONE] = {
    {"early-send", "the message does not wait for its sync"},
    {"early-sync", "the node goes on before its syncs are done"},
    {"no-sync", "a sync of the file does nothing"},
    {"lost-file", "the file is forgotten at a restart"},
    {"no-send", "the message is never sent"},
    {"send-twice", "the message is sent twice"},
    {"lost-timer", "the timer never rings"},
};

MutationKind
mutation_kind(const char *name)
{
    if (name == NULL || strlen(name) >= MUTATION_NAME_SIZE) {
        return MUTATION_NONE;
    }
    for (MutationKind kind = 0; kind < MUTATION_NONE; kind++) {
        size_t length = strlen(kinds[kind].name);

        if (strncmp(name, kinds[kind].name, length) == 0 &&
            name[length] == ':' && name[length + 1] != '\0') {
            return kind;
        }
    }
    return MUTATION_NONE;
}

const char *
mutation_kind_name(MutationKind kind)
{
    g_assert(kind < MUTATION_NONE);
    return kinds[kind].name;
}

const char *
mutation_kind_text(MutationKind kind)
{
    g_assert(kind < MUTATION_NONE);
    return kinds[kind].text;
}
