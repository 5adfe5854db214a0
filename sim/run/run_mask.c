/* SPDX-License-Identifier: Apache-2.0 */
/* A program may pause in the middle of a secret. So each of its outputs is
 * masked as a stream, which remembers the line that has not ended. */
#include "sim/run/run_mask.h"

#include "nodes/ports.h"
#include "sim/carriers/mailbox_words.h"
#include "sim/engine/tcp.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/trace/first_words.h"
#include "sim/util/mask.h"

static GHashTable *open_lines; /* host and stream -> GByteArray */

/* @probe has the next piece of an output of @host, or a preview of it. */
static Slice
mask_output(NodeId host, const Effect *probe, char **copy)
{
    const MailboxFields *fields = mailbox_fields(probe);
    const Slice piece = record_payload(probe);
    const bool is_preview = probe->probe.id == MAILBOX_PROBE_OPEN_LINE;
    /* A step program has only the stream 0, and prints its own newlines. */
    const uint64_t stream =
        is_preview ? fields->open_line.stream : fields->output.printed_stream;
    const bool is_open =
        is_preview || (stream != 0 ? fields->output.printed_open != 0
                                   : piece.data[piece.size - 1] != '\n');
    void *key = GSIZE_TO_POINTER(stream << 32 | host);
    GByteArray *line = g_hash_table_lookup(open_lines, key);
    Slice masked = mask_piece(line != NULL ? slice_of(line->data, line->len)
                                           : slice_text(""),
                              piece, is_open, copy);

    if (!is_open) {
        g_hash_table_remove(open_lines, key);
    } else if (!is_preview) {
        if (line == NULL) {
            g_hash_table_insert(open_lines, key, line = g_byte_array_new());
        }
        g_byte_array_append(line, piece.data, (guint)piece.size);
        g_byte_array_remove_range(
            line, 0, line->len - (guint)MIN(line->len, mask_reach));
    }
    return masked;
}

const Record *
run_mask_record(const Record *record)
{
    static Record shown;
    static Effects effects;
    static GPtrArray *copies;

    for (const Fact *fact = record->facts;
         fact < record->facts + record->fact_count; fact++) {
        if (fact->kind == FACT_SEND && fact->channel == CHANNEL_TCP &&
            fact->value == CHUNK_DATA && (fact->link & LINK_ACCEPTED) == 0) {
            scenario_secrets_add(first_words_password(fact->bytes));
        }
    }
    if (mask_reach == 0) {
        return record;
    }
    if (copies == NULL) {
        copies = g_ptr_array_new_with_free_func(g_free);
        open_lines = g_hash_table_new_full(NULL, NULL, NULL,
                                           (GDestroyNotify)g_byte_array_unref);
    }
    if (record->number == 1) {
        g_hash_table_remove_all(open_lines); /* of an earlier run */
    }
    g_ptr_array_set_size(copies, 0);
    for (unsigned i = 0; record->fx != NULL && i < record->fx->count; i++) {
        const Effect *probe = &record->fx->items[i];
        const uint32_t id = probe->kind == EFFECT_PROBE ? probe->probe.id : 0;
        Slice text = id != 0 ? record_payload(probe) : slice_text("");
        char *copy = NULL;

        if (text.size > 0 &&
            (id == PROBE_PRINTED || id == MAILBOX_PROBE_OPEN_LINE)) {
            text = mask_output(event_cell(record->event), probe, &copy);
        } else if (id == MAILBOX_PROBE_JUNIT) {
            text = mask_bytes(text, &copy);
        }
        if (copy == NULL) {
            continue;
        }
        if (copies->len == 0) {
            effects = (Effects){
                .count = record->fx->count,
                .items = g_memdup2(record->fx->items,
                                   record->fx->count * sizeof(Effect))};
            g_ptr_array_add(copies, effects.items);
        }
        g_ptr_array_add(copies, copy);
        g_ptr_array_add(copies, g_memdup2(&text, sizeof text));
        /* A pattern under `log` repeats the line in a later probe. */
        for (unsigned k = i; k < effects.count; k++) {
            if (effects.items[k].kind == EFFECT_PROBE &&
                record_payload(&effects.items[k]).data ==
                    probe->parts[0].data &&
                record_payload(&effects.items[k]).size ==
                    probe->parts[0].size) {
                effects.items[k].parts = copies->pdata[copies->len - 1];
            }
        }
    }
    if (copies->len == 0) {
        return record;
    }
    shown = *record;
    shown.fx = &effects;
    return &shown;
}
