/* SPDX-License-Identifier: Apache-2.0 */
/* Content, undo records and power loss of one file. A crash undoes all changes,
 * newest first, and keeps the bytes that they had written. Then it repeats
 * those that survive. */
#include "sim/disk/disk_file.h"

#include <glib.h>
#include <string.h>

#include "sim/disk/disk_private.h"

/* If a file has more records than this, the oldest half becomes durable, as a
 * kernel writes old data back after some time. Otherwise a file that is never
 * synced would need more and more memory. */
#define RECORDS_MAX 65536u

/* The ways in which a change survives. draw_survival() relies on this order. */
typedef enum Survival {
    SURVIVAL_LOST,
    SURVIVAL_WHOLE,
    SURVIVAL_TORN,
} Survival;

static void put(DiskFile *file, uint64_t offset, const Slice *parts,
                unsigned part_count, uint64_t size);
static DiskChange *record(DiskFile *file, uint64_t seq, uint64_t from,
                          uint64_t to);
static void drop_records(DiskFile *file, unsigned count);
static void crash_records(DiskFile *file, DiskMood mood, Stream *stream,
                          DiskLoss *loss);
static Survival draw_survival(DiskMood mood, const DiskChange *change, int cut,
                              Stream *stream);
static void undo_all(DiskFile *file, uint8_t **written);
static void undo_one(DiskFile *file, const DiskChange *change);
static void redo_whole(DiskFile *file, const DiskChange *change,
                       const uint8_t *bytes);
static uint64_t redo_torn(DiskFile *file, const DiskChange *change,
                          const uint8_t *bytes, Stream *stream);
static uint64_t visit(const DiskFile *file, unsigned index, uint64_t offset,
                      uint8_t *bytes, uint64_t size, int how);

enum { VISIT_READ, VISIT_FLIP, VISIT_REPLACE };

void
disk_file_write(DiskFile *file, uint64_t seq, uint64_t offset,
                const Slice *parts, unsigned part_count, uint64_t size)
{
    g_assert(offset <= UINT64_MAX - size);

    uint64_t end = offset + size;
    DiskChange *change = record(file, seq, offset, MIN(end, file->filled));

    change->offset = offset;
    change->size = size;
    change->resize = false;
    change->shrink = false;
    change->only_grow = false;
    change->direct = false;
    put(file, offset, parts, part_count, size);
}

void
disk_file_resize(DiskFile *file, uint64_t seq, uint64_t size, bool only_grow)
{
    g_assert(!only_grow || size > file->size);

    /* Each run of blocks gets a record, so that no record keeps a hole. */
    while (size < file->filled && size < disk_content_last_run(file)) {
        disk_file_resize(file, seq, disk_content_last_run(file), false);
    }

    bool shrink = size < file->size;
    DiskChange *change = record(file, seq, size, shrink ? file->filled : size);

    change->offset = size;
    change->size = 0;
    change->resize = true;
    change->shrink = shrink;
    change->only_grow = only_grow;
    change->direct = false;
    disk_content_resize(file, size);
}

void
disk_file_read(const DiskFile *file, uint64_t offset, uint64_t size,
               uint8_t *out)
{
    g_assert(offset <= file->size && size <= file->size - offset);

    while (size > 0) {
        uint64_t count = size;
        const uint8_t *kept = disk_content_find(file, offset, &count, false);

        if (kept != NULL) {
            memcpy(out, kept, count);
        } else {
            memset(out, 0, count);
        }
        offset += count;
        out += count;
        size -= count;
    }
}

void
disk_file_settle(DiskFile *file, uint64_t seq)
{
    unsigned end = file->count;

    /* Usually, all changes become durable. */
    while (end > file->head && file->changes[end - 1].seq > seq) {
        end--;
    }
    drop_records(file, end - file->head);
    if (seq >= file->claimed_seq) {
        file->claimed_seq = 0; /* the data are really durable now */
    }
}

