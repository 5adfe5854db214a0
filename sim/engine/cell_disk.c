/* SPDX-License-Identifier: Apache-2.0 */
/* Ends SYNCs and READs, and makes the inputs for the program. */
#include "sim/engine/cell_private.h"

#include <errno.h>
#include <string.h>

#include "nodes/member.h"
#include "sim/disk/disk_names.h"

#define PATHS_SHOWN 3u /* in Fact.file of a power loss; Fact.files has all */

static CellDiskOperation *start(Cell *cell, EventKind kind, Token token,
                                SimTime due, uint64_t seq);
static void emit(Cell *cell, const CellDiskOperation *operation, uint64_t seq);
static SimTime hasten(Cell *cell, SimTime now, SimTime extra);
static bool finish(Cell *cell, const Event *event,
                   CellDiskOperation *operation);

/* nodes/member.h puts the channel into a token. */
static uint64_t
channel_bit(Token token)
{
    return UINT64_C(1) << (token >> MEMBER_TOKEN_BITS & CHANNEL_MAX);
}

void
cell_disk_start_sync(Cell *cell, const Effect *effect, uint64_t seq)
{
    SimTime due;
    Fact *fact;

    if (cell->disk == NULL || cell_token_pending(cell, effect->sync.token)) {
        cell_nonsense(cell, "issued sync token %" G_GUINT64_FORMAT " twice",
                      effect->sync.token);
        return;
    }
    due = disk_sync(cell->disk, cell->now, cell->next_disk_operation,
                    effect->parts, effect->part_count);
    fact = cell_fact(cell, FACT_SYNC);
    fact->token = effect->sync.token;
    fact->files = effect->parts;
    fact->file_count = effect->part_count;
    cell_disk_name_paths(cell, fact);
    start(cell, EVENT_SYNCED, effect->sync.token, due, seq);
}

void
cell_disk_start_read(Cell *cell, const Effect *effect, uint64_t seq)
{
    SimTime due;

    if (cell->disk == NULL) {
        cell_nonsense(cell, "read a file without having a disk");
        return;
    }
    due = disk_read(cell->disk, cell->now, cell->next_disk_operation,
                    effect->disk.file, effect->disk.offset, effect->disk.size);
    start(cell, EVENT_READ, effect->disk.token, due, seq)->never_synced =
        (cell->synced_channels & channel_bit(effect->disk.token)) == 0 &&
        g_str_has_suffix(effect->disk.file, MEMBER_NEVER_SYNCED);
}

/* Returns a copy of @text that lives as long as the effects. */
static char *
keep_text(Cell *cell, Slice text)
{
    char *copy = effects_alloc(&cell->out->fx, text.size + 1);

    copy[text.size] = '\0';
    return text.size > 0 ? memcpy(copy, text.data, text.size) : copy;
}

void
cell_disk_tell_loss(Cell *cell, const DiskLoss *loss)
{
    unsigned count = loss->paths != NULL ? loss->paths->len : 0;
    g_autoptr(GHashTable) seen = NULL;
    g_autoptr(GString) paths = NULL;
    Slice *all;
    Fact *fact;

    if (loss->bytes == 0 && loss->files == 0 && loss->records == 0) {
        return;
    }
    paths = g_string_new(NULL);
    seen = g_hash_table_new(g_str_hash, g_str_equal);
    fact = cell_fact(cell, FACT_LOST);
    fact->files = all =
        count > 0 ? effects_alloc(&cell->out->fx, count * sizeof(Slice)) : NULL;
    for (unsigned i = 0; i < count; i++) {
        char *path = loss->paths->pdata[i];

        if (!g_hash_table_add(seen, path)) {
            continue;
        }
        if (fact->file_count <= PATHS_SHOWN) {
            g_string_append_printf(paths, "%s%s", i ? ", " : "",
                                   fact->file_count < PATHS_SHOWN ? path
                                                                  : "...");
        }
        all[fact->file_count++] = slice_text(path);
    }
    fact->size = loss->bytes;
    fact->value = loss->files;
    fact->offset = loss->records;
    if (paths->len > 0) {
        fact->file = keep_text(cell, slice_text(paths->str));
    }
}

void
cell_disk_name_paths(Cell *cell, Fact *fact)
{
    if (!disk_has_paths(cell->disk)) {
        return;
    }
    if (fact->kind == FACT_SYNC) {
        Slice *paths =
            effects_alloc(&cell->out->fx, fact->file_count * sizeof(Slice));

        for (unsigned i = 0; i < fact->file_count; i++) {
            paths[i] = slice_text(
                disk_path(cell->disk, keep_text(cell, fact->files[i])));
        }
        fact->files = paths;
    } else if (strcmp(fact->file, DISK_NAMES_PATH) == 0) {
        char number[FILE_NAME_MAX + 1];

        g_snprintf(number, sizeof number, "%" G_GUINT64_FORMAT, fact->offset);
        *fact = (Fact){.kind = FACT_RENAME,
                       .node = fact->node,
                       .file = keep_text(cell, slice_text(number)),
                       .to = keep_text(cell, fact->bytes)};
    }
}

/* Returns the new operation, which is valid until the next begins or ends. */
static CellDiskOperation *
start(Cell *cell, EventKind kind, Token token, SimTime due, uint64_t seq)
{
    CellDiskOperation operation = {
        .id = cell->next_disk_operation++,
        .token = token,
        .kind = kind,
        .due = MAX(due, cell->now + 1),
        .extra = cell->disk_slow,
    };

    g_assert(cell->up && cell->disk != NULL);
    g_array_append_val(cell->operations, operation);
    emit(cell, &operation, seq);
    return &g_array_index(cell->operations, CellDiskOperation,
                          cell->operations->len - 1);
}

