/* SPDX-License-Identifier: Apache-2.0 */
/* The disk below a file system with a journal: DISK_MODEL_EXT4 and
 * DISK_MODEL_STRICT. The facts are those of ext4(5) and of table 1 in Pillai et
 * al., column "ext4-ordered". */
#include "sim/disk/disk_private.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "sim/disk/disk_names.h"

#define PAGE 4096u
/* In seconds: the option `commit`; and vm.dirty_expire_centisecs with the pause
 * of the thread that writes back. */
#define COMMIT_AGE    5u
#define WRITEBACK_AGE 35u
/* How long the bytes in front of a barrier may take to reach a busy device. */
#define FLUSH_TIME (10 * SIM_MS)

G_STATIC_ASSERT(WRITEBACK_AGE < DISK_SECONDS);

static bool
is_log(const char *name)
{
    return g_str_has_prefix(name, DISK_NAMES_LOG);
}

static uint64_t
page_up(uint64_t size)
{
    return (size + PAGE - 1) / PAGE * PAGE;
}

/* Returns true for a WRITE of no bytes (disk_names.h). */
static bool
is_barrier(const DiskChange *change)
{
    return !change->resize && change->size == 0;
}

static void
commit(Disk *disk, uint64_t seq)
{
    disk->committed_seq = MAX(disk->committed_seq, seq);
    disk->closed_seq = MAX(disk->closed_seq, seq);
    disk_directory_settle(disk, seq);
}

static void
settle_all(Disk *disk, uint64_t seq)
{
    for (unsigned i = 0; i < disk->file_count; i++) {
        disk_file_settle(disk->files[i], seq);
    }
    commit(disk, seq);
}

bool
disk_has_paths(const Disk *disk)
{
    return disk->config.model != DISK_MODEL_PLAIN;
}

const char *
disk_path(Disk *disk, const char *name)
{
    const DiskFile *file = disk_has_paths(disk)
                               ? disk_directory_find(disk, name, strlen(name))
                               : NULL;

    return file != NULL && file->path != NULL ? file->path : name;
}

static void
set_path(Disk *disk, uint64_t number, Slice path)
{
    g_autofree char *text = g_strndup((const char *)path.data, path.size);
    char name[FILE_NAME_MAX + 1];

    if (disk->paths == NULL) {
        disk->paths = g_string_chunk_new(1024);
    }
    g_snprintf(name, sizeof name, "%" PRIu64, number);
    disk_directory_open(disk, name)->path =
        g_string_chunk_insert_const(disk->paths, text);
}

/* Returns the file of the inode @number, or NULL. */
static DiskFile *
find_inode(Disk *disk, uint64_t number)
{
    char name[FILE_NAME_MAX + 1];

    g_snprintf(name, sizeof name, "%" PRIu64, number);
    return disk_directory_find(disk, name, strlen(name));
}

/* Notes that the next record changes the inode @number. The first record of a
 * file creates it, so fdatasync() needs that one, too. */
static void
note_record(Disk *disk, uint64_t number)
{
    DiskFile *file = find_inode(disk, number);

    if (file != NULL) {
        file->sync_seq = disk->seq + 1;
        if (file->datasync_seq == 0) {
            file->datasync_seq = file->sync_seq;
        }
    }
}

bool
disk_journal_write(Disk *disk, const char *name, uint64_t *offset, Slice bytes)
{
    if (strcmp(name, DISK_NAMES_PATH) == 0) {
        set_path(disk, *offset, bytes);
    } else if (strcmp(name, DISK_NAMES_DIRECT) == 0) {
        DiskFile *file = find_inode(disk, *offset);

        if (file != NULL && file->head < file->count) {
            file->changes[file->count - 1].direct = true;
        }
    } else if (strcmp(name, DISK_NAMES_RESERVED) == 0) {
        DiskFile *file = find_inode(disk, *offset);

        if (file != NULL && bytes.size == sizeof file->reserved) {
            memcpy(&file->reserved, bytes.data, bytes.size);
        }
    } else if (strcmp(name, DISK_NAMES_REFUSED) == 0) {
        disk->mattered[FAULT_DISK_FULL]++;
    } else if (strcmp(name, DISK_NAMES_INSTALLED) == 0) {
        disk_directory_open(disk, name);
        settle_all(disk, disk->seq);
        disk->debt_changes = disk->debt_bytes = 0;
    } else if (bytes.size == 0) {
        DiskFile *file = disk_directory_open(disk, name);

        disk_file_write(file, ++disk->seq, 0, NULL, 0, 0);
        file->flushed_at = disk->aged_at;
    } else if (is_log(name)) {
        const DiskFile *log = disk_directory_open(disk, name);

        note_record(disk, *offset);
        *offset = log->size;
        return false;
    } else {
        return false;
    }
    return true;
}

