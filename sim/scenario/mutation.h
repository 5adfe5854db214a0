/* SPDX-License-Identifier: Apache-2.0 */
/* The key `mutation`: a bug that is planted between a node program and its
 * host. Its name is KIND:TARGET, with @GROUP if the group has a name. */
#ifndef SEEDBED_MUTATION_H
#define SEEDBED_MUTATION_H

#define MUTATION_NAME_SIZE 160u

typedef enum MutationKind {
    MUTATION_EARLY_SEND,
    MUTATION_EARLY_SYNC,
    MUTATION_NO_SYNC, /* the kinds up to here lose data only at a power loss */
    MUTATION_LOST_FILE,
    MUTATION_NO_SEND,
    MUTATION_SEND_TWICE,
    MUTATION_LOST_TIMER,
    MUTATION_NONE,
} MutationKind;

/* Returns MUTATION_NONE if @name is NULL or not the name of a mutation. */
MutationKind mutation_kind(const char *name);
const char *mutation_kind_name(MutationKind kind);
/* Returns what a mutation of @kind does, in a few words. */
const char *mutation_kind_text(MutationKind kind);

#endif
