/* SPDX-License-Identifier: Apache-2.0 */
/* One file of a virtual disk: its content as the node sees it, and the
 * information to restore the durable content.
 *
 * Only the current content is kept whole. Each change that is not durable yet
 * has a record with the bytes that it overwrote. Undoing all records gives the
 * durable content. Appending overwrites nothing. So a log takes its own size,
 * and 64 bytes for each write until the next sync. Space that was allocated or
 * skipped but never written takes no memory. */
#ifndef SEEDBED_DISK_FILE_H
#define SEEDBED_DISK_FILE_H

#include <glib.h>

#include "nodes/node.h"

/* An interrupted write survives in whole sectors of this many bytes. */
#define DISK_SECTOR 512u

/* How changes that were not durable survive a power loss. The kinds differ in
 * how likely they are in practice. All of them are drawn. */
typedef enum DiskMood {
    DISK_MOOD_NOTHING, /* no change reached the device */
    DISK_MOOD_ALL,     /* all changes did */
    DISK_MOOD_PREFIX,  /* all up to a write that is torn */
    DISK_MOOD_SUBSET,  /* each write may be lost, torn or whole */
} DiskMood;

/* What a power loss destroyed. */
typedef struct DiskLoss {
    uint64_t bytes;     /* written, but not durable, and now lost */
    unsigned changes;   /* writes and resizes lost, whole or in part */
    unsigned torn;      /* of these, writes that survived in part */
    unsigned directory; /* creations, renames and removals undone */
    unsigned files;     /* files whose creation was undone */
    unsigned records;   /* lost changes of the folders of Linux programs */
    bool lied;          /* some of it had been acknowledged by a sync */
    /* The paths of the files of Linux programs that lost bytes or records, some
     * several times; or NULL. Borrowed until the next power loss. */
    GPtrArray *paths;
} DiskLoss;

typedef struct DiskChange {
    uint64_t seq;
    uint64_t offset; /* WRITE: where; resize: the new size */
    uint64_t size;   /* WRITE: bytes; resize: 0 */
    uint64_t old_size;
    uint64_t undo_at;   /* position of its undo bytes, from the first ever */
    uint64_t undo_size; /* kept bytes; the others it overwrote were 0 */
    bool resize;
    bool shrink;
    bool only_grow; /* ALLOCATE: never shrinks the file */
    bool direct;    /* WRITE: see DISK_NAMES_DIRECT */
    bool ordered;   /* WRITE: in the transaction of the file's @cut_seq */
} DiskChange;

typedef struct DiskFile {
    char name[FILE_NAME_MAX + 1];
    const char *path; /* in a machine with Linux programs, or NULL; borrowed */
    unsigned ref_count;
    int error; /* result of each SYNC that covers error_seq; 0: none */
    uint64_t error_seq;
    uint64_t claimed_seq; /* a sync lied about changes up to here */
    uint64_t size;        /* bytes, as the node sees it */
    uint64_t filled;      /* from here on, the file is zero */
    uint64_t dense;       /* bytes in @chunks, and then in data[] */
    GTree *blocks;        /* the bytes from @dense to @filled; NULL: none */
    uint64_t reserved;    /* see DISK_NAMES_RESERVED */
    uint64_t capacity;
    bool trimmed;
    GPtrArray *chunks; /* of DiskChunk; only with a path; NULL: none */
    uint8_t *data;
    DiskChange *changes; /* [head, count): not durable yet, by seq */
    unsigned head, count, change_capacity;
    uint8_t *undo;
    uint64_t undo_start, undo_size, undo_capacity;
    /* How far fsync() and fdatasync() of this file commit the journal. */
    uint64_t sync_seq, datasync_seq;
    /* The last truncation. It zeroes the rest of its page, so ext4 writes that
     * page before the next commit, with the appends that it has by then. */
    uint64_t cut_seq;
    /* The bytes in the page cache, and the WRITE that ended them. */
    uint64_t cached_start, cached_end, cached_seq;
    SimTime flushed_at; /* its last WRITE of no bytes (disk_names.h) */
} DiskFile;

/* Returns an empty file with one reference. @size is the length of @name. */
DiskFile *disk_file_new(const char *name, size_t size);
DiskFile *disk_file_ref(DiskFile *file);
void disk_file_unref(DiskFile *file);

/* Writes the @size bytes of @parts at @offset, as change @seq. The caller has
 * checked that offset + size fits the disk. The amortised cost is one copy. */
void disk_file_write(DiskFile *file, uint64_t seq, uint64_t offset,
                     const Slice *parts, unsigned part_count, uint64_t size);
/* Sets the size to @size, as change @seq. New bytes are zero and take no
 * memory. With @only_grow it is an ALLOCATE, and @size is above file->size. */
void disk_file_resize(DiskFile *file, uint64_t seq, uint64_t size,
                      bool only_grow);
/* Copies @size bytes from @offset on. All of them are below file->size. */
void disk_file_read(const DiskFile *file, uint64_t offset, uint64_t size,
                    uint8_t *out);
/* Frees the memory that was reserved for later writes. Only the first call does
 * so: a file that goes on growing would be copied again and again. */
void disk_file_trim(DiskFile *file);
/* Makes changes up to @seq durable. */
void disk_file_settle(DiskFile *file, uint64_t seq);
/* Power loss. @mood and draws from @stream decide which changes survive; these
 * are durable afterwards. Adds to @loss. */
void disk_file_crash(DiskFile *file, DiskMood mood, Stream *stream,
                     DiskLoss *loss);

/* Changes that were taken back. The caller frees both arrays. */
typedef struct DiskUndone {
    DiskChange *changes;
    unsigned count;
    uint8_t *bytes; /* of all writes, one after the other */
} DiskUndone;

/* Takes back all changes that are not durable. There is at least one. */
DiskUndone disk_file_undo(DiskFile *file);

/* Return the size and bytes of the durable content. */
uint64_t disk_file_durable_size(const DiskFile *file);
void disk_file_durable_read(const DiskFile *file, uint64_t offset,
                            uint64_t size, uint8_t *out);
/* Damages the durable content: bytes ^= @bits, or = @bits if @replace. Returns
 * how many bytes were hit; holes have none. */
uint64_t disk_file_damage(DiskFile *file, uint64_t offset, const uint8_t *bits,
                          uint64_t size, bool replace);

#endif
