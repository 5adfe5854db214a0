/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and stores the messages of try_record.proto. They live in an arena,
 * and may point to texts that live longer. */
#ifndef SEEDBED_TRY_RECORD_H
#define SEEDBED_TRY_RECORD_H

#include <json-glib/json-glib.h>

#include "nodes/tables/arena.h"
#include "sim/linux/requests/answer.h"
#include "sim/seedbed_test/tries/judge/try_record.pb-c.h"

G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(Arena, arena_clear)

/* Returns an empty message, such as one of the @type try_table. */
#define TRY_RECORD_NEW(arena, type) try_record_new(arena, &type##__descriptor)
/* Appends the pointer @item to a repeated @field that has grown only so. */
#define TRY_RECORD_ADD(arena, message, field, item)                            \
    ((message)->field = try_record_add(arena, (void *)(message)->field,        \
                                       &(message)->n_##field, item))

void *try_record_new(Arena *arena, const ProtobufCMessageDescriptor *type);
void *try_record_add(Arena *arena, void *items, size_t *count,
                     const void *item);
char *try_record_text(Arena *arena, const char *format, ...)
    G_GNUC_PRINTF(2, 3);
bool try_record_has(char *const *texts, size_t count, const char *text);
/* The caller owns the result. */
JsonNode *try_record_json(const void *message);

/* These return NULL if there is none. */
TryObservation *try_record_find(const TryEvidence *evidence,
                                TryExperiment experiment, TrySide side);
TryTable *try_record_table(const TryState *state, const char *name);
/* Returns why @service could not be read. */
const char *try_record_unread(const TryState *state, const char *service);
/* Returns the later request of @other that stands for number @index of @one.
 * Tests may overlap, so only requests with one name keep their order. Of a
 * poll, only the last answer counts. */
TryAsked *try_record_twin(const TryObservation *one, size_t index,
                          const TryObservation *other);
AnswerClaim try_record_claim(const TryAsked *got, const TryAsked *usual);

/* Returns a copy without the rows and answers that all runs agree on. */
TryEvidence *try_record_pruned(Arena *arena, TryEvidence *evidence);

#endif
