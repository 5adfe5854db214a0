/* SPDX-License-Identifier: Apache-2.0 */
/* The virtual disk of one node: what it stores, how long it takes, what is left
 * after a power loss, and how it goes bad. It only keeps state: the engine
 * calls it, and it makes no events.
 *
 * It promises what file systems promise, and not more (Pillai et al., "All File
 * Systems Are Not Created Equal", OSDI 2014):
 * - A READ sees every WRITE that was issued before it. A WRITE, TRUNCATE or
 *   ALLOCATE of a missing file creates it.
 * - A SYNC covers all earlier changes of the content of its files, and all
 *   earlier changes of the directory. They are durable at disk_sync_done(), not
 *   before. File names are looked up when the SYNC is issued. A missing file is
 *   ignored.
 * - A power loss affects the changes that no SYNC has covered. Of the WRITEs
 *   and the changes of size, a random subset survives. A WRITE may survive in
 *   part, in sectors of DISK_SECTOR bytes. Of the changes of the directory, the
 *   first ones survive, with or without the data.
 * - If the disk is full, a change is not made at all, and the next SYNC that
 *   covers it fails. If a SYNC of a file has failed, all later ones fail as
 *   well, until a power loss or until the file is removed. Its changes never
 *   become durable, because a repeated fsync that succeeds may hide lost data
 *   (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX
 *   ATC 2020).
 * - A file that has found the disk full does not grow while its SYNCs fail.
 * - A node is not told that the bytes it reads are corrupt.
 *
 * The device does one operation after the other. A SYNC takes `sync` and the
 * jitter, and for each change since the last SYNC `write` and the time for its
 * bytes at `rate`. A READ takes `read`, the jitter, and the time for its bytes.
 *
 * The page cache has the latest WRITE of each file, and the WRITEs just before
 * it in the file that were not durable then. A kill or a power loss empties it.
 * A READ from it still waits for earlier operations, as in the one thread of a
 * live node, and faults still hit it. Otherwise it ends after DISK_CACHE_TIME,
 * or after `read` if that is less.
 *
 * File names have at most FILE_NAME_MAX bytes. The caller has checked them. */
#ifndef SEEDBED_DISK_H
#define SEEDBED_DISK_H

#include "netmodel/usage.h"
#include "nodes/node.h"
#include "sim/disk/disk_file.h"
#include "sim/scenario/plan.h"

/* The rules above are those of DISK_MODEL_PLAIN. The others are for the kernel
 * of Linux programs (disk_names.h), and differ in these points:
 * - A sector holds what it held at some moment, and an append can leave zeros
 *   in the page in which the file ended.
 * - A SYNC that fails drops the WRITEs that it covers. The next may succeed.
 * - A kill makes nothing durable.
 * - The page cache is the kernel's, so each READ reaches the device.
 * - Faults go by the paths of files. A @prefix may begin after any slash. */
typedef enum DiskModel {
    DISK_MODEL_PLAIN,
    /* Records and changes of size survive in their order, and are durable after
     * a SYNC of a log, or after 6 s. Data are durable after 36 s. */
    DISK_MODEL_EXT4,
    /* Each file and log is on its own, and only a SYNC makes it durable. */
    DISK_MODEL_STRICT,
} DiskModel;

typedef struct DiskConfig {
    SimTime write, sync, read; /* time of one change, SYNC or READ */
    SimTime jitter;            /* SYNC and READ take up to this much longer */
    uint64_t rate;             /* bytes per second; 0: no limit */
    uint64_t size; /* the most bytes of all files with their holes; not 0 */
    DiskModel model;
    SimTime sync_p99; /* not 0: `sync` is a median, and has no jitter */
} DiskConfig;

#define DISK_CACHE_TIME (100 * SIM_US)

typedef struct Disk Disk;

/* Returns an empty disk. Nothing else may draw from the random stream
 * @stream_key. The caller frees the disk. */
Disk *disk_new(const DiskConfig *config, uint64_t stream_key);
void disk_free(Disk *disk);
/* From now on, draws from @stream_key (for the fault `redraw`). */
void disk_redraw(Disk *disk, uint64_t stream_key);

/* Makes durable what is old enough at @now. Call it before changes, faults and
 * power losses. */
void disk_age(Disk *disk, SimTime now);
/* Returns false for DISK_MODEL_PLAIN. */
bool disk_has_paths(const Disk *disk);
/* Returns the path of @file, which lives as long as the disk, or else @file. */
const char *disk_path(Disk *disk, const char *file);

/* The changes that a node makes. They are not durable yet. disk_write() copies
 * the bytes. It returns true if they were written to another place because of
 * disk_misdirect_next(). */
bool disk_write(Disk *disk, const char *file, uint64_t offset,
                const Slice *parts, unsigned part_count);