void
disk_file_crash(DiskFile *file, DiskMood mood, Stream *stream, DiskLoss *loss)
{
    if (file->head < file->count) {
        crash_records(file, mood, stream, loss);
    }
    file->error = 0;
    file->claimed_seq = 0;
}

DiskUndone
disk_file_undo(DiskFile *file)
{
    DiskUndone undone = {.count = file->count - file->head};

    g_assert(undone.count > 0);
    undone.changes = g_memdup2(file->changes + file->head,
                               undone.count * sizeof(DiskChange));
    undo_all(file, &undone.bytes);
    drop_records(file, undone.count);
    return undone;
}

uint64_t
disk_file_durable_size(const DiskFile *file)
{
    return file->head < file->count ? file->changes[file->head].old_size
                                    : file->size;
}

void
disk_file_durable_read(const DiskFile *file, uint64_t offset, uint64_t size,
                       uint8_t *out)
{
    uint64_t durable = disk_file_durable_size(file);

    g_assert(offset <= durable && size <= durable - offset);
    memset(out, 0, size);
    visit(file, file->head, offset, out, size, VISIT_READ);
}

uint64_t
disk_file_damage(DiskFile *file, uint64_t offset, const uint8_t *bits,
                 uint64_t size, bool replace)
{
    uint64_t durable = disk_file_durable_size(file);

    if (offset >= durable) {
        return 0;
    }
    return visit(file, file->head, offset, (uint8_t *)bits,
                 MIN(size, durable - offset),
                 replace ? VISIT_REPLACE : VISIT_FLIP);
}

/* Reads or damages @count bytes at @kept, and returns @count. */
static uint64_t
visit_bytes(uint8_t *kept, uint8_t *bytes, uint64_t count, int how)
{
    for (uint64_t i = 0; i < count; i++) {
        if (how == VISIT_READ) {
            bytes[i] = kept[i];
        } else {
            kept[i] = how == VISIT_FLIP ? kept[i] ^ bytes[i] : bytes[i];
        }
    }
    return count;
}

/* Reads or damages a durable range. Its bytes are in the oldest record from
 * @index on that overwrote them, or else in the content. Zeros that were
 * overwritten or skipped are stored nowhere, so they can't be damaged. Returns
 * how many bytes were found. */
static uint64_t
visit(const DiskFile *file, unsigned index, uint64_t offset, uint8_t *bytes,
      uint64_t size, int how)
{
    uint64_t met = 0;
    uint8_t *kept;

    for (; index < file->count && size > 0; index++) {
        const DiskChange *change = &file->changes[index];
        uint64_t from = change->offset;
        uint64_t to = change->resize
                          ? (change->shrink ? change->old_size : from)
                          : MIN(from + change->size, change->old_size);

        if (to <= from || to <= offset || from >= offset + size) {
            continue;
        }
        if (from > offset) {
            met += visit(file, index + 1, offset, bytes, from - offset, how);
            bytes += from - offset;
            size -= from - offset;
            offset = from;
        }

        uint64_t end = MIN(to, offset + size);
        uint64_t stored = MIN(end, from + change->undo_size);

        if (stored > offset) {
            kept = file->undo + (change->undo_at - file->undo_start) +
                   (offset - from);
            met += visit_bytes(kept, bytes, stored - offset, how);
        }
        bytes += end - offset;
        size -= end - offset;
        offset = end;
    }
    for (uint64_t done = 0, count; done < size; done += count) {
        count = size - done;
        kept =
            disk_content_find(file, offset + done, &count, how != VISIT_READ);
        met += kept != NULL ? visit_bytes(kept, bytes + done, count, how) : 0;
    }
    return met;
}

