/* SPDX-License-Identifier: Apache-2.0 */
/* Between processes, messages are packed. In files, they are JSON. */
#include "sim/seedbed_test/tries/judge/try_record.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/tables/message_json.h"
#include "sim/util/json_read.h"

/* Beyond so many later requests, a finding keeps only those that differ. */
#define LATER_KEPT 100u

void *
try_record_new(Arena *arena, const ProtobufCMessageDescriptor *type)
{
    void *message = arena_alloc(arena, type->sizeof_message);

    protobuf_c_message_init(type, message);
    return message;
}

/* The array is full whenever its length is a power of two. */
void *
try_record_add(Arena *arena, void *items, size_t *count, const void *item)
{
    const void **all = items;

    g_assert(item != NULL);
    if ((*count & (*count - 1)) == 0) {
        all = arena_alloc(arena, MAX(2 * *count, 1) * sizeof item);
        for (size_t i = 0; i < *count; i++) {
            all[i] = ((void **)items)[i];
        }
    }
    all[(*count)++] = item;
    return (void *)all;
}

char *
try_record_text(Arena *arena, const char *format, ...)
{
    g_autofree char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return memcpy(arena_alloc(arena, strlen(text) + 1), text, strlen(text) + 1);
}

bool
try_record_has(char *const *texts, size_t count, const char *text)
{
    while (count > 0 && strcmp(texts[count - 1], text) != 0) {
        count--;
    }
    return count > 0;
}

JsonNode *
try_record_json(const void *message)
{
    g_autoptr(GString) text = g_string_new(NULL);
    JsonNode *node;

    message_json_write(message, text);
    node = json_read_parse(text->str);
    g_assert(node != NULL);
    return node;
}

TryObservation *
try_record_find(const TryEvidence *evidence, TryExperiment experiment,
                TrySide side)
{
    for (size_t i = 0; i < evidence->n_observations; i++) {
        TryObservation *one = evidence->observations[i];

        if (one->experiment == experiment && one->side == side) {
            return one;
        }
    }
    return NULL;
}

static int
by_name(const void *name, const void *table)
{
    return strcmp(name, (*(TryTable *const *)table)->name);
}

TryTable *
try_record_table(const TryState *state, const char *name)
{
    TryTable **found = state != NULL && state->n_tables > 0
                           ? bsearch(name, state->tables, state->n_tables,
                                     sizeof(void *), by_name)
                           : NULL;

    return found != NULL ? *found : NULL;
}

const char *
try_record_unread(const TryState *state, const char *service)
{
    g_assert(state->n_reasons == state->n_unread);
    for (size_t i = 0; i < state->n_unread; i++) {
        if (strcmp(state->unread[i], service) == 0) {
            return state->reasons[i];
        }
    }
    return NULL;
}

TryAsked *
try_record_twin(const TryObservation *one, size_t index,
                const TryObservation *other)
{
    size_t earlier = 0;

    g_assert(index < one->n_later);
    for (size_t i = 0; i < index; i++) {
        earlier += !one->later[i]->polls &&
                   strcmp(one->later[i]->name, one->later[index]->name) == 0;
    }
    for (size_t i = 0; !one->later[index]->polls && i < other->n_later; i++) {
        if (!other->later[i]->polls &&
            strcmp(other->later[i]->name, one->later[index]->name) == 0 &&
            earlier-- == 0) {
            return other->later[i];
        }
    }
    return NULL;
}

static Answer
answer_of(const TryAsked *asked)
{
    return (Answer){asked->status, asked->location, asked->content,
                    asked->shape,  asked->trouble,  asked->readable,
                    asked->headers};
}

AnswerClaim
try_record_claim(const TryAsked *got, const TryAsked *usual)
{
    Answer pair[] = {answer_of(got), answer_of(usual)};

    return answer_claim(&pair[0], &pair[1]);
}

/* Takes @key. Without @all, counts it; else returns true if that is its
 * count. */
static bool
is_common(GHashTable *counts, char *key, unsigned all)
{
    unsigned count = GPOINTER_TO_UINT(g_hash_table_lookup(counts, key));

    g_hash_table_insert(counts, key, GUINT_TO_POINTER(count + (all == 0)));
    return all != 0 && count == all;
}

/* Unchanged tables show that a store has outlived a restart. */
static bool
keeps_tables(const TryEvidence *evidence)
{
    return try_record_find(evidence, TRY_EXPERIMENT__RESTARTED,
                           TRY_SIDE__TRIED) != NULL;
}