void disk_truncate(Disk *disk, const char *file, uint64_t size);
/* Makes the file at least @size bytes long. New bytes are zero. */
void disk_allocate(Disk *disk, const char *file, uint64_t size);
/* Renames in one atomic step and replaces @to. Returns false and does nothing
 * if @from is missing. */
bool disk_rename(Disk *disk, const char *from, const char *to);
/* Returns false if @file is missing. */
bool disk_remove(Disk *disk, const char *file);

/* These two begin an operation at @now. No other operation under way has the
 * same @id. They return the time when it ends, which is later than @now. The
 * engine then calls disk_sync_done() or disk_read_done(), unless the node has
 * crashed or was killed before. A READ gets the bytes as they are when it
 * begins. */
SimTime disk_sync(Disk *disk, SimTime now, uint64_t id, const Slice *names,
                  unsigned name_count);
SimTime disk_read(Disk *disk, SimTime now, uint64_t id, const char *file,
                  uint64_t offset, uint64_t size);
/* Returns 0 or an errno value. Sets @durable to false also if the disk only
 * pretends that the data are durable. */
int disk_sync_done(Disk *disk, uint64_t id, bool *durable);
/* Returns 0 or an errno value (ENOENT, EIO). Stores the bytes in @out, or NULL
 * on an error. They are fewer than asked for if the file ends. The caller owns
 * them. */
int disk_read_done(Disk *disk, uint64_t id, Bytes **out);

/* Power loss. Everything that is left is durable. @loss may be NULL. */
void disk_crash(Disk *disk, DiskLoss *loss);
/* The process was killed. Operations under way are forgotten, and all changes
 * stay. */
void disk_kill(Disk *disk);
/* Opens the disk for a new process after disk_kill(). This makes everything
 * durable that INPUT_START will show, as the live host does. Otherwise a node
 * could rely on data that a power loss still destroys. If a SYNC of a file had
 * failed, its changes survive only in part, as after a power loss. Takes no
 * virtual time. Returns true if data are lost that a SYNC had reported as
 * durable. */
bool disk_reopen(Disk *disk);
/* Stores at most @max files in @out, sorted by name, for INPUT_START. Returns
 * how many files there are. */
unsigned disk_files(const Disk *disk, FileInfo *out, unsigned max);

/* Faults. A fault with a @prefix hits the files whose names begin with it; ""
 * means all files. It is copied. */
void disk_set_slow(Disk *disk, SimTime extra); /* 0: off */
/* Call it when the disk is no longer slow: the operations that wait end up to
 * @gain earlier. */
void disk_free_earlier(Disk *disk, SimTime gain);
void disk_set_full(Disk *disk, bool full);
void disk_set_eio(Disk *disk, const char *prefix); /* NULL: off */
void disk_add_eio(Disk *disk, const char *prefix); /* these fail, too */
void disk_set_lost_sync(Disk *disk, bool lost);
/* Flips one bit of the durable data. Which one depends only on @salt. Returns
 * false if no such file has durable data, or if the bit is in a hole. */
bool disk_bit_flip(Disk *disk, const char *prefix, uint64_t salt);
/* Sends the next WRITE to such a file to another place: the file does not
 * change, and the first 4 KiB overwrite a random place of the disk at once. */
void disk_misdirect_next(Disk *disk, const char *prefix, uint64_t salt);
/* Removes all files for good. Returns false if there were none. */
bool disk_wipe(Disk *disk);
/* disk_last_damage() returns the number of the last flipped bit or misdirected
 * WRITE. disk_damage_felt() returns true if damage number @damage made a
 * difference: the node has read the damaged bytes, or has lost them for
 * good. */
uint64_t disk_last_damage(const Disk *disk);
bool disk_damage_felt(const Disk *disk, uint64_t damage);
/* Counts all damage as lost data, because the node will never read this disk
 * again. */
void disk_give_up(Disk *disk);
/* Returns how often a fault of @kind (FAULT_DISK_*) made a difference to the
 * node: an operation took longer or failed, data were lost that had been
 * reported as durable, or a damaged byte was read. Never decreases. */
uint64_t disk_mattered(const Disk *disk, FaultKind kind);

/* Return the most bytes, and the most files, that the disk had at a time. */
uint64_t disk_most_bytes(const Disk *disk);
unsigned disk_most_files(const Disk *disk);
/* Returns when the device was busy. Borrowed. */
Usage *disk_usage(Disk *disk);

/* For checks: the durable data. Both return false if there is no such file.
 * disk_durable_read() also does if the file ends before @offset + @size. */
bool disk_durable_size(const Disk *disk, const char *file, uint64_t *size);
bool disk_durable_read(const Disk *disk, const char *file, uint64_t offset,
                       uint64_t size, uint8_t *out);

#endif