static void
crash_records(DiskFile *file, DiskMood mood, Stream *stream, DiskLoss *loss)
{
    unsigned records = file->count - file->head;
    unsigned whole = 0;
    uint8_t *written;
    uint64_t at = 0;

    undo_all(file, &written);
    if (mood == DISK_MOOD_PREFIX) {
        whole = (unsigned)stream_below(stream, records + 1);
    }
    for (unsigned i = 0; i < records; i++) {
        const DiskChange *change = &file->changes[file->head + i];
        Survival survival =
            draw_survival(mood, change, (int)(i > whole) - (i < whole), stream);
        uint64_t lost = 0;

        if (survival == SURVIVAL_TORN) {
            lost = redo_torn(file, change, written + at, stream);
            loss->torn += lost > 0 && lost < change->size;
        } else if (survival == SURVIVAL_WHOLE) {
            redo_whole(file, change, written + at);
        } else {
            lost = change->size;
        }
        at += change->size;
        if (lost > 0 || (change->resize && survival == SURVIVAL_LOST)) {
            loss->bytes += lost;
            loss->changes++;
            loss->lied |= change->seq <= file->claimed_seq;
        }
    }
    g_free(written);
    drop_records(file, records);
}

/* With DISK_MOOD_PREFIX, @cut tells whether the change is before (< 0), at or
 * after (> 0) the torn one. */
static Survival
draw_survival(DiskMood mood, const DiskChange *change, int cut, Stream *stream)
{
    Survival survival = SURVIVAL_LOST;
    uint64_t draw;

    switch (mood) {
    case DISK_MOOD_NOTHING:
        break;
    case DISK_MOOD_ALL:
        survival = SURVIVAL_WHOLE;
        break;
    case DISK_MOOD_PREFIX:
        survival = cut < 0    ? SURVIVAL_WHOLE
                   : cut == 0 ? SURVIVAL_TORN
                              : SURVIVAL_LOST;
        break;
    case DISK_MOOD_SUBSET:
        draw = stream_below(stream, 4);
        survival = (Survival)MIN(draw, SURVIVAL_TORN);
        break;
    }
    if (survival == SURVIVAL_TORN && change->resize) {
        survival = (Survival)stream_below(stream, 2); /* never torn */
    }
    return survival;
}

/* Restores the durable content. Copies the bytes of all writes, one after the
 * other, to @written, which the caller frees. */
static void
undo_all(DiskFile *file, uint8_t **written)
{
    uint64_t total = 0;
    uint64_t at;

    for (unsigned i = file->head; i < file->count; i++) {
        total += file->changes[i].size;
    }
    *written = g_malloc(total + 1);
    at = total;
    for (unsigned i = file->count; i > file->head; i--) {
        const DiskChange *change = &file->changes[i - 1];

        at -= change->size;
        if (change->size > 0) {
            disk_file_read(file, change->offset, change->size, *written + at);
        }
        undo_one(file, change);
    }
}

static void
undo_one(DiskFile *file, const DiskChange *change)
{
    for (uint64_t done = 0, count; done < change->size; done += count) {
        uint8_t *kept;

        count = change->size - done;
        kept = disk_content_find(file, change->offset + done, &count, true);
        if (kept != NULL) {
            memset(kept, 0, count);
        }
    }
    if (change->undo_size > 0) {
        disk_content_write(
            file, change->offset,
            slice_of(file->undo + (change->undo_at - file->undo_start),
                     change->undo_size));
    }
    disk_content_resize(file, change->old_size);
}

static void
redo_whole(DiskFile *file, const DiskChange *change, const uint8_t *bytes)
{
    Slice part = slice_of(bytes, change->size);

    if (!change->resize) {
        put(file, change->offset, &part, 1, change->size);
    } else if (!change->only_grow || change->offset > file->size) {
        disk_content_resize(file, change->offset);
    }
}

/* Repeats a write, of which each sector survives with a chance of one half.
 * Returns how many bytes are lost. */