Bytes *
disk_journal_read(Disk *disk, const char *name, uint64_t offset, uint64_t size)
{
    const DiskFile *file =
        strcmp(name, DISK_NAMES_HOLES) == 0 ? find_inode(disk, offset) : NULL;

    return file != NULL ? disk_content_holes(file, size) : NULL;
}

void
disk_age(Disk *disk, SimTime now)
{
    bool works = !disk->lost_sync &&
                 (disk->eio_prefixes == NULL || disk->eio_prefixes->len == 0);
    uint64_t second = now / SIM_S, before = disk->aged_at / SIM_S;

    if (disk->config.model != DISK_MODEL_EXT4 || now < disk->aged_at) {
        return;
    }
    disk->aged_at = now;
    if (disk->closed_seq == disk->seq ||
        now >= disk->opened_at + COMMIT_AGE * SIM_S) {
        disk->closed_seq = disk->seq;
        disk->opened_at = now;
    }
    if (second == before) {
        return;
    }
    for (uint64_t i = 0; i < MIN(second - before, DISK_SECONDS); i++) {
        disk->seq_at[(second - i) % DISK_SECONDS] = disk->seq;
    }
    if (works && second >= COMMIT_AGE) {
        commit(disk, disk->seq_at[(second - COMMIT_AGE) % DISK_SECONDS]);
    }
    if (works && second >= WRITEBACK_AGE) {
        settle_all(disk, disk->seq_at[(second - WRITEBACK_AGE) % DISK_SECONDS]);
    }
}

void
disk_journal_scope(DiskSync *sync, Slice last)
{
    g_autofree char *name = g_strndup((const char *)last.data, last.size);
    char *dash = strchr(name, '-');

    sync->all = strcmp(name, DISK_NAMES_ALL) == 0;
    sync->start = 0;
    sync->end = UINT64_MAX;
    if (g_str_has_prefix(name, DISK_NAMES_PAGES) && dash != NULL) {
        sync->start =
            PAGE * g_ascii_strtoull(name + strlen(DISK_NAMES_PAGES), NULL, 10);
        sync->end = PAGE * g_ascii_strtoull(dash + 1, NULL, 10);
    }
}

/* Repeats the part of a write that is between @start and @end. Returns the size
 * of that part. */
static uint64_t
redo_range(DiskFile *file, const DiskChange *change, const uint8_t *bytes,
           uint64_t start, uint64_t end)
{
    Slice part;

    start = MAX(start, change->offset);
    end = MIN(end, change->offset + change->size);
    if (start >= end) {
        return 0;
    }
    part = slice_of(bytes + (start - change->offset), end - start);
    disk_file_write(file, change->seq, start, &part, 1, part.size);
    file->changes[file->count - 1].direct = change->direct;
    file->changes[file->count - 1].ordered = change->ordered;
    return part.size;
}

/* Returns true if @sync covers at least a part of @change. */
static bool
covers(const DiskSync *sync, const DiskChange *change)
{
    return change->seq <= sync->seq &&
           (change->resize || (change->offset < sync->end &&
                               change->offset + change->size > sync->start));
}

/* Makes the changes durable that @sync covers, and keeps the others pending.
 *
 * If the sync @fails, its pages count as clean, so no later sync writes them.
 * The file keeps its size (Rebello et al., section 3.3.1). */
