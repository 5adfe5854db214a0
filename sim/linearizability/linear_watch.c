/* SPDX-License-Identifier: Apache-2.0 */
/* Notices stale reads at once, without a search: see linear_stale(). */
#include "sim/linearizability/linear_private.h"

/* In Part.makers: the write of a value has not ended; it has several writes. */
#define MAKER_OPEN UINT32_MAX
#define MAKER_MANY (UINT32_MAX - 1)

/* Records the value that @call writes. @end is its end, or MAKER_OPEN. */
static void
note_maker(Part *part, const LinearCall *call, uint32_t end)
{
    gpointer key = (gpointer)call->gives;

    if (call->reads_only) {
        return;
    }
    if (!call->has_gives) {
        /* It may give anything. */
        g_clear_pointer(&part->makers, g_hash_table_unref);
    } else if (end != MAKER_OPEN) {
        if (GPOINTER_TO_UINT(g_hash_table_lookup(part->makers, key)) ==
            MAKER_OPEN) {
            g_hash_table_insert(part->makers, key, GUINT_TO_POINTER(end));
        }
    } else {
        bool more = g_hash_table_contains(part->makers, key);

        g_hash_table_insert(part->makers, key,
                            GUINT_TO_POINTER(more ? MAKER_MANY : MAKER_OPEN));
    }
}

void
linear_watch_call(Part *part, const LinearCall *call)
{
    note_maker(part, call, MAKER_OPEN);
}

/* @operation is stale if another write began after that of its value had ended,
 * and ended before @operation began. */
void
linear_watch_end(Linear *linear, Part *part, const Operation *operation)
{
    const LinearCall *call = &operation->call;
    gpointer maker;

    if (call->has_needs &&
        g_hash_table_lookup_extended(part->makers, (gpointer)call->needs, NULL,
                                     &maker) &&
        GPOINTER_TO_UINT(maker) < MIN(operation->newest, MAKER_MANY)) {
        linear->stale = true;
    }
    if (call->has_gives && !call->reads_only &&
        (call->blind || call->needs != call->gives)) {
        note_maker(part, call, operation->ended + 1);
        part->newest = MAX(part->newest, operation->called + 1);
    }
}

/* Forgets all writes, except those that may still happen. */
void
linear_watch_anew(Part *part)
{
    part->newest = 0;
    g_hash_table_remove_all(part->makers);
    for (unsigned i = 0; part->makers != NULL && i < part->operations->len;
         i++) {
        note_maker(part, &g_array_index(part->operations, Operation, i).call,
                   MAKER_OPEN);
    }
}

bool
linear_stale(const Linear *linear)
{
    return linear->stale;
}