static uint64_t
redo_torn(DiskFile *file, const DiskChange *change, const uint8_t *bytes,
          Stream *stream)
{
    uint64_t end = change->offset + change->size;
    uint64_t lost = 0;
    uint64_t coins = 0;
    unsigned left = 0;

    for (uint64_t at = change->offset; at < end;) {
        uint64_t next = MIN(end, (at / DISK_SECTOR + 1) * DISK_SECTOR);
        Slice part = slice_of(bytes + (at - change->offset), next - at);

        if (left == 0) {
            coins = stream_u64(stream);
            left = 64;
        }
        if (coins & 1) {
            put(file, at, &part, 1, next - at);
        } else {
            lost += next - at;
        }
        coins >>= 1;
        left--;
        at = next;
    }
    return lost;
}

/* Writes bytes into the content. A gap before them is filled with zeros. */
static void
put(DiskFile *file, uint64_t offset, const Slice *parts, unsigned part_count,
    uint64_t size)
{
    uint64_t end = offset + size;

    if (size == 0) {
        return;
    }
    for (unsigned i = 0; i < part_count; i++) {
        disk_content_write(file, offset, parts[i]);
        offset += parts[i].size;
    }
    g_assert(offset == end);
    file->size = MAX(file->size, end);
}

void
disk_file_trim(DiskFile *file)
{
    if (!file->trimmed && file->chunks == NULL) {
        file->trimmed = true;
        file->capacity = file->dense;
        file->data = g_realloc(file->data, file->capacity);
    }
}

/* Adds a record that keeps the content of [@from, @to). */
static DiskChange *
record(DiskFile *file, uint64_t seq, uint64_t from, uint64_t to)
{
    DiskChange *change;

    if (file->count - file->head >= RECORDS_MAX && file->error == 0 &&
        file->claimed_seq == 0) {
        drop_records(file, RECORDS_MAX / 2);
    }
    if (file->count == file->change_capacity) {
        file->change_capacity = MAX(16, file->change_capacity * 2);
        file->changes =
            g_renew(DiskChange, file->changes, file->change_capacity);
    }
    change = &file->changes[file->count++];
    change->seq = seq;
    change->old_size = file->size;
    change->undo_at = file->undo_start + file->undo_size;
    change->undo_size = to > from ? to - from : 0;
    if (change->undo_size > 0) {
        uint64_t need = file->undo_size + change->undo_size;

        if (need > file->undo_capacity) {
            file->undo_capacity = MAX(need, file->undo_capacity * 2);
            file->undo = g_realloc(file->undo, file->undo_capacity);
        }
        disk_file_read(file, from, change->undo_size,
                       file->undo + file->undo_size);
        file->undo_size = need;
    }
    return change;
}

/* Removes the oldest @count records. Their memory is used again. */
static void
drop_records(DiskFile *file, unsigned count)
{
    g_assert(count <= file->count - file->head);

    file->head += count;
    if (file->head == file->count) {
        file->head = 0;
        file->count = 0;
        file->undo_start += file->undo_size;
        file->undo_size = 0;
    } else if (file->head >= 64 && file->head >= file->count / 2) {
        unsigned rest = file->count - file->head;
        uint64_t gone;

        memmove(file->changes, file->changes + file->head,
                rest * sizeof(DiskChange));
        file->head = 0;
        file->count = rest;
        gone = file->changes[0].undo_at - file->undo_start;
        if (gone > 0) {
            memmove(file->undo, file->undo + gone, file->undo_size - gone);
            file->undo_start += gone;
            file->undo_size -= gone;
        }
    }
}

DiskFile *
disk_file_new(const char *name, size_t size)
{
    DiskFile *file = g_new0(DiskFile, 1);

    g_assert(size >= 1 && size <= FILE_NAME_MAX);
    memcpy(file->name, name, size);
    file->ref_count = 1;
    return file;
}

DiskFile *
disk_file_ref(DiskFile *file)
{
    file->ref_count++;
    return file;
}

void
disk_file_unref(DiskFile *file)
{
    if (file == NULL || --file->ref_count > 0) {
        return;
    }
    g_clear_pointer(&file->blocks, g_tree_unref);
    g_clear_pointer(&file->chunks, g_ptr_array_unref);
    g_free(file->data);
    g_free(file->changes);
    g_free(file->undo);
    g_free(file);
}