static void
settle_range(DiskFile *file, const DiskSync *sync, bool fails)
{
    DiskUndone undone = disk_file_undo(file);
    const uint8_t *bytes = undone.bytes;
    /* For each change, the least size to which the file was later cut. */
    g_autofree uint64_t *cuts = g_new(uint64_t, undone.count);
    uint64_t cut = UINT64_MAX;

    for (unsigned i = undone.count; i-- > 0;) {
        if (undone.changes[i].shrink && covers(sync, &undone.changes[i])) {
            cut = MIN(cut, undone.changes[i].offset);
        }
        cuts[i] = cut;
    }
    for (unsigned i = 0; i < undone.count; bytes += undone.changes[i++].size) {
        const DiskChange *change = &undone.changes[i];
        uint64_t end = MIN(change->offset + change->size, sync->end);

        if (!covers(sync, change)) {
            continue;
        }
        if (change->resize) {
            disk_file_resize(file, change->seq, change->offset, false);
        } else if (fails) {
            disk_file_resize(file, change->seq, MAX(file->size, end), false);
        } else {
            redo_range(file, change, bytes, sync->start, end);
        }
    }
    disk_file_settle(file, sync->seq);
    bytes = undone.bytes;
    for (unsigned i = 0; i < undone.count; bytes += undone.changes[i++].size) {
        const DiskChange *change = &undone.changes[i];

        if (covers(sync, change)) {
            redo_range(file, change, bytes, 0, MIN(sync->start, cuts[i]));
            redo_range(file, change, bytes, sync->end, cuts[i]);
        } else if (change->resize) {
            disk_file_resize(file, change->seq, change->offset, false);
        } else if (is_barrier(change) && file->head < file->count) {
            disk_file_write(file, change->seq, 0, NULL, 0, 0);
        } else {
            redo_range(file, change, bytes, 0, cuts[i]);
        }
    }
    g_free(undone.changes);
    g_free(undone.bytes);
}

/* As settle_range(), if @sync covers only whole overwrites. No earlier change
 * overlaps them, so no bytes need to be copied. */
static void
settle_overwrites(DiskFile *file, const DiskSync *sync)
{
    unsigned count = file->head;

    for (unsigned i = file->head; i < file->count; i++) {
        const DiskChange *change = &file->changes[i];

        if (!covers(sync, change)) {
            file->undo_size =
                change->undo_at + change->undo_size - file->undo_start;
            file->changes[count++] = *change;
        }
    }
    g_assert(count > file->head);
    file->count = count;
}

/* Returns false if @sync covers changes of @file that cannot be written. */
static bool
write_back(Disk *disk, DiskFile *file, const DiskSync *sync)
{
    bool dirty = false, leaves_some = false, only_overwrites = true;

    for (unsigned i = file->head;
         i < file->count && file->changes[i].seq <= sync->seq; i++) {
        const DiskChange *change = &file->changes[i];
        uint64_t end = change->offset + change->size;
        bool inside = change->offset >= sync->start && end <= sync->end;

        leaves_some |= change->size > 0 && !inside;
        if (covers(sync, change)) {
            dirty = true;
            only_overwrites &= inside && !change->resize &&
                               end <= disk_file_durable_size(file);
        }
    }
    if (dirty && disk_fault_eio(disk, file->name, file->path)) {
        if (!is_log(file->name)) {
            settle_range(file, sync, true);
        }
        return false;
    }
    if (disk->lost_sync) {
        file->claimed_seq = MAX(file->claimed_seq, sync->seq);
    } else if (!leaves_some) {
        disk_file_settle(file, sync->seq);
    } else if (only_overwrites) {
        settle_overwrites(file, sync);
    } else {
        settle_range(file, sync, false);
    }
    return true;
}

/* Notes how far the changes that @sync covers need the journal. A new page gets
 * its block only when it is written back, so the sync itself is a change. */
static void
note_changes(const Disk *disk, DiskFile *file, const DiskSync *sync)
{
    bool allocates = false;

    for (unsigned i = file->head; i < file->count; i++) {
        const DiskChange *change = &file->changes[i];
        uint64_t end = change->offset + change->size;

        if (is_barrier(change) && change->seq <= disk->committed_seq) {
            allocates = false;
        } else if (covers(sync, change)) {
            allocates |= end > page_up(change->offset + change->undo_size);
            file->sync_seq = MAX(file->sync_seq, change->seq);
            if (change->resize || end > change->old_size) {
                file->datasync_seq = MAX(file->datasync_seq, change->seq);
            }
        }
    }
    if (allocates) {
        file->datasync_seq = MAX(file->datasync_seq, sync->seq);
    }
    file->sync_seq = MAX(file->sync_seq, file->datasync_seq);
}

int
disk_journal_sync(Disk *disk, const DiskSync *sync)
{
    DiskFile *const *files = sync->all ? disk->files : sync->files;
    unsigned count = sync->all ? disk->file_count : sync->file_count;
    DiskSync journal = {.seq = count > 0 ? sync->seq : 0, .end = UINT64_MAX};
    bool good = true;

    if (disk->config.model == DISK_MODEL_EXT4 && !sync->all && count > 0 &&
        !is_log(files[0]->name)) {
        DiskFile *log = disk_directory_open(disk, DISK_NAMES_LOG);

        note_changes(disk, files[0], sync);
        journal.seq = MIN(sync->seq, count > 1 ? files[0]->sync_seq
                                               : files[0]->datasync_seq);
        good = write_back(disk, files[0], sync) &&
               (journal.seq <= disk->committed_seq ||
                write_back(disk, log, &journal));
    } else {
        for (unsigned i = 0; i < count; i++) {
            good &= write_back(disk, files[i],
                               is_log(files[i]->name) ? &journal : sync);
        }
    }
    if (good && journal.seq > disk->closed_seq) {
        disk->closed_seq = sync->seq;
        disk->opened_at = disk->aged_at;
    }
    if (good && !disk->lost_sync) {
        disk->forced_seq = disk->committed_seq;
        disk->forced_at = sync->issued_at;
        commit(disk, journal.seq);
    }
    disk->mattered[FAULT_DISK_EIO] += !good;
    return good ? 0 : EIO;
}