static void
prune_state(TryState *state, bool keeps, GHashTable *counts, unsigned all)
{
    size_t tables = 0;

    for (size_t i = 0; i < state->n_tables; i++) {
        TryTable *table = state->tables[i];
        const char *last = NULL;
        size_t rows = 0, turn = 0;

        for (size_t k = 0; k < table->n_rows; k++) {
            turn = g_strcmp0(last, table->rows[k]) == 0 ? turn + 1 : 0;
            last = table->rows[rows] = table->rows[k];
            rows += !is_common(
                counts, g_strdup_printf("%s\n%zu %s", table->name, turn, last),
                all);
        }
        table->n_rows = rows;
        state->tables[tables] = table;
        tables += !is_common(counts,
                             g_strdup_printf("%s\t%" PRId64 " %s", table->name,
                                             table->count, table->sums),
                             all) ||
                  rows > 0 || keeps;
    }
    state->n_tables = tables;
}

/* Only the first answer that differs without an error is judged. */
static void
prune_later(TryObservation *tried, TryObservation *after)
{
    g_autoptr(GHashTable) needed = g_hash_table_new(NULL, NULL);
    TryObservation *both[] = {tried, after};

    for (size_t i = 0; i < tried->n_later && g_hash_table_size(needed) < 10;
         i++) {
        TryAsked *twin = try_record_twin(tried, i, after);

        if (twin != NULL && twin->shape != tried->later[i]->shape) {
            g_hash_table_add(needed, twin);
            g_hash_table_add(needed, tried->later[i]);
        }
    }
    for (size_t k = 0; k < G_N_ELEMENTS(both); k++) {
        size_t count = 0;

        for (size_t i = 0; i < both[k]->n_later; i++) {
            TryAsked *one = both[k]->later[count] = both[k]->later[i];

            count += i < LATER_KEPT || g_hash_table_contains(needed, one);
            one->request.len = one->write.len = 0;
            if (!g_hash_table_contains(needed, one)) {
                one->content = one->headers = one->touches = (char *)"";
            }
        }
        both[k]->n_later = count;
    }
}

/* Returns true if all states have @table itself, which none has read again. */
static bool
is_shared(const TryEvidence *evidence, const TryTable *table)
{
    bool shared = table->stamp[0] != '\0' && !keeps_tables(evidence);

    for (size_t i = 0; shared && i < evidence->n_observations; i++) {
        const TryState *state = evidence->observations[i]->state;

        shared = state == NULL || try_record_table(state, table->name) == table;
    }
    return shared;
}

/* Returns a deep copy without such tables, which may be large. */
static TryEvidence *
copy_of(Arena *arena, const TryEvidence *evidence)
{
    const ProtobufCMessageDescriptor *type = &try_evidence__descriptor;
    TryEvidence light = *evidence;

    light.n_observations = 0;
    light.observations = NULL;
    for (size_t i = 0; i < evidence->n_observations; i++) {
        TryObservation *one = TRY_RECORD_NEW(arena, try_observation);
        const TryState *state = evidence->observations[i]->state;

        *one = *evidence->observations[i];
        TRY_RECORD_ADD(arena, &light, observations, one);
        if (state == NULL) {
            continue;
        }
        one->state = TRY_RECORD_NEW(arena, try_state);
        *one->state = *state;
        one->state->n_tables = 0;
        one->state->tables = NULL;
        for (size_t k = 0; k < state->n_tables; k++) {
            if (!is_shared(evidence, state->tables[k])) {
                TRY_RECORD_ADD(arena, one->state, tables, state->tables[k]);
            }
        }
    }
    return arena_unpack(arena, type, arena_pack(arena, type, &light));
}

TryEvidence *
try_record_pruned(Arena *arena, TryEvidence *evidence)
{
    TryEvidence *copy = copy_of(arena, evidence);
    g_autoptr(GHashTable) counts =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    unsigned states = 0;

    g_assert(copy != NULL);
    for (size_t i = 0; i < copy->n_observations; i++) {
        TryObservation *one = copy->observations[i];
        TryObservation *after =
            try_record_find(copy, one->experiment, TRY_SIDE__AFTER);

        one->story = (char *)"";
        one->n_later = one->side == TRY_SIDE__BEFORE ? 0 : one->n_later;
        if (one->side == TRY_SIDE__TRIED) {
            prune_later(one, after ?: one);
        }
        if (one->state != NULL) {
            prune_state(one->state, true, counts, 0);
            states++;
        }
    }
    for (size_t i = 0; i < copy->n_observations; i++) {
        if (copy->observations[i]->state != NULL) {
            prune_state(copy->observations[i]->state, keeps_tables(copy),
                        counts, states);
        }
    }
    if (copy->usual != NULL) {
        copy->usual->request.len = copy->usual->write.len = 0;
    }
    return copy;
}
