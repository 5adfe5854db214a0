/* SPDX-License-Identifier: Apache-2.0 */
/* The real disk of a live node: a directory of files. Threads carry out disk
 * effects in the order in which they were submitted, so the loop does not wait
 * for a device, except in live_disk_try_here().
 *
 * The rules are those of the virtual disk:
 * - A READ sees every change submitted before it. A WRITE, TRUNCATE or
 *   ALLOCATE of a missing file creates it; RENAME and REMOVE of a missing one
 *   do nothing; a SYNC of a missing one covers nothing.
 * - SYNC is fdatasync of its files, then fsync of the directory if an entry
 *   changed. One fdatasync serves all SYNCs that are waiting by then (group
 *   commit).
 * - A change that fails (ENOSPC, EIO, ...) fails the next SYNC that covers it.
 *   Once a SYNC of a file has failed, every later one fails, too: after a
 *   failed fsync the kernel may have marked the lost pages clean, so a retry
 *   may succeed although data is lost (Rebello et al., "Can Applications
 *   Recover from fsync Failures?", USENIX ATC 2020). After a failed change, a
 *   file does not grow any more.
 * - A failed RENAME or REMOVE is tried again at each SYNC. Until it succeeds,
 *   all SYNCs fail. Later renames and removals wait for it, and so do changes
 *   of their files. READs of these files fail.
 * - A failed fsync of the directory fails every later SYNC.
 * - live_sync_failure() knows of a failed fsync before any later answer comes.
 * - A READ never waits for a SYNC that was submitted after it.
 * - A SYNC fails with ENOENT if another process has removed or replaced a file
 *   that it covers.
 * - NodeTraits.padded_files may get zeros at their end.
 * - Renames are durable before a later REMOVE happens.
 * - The space of a large removed file may become free a moment later, unless
 *   the program has NodeTraits.survives_full_disk.
 * - The files in INPUT_START are durable. A killed process may leave changes in
 *   the page cache that no SYNC covered. Opening makes them durable first. It
 *   also drops clean pages that a failed fsync may have left, so that reads
 *   return what is on the device.
 *
 * The node's files have names of [a-z0-9._-]. The host's own have names in
 * capitals (LOCK, INCARNATION, DURABLE), so they can't collide. */
#ifndef SEEDBED_LIVE_DISK_H
#define SEEDBED_LIVE_DISK_H

#include <glib.h>

#include "nodes/effects.h"

typedef struct LiveDisk LiveDisk;

/* The answer to a SYNC or READ. */
typedef struct LiveDiskDone {
    EffectKind kind; /* EFFECT_SYNC or EFFECT_READ */
    Token token;
    int error; /* 0, or an errno value */
    /* The file because of which a SYNC failed; empty: the directory. */
    char file[FILE_NAME_MAX + 1];
    Bytes *bytes; /* of a READ without error; the caller releases it */
} LiveDiskDone;

/* Waits for up to a second until no process uses @directory. If a node is
 * killed while it starts a child, that child holds the node's locks and sockets
 * for a moment. */
void live_disk_await(const char *directory);
/* Opens @directory, which is made if it is missing, counts the incarnation
 * durably unless it is the first, and starts @thread_count threads (1 or 2; the
 * second one only syncs). One of them calls @notify(@user) whenever
 * live_disk_take() has something new. Blocks on the disk. Returns NULL and sets
 * @error on a failure, also if another process uses the directory or files were
 * lost while the node was stopped (live_disk_lost_files.c). The caller owns the
 * disk. @traits may be NULL. If @forced, Raft's log may have been changed. */
LiveDisk *live_disk_open(const char *directory, unsigned thread_count,
                         const NodeTraits *traits, bool forced,
                         void (*notify)(void *user), void *user,
                         GError **error);
/* Discards the effects that are not done yet, as a crash does. Waits for the
 * one system call that is running. */
void live_disk_close(LiveDisk *disk);

/* Counts the first incarnation durably; later ones are counted already. Call it
 * before others can hear of the node: until then, each opening is the first.
 * Blocks on the disk. On an error, returns false and sets @error. */
bool live_disk_count_first(LiveDisk *disk, GError **error);

/* Names the NodeSetup.user_file, or NULL. Call it before the first effect.
 * @name must stay valid. */
void live_disk_share(LiveDisk *disk, const char *name);

/* Returns the number of this opening: 1, 2, ... */
uint64_t live_disk_incarnation(const LiveDisk *disk);
/* Returns the files that existed at opening, by name (strcmp). Borrowed. */
const FileInfo *live_disk_files(const LiveDisk *disk, unsigned *count);

/* Queue @effect (WRITE, TRUNCATE, ALLOCATE, RENAME, REMOVE, SYNC, READ).
 * Bytes with an owner are referenced, others copied. Never blocks on the
 * disk. A bad file name is a bug of the program and aborts. */
void live_disk_submit(LiveDisk *disk, const Effect *effect);
/* Queues a job that sends a line "NAME SIZE" for each of the node's files to
 * the socket @fd, and then an empty line. No effect is carried out meanwhile.
 * NodeTraits.scratch_files are left out. @fd is taken. */
void live_disk_list(LiveDisk *disk, int fd);
/* Hands the queued effects to the threads. Call it before waiting. */
void live_disk_begin(LiveDisk *disk);
/* Carries out the queued effects in this thread, if they are a small WRITE to a
 * padded file and a SYNC, nothing else is under way, and the last SYNC was
 * fast. Then it blocks on the disk. Otherwise it does nothing. */
void live_disk_try_here(LiveDisk *disk);

/* Returns the answers so far as LiveDiskDone in the order of completion, or
 * NULL if there is none. The caller frees the array and releases the bytes. */
GArray *live_disk_take(LiveDisk *disk);

/* Returns true if a node's file may have this name. */
bool live_disk_name_check(const char *name);

#endif