/* Draws from @low to @high. Both ends are likely. */
static uint64_t
draw_between(Stream *stream, uint64_t low, uint64_t high)
{
    uint64_t where = stream_below(stream, 4);

    g_assert(low <= high);
    return where == 0   ? low
           : where == 1 ? high
                        : low + stream_below(stream, high - low + 1);
}

/* Which changes of a file survive, by their index. Each sector holds what it
 * held at one of two moments. The size of an append is journaled after its
 * bytes, but at once as far as the file's last page reaches
 * (ext4_da_should_update_i_disksize in Linux). */
typedef struct Survivors {
    unsigned whole;     /* up to here, writes survive within the file's size */
    unsigned partly;    /* up to here, writes survive in some sectors */
    unsigned journaled; /* up to here, the size may change */
    unsigned closed;    /* up to here, a commit has followed the writes */
    unsigned unwritten; /* up to here, writes leave zeros */
    uint64_t salt;
} Survivors;

/* The journal ends at @last_seq. A size gets ahead of its bytes only up to
 * @closed_seq: a commit must have come between the write and its sync. */
static Survivors
draw_survivors(const DiskFile *file, const DiskUndone *undone,
               uint64_t last_seq, uint64_t closed_seq, Stream *stream)
{
    Survivors survivors = {0};
    unsigned most = 0;

    for (unsigned i = 0; i < undone->count; i++) {
        const DiskChange *change = &undone->changes[i];

        if (change->seq <= last_seq) {
            most = ++survivors.journaled;
            survivors.closed += change->seq <= closed_seq;
            if (is_log(file->name) || is_barrier(change)) {
                survivors.whole = survivors.journaled;
            }
        } else if (change->shrink) {
            break; /* later writes go to other blocks */
        } else if (change->undo_size > 0) {
            most = i + 1; /* an overwrite needs no journal */
        }
    }
    survivors.whole = (unsigned)draw_between(stream, survivors.whole, most);
    survivors.partly = (unsigned)draw_between(stream, survivors.whole, most);
    survivors.salt = stream_u64(stream);
    return survivors;
}

/* A barrier only starts the writeback. New blocks read as zeros until a commit
 * follows its end (the default option dioread_nolock). Returns the index of the
 * barrier of the empty @file if the last commit may have come too early for
 * that, or else 0. */
static unsigned
overtaken_barrier(const Disk *disk, const DiskFile *file,
                  const DiskUndone *undone, uint64_t last_seq)
{
    if (file->size > 0 || last_seq > disk->committed_seq ||
        disk->forced_at > file->flushed_at + FLUSH_TIME ||
        disk->aged_at >= disk->forced_at + COMMIT_AGE * SIM_S) {
        return 0;
    }
    for (unsigned i = 0; i < undone->count; i++) {
        const DiskChange *change = &undone->changes[i];

        if (is_barrier(change)) {
            return change->seq > disk->forced_seq && change->seq <= last_seq
                       ? i
                       : 0;
        }
    }
    return 0;
}