static void
emit(Cell *cell, const CellDiskOperation *operation, uint64_t seq)
{
    Event event = {.kind = operation->kind,
                   .disk.operation = operation->id,
                   .disk.token = operation->token,
                   .disk.boot = cell->boot};

    cell_emit(cell, cell->id, EVENT_CLASS_DISK,
              cell_explored(cell, operation->due, seq), seq, 0, &event);
}

bool
cell_disk_syncs(const Cell *cell, Token token)
{
    for (unsigned i = cell->operations->len; i > 0; i--) {
        const CellDiskOperation *operation =
            &g_array_index(cell->operations, CellDiskOperation, i - 1);

        if (operation->token == token && operation->kind == EVENT_SYNCED) {
            return true;
        }
    }
    return false;
}

void
cell_slow_disk(Cell *cell, SimTime now, SimTime extra)
{
    if (extra < cell->disk_slow) {
        disk_free_earlier(cell->disk, hasten(cell, now, extra));
    }
    cell->disk_slow = extra;
    disk_set_slow(cell->disk, extra);
}

void
cell_heal_disk(Cell *cell, SimTime now)
{
    SimTime gain = SIM_NEVER;

    for (unsigned i = 0; i < cell->operations->len; i++) {
        CellDiskOperation *operation =
            &g_array_index(cell->operations, CellDiskOperation, i);

        operation->extra = 0;
        if (operation->due > now + 1 + i) {
            gain = operation->due - (now + 1 + i);
            operation->due -= gain;
            emit(cell, operation, cell_seq(cell));
        }
    }
    if (cell->disk != NULL) {
        disk_free_earlier(cell->disk, gain);
    }
}

void
cell_disk_abandon(Cell *cell)
{
    /* The first one has begun. */
    for (unsigned i = 1; i < cell->operations->len; i++) {
        disk_free_earlier(
            cell->disk,
            g_array_index(cell->operations, CellDiskOperation, i).extra);
    }
}

/* The disk is faster again, so the waiting operations lose the time that the
 * fault added. Returns how much earlier the last one ends, or SIM_NEVER if the
 * disk is idle: then the next one begins at once. */
static SimTime
hasten(Cell *cell, SimTime now, SimTime extra)
{
    SimTime gain = 0;
    bool busy = false;

    for (unsigned i = 0; i < cell->operations->len; i++) {
        CellDiskOperation *operation =
            &g_array_index(cell->operations, CellDiskOperation, i);

        if (busy && operation->extra > extra) {
            gain += operation->extra - extra;
            operation->extra = extra;
        }
        busy |= operation->due > now; /* the first one has begun */
        if (gain > 0) {
            g_assert(operation->due > gain);
            operation->due -= gain;
            emit(cell, operation, cell_seq(cell));
        }
    }
    return busy ? gain : SIM_NEVER;
}

bool
cell_disk_synced(Cell *cell, const Event *event)
{
    CellDiskOperation operation;
    bool durable = false;
    int error;

    if (!finish(cell, event, &operation)) {
        return false;
    }
    error = disk_sync_done(cell->disk, event->disk.operation, &durable);
    if (error == 0 && durable) {
        Fact *fact = cell_fact(cell, FACT_DURABLE);

        fact->token = event->disk.token;
    }
    if (error != 0) {
        g_array_append_val(cell->failed_tokens, event->disk.token);
    } else {
        cell->synced_channels |= channel_bit(event->disk.token);
    }
    cell_effects_release(cell, event->disk.token, error == 0);
    if (cell->up) { /* no HALT waited for it */
        cell->out->input.kind = INPUT_SYNCED;
        cell->out->input.synced.token = event->disk.token;
        cell->out->input.synced.error = error;
        cell_step(cell);
    }
    cell_effects_show_probes(cell);
    return true;
}

bool
cell_disk_read(Cell *cell, const Event *event)
{
    CellDiskOperation operation;
    Bytes *bytes = NULL;
    int error;

    if (!finish(cell, event, &operation)) {
        return false;
    }
    error = disk_read_done(cell->disk, event->disk.operation, &bytes);
    cell->out->input.kind = INPUT_READ;
    cell->out->input.read.token = event->disk.token;
    cell->out->input.read.error =
        error == ENOENT && operation.never_synced ? 0 : error;
    cell->out->input.read.bytes = slice_of(NULL, 0);
    if (bytes != NULL) {
        cell->out->input.read.bytes = slice_bytes(bytes);
        cell_scrap(cell, bytes);
    }
    cell_step(cell);
    return true;
}

/* Ends the operation of @event and copies it to @operation. Returns false if
 * the process that asked is gone, or if it already got the answer because the
 * disk became faster. */
static bool
finish(Cell *cell, const Event *event, CellDiskOperation *operation)
{
    g_assert(event->disk.boot <= cell->boot);
    g_assert(event->disk.operation < cell->next_disk_operation);
    if (event->disk.boot != cell->boot || !cell->up) {
        return false;
    }
    for (unsigned i = 0; i < cell->operations->len; i++) {
        if (g_array_index(cell->operations, CellDiskOperation, i).id ==
            event->disk.operation) {
            *operation = g_array_index(cell->operations, CellDiskOperation, i);
            g_array_remove_index(cell->operations, i);
            return true;
        }
    }
    return false;
}
