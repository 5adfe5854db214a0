/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/declared/state_checks.h"

#include "nodes/hash.h"
#include "nodes/tables/message_json.h"

char *
state_checks_snapshot(const CallState *state, const CallState *restored)
{
    const char *part;

    for (unsigned i = 0; i < state->catalog->table_count; i++) {
        if ((part = tables_compare(state->tables, restored->tables, i))) {
            return g_strdup_printf(
                "call-snapshot: the table %s differs from its restored "
                "snapshot in \"%s\"",
                state->catalog->shapes[i].name, part);
        }
    }
#define SAME(field) (state->field == restored->field)
    return SAME(now) && SAME(wall) && SAME(last_event) && SAME(disabled) &&
                   SAME(memory) && SAME(room) && SAME(strict)
               ? NULL
               : g_strdup("call-snapshot: a restored snapshot has other times "
                          "or settings");
}

static bool
equal(Slice one, Slice other)
{
    return one.size == other.size &&
           (one.size == 0 || memcmp(one.data, other.data, one.size) == 0);
}

static bool
fails_with(const Outcome *outcome, const char *code)
{
    return outcome->kind == OUTCOME_FAILED &&
           equal(outcome->name, slice_text(code));
}

/* A service may refuse the row of another tenant, and all share the memory. The
 * text of a refusal may say whether a row is missing or foreign. */
static bool
is_independent(const Outcome *real, const Outcome *alone)
{
    return fails_with(real, "forbidden") || fails_with(real, "no_memory") ||
           fails_with(alone, "no_memory") ||
           (real->kind == alone->kind && equal(real->name, alone->name) &&
            (real->kind == OUTCOME_FAILED || equal(real->bytes, alone->bytes)));
}

/* An answer is one text in quotes, so that signatures leave it out. */
static void
append_outcome(GString *out, const CatalogOperation *operation,
               const Outcome *outcome, Arena *arena)
{
    g_autoptr(GString) json = g_string_new(NULL);

    if (outcome->kind == OUTCOME_ANSWER) {
        message_json_write(
            arena_unpack(arena, operation->answer, outcome->bytes), json);
        g_string_append_printf(out, "\"%.120s\"",
                               g_strdelimit(json->str, "\"", '\''));
    } else {
        g_string_append_printf(
            out, "%s %.*s", outcome->kind == OUTCOME_FAILED ? "error" : "wait",
            (int)outcome->name.size, outcome->name.data);
    }
}

char *
state_checks_tenant(CallState *state, StateChecksRun run,
                    const CatalogOperation *operation, const Envelope *envelope,
                    Outcome *outcome)
{
    size_t mark = tables_mark(state->tables);
    uint64_t last_event = state->last_event, work = state->arena.work, hidden;
    unsigned topics = state->topics->len;
    Outcome alone;
    GString *text;

    g_assert(envelope->tenant.size > 0 && operation != NULL);
    tables_view(state->tables, hash_slice(&envelope->tenant));
    alone = run(state, operation, envelope);
    hidden = tables_view(state->tables, 0);
    tables_undo(state->tables, mark);
    state->last_event = last_event;
    state->arena.work = work;
    g_ptr_array_set_size(state->topics, (int)topics);

    *outcome = run(state, operation, envelope);
    if (hidden == 0 || is_independent(outcome, &alone)) {
        return NULL;
    }
    text = g_string_new(NULL);
    g_string_printf(text,
                    "call-tenants: %s depends on the rows of another tenant: "
                    "%.*s gets ",
                    operation->name, (int)envelope->tenant.size,
                    envelope->tenant.data);
    append_outcome(text, operation, outcome, &state->arena);
    g_string_append(text, ", but without them ");
    append_outcome(text, operation, &alone, &state->arena);
    return g_string_free(text, FALSE);
}
