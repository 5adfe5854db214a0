/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of the disk. No other file includes it. */
#ifndef SEEDBED_DISK_PRIVATE_H
#define SEEDBED_DISK_PRIVATE_H

#include "nodes/effects.h"
#include "sim/disk/disk.h"

typedef enum DiskEntryKind {
    DISK_ENTRY_CREATE,
    DISK_ENTRY_RENAME,
    DISK_ENTRY_REMOVE,
} DiskEntryKind;

/* A change of the directory that is not durable yet. */
typedef struct DiskEntry {
    DiskEntryKind kind;
    uint64_t seq;
    char from[FILE_NAME_MAX + 1],
        to[FILE_NAME_MAX + 1]; /* equal, or a RENAME */
    DiskFile *file;            /* RENAME: the renamed file */
    DiskFile *gone;            /* the file that lost this name, or NULL */
} DiskEntry;

typedef struct DiskSync {
    uint64_t id;
    SimTime issued_at;
    uint64_t seq;        /* covers changes up to here */
    bool all;            /* with a journal: DISK_NAMES_ALL */
    uint64_t start, end; /* with a journal: the bytes that it covers */
    unsigned file_count;
    DiskFile *files[SYNC_FILES_MAX];
} DiskSync;

typedef struct DiskRead {
    uint64_t id;
    Bytes *bytes; /* NULL: no such file */
    char name[FILE_NAME_MAX + 1];
    const char *path;
} DiskRead;

/* A damaged range that has not been read yet. */
typedef struct DiskScar {
    DiskFile *file;
    uint64_t offset, size;
    FaultKind kind;
    uint64_t event; /* number of the fault; all its ranges count once */
} DiskScar;

#define DISK_SECONDS 64u /* that disk_age() looks back */

struct Disk {
    DiskConfig config;
    Stream latency, crash;
    DiskFile **files; /* by name */
    unsigned file_count, file_capacity;
    DiskFile *last; /* the file found last; NULL, or one of files */
    uint64_t used;  /* bytes of all files */
    uint64_t most_used;
    unsigned most_files;
    uint64_t seq;         /* of the last change */
    uint64_t claimed_seq; /* likewise, of directory changes */
    uint64_t killed_seq;  /* the page cache has only later changes */
    DiskEntry *entries;
    unsigned entry_count, entry_capacity;
    DiskSync *syncs; /* not ended yet, in the order of their issue */
    unsigned sync_count, sync_capacity;
    DiskRead *reads;
    unsigned read_count, read_capacity;
    SimTime busy_until;
    Usage usage;
    uint64_t debt_changes, debt_bytes; /* since the last SYNC */
    /* with a journal */
    uint64_t committed_seq; /* the journal is durable at least up to here */
    uint64_t closed_seq;    /* the last change before the running transaction */
    SimTime opened_at;      /* when the running transaction began */
    uint64_t forced_seq;    /* committed_seq before the last sync */
    SimTime forced_at;      /* when that sync began */
    SimTime aged_at;        /* the time of the last disk_age() */
    uint64_t seq_at[DISK_SECONDS]; /* at the start of each second, as a ring */
    GPtrArray *victims;  /* DiskLoss.paths of the last power loss, or NULL */
    GStringChunk *paths; /* NULL: none yet */
    /* faults */
    SimTime slow;
    bool full, lost_sync;
    GPtrArray *eio_prefixes; /* char *; NULL: none yet */
    char *misdirect_prefix;
    uint64_t misdirect_salt;
    uint64_t misdirect_event;
    DiskScar *scars;
    unsigned scar_count, scar_capacity;
    uint64_t scar_event; /* the last number given */
    GArray *felt;        /* uint64_t: scar events that mattered */
    uint64_t mattered[FAULT_KIND_COUNT];
};

/* Handles a WRITE while there are scars, or a misdirected one is due. Returns
 * true if it was misdirected. */
bool disk_fault_write(Disk *disk, DiskFile *file, uint64_t offset,
                      const Slice *parts, unsigned part_count, uint64_t size);
/* Handles a READ while there are scars. */
void disk_fault_read(Disk *disk, DiskFile *file, uint64_t offset,
                     uint64_t size);
/* Removes the scars of files that have no name any more. */
void disk_fault_forget(Disk *disk);
void disk_fault_clear(Disk *disk);

/* Adds @bytes to the size of all files. If they shrink, @bytes is a negative
 * number modulo 2^64. */
static inline void
disk_use(Disk *disk, uint64_t bytes)
{
    disk->used += bytes;
    disk->most_used = MAX(disk->most_used, disk->used);
}

/* Returns where the bytes of @file from @offset on are stored, or NULL for a
 * hole. Lowers *@size to the number of bytes for which the answer holds. Only
 * write to them with @changes. */
uint8_t *disk_content_find(const DiskFile *file, uint64_t offset,
                           uint64_t *size, bool changes);
/* Stores @bytes. The caller sets the size of the file. */
void disk_content_write(DiskFile *file, uint64_t offset, Slice bytes);
void disk_content_resize(DiskFile *file, uint64_t size);
/* Returns where the last run of adjacent blocks starts, or 0 without blocks. */
uint64_t disk_content_last_run(const DiskFile *file);
/* Returns at most @most bytes of the answer to DISK_NAMES_HOLES. */
Bytes *disk_content_holes(const DiskFile *file, uint64_t most);

/* Returns the file @name of @size bytes, or NULL. */
DiskFile *disk_directory_find(Disk *disk, const char *name, size_t size);
/* Returns the file @name, and makes it if it is missing. */
DiskFile *disk_directory_open(Disk *disk, const char *name);
/* Makes changes of the directory up to @seq durable. */
void disk_directory_settle(Disk *disk, uint64_t seq);
/* Power loss: only the oldest @keep changes survive. Adds to @loss. */
void disk_directory_crash(Disk *disk, uint64_t keep, DiskLoss *loss);
/* Removes every file and every change for good. */
void disk_directory_clear(Disk *disk);

/* Returns true if the file @name, whose @path may be NULL, fails with EIO. */
bool disk_fault_eio(const Disk *disk, const char *name, const char *path);

/* Carries out a WRITE that is an order, and returns true. For another one it
 * may change *@offset. */
bool disk_journal_write(Disk *disk, const char *name, uint64_t *offset,
                        Slice bytes);
/* Returns the answer to a READ that is an order, or NULL for another READ. */
Bytes *disk_journal_read(Disk *disk, const char *name, uint64_t offset,
                         uint64_t size);
/* Sets what @sync covers. @last is the last of its names, or empty. */
void disk_journal_scope(DiskSync *sync, Slice last);
/* Ends @sync, and returns 0 or EIO. */
int disk_journal_sync(Disk *disk, const DiskSync *sync);
void disk_journal_crash(Disk *disk, DiskLoss *loss);

static inline void
disk_name_victim(const DiskFile *file, DiskLoss *loss)
{
    if (file->path != NULL && loss->paths != NULL) {
        g_ptr_array_add(loss->paths, (char *)file->path);
    }
}

#endif
