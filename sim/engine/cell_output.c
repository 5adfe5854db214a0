/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the results of an event until every observer has seen them. */
#include "sim/engine/cell_private.h"

#include <string.h>

static Slice own_slice(CellOutput *out, Slice slice);
static const char *own_text(CellOutput *out, const char *text);

void
cell_forget(Cell *cell)
{
    cell_output_reset(cell->out);
}

void
cell_output_keep(CellOutput *out)
{
    unsigned count = out->fx.count;

    for (unsigned i = 0; i < count; i++) {
        Effect *effect = &out->fx.items[i];

        for (unsigned k = 0; k < effect->part_count; k++) {
            effect->parts[k] = own_slice(out, effect->parts[k]);
        }
        switch (effect->kind) {
        case EFFECT_RENAME:
            effect->disk.to = own_text(out, effect->disk.to);
            /* fall through */
        case EFFECT_WRITE:
        case EFFECT_TRUNCATE:
        case EFFECT_ALLOCATE:
        case EFFECT_REMOVE:
        case EFFECT_READ:
            effect->disk.file = own_text(out, effect->disk.file);
            break;
        default:
            break;
        }
    }
    for (unsigned i = 0; i < out->facts.count; i++) {
        Fact *fact = &out->facts.items[i];

        fact->file = fact->file != NULL ? own_text(out, fact->file) : NULL;
        fact->to = fact->to != NULL ? own_text(out, fact->to) : NULL;
        if (fact->kind == FACT_WRITE) {
            fact->bytes = own_slice(out, fact->bytes);
        }
    }
}

static Slice
own_slice(CellOutput *out, Slice slice)
{
    uint8_t *copy = effects_alloc(&out->fx, slice.size);

    if (slice.size > 0) {
        memcpy(copy, slice.data, slice.size);
    }
    return slice_of(copy, slice.size);
}

static const char *
own_text(CellOutput *out, const char *text)
{
    size_t size = strlen(text) + 1;

    return memcpy(effects_alloc(&out->fx, size), text, size);
}

void
cell_output_reset(CellOutput *out)
{
    for (unsigned i = 0; i < out->scrap_count; i++) {
        bytes_unref(out->scraps[i]);
    }
    out->scrap_count = 0;
    for (unsigned i = 0; i < out->released->len; i++) {
        cell_effects_waiting_clear(
            &g_array_index(out->released, CellWaiting, i));
    }
    if (out->released->len > 0) {
        g_array_set_size(out->released, 0);
    }
    cell_facts_clear(&out->facts);
    effects_reset(&out->fx);
}

CellOutput *
cell_output_new(void)
{
    CellOutput *out = g_new0(CellOutput, 1);

    effects_init(&out->fx);
    out->released = g_array_new(FALSE, FALSE, sizeof(CellWaiting));
    return out;
}

void
cell_output_free(CellOutput *out)
{
    cell_output_reset(out);
    effects_clear(&out->fx);
    g_free(out->files);
    g_free(out->facts.items);
    g_free(out->scraps);
    g_array_free(out->released, TRUE);
    g_free(out);
}