/* Repeats the surviving part of the write number @index. Returns its size. */
static uint64_t
redo_write(DiskFile *file, const DiskChange *change, const uint8_t *bytes,
           const Survivors *survivors, unsigned index)
{
    uint64_t end = change->offset + change->size;
    uint64_t unit = (survivors->salt & 1) != 0 ? PAGE : DISK_SECTOR;
    uint64_t torn_end = file->size, kept = 0;
    bool grows = index < survivors->journaled && end > file->size;
    bool closed = index < survivors->closed;
    /* The disk does not know if the last page was a hole or only allocated. */
    bool has_block = (survivors->salt >> 1) % 4 != 0;
    uint64_t words[2];

    if (index < survivors->whole || (change->direct && (grows || closed))) {
        return redo_range(file, change, bytes, 0, grows ? end : file->size);
    }
    if (index < survivors->unwritten) {
        disk_file_resize(file, change->seq, MAX(file->size, end), false);
        return 0;
    }
    if (grows && index == survivors->whole && index < survivors->partly) {
        uint64_t size;

        dice_block(survivors->salt, 1, 0, words);
        size =
            (file->size + dice_below(words[0], end - file->size)) / PAGE * PAGE;
        if (size > file->size) {
            torn_end -= torn_end % DISK_SECTOR;
            kept = redo_range(file, change, bytes, torn_end, size);
        }
    }
    if (grows && closed && has_block && file->size % PAGE != 0 &&
        change->offset < page_up(file->size)) {
        torn_end = MIN(end, page_up(file->size));
        if (change->ordered) {
            return redo_range(file, change, bytes, 0, torn_end);
        }
        disk_file_resize(file, change->seq, torn_end, false);
    }
    for (uint64_t at = change->offset / unit * unit;
         index < survivors->partly && at < MIN(end, torn_end); at += unit) {
        dice_block(survivors->salt, 0, at / unit, words);
        if ((words[0] & 1) != 0) {
            kept +=
                redo_range(file, change, bytes, at, MIN(at + unit, torn_end));
        }
    }
    return kept;
}

static void
crash_file(Disk *disk, DiskFile *file, uint64_t last_seq, uint64_t closed_seq,
           DiskLoss *loss)
{
    DiskUndone undone = disk_file_undo(file);
    Survivors survivors =
        draw_survivors(file, &undone, last_seq, closed_seq, &disk->crash);
    const uint8_t *bytes = undone.bytes;
    g_autoptr(GHashTable) records = g_hash_table_new(NULL, NULL); /* by seq */
    unsigned barrier = overtaken_barrier(disk, file, &undone, last_seq);

    if (barrier > 0 && (survivors.salt >> 3) % 4 == 0) {
        survivors.unwritten = barrier;
        survivors.whole = survivors.partly = 0;
    }
    for (unsigned i = 0; i < undone.count; i++) {
        const DiskChange *change = &undone.changes[i];
        uint64_t kept = 0;

        if (!change->resize) {
            kept = redo_write(file, change, bytes, &survivors, i);
        } else if (i < survivors.journaled) {
            uint64_t most = change->shrink ? file->size : UINT64_MAX;

            disk_file_resize(file, change->seq, MIN(change->offset, most),
                             false);
        }
        if (change->resize ? i >= survivors.journaled : kept < change->size) {
            if (is_log(file->name)) {
                loss->records++;
                g_hash_table_add(records, GSIZE_TO_POINTER(change->seq));
            } else {
                loss->bytes += change->size - kept;
                disk_name_victim(file, loss);
            }
            loss->changes++;
            loss->torn += kept > 0;
            loss->lied |= change->seq <= file->claimed_seq;
        }
        bytes += change->size;
    }
    for (unsigned i = 0; g_hash_table_size(records) > 0 && i < disk->file_count;
         i++) {
        if (g_hash_table_contains(records,
                                  GSIZE_TO_POINTER(disk->files[i]->sync_seq))) {
            disk_name_victim(disk->files[i], loss);
        }
    }
    disk_file_settle(file, UINT64_MAX);
    g_free(undone.changes);
    g_free(undone.bytes);
}

/* With ext4, the journal ends at some point after its last commit. Of later
 * changes, only overwrites can survive. In the strict model, each file and log
 * has its own end. */
void
disk_journal_crash(Disk *disk, DiskLoss *loss)
{
    bool strict = disk->config.model == DISK_MODEL_STRICT;
    uint64_t last_seq =
        strict ? disk->seq
               : draw_between(&disk->crash, disk->committed_seq, disk->seq);
    unsigned keep = 0;

    while (keep < disk->entry_count && disk->entries[keep].seq <= last_seq) {
        keep++;
    }
    g_clear_pointer(&disk->victims, g_ptr_array_unref);
    loss->paths = disk->victims = g_ptr_array_new();
    disk_directory_crash(disk, keep, loss);
    for (unsigned i = 0; i < disk->file_count; i++) {
        DiskFile *file = disk->files[i];

        if (file->head == file->count) {
            continue;
        }
        if (strict) {
            last_seq =
                draw_between(&disk->crash, file->changes[file->head].seq - 1,
                             file->changes[file->count - 1].seq);
        }
        crash_file(disk, file, last_seq, strict ? last_seq : disk->closed_seq,
                   loss);
    }
    commit(disk, disk->seq);
}
